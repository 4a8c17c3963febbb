#!/bin/sh
# Prepares one of GitHub's Ubuntu runners, and runs a command there as root: runner.sh COMMAND...
#
# xtask installs system packages without a question only as root. The runner already has rustup, Go,
# Chromium and nginx. The workflow selects Node.js and Python.
set -eu
if [ "${RUNNER_ENVIRONMENT-}" != github-hosted ]; then
  echo "runner.sh deletes system directories, so it runs only on GitHub's own runners." >&2
  exit 1
fi

# The builds need more than the 14 GB that a runner promises.
sudo rm -rf /usr/local/lib/android /usr/share/dotnet /usr/local/.ghcup /opt/hostedtoolcache/CodeQL

# A later clippy has new warnings, and a warning fails the check.
rust=$(sed -n 's/^rust-version = "\(.*\)"$/\1/p' Cargo.toml)
rustup toolchain install "$rust" --no-self-update --profile minimal --component clippy,rustfmt
rustup default "$rust"

sudo apt-get update -q
# Some tests create user namespaces, and some run the built programs as the user nobody.
sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
chmod o+x "$HOME"

# The runner's default GCC has no -std=c23.
export CC=gcc-14

# sudo would replace these two variables, and install.sh skips a step if it sees SUDO_USER.
exec sudo --preserve-env env -u SUDO_USER "HOME=$HOME" "PATH=$PATH" "$@"
