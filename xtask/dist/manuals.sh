#!/bin/sh
# Has the programs beside this script write their manual pages and completions: manuals.sh DIRECTORY
#
# install.sh runs it if the archive was built on a machine that could not run them.
set -eu
here=$(dirname "$0")
mkdir -p "$1/completions"
"$here/apex" completions bash >"$1/completions/apex"
"$here/apex" completions fish >"$1/completions/apex.fish"
"$here/apex" completions zsh >"$1/completions/_apex"
"$here/apex" man "$1/man/man1"
help=$("$here/apexd" --help)
{
  printf '.TH apexd 1\n.SH NAME\napexd \\- the apex daemon\n.SH DESCRIPTION\n'
  printf '%s\n' "$help" | sed 's/\\/\\e/g; s/-/\\-/g' | while IFS= read -r line; do
    indent=${line%%[! ]*}
    printf '.in %dn\n\\&%s\n' $((7 + ${#indent})) "${line#"$indent"}"
  done
  printf '.SH SEE ALSO\napex(1)\n'
} >"$1/man/man1/apexd.1"
