# shellcheck shell=sh
# The functions that `apex --ssh` calls in the server's shell. They need only tar, and use uname,
# getconf, head, gzip and rm where those exist. Each runs in a subshell, so that the daemon inherits
# nothing.

# Prints the shell's process id, the usable helper programs, glibc's version and the system.
apex_describe() (
  unset GZIP
  helpers=tar
  command -v tar >/dev/null || helpers=none
  [ "$(echo ab | head -c 1)" = a ] && helpers=$helpers,head
  [ "$(echo a | gzip | gzip -dc)" = a ] && helpers=$helpers,gzip
  system=$(uname -sm) || { read -r system </proc/sys/kernel/arch && system="Linux $system"; }
  libc=$(getconf GNU_LIBC_VERSION) || libc=none
  echo "$$ $helpers ${libc##* } $system"
) 2>/dev/null

# apex_unpack STAGE TREE SOURCE ROOT_HEADER STAGE_HEADER
# Unpacks the output of the command SOURCE in the new directory STAGE, and runs TREE/apex there.
apex_unpack() (
  unset CDPATH GZIP TAR_OPTIONS
  umask 077
  cd "$HOME" || exit
  # tar would replace a file, or a link to a disk that is not mounted.
  [ -e .apex-remote ] || [ -h .apex-remote ] || apex_mkdir "$4" || exit
  if ! cd .apex-remote; then
    echo 'make ~/.apex-remote a directory of yours, or a link to one'
    exit 1
  fi
  # What a killed installation left behind may be what fills the disk.
  apex_sweep
  apex_mkdir "$5" && (cd "$1" && apex_activate "$2" "$3")
  status=$?
  rm -rf "$1" 2>/dev/null
  exit $status
)

# Deletes the uploads whose shells have exited.
apex_sweep() {
  for stage in "$HOME"/.apex-remote/new-????????????????????????????????-[0-9]*; do
    kill -0 "${stage##*-}" || rm -rf "$stage"
  done 2>/dev/null
}

apex_activate() {
  if ! eval "$2" | tar -xof -; then
    echo 'cannot unpack the archive; check the free space and quota of ~/.apex-remote'
    return 1
  fi
  if [ -f "$1/apex" ] && [ ! -x "$1/apex" ]; then
    echo 'the new apex may not run; if your home directory is mounted noexec, make'
    echo 'a symbolic link from ~/.apex-remote to a directory where programs can run'
    return 1
  fi
  if ! { "$1/apex" --version && "$1/apexd" --version; } </dev/null >/dev/null; then
    echo 'this build does not run there'
    return 1
  fi
  "$1/apex" remote activate </dev/null
}

# Creates a directory from its tar header, which is a format for printf.
apex_mkdir() {
  # shellcheck disable=SC2059
  printf "$1" | tar -xof -
}

apex_adopt() {
  "$HOME/.apex-remote/current/apex" remote adopt </dev/null
}

# Prints `absent` if there is nothing to remove.
apex_remove() {
  if [ -h "$HOME/.apex-remote/current" ]; then
    "$HOME/.apex-remote/current/apex" remote uninstall </dev/null && return
    [ $? -lt 126 ] || echo 'the installation is damaged; delete ~/.apex-remote there'
    return 1
  else
    apex_sweep
    rmdir "$HOME/.apex-remote" 2>/dev/null
    echo absent
  fi
}

# Runs a function, and replies with its output on one line. After a failure, the rest of the input
# could be part of an archive, so the shell exits without reading it.
apex_call() {
  if apex_output=$("$@" 2>&1); then
    # shellcheck disable=SC2086
    (set -f && echo apex-reply: $apex_output)
  else
    printf '%s\n' "$apex_output"
    exit 1
  fi
}
