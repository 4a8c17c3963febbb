#!/bin/sh
# Installs the toolchain for tools written in C: c.sh FOLDER
#
# Needs Rust, whose linker creates the components. Add FOLDER/bin to PATH afterwards.
set -eu
here=$(dirname "$0")
wrapper=$1/bin/clang

# compiles_for_wasi CLANG [OPTION] succeeds if it finds the C library and the compiler runtime.
compiles_for_wasi() {
  echo '#include <wasi/api.h>' | "$@" --target=wasm32-wasi -fsyntax-only -x c - 2>/dev/null &&
    [ -f "$("$@" --target=wasm32-wasi -print-libgcc-file-name)" ]
}

# Debian's clang finds the WASI sysroot by itself. Elsewhere a wrapper has to name it.
find_clang() {
  if compiles_for_wasi "$wrapper"; then return; fi
  rm -f "$wrapper"
  if compiles_for_wasi clang; then return; fi
  sdk=${WASI_SDK_PATH:-/opt/wasi-sdk}
  clang=$(command -v "$sdk/bin/clang" || command -v clang) || return 1
  for sysroot in "$sdk/share/wasi-sysroot" /usr/share/wasi-sysroot /usr/wasm32-wasi; do
    compiles_for_wasi "$clang" --sysroot="$sysroot" || continue
    mkdir -p "${wrapper%/*}"
    printf '#!/bin/sh\nexec "%s" --sysroot="%s" "$@"\n' "$clang" "$sysroot" >"$wrapper"
    chmod +x "$wrapper"
    return
  done
  return 1
}

sh "$here/packages.sh" make cc
find_clang || { sh "$here/packages.sh" --missing wasi-clang && find_clang; } || {
  echo "clang cannot compile for WASI. To use wasi-sdk instead, set WASI_SDK_PATH to it." >&2
  exit 1
}
sh "$here/wit-tools.sh" "$1" c
