# Builds {{name}}.wasm: `make`, `make test`, `make clean`.

-include local.mk
APEX ?= apex

SOURCES := $(shell find . \( -name build -o -path ./sdk/api \) -prune -o -name '*.go' -print)
BINDINGS := sdk/api/exports/wit_exports/wit_exports.go
CRATE := wasi-preview1-component-adapter-provider
ADAPTER := build/downloads/$(CRATE)/artefacts/wasi_snapshot_preview1.reactor.wasm

{{name}}.wasm: build/core.wasm $(ADAPTER)
	wasm-tools component embed --world full-tool wit $< -o build/embedded.wasm
	wasm-tools component new build/embedded.wasm -o $@ --adapt wasi_snapshot_preview1=$(ADAPTER)

build/core.wasm: Makefile go.mod $(SOURCES) $(BINDINGS)
	GOOS=wasip1 GOARCH=wasm go build -trimpath -buildmode=c-shared \
		-ldflags='-s -w -checklinkname=0' -o $@ .

# The stubs of the exports become variables, which the SDK sets, and the package of the interface
# `session` becomes apex/api/session.
$(BINDINGS): $(wildcard wit/*.wit)
	rm -rf sdk/api
	@mkdir -p build
	wit-bindgen go wit --world full-tool --generate-stubs --pkg-name apex/api --out-dir sdk/api \
		2>build/log || { cat build/log >&2; exit 1; }
	sed -i -e '/^\/\/ T[O]DO/d' -e 's/^func \([^(]*\)\(.*\) {$$/var \1 func\2/' \
		-e '/panic("not implemented")/,/^}/d' sdk/api/exports/export_*/*.go
	sed -i -e 's,"apex/api/imports/\(apex_tool_\(.*\)\)",\1 "apex/api/\2",' \
		-e 's/^package apex_tool_/package /' sdk/api/*/*/*.go
	cd sdk/api && for path in imports/*; do mv $$path $${path#imports/apex_tool_}; done
	rmdir sdk/api/imports

# Wasmtime's adapter translates Go's system calls into those of a component.
$(ADAPTER):
	@mkdir -p build/downloads
	printf '%s\n' '[package]' 'name = "downloads"' 'edition = "2021"' '[workspace]' '[lib]' \
		'path = "none.rs"' '[dependencies]' '$(CRATE) = "=51.0.2"' >build/Cargo.toml
	cargo vendor --quiet --respect-source-config --manifest-path build/Cargo.toml build/downloads

.DELETE_ON_ERROR:
.PHONY: test clean
test: {{name}}.wasm
	go test $(sort $(dir $(filter %_test.go,$(SOURCES))))
	$(APEX) tool test $< tests/*.test

clean:
	rm -rf build sdk/api {{name}}.wasm
