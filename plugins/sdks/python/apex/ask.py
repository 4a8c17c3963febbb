"""Asks the user. An answer is `None` if the user cancels."""

import asyncio
from collections.abc import Sequence

from wit_world.imports import overlays, questions

from .buffer import Call
from .errors import failed
from .events import Answered, Cancelled, Picked, Submitted
from .tasks import until

_BATCH_COUNT_MAX = 1000
"""The most items that a picker is given at once."""


async def line(call: Call, title: str, initial: str = "") -> str | None:
    """Opens a prompt in the command's UI, and returns the line that the user types."""
    _check_interactive(call)
    event = await _closed(overlays.prompt(call.call, title, initial))
    return event.text if isinstance(event, Submitted) else None


async def pick(call: Call, title: str, labels: Sequence[str]) -> int | None:
    """Opens a picker in the command's UI, and returns the index of the user's choice."""
    _check_interactive(call)
    options = overlays.Picker(title=title, query="", directory="/", live=False, alternate="")
    picker = overlays.pick(call.call, options)

    items = [overlays.Item(label=label, detail="", location=None) for label in labels]
    for start in range(0, len(items), _BATCH_COUNT_MAX):
        overlays.add_items(picker, 0, items[start : start + _BATCH_COUNT_MAX], False)
    overlays.add_items(picker, 0, [], True)

    event = await _closed(picker)
    return event.choice.index if isinstance(event, Picked) else None


async def offer(call: Call, title: str, steps: Sequence[str], detail: str = "") -> int | None:
    """Offers a command's next steps, and returns the index of the user's choice.

    Unlike in a picker, keys that were typed ahead cannot answer.
    """
    _check_interactive(call)
    offered = questions.offer(call.call, questions.Question(title, detail, list(steps)))

    event = await _closed(offered)
    return event.choice.index if isinstance(event, Picked) else None


async def question(title: str, choices: Sequence[str], detail: str = "") -> int:
    """Asks at any time, and returns the index of the choice. Typing cannot answer.

    Requires `notify`. Cancelling the task withdraws the question.
    """
    asked = questions.ask(questions.Question(title, detail, list(choices)))
    try:
        return (await until(Answered, lambda event: event.question == asked)).choice
    finally:
        questions.withdraw(asked)


async def _closed(overlay: int) -> object:
    def closes(event: object) -> bool:
        return isinstance(event, Picked | Submitted | Cancelled) and event.overlay == overlay

    try:
        return await until(object, closes)
    except asyncio.CancelledError:
        overlays.close(overlay)
        raise


def _check_interactive(call: Call) -> None:
    if not call.is_interactive():
        raise failed("a script cannot be asked; give the command an argument")
