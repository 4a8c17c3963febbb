#!/bin/sh
# Installs the toolchain for tools written in JavaScript. Each tool's Makefile installs its own
# npm packages.
set -eu
sh "$(dirname "$0")/packages.sh" make node npm
