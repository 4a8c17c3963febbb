"""Shows a plain list in a panel. The interface `panels` also has trees and styles."""

from collections.abc import Iterable
from enum import IntEnum

from wit_world.imports import panels


class Side(IntEnum):
    """The place of a panel on the screen."""

    LEFT = 0
    RIGHT = 1
    BOTTOM = 2


def show_panel(
    name: str, lines: Iterable[str], side: Side = Side.BOTTOM, activate: str = ""
) -> None:
    """Opens a panel such as `+results` unless it is open, and replaces its rows.

    Enter or a click runs the command `activate`, for which `panels.row_of` has the line's index.
    """
    rows = [
        panels.Row(id=str(index), depth=0, state=0, segments=[panels.Segment(line, style="")])
        for index, line in enumerate(lines)
    ]
    options = panels.Panel(name, int(side), size=0, activate=activate, toggle="")
    panels.show(options, rows, None, None)
