#!/bin/sh
# Installs the static archive of an apex release for this machine, without root.
#
# A release is an address or a directory that has the archives and their SHA256SUMS.
# `cargo xtask release` writes one, with this script as install-apex.sh.
#
# A shell reads up to the closing brace before it runs anything, so a part of this file is harmless.
{
set -eu
umask 022
usage='usage: install-apex.sh [--from ADDRESS|DIR] [--prefix DIR]   (default prefix: ~/.local)'
source=''

fail() {
  printf 'install-apex.sh: %s\n' "$*" >&2
  exit 1
}

# fail_to_write MESSAGES quotes the system's reason from the first of a program's messages.
fail_to_write() {
  reason=$(printf '%s\n' "$1" | sed -n '1{s/.*: //;p;}')
  advice='make room there, or use another --prefix'
  [ -w "${existing:-/}" ] || advice='use a --prefix in which you may write'
  fail "cannot write to $prefix: $reason; $advice"
}

has() { command -v "$1" >/dev/null 2>&1; }

read_arguments() {
  prefix=${HOME:+$HOME/.local}
  while [ $# -gt 0 ]; do
    case $1 in
    --from=*) source=${1#*=} ;;
    --prefix=*) prefix=${1#*=} ;;
    --from | --prefix)
      [ $# -gt 1 ] || fail "$1 needs a value; $usage"
      if [ "$1" = --from ]; then source=$2; else prefix=$2; fi
      shift
      ;;
    -h | --help) echo "$usage" && exit ;;
    *) fail "unknown argument $1; $usage" ;;
    esac
    shift
  done
  [ -n "$prefix" ] || fail "the prefix is empty; name a directory with --prefix"
  prefix=$(absolute "$prefix")
  # In a pipe, $0 is the shell.
  case $source:$0 in
  :install-apex.sh) source=. ;;
  :*/install-apex.sh) source=${0%install-apex.sh} ;;
  :*) fail "this copy has no address of a release; name an address or a directory with --from" ;;
  esac
}

absolute() {
  case $1 in
  /*) printf '%s' "$1" ;;
  \~ | \~/*) printf '%s' "${HOME-}${1#?}" ;; # Shells do not expand the tilde in --prefix=~/DIR.
  *) printf '%s' "$PWD/$1" ;;
  esac
}

# Also names the programs of the archive's install.sh, which must not stop halfway.
check_programs() {
  missing=
  for program in cat chmod cp dirname find grep gzip mkdir mv rm rmdir sed sha256sum sort tar \
    touch uname; do
    has $program || missing="$missing $program"
  done
  [ -z "$missing" ] || fail "these programs are not on PATH:$missing; install them, and try again"
}

choose_architecture() {
  system=$(uname -sm)
  case $system in
  'Linux x86_64' | 'Linux amd64') architecture=x86_64 ;;
  'Linux aarch64' | 'Linux arm64') architecture=aarch64 ;;
  *) fail "there is no archive for $system, only for Linux on x86_64 and aarch64;" \
    "build apex from its sources instead" ;;
  esac
}

choose_reader() {
  case $source in
  http://* | https://*)
    if has curl; then
      reader=curl
    elif has wget; then
      reader=wget
    else
      fail "cannot download without curl or wget; install one, or name a directory with --from"
    fi
    ;;
  *)
    reader=directory
    source=$(absolute "$source")
    [ -d "$source" ] ||
      fail "$source is not a directory or an http(s) address; name a release with --from"
    ;;
  esac
  source=${source%/}
}

# Prints a file of the release. A confined curl, such as the snap, could not create it itself.
read_file() {
  case $reader in
  curl)
    protocols='=https'
    case $source in http://*) protocols='=http,https' ;; esac
    curl -fgsSL --proto-redir "$protocols" --connect-timeout 30 --speed-time 60 "$source/$1"
    ;;
  wget) wget -nv -t 1 -O - "$source/$1" ;;
  directory) cat "$source/$1" ;;
  esac
}

# Copies a file of the release to the working directory.
fetch() {
  # A pipeline has the status of its last command, so the first reports a failure in words.
  log=$({ { read_file "$1" || echo unread >&2; } | cat >"$work/$1"; } 2>&1) || fail_to_write "$log"
  case $log in
  *unread)
    reason=$(printf '%s' "${log%unread}" | grep . | sed -n '$p')
    fail "cannot get $source/$1 (${reason:-the transfer failed});" \
      "check that a release is there, and try again"
    ;;
  esac
}

# Works under the prefix, because /tmp may be small or may not allow programs to run.
create_working_directory() {
  existing=$prefix/lib/apex
  while [ ! -d "${existing:-/}" ]; do existing=${existing%/*}; done
  work=$prefix/lib/apex/.download.$$
  trap clean_up EXIT
  trap 'exit 1' HUP INT PIPE TERM
  # A killed installer leaves its directory behind.
  for old in "$work" "${work%.*}".*; do
    if [ "$old" = "$work" ] || ! kill -0 "${old##*.}"; then rm -rf "$old" || :; fi
  done 2>/dev/null
  log=$(mkdir -p "$work" 2>&1) || fail_to_write "$log"
}

# Also removes the directories above the working one, if they are new and empty.
clean_up() {
  rm -rf "$work" || :
  while work=${work%/*} && [ "$work" != "$existing" ]; do rmdir "$work" || :; done
} 2>/dev/null

fetch_archive() {
  fetch SHA256SUMS
  ending=-$architecture-linux-static.tar.gz
  line=$(LC_ALL=C grep -E "^[0-9a-f]{64} [ *]apex-[0-9A-Za-z.+-]+$ending\$" "$work/SHA256SUMS") ||
    fail "$source/SHA256SUMS has no checksum for apex-VERSION$ending; name a release with --from"
  case $line in *"$ending"?*)
    fail "$source/SHA256SUMS lists several archives for $architecture; keep only one" ;;
  esac
  archive=apex-${line#*apex-}
  printf 'Getting %s from %s.\n' "$archive" "$source"
  fetch "$archive"
  actual=$(sha256sum <"$work/$archive")
  [ "${actual%% *}" = "${line%% *}" ] ||
    fail "$source/$archive does not match its checksum, so it is incomplete or altered;" \
      "nothing was installed; try again, or get the release from elsewhere"
}

unpack() {
  top=$work/${archive%"$ending"}
  if ! log=$(cd "$work" && LC_ALL=C tar -xzof "$archive" 2>&1); then
    # tar does not always say why it could not write.
    if tar -tzf - <"$work/$archive" >/dev/null 2>&1; then fail_to_write "$log"; fi
    fail "cannot unpack $archive, although it matches its checksum; report this to its publisher"
  fi
  rm "$work/$archive"
  [ -f "$top/install.sh" ] || fail "$archive has no install.sh; report this to its publisher"
  log=$("$top/apex" --version 2>&1) ||
    fail "cannot run the apex in $archive (${log##*: }); nothing was installed;" \
      "if $prefix is mounted noexec, name another directory with --prefix"
}

read_arguments "$@"
check_programs
choose_architecture
choose_reader
create_working_directory
fetch_archive
unpack
sh "$top/install.sh" --prefix "$prefix"
}
