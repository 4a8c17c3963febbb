"""The tool itself: formats on the command `Json`, checks after a Put, marks what is wrong."""

from componentize_py_types import Err, Ok, Result
from documents import Fault, check_json, check_toml, format_json, place
from wit_world import exports
from wit_world.exports.commands import Command
from wit_world.exports.lifecycle import Interest
from wit_world.exports.outcomes import Landed
from wit_world.imports import desk, proposals, session, timers
from wit_world.imports.proposals import (
    Annotation,
    Change_Annotate,
    Change_Replace,
    Layer,
    Replacement,
)
from wit_world.imports.types import (
    BufferInfo,
    Entry,
    Error,
    Event_Edited,
    Event_Saved,
    Executed,
    Span,
)

BY_THE_USER = (0, 2)
"""The causes of a `saved` event that are Put and Putall."""
PAUSE_MS = 200
"""How long nothing must have happened before texts are checked."""
PIECE = 1 << 18
"""As many code points as are never more than 1 MiB of UTF-8, the most that one read gives."""
TOML_MAX = 1 << 20
JSON_MAX = 12 << 20
"""Longer texts, in code points, would take longer than a call may."""
FORMATTED_MAX = 3 << 20
"""Longest text that is proposed, in bytes: a proposal has 4 MiB at most."""
MARKED = "tool.json.marked"
"""The setting that tells the next instance which buffers have marks, should this one end."""
INFO, ERROR = 2, 4
NOT_FOUND, LIMIT, FAILED = 3, 6, 11

marked: dict[int, bool] = {}
"""The buffers with a mark, and whether it is about all of the text."""
due: set[int] = set()
"""The buffers to check at the next pause."""
formatting: dict[int, int] = {}
"""The commands that wait for what becomes of their proposals, by these."""


class Lifecycle(exports.Lifecycle):
    def start(self, settings: list[tuple[str, str]]) -> Interest:
        left = dict(settings).get(MARKED, "")
        marked.update((int(buffer), False) for buffer in left.split())
        return Interest(follow=["buffer:*"], history=False)

    def stop(self) -> None:
        pass


class Commands(exports.Commands):
    def list_commands(self) -> list[Command]:
        return [Command("Json", "Formats the selection or buffer as JSON; checks a .toml file")]

    def run(self, name: str, call: Executed) -> bool:
        info = body_of(call.window)
        text = read(info)
        at = session.selection_of(call.window, 0).at
        try:
            if is_toml(info):
                check_toml(text)
                formatted = text
            else:
                formatted = format_json(text, at.q0, at.q1)
        except Fault as fault:
            mark(info, text, fault, is_whole=is_toml(info) or at.q0 == at.q1)
            where = place(text, fault.position, info.name)
            raise failure(FAILED, f"{where}: {fault.describe(text, info.name)}") from None
        mark(info, text, None)
        if formatted == text:
            return True
        if len(formatted.encode()) > FORMATTED_MAX:
            raise failure(LIMIT, f"{info.name} is too long to format")
        replacement = Replacement(info.id, info.version, formatted)
        formatting[proposals.propose([Change_Replace(replacement)])] = call.call
        return False


class Outcomes(exports.Outcomes):
    def decided(self, id: int, outcome: Result[list[Landed], Error]) -> None:
        if id in formatting:
            desk.done(formatting.pop(id), outcome if isinstance(outcome, Err) else Ok(None))


class Follower(exports.Follower):
    def apply(self, batch: list[Entry]) -> None:
        for entry in batch:
            match entry.event:
                case Event_Saved(saved) if saved.cause in BY_THE_USER:
                    due.add(saved.buffer)
                case Event_Edited(edited) if edited.buffer in marked:
                    due.add(edited.buffer)
        if due:
            timers.set(PAUSE_MS, 0)


class Alarms(exports.Alarms):
    def fired(self, tag: int) -> None:
        # One text a call, so that each has all the time that a call may take.
        buffer = due.pop()
        try:
            check(session.buffer(buffer))
        except Err as error:
            # Most often the buffer was closed meanwhile.
            desk.log(INFO, error.value.message)
        if due:
            timers.set(0, 0)


def check(info: BufferInfo) -> None:
    """Marks what is wrong with a text now, and takes away what is mended."""
    if not (info.name.endswith((".json", ".toml")) or marked.get(info.id)):
        # What was wrong with a part of a text is not known after an edit.
        return mark(info, "", None)
    text = read(info)
    try:
        check_toml(text) if is_toml(info) else check_json(text)
    except Fault as fault:
        mark(info, text, fault)
    else:
        mark(info, text, None)


def mark(info: BufferInfo, text: str, fault: Fault | None, is_whole: bool = True) -> None:
    """Shows a fault in its text, in place of the one before; or none any more."""
    if fault:
        message = fault.describe(text)
        annotations = [Annotation(Span(*fault.span(text)), "error", ERROR, message)]
        marked[info.id] = is_whole
    elif info.id in marked:
        annotations = []
        del marked[info.id]
    else:
        return
    layer = Layer(info.id, info.version, "faults", annotations)
    proposals.propose([Change_Annotate(layer)])
    desk.set(MARKED, " ".join(map(str, marked)))


def body_of(window: int) -> BufferInfo:
    """Returns the text that a window shows."""
    for info in session.windows():
        if info.id == window and info.body:
            return session.buffer(info.body)
    raise failure(NOT_FOUND, "run this command in a text window")


def read(info: BufferInfo) -> str:
    """Returns all of a text."""
    if info.length > (TOML_MAX if is_toml(info) else JSON_MAX):
        raise failure(LIMIT, f"{info.name} is too long to check")
    starts = range(0, info.length, PIECE)
    spans = (Span(start, min(start + PIECE, info.length)) for start in starts)
    return "".join(session.read(info.id, span) for span in spans)


def is_toml(info: BufferInfo) -> bool:
    return info.name.endswith(".toml")


def failure(code: int, message: str) -> Err[Error]:
    return Err(Error(code, message, retry=False))
