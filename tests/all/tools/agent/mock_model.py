"""Runs a real agent against a model without a mind: mock_model.py HOME TOOLCHAIN COMMAND...

It needs a network namespace of its own, and gives the agent only the variables below. The last
message that has one of the words in `steps` decides what the model does.
"""

import fcntl
import json
import os
import re
import socket
import struct
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

SIOCSIFFLAGS, IFF_UP = 0x8914, 1


def steps(word, is_claude):
    path = os.path.abspath("a.txt")
    edit = {"file_path": path, "old_string": "three", "new_string": "THREE"}
    command = {"command": "touch made; echo made-$((6 * 7))", "description": "Make a file"}
    if is_claude:
        return {
            "EDITNOW": [("Read", {"file_path": path}), ("Edit", edit)],
            "RUNNOW": [("Bash", command)],
        }.get(word, [])
    return {
        "EDITNOW": [("replace", {**edit, "instruction": "Use capitals"})],
        "RUNNOW": [("run_shell_command", command)],
    }.get(word, [])


def claude_events(call, number):
    block = {"type": "text", "text": ""}
    delta = {"type": "text_delta", "text": "All **done**."}
    if call:
        block = {"type": "tool_use", "id": f"toolu_{number}", "name": call[0], "input": {}}
        delta = {"type": "input_json_delta", "partial_json": json.dumps(call[1])}
    usage = {"input_tokens": 20_000, "output_tokens": 5}
    message = {"id": f"msg_{number}", "role": "assistant", "model": "mock", "content": []}
    end = {"stop_reason": "tool_use" if call else "end_turn"}
    return [
        {"type": "message_start", "message": {**message, "type": "message", "usage": usage}},
        {"type": "content_block_start", "index": 0, "content_block": block},
        {"type": "content_block_delta", "index": 0, "delta": delta},
        {"type": "content_block_stop", "index": 0},
        {"type": "message_delta", "delta": end, "usage": usage},
        {"type": "message_stop"},
    ]


def gemini_events(call, _number):
    part = {"text": "All **done**."}
    if call:
        part = {"functionCall": {"name": call[0], "args": call[1]}}
    content = {"role": "model", "parts": [part]}
    return [{"candidates": [{"content": content, "finishReason": "STOP"}]}]


class Model(BaseHTTPRequestHandler):
    count = 0

    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        is_claude = "messages" in request
        history = json.dumps(request.get("messages", request.get("contents")))
        *_, word, rest = ["", *re.split("(EDITNOW|RUNNOW|HANGNOW|TELLNOW)", history)]
        done = rest.count('"tool_result"' if is_claude else '"functionResponse"')
        calls = steps(word, is_claude)[done:] if request.get("tools") else []
        if word == "TELLNOW" and "has taken back" in rest:
            open("../told", "w").close()
        if word == "HANGNOW" and request.get("tools"):
            open("../hanging", "w").close()
            threading.Event().wait()
        Model.count += 1
        events = (claude_events if is_claude else gemini_events)(calls and calls[0], Model.count)
        is_stream = request.get("stream") or "alt=sse" in self.path
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream" if is_stream else "application/json")
        self.end_headers()
        for event in events if is_stream else events[:1]:
            name = f"event: {event['type']}\n" if is_claude else ""
            text = f"{name}data: {json.dumps(event)}\n\n" if is_stream else json.dumps(event)
            self.wfile.write(text.encode())

    def log_message(self, *_):
        pass


assert [name for _, name in socket.if_nameindex()] == ["lo"]
fcntl.ioctl(socket.socket(), SIOCSIFFLAGS, struct.pack("16sh14x", b"lo", IFF_UP))
server = ThreadingHTTPServer(("127.0.0.1", 0), Model)
threading.Thread(target=server.serve_forever, daemon=True).start()
address = f"http://127.0.0.1:{server.server_port}"
home, toolchain, *command = sys.argv[1:]
os.makedirs(home, exist_ok=True)
variables = {
    "HOME": home,
    "PATH": f"{toolchain}/node_modules/.bin:{toolchain}/bin:/usr/bin:/bin",
    "ANTHROPIC_API_KEY": "dummy",
    "ANTHROPIC_BASE_URL": address,
    "GEMINI_API_KEY": "dummy",
    "GEMINI_CLI_TRUST_WORKSPACE": "true",
    "GOOGLE_GEMINI_BASE_URL": address,
}
agent = subprocess.Popen(command, env=variables)
with open("../agent-pid", "w") as file:
    file.write(str(agent.pid))
sys.exit(agent.wait())
