"""Keeps modules importable after the build.

A component is a snapshot of the interpreter's memory, without the files that it was built from.
Importing every module in advance would run them all and use tens of megabytes, so their sources are
compressed into that memory instead.
"""

import io
import os
import sys
import zlib
from collections.abc import Iterator
from importlib.machinery import ModuleSpec, SourceFileLoader
from importlib.util import spec_from_file_location
from typing import Any

_LEFT_OUT = ("/python/idlelib", "/python/tkinter", "/python/turtledemo")
"""These need a display."""

_files: dict[str, bytes] = {}
_directories: dict[str, list[str]] = {}
"""The names in each directory."""


def embed(root: str, *, with_data: bool = False) -> None:
    """Stores the modules below a directory of `sys.path`, and imports them from memory from now."""
    for directory, children, names in os.walk(root, followlinks=True):
        if directory in _LEFT_OUT or directory.endswith("/__pycache__"):
            children.clear()
            continue

        stored = [name for name in names if with_data or name.endswith(".py")]
        _directories[directory] = sorted(children + stored)
        for name in stored:
            _store(f"{directory}/{name}")
        sys.path_importer_cache.pop(directory, None)

    if _Finder not in sys.path_hooks:
        sys.path_hooks.insert(0, _Finder)

    # Tracebacks and `importlib.resources` read through the loaders of imported modules too.
    for module in list(sys.modules.values()):
        spec = getattr(module, "__spec__", None)
        if spec and spec.origin in _files:
            module.__loader__ = spec.loader = _Loader(spec.name, spec.origin)


def _store(path: str) -> None:
    # An editor's lock file may be a link to nothing.
    if os.path.isfile(path):
        with open(path, "rb") as file:
            _files[path] = zlib.compress(file.read())


def _read(path: str) -> bytes:
    if path not in _files:
        raise FileNotFoundError(f"{path} is not in the component; read it at the top of a module")
    return zlib.decompress(_files[path])


class _Finder:
    """Finds the modules of one stored directory."""

    def __init__(self, directory: str) -> None:
        self.directory = os.path.normpath(directory)
        if self.directory not in _directories:
            raise ImportError(f"{directory} is not in the component")

    def find_spec(self, name: str, target: object = None) -> ModuleSpec | None:
        stem = f"{self.directory}/{name.rpartition('.')[2]}"
        for path in (f"{stem}/__init__.py", f"{stem}.py"):
            if path in _files:
                return spec_from_file_location(name, path, loader=_Loader(name, path))

        if stem not in _directories:
            return None

        namespace = ModuleSpec(name, None)
        namespace.submodule_search_locations = [stem]
        return namespace

    def iter_modules(self, prefix: str = "") -> Iterator[tuple[str, bool]]:
        """Lists each module for `pkgutil`, with whether it is a package."""
        for name in _directories[self.directory]:
            if f"{self.directory}/{name}/__init__.py" in _files:
                yield prefix + name, True
            elif name.endswith(".py") and name != "__init__.py":
                yield prefix + name.removesuffix(".py"), False


class _Loader(SourceFileLoader):
    """Loads a stored module, and the data of its package."""

    def get_data(self, path: str) -> bytes:
        return _read(path)

    def path_stats(self, path: str) -> dict[str, Any]:
        raise OSError("a stored module has no cache of bytecode")

    def get_resource_reader(self, name: str | None = None) -> Any:
        return self

    def files(self) -> "_Resource":
        return _Resource(os.path.dirname(self.path))


class _Resource:
    """A stored file or directory, as a `Traversable` of `importlib.resources`."""

    def __init__(self, path: str) -> None:
        self.path = os.path.normpath(path)
        self.name = os.path.basename(self.path)

    def joinpath(self, *names: str) -> "_Resource":
        return _Resource(os.path.join(self.path, *names))

    __truediv__ = joinpath

    def is_dir(self) -> bool:
        return self.path in _directories

    def is_file(self) -> bool:
        return self.path in _files

    def iterdir(self) -> Iterator["_Resource"]:
        children = map(self.joinpath, _directories[self.path])
        return (child for child in children if child.is_file() or child.is_dir())

    def open(self, mode: str = "r", *arguments: Any, **options: Any) -> io.IOBase:
        stream = io.BytesIO(self.read_bytes())
        return stream if "b" in mode else io.TextIOWrapper(stream, *arguments, **options)

    def read_bytes(self) -> bytes:
        return _read(self.path)

    def read_text(self, encoding: str | None = None, errors: str | None = None) -> str:
        return io.TextIOWrapper(io.BytesIO(self.read_bytes()), encoding, errors).read()
