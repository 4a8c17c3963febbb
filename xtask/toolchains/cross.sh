#!/bin/sh
# Compiles for other systems, with the Rust on PATH and a Zig that it installs under FOLDER.
#
#   cross.sh FOLDER setup                     only installs Zig
#   cross.sh FOLDER build TARGET ARGUMENT...  runs `cargo build` for a *-linux-musl target
#   cross.sh FOLDER macos ARGUMENT...         runs `cargo clippy` for macOS
#
# Zig compiles the C code, links, and supplies musl and libunwind. After changing its version,
# compare their licences with the copies in xtask/licences.
set -eu
here=$(dirname "$0")
folder=$1
action=$2
shift 2
zig_version=0.17.1
zigbuild_version=0.25.1
macos=aarch64-apple-darwin
zig=$folder/zig

fail() {
  echo "$*" >&2
  exit 1
}

has_target() {
  [ -d "$(rustc --print sysroot)/lib/rustlib/$1/lib" ]
}

add_target() {
  has_target "$1" || { rustup target add "$1" && has_target "$1"; } ||
    fail "Cannot build without Rust's $1 target. Install it with rustup (https://rustup.rs)."
}

use_zig() {
  if [ ! -e "$zig/$zig_version-$zigbuild_version" ]; then
    python3 -c 'import ensurepip' 2>/dev/null || sh "$here/packages.sh" --missing python3
    python3 -m venv --clear "$zig"
    "$zig/bin/python" -m pip install -q --disable-pip-version-check \
      "ziglang==$zig_version" "cargo-zigbuild==$zigbuild_version"
    touch "$zig/$zig_version-$zigbuild_version"
  fi
  PATH=$zig/bin:$PATH
  export ZIG_GLOBAL_CACHE_DIR="$zig/cache" CARGO_ZIGBUILD_CACHE_DIR="$zig/wrappers"
}

# They describe this machine, as `-C target-cpu=native` does.
unset CFLAGS RUSTC RUSTFLAGS CARGO_ENCODED_RUSTFLAGS CARGO_BUILD_TARGET
case $action in
setup) use_zig ;;
build)
  add_target "$1"
  use_zig
  # Zig ignores rustc's -static-pie, which would leave the programs at a fixed address.
  export RUSTFLAGS='-C link-self-contained=no -C link-arg=-pie' TARGET_CFLAGS=-g0
  exec cargo-zigbuild zigbuild --target "$@"
  ;;
macos)
  add_target $macos
  # The dependencies' C code needs Apple's headers. Nothing is linked, so it is not compiled.
  export CC_aarch64_apple_darwin=true AR_aarch64_apple_darwin=true
  exec cargo clippy --target $macos "$@"
  ;;
*) fail "cross.sh: unknown action $action" ;;
esac
