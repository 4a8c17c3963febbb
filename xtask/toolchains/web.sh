#!/bin/sh
# Provides the tools that build the browser page.
#
#   web.sh FOLDER setup               installs the compiler and the npm packages
#   web.sh FOLDER packages            installs only the npm packages
#   web.sh FOLDER build [ARGUMENT...] runs `cargo build` for wasm32-unknown-unknown
#
# It prefers the Rust on PATH, and adds the target with rustup if necessary. Where that fails, it
# installs conda-forge's Rust under FOLDER. APEX_WEB_RUST=conda allows only that one.
set -eu
here=$(dirname "$0")
conda=$1/conda/rust-web
action=$2
shift 2
target=wasm32-unknown-unknown
conda_version=1.96.0

has_target() {
  [ -d "$("$1" --print sysroot 2>/dev/null)/lib/rustlib/$target/lib" ]
}

find_compiler() {
  if [ "${APEX_WEB_RUST-}" != conda ]; then
    if has_target rustc; then return; fi
    if [ ! -d "$conda" ] && command -v rustup >/dev/null && rustup target add $target &&
      has_target rustc; then return; fi
  fi
  if ! has_target "$conda/bin/rustc"; then
    command -v micromamba >/dev/null || return 1
    micromamba create -q -y -p "$conda" --override-channels -c conda-forge --no-deps \
      "rust=$conda_version" "rust-std-$(rustc --print host-tuple)=$conda_version" \
      "rust-std-$target=$conda_version" || return 1
  fi
  PATH=$conda/bin:$PATH
}

install_packages() (
  sh "$here/packages.sh" node npm
  cd "$here/../../ui/web"
  if cmp -s package-lock.json node_modules/installed.json; then return; fi
  npm ci --prefer-offline --no-audit --no-fund --ignore-scripts
  cp package-lock.json node_modules/installed.json
)

if [ "$action" != packages ] && ! find_compiler; then
  echo "Cannot build the browser page without Rust's $target target." >&2
  echo "Run \`rustup target add $target\`, or install micromamba." >&2
  exit 1
fi
if [ "$action" != build ]; then
  install_packages
  exit
fi
unset RUSTFLAGS CARGO_ENCODED_RUSTFLAGS CARGO_BUILD_TARGET CARGO_TARGET_DIR
exec cargo build --target $target "$@"
