#!/bin/sh
# Installs the toolchain for tools written in Go: go.sh FOLDER [--compiler-only]
#
# Needs Rust's cargo. Put FOLDER/bin first on PATH afterwards.
set -eu
here=$(dirname "$0")
least=1.27
release=1.27.5
PATH=$1/bin:$PATH

is_recent() {
  found=$(GOTOOLCHAIN=local go env GOVERSION 2>/dev/null) || return 1
  [ "$(printf '%s\n' "$least" "${found#go}" | sort -V | head -n 1)" = "$least" ]
}

# Go publishes its releases as modules, which any older Go can download and verify.
install_go() {
  module=golang.org/toolchain@v0.0.1-go$release.$(go env GOHOSTOS)-$(go env GOHOSTARCH)
  echo "Installing Go $release in $1/go." >&2
  (cd / && go mod download "$module") || {
    echo "Cannot download Go. Install Go $least or later: https://go.dev/doc/install" >&2
    exit 1
  }
  rm -rf "$1/go"
  mkdir -p "$1/bin"
  cp -R "$(go env GOMODCACHE)/$module" "$1/go"
  # A module has no executable files and no nested go.mod.
  chmod -R u+w "$1/go"
  chmod +x "$1"/go/bin/* "$1"/go/pkg/tool/*/*
  find "$1/go" -name _go.mod -execdir cp _go.mod go.mod ';'
  ln -sf ../go/bin/go ../go/bin/gofmt "$1/bin"
}

sh "$here/packages.sh" make go
is_recent || install_go "$1"
[ "${2-}" = --compiler-only ] || sh "$here/wit-tools.sh" "$1" go
