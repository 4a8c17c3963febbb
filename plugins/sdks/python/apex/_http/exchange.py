"""Sends one request through `wasi:http`, and waits for the response."""

import io
import re
import weakref
from collections.abc import Buffer
from contextlib import ExitStack, suppress
from dataclasses import dataclass

from componentize_py_types import Err, Ok
from wit_world.imports import outgoing_handler
from wit_world.imports import wasi_http_types as wasi
from wit_world.imports.wasi_io_streams import StreamError_LastOperationFailed

from .._snapshot import require_network
from .tls import SSLError

Headers = list[tuple[str, bytes]]

_WRITE_LEN_MAX = 4096
"""`blocking-write-and-flush` traps on more."""
_TIMEOUT_SECONDS_MAX = 600
_SET_BY_APEX = {
    "connection",
    "content-length",
    "expect",
    "host",
    "http2-settings",
    "keep-alive",
    "proxy-authenticate",
    "proxy-authorization",
    "proxy-connection",
    "transfer-encoding",
    "upgrade",
}
PROXY_REFUSAL = "a tool cannot choose a proxy, because apex uses the daemon's; remove the option"


@dataclass
class Request:
    method: str
    is_tls: bool
    host: str
    port: int
    target: str
    """The path and the query."""
    headers: Headers
    body: bytes

    @property
    def place(self) -> str:
        """The server, as in the scope of `net.connect`."""
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"

    @property
    def authority(self) -> str:
        """The server, as in a URL. Signed requests expect it without a default port."""
        return self.place.removesuffix(":443" if self.is_tls else ":80")

    def own_headers(self) -> Headers:
        """Leaves out those that describe the connection."""
        return [(name, value) for name, value in self.headers if name.lower() not in _SET_BY_APEX]


@dataclass
class Response:
    status: int
    headers: Headers
    body: io.RawIOBase


def send(request: Request, connect_timeout: float | None, read_timeout: float | None) -> Response:
    """Returns once the head of the response has arrived. A failure is an `OSError`."""
    require_network()
    outgoing = _convert(request)
    body = outgoing.body() if request.body else None

    options = wasi.RequestOptions()
    options.set_connect_timeout(_nanoseconds(connect_timeout))
    options.set_first_byte_timeout(_nanoseconds(read_timeout))
    options.set_between_bytes_timeout(_nanoseconds(read_timeout))

    try:
        future = outgoing_handler.handle(outgoing, options)
    except Err as error:
        raise _failure(request.place, error.value) from None

    with future:
        if body is not None:
            _write(body, request.body)
        with future.subscribe() as ready:
            ready.block()
        outcome = future.get()

    assert isinstance(outcome, Ok), "the future is ready, and is read only once"
    if isinstance(outcome.value, Err):
        raise _failure(request.place, outcome.value.value)

    incoming = outcome.value.value
    with incoming.headers() as fields:
        headers = fields.entries()
    return Response(incoming.status(), headers, _Body(request.place, incoming))


def _convert(request: Request) -> wasi.OutgoingRequest:
    headers = request.own_headers()
    # Some servers refuse an empty POST without a length.
    if request.body or request.method in ("PATCH", "POST", "PUT"):
        headers.append(("content-length", b"%d" % len(request.body)))

    try:
        fields = wasi.Fields()
        for name, value in headers:
            fields.append(name, value)

        outgoing = wasi.OutgoingRequest(fields)
        outgoing.set_method(wasi.Method_Other(request.method))
        outgoing.set_scheme(wasi.Scheme_Https() if request.is_tls else wasi.Scheme_Http())
        outgoing.set_authority(request.authority)
        outgoing.set_path_with_query(request.target)
    except Err:
        raise OSError(f"{request.place}: the method, the URL or a header is invalid") from None
    return outgoing


def _nanoseconds(seconds: float | None) -> int | None:
    return None if seconds is None else int(min(max(seconds, 0), _TIMEOUT_SECONDS_MAX) * 1e9)


def _write(body: wasi.OutgoingBody, data: bytes) -> None:
    # If the server does not take it all, its response or the connection's error says why.
    with suppress(Err):
        with body.write() as stream:
            for start in range(0, len(data), _WRITE_LEN_MAX):
                stream.blocking_write_and_flush(data[start : start + _WRITE_LEN_MAX])
        wasi.OutgoingBody.finish(body, None)


class _Body(io.RawIOBase):
    """The body of a response, which arrives as it is read."""

    def __init__(self, place: str, response: wasi.IncomingResponse) -> None:
        self._place = place

        # Dropping a resource before its child traps, and the garbage collector keeps no order.
        resources = ExitStack()
        body = resources.enter_context(resources.enter_context(response).consume())
        self._stream = resources.enter_context(body.stream())
        self._release = weakref.finalize(self, resources.close)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Buffer) -> int:
        if self.closed:
            raise ValueError("the response is closed")
        view = memoryview(buffer).cast("B")

        data = b""
        try:
            # An empty result would mean the end to the caller, but not to WASI.
            while len(view) > 0 and not data:
                data = self._stream.blocking_read(len(view))
        except Err as error:
            if isinstance(error.value, StreamError_LastOperationFailed):
                raise _failure(self._place, wasi.http_error_code(error.value.value)) from None

        view[: len(data)] = data
        return len(data)

    def close(self) -> None:
        self._release()
        super().close()


def _failure(place: str, code: wasi.ErrorCode | None) -> OSError:
    match code:
        case wasi.ErrorCode_HttpRequestDenied():
            return PermissionError(
                f"{place}: the tool lacks the permission net.connect for this server, or its name "
                "has no permitted address; check the name, and request it in the manifest"
            )
        case wasi.ErrorCode_ConnectionTimeout() | wasi.ErrorCode_ConnectionReadTimeout():
            return TimeoutError(f"{place}: timed out")
        case wasi.ErrorCode_ConnectionRefused():
            return ConnectionRefusedError(f"{place}: cannot connect")
        case wasi.ErrorCode_TlsProtocolError() | wasi.ErrorCode_TlsCertificateError():
            return SSLError(
                f"{place}: TLS failed; the server needs a valid certificate for this name, from "
                "an authority that the system trusts"
            )
        case wasi.ErrorCode_InternalError(str(reason)):
            return ConnectionError(f"{place}: {reason}")
        case None:
            return ConnectionError(f"{place}: the connection broke")
        case _:
            words = re.findall("[A-Z][a-z]+", type(code).__name__.partition("_")[2])
            return ConnectionError(f"{place}: {' '.join(words).lower()}")
