"""Keeps the files of modules and packages readable after the build.

A component is a snapshot of the interpreter's memory, without the files that it was built from. So
they are compressed into that memory, and Python's functions for reading files look there first.
Packages find their data through `__file__`, `pathlib`, `importlib.resources` and
`importlib.metadata`, and all of those end in the few functions that `overlay` replaces.
"""

import builtins
import errno
import io
import os
import stat
import tokenize
import zlib
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import update_wrapper
from typing import Any, Self

_LEFT_OUT = ("/python/idlelib", "/python/tkinter", "/python/turtledemo")
"""These need a display."""
_NATIVE_SUFFIXES = (".so", ".dylib", ".pyd")


@dataclass(slots=True)
class _File:
    compressed: bytes
    size: int


FILES: dict[str, _File] = {}
DIRECTORIES: dict[str, list[str]] = {}
"""The names in each directory."""


def store(root: str, *, with_data: bool = False) -> None:
    """Stores the modules below a directory, and perhaps the other files."""
    # The walk must end before the overlay answers for any of these directories.
    for directory, children, names in list(_walk(root)):
        if with_data:
            names = [name for name in names if not name.endswith(_NATIVE_SUFFIXES)]
        else:
            names = [name for name in names if name.endswith(".py")]
        # An editor's lock file may be a link to nothing.
        names = [name for name in names if os.path.isfile(f"{directory}/{name}")]

        for name in names:
            with open(f"{directory}/{name}", "rb") as file:
                data = file.read()
            FILES[f"{directory}/{name}"] = _File(zlib.compress(data), len(data))
        DIRECTORIES[directory] = sorted(children + names)


def _walk(root: str) -> Iterator[tuple[str, list[str], list[str]]]:
    for directory, children, names in os.walk(root, followlinks=True):
        children[:] = [
            name
            for name in children
            if name != "__pycache__" and f"{directory}/{name}" not in _LEFT_OUT
        ]
        yield directory, children, names


def read(path: str) -> bytes:
    """Returns the contents of a stored file."""
    path = os.path.normpath(path)
    if path not in FILES:
        raise FileNotFoundError(f"{path} is not in the component; read it at the top of a module")
    return zlib.decompress(FILES[path].compressed)


def overlay() -> None:
    """Shows the stored files to Python. Call it before a library can copy these functions."""
    opener = _Overlaid(io.open, _open, "file")
    vars(builtins)["open"] = vars(io)["open"] = vars(tokenize)["_builtin_open"] = opener

    replacements: dict[str, Callable[..., object]] = {
        "access": _access,
        "listdir": _listdir,
        "lstat": _stat,
        "scandir": _Entries,
        "stat": _stat,
    }
    for name, for_stored in replacements.items():
        original = getattr(os, name)
        replacement = _Overlaid(original, for_stored, "path")
        setattr(os, name, replacement)

        # `shutil` looks a function up in these to learn what it can do.
        for functions in (os.supports_dir_fd, os.supports_fd, os.supports_follow_symlinks):
            if original in functions:
                functions.add(replacement)


class _Overlaid:
    """A function that takes a path. Like the built-in one, it does not become a method."""

    def __init__(
        self, original: Callable[..., object], for_stored: Callable[..., object], keyword: str
    ) -> None:
        update_wrapper(self, original)
        self._original = original
        self._for_stored = for_stored
        self._keyword = keyword

    def __call__(self, *arguments: Any, **options: Any) -> object:
        given = arguments[0] if arguments else options.get(self._keyword)
        path = os.fspath(given) if isinstance(given, os.PathLike) else given
        if not isinstance(path, str) or not _is_stored(os.path.normpath(path)):
            return self._original(*arguments, **options)

        options.pop(self._keyword, None)
        return self._for_stored(os.path.normpath(path), *arguments[1:], **options)


def _is_stored(path: str) -> bool:
    return path in FILES or path in DIRECTORIES


def _failure(code: int, path: str) -> OSError:
    return OSError(code, os.strerror(code), path)


class _Contents(io.BytesIO):
    def __init__(self, path: str) -> None:
        super().__init__(read(path))
        self.name = path


def _open(
    path: str,
    mode: str = "r",
    buffering: int = -1,
    encoding: str | None = None,
    errors: str | None = None,
    newline: str | None = None,
    closefd: bool = True,
    opener: object = None,
) -> io.IOBase:
    if path in DIRECTORIES:
        raise _failure(errno.EISDIR, path)
    if set(mode) & set("wax+"):
        raise _failure(errno.EROFS, path)

    stream = io.BufferedReader(_Contents(path))
    return stream if "b" in mode else io.TextIOWrapper(stream, encoding, errors, newline)


def _stat(path: str, **_: object) -> os.stat_result:
    if path in FILES:
        mode, size = stat.S_IFREG | 0o444, FILES[path].size
    else:
        mode, size = stat.S_IFDIR | 0o555, 0

    # `os.path.samefile` compares the inodes.
    inode = zlib.crc32(os.fsencode(path))
    times = {"st_atime_ns": 0, "st_mtime_ns": 0, "st_ctime_ns": 0}
    return os.stat_result((mode, inode, 0, 1, 0, 0, size, 0, 0, 0), times)


def _access(path: str, mode: int, **_: object) -> bool:
    return not mode & os.W_OK


def _listdir(path: str) -> list[str]:
    if path in FILES:
        raise _failure(errno.ENOTDIR, path)
    return DIRECTORIES[path].copy()


@dataclass
class _Entry:
    """Like `os.DirEntry`."""

    name: str
    path: str

    def __fspath__(self) -> str:
        return self.path

    def is_dir(self, *, follow_symlinks: bool = True) -> bool:
        return self.path in DIRECTORIES

    def is_file(self, *, follow_symlinks: bool = True) -> bool:
        return self.path in FILES

    def is_symlink(self) -> bool:
        return False

    is_junction = is_symlink

    def stat(self, *, follow_symlinks: bool = True) -> os.stat_result:
        return _stat(self.path)


class _Entries:
    """Like the result of `os.scandir`."""

    def __init__(self, path: str) -> None:
        self._rest = iter([_Entry(name, f"{path}/{name}") for name in _listdir(path)])

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> _Entry:
        return next(self._rest)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self._rest = iter(())
