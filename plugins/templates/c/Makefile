# Builds {{name}}.wasm: `make`, `make test`, `make clean`.

-include local.mk
APEX ?= apex

# Third-party libraries: utf8proc, which is downloaded below, and any files in vendor/.
UTF8PROC := build/downloads/utf8proc-sys/utf8proc
LIBRARIES := $(UTF8PROC)/utf8proc.c $(wildcard vendor/*.c)
CFLAGS := -std=gnu23 -O2 -Wall -Wextra -Isdk -Isdk/api -Ivendor -I$(UTF8PROC)

# The files that do not include the SDK are also compiled natively, for src/test.c.
OWN := $(filter-out src/test.c,$(wildcard src/*.c))
LOGIC := $(shell grep -L 'include "apex' $(OWN))
HEADERS := $(wildcard src/*.h sdk/*.h sdk/api/*.h vendor/*.h)
SOURCES := $(OWN) $(wildcard sdk/*.c) $(LIBRARIES)
OBJECTS := $(SOURCES:%.c=build/wasm/%.o) build/apex.o
VERSION := $(shell sed -n 's/^package apex:tool@\(.*\);/\1/p' wit/worlds.wit)

# C23 needs clang 18 or later, which Debian 12 installs under another name.
CLANG := $(shell clang -std=c23 -E -x c /dev/null >/dev/null 2>&1 && echo clang || echo clang-22)
# Debian 12's wasi-libc has only the target's old name, of which clang 22 warns.
CLANG += --target=wasm32-wasi -Wno-deprecated -Wdeprecated-declarations
# With line tables, apex reports the file and line of a crash.
CLANG += -gline-tables-only -fdebug-compilation-dir=.

# The linker that makes components comes with Rust, and finds `wasm-ld` on the path.
RUST := $(shell rustc --print sysroot)/lib/rustlib/$(shell rustc --print host-tuple)/bin
export PATH := $(RUST)/gcc-ld:$(PATH)

{{name}}.wasm: $(OBJECTS) build/world
	$(CLANG) -mexec-model=reactor -fuse-ld=$(RUST)/wasm-component-ld -Wl,--stack-first \
		-Wl,--component-type,build/world $(OBJECTS) -o $@

build/wasm/%.o: %.c Makefile $(HEADERS) | $(LIBRARIES)
	@mkdir -p $(@D)
	$(CLANG) $(CFLAGS) -c $< -o $@

# The SDK frees everything that passes through the bindings.
build/apex.o: sdk/api/apex.c
	@mkdir -p build
	$(CLANG) $(CFLAGS) -Dfree=apex_keep -c $< -o $@

# The linker takes a package with one world.
build/world: $(wildcard wit/*.wit)
	rm -rf $@
	mkdir -p $@/deps
	cp -R wit $@/deps/
	echo 'package local:tool; world tool { include apex:tool/full-tool@$(VERSION); }' >$@/tool.wit

# cargo is installed for the linker anyway, and the crate utf8proc-sys has the library's C source.
$(UTF8PROC)/utf8proc.c:
	@mkdir -p build/downloads
	printf '%s\n' '[package]' 'name = "downloads"' 'edition = "2024"' '[workspace]' '[lib]' \
		'path = "none.rs"' '[dependencies]' 'utf8proc-sys = "=0.1.2"' >build/Cargo.toml
	cargo vendor --quiet --respect-source-config --manifest-path build/Cargo.toml build/downloads

build/test: src/test.c $(LOGIC) $(LIBRARIES) $(HEADERS)
	$(CC) $(CFLAGS) -O0 -g -fsanitize=address,undefined $(filter %.c,$^) -o $@

.DELETE_ON_ERROR:
.PHONY: test clean
test: {{name}}.wasm build/test
	build/test
	$(APEX) tool test $< tests/*.test

clean:
	rm -rf build {{name}}.wasm
