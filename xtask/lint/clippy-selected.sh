#!/bin/sh
# A RUSTC_WORKSPACE_WRAPPER like clippy.sh that lints only the package named on the command line.
[ -n "${CARGO_PRIMARY_PACKAGE-}" ] || exec "$@"
exec clippy-driver "$@" -D warnings
