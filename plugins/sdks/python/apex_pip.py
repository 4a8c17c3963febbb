"""Runs pip, which then chooses the dependencies for the Python that componentize-py includes.

A package may need another only on some versions, as anyio needs typing_extensions before 3.15. pip
decides that by the Python that runs it, even with `--python-version`.
"""

import platform
import runpy

VERSION = ("3", "14", "0")

vars(platform).update(
    python_version=lambda: ".".join(VERSION), python_version_tuple=lambda: VERSION
)
runpy.run_module("pip", run_name="__main__", alter_sys=True)
