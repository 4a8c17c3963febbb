#!/bin/sh
# Links language servers into FOLDER/servers/bin, and installs those that are missing:
#
#   servers.sh FOLDER SERVER...
#
# Only five are linked there. Each of the others is linked into FOLDER/servers/SERVER/path, so that
# it runs only in its own test.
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
  if [ ! -x "$folder/$server/node_modules/.bin/$program" ]; then
    sh "$here/js.sh"
    npm install --prefix "$folder/$server" --no-audit --no-fund --silent "$@"
  fi
  link "node_modules/.bin/$program"
}

# from_pypi PROGRAM PACKAGE...
from_pypi() {
  program=$1
  shift
  # The scripts of a virtual environment contain its path, so a moved one does not run.
  if ! "$folder/$server/bin/$program" --version >/dev/null 2>&1; then
    python3 -c 'import ensurepip' 2>/dev/null || sh "$here/packages.sh" --missing python3
    python3 -m venv --clear "$folder/$server"
    "$folder/$server/bin/python" -m pip install -q --disable-pip-version-check "$@"
  fi
  link "bin/$program"
}

# from_conda PROGRAM VERSION
from_conda() {
  sh "$here/conda.sh" "$folder/$server" "$1=$2" "$1"
  link "bin/$1"
}

# link PATH links a program in the server's folder.
link() {
  mkdir -p "$links"
  ln -sf "$folder/$server/$1" "$links"
}

# Its launcher expects an activated environment.
install_marksman() {
  sh "$here/conda.sh" "$folder/marksman" marksman=2025_11_30 marksman
  prefix=$folder/marksman/conda/marksman
  mkdir -p "$links"
  cat >"$links/marksman" <<EOF
#!/bin/sh
CONDA_PREFIX='$prefix' DOTNET_ROOT='$prefix/lib/dotnet' exec '$prefix/bin/marksman' "\$@"
EOF
  chmod +x "$links/marksman"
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
  pyright-langserver | typescript-language-server) links=$folder/bin ;;
  *) links=$folder/$server/path ;;
  esac
  case $server in
  rust-analyzer) rust_analyzer ;;
  pyright-langserver) from_npm "$server" pyright@1.1.414 ;;
  # This server does not work with TypeScript 7, which has its own.
  typescript-language-server) from_npm "$server" "$server@5.3.0" typescript@5 ;;
  tsc) from_npm tsc typescript@7.1.2 ;;
  gopls) install_gopls ;;
  clangd)
    sh "$here/packages.sh" clangd
    ln -sf "$(command -v clangd)" "$folder/bin/clangd"
    ;;
  ruff) from_pypi ruff ruff==0.17.5 ;;
  ty) from_pypi ty ty==0.0.104 ;;
  pylsp) from_pypi pylsp python-lsp-server==1.15.0 pyflakes==4.1.0 ;;
  vscode)
    for language in json css html eslint; do
      from_npm "vscode-$language-language-server" vscode-langservers-extracted@4.10.0
    done
    ;;
  eslint) from_npm eslint eslint@9.9.1 ;;
  tailwindcss-language-server) from_npm "$server" @tailwindcss/language-server@0.16.0 ;;
  vue-language-server) from_npm "$server" @vue/language-server@3.3.14 typescript@5 ;;
  # Later versions need Node.js 22.
  yaml-language-server) from_npm "$server" "$server@1.19.2" ;;
  bash-language-server) from_npm "$server" "$server@5.8.1" ;;
  docker-langserver) from_npm "$server" dockerfile-language-server-nodejs@0.15.0 ;;
  lua-language-server) from_conda "$server" 3.17.1 ;;
  taplo) from_conda "$server" 0.10.0 ;;
  marksman) install_marksman ;;
  *) echo "unknown language server $server" >&2 && exit 2 ;;
  esac
done
