"""Records what vim does on each key of keys.json, and on the keys in the arguments."""

import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

TABLE = Path(__file__).with_name("keys.json")
SETTINGS = "set shiftwidth=4 tabstop=4 nojoinspaces backspace=indent,eol,start nomore noswapfile"
TEXT = "ab\n\tcd (ef 7) g\nhi ef\n"
# Leaves a change to undo, one to redo, a register and the cursor in a word.
START = "rAlrBuyljfe"
MODES = [
    {"name": "normal", "before": START, "after": "x<Esc>"},
    {"name": "visual", "before": START + "vl", "after": "x<Esc>"},
    {"name": "operator", "before": START + "d", "after": "x<Esc>"},
    {"name": "insert", "before": START + "az", "after": "x<Esc>"},
    {"name": "line", "before": START + ":y", "after": "x<Esc>"},
]


def run(keys: str) -> str | None:
    keys = keys.replace("\\", "\\\\").replace('"', '\\"').replace("C-\\\\", "C-\\")
    keys = re.sub(r"<(C-)?M-", r"<Esc><\1", keys).replace("<C-/>", "<C-_>")
    keys = re.sub(r"<(?=[A-Z])", r"\\<", keys)
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "text").write_text(TEXT)
        Path(directory, "script").write_text(
            f'{SETTINGS}\nedit text\ncall feedkeys("{keys}", "ntx")\n'
            "silent! buffer! text\nwrite! result\nqa!\n"
        )
        # Restricted mode keeps vim from suspending itself and from starting programs.
        command = "vim -Z -u NONE -i NONE -N --not-a-term -S script".split()
        subprocess.run(
            command, cwd=directory, capture_output=True, check=False, timeout=10, input=b"\r" * 9
        )
        result = Path(directory, "result")
        return result.read_text(errors="replace") if result.exists() else None


def main() -> None:
    rows = []
    for key in sorted({*json.loads(TABLE.read_text())["keys"], *sys.argv[1:]}):
        results = [run(mode["before"] + key + mode["after"]) for mode in MODES]
        rows.append(f"{json.dumps(key)}: {json.dumps(results)}")
    head = f'"text": {json.dumps(TEXT)},\n"modes": {json.dumps(MODES)},\n'
    TABLE.write_text("{" + head + '"keys": {\n' + ",\n".join(rows) + "\n}}\n")


if __name__ == "__main__":
    main()
