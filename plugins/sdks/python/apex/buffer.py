"""Shortcuts for buffers and for the commands that run in them."""

from contextlib import suppress

from componentize_py_types import Err, Ok
from wit_world.imports import desk, editor, input, project, proposals, session
from wit_world.imports.types import BufferInfo, Error, Executed, Span, Splice

from .errors import ErrorKind, failed

_READ_COUNT = 1 << 18
"""The most code points that always fit in one read of 1 MiB."""

UNFINISHED: set[int] = set()
"""The ids of the commands that are running."""


class Buffer(BufferInfo):
    """A buffer as it is during the current call. Positions are indices into its `text()`."""

    @staticmethod
    def of(buffer: int) -> "Buffer":
        """Returns the buffer with this id."""
        return Buffer(**vars(session.buffer(buffer)))

    def read(self, at: Span) -> str:
        """Reads a span of any length.

        It fails once the buffer has a later version. Offsets into that text would mean other text
        to `replace`.
        """
        if session.buffer(self.id).version != self.version:
            message = "the text has changed since the buffer was taken; read it before waiting"
            raise failed(message, ErrorKind.STALE)

        starts = range(at.q0, at.q1, _READ_COUNT)
        chunks = (Span(q0, min(q0 + _READ_COUNT, at.q1)) for q0 in starts)
        return "".join(session.read(self.id, chunk) for chunk in chunks)

    def text(self) -> str:
        """Reads the whole text."""
        return self.read(Span(0, self.length))

    def settings(self) -> dict[str, str]:
        """Returns its settings, such as `language`. This reads the disk, so keep the result."""
        return dict(project.buffer_settings(self.id))

    def replace(self, at: Span, text: str) -> int:
        """Proposes to replace a span of this version, and returns the proposal's id."""
        edit = proposals.Edit(self.id, self.version, [Splice(at, text)])
        return proposals.propose([proposals.Change_Edit(edit)])


class Call(Executed):
    """One invocation of a command."""

    _start: tuple[int, int] | None = None
    """The body and its version at the start of a command that waits."""

    def arguments(self) -> str:
        """Returns the text after the command's name, or else the argument of the mouse chord."""
        words = self.text.split(maxsplit=1)
        return (words[1] if len(words) > 1 else self.argument).strip()

    def body(self) -> Buffer:
        """Returns the buffer in the body of the window where the command ran.

        In a command that waits, it fails once the text has changed, because `body_selection` would
        then be other text.
        """
        body = self.current_body()
        if self._start not in (None, (body.id, body.version)):
            message = "the text has changed since the command started; run it again"
            raise failed(message, ErrorKind.CONFLICT)
        return body

    def current_body(self) -> Buffer:
        """Like `body`, even if the text has changed. Do not use it with `body_selection`."""
        for window in session.windows():
            if window.id == self.window and window.body != 0:
                return Buffer.of(window.body)
        message = "there is no buffer here; run the command in a file's window"
        raise failed(message, ErrorKind.NOT_FOUND)

    def is_interactive(self) -> bool:
        """Returns whether a UI ran the command. Scripts cannot show overlays."""
        return editor.is_ui(self.asked_by)

    def print(self, text: str) -> None:
        """Adds to the command's output, which goes to the script or to `+Errors`."""
        editor.print(self.call, text)

    def release_keys(self) -> None:
        """Lets the user go on typing while the command continues. Until then, their keys wait."""
        # It fails only for a script, and for an older UI, which cannot release them.
        with suppress(Err):
            input.release_keys(self.call)

    def finish(self, error: Err[Error] | None = None) -> None:
        """Ends a command that returned `Progress.PENDING`."""
        desk.done(self.call, Ok(None) if error is None else error)
        UNFINISHED.discard(self.call)


def note_start(call: Call) -> None:
    """Remembers the text to which the selection of a command that waits refers."""
    with suppress(Err):
        body = call.current_body()
        call._start = (body.id, body.version)


def show_output(name: str, text: str) -> int:
    """Proposes to show text in the output window of this name, and returns the proposal's id."""
    return proposals.propose([proposals.Change_Board(proposals.Board(name, text, column=0))])
