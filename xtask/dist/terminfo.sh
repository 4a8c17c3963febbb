#!/bin/sh
# Compiles this machine's description of the terminal that apex emulates: terminfo.sh DIRECTORY
set -eu
description=$(infocmp -x xterm-256color)
mkdir -p "$1"
# A number above 32767 would select a format that ncurses cannot read before version 6.1.
printf '%s\n' "$description" | sed 's/pairs#[0-9a-fx]*/pairs#32767/' | tic -x -o "$1" -
