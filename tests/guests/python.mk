# $(NAME).wasm, a tool in Python with the world $(WORLD), from src/ in its folder and from what apex
# offers to tools, by componentize-py and its Python. The Makefile there says these names.

WIT ?= ../../../wit
COMPONENTIZE ?= componentize-py
PYTHON ?= python3

$(NAME).wasm: $(wildcard src/*.py) world.wit $(wildcard $(WIT)/*.wit) $(MAKEFILE_LIST)
	@command -v $(COMPONENTIZE) >/dev/null || { \
		echo "$(COMPONENTIZE) is missing: pip install componentize-py==0.25.1" >&2; exit 1; }
	$(COMPONENTIZE) --quiet --wit-path $(WIT) --wit-path world.wit --world apex:tests/$(WORLD) \
		componentize --python-path src --output $@ tool

test:
	@command -v $(PYTHON) >/dev/null || { \
		echo "$(PYTHON) is missing: apt-get install python3" >&2; exit 1; }
	$(if $(wildcard tests),PYTHONPATH=src $(PYTHON) -B -m unittest discover tests)

clean:
	rm -rf $(NAME).wasm src/__pycache__

.PHONY: test clean
