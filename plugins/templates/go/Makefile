# Builds {{name}}.wasm: `make`, `make test`, `make clean`.

-include local.mk
APEX ?= apex

SOURCES := $(shell find . -name build -prune -o -name '*.go' -print)
VERSION := $(shell sed -n 's/^package apex:tool@\(.*\);/\1/p' wit/worlds.wit)

# The linker that makes components comes with Rust. It also adapts Go's system calls.
RUST := $(shell rustc --print sysroot)/lib/rustlib/$(shell rustc --print host-tuple)/bin

{{name}}.wasm: build/core.wasm build/world
	install sdk/copy-module.sh build/
	$(RUST)/wasm-component-ld --wasm-ld-path build/copy-module.sh --wasi-adapter reactor \
		--component-type build/world $< -o $@

build/core.wasm: Makefile go.mod $(SOURCES)
	GOOS=wasip1 GOARCH=wasm go build -trimpath -buildmode=c-shared \
		-ldflags='-s -w -checklinkname=0' -o $@ .

# The linker takes a package with one world.
build/world: $(wildcard wit/*.wit)
	rm -rf $@
	mkdir -p $@/deps
	cp -R wit $@/deps/
	echo 'package local:tool; world tool { include apex:tool/full-tool@$(VERSION); }' >$@/tool.wit

.DELETE_ON_ERROR:
.PHONY: test clean
test: {{name}}.wasm
	go test $(sort $(dir $(filter %_test.go,$(SOURCES))))
	$(APEX) tool test $< tests/*.test

clean:
	rm -rf build {{name}}.wasm
