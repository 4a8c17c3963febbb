#!/bin/sh
# Installs a conda-forge package in FOLDER/conda/PACKAGE and links its program into FOLDER/bin:
# conda.sh FOLDER PACKAGE[=VERSION] PROGRAM
set -eu
package=${2%%=*}
prefix=$1/conda/$package
if [ ! -x "$prefix/bin/$3" ]; then
  if ! command -v micromamba >/dev/null; then
    echo "Cannot install $package: micromamba is not on PATH. Install it, or install $3." >&2
    exit 1
  fi
  micromamba create -q -y -p "$prefix" --override-channels -c conda-forge "$2"
fi
mkdir -p "$1/bin"
ln -sf "../conda/$package/bin/$3" "$1/bin/$3"
