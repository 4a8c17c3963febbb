#!/bin/sh
# Runs cargo for the wasm32-wasip2 target: rust.sh FOLDER build|clippy [ARGUMENT...]
# `rust.sh FOLDER setup` only installs the packages that the current directory needs.
#
# It prefers the Rust on PATH, and adds the target with rustup if necessary. Where rustup cannot,
# it uses the distribution's packages. Debian's have no standard library for this target, so cargo
# builds one from source. APEX_GUESTS=own or APEX_GUESTS=debian allows only one of the two.
#
# `apex tool install --bundled` embeds this script and packages.sh. It must need no other file.
set -eu
here=$(dirname "$0")
folder=$1
action=$2
shift 2
target=wasm32-wasip2
choice=${APEX_GUESTS-}

fail() {
  echo "$*" >&2
  exit 1
}

own_is_ready() {
  [ "$choice" != debian ] && [ -d "$(rustc --print sysroot)/lib/rustlib/$target/lib" ]
}

debian_is_ready() {
  [ "$choice" != own ] || return 1
  for file in bin/rustc bin/cargo bin/wasm-ld-22 lib/wasm32-wasi/libc.a; do
    [ -e "/usr/$file" ] || return 1
  done
  [ -e "$(/usr/bin/rustc --print sysroot)/lib/rustlib/src/rust/library/std/Cargo.toml" ]
}

install_target() {
  if [ "$choice" != debian ] && command -v rustup >/dev/null; then
    if rustup target add $target && own_is_ready; then return; fi
    echo "rustup cannot add $target." >&2
    # Other distributions package the target for their own compiler, which is not the one in use.
    command -v apt-get >/dev/null || return 1
  fi
  [ "$choice" != own ] && sh "$here/packages.sh" --missing rust-wasm &&
    { own_is_ready || debian_is_ready; }
}

# write_wrapper PATH makes a script of standard input, in one step because builds may overlap.
write_wrapper() {
  mkdir -p "${1%/*}"
  cat >"$1.$$"
  chmod +x "$1.$$"
  mv "$1.$$" "$1"
}

# Debian 12's crt1-command.o leaves constructors to the linker, which then reruns them in every
# export. In cabi_realloc that traps once a filter is given a directory. crt1.o runs them only once.
wrap_linker() {
  APEX_WASM_LINKER=$(command -v wasm-component-ld)
  wrapper=$folder/debian-linker/wasm-component-ld
  write_wrapper "$wrapper" <<'END'
#!/bin/sh
for argument; do
  shift
  case $argument in */crt1-command.o) argument=${argument%/*}/crt1.o ;; esac
  set -- "$@" "$argument"
done
exec "$APEX_WASM_LINKER" "$@"
END
  export APEX_WASM_LINKER PATH="${wrapper%/*}:$PATH"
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

case $choice in
'' | own | debian) ;;
*) fail "APEX_GUESTS is \"$choice\"; set it to own or debian, or unset it." ;;
esac
command -v cargo >/dev/null || fail "cargo is not on PATH; install Rust from https://rustup.rs"
own_is_ready || debian_is_ready || install_target ||
  fail "Cannot build tools without Rust's $target target. With rustup: rustup target add $target"
if grep -qs '^needs-clang = true$' Cargo.toml ./*/Cargo.toml; then
  find_clang || { sh "$here/packages.sh" --missing wasi-clang && find_clang; } ||
    fail "Cannot build ${PWD##*/} without clang and wasi-libc. For wasi-sdk, set WASI_SDK_PATH."
fi
[ "$action" != setup ] || exit 0

unset CFLAGS RUSTFLAGS CARGO_ENCODED_RUSTFLAGS CARGO_BUILD_TARGET CARGO_TARGET_DIR
# Otherwise the build script of QuickJS downloads a C compiler of its own.
export RQUICKJS_SYS_NO_WASI_SDK=1
if own_is_ready; then exec cargo "$action" --target $target "$@"; fi

PATH=$(rustc --print sysroot)/lib/rustlib/$(rustc --print host-tuple)/bin:$folder/bin:$PATH
command -v wasm-component-ld >/dev/null || cargo install --locked --root "$folder" wasm-component-ld
wrap_linker
cargo=/usr/bin/cargo
if [ "$action" = clippy ]; then
  # `cargo clippy` would find rustup's clippy, which belongs to another compiler.
  cargo=/usr/bin/cargo-clippy
  [ -x $cargo ] || sh "$here/packages.sh" --missing rust-web-clippy
fi
export CARGO=/usr/bin/cargo RUSTC=/usr/bin/rustc RUSTC_BOOTSTRAP=1
export RUSTFLAGS=-Lnative=/usr/lib/wasm32-wasi
exec $cargo "$action" -Z build-std=std,panic_abort --target $target "$@"
