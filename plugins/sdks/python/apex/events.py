"""Everything that can happen to a tool, as classes for a `match` statement."""

from dataclasses import dataclass

from componentize_py_types import Result
from wit_world.exports.http_responses import HttpResponse
from wit_world.exports.outcomes import Landed
from wit_world.exports.overlay_events import Choice, CompletionRequest
from wit_world.exports.responses import FileChange, LineMatch, Response
from wit_world.exports.trust_events import AccessKind, TrustScope
from wit_world.imports import types
from wit_world.imports.types import (
    Edited,
    Error,
    Executed,
    FileChanged,
    Named,
    Opened,
    Saved,
    Selection,
    TermOutput,
)


@dataclass
class Reset:
    """A buffer is new to the tool, or events were skipped. Discard any copy of it."""

    buffer: int


@dataclass
class ShardReset:
    """The same for another shard, such as `layout`."""

    shard: str


@dataclass
class Closed:
    """A buffer was deleted."""

    buffer: int


@dataclass
class Focused:
    """The focus moved to a window, or to none if this is 0."""

    window: int


@dataclass
class Setting:
    """A session setting changed. The value is empty if it was removed."""

    key: str
    value: str


@dataclass
class Decided:
    """A proposal was accepted or refused."""

    proposal: int
    outcome: Result[list[Landed], Error]


@dataclass
class Timer:
    """A timer expired."""

    tag: int


@dataclass
class ChildOutput:
    """A process from `process.start` wrote to standard output (1) or standard error (2)."""

    process: int
    channel: int
    data: bytes


@dataclass
class ChildWritable:
    """A process accepts more input."""

    process: int


@dataclass
class ChildExited:
    """A process exited, or a signal other than 0 killed it."""

    process: int
    code: int
    signal: int


@dataclass
class Listed:
    """Some results of `files.list_files`."""

    request: int
    paths: list[str]


@dataclass
class Matched:
    """Some results of `files.search`."""

    request: int
    matches: list[LineMatch]


@dataclass
class Changed:
    """Watched files or directories changed."""

    request: int
    changes: list[FileChange]


@dataclass
class Finished:
    """The last event of a request."""

    request: int
    outcome: Result[Response, Error]


@dataclass
class Fetched:
    """The result of `http.fetch`."""

    request: int
    outcome: Result[HttpResponse, Error]


@dataclass
class LeaseEnded:
    """The tool no longer holds a buffer's lease."""

    buffer: int


@dataclass
class QueryChanged:
    """The query of a live picker changed."""

    overlay: int
    generation: int
    query: str


@dataclass
class Picked:
    """The user made a choice in a picker."""

    overlay: int
    choice: Choice


@dataclass
class Submitted:
    """The user answered a prompt."""

    overlay: int
    text: str


@dataclass
class Cancelled:
    """A prompt or picker closed without a result."""

    overlay: int


@dataclass
class CompletionSelected:
    """The user selected a completion for the first time."""

    request: int
    index: int


@dataclass
class Attached:
    """A client attached to the session."""

    client: int
    name: str


@dataclass
class Detached:
    """A client left the session."""

    client: int


@dataclass
class SessionRenamed:
    """The session has a new name."""

    label: str


@dataclass
class SettingChanged:
    """A buffer's language, indentation or other setting changed."""

    buffer: int
    key: str


@dataclass
class FileRestored:
    """A file that was reported as changed has its old contents again."""

    buffer: int


@dataclass
class RepositoryChanged:
    """A watched repository may have changed."""

    buffer: int


@dataclass
class ViewportsChanged:
    """The UIs show other text."""


@dataclass
class DiagnosticsChanged:
    """A tool changed its diagnostics."""


@dataclass
class TrustDecided:
    """The user decided whether to trust a project."""

    root: str
    scope: TrustScope
    trusted: bool


@dataclass
class AccessDecided:
    """The user decided about a host or folder."""

    kind: AccessKind
    target: str
    allowed: bool


@dataclass
class KeyRead:
    """A command got its key, or none if the user left the mode."""

    call: int
    key: str | None


@dataclass
class ModeEnded:
    """A UI left one of the tool's modes."""

    mode: str
    ui: int


@dataclass
class MessageSent:
    """The user sent a message in a console."""

    name: str
    text: str


@dataclass
class Answered:
    """The user answered a question."""

    question: int
    choice: int


@dataclass
class CompletionAccepted:
    """The user inserted a completion."""

    request: int
    index: int


@dataclass
class HoverRequested:
    """The pointer rests on some text. Answer with `hovers.answer`."""

    request: int
    buffer: int
    version: int
    position: int


@dataclass
class Deferred:
    """The tool can work on a call that it has deferred."""

    id: int


@dataclass
class MemoryRequested:
    """The tool has grown much and is idle, so it should drop caches."""


Event = (
    Edited
    | Selection
    | Named
    | Saved
    | Opened
    | FileChanged
    | Executed
    | TermOutput
    | CompletionRequest
    | Reset
    | ShardReset
    | Closed
    | Focused
    | Setting
    | Decided
    | Timer
    | ChildOutput
    | ChildWritable
    | ChildExited
    | Listed
    | Matched
    | Changed
    | Finished
    | Fetched
    | LeaseEnded
    | QueryChanged
    | Picked
    | Submitted
    | Cancelled
    | CompletionSelected
    | Attached
    | Detached
    | SessionRenamed
    | SettingChanged
    | FileRestored
    | RepositoryChanged
    | ViewportsChanged
    | DiagnosticsChanged
    | TrustDecided
    | AccessDecided
    | KeyRead
    | ModeEnded
    | MessageSent
    | Answered
    | CompletionAccepted
    | HoverRequested
    | Deferred
    | MemoryRequested
)


def translate(entry: types.Entry) -> list[Event]:
    """Returns the events of a log entry."""
    event = entry.event
    if isinstance(event, types.Event_Reset):
        return [_reset(shard) for shard in event.value]
    if isinstance(event, types.Event_Focused):
        return [Focused(event.value)]
    if isinstance(event, types.Event_Setting):
        return [Setting(*event.value)]
    if isinstance(event, types.Event_Opened) and event.value.window == 0:
        return [Closed(event.value.buffer)]
    if isinstance(event, types.Event_Other):
        return []
    return [event.value]


def _reset(shard: str) -> Event:
    kind, _, number = shard.partition("/")
    return Reset(int(number)) if kind == "buffer" else ShardReset(shard)
