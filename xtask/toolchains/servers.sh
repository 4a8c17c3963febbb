#!/bin/sh
# Links language servers into FOLDER/servers/bin, and installs those that are missing:
#
#   servers.sh FOLDER rust-analyzer|pyright|gopls|clangd|typescript...
set -eu
here=$(dirname "$0")
folder=$1/servers
shift
mkdir -p "$folder/bin"

rust_analyzer() {
  if rustup component add rust-analyzer rust-src 2>/dev/null; then
    ln -sf "$(rustup which rust-analyzer)" "$folder/bin/rust-analyzer"
    return
  fi
  # Debian's server needs Debian's compiler, which has the source of the standard library.
  if [ ! -x /usr/bin/rust-analyzer ] || [ ! -x /usr/bin/cargo ]; then
    sh "$here/packages.sh" --missing rust-web-analyzer rust-wasm
  fi
  ln -sf /usr/bin/rust-analyzer /usr/bin/cargo /usr/bin/rustc "$folder/bin"
}

# from_npm PROGRAM PACKAGE...
from_npm() {
  program=$1
  shift
  [ ! -x "$folder/bin/$program" ] || return 0
  sh "$here/js.sh"
  npm install --prefix "$folder/$program" --no-audit --no-fund --silent "$@"
  ln -sf "../$program/node_modules/.bin/$program" "$folder/bin/$program"
}

install_gopls() {
  if command -v micromamba >/dev/null; then
    micromamba create -q -y -p "$folder/gopls" -c conda-forge --no-deps gopls
    ln -sf ../gopls/bin/gopls "$folder/bin/gopls"
  else
    GOBIN=$folder/bin go install golang.org/x/tools/gopls@v0.20.0
  fi
}

for server; do
  [ ! -x "$folder/bin/$server" ] || continue
  case $server in
  rust-analyzer) rust_analyzer ;;
  pyright) from_npm pyright-langserver pyright@1.1.414 ;;
  # The server does not work with TypeScript 7.
  typescript) from_npm typescript-language-server typescript-language-server@5.3.0 typescript@5 ;;
  gopls) install_gopls ;;
  clangd)
    sh "$here/packages.sh" clangd
    ln -sf "$(command -v clangd)" "$folder/bin/clangd"
    ;;
  *) echo "unknown language server $server" >&2 && exit 2 ;;
  esac
done
