#!/bin/sh
# Installs test runners, debug adapters, coding agents and jj,
# each in FOLDER/running/NAME: running.sh FOLDER NAME...
set -eu
here=$(dirname "$0")
tools=$1
folder=$tools/running
shift

# is_current PACKAGE... also compares the path, which a virtual environment's scripts contain.
is_current() {
  stamp="$prefix $*"
  [ "$(cat "$prefix/installed" 2>/dev/null)" = "$stamp" ]
}

from_pypi() {
  if is_current "$@"; then return; fi
  python3 -c 'import ensurepip' 2>/dev/null || sh "$here/packages.sh" --missing python3
  python3 -m venv --clear "$prefix"
  "$prefix/bin/python" -m pip install -q --disable-pip-version-check "$@"
  echo "$stamp" >"$prefix/installed"
}

from_npm() {
  if is_current "$@"; then return; fi
  sh "$here/js.sh"
  npm install --prefix "$prefix" --no-audit --no-fund --silent "$@"
  echo "$stamp" >"$prefix/installed"
}

install_lldb() {
  program=lldb-dap
  if command -v apt-get >/dev/null; then program=lldb-dap-19; fi
  sh "$here/packages.sh" "$program"
  mkdir -p "$prefix/bin"
  ln -sf "$(command -v "$program")" "$prefix/bin/lldb-dap"
}

install_jj() {
  if ! command -v micromamba >/dev/null && installed=$(command -v jj); then
    mkdir -p "$prefix/bin"
    ln -sf "$installed" "$prefix/bin/jj"
  else
    sh "$here/conda.sh" "$prefix" jujutsu=0.40.0 jj
  fi
}

# A first build of the standard library would outlast a test's wait. Delve builds it unoptimized.
fill_go_cache() (
  export PATH="$tools/bin:$PATH" GOCACHE="$tools/go-cache"
  cd /
  go build testing/...
  go build -gcflags='all=-N -l' testing/...
  go vet testing
)

for name; do
  prefix=$folder/$name
  case $name in
  python) from_pypi pytest==9.0.2 debugpy==1.8.23 ;;
  node) from_npm vitest@3.2.4 jest@30.2.0 ;;
  go-cache) fill_go_cache ;;
  dlv) sh "$here/conda.sh" "$prefix" delve=1.26 dlv ;;
  # Debian 12's gdb has no debug adapter.
  gdb) sh "$here/conda.sh" "$prefix" gdb=18.1 gdb ;;
  lldb-dap) install_lldb ;;
  jj) install_jj ;;
  agents)
    sh "$here/conda.sh" "$prefix" nodejs=22 node
    from_npm @agentclientprotocol/claude-agent-acp@0.117.1 @google/gemini-cli@0.72.0
    ;;
  *) echo "unknown runner or adapter $name" >&2 && exit 2 ;;
  esac
done
