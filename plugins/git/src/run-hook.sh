#!/bin/sh
# Runs the hook $1 with the other arguments, as `git hook run` does since git 2.36.
# A hook for messages gets standard input as its file, which is then printed.
name=$1
shift
hook=$(git rev-parse --git-path "hooks/$name") || exit
[ -x "$hook" ] || hook=true

case $name in
*-msg)
    file=$(git rev-parse --git-path COMMIT_EDITMSG) || exit
    index=$(git rev-parse --git-path index) || exit
    cat >"$file" && GIT_INDEX_FILE=$index "$hook" "$file" "$@" >&2 && cat -- "$file"
    ;;
*) "$hook" "$@" >&2 ;;
esac
