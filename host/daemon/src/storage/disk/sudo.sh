# shellcheck shell=sh
# Runs as root: replaces the contents of FILE with NEW, by way of COPY unless that is empty.
file=$1 new=$2 old=$3 copy=$4
# POSIX has no truncate(1), but dd ends its output where it stops writing.
shorten_like() {
  length=$(wc -c <"$1") && dd if=/dev/null of="$file" bs=1 seek=$((length)) 2>/dev/null
}
exec </dev/null
trap '' HUP INT PIPE TERM XFSZ
echo apex-started
if [ -n "$copy" ]; then
  if [ ! -e "$file" ] || cp -a "$file" "$copy"; then
    if ! { cat "$new" >"$copy" && sync "$copy"; }; then
      rm -f "$copy"
      exit 1
    fi
    mv -f "$copy" "$file" && { sync "${file%/*}/"; exit 0; }
  fi
  rm -f "$copy"
fi
[ -f "$file" ] || exit 1
cat "$new" 1<>"$file" && shorten_like "$new" && sync "$file" && exit 0
cat "$old" 1<>"$file"
shorten_like "$old"
sync "$file"
exit 1
