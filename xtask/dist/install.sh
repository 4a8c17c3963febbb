#!/bin/sh
# Installs apex from the directory that contains this script, or removes an installation.
#
# PREFIX/lib/apex/installed-files lists the installed files, one per line and relative to PREFIX.
# Upgrading and uninstalling remove only those files, never sessions, settings or the user's tools.
set -eu
umask 022
usage='usage: install.sh [--uninstall] [--prefix DIR]   (the default prefix is ~/.local)'
here=$(dirname "$0")

fail() {
  printf 'install.sh: %s\n' "$*" >&2
  exit 1
}

# Runs a command that writes under the prefix, and turns its errors into one.
writing() {
  log=$("$@" 2>&1) ||
    fail "cannot write to $prefix: ${log##*: }; make room there, or use another --prefix"
}

# Copies the new files to the staging directory, in their final layout.
stage_files() {
  copy_to bin "$here/apex" "$here/apexd" "$here/apex-gateway"
  copy_to lib/apex "$here/install.sh"
  copy_to lib/apex/plugins "$here"/plugins/*
  if [ -d "$here/web" ]; then copy_to lib/apex/web "$here"/web/*; fi
  if [ -d "$here/terminfo" ]; then copy_to lib/apex "$here/terminfo"; fi
  manuals=$here
  if [ ! -d "$here/man" ]; then
    manuals=$stage
    "$here/apex" --version >/dev/null ||
      fail "cannot run apex; is this the archive for $(uname -m)?"
    writing sh "$here/manuals.sh" "$stage"
  fi
  copy_to share/man/man1 "$manuals"/man/man1/*
  copy_to share/bash-completion/completions "$manuals/completions/apex"
  copy_to share/fish/vendor_completions.d "$manuals/completions/apex.fish"
  copy_to share/zsh/site-functions "$manuals/completions/_apex"
  copy_to share/doc/apex "$here"/*.md "$here"/LICENSE-*
  if [ -d "$here/docs" ]; then copy_to share/doc/apex "$here/docs"; fi
  copy_to share/systemd/user "$here/systemd/apexd.socket"
  writing write_service
  chmod -R u=rwX,go=rX "$stage/files"
  (cd "$stage/files" && find bin lib share -type f | writing sort -o "$stage/new")
  # With an empty list, an upgrade would only remove the old files.
  [ -s "$stage/new" ] || fail "cannot list the new files; install find, and try again"
}

write_service() {
  while IFS= read -r line; do
    case $line in ExecStart=*) line=ExecStart=$(systemd_command "$prefix/bin/apexd") ;; esac
    printf '%s\n' "$line" || return
  done <"$here/systemd/apexd.service" >"$stage/files/share/systemd/user/apexd.service"
}

# copy_to DIRECTORY FILE...
copy_to() {
  directory=$stage/files/$1
  shift
  writing mkdir -p "$directory"
  writing cp -R -- "$@" "$directory"
}

# Quotes a program's path for ExecStart. systemd allows quotes and backslashes only in arguments.
systemd_command() {
  quoted=$(printf '%s' "$1" | sed 's/[\\"]/\\&/g; s/[%$]/&&/g')
  case $1 in
  *[\\\"\'\$]*) printf '/usr/bin/env "%s"' "$quoted" ;;
  *[!A-Za-z0-9/._-]*) printf '"%s"' "$quoted" ;;
  *) printf '%s' "$1" ;;
  esac
}

# Refuses a list that names anything that this script could not have installed.
check_list() {
  if LC_ALL=C grep -aqvE '^(bin|lib|share)/[[:print:]]*apex[[:print:]]*$' "$list" ||
    grep -qE '(^|/)\.\.(/|$)| $' "$list"; then
    fail "$list is damaged; delete it and install again to recreate it"
  fi
}

# Removes the files named on standard input, and apex's own directories once they are empty.
remove_files() {
  while IFS= read -r file || [ -n "$file" ]; do rm -f "$prefix/$file"; done
  for directory in "$prefix/lib/apex" "$prefix/share/doc/apex"; do
    # rmdir refuses the others. Some builds of busybox's find have no -delete.
    find "$directory" -depth -type d -exec rmdir {} + 2>/dev/null || :
  done
}

# Spares the first start this work. Under sudo, it would fill the wrong user's cache.
compile_tools() {
  [ -z "${SUDO_USER-}${APEX_SKIP_COMPILE-}" ] || return 0
  "$prefix/bin/apexd" compile || echo 'apex will try to compile these tools when it starts.' >&2
}

install_apex() {
  [ -f "$here/apexd" ] || fail "apexd is not in $here; run the install.sh of an unpacked archive"
  stage=$prefix/lib/apex/.installing
  rm -rf "$stage"
  mkdir -p "$stage" || fail "cannot write to $prefix; choose another directory with --prefix"
  trap 'rm -rf "$stage"' EXIT
  trap 'exit 1' HUP INT TERM
  stage_files
  touch "$list"
  check_list
  while IFS= read -r file; do
    if ! mkdir -p "$prefix/${file%/*}" || [ ! -w "$prefix/${file%/*}" ] || [ -d "$prefix/$file" ]
    then fail "cannot write $prefix/$file; choose another directory with --prefix"; fi
  done <"$stage/new"
  # List the old and the new files first, so that an interrupted upgrade can be uninstalled.
  writing sort -u -o "$stage/all" "$list" "$stage/new"
  mv -f "$stage/all" "$list"
  # Renaming can replace a program that is running; overwriting cannot.
  while IFS= read -r file; do mv -f "$stage/files/$file" "$prefix/$file"; done <"$stage/new"
  grep -vxFf "$stage/new" "$list" | remove_files
  mv -f "$stage/new" "$list"
  compile_tools

  printf 'Installed apex in %s.\n' "$prefix"
  case :$PATH: in *:"$prefix/bin":*) ;; *) printf 'Add %s/bin to your PATH.\n' "$prefix" ;; esac
  echo 'Run "apex doctor" to check the installation, and "apex tutor" to learn the editor.'
}

uninstall_apex() {
  [ -f "$list" ] || fail "apex is not installed in $prefix; name its directory with --prefix"
  check_list
  remove_files <"$list"
  echo lib/apex/installed-files | remove_files
  printf 'Removed apex from %s. Your sessions, settings and own tools were kept.\n' "$prefix"
  echo 'If you enabled the systemd units: systemctl --user disable --now apexd.socket apexd.service'
}

action=install_apex
prefix=${HOME:+$HOME/.local}
# The installed copy of this script belongs to the prefix that contains it.
if [ -f "$here/installed-files" ]; then prefix=$(CDPATH='' cd -- "$here/../.." && pwd); fi
while [ $# -gt 0 ]; do
  case $1 in
  --uninstall) action=uninstall_apex ;;
  --prefix=*) prefix=${1#*=} ;;
  --prefix)
    [ $# -gt 1 ] || fail "--prefix needs a directory"
    shift
    prefix=$1
    ;;
  -h | --help) echo "$usage" && exit ;;
  *) fail "unknown argument $1; $usage" ;;
  esac
  shift
done
case $prefix in
'') fail "the prefix is empty; name a directory with --prefix" ;;
*[[:cntrl:]]*) fail "the prefix contains a control character; choose another directory" ;;
/*) ;;
\~ | \~/*) prefix=$HOME${prefix#?} ;; # Shells do not expand the tilde in --prefix=~/DIR.
*) prefix=$PWD/$prefix ;;
esac
prefix=${prefix%/}
list=$prefix/lib/apex/installed-files
$action
