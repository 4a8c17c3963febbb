"""Replaces the connection pools of httpcore, on which httpx and many clients of APIs are built.

The synchronous pool waits for `wasi:http`. The asynchronous one must let the tool return, so it
uses apex's own `http.fetch`.
"""

import asyncio
import io
from collections.abc import Iterator
from contextlib import suppress
from types import ModuleType
from typing import Any

from componentize_py_types import Err
from wit_world.imports import files, http

from .. import tasks
from ..errors import ErrorKind
from . import exchange
from .exchange import PROXY_REFUSAL, Request

_PIECE_LEN_MAX = 64 << 10
_DEADLINE_MS_MAX = 600_000


def adapt(httpcore: Any) -> None:
    def handle_request(pool: object, given: Any) -> object:
        request = _convert(httpcore, pool, given, b"".join(given.stream))
        timeouts = given.extensions.get("timeout", {})
        try:
            response = exchange.send(request, timeouts.get("connect"), timeouts.get("read"))
        except TimeoutError as error:
            raise httpcore.ReadTimeout(error) from error
        except OSError as error:
            raise httpcore.ConnectError(error) from error

        pieces = _Pieces(httpcore, response.body)
        return httpcore.Response(response.status, headers=response.headers, content=pieces)

    async def handle_async_request(pool: object, given: Any) -> object:
        body = b"".join([piece async for piece in given.stream])
        request = _convert(httpcore, pool, given, body)
        try:
            response = await _fetch(request, given.extensions.get("timeout", {}).get("read"))
        except Err as error:
            # A body that is too long is a limit too, but trying again would not help.
            is_late = error.value.code == ErrorKind.LIMIT and error.value.retry
            kind = httpcore.ReadTimeout if is_late else httpcore.ConnectError
            raise kind(error.value.message) from None

        headers = [(name, value.encode()) for name, value in response.headers]
        return httpcore.Response(response.status, headers=headers, content=response.body)

    httpcore.ConnectionPool.handle_request = handle_request
    httpcore.AsyncConnectionPool.handle_async_request = handle_async_request


def _convert(httpcore: ModuleType, pool: object, given: Any, body: bytes) -> Request:
    # Neither may be ignored: the request would go to another place than its author chose.
    if getattr(pool, "_proxy", None) or getattr(pool, "_proxy_url", None):
        raise httpcore.ProxyError(PROXY_REFUSAL)
    if getattr(pool, "_uds", None):
        raise httpcore.ConnectError("a tool has no Unix sockets; use TCP")
    if given.url.scheme not in (b"http", b"https"):
        raise httpcore.UnsupportedProtocol("the URL must start with http:// or https://")

    return Request(
        method=given.method.decode(),
        is_tls=given.url.scheme == b"https",
        host=given.url.host.decode(),
        port=given.url.origin.port,
        target=given.url.target.decode(),
        headers=[(name.decode(), value) for name, value in given.headers],
        body=body,
    )


async def _fetch(request: Request, timeout: float | None) -> Any:
    url = f"{'https' if request.is_tls else 'http'}://{request.authority}{request.target}"
    headers = [(name, value.decode(errors="replace")) for name, value in request.own_headers()]
    deadline_ms = _DEADLINE_MS_MAX if timeout is None else min(timeout * 1000, _DEADLINE_MS_MAX)

    started = http.fetch(
        http.HttpRequest(request.method, url, headers, request.body, max(int(deadline_ms), 1))
    )
    try:
        return await tasks.fetched(started)
    except asyncio.CancelledError:
        with suppress(Err):
            files.cancel(started)
        raise


class _Pieces:
    """A body as httpcore takes it."""

    def __init__(self, httpcore: ModuleType, body: io.RawIOBase) -> None:
        self._httpcore = httpcore
        self._body = body

    def __iter__(self) -> Iterator[bytes]:
        try:
            while piece := self._body.read(_PIECE_LEN_MAX):
                yield piece
        except TimeoutError as error:
            raise self._httpcore.ReadTimeout(error) from error
        except OSError as error:
            raise self._httpcore.ReadError(error) from error

    def close(self) -> None:
        self._body.close()
