// Keeps one element for each of a list of rows, and changes as little of them as it can. The
// browser only has to shape a changed text again, but a new or moved element also needs a style,
// boxes and a place among the layers.

import { create, setText } from "./dom";
import type { Run } from "./messages";
import type { Piece, RunPainter } from "./runs";

/** The rows' contents as strings. An unchanged row is the same array in the next frame. */
const keys = new WeakMap<Run[], string>();

export class RowList {
  private readonly rows: Row[] = [];
  private painter: RunPainter | undefined;

  constructor(private readonly parent: HTMLElement) {}

  show(contents: Run[][], painter: RunPainter): void {
    const keptCount = painter === this.painter ? contents.length : 0;
    this.painter = painter;
    for (const row of this.rows.splice(keptCount)) row.element.remove();
    while (this.rows.length < contents.length) this.rows.push(new Row(this.parent));

    this.followScrolling(contents.map(keyOf));
    contents.forEach((runs, y) => this.rows[y]?.show(runs, painter));
  }

  /** Moves the rows that have scrolled out to the other end, so that the rest keep their text. */
  private followScrolling(wanted: string[]): void {
    const shown = this.rows.map((row) => row.key);
    const start = wanted.findIndex((key, y) => key !== shown[y]);
    const end = wanted.findLastIndex((key, y) => key !== shown[y]) + 1;
    if (start < 0) return;

    const distance = commonestMove(shown.slice(start, end), wanted.slice(start, end));
    if (distance === 0) return;

    const count = Math.abs(distance);
    const [from, to] = distance > 0 ? [end - count, start] : [start, end - count];
    const moved = this.rows.splice(from, count);
    const next = this.rows[to]?.element ?? null;
    for (const row of moved) this.parent.insertBefore(row.element, next);
    this.rows.splice(to, 0, ...moved);
  }
}

class Row {
  readonly element: HTMLElement;
  key = "";
  private readonly spans: { element: HTMLElement; piece: Piece }[] = [];

  constructor(parent: HTMLElement) {
    this.element = parent.appendChild(create("div", "", "row"));
  }

  show(runs: Run[], painter: RunPainter): void {
    const key = keyOf(runs);
    if (key === this.key) return;
    this.key = key;

    const pieces = runs.flatMap((run) => painter.paint(run));
    for (const span of this.spans.splice(pieces.length)) span.element.remove();
    pieces.forEach((piece, index) => {
      const old = this.spans[index];
      const element = old?.element ?? this.element.appendChild(create("span"));
      update(element, old?.piece, piece);
      this.spans[index] = { element, piece };
    });
  }
}

function update(span: HTMLElement, old: Piece | undefined, piece: Piece): void {
  if (piece.text !== old?.text) setText(span, piece.text);
  if (piece.className !== old?.className) span.className = piece.className;
  if (piece.width !== old?.width) span.style.width = piece.width ?? "";
  if (piece.spacing !== old?.spacing) span.style.letterSpacing = piece.spacing ?? "";
  if (piece.layers !== old?.layers) {
    span.style.background = piece.layers ?? "";
    // The class gives the colour behind the layers.
    span.style.removeProperty("background-color");
  }
}

function keyOf(runs: Run[]): string {
  const key = keys.get(runs) ?? JSON.stringify(runs);
  keys.set(runs, key);
  return key;
}

/** Returns how far most rows have moved down, or up if it is negative. */
function commonestMove(before: string[], after: string[]): number {
  const places = new Map(before.map((key, y) => [key, y]));
  const counts = new Map<number, number>();
  let commonest = 0;
  after.forEach((key, y) => {
    const place = key === before[y] ? y : places.get(key);
    if (place === undefined) return;
    const count = (counts.get(y - place) ?? 0) + 1;
    if (count > (counts.get(commonest) ?? 0)) commonest = y - place;
    counts.set(y - place, count);
  });
  return commonest;
}
