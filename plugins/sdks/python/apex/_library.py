"""Keeps modules importable after the build.

Importing every module in advance would run them all and use tens of megabytes, so they are imported
from the sources that `_files` has stored.
"""

import os
import re
import sys
from collections.abc import Iterator
from importlib.machinery import ModuleSpec, SourceFileLoader
from importlib.util import spec_from_file_location
from typing import Any

from ._files import DIRECTORIES, FILES, read


def import_from_memory() -> None:
    """Imports the modules of the stored directories from memory from now on."""
    for directory in DIRECTORIES:
        sys.path_importer_cache.pop(directory, None)
    if _Finder not in sys.path_hooks:
        sys.path_hooks.insert(0, _Finder)

    # Tracebacks and `pkgutil.get_data` read through the loaders of imported modules too.
    for module in list(sys.modules.values()):
        spec = getattr(module, "__spec__", None)
        if spec and spec.origin in FILES:
            module.__loader__ = spec.loader = _Loader(spec.name, spec.origin)


def note_native_code(error: ImportError) -> None:
    """Names the package, if the missing module is one that pip installed as machine code."""
    stem = re.escape((error.name or "").replace(".", "/"))
    native = re.compile(rf"^{stem}(\.[^/,]+)?\.(so|pyd),", re.MULTILINE)

    for path in FILES:
        if path.endswith(".dist-info/RECORD") and native.search(read(path).decode()):
            package = path.split("/")[-2].partition("-")[0]
            error.add_note(
                f"The package {package} needs machine code, which a tool cannot load. "
                "Use a package in pure Python instead of it, or of the one that depends on it."
            )


class _Finder:
    """Finds the modules of one stored directory."""

    def __init__(self, directory: str) -> None:
        self.directory = os.path.normpath(directory)
        if self.directory not in DIRECTORIES:
            raise ImportError(f"{directory} is not in the component")

    def find_spec(self, name: str, target: object = None) -> ModuleSpec | None:
        stem = f"{self.directory}/{name.rpartition('.')[2]}"
        for path in (f"{stem}/__init__.py", f"{stem}.py"):
            if path in FILES:
                return spec_from_file_location(name, path, loader=_Loader(name, path))

        if stem not in DIRECTORIES:
            return None

        namespace = ModuleSpec(name, None)
        namespace.submodule_search_locations = [stem]
        return namespace

    def iter_modules(self, prefix: str = "") -> Iterator[tuple[str, bool]]:
        """Lists each module for `pkgutil`, with whether it is a package."""
        for name in DIRECTORIES[self.directory]:
            if f"{self.directory}/{name}/__init__.py" in FILES:
                yield prefix + name, True
            elif name.endswith(".py") and name != "__init__.py":
                yield prefix + name.removesuffix(".py"), False


class _Loader(SourceFileLoader):
    """Loads a stored module."""

    def get_data(self, path: str) -> bytes:
        return read(path)

    def path_stats(self, path: str) -> dict[str, Any]:
        raise OSError("a stored module has no cache of bytecode")
