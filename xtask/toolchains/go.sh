#!/bin/sh
# Installs what tools in Go are built with: go.sh FOLDER
#
# Rust's cargo must be there. Go 1.21 or later fetches the version that go.mod asks for; Debian 12
# has an older one. FOLDER/bin must be on the path afterwards.
set -eu
here=$(dirname "$0")
least=1.25
sh "$here/packages.sh" make go
found=$(cd "$here/../../plugins/todo" && go env GOVERSION 2>/dev/null) || found=
found=${found#go}
if [ "$(printf '%s\n' "$least" "$found" | sort -V | head -n 1)" != "$least" ]; then
  echo "Go $least or later is missing (found: ${found:-none}); see https://go.dev/doc/install" >&2
  exit 1
fi
sh "$here/wit-tools.sh" "$1"
