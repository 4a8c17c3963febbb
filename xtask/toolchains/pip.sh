#!/bin/sh
# Installs a Python program as FOLDER/bin/NAME: pip.sh FOLDER NAME VERSION
set -eu
case $("$1/bin/$2" --version 2>/dev/null || true) in
"$2 $3" | "$2 $3 "*) exit ;;
esac
if ! "$1/python/bin/python" -m pip --version >/dev/null 2>&1; then
  python3 -c 'import ensurepip' 2>/dev/null || sh "$(dirname "$0")/packages.sh" --missing python3
  python3 -m venv --clear "$1/python"
fi
# The scripts of a virtual environment contain its path, so a moved one needs them reinstalled.
"$1/python/bin/python" -m pip install -q --disable-pip-version-check --force-reinstall "$2==$3"
mkdir -p "$1/bin"
ln -sf "../python/bin/$2" "$1/bin/$2"
