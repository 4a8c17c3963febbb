#!/bin/sh
# A RUSTC_WORKSPACE_WRAPPER that lints the packages named on the command line, and fails on a warning.
[ -n "${CARGO_PRIMARY_PACKAGE-}" ] || exec "$@"
exec clippy-driver "$@" -D warnings
