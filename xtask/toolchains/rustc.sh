#!/bin/sh
# The RUSTC_WRAPPER of the slow and daily builds. It adds options for which cargo has no setting,
# or only one for every package. APEX_RUSTC_WRAPPER names the user's own wrapper, such as sccache.

# LLVM's level 1 takes nearly as long as its level 3. Inlining and keeping values in registers give
# most of its speed in half the time.
passes='cgscc(inline,function(sroa,early-cse,simplifycfg)),globaldce'
case " $* " in
# These tests explore so many states that they repay optimization.
*" --crate-name apex_model "*) ;;
*" --crate-name apex_ui_model "*" -C opt-level=1 "*) is_light=1 ;;
# Optimizing other tests, such as the core's, takes longer than running them.
*" -C opt-level="*" --test "*) set -- "$@" -C opt-level=0 -C debug-assertions=off ;;
*" -C opt-level=1 "*) is_light=1 ;;
# The tests start these thousands of times, and relocation is much of each start.
*" --crate-name apex "* | *" --crate-name apexd "*) set -- "$@" -C relocation-model=static ;;
esac
# Below level 2, rustc would call the unoptimized copies of generic functions in other crates.
[ -z "${is_light-}" ] ||
  set -- "$@" -C opt-level=2 -C lto=off -C no-prepopulate-passes -C passes="$passes"
exec ${APEX_RUSTC_WRAPPER:+"$APEX_RUSTC_WRAPPER"} "$@"
