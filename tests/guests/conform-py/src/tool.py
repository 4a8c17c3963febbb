"""A tool that calls every function of the interface and prints what it gets and hears. The same
tool in another language prints the very same text.

The command `Conform` begins. Once all is done, the window `+conform` has a line `NAME VALUE` for
each call, then a line `SHARD AUTHOR EVENT` for each entry, shard by shard; `show.py` says how
values are written.
"""

from collections.abc import Callable, Iterator
from typing import Any

from componentize_py_types import Err, Ok, Result, Some
from show import Id, show, show_shard
from wit_world import exports
from wit_world.exports.commands import Command
from wit_world.exports.lifecycle import Interest
from wit_world.exports.outcomes import Landed
from wit_world.imports import desk, positions, process, proposals, session, terminal, timers
from wit_world.imports.positions import LineColumn
from wit_world.imports.proposals import (
    Annotation,
    Board,
    Change,
    Change_Annotate,
    Change_Board,
    Change_Close,
    Change_Edit,
    Change_Errors,
    Change_GetIfClean,
    Change_Look,
    Change_Open,
    Change_Other,
    Change_Put,
    Change_Replace,
    Change_Select,
    Change_Show,
    Change_TagSegment,
    Edit,
    Layer,
    Replacement,
)
from wit_world.imports.types import Entry, Error, Executed, Span, Splice

NOBODY = 2**64 - 1
"""No id, and more than a double holds."""
WORD = "größer 🦀"
"""Most of the characters that go wrong."""
INPUT_LEN = 1_100_000
"""More than is taken at once of what a program is to read, in bytes."""

steps: Iterator[set[str]]
"""What the command does: each step gives what must come before the next."""
awaited: set[str] = set()
"""What of that has not come yet: the name of an export or of an event."""
output = {1: b"", 2: b""}
"""What the program that runs has printed, by channel."""
calls: list[str] = []
"""What was called and answered."""
heard: list[tuple[str, int, str]] = []
"""What was heard, behind its shard and its place there."""


class Lifecycle(exports.Lifecycle):
    def start(self, settings: list[tuple[str, str]]) -> Interest:
        note("lifecycle.start", settings)
        return Interest(follow=["buffer:/*", "meta"], history=False)

    def stop(self) -> None:
        pass


class Follower(exports.Follower):
    def apply(self, batch: list[Entry]) -> None:
        for entry in batch:
            shard, event = show_shard(entry.shard), show(entry.event)
            line = f"{shard} {show(Id('a', entry.author))} {event}\n"
            # The end of a buffer has the number 0, and comes last.
            heard.append((shard, entry.seq or NOBODY, line))
            come(event.partition("(")[0])


class Commands(exports.Commands):
    def list_commands(self) -> list[Command]:
        return [Command("Conform", "calls every function of the interface")]

    def run(self, name: str, call: Executed) -> bool:
        global steps
        note("commands.run", (name, call))
        use_session(call.buffer, call.window)
        use_positions(call.buffer)
        use_desk()
        use_others()
        steps = work(call)
        awaited.update(next(steps))
        return False


class Outcomes(exports.Outcomes):
    def decided(self, id: int, outcome: Result[list[Landed], Error]) -> None:
        note("outcomes.decided", (id, outcome))
        come("decided")


class Alarms(exports.Alarms):
    def fired(self, tag: int) -> None:
        note("alarms.fired", tag)
        come("fired")


class Children(exports.Children):
    def output(self, program: int, channel: int, printed: bytes) -> None:
        output[channel] += printed

    def writable(self, program: int) -> None:
        note("children.writable", Id("p", program))
        call(process.write, program, b"x" * (INPUT_LEN - (1 << 20)))
        process.close_stdin(program)

    def exited(self, program: int, code: int, signal: int) -> None:
        note("children.output", tuple(output.values()))
        note("children.exited", (Id("p", program), (code, signal)))
        output.update({1: b"", 2: b""})
        come("exited")


def use_session(b: int, w: int) -> None:
    start, everything = Span(0, 0), Span(0, session.buffer(b).length)
    note("session.me", Id("a", session.me()))
    note("session.label", session.label())
    note("session.buffers", session.buffers())
    note("session.windows", session.windows())
    note("session.focus", Id("w", session.focus()))
    call(session.buffer, b)
    call(session.buffer, NOBODY)
    call(session.read, b, everything)
    call(session.read, b, Span(2, 1))
    call(session.lines, b, 1, 2)
    call(session.lines, NOBODY, 1, 2)
    call(session.find, b, everything, "[a-z]+", 3)
    call(session.find, b, everything, "(", 3)
    call(session.selection_of, w, 0)
    call(session.selection_of, w, 1)
    call(session.selection_of, NOBODY, 0)
    call(session.address, b, start, "/two/")
    call(session.address, b, start, "/no/")
    call(session.file_digest, b)
    call(session.file_digest, NOBODY)
    call(session.follow, ["buffer:/*", "meta", "layout"])
    call(session.follow, ["window:*"])
    note("session.features", session.features())


def use_positions(b: int) -> None:
    # Before, in the middle of and behind what the units count differently.
    for unit in range(4):
        call(positions.to_line_column, b, 12, unit)
        call(positions.from_line_column, b, LineColumn(line=1, column=5), unit)


