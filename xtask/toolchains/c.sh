#!/bin/sh
# Installs the toolchain for tools written in C: c.sh FOLDER
#
# Needs Rust, whose linker creates the components. Add FOLDER/bin to PATH afterwards.
set -eu
here=$(dirname "$0")
wrapper=$1/bin/clang

# compiles_for_wasi CLANG [OPTION] succeeds if it has C23, the C library and the compiler runtime.
compiles_for_wasi() {
  set -- "$@" --target=wasm32-wasi
  echo '#include <wasi/api.h>' | "$@" -std=c23 -fsyntax-only -x c - 2>/dev/null &&
    [ -f "$("$@" -print-libgcc-file-name 2>/dev/null)" ]
}

# The Makefiles use clang-22 unless this succeeds.
has_c23() {
  clang -std=c23 -E -x c /dev/null >/dev/null 2>&1
}

# Debian's clang finds the WASI sysroot by itself. Elsewhere a wrapper has to name it.
find_clang() {
  if compiles_for_wasi "$wrapper"; then return; fi
  rm -f "$wrapper"
  if compiles_for_wasi clang; then return; fi
  if ! has_c23 && compiles_for_wasi clang-22; then return; fi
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

install_clang() {
  if has_c23 || ! command -v clang >/dev/null; then
    sh "$here/packages.sh" --missing wasi-clang || return 1
  fi
  # Debian 12's default is clang 14.
  if ! has_c23 && command -v apt-get >/dev/null; then
    sh "$here/packages.sh" --missing wasi-clang-22
  fi
}

sh "$here/packages.sh" make cc
find_clang || { install_clang && find_clang; } || {
  echo "Found no clang 18 or later that compiles for WASI." >&2
  echo "To use wasi-sdk instead, set WASI_SDK_PATH to it." >&2
  exit 1
}
sh "$here/wit-tools.sh" "$1" c
