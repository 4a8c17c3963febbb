#!/bin/sh
# A RUSTDOC that writes JSON, which is unstable. RUSTC_BOOTSTRAP is set here and not for cargo,
# because build scripts watch it and most dependencies would be built again.
RUSTC_BOOTSTRAP=1 exec rustdoc "$@" -Z unstable-options --output-format json \
    --document-hidden-items --cap-lints allow
