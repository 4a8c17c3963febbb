#!/bin/sh
# Runs the hook $1 on the message in standard input, with the other arguments. Prints the result.
name=$1
shift
file=$(git rev-parse --git-path COMMIT_EDITMSG) && cat >"$file" || exit
GIT_INDEX_FILE=$(git rev-parse --git-path index) || exit
export GIT_INDEX_FILE

# Git has had this command since 2.36. Only it knows the hooks in the configuration.
if git --list-cmds=builtins | grep -qx hook; then
    git hook run --ignore-missing "$name" -- "$file" "$@" || exit
elif hook=$(git rev-parse --git-path "hooks/$name") && [ -x "$hook" ]; then
    "$hook" "$file" "$@" >&2 || exit
fi
cat -- "$file"
