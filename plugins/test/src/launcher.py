"""Runs a program with further variables, which arrive on standard input because of secrets."""

import os
import signal
import sys

for pair in filter(None, sys.stdin.buffer.read().split(b"\0")):
    name, _, value = pair.partition(b"=")
    os.environb[name] = value
# Python ignores these, and the program would inherit that.
signal.signal(signal.SIGPIPE, signal.SIG_DFL)
signal.signal(signal.SIGXFSZ, signal.SIG_DFL)

program = sys.argv[1]
parts = os.getcwd().split("/")
above = ["/".join(parts[:count]) for count in range(len(parts), 0, -1)]
own = [f"{it}/{folder}/{program}" for it in above for folder in ["node_modules/.bin", ".venv/bin"]]
program = next((it for it in own if os.path.isfile(it)), program)
os.execvp(program, [program, *sys.argv[2:]])
