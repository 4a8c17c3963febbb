#!/bin/sh
# Installs the registry and the SDKs of MCP and ACP that the tests use: sharing.sh FOLDER
set -eu
mcp=2.4.1
acp=1.2.0
mkdir -p "$1/bin"
cd "$1"

if [ ! -x bin/docker-registry ]; then
  if installed=$(command -v docker-registry || command -v registry); then
    ln -sf "$installed" bin/docker-registry
  elif command -v apt-get >/dev/null; then
    # Only unpacked, because installing the package would start a service.
    apt-get download -q docker-registry ||
      { apt-get update -q && apt-get download -q docker-registry; }
    dpkg-deb -x docker-registry_*.deb registry
    rm docker-registry_*.deb
    ln -sf ../registry/usr/bin/docker-registry bin/docker-registry
  else
    echo "The tests need a registry. Install docker-distribution, then try again." >&2
    exit 1
  fi
fi

if [ ! -e "mcp/$mcp" ]; then
  python3 -m venv --clear mcp
  mcp/bin/python -m pip install -q --disable-pip-version-check "mcp==$mcp"
  touch "mcp/$mcp"
fi

if [ ! -e "mcp/acp-$acp" ]; then
  mcp/bin/python -m pip install -q --disable-pip-version-check "agent-client-protocol==$acp"
  touch "mcp/acp-$acp"
fi
