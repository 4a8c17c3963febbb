#!/bin/sh
# Generates the bindings of the C and Go SDKs from the current interface: generate.sh [FOLDER]
# It replaces c/api and go/api in FOLDER, or else here. It needs Go and wit-bindgen, which
# `cargo xtask lint` installs in target/toolchains/bin.
set -eu
here=$(dirname "$0")
out=${1:-$here}
wit=$here/rust/wit
rm -rf "$out/c/api" "$out/go/api"

# In C, the function `read` of the interface `session` becomes `session_read`.
version=$(sed -n 's/^package apex:tool@\(.*\);/\1/p' "$wit/worlds.wit")
interfaces=$(sed -n 's/^interface \(.*\) {/\1/p' "$wit"/*.wit)
set --
for name in $interfaces; do
  set -- "$@" --rename "apex:tool/$name@$version=$(echo "$name" | tr - _)"
done
wit-bindgen c "$wit" --world full-tool --rename-world apex --no-object-file "$@" \
  --out-dir "$out/c/api"

wit-bindgen go "$wit" --world full-tool --generate-stubs --pkg-name apex/api \
  --out-dir "$out/go/api"
cd "$out/go/api"

# The stubs of the exports become variables, which the SDK sets.
sed -i.old -e '/^\/\/ T[O]DO/d' -e 's/^func \([^(]*\)\(.*\) {$/var \1 func\2/' \
  -e '/panic("not implemented")/,/^}/d' exports/export_*/*.go

# The package of the interface `session` becomes apex/api/session.
sed -i.old -e 's,"apex/api/imports/\(apex_tool_\(.*\)\)",\1 "apex/api/\2",' \
  -e 's/^package apex_tool_/package /' ./*/*/*.go
rm ./*/*/*.old
for path in imports/*; do mv "$path" "${path#imports/apex_tool_}"; done
rmdir imports
"$(go env GOROOT)/bin/gofmt" -w .
