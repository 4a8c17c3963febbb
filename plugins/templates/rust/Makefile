# Builds {{name}}.wasm: `make`, `make test`, `make clean`.

-include local.mk
APEX ?= apex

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
