#!/bin/sh
# Builds release 0.6.0 from the history of this checkout, once, for the tests that upgrade from it:
#
#   release.sh FOLDER
#
# The programs and the page are left in FOLDER/apex-0.6.0, without optimization and without tools.
set -eu
commit=ab23ced5
release=$1/apex-0.6.0
source=$release.source
[ ! -d "$release" ] || exit 0

root=$(cd "$(dirname "$0")/../.." && pwd)
if ! git -C "$root" cat-file -e "$commit" 2>/dev/null; then
  echo "Cannot build 0.6.0: this checkout lacks commit $commit. Run \`git fetch --unshallow\`." >&2
  exit 1
fi
mkdir -p "$source"
git -C "$root" archive "$commit" | tar -xf - -C "$source"

cd "$source"
unset CARGO_TARGET_DIR RUSTC_WRAPPER RUSTC_WORKSPACE_WRAPPER
export CARGO_PROFILE_DEV_DEBUG=false CARGO_INCREMENTAL=0
set --
for crate in cranelift-codegen cranelift-frontend regalloc2; do
  set -- "$@" --config "profile.dev.package.$crate.opt-level=0"
done
cargo build --locked --bin apex --bin apexd --bin apex-gateway "$@"
cargo xtask web --quick

mkdir -p built
cp -R target/debug/apex target/debug/apexd target/debug/apex-gateway target/web built
mv built "$release"
cd ..
rm -rf "$source"
