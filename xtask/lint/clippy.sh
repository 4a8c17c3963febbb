#!/bin/sh
# A RUSTC_WORKSPACE_WRAPPER that lints each crate while it compiles it. `cargo clippy` would first
# have to check every dependency again, which takes minutes. A warning does not stop the build;
# `cargo xtask test` counts the warnings and fails.
#
# It also adds options for which cargo has no setting, or only one for every package.
case " $* " in
# These tests explore so many states that they repay optimization.
*" --crate-name apex_model "*) ;;
# With ThinLTO, an edit would also optimize every module again that inlines from the edited one.
*" --crate-name apex_ui_model "*) set -- "$@" -C lto=off ;;
# Optimizing other tests, such as the core's, takes longer than running them.
*" -C opt-level="*" --test "*) set -- "$@" -C opt-level=0 -C debug-assertions=off ;;
# The tests start these thousands of times, and relocation is much of each start.
*" --crate-name apex "* | *" --crate-name apexd "*) set -- "$@" -C relocation-model=static ;;
esac
exec clippy-driver "$@"
