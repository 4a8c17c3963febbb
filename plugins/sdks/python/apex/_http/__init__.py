"""Carries the requests of Python's HTTP clients through apex.

This Python has no TLS, and its sockets know nothing of the user's proxy. apex has both, and checks
each request against the tool's permissions. So each client is adapted when it is imported, at the
place where it would open a connection. Other users of sockets are left alone.
"""

import socket
import sys
from collections.abc import Callable, Sequence
from functools import wraps
from importlib.machinery import ModuleSpec, PathFinder
from types import ModuleType, SimpleNamespace
from typing import Any

from . import pools, tls
from .connection import connect


def install() -> None:
    """Adapts the clients that are imported from now on."""
    sys.modules["ssl"] = tls
    sys.meta_path.insert(0, _Finder())


def _adapt_http_client(module: Any) -> None:
    module.socket = SimpleNamespace(**vars(socket) | {"create_connection": connect})


def _adapt_urllib(module: Any) -> None:
    do_open = module.AbstractHTTPHandler.do_open

    # urllib wraps only the errors of sending, and `Connection` reports them all with the response.
    @wraps(do_open)
    def open_or_wrap(*arguments: object, **options: object) -> object:
        try:
            return do_open(*arguments, **options)
        except (TimeoutError, module.URLError):
            raise
        except OSError as error:
            raise module.URLError(error) from error

    module.AbstractHTTPHandler.do_open = open_or_wrap


def _adapt_urllib3(module: Any) -> None:
    module.create_connection = connect


_ADAPTERS: dict[str, Callable[[Any], None]] = {
    "http.client": _adapt_http_client,
    "httpcore": pools.adapt,
    "urllib.request": _adapt_urllib,
    "urllib3.util.connection": _adapt_urllib3,
}


class _Finder:
    """Finds a client as usual, and makes its loader adapt it."""

    def find_spec(
        self, name: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        spec = PathFinder.find_spec(name, path) if name in _ADAPTERS else None
        if spec is None or spec.loader is None:
            return None
        execute = spec.loader.exec_module

        def execute_and_adapt(module: ModuleType) -> None:
            execute(module)
            _ADAPTERS[name](module)

        vars(spec.loader)["exec_module"] = execute_and_adapt
        return spec
