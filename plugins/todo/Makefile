# Builds todo.wasm from the sources here and the interface in $(WIT).
#
#   make         builds it
#   make test    tests what needs no apex
#   make clean   removes what was built

WIT ?= ../../wit
NAME := todo

sources := go.mod $(wildcard *.go notes/*.go component/go.mod component/wit/*/*)
bindings := build/exports/wit_exports/wit_exports.go
# Says what to install when a command is not there.
need = @command -v $(1) >/dev/null || { echo "$(1) is missing: $(2)" >&2; exit 1; }

$(NAME).wasm: build/core.wasm build/system.wasm
	wasm-tools component embed --world $(NAME) build/wit $< -o build/embedded.wasm
	wasm-tools component new build/embedded.wasm -o $@ \
		--adapt wasi_snapshot_preview1=build/system.wasm

build/core.wasm: $(bindings) $(sources)
	$(call need,go,install Go 1.27 or later)
	GOOS=wasip1 GOARCH=wasm go build -trimpath -buildmode=c-shared -ldflags='-s -w' -o $@ .

build/system.wasm: component/wasi.wat component/wasi.wit
	$(call need,wasm-tools,cargo install --locked wasm-tools@1.264.0)
	@mkdir -p build
	wasm-tools component embed --world system component/wasi.wit component/wasi.wat -o $@

# The stubs of what a tool offers become variables, which main.go sets.
$(bindings): world.wit $(wildcard $(WIT)/*.wit)
	$(call need,wit-bindgen,cargo install --locked wit-bindgen-cli@0.63.0)
	rm -rf build/exports build/imports build/wit
	mkdir -p build/wit/deps
	cp -r $(WIT) build/wit/deps/apex
	cp world.wit build/wit
	wit-bindgen go --generate-stubs --pkg-name $(NAME)/build --out-dir build build/wit 2>build/log \
		|| { cat build/log >&2; exit 1; }
	sed -i -e '/^\/\/ T[O]DO/d' -e 's/^func \([^(]*\)\(.*\) {$$/var \1 func\2/' \
		-e '/^\tpanic/,/^}/d' build/exports/export_*/*.go

.DELETE_ON_ERROR:
.PHONY: test clean
test:
	$(call need,go,install Go 1.27 or later)
	go test -timeout 1m ./notes

clean:
	rm -rf build $(NAME).wasm
