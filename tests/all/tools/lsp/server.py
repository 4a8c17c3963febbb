"""A language server that tests control through files in the home directory.

It appends every message to received.jsonl. For the method a/b it reads the script a.b.json:

    only    the position encoding of the one server that obeys the script
    wait    a file that must exist before the server continues
    send    requests and notifications to send first; it waits for the responses
    raw     text to write instead of a reply
    exit    an exit code
    silent  true for no reply
    split   true to write the reply one byte at a time
    fill    the length of a string to reply with
    flood   a number of diagnostics to publish
    result  the reply

Without a script, hover returns the server's copy of the document as a JSON string.
"""

import json
import os
import re
import sys
import time
from pathlib import Path

HOME = Path.home()
CODEC, UNIT = {"utf-8": ("utf-8", 1), "utf-16": ("utf-16-le", 2), "utf-32": ("utf-32-le", 4)}[
    sys.argv[1]
]
FEATURES = "hover definition references rename documentFormatting documentSymbol workspaceSymbol"
CAPABILITIES = {
    **{f"{feature}Provider": True for feature in FEATURES.split()},
    "positionEncoding": sys.argv[1],
    "textDocumentSync": {"openClose": True, "change": 2, "save": True},
    "codeActionProvider": {"resolveProvider": True},
    "completionProvider": {"triggerCharacters": ["."], "resolveProvider": True},
    "signatureHelpProvider": {"triggerCharacters": ["("]},
}
documents = {}


def write(data):
    sys.stdout.buffer.write(data)
    sys.stdout.buffer.flush()


def send(message, split=False):
    body = json.dumps({"jsonrpc": "2.0", **message}, ensure_ascii=False).encode()
    frame = b"Content-Length: %d\r\n\r\n%s" % (len(body), body)
    if not split:
        write(frame)
        return
    for byte in frame:
        write(bytes([byte]))
        time.sleep(0.001)


def receive():
    header = sys.stdin.buffer.readline()
    if not header:
        sys.exit()
    sys.stdin.buffer.readline()
    body = sys.stdin.buffer.read(int(header.split(b":")[1]))
    with (HOME / "received.jsonl").open("ab") as log:
        log.write(body + b"\n")
    return json.loads(body)


def offset(text, position):
    lines = re.findall(r"[^\r\n]*(?:\r\n|\r|\n|\Z)", text)
    line = lines[position["line"]].rstrip("\r\n").encode(CODEC)
    column = len(line[: position["character"] * UNIT].decode(CODEC))
    return sum(map(len, lines[: position["line"]])) + column


def synchronize(method, params):
    item = params.get("textDocument")
    if method == "textDocument/didOpen":
        assert item["uri"] not in documents
        documents[item["uri"]] = item
    elif method == "textDocument/didClose":
        del documents[item["uri"]]
    elif method == "textDocument/didChange":
        document = documents[item["uri"]]
        assert item["version"] > document["version"]
        text = document["text"]
        for change in params["contentChanges"]:
            start, end = 0, len(text)
            if "range" in change:
                start, end = (offset(text, change["range"][key]) for key in ("start", "end"))
            text = text[:start] + change["text"] + text[end:]
        document.update(text=text, version=item["version"])


def default_result(method, params):
    if method == "initialize":
        return {"capabilities": CAPABILITIES}
    if method == "textDocument/hover":
        text = documents[params["textDocument"]["uri"]]["text"]
        return {"contents": {"kind": "plaintext", "value": json.dumps(text)}}
    return None


def flood(uri, count):
    at = {"start": {"line": 0, "character": 0}, "end": {"line": 0, "character": 1}}
    items = [{"range": at, "severity": 2, "message": f"number {n}"} for n in range(count)]
    items[-1]["severity"] = 1
    params = {"uri": uri, "diagnostics": items}
    send({"method": "textDocument/publishDiagnostics", "params": params})


def handle(message):
    method, params = message["method"], message.get("params", {})
    synchronize(method, params)
    path = HOME / (method.replace("/", ".") + ".json")
    script = json.loads(path.read_bytes()) if path.exists() else {}
    if script.get("only", sys.argv[1]) != sys.argv[1]:
        script = {}
    while "wait" in script and HOME.exists() and not (HOME / script["wait"]).exists():
        time.sleep(0.01)
    for outgoing in script.get("send", []):
        send(outgoing)
        while "id" in outgoing and "method" in (incoming := receive()):
            handle(incoming)
    if "flood" in script:
        flood(params["textDocument"]["uri"], script["flood"])
    if "fill" in script:
        script["result"] = "x" * script["fill"]
    if "exit" in script or method == "exit":
        sys.exit(script.get("exit"))
    if "raw" in script:
        write(script["raw"].encode())
    elif "id" in message and not script.get("silent"):
        result = script["result"] if "result" in script else default_result(method, params)
        send({"id": message["id"], "result": result}, script.get("split"))


print("variable:", os.environ.get("PROJECT_VARIABLE"), file=sys.stderr, flush=True)
while True:
    handle(receive())
