# Builds {{name}}.wasm: `make`, `make test`, `make clean`.

-include local.mk
APEX ?= apex

SOURCES := $(shell find . -name build -prune -o -name '*.go' -print)
VERSION := $(shell sed -n 's/^package apex:tool@\(.*\);/\1/p' wit/worlds.wit)
CRATE := wasi-preview1-component-adapter-provider
ADAPTER := build/downloads/$(CRATE)/artefacts/wasi_snapshot_preview1.reactor.wasm

# The linker that makes components comes with Rust.
RUST := $(shell rustc --print sysroot)/lib/rustlib/$(shell rustc --print host-tuple)/bin

{{name}}.wasm: build/core.wasm build/world $(ADAPTER)
	install sdk/copy-module.sh build/
	$(RUST)/wasm-component-ld --wasm-ld-path build/copy-module.sh --component-type build/world \
		--adapt wasi_snapshot_preview1=$(ADAPTER) $< -o $@

build/core.wasm: Makefile go.mod $(SOURCES)
	GOOS=wasip1 GOARCH=wasm go build -trimpath -buildmode=c-shared \
		-ldflags='-s -w -checklinkname=0' -o $@ .

# The linker takes a package with one world.
build/world: $(wildcard wit/*.wit)
	rm -rf $@
	mkdir -p $@/deps
	cp -R wit $@/deps/
	echo 'package local:tool; world tool { include apex:tool/full-tool@$(VERSION); }' >$@/tool.wit

# Wasmtime's adapter translates Go's system calls into those of a component. The linker's own
# copy cannot pause the clock, which Go's allocator needs.
$(ADAPTER):
	@mkdir -p build/downloads
	printf '%s\n' '[package]' 'name = "downloads"' 'edition = "2024"' '[workspace]' '[lib]' \
		'path = "none.rs"' '[dependencies]' '$(CRATE) = "=52.0.1"' >build/Cargo.toml
	cargo vendor --quiet --respect-source-config --manifest-path build/Cargo.toml build/downloads

.DELETE_ON_ERROR:
.PHONY: test clean
test: {{name}}.wasm
	go test $(sort $(dir $(filter %_test.go,$(SOURCES))))
	$(APEX) tool test $< tests/*.test

clean:
	rm -rf build {{name}}.wasm
