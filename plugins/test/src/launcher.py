"""Runs a project's program with further variables: launcher.py ROOT PROGRAM ARGUMENT...

The variables arrive on standard input, because they can be secrets.
"""

import importlib
import os
import sys

for pair in filter(None, sys.stdin.buffer.read().split(b"\0")):
    name, _, value = pair.partition(b"=")
    os.environb[name] = value
# The project may have a module with this name.
sys.path[:] = filter(None, sys.path)
signal = importlib.import_module("signal")
# Python ignores these, and the program would inherit that.
signal.signal(signal.SIGPIPE, signal.SIG_DFL)
signal.signal(signal.SIGXFSZ, signal.SIG_DFL)

root, program, *arguments = sys.argv[1:]
parts = os.getcwd().split("/")
above = ["/".join(parts[:count]) for count in range(len(parts), 0, -1)]
inside = [it for it in above if f"{it}/".startswith(f"{root}/")]
own = [f"{it}/{folder}/{program}" for it in inside for folder in ["node_modules/.bin", ".venv/bin"]]
program = next((it for it in own if os.path.isfile(it)), program)
os.execvp(program, [program, *arguments])
