#!/bin/sh
# Provides the tools that build the browser page.
#
#   web.sh FOLDER setup               installs the compiler and the npm packages
#   web.sh FOLDER packages            installs only the npm packages
#   web.sh FOLDER build [ARGUMENT...] runs `cargo build` for wasm32-unknown-unknown
set -eu
here=$(dirname "$0")
action=$2
shift 2
target=wasm32-unknown-unknown

has_target() {
  [ -d "$(rustc --print sysroot)/lib/rustlib/$target/lib" ]
}

install_packages() (
  sh "$here/packages.sh" node npm
  cd "$here/../../ui/web"
  if cmp -s package-lock.json node_modules/installed.json; then return; fi
  npm ci --prefer-offline --no-audit --no-fund --ignore-scripts
  cp package-lock.json node_modules/installed.json
)

if [ "$action" != packages ] && ! has_target && ! rustup target add $target; then
  echo "Cannot build the browser page without Rust's $target target." >&2
  echo "Install it with rustup (https://rustup.rs) or from your distribution." >&2
  exit 1
fi
if [ "$action" != build ]; then
  install_packages
  exit
fi
unset RUSTFLAGS CARGO_ENCODED_RUSTFLAGS CARGO_BUILD_TARGET CARGO_TARGET_DIR
exec cargo build --target $target "$@"
