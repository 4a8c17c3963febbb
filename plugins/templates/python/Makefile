# Builds {{name}}.wasm: `make`, `make test`, `make clean`.

-include local.mk
APEX ?= apex
COMPONENTIZE ?= .venv/bin/componentize-py
VERSION := $(shell sed -n 's/^package apex:tool@\(.*\);/\1/p' wit/worlds.wit)
# WASI has interfaces named `types` and `streams` too, so apex's would otherwise get longer names.
GENERATE := $(COMPONENTIZE) --quiet --wit-path wit --wit-path sdk/world.wit \
	--world apex:python/tool \
	$(foreach name,types streams,--import-interface-name apex:tool/$(name)@$(VERSION)=$(name))
INSTALL := --disable-pip-version-check install --quiet

# The SDK knows the first three `-p` directories by their order.
{{name}}.wasm: Makefile $(shell find src sdk -name '*.py') build/packages build/bindings
	$(GENERATE) componentize -p src -p sdk -p build/packages --output $@ apex_exports

build/packages: requirements.txt | .venv/bin/pip
	rm -rf $@
	.venv/bin/python -P sdk/apex_pip.py $(INSTALL) --no-compile --target $@ --requirement $<
	mkdir -p $@

# These declarations are for editors and type checkers. The component has its own copy.
build/bindings: $(wildcard wit/*.wit sdk/*.wit) $(filter .venv/%,$(COMPONENTIZE))
	rm -rf $@
	$(GENERATE) bindings $@

.venv/bin/componentize-py: requirements-dev.txt | .venv/bin/pip
	.venv/bin/python -m pip $(INSTALL) --requirement $<
	touch $@

.venv/bin/pip:
	python3 -m venv .venv

.DELETE_ON_ERROR:
.PHONY: test bindings clean
test: {{name}}.wasm
	PYTHONPATH=src:build/packages python3 -B -m unittest discover tests
	$(APEX) tool test $< tests/*.test

bindings: build/bindings

clean:
	rm -rf .venv build {{name}}.wasm
