# Builds the tool: `make`, `make clean`.

NAME := sink-c
# The interface of apex.
WIT := ../../../wit

# C23 needs clang 18 or later, which Debian 12 installs under another name.
CLANG := $(shell clang -std=c23 -E -x c /dev/null >/dev/null 2>&1 && echo clang || echo clang-22)
# Debian 12's wasi-libc has only the target's old name, of which clang 22 warns.
WASI := --target=wasm32-wasi -Wno-deprecated -Wdeprecated-declarations
CFLAGS := -std=c23 -D_GNU_SOURCE -O2 -Wall -Wextra
BINDINGS := build/sink.c build/sink.h build/sink_component_type.o

# What the tool uses of apex is `session_read` in C, not `apex_tool_session_read`.
USED = types $(shell sed -n 's,.*apex:tool/\(.*\)@.*,\1,p' sink.wit)
SHORT_NAMES = $(foreach name,$(USED),--rename apex:tool/$(name)@1.6.0=$(name))

# The linker that makes components comes with Rust, and finds `wasm-ld` on the path: some clang give
# it the option for that, and it takes only one.
RUST = $(shell rustc --print sysroot 2>&-)/lib/rustlib/$(shell rustc --print host-tuple 2>&-)/bin
LINK = -fuse-ld=$(RUST)/wasm-component-ld
export PATH := $(RUST)/gcc-ld:$(PATH)

# Ends with a hint if a command is missing: $(call need,COMMAND,HINT)
need = @command -v $(1) >/dev/null || { echo "$(1) is missing: $(2)" >&2; exit 1; }

all: $(NAME).wasm

$(NAME).wasm: src/tool.c $(BINDINGS)
	$(call need,$(CLANG),apt-get install clang-22 wasi-libc libclang-rt-22-dev-wasm32)
	$(call need,$(RUST)/wasm-component-ld,install Rust by https://rustup.rs)
	$(CLANG) $(WASI) -mexec-model=reactor $(CFLAGS) -Ibuild $(LINK) \
		-Wl,--stack-first,--strip-debug $(filter %.c %.o,$^) -o $@

$(BINDINGS) &: sink.wit $(wildcard $(WIT)/*.wit)
	$(call need,wit-bindgen,cargo install wit-bindgen-cli --version 0.63.0)
	wit-bindgen c $(WIT) sink.wit --world apex:tests/sink --out-dir build $(SHORT_NAMES)

# The benches count what it counts.
test:

clean:
	rm -rf build $(NAME).wasm

.PHONY: all test clean
