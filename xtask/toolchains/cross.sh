#!/bin/sh
# Compiles for other systems, with a pinned Rust and Zig that it installs under FOLDER.
#
#   cross.sh FOLDER setup                     only installs them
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
rust_version=1.96.0
zig_version=0.15.2
zigbuild_version=0.24.1
macos=aarch64-apple-darwin
host=$(rustc --print host-tuple)
rust=$folder/conda/rust-cross
zig=$folder/zig

fail() {
  echo "$*" >&2
  exit 1
}

rust_from_conda() {
  command -v micromamba >/dev/null &&
    micromamba create -q -y -p "$rust" --override-channels -c conda-forge --no-deps \
      "rust=$rust_version" "rust-src=$rust_version" "rust-std-$host=$rust_version" \
      "rust-std-$macos=$rust_version"
}

rust_from_rustup() {
  command -v rustup >/dev/null &&
    RUSTUP_HOME=$folder/rustup rustup toolchain install $rust_version --no-self-update \
      --profile minimal --component clippy,rust-src --target $macos &&
    rm -rf "$rust" && ln -s "../rustup/toolchains/$rust_version-$host" "$rust"
}

use_rust() {
  if [ ! -e "$rust/$rust_version" ]; then
    rm -rf "$rust"
    mkdir -p "${rust%/*}"
    rust_from_conda || rust_from_rustup ||
      fail "Cannot install Rust $rust_version. It needs rustup or micromamba, and a network."
    touch "$rust/$rust_version"
  fi
  PATH=$rust/bin:$PATH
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
# For -Z build-std. Build scripts watch it, so all targets share their results only if all set it.
export RUSTC_BOOTSTRAP=1
use_rust
case $action in
setup) use_zig ;;
build)
  use_zig
  # Zig ignores rustc's -static-pie, which would leave the programs at a fixed address.
  export RUSTFLAGS='-C link-self-contained=no -C link-arg=-pie' TARGET_CFLAGS=-g0
  # conda-forge has no standard library for musl, so cargo builds one from source.
  exec cargo-zigbuild zigbuild -Z build-std=std,panic_unwind --target "$@"
  ;;
macos)
  # The dependencies' C code needs Apple's headers. Nothing is linked, so it is not compiled.
  export CC_aarch64_apple_darwin=true AR_aarch64_apple_darwin=true
  exec cargo-clippy clippy --target $macos "$@"
  ;;
*) fail "cross.sh: unknown action $action" ;;
esac
