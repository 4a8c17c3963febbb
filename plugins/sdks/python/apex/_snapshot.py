"""Keeps the resources of the build out of the component.

The top level of a tool runs during the build, and the component is a snapshot of the memory
afterwards. A handle in that memory means nothing to apex, or means another resource:

1. The C library keeps one handle for the network, from the first `bind`, `connect` or lookup on.
   Nothing resets it, so the build has no network. urllib3, for one, tries IPv6 when it is imported.
2. The C library forgets its descriptors after the build, and gives their numbers out again. A file
   that stayed open would read or write whichever file gets its number.
"""

import errno
import gc
import io
import socket
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import wraps

_LOOKUPS = ("getaddrinfo", "gethostbyaddr", "gethostbyname", "gethostbyname_ex", "getnameinfo")

_is_building = False


@contextmanager
def building() -> Iterator[None]:
    """Surrounds the import of the tool."""
    global _is_building

    # The build has no /tmp, so the search for a temporary directory would fail or find src.
    tempfile.tempdir = "/tmp"

    # These stay, because a library may copy them.
    for owner, name in [(socket.socket, "__init__"), *((socket, name) for name in _LOOKUPS)]:
        if hasattr(owner, name):
            setattr(owner, name, _after_build(getattr(owner, name)))

    _is_building = True
    try:
        yield
    finally:
        _is_building = False
    _close_files()


def require_network() -> None:
    """Raises `OSError` during the build."""
    if _is_building:
        message = "the top level of a module runs during the build, which has no network"
        raise OSError(errno.ENETDOWN, f"{message}; connect in a method of the tool")


def _after_build(function: Callable[..., object]) -> Callable[..., object]:
    @wraps(function)
    def call(*arguments: object, **options: object) -> object:
        require_network()
        return function(*arguments, **options)

    return call


def _close_files() -> None:
    # Otherwise each instance would print the rest of what the build has printed.
    sys.stdout.flush()
    sys.stderr.flush()

    for found in gc.get_objects():
        # `isinstance` would wake up a library's lazy proxies.
        if type(found) is io.FileIO and not found.closed and found.fileno() > 2:
            found.close()
