#!/bin/sh
# Has gpg's agent learn a key's passphrase, if gpg cannot ask for it without a terminal.
gpg=$1 key=$2

sign() {
    "$gpg" --batch --armor --detach-sign --local-user "$key" --output - "$@" /dev/null >/dev/null
}

# Git reports a missing key. A key on a card may need a touch for each signature.
keys=$("$gpg" --with-colons --list-secret-keys -- "$key") || exit 0
printf '%s\n' "$keys" | cut -d: -f1,15 | grep -Eq '^(sec|ssb):[^+#]' && exit 0
sign 2>/dev/null && exit 0
"$SSH_ASKPASS" "Passphrase for the gpg key $key:" | sign --pinentry-mode loopback --passphrase-fd 0
