#!/bin/sh
# Runs one checker in the current directory: run.sh FOLDER CHECKER [FILE...]
# Without files, it only installs the checker, under FOLDER where possible.
#
# Each finding is a line that starts with PATH:LINE or PATH(LINE, except for eslint, which reports
# only on the files that it is given.
set -eu
here=$(dirname "$0")
scripts=$here/../toolchains
folder=$1
checker=$2
shift 2
npm=$folder/lint

install_npm_packages() {
  sh "$scripts/js.sh"
  mkdir -p "$npm"
  cp "$here/package.json" "$here/package-lock.json" "$here/eslint.config.mjs" "$npm"
  if cmp -s "$here/package-lock.json" "$npm/installed.json"; then return; fi
  (cd "$npm" && npm ci --prefer-offline --no-audit --no-fund)
  cp "$here/package-lock.json" "$npm/installed.json"
}

# Unpacking conda-forge's build is quicker, but only Go is required of a user.
install_actionlint() {
  version=1.7.12
  sh "$scripts/packages.sh" shellcheck
  case $("$folder/bin/actionlint" -version 2>/dev/null || true) in *"$version"*) return ;; esac
  rm -rf "$folder/bin/actionlint" "$folder/conda/actionlint"
  if command -v micromamba >/dev/null; then
    sh "$scripts/conda.sh" "$folder" "actionlint=$version" actionlint
  else
    sh "$scripts/go.sh" "$folder" --compiler-only
    PATH=$folder/bin:$PATH GOBIN=$folder/bin \
      go install "github.com/rhysd/actionlint/cmd/actionlint@v$version"
  fi
}

if [ $# -eq 0 ]; then
  case $checker in
  actionlint) install_actionlint ;;
  clippy) sh "$scripts/rust.sh" "$folder" clippy --version >/dev/null ;;
  ruff) sh "$scripts/pip.sh" "$folder" ruff 0.17.8 ;;
  mypy) sh "$scripts/pip.sh" "$folder" mypy 2.5.0 ;;
  mypy-sdk) sh "$0" "$folder" mypy && sh "$scripts/python.sh" "$folder" ;;
  vet) sh "$scripts/go.sh" "$folder" ;;
  vet-sdk) sh "$scripts/go.sh" "$folder" --compiler-only ;;
  bindings) sh "$0" "$folder" vet-sdk && sh "$scripts/wit-tools.sh" "$folder" c ;;
  eslint | tsc) install_npm_packages ;;
  web-eslint | web-tsc) sh "$scripts/web.sh" "$folder" packages ;;
  shellcheck) sh "$scripts/packages.sh" shellcheck ;;
  esac
  exit
fi

exec 2>&1
case $checker in
actionlint) "$folder/bin/actionlint" -oneline -no-color -pyflakes= "$@" ;;
clippy)
  export CLIPPY_CONF_DIR="$here"
  sh "$scripts/rust.sh" "$folder" clippy --quiet --release --message-format short --color never \
    --target-dir "${folder%/*}/guests-build" -- --cap-lints warn
  ;;
ruff) "$folder/bin/ruff" check --quiet --no-cache --output-format concise "$@" ;;
mypy)
  # A component's bindings exist only inside the component.
  "$folder/bin/mypy" --cache-dir "$folder/mypy-cache" --ignore-missing-imports \
    --follow-imports silent --check-untyped-defs --scripts-are-modules "$@"
  ;;
mypy-sdk)
  bindings=$folder/python-bindings
  rm -rf "$bindings"
  # These are the options of the template's Makefile.
  version=$(sed -n 's/^package apex:tool@\(.*\);/\1/p' "$here/../../wit/worlds.wit")
  "$folder/bin/componentize-py" --quiet --wit-path "$here/../../wit" \
    --wit-path world.wit --world apex:python/tool \
    --import-interface-name "apex:tool/types@$version=types" \
    --import-interface-name "apex:tool/streams@$version=streams" \
    bindings "$bindings"
  # A cache would remember that a module is missing after the interface has gained it. The code
  # runs on the Python that componentize-py includes.
  MYPYPATH=$bindings "$folder/bin/mypy" --cache-dir /dev/null --strict --python-version 3.14 \
    --ignore-missing-imports --follow-imports silent "$@"
  ;;
bindings)
  PATH=$folder/bin:$PATH sh plugins/sdks/generate.sh "$folder/sdks"
  for language in c go; do
    diff -r "$folder/sdks/$language/api" "plugins/sdks/$language/api" >/dev/null ||
      echo "plugins/sdks/generate.sh:1: $language/api is outdated; run this script"
  done
  ;;
vet | vet-sdk) PATH=$folder/bin:$PATH GOOS=wasip1 GOARCH=wasm go vet . ;;
eslint) "$npm/node_modules/.bin/eslint" --config "$npm/eslint.config.mjs" --max-warnings 0 "$@" ;;
tsc)
  [ ! -f jsconfig.json ] || exec "$npm/node_modules/.bin/tsc" -p jsconfig.json --pretty false
  "$npm/node_modules/.bin/tsc" --checkJs --allowJs --noEmit --skipLibCheck --pretty false \
    --target es2023 --lib es2023 --module preserve --moduleDetection force \
    --typeRoots "$npm/node_modules/@types" --types node "$here/host.d.ts" "$@"
  ;;
web-eslint) node_modules/.bin/eslint --max-warnings 0 "$@" ;;
web-tsc)
  for project in */tsconfig.json page/*/tsconfig.json; do
    node_modules/.bin/tsc -p "$project" --pretty false
  done
  ;;
shellcheck) shellcheck --format gcc "$@" ;;
*) echo "unknown checker $checker" && exit 2 ;;
esac
