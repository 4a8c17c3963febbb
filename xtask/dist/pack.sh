#!/bin/sh
# Lists a distribution's hashes in it, and writes its archive and checksum: pack.sh TREE ARCHIVE
set -eu
export LC_ALL=C CDPATH=
hashes=$(cd -- "$1" && find -- * -type f -exec sha256sum {} +)
printf '%s\n' "$hashes" | sort -k 2 >"$1/SHA256SUMS"
mkdir -p -- "${2%/*}"
# `apex --ssh` reads only ustar, and must never find half an archive.
tar --format=ustar --sort=name --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX \
  -czf - -C "${1%/*}" "${1##*/}" >"$2.part"
mv -- "$2.part" "$2"
cd -- "${2%/*}"
sha256sum "${2##*/}" >"${2##*/}.sha256"
