# json.wasm from src/ and from what apex offers to tools, by componentize-py and its own Python.

WIT ?= ../../wit
COMPONENTIZE ?= componentize-py
PYTHON ?= python3

SOURCES := $(wildcard src/*.py)
INTERFACES := world.wit $(wildcard $(WIT)/*.wit)
GENERATE := $(COMPONENTIZE) --quiet --wit-path $(WIT) --wit-path world.wit \
	--world apex:json/json-tool
CHECK := command -v $(COMPONENTIZE) >/dev/null || { \
	echo "$(COMPONENTIZE) is missing: pip install componentize-py==0.25.1" >&2; exit 1; }

json.wasm: $(SOURCES) $(INTERFACES)
	@$(CHECK)
	$(GENERATE) componentize --python-path src --output $@ tool

# What editors and type checkers want to see; the component has its own.
build/wit_world: $(INTERFACES)
	@$(CHECK)
	rm -rf build
	$(GENERATE) bindings build

.PHONY: bindings test clean
bindings: build/wit_world

test:
	@$(PYTHON) -c 'import sys; sys.exit(sys.version_info < (3, 15))' || \
		{ echo "make test needs Python 3.15 or later" >&2; exit 1; }
	PYTHONPATH=src $(PYTHON) -B -m unittest discover tests

clean:
	rm -rf build json.wasm src/__pycache__
