#!/bin/sh
# Links language servers into FOLDER/servers/bin, and installs those that are missing:
#
#   servers.sh FOLDER SERVER...
#
# Only five are linked there. Each of the others is linked into FOLDER/servers/SERVER/path, so that
# it runs only in its own test.
set -eu
here=$(dirname "$0")
tools=$1
folder=$tools/servers
shift
mkdir -p "$folder/bin"

# The component belongs to a toolchain, so the link is made again in case that has changed.
install_rust_analyzer() {
  if ! rustup which rust-analyzer >/dev/null 2>&1 ||
    [ ! -d "$(rustc --print sysroot)/lib/rustlib/src" ]; then
    rustup component add rust-analyzer rust-src
  fi
  ln -sf "$(rustup which rust-analyzer)" "$folder/bin/rust-analyzer"
}

# is_current PACKAGE... also compares the path, which a virtual environment's scripts contain.
is_current() {
  stamp="$folder/$server $*"
  [ "$(cat "$folder/$server/installed" 2>/dev/null)" = "$stamp" ]
}

# from_npm PROGRAM PACKAGE...
from_npm() {
  program=$1
  shift
  if ! is_current "$@"; then
    sh "$here/js.sh"
    npm install --prefix "$folder/$server" --no-audit --no-fund --silent "$@"
    echo "$stamp" >"$folder/$server/installed"
  fi
  link "node_modules/.bin/$program"
}

# from_pypi PROGRAM PACKAGE...
from_pypi() {
  program=$1
  shift
  if ! is_current "$@"; then
    python3 -c 'import ensurepip' 2>/dev/null || sh "$here/packages.sh" --missing python3
    python3 -m venv --clear "$folder/$server"
    "$folder/$server/bin/python" -m pip install -q --disable-pip-version-check "$@"
    echo "$stamp" >"$folder/$server/installed"
  fi
  link "bin/$program"
}

# from_go PROGRAM PACKAGE
from_go() {
  if ! is_current "$2"; then
    sh "$here/go.sh" "$tools" --compiler-only
    rm -rf "${folder:?}/$server"
    PATH=$tools/bin:$PATH GOBIN=$folder/$server/bin go install "$2"
    echo "$stamp" >"$folder/$server/installed"
  fi
  link "bin/$1"
}

# from_crates PROGRAM CRATE@VERSION builds without optimization, which takes far less time.
from_crates() {
  if ! is_current "$2"; then
    cargo install --quiet --locked --debug --force --root "$folder/$server" "$2"
    echo "$stamp" >"$folder/$server/installed"
  fi
  link "bin/$1"
}

# from_conda PROGRAM PACKAGE=VERSION
from_conda() {
  sh "$here/conda.sh" "$folder/$server" "$2" "$1"
  link "bin/$1"
}

# link PATH links a program in the server's folder.
link() {
  mkdir -p "$links"
  ln -sf "$folder/$server/$1" "$links"
}

# from_activated_conda PROGRAM PACKAGE=VERSION is for a launcher that expects an activated
# environment.
from_activated_conda() {
  sh "$here/conda.sh" "$folder/$server" "$2" "$1"
  prefix=$folder/$server/conda/${2%%=*}
  mkdir -p "$links"
  rm -f "$links/$1"
  cat >"$links/$1" <<EOF
#!/bin/sh
export CONDA_PREFIX='$prefix'
export DOTNET_ROOT="\$CONDA_PREFIX/lib/dotnet" JAVA_HOME="\$CONDA_PREFIX/lib/jvm"
exec "\$CONDA_PREFIX/bin/$1" "\$@"
EOF
  chmod +x "$links/$1"
}

# install_dart VERSION adds the SDK's file `version`, which the package lacks and the server reads.
install_dart() {
  from_conda dart "dart-sdk=$1"
  echo "$1" >"$folder/dart/conda/dart-sdk/version"
}

for server; do
  case $server in
  pyright-langserver | typescript-language-server | gopls | clangd) links=$folder/bin ;;
  *) links=$folder/$server/path ;;
  esac
  case $server in
  rust-analyzer) install_rust_analyzer ;;
  pyright-langserver) from_npm "$server" pyright@1.1.414 ;;
  # This server does not work with TypeScript 7, which has its own.
  typescript-language-server) from_npm "$server" "$server@6.1.0" typescript@5 ;;
  tsc) from_npm tsc typescript@7.1.2 ;;
  vtsls) from_npm vtsls @vtsls/language-server@0.3.0 ;;
  deno) from_pypi deno deno==2.9.10 ;;
  svelteserver) from_npm "$server" svelte-language-server@0.18.8 typescript@5 ;;
  gopls) from_go gopls golang.org/x/tools/gopls@v0.25.0 ;;
  clangd) from_conda clangd clang-tools=22.1 ;;
  basedpyright) from_pypi basedpyright-langserver basedpyright==1.40.3 ;;
  jedi-language-server) from_pypi "$server" "$server==0.47.0" ;;
  ruff) from_pypi ruff ruff==0.17.8 ;;
  ty) from_pypi ty ty==1.6.0 ;;
  pylsp) from_pypi pylsp python-lsp-server==1.15.0 pyflakes==4.1.0 autopep8==2.3.2 ;;
  vscode)
    for language in json css html eslint; do
      from_npm "vscode-$language-language-server" vscode-langservers-extracted@4.10.0
    done
    ;;
  eslint) from_npm eslint eslint@10.17.0 ;;
  tailwindcss-language-server) from_npm "$server" @tailwindcss/language-server@0.16.0 ;;
  vue-language-server) from_npm "$server" @vue/language-server@3.3.14 typescript@5 ;;
  yaml-language-server) from_npm "$server" "$server@2.0.0" ;;
  bash-language-server)
    from_npm "$server" "$server@5.8.1"
    from_conda shfmt go-shfmt=3.13.1
    sh "$here/packages.sh" shellcheck
    ;;
  docker-langserver) from_npm "$server" dockerfile-language-server-nodejs@0.15.0 ;;
  lua-language-server) from_conda "$server" "$server=3.17.1" ;;
  taplo) from_conda "$server" taplo=0.10.0 ;;
  tombi) from_pypi tombi tombi==1.12.12 ;;
  gleam) from_conda gleam gleam=1.14.0 ;;
  marksman) from_activated_conda marksman marksman=2025_11_30 ;;
  intelephense) from_npm "$server" "$server@1.18.5" ;;
  jdtls) from_activated_conda jdtls jdtls=1.57.0 ;;
  dart) install_dart 3.12.1 ;;
  terraform-ls)
    from_go "$server" github.com/hashicorp/terraform-ls@v0.39.0
    from_conda terraform terraform=1.15.5
    ;;
  neocmakelsp) from_crates "$server" "$server@0.12.0" ;;
  *) echo "unknown language server $server" >&2 && exit 2 ;;
  esac
done
