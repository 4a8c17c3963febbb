#!/bin/sh
# Installs the toolchain for tools written in Python: python.sh FOLDER
#
# componentize-py includes the interpreter that runs in the component. Add FOLDER/bin to PATH
# afterwards.
set -eu
here=$(dirname "$0")
sh "$here/packages.sh" make python3
sh "$here/pip.sh" "$1" componentize-py 0.25.1
