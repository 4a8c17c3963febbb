#!/bin/sh
# A RUSTC_WORKSPACE_WRAPPER that lints each crate while it compiles it, and fails on a warning.
# `cargo clippy` would first have to check every dependency again, which takes minutes.
exec clippy-driver "$@" -D warnings
