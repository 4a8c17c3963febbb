#!/bin/sh
# Installs the system packages for programs that are not on PATH.
#
#   packages.sh PROGRAM...
#   packages.sh --missing NAME...   the caller has already found that these are missing
#
# Root installs without a question. Other users are asked before sudo runs. If they decline, or
# there is no terminal, the script prints the command and fails.
set -eu

has() { command -v "$1" >/dev/null 2>&1; }

# packages MANAGER NAME prints the packages that provide NAME.
packages() {
  case $1:$2 in
  apt-get:busybox) echo busybox-static ;;
  apt-get:cc) echo gcc libc6-dev ;;
  dnf:cc) echo gcc libasan libubsan ;;
  pacman:cc) echo gcc ;;
  apt-get:go) echo golang-go ;;
  dnf:go) echo golang ;;
  apt-get:java) echo default-jre-headless ;;
  dnf:java) echo java-latest-openjdk-headless ;;
  pacman:java) echo jre-openjdk-headless ;;
  apt-get:lldb-dap-19) echo lldb-19 ;;
  *:lldb-dap) echo lldb ;;
  *:*/mkfs.exfat) echo exfatprogs ;;
  dnf:*/mount.exfat-fuse) echo fuse-exfat ;;
  *:*/mount.exfat-fuse) echo exfat-fuse ;;
  *:node) echo nodejs ;;
  apt-get:python3) echo python3 python3-venv ;;
  pacman:python3) echo python ;;
  *:qemu-*) echo qemu-user ;;
  apt-get:rust-wasm) echo libstd-rust-dev-wasm32 ;;
  dnf:rust-wasm) echo rust-std-static-wasm32-wasip2 ;;
  *:rg) echo ripgrep ;;
  *:sha256sum) echo coreutils ;;
  dnf:shellcheck) echo ShellCheck ;;
  apt-get:script) echo bsdutils ;;
  *:script | *:setpriv | *:unshare) echo util-linux ;;
  apt-get:ssh) echo openssh-client ;;
  dnf:ssh) echo openssh-clients ;;
  pacman:ssh | pacman:*/sshd) echo openssh ;;
  *:*/sshd) echo openssh-server ;;
  *:size | *:strip) echo binutils ;;
  apt-get:tic) echo ncurses-base ncurses-bin ;;
  *:tic) echo ncurses ;;
  apt-get:top) echo procps ;;
  *:top) echo procps-ng ;;
  dnf:vim) echo vim-enhanced ;;
  apt-get:wasi-clang) echo clang wasi-libc libclang-rt-dev-wasm32 ;;
  dnf:wasi-clang) echo clang wasi-libc-devel wasi-libc-static ;;
  pacman:wasi-clang) echo clang wasi-libc wasi-compiler-rt ;;
  apt-get:wasi-clang-22) echo clang-22 wasi-libc libclang-rt-22-dev-wasm32 ;;
  apt-get:Xvfb) echo xvfb ;;
  dnf:Xvfb) echo xorg-x11-server-Xvfb ;;
  pacman:Xvfb) echo xorg-server-xvfb ;;
  *) echo "$2" ;;
  esac
}

# install_command MANAGER prints the command that installs everything that is missing.
install_command() {
  case $1 in
  apt-get) printf 'apt-get install -q -y --no-install-recommends' ;;
  dnf) printf 'dnf install -y' ;;
  pacman) printf 'pacman -S --needed --noconfirm' ;;
  esac
  for name in $missing; do printf ' %s' "$(packages "$1" "$name")"; done
}

may_use_sudo() {
  [ -t 0 ] && [ -t 2 ] && has sudo || return 1
  printf 'Run "sudo %s"? [y/N] ' "$install" >&2
  read -r answer || return 1
  case $answer in [yY] | [yY]es) ;; *) return 1 ;; esac
}

missing=
if [ "${1-}" = --missing ]; then
  shift
  missing=" $*"
else
  for program; do has "$program" || missing="$missing $program"; done
fi
[ -n "$missing" ] || exit 0
echo "Not installed:$missing" >&2

for manager in apt-get dnf pacman ''; do
  if has "$manager"; then break; fi
done
if [ -z "$manager" ]; then
  echo "Install the equivalent of these packages, then try again:" >&2
  for manager in apt-get dnf pacman; do echo "  sudo $(install_command $manager)" >&2; done
  exit 1
fi

install=$(install_command "$manager")
if [ "$(id -u)" -eq 0 ]; then
  sudo=
elif may_use_sudo; then
  sudo=sudo
else
  printf 'Run this command, then try again:\n  sudo %s\n' "$install" >&2
  exit 1
fi

export DEBIAN_FRONTEND=noninteractive
# shellcheck disable=SC2086 # The command consists of several words.
if ! $sudo $install; then
  [ "$manager" = apt-get ] || exit 1
  echo "Updating the package lists and trying again." >&2
  $sudo apt-get update -q
  $sudo $install
fi