def use_desk() -> None:
    desk.log(2, WORD)
    desk.clear(call(desk.notify, 2, WORD))
    desk.clear(NOBODY)
    for key in ("tool.conform.word", "tool.conform.none"):
        value = desk.setting(key)
        note("desk.setting", None if value is None else Some(value))
    call(desk.set, "tool.conform.own", WORD)
    call(desk.set, "tool.other.own", WORD)
    desk.remove_rule(call(desk.add_rule, 0, "[0-9]+", "port") or NOBODY)
    desk.remove_rule(NOBODY)
    call(desk.add_rule, 0, "(", "port")
    call(desk.take_commands, NOBODY, "port")
    desk.done(NOBODY, Ok(None))


def use_others() -> None:
    call(timers.set, 1, 1)
    timers.cancel(1)
    timers.cancel(NOBODY)
    call(terminal.read, NOBODY, 1)
    call(terminal.send, NOBODY, b"\n")
    start(["true"])
    start(["no-such-program"])
    start(["cat"], "/no/such/directory")
    start([])
    call(process.write, NOBODY, b"\0")
    process.close_stdin(NOBODY)
    process.kill(NOBODY)


def work(command: Executed) -> Iterator[set[str]]:
    """Makes the proposals, has programs run, and shows all that was noted."""
    yield from edit_text(command.buffer)
    yield from use_windows(command.buffer, command.window)
    call(timers.set, 1, NOBODY)
    yield {"fired"}
    start(["sh", "-c", r'printf "\000\377$WORD"; printf wrong >&2; exit 3'])
    yield {"exited"}
    call(process.write, start(["cat"]), b"x" * INPUT_LEN)
    yield {"exited"}
    process.kill(start(["cat"]))
    yield {"exited"}
    heard.sort(key=lambda entry: entry[:2])
    text = "".join(calls) + "".join(line for _, _, line in heard)
    proposals.propose([Change_Board(Board("+conform", text, column=0))])
    desk.done(command.call, Err(Error(11, WORD, retry=False)))


def edit_text(b: int) -> Iterator[set[str]]:
    base = session.buffer(b).version
    yield from propose(edit(b, base, Span(0, 0), f"{WORD}\n"))
    yield from propose(edit(b, base + 1, Span(NOBODY, NOBODY), ""))
    # The first is carried over the edit before; then somebody has changed that very text.
    yield from propose(edit(b, base, Span(0, 1), "O"))
    yield from propose(edit(b, base + 1, Span(9, 10), "0"))
    info = session.buffer(b)
    text = session.read(b, Span(0, info.length)).replace("two", "2")
    yield from propose(Change_Replace(Replacement(b, info.version, text)))


def use_windows(b: int, w: int) -> Iterator[set[str]]:
    info = session.buffer(b)
    base, directory = info.version, info.directory
    annotation = Annotation(Span(0, 6), "error", severity=4, message=WORD)
    yield from propose(Change_Annotate(Layer(b, base, WORD, [annotation])))
    yield from propose(Change_Board(Board("+board", WORD, column=1)))
    yield from propose(Change_Select((w, Span(1, 3))))
    yield from propose(Change_Show((b, "2")))
    yield from propose(Change_TagSegment((w, WORD, WORD)))
    yield from propose(Change_Errors((directory, f"{WORD}\n")))
    put = Change_Put((b, base))
    yield from propose(edit(b, base, Span(0, 1), "G"), put, leads_to="saved")
    yield from propose(put)
    yield from propose(Change_GetIfClean((b, base + 1)), leads_to="saved")
    yield from propose(Change_Look((w, "O")), leads_to="selected")
    yield from propose(Change_Open(f"{directory}/b.txt:2"), leads_to="selected")
    yield from propose(Change_Close(session.focus()))
    yield from propose(edit(b, base + 1, Span(0, 1), "g"), Change_Close(w))
    yield from propose(Change_Other((WORD, "{}")))


def propose(*changes: Change, leads_to: str = "decided") -> Iterator[set[str]]:
    """Has the answer awaited, and the event that the proposal leads to; nothing if apex refuses."""
    if call(proposals.propose, list(changes)):
        yield {"decided", leads_to}


def edit(buffer: int, base: int, at: Span, text: str) -> Change:
    return Change_Edit(Edit(buffer, base, [Splice(at, text)]))


def come(what: str) -> None:
    """Takes note that something has come, and goes on if it was the last that was awaited."""
    if what in awaited:
        awaited.remove(what)
        if not awaited:
            awaited.update(next(steps, ()))


def start(argv: list[str], directory: str = "/") -> Any:
    return call(process.start, argv, directory, [("WORD", WORD)], kind="p")


def call(function: Callable, *arguments: object, kind: str = "") -> Any:
    """Calls a function that may fail, notes the result, and returns what it gave, if it did.

    What it gives is an id if there is a kind.
    """
    value = None
    try:
        value = function(*arguments)
        result = Ok(Id(kind, value) if kind else value)
    except Err as error:
        result = error
    interface = function.__module__.rpartition(".")[2]
    note(f"{interface}.{function.__name__}".replace("_", "-"), result)
    return value


def note(name: str, value: object) -> None:
    calls.append(f"{name} {show(value)}\n")
