#!/bin/sh
# Acts as git's editor, and drops the comments that git and its hooks have added to a message.
# Git itself would also drop "#12 Fix the parser", and the lines in APEX_KEPT, which a user wrote.
SIGN=$(echo | git stripspace --comment-lines) LC_ALL=C awk '
    BEGIN {
        count = split(ENVIRON["APEX_KEPT"], lines, "\n")
        for (i = 1; i <= count; i++) kept[lines[i]] = 1
    }
    {
        line = $0
        sub(/[ \t\r]+$/, "", line)
        if ($1 != ENVIRON["SIGN"] || index(line, $1) != 1 || line in kept) print
    }' "$1" >"$1.apex" && mv -- "$1.apex" "$1" || exit
