#!/bin/sh
# A RUSTC_WORKSPACE_WRAPPER that leaves out the `compat` modules, so that any use of them fails.
# What only they use is then unused, which is no fault.
exec "$@" --cfg apex_without_compat --cap-lints allow
