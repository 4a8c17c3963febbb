"""Write tools for the apex editor in Python.

Subclass `Tool` in `src/tool.py`, and mark the class with `export_tool`. Each interface that a tool
can call is a module here, such as `session` and `proposals`. A call that fails raises `Err`, whose
`value` has a `code` and a `message`.
"""

from componentize_py_types import Err, Ok
from wit_world.imports import (
    comparisons,
    config,
    consoles,
    decorations,
    desk,
    directories,
    drawing,
    editor,
    files,
    highlighting,
    history,
    http,
    keymaps,
    overlays,
    panels,
    permissions,
    positions,
    process,
    programs,
    project,
    prompts,
    proposals,
    questions,
    repository,
    selections,
    services,
    session,
    status,
    storage,
    terminal,
    timers,
    types,
    viewports,
)
from wit_world.imports.types import Error, Span, Splice

from . import events
from .buffer import Buffer, Call, show_output
from .errors import ErrorKind, Level, failed, log
from .events import Event
from .jobs import Output, run
from .layer import Kind, Layer
from .tool import Progress, Tool, command, export_tool

__all__ = [
    "Buffer",
    "Call",
    "Err",
    "Error",
    "ErrorKind",
    "Event",
    "Kind",
    "Layer",
    "Level",
    "Ok",
    "Output",
    "Progress",
    "Span",
    "Splice",
    "Tool",
    "command",
    "comparisons",
    "config",
    "consoles",
    "decorations",
    "desk",
    "directories",
    "drawing",
    "editor",
    "events",
    "export_tool",
    "failed",
    "files",
    "highlighting",
    "history",
    "http",
    "keymaps",
    "log",
    "overlays",
    "panels",
    "permissions",
    "positions",
    "process",
    "programs",
    "project",
    "prompts",
    "proposals",
    "questions",
    "repository",
    "run",
    "selections",
    "services",
    "session",
    "show_output",
    "status",
    "storage",
    "terminal",
    "timers",
    "types",
    "viewports",
]
