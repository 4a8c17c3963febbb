# Builds {{name}}.wasm: `make`, `make test`, `make clean`.

{{name}}.wasm: Cargo.toml $(shell find src sdk/src sdk/wit -type f)
	cargo build --release --target wasm32-wasip2 --target-dir target
	cp target/wasm32-wasip2/release/{{ident}}.wasm $@

.PHONY: test clean
# For release too, as that needs nothing built anew but the tool.
test:
	cargo test --release --target-dir target

clean:
	rm -rf target {{name}}.wasm
