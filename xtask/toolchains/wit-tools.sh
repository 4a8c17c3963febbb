#!/bin/sh
# Installs what turns the interface in wit/ into C and Go, and modules into components:
# wit-tools.sh FOLDER c|go puts the commands that the language needs into FOLDER/bin. What is there
# already stays.
set -eu
folder=$1

# The programs run only briefly, so neither optimization nor debug information is worth its time.
export CARGO_PROFILE_DEV_DEBUG=false CARGO_INCREMENTAL=0

# install COMMAND CRATE VERSION FEATURES
install() {
  case $(PATH=$folder/bin:$PATH "$1" --version 2>/dev/null || true) in
  *" $3"*) ;;
  *) cargo install --debug --locked --force --root "$folder" --target-dir "$folder/build" \
    --no-default-features --features "$4" "$2@$3" ;;
  esac
}
install wit-bindgen wit-bindgen-cli 0.63.0 c,go
[ "$2" = c ] || install wasm-tools wasm-tools 1.264.0 component
