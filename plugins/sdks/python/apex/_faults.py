"""Catches the exceptions that a tool did not expect, and says where they came from."""

import re
import sys
import traceback
from collections.abc import Callable
from contextlib import suppress
from typing import TypeVar

from componentize_py_types import Err
from wit_world.imports import desk
from wit_world.imports.types import Error

from .errors import Level, printable

T = TypeVar("T")

_DIRECTORIES = {"/0/": "src/", "/1/": "sdk/", "/2/": "build/packages/"}
"""componentize-py numbers the directories in the order of the Makefile's `-p` options."""
_FRAME_COUNT_MAX = 20
"""The log takes 100 lines from a call, and a frame usually needs three."""
_MESSAGE_LEN_MAX = 500

_last_shown = ""


class Fault(Exception):
    """An unexpected exception, as `FILE:LINE: TYPE: MESSAGE`. The log has its traceback."""


def attempt(action: Callable[..., T], *arguments: object) -> T | None:
    """Calls the tool's code, and turns every exception other than `Err` into a `Fault`."""
    try:
        return action(*arguments)
    except BaseException as error:  # noqa: BLE001 It becomes an `Err` or a `Fault`.
        cause = _first_of_group(error)
        if isinstance(cause, Err) and isinstance(cause.value, Error):
            raise cause from None
        if isinstance(error, SystemExit) and error.code in (None, 0):
            return None

        if isinstance(error, MemoryError):
            # Local variables may hold all the memory. If something else does, the report fails
            # too, and apex starts a new instance.
            traceback.clear_frames(error.__traceback__)

        _print_traceback(error)
        message = _describe(cause)
        del cause

    # Out here, the fault does not keep the exception's frames alive.
    raise Fault(message)


def show(fault: Fault) -> None:
    """Shows a fault that no caller waits for, if the tool may show notices."""
    global _last_shown
    if str(fault) == _last_shown:
        return

    _last_shown = str(fault)
    with suppress(Err):
        desk.notify(int(Level.ERROR), str(fault))


def _first_of_group(error: BaseException) -> BaseException:
    """The group that `asyncio.TaskGroup` raises says neither what failed nor where."""
    while isinstance(error, BaseExceptionGroup):
        error = error.exceptions[0]
    return error


def _print_traceback(error: BaseException) -> None:
    text = "".join(traceback.format_exception(error, limit=-_FRAME_COUNT_MAX))
    text = re.sub(r'(?<=File ")/\d/', lambda found: _project_path(found[0]), text)
    print(text, end="", file=sys.__stderr__, flush=True)


def _describe(error: BaseException) -> str:
    message = type(error).__name__
    if detail := _detail(error):
        message = f"{message}: {detail[:_MESSAGE_LEN_MAX]}"
    if place := _place(error):
        message = f"{place}: {message}"
    return printable(message)


def _detail(error: BaseException) -> str:
    if isinstance(error, MemoryError) and not error.args:
        return "out of memory; raise `memory-mib` under [limits] in the manifest"

    # An exception's own `__str__` can fail.
    with suppress(Exception):
        return str(error)
    return ""


def _place(error: BaseException) -> str | None:
    """Returns the innermost line of the author's own code."""
    place = None
    for frame, line in traceback.walk_tb(error.__traceback__):
        path = _project_path(frame.f_code.co_filename)
        if path.startswith("src/"):
            place = f"{path}:{line}"
    return place


def _project_path(path: str) -> str:
    for mount, directory in _DIRECTORIES.items():
        if path.startswith(mount):
            return directory + path.removeprefix(mount)
    return path
