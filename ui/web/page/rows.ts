// Keeps one element for each of a list of rows.

import { boxLayers } from "./boxes";
import { type CellSize, isAscii } from "./cells";
import { create, px } from "./dom";
import type { Run } from "./messages";
import { styleClass } from "./styles";

/** The rows' contents as strings. An unchanged row is the same array in the next frame. */
const keys = new WeakMap<Run[], string>();

export class RowList {
  /** The elements, by their contents. */
  private elements = new Map<string, HTMLElement[]>();
  private cell: CellSize | undefined;

  constructor(private readonly parent: HTMLElement) {}

  /** Creates only the rows that are new, so that a scrolled row keeps its layout. */
  show(rows: Run[][], cell: CellSize): void {
    const old = this.elements;
    const canReuse = cell === this.cell;
    [this.elements, this.cell] = [new Map<string, HTMLElement[]>(), cell];
    const elements = rows.map((runs) => {
      const key = keys.get(runs) ?? JSON.stringify(runs);
      keys.set(runs, key);
      const row = (canReuse ? old.get(key)?.shift() : undefined) ?? createRow(runs, cell);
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

function createRow(runs: Run[], cell: CellSize): HTMLElement {
  const row = create("div", "", "row");
  row.append(...runs.map((run) => createRun(run, cell)));
  return row;
}

/** Any character but ASCII may come from another font, so it gets a box of a fixed width. */
function createRun(run: Run, cell: CellSize): HTMLElement {
  const [text, cells, style] = run;
  if (isAscii(run)) return create("span", text, styleClass(style));
  const layers = boxLayers(text, cell);
  const box = create("span", text, `${styleClass(style)} glyph${layers && " drawn"}`);
  if (layers) {
    box.style.background = layers;
    box.style.removeProperty("background-color");
  }
  box.style.width = px(cells * cell.width);
  return box;
}
