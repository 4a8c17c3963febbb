# Builds {{name}}.wasm: `make`, `make test`, `make clean`.

-include local.mk
APEX ?= apex

PACKAGES := node_modules/.package-lock.json
BUNDLE := node_modules/.bin/esbuild --bundle --format=esm --log-level=warning
TESTS := $(shell find src -name '*.test.[jt]s')

{{name}}.wasm: build/tool.js $(wildcard wit/*.wit)
	node node_modules/componentize-qjs/cli.mjs --sync --wit wit --world full-tool --js $< --output $@

# runtime/main.js imports src/tool.ts or src/tool.js, and explains why `await` is compiled away.
build/tool.js: Makefile $(shell find src sdk runtime -type f) $(PACKAGES)
	$(BUNDLE) --platform=neutral --main-fields=module,main --alias:apex=./sdk/index.js \
		$(foreach syntax,async-await async-generator for-await,--supported:$(syntax)=false) \
		'--external:apex:*' '--external:wasi:*' --sourcemap=external runtime/main.js --outfile=$@
	node runtime/append-places.mjs $@

$(PACKAGES): package.json
	npm install --no-audit --no-fund
	touch $@

.DELETE_ON_ERROR:
.PHONY: test clean
test: {{name}}.wasm
	node_modules/.bin/tsc
	rm -rf build/tests
	$(BUNDLE) --platform=node --packages=external --outdir=build/tests $(TESTS)
	cd build/tests && node --test
	$(APEX) tool test $< tests/*.test

clean:
	rm -rf build node_modules {{name}}.wasm
