"""Builds a layer of decorations."""

from enum import IntEnum

from wit_world.imports import decorations
from wit_world.imports.types import BufferInfo, Span


class Kind(IntEnum):
    """The kinds of decoration, which `wit/decorations.wit` explains."""

    STYLE = 0
    SIGN = 1
    END_OF_LINE = 2
    HINT = 3
    INFORMATION = 4
    WARNING = 5
    ERROR = 6
    INLINE = 7
    LINES_ABOVE = 8
    LINES_BELOW = 9
    FOLDABLE = 10
    FOLDED = 11
    ROWS = 12


class Layer:
    """Decorations for one version of a buffer."""

    def __init__(self) -> None:
        self._styles: dict[str, int] = {}
        self._items: list[decorations.Decoration] = []

    def add(self, kind: Kind, at: Span, style: str = "", text: str = "") -> None:
        """Adds a decoration. A style is a theme name, such as `keyword`, or a colour."""
        index = self._styles.setdefault(style, len(self._styles))
        self._items.append(decorations.Decoration(at, int(kind), index, text))

    def show(self, buffer: BufferInfo, name: str, within: Span | None = None) -> None:
        """Replaces the tool's layer of this name in a buffer, or one span of that layer."""
        decorations.set(buffer.id, buffer.version, name, within, list(self._styles), self._items)
