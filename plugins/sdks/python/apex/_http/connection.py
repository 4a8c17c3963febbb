"""Stands in for the socket of `http.client`, and so of urllib, urllib3 and requests.

It collects the request that the client writes. When the client starts to read, it sends that
through apex, and presents the response as HTTP/1.1.
"""

import io
import socket
from collections.abc import Buffer
from http import HTTPStatus

from . import exchange
from .exchange import PROXY_REFUSAL, Headers, Request, Response
from .tls import SSLError, SSLSocket

_PHRASES = {status.value: status.phrase for status in HTTPStatus}


def connect(
    address: tuple[str, int], timeout: object = None, *_: object, **__: object
) -> "Connection":
    """Replaces `create_connection`. apex chooses the local address and the socket's options."""
    host, port = address
    return Connection(host.strip("[]"), port, _seconds(timeout))


def _seconds(timeout: object) -> float | None:
    # Each client has an object of its own that stands for the default.
    if timeout is None or isinstance(timeout, int | float):
        return timeout
    return socket.getdefaulttimeout()


class Connection(SSLSocket):
    """Carries one request."""

    def __init__(self, host: str, port: int, timeout: float | None) -> None:
        self._host = host
        self._port = port
        self._is_tls = False
        self._connect_timeout = self._timeout = timeout
        self._written = bytearray()

    def start_tls(self, server_hostname: str | None) -> None:
        # A final dot makes a name absolute, and is not in certificates.
        expected = (server_hostname or self._host).strip("[]").rstrip(".")
        if expected.lower() != self._host.rstrip(".").lower():
            raise SSLError(f"apex verifies the name in the URL, so it cannot expect {expected}")
        self._is_tls = True

    def sendall(self, data: Buffer) -> None:
        self._written += data

    def makefile(self, mode: str = "rb") -> io.BufferedReader:
        written, self._written = bytes(self._written), bytearray()
        return io.BufferedReader(_Reply(self, written))

    def exchange(self, written: bytes) -> Response:
        stream = io.BytesIO(written)
        method, target, _ = stream.readline().decode("latin-1").split(" ", 2)
        if not target.startswith(("/", "*")):
            raise OSError(PROXY_REFUSAL)

        headers = _read_headers(stream)
        is_chunked = any(name.lower() == "transfer-encoding" for name, _ in headers)
        body = _read_chunks(stream) if is_chunked else stream.read()

        request = Request(method, self._is_tls, self._host, self._port, target, headers, body)
        return exchange.send(request, self._connect_timeout, self._timeout)

    def gettimeout(self) -> float | None:
        return self._timeout

    def settimeout(self, timeout: float | None) -> None:
        self._timeout = timeout

    def setsockopt(self, *_: object) -> None:
        """Does nothing, because apex owns the real socket."""

    def close(self) -> None:
        """Leaves the response readable, as a socket does with its file."""
        self._written.clear()


def _read_headers(stream: io.BytesIO) -> Headers:
    headers: Headers = []
    while line := stream.readline().rstrip(b"\r\n"):
        if line.startswith((b" ", b"\t")):
            # `putheader` folds several values in this way.
            previous, start = headers.pop()
            headers.append((previous, start + b" " + line.strip()))
        else:
            name, _, value = line.partition(b":")
            headers.append((name.decode("latin-1"), value.strip()))
    return headers


def _read_chunks(stream: io.BytesIO) -> bytes:
    chunks = []
    while size := int(stream.readline().partition(b";")[0], 16):
        chunks.append(stream.read(size))
        stream.readline()
    return b"".join(chunks)


class _Reply(io.RawIOBase):
    """The head and the body of a response.

    The request leaves at the first read and not before, because `http.client` cannot clean up after
    a `makefile` that fails.
    """

    def __init__(self, connection: Connection, written: bytes) -> None:
        self._connection = connection
        self._written = written
        self._head = io.BytesIO()
        self._body: io.RawIOBase | None = None

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Buffer) -> int | None:
        if self._body is None:
            written, self._written = self._written, b""
            if not written:
                raise ConnectionError("there is no request to answer")
            response = self._connection.exchange(written)
            self._head, self._body = io.BytesIO(_head_of(response)), response.body

        return self._head.readinto(buffer) or self._body.readinto(buffer)

    def close(self) -> None:
        if self._body is not None:
            self._body.close()
        super().close()


def _head_of(response: Response) -> bytes:
    # apex has joined any chunks, so a body without a length ends with the connection. `close` also
    # keeps the client from polling this object to reuse it.
    lines = [f"HTTP/1.1 {response.status} {_PHRASES.get(response.status, '')}".encode()]
    lines += [name.encode() + b": " + value for name, value in response.headers]
    return b"\r\n".join([*lines, b"connection: close", b"", b""])
