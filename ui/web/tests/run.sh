#!/bin/sh
# Runs the browser tests in one process, so that they share one Chromium.
#
#   run.sh [PATTERN]      the tests whose names match
#   run.sh --file FILE    one program that uses the harness, such as the benchmark
#
# APEX_BIN names the directory of the built programs. The page must be built, too.
set -eu
cd "$(dirname "$0")/.."
APEX_ROOT=$(cd ../.. && pwd)
export APEX_ROOT
bundle=node_modules/.cache/apex-tests/$$.mjs
trap 'rm -f "$bundle"' EXIT
if [ "${1-}" = --file ]; then set -- "" "$2"; else set -- "${1-}" tests/*.test.ts; fi
pattern=$1
shift
printf 'import "./%s";\n' "$@" | node_modules/.bin/esbuild --bundle --platform=node --format=esm \
  --packages=external --sourcemap=inline --log-level=warning --outfile="$bundle"
node --enable-source-maps --test-reporter=spec ${pattern:+"--test-name-pattern=$pattern"} "$bundle"
