#!/bin/sh
# A RUSTC_WORKSPACE_WRAPPER that lints each crate while it compiles it. `cargo clippy` would first
# have to check every dependency again, which takes minutes. A warning does not stop the build;
# `cargo xtask test` counts the warnings and fails.
#
# It also adds options for which cargo has no setting, or only one for every package.

# Inlining and keeping values in registers give most of the speed of level 1, in half its time.
clean='sroa,early-cse,simplifycfg'
passes="cgscc(inline,function($clean)),globaldce"
case " $* " in
# These tests explore so many states that they repay optimization.
*" --crate-name apex_model "*) ;;
*" --crate-name apex_ui_model "*) is_optimized=1 ;;
# Optimizing other tests, such as the core's, takes longer than running them.
*" -C opt-level="*" --test "*) set -- "$@" -C opt-level=0 -C debug-assertions=off ;;
*" -C opt-level=1 "*) is_optimized=1 ;;
# The tests start these thousands of times, and relocation is much of each start.
*" --crate-name apex "* | *" --crate-name apexd "*) set -- "$@" -C relocation-model=static ;;
esac
[ -z "${is_optimized-}" ] || set -- "$@" -C lto=off -C no-prepopulate-passes -C passes="$passes"
exec clippy-driver "$@"
