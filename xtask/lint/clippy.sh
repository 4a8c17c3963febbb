#!/bin/sh
# A RUSTC_WORKSPACE_WRAPPER that lints each crate while it compiles it, and fails on a warning.
# `cargo clippy` would first have to check every dependency again, which takes minutes.
#
# With APEX_UNOPTIMIZED_TESTS, test programs are not optimized even if their package's library is.
# Cargo has one setting for both, and optimizing the core's tests takes longer than running them.
# The model of leases is the exception: it is small, and its tests explore millions of states.
case ${APEX_UNOPTIMIZED_TESTS:+" $* "} in
*" --crate-name apex_model "*) ;;
*" --test "*) set -- "$@" -C opt-level=0 -C debug-assertions=off ;;
esac
exec clippy-driver "$@" -D warnings
