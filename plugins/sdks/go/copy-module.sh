#!/bin/sh
# Stands in for wasm-ld, because Go has already linked the module: copy-module.sh MODULE -o OUTPUT
set -eu
cp "$1" "$3"
