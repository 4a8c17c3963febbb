"""The class that every tool extends."""

from collections.abc import Awaitable, Callable, Sequence
from enum import Enum
from typing import Any, ClassVar, TypeVar

from wit_world.exports.highlighter import StyledSpan
from wit_world.exports.service_provider import ServiceCall
from wit_world.imports.types import Span

from .buffer import Call
from .errors import failed
from .events import Event


class Progress(Enum):
    """Whether a command or save hook has finished. Returning `None` means that it has."""

    DONE = 0
    PENDING = 1
    """The tool will call `Call.finish` or `editor.continue_put` later."""


class Tool:
    """A tool's state and behaviour. apex calls one method at a time.

    Commands, `start`, `event` and `before_put` can be `async`. Each call then becomes a task, and
    the command or save continues until that ends. An `Err` in an async `start` is only logged.

    An exception other than `Err` fails the call with its file and line, and the log gets the
    traceback. The tool keeps running, and the changes that it has already proposed still apply.
    """

    FOLLOW: ClassVar[Sequence[str]] = ()
    """The shards whose events the tool receives, such as `buffer:*.py`, `layout` or `meta`."""

    def start(self) -> Awaitable[None] | None:
        """Called first in every instance. An `Err` stops the tool.

        After a crash, events continue without a `Reset`, so look for open buffers here.
        """
        return None

    def event(self, event: Event) -> Awaitable[None] | None:
        """Handles an event. An `Err` is logged.

        Session events arrive in batches, and reads already see the end of the batch.
        """
        return None

    def flush(self) -> None:
        """Called after `start`, and after each command, single event or batch.

        Do expensive work here, so that a burst of edits causes it once. An `Err` is logged.
        """

    def before_put(self, put: int, buffer: int) -> Awaitable[None] | Progress | None:
        """Called before a save, if `editor.hook_put` asked for that. An `Err` is logged."""
        return None

    def plumb(self, port: str, call: Call) -> bool:
        """Handles text that matched a rule from `desk.add_rule`. False passes it on."""
        return False

    def answer(self, call: ServiceCall) -> str:
        """Answers another tool's call of a service from `services.provide`."""
        raise failed(f"{call.name} is not implemented")

    def highlight(self, language: str, text: str, within: Span) -> list[StyledSpan]:
        """Colours a span of code, if `highlighting.provide_highlighting` offered that."""
        return []

    def suspend(self) -> bytes:
        """Returns at most 1 MiB of state for the tool's next instance or version."""
        return b""

    def resume(self, state: bytes) -> None:
        """Receives the result of `suspend`, after `start`."""

    def stop(self) -> None:
        """Called last, if time allows."""


Handler = Callable[[Any, Call], Awaitable[None] | Progress | None]
_H = TypeVar("_H", bound=Handler)
_T = TypeVar("_T", bound=type[Tool])

COMMANDS: dict[str, tuple[str, Handler]] = {}
"""The summary and method of each command, by name."""
EXPORTED: list[type[Tool]] = []


def command(name: str, summary: str) -> Callable[[_H], _H]:
    """Makes a method of the tool a command. The user sees any `Err` that it raises."""

    def register(method: _H) -> _H:
        COMMANDS[name] = (summary, method)
        return method

    return register


def export_tool(tool: _T) -> _T:
    """Makes a class the tool of this component. Each instance creates one object of it."""
    EXPORTED.append(tool)
    return tool
