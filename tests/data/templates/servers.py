"""Mock servers for `libraries.py`. Prints their ports, and serves until standard input is closed.

In order, they have HTTP, HTTPS with the certificate `cert`, HTTPS with one that nobody trusts, and
HTTP again for a port that the tool is not granted.
"""

import gzip
import json
import ssl
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

CERTIFY = """openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test
    -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE"""


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        chunked = {"Transfer-Encoding": "chunked"}

        match self.path:
            case "/moved":
                self.reply(302, b"", {"Location": "/here", "Set-Cookie": "a=b"})
            case "/missing":
                self.reply(404, b"no such page")
            case "/gzip":
                self.reply(200, gzip.compress(b"packed"), {"Content-Encoding": "gzip"})
            case "/chunks":
                self.reply(200, (b"400\r\n" + b"x" * 1024 + b"\r\n") * 1024 + b"0\r\n\r\n", chunked)
            case "/cut":
                self.reply(200, b"2\r\nab\r\n", chunked)
                self.close_connection = True
            case "/silent":
                # This waits until the client gives up.
                self.rfile.read()
            case _:
                seen = {"line": f"{self.command} {self.path}", "body": body.decode()}
                seen |= {name.lower(): value for name, value in self.headers.items()}
                self.reply(200, json.dumps(seen).encode())

    do_HEAD = do_POST = do_PUT = do_GET

    def reply(self, status: int, body: bytes, headers: dict[str, str] | None = None) -> None:
        headers = headers or {}
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name, value)
        if "Transfer-Encoding" not in headers:
            self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


def serve(certificate: str | None = None) -> int:
    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    if certificate:
        files = ["-out", certificate, "-keyout", f"{certificate}.key"]
        subprocess.run(CERTIFY.split() + files, check=True, capture_output=True)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, f"{certificate}.key")
        server.socket = context.wrap_socket(server.socket, server_side=True)

    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.server_port


print(serve(), serve("cert"), serve("untrusted"), serve(), flush=True)
sys.stdin.read()
