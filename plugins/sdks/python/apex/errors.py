"""Error kinds and logging."""

from enum import IntEnum

from componentize_py_types import Err
from wit_world.imports import desk
from wit_world.imports.types import Error

# The bindings freeze `Err`, but contextlib assigns to an exception that passes through it.
del Err.__setattr__


class ErrorKind(IntEnum):
    """The values of `Error.code`, which `wit/types.wit` explains."""

    NOT_GRANTED = 1
    PENDING_GRANT = 2
    NOT_FOUND = 3
    OUT_OF_RANGE = 4
    STALE = 5
    LIMIT = 6
    UNSUPPORTED = 7
    CONFLICT = 8
    SPLIT_LEADERSHIP = 9
    REFUSED = 10
    FAILED = 11
    RETRY = 12


class Level(IntEnum):
    """The importance of a log line or notice."""

    TRACE = 0
    DEBUG = 1
    INFO = 2
    WARNING = 3
    ERROR = 4


def failed(message: str, kind: ErrorKind = ErrorKind.FAILED) -> Err[Error]:
    """Returns an exception that reports an error to the user, without a traceback."""
    return Err(Error(int(kind), printable(message), kind == ErrorKind.RETRY))


def log(level: Level, text: str) -> None:
    """Writes a line to the log that `apex tool log NAME` prints."""
    desk.log(int(level), text)


def printable(message: object) -> str:
    """Returns a message as valid Unicode, which is the only text that apex accepts."""
    return str(message).encode(errors="backslashreplace").decode()
