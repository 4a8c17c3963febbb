#!/bin/sh
# A RUSTC_WORKSPACE_WRAPPER that lints only the packages named on the command line.
[ -n "${CARGO_PRIMARY_PACKAGE-}" ] || exec "$@"
exec clippy-driver "$@"
