#!/bin/sh
# Runs cargo for the wasm32-wasip2 target: rust.sh FOLDER build|clippy [ARGUMENT...]
# `rust.sh FOLDER setup` only installs the packages that the current directory needs.
# `rust.sh FOLDER grammar SOURCES FUNCTION OUTPUT`, in plugins/syntax, compiles a tree-sitter grammar.
#
# `apex tool install --bundled` embeds this script and packages.sh. It must need no other file.
set -eu
here=$(dirname "$0")
folder=$1
action=$2
shift 2
target=wasm32-wasip2

fail() {
  echo "$*" >&2
  exit 1
}

has_target() {
  [ -d "$(rustc --print sysroot)/lib/rustlib/$target/lib" ]
}

# Without rustup, the compiler is a distribution's, which may package the target.
install_target() {
  if command -v rustup >/dev/null; then
    rustup target add $target
  else
    sh "$here/packages.sh" --missing rust-wasm
  fi
}

# write_wrapper PATH makes a script of standard input, in one step because builds may overlap.
write_wrapper() {
  mkdir -p "${1%/*}"
  cat >"$1.$$"
  chmod +x "$1.$$"
  mv "$1.$$" "$1"
}

# A large tree-sitter parser switches optimization off if it sees __clang__, to compile sooner. For
# WebAssembly that takes minutes instead: one pass is quadratic in the lexer's blocks, which -Oz
# merges. The wrapper is found on PATH, because cargo compiles all C again if the variable changes.
wrap_clang() {
  export APEX_WASM_CLANG="$1" CC_wasm32_wasip2=apex-wasi-clang PATH="$folder/wasi-clang:$PATH"
  write_wrapper "$folder/wasi-clang/$CC_wasm32_wasip2" <<'END'
#!/bin/sh
for source; do :; done
case $source in
*/parser.c)
  if grep -q '^#pragma clang optimize off' "$source"; then set -- "$@" -U__clang__ -Oz; fi
  ;;
esac
exec "$APEX_WASM_CLANG" "$@"
END
}

# Tells the cc crate how to compile C for WASI. Rust's own C library is linked, so headers suffice.
find_clang() {
  [ -z "${CC_wasm32_wasip2-}" ] || return 0
  sdk=${WASI_SDK_PATH:-/opt/wasi-sdk}
  clang=$(command -v "$sdk/bin/clang" || command -v clang) || return 1
  for sysroot in "$sdk/share/wasi-sysroot" /usr/share/wasi-sysroot /usr/wasm32-wasi /usr; do
    for headers in "$sysroot"/include/wasm32-wasi* "$sysroot/include"; do
      [ -f "$headers/wasi/api.h" ] || continue
      wrap_clang "$clang"
      export CFLAGS_wasm32_wasip2="-w -nostdlibinc -isystem $headers"
      return
    done
  done
  return 1
}

# Makes a side module as `tree-sitter build --wasm` does. An older clang makes relocatable code only
# for Emscripten's target.
build_grammar() {
  objects=$folder/grammar
  rm -rf "$objects"
  mkdir -p "$objects"
  for source in grammar.c "$1/scanner.c"; do
    [ -f "$source" ] || continue
    "$clang" --target=wasm32-unknown-emscripten -D__wasi__ -DNDEBUG -DAPEX_LANGUAGE="$2" \
      -std=gnu11 -Os -fPIC -fvisibility=hidden -mmutable-globals -w -nostdlibinc \
      -isystem "$headers" -I "$1" -c "$source" -o "$objects/${source##*/}.o"
  done
  linker=$(rustc --print sysroot)/lib/rustlib/$(rustc --print host-tuple)/bin/gcc-ld/wasm-ld
  [ -x "$linker" ] || linker=wasm-ld
  "$linker" --experimental-pic --shared --no-entry --no-export-dynamic -Bsymbolic --strip-debug \
    --allow-undefined --export=tree_sitter_stepwise "$objects"/*.o -o "$3"
}

command -v cargo >/dev/null || fail "cargo is not on PATH; install Rust from https://rustup.rs"
has_target || { install_target && has_target; } ||
  fail "Cannot build tools without Rust's $target target. With rustup: rustup target add $target"
if grep -qs '^needs-clang = true$' Cargo.toml ./*/Cargo.toml; then
  find_clang || { sh "$here/packages.sh" --missing wasi-clang && find_clang; } ||
    fail "Cannot build ${PWD##*/} without clang and wasi-libc. For wasi-sdk, set WASI_SDK_PATH."
fi
[ "$action" != setup ] || exit 0
if [ "$action" = grammar ]; then
  unset CC_wasm32_wasip2
  find_clang || fail "Cannot compile a grammar without clang and wasi-libc."
  build_grammar "$@"
  exit
fi

unset CFLAGS RUSTFLAGS CARGO_ENCODED_RUSTFLAGS CARGO_BUILD_TARGET CARGO_TARGET_DIR
# Otherwise the build script of QuickJS downloads a C compiler of its own.
export RQUICKJS_SYS_NO_WASI_SDK=1
exec cargo "$action" --target $target "$@"
