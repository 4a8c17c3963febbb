# Builds {{name}}.wasm: `make`, `make test`, `make clean`.

-include local.mk
APEX ?= apex
COMPONENTIZE ?= .venv/bin/componentize-py
GENERATE := $(COMPONENTIZE) --quiet --wit-path wit --world full-tool
PIP := .venv/bin/python -m pip --disable-pip-version-check install --quiet

# The SDK knows the first three `-p` directories by their order.
{{name}}.wasm: Makefile $(shell find src sdk -name '*.py') build/packages build/bindings
	$(GENERATE) componentize -p src -p sdk -p build/packages --output $@ apex_exports

build/packages: requirements.txt | .venv/bin/pip
	rm -rf $@
	$(PIP) --no-compile --target $@ --requirement $<
	mkdir -p $@

# These declarations are for editors and type checkers. The component has its own copy.
build/bindings: $(wildcard wit/*.wit) $(filter .venv/%,$(COMPONENTIZE))
	rm -rf $@
	$(GENERATE) bindings $@

.venv/bin/componentize-py: requirements-dev.txt | .venv/bin/pip
	$(PIP) --requirement $<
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
