// Keeps one element for each of a list of rows.

import { create } from "./dom";
import type { Run } from "./messages";
import type { RunPainter } from "./runs";

/** The rows' contents as strings. An unchanged row is the same array in the next frame. */
const keys = new WeakMap<Run[], string>();

export class RowList {
  /** The elements, by their contents. */
  private elements = new Map<string, HTMLElement[]>();
  private painter: RunPainter | undefined;

  constructor(private readonly parent: HTMLElement) {}

  /** Creates only the rows that are new, so that a scrolled row keeps its layout. */
  show(rows: Run[][], painter: RunPainter): void {
    const old = this.elements;
    const canReuse = painter === this.painter;
    [this.elements, this.painter] = [new Map<string, HTMLElement[]>(), painter];
    const elements = rows.map((runs) => {
      const key = keys.get(runs) ?? JSON.stringify(runs);
      keys.set(runs, key);
      const row = (canReuse ? old.get(key)?.shift() : undefined) ?? createRow(runs, painter);
      this.elements.set(key, [...(this.elements.get(key) ?? []), row]);
      return row;
    });
    for (const unused of old.values()) for (const row of unused) row.remove();
    let next = this.parent.firstElementChild;
    for (const row of elements) {
      if (row === next) next = row.nextElementSibling;
      else this.parent.insertBefore(row, next);
    }
  }
}

function createRow(runs: Run[], painter: RunPainter): HTMLElement {
  const row = create("div", "", "row");
  row.append(...runs.flatMap((run) => painter.paint(run)));
  return row;
}
