# Builds the tool, markdown.wasm, from src/ and from the interface in $(WIT).
#
#   make          builds it
#   make test     tests what knows nothing of apex
#   make clean    removes what was made

NAME := markdown
WIT ?= ../../wit

PACKAGES := node_modules/.package-lock.json
SOURCES := $(filter-out %.test.js,$(wildcard src/*.js))
NEED_NODE := command -v npm >/dev/null || \
	{ echo "npm is missing: install Node.js 26 or later from https://nodejs.org" >&2; exit 1; }

$(NAME).wasm: $(SOURCES) world.wit $(wildcard $(WIT)/*.wit) $(PACKAGES)
	@test -f $(WIT)/worlds.wit || \
		{ echo "no interface in $(WIT): make WIT=FOLDER, the wit/ of apex" >&2; exit 1; }
	rm -rf build
	mkdir -p build/wit/deps/tool
	cp world.wit build/wit
	cp $(WIT)/*.wit build/wit/deps/tool
	node node_modules/componentize-qjs/cli.mjs --sync --module-root . \
		--wit build/wit --world $(NAME) --js src/tool.js --output build/$(NAME).wasm
	mv build/$(NAME).wasm $@

# What package-lock.json names comes from the registry once, then from npm's own cache.
$(PACKAGES): package-lock.json
	@$(NEED_NODE)
	npm ci --prefer-offline --no-audit --no-fund
	touch $@

test: $(PACKAGES)
	node --test

clean:
	rm -rf build node_modules $(NAME).wasm

.PHONY: test clean
