"""The command `{{Word}}` lists the most frequent words in a buffer in the window `+{{name}}`.

This file talks with apex. The counting is in `words`, which knows nothing of it.
"""

from componentize_py_types import Err, Result
from wit_world import exports
from wit_world.exports.commands import Command
from wit_world.exports.lifecycle import Interest
from wit_world.exports.outcomes import Landed
from wit_world.imports import desk, proposals, session
from wit_world.imports.proposals import Board, Change_Board
from wit_world.imports.types import Error, Executed, Span
from words import most_frequent

PIECE = 1 << 18
"""As many code points as are never more than 1 MiB of UTF-8, the most that one read gives."""
WARNING = 3
"""A level of the log."""


class Lifecycle(exports.Lifecycle):
    def start(self, settings: list[tuple[str, str]]) -> Interest:
        """Follows nothing: the command reads what it needs when it is executed."""
        return Interest(follow=[], history=False)

    def stop(self) -> None:
        pass


class Commands(exports.Commands):
    def list_commands(self) -> list[Command]:
        return [Command("{{Word}}", "lists the most frequent words in a buffer")]

    def run(self, name: str, call: Executed) -> bool:
        words = most_frequent(selected_text(call.window))
        proposals.propose([Change_Board(Board("+{{name}}", words, column=0))])
        return True


class Outcomes(exports.Outcomes):
    def decided(self, id: int, outcome: Result[list[Landed], Error]) -> None:
        """Hears what became of a proposal."""
        if isinstance(outcome, Err):
            desk.log(WARNING, outcome.value.message)


def selected_text(window: int) -> str:
    """Returns what is selected in a window, or its whole text if nothing is."""
    body = next((info.body for info in session.windows() if info.id == window), 0)
    buffer = session.buffer(body)
    at = session.selection_of(window, 0).at
    if at.q0 == at.q1:
        at = Span(0, buffer.length)
    pieces = (Span(q0, min(q0 + PIECE, at.q1)) for q0 in range(at.q0, at.q1, PIECE))
    return "".join(session.read(body, piece) for piece in pieces)
