#!/bin/sh
# Follows drop-comments.sh as git's editor. At a step of a rebase whose message the user is to
# write, it keeps git's proposal for the tool, and fails, so that git stops there.
state=$(git rev-parse --git-path rebase-merge) || exit
[ -f "$state/done" ] || exit 0

case $(tail -n 1 "$state/done") in
"merge -C "* | "m -C "*) exit 0 ;;
"reword "* | "r "* | "squash "* | "s "* | "merge "* | "m "* | "fixup -c "* | "f -c "*) ;;
"fixup "* | "f "*) grep -q '^squash ' "$state/current-fixups" || exit 0 ;;
*) exit 0 ;;
esac

git stripspace <"$1" >"$state/apex-message-$(cat "$state/msgnum")"
exit 1
