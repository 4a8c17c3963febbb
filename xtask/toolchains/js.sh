#!/bin/sh
# Checks the toolchain for tools written in JavaScript. Each tool's Makefile installs its own npm
# packages.
set -eu
least=26

# Most distributions package an older version.
found=$(node -p 'parseInt(process.versions.node)' 2>/dev/null) || found=0
if [ "$found" -lt $least ]; then
  echo "Node.js $least or later is not on PATH. Install it from https://nodejs.org" >&2
  exit 1
fi
sh "$(dirname "$0")/packages.sh" make npm
