"""Joins standard input and output to the debug adapter at a host and a port."""

import os
import socket
import sys
import threading

host, port = sys.argv[1:]
try:
    link = socket.create_connection((host, int(port)), 10)
except (OSError, ValueError, OverflowError) as error:
    sys.exit(f"cannot connect to {sys.argv[1]}:{sys.argv[2]}: {error}")
link.settimeout(None)


def send() -> None:
    while data := os.read(0, 65536):
        link.sendall(data)
    os._exit(0)


threading.Thread(target=send, daemon=True).start()
while received := link.recv(65536):
    sys.stdout.buffer.write(received)
    sys.stdout.flush()
