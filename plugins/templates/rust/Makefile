# Builds {{name}}.wasm: `make`, `make test`, `make clean`.

-include local.mk
APEX ?= apex

# A dependency that contains C needs WASI's headers, where wasi-sdk or the system has put them.
WASI_SDK_PATH ?= /opt/wasi-sdk
SYSROOTS := $(WASI_SDK_PATH)/share/wasi-sysroot /usr/share/wasi-sysroot /usr/wasm32-wasi /usr
HEADER := $(firstword $(wildcard $(foreach root,$(SYSROOTS), \
	$(root)/include/wasm32-wasi*/wasi/api.h $(root)/include/wasi/api.h)))
export CC_wasm32_wasip2 ?= $(firstword $(wildcard $(WASI_SDK_PATH)/bin/clang) clang)
# clang 14 crashes on thread-local variables with any other model.
export CFLAGS_wasm32_wasip2 ?= -ftls-model=local-exec $(HEADER:%/wasi/api.h=-nostdlibinc -isystem %)

{{name}}.wasm: Cargo.toml $(shell find src sdk/src sdk/wit -type f)
	cargo build --release --target wasm32-wasip2 --target-dir target
	cp target/wasm32-wasip2/release/{{ident}}.wasm $@

.PHONY: test clean
# A release build shares the compiled build scripts and macros with the tool.
test: {{name}}.wasm
	cargo test --release --target-dir target
	$(APEX) tool test $< tests/*.test

clean:
	rm -rf target {{name}}.wasm
