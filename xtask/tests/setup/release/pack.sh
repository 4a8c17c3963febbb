#!/bin/sh
# Packs tiny archives whose programs print TEXT, with the real scripts: pack.sh CHECKOUT NAME TEXT
set -eu
rm -rf "$2"
mkdir -p "$2/plugins" "$2/web" archives
cp -R "$1/xtask/dist/install.sh" "$1/xtask/dist/manuals.sh" "$1/host/systemd" "$2"
for file in plugins/tidy.wasm web/apex.wasm README.md LICENSE-MIT; do echo "$3" >"$2/$file"; done
for architecture in aarch64 x86_64; do
  for program in apex apexd apex-gateway; do
    cat >"$2/$program" <<END
#!/bin/sh
if [ "\$1" = man ]; then mkdir -p "\$2"; else echo "$3 $architecture"; fi
END
    chmod +x "$2/$program"
  done
  sh "$1/xtask/dist/pack.sh" "$PWD/$2" "$PWD/archives/$2-$architecture-linux-static.tar.gz"
done
