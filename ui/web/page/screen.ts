// Shows the frames: one element for each row, and in it a box of a fixed width for each run.

import { boxLayers } from "./boxes";
import { type CellSize, Contents, isAscii, type Point } from "./cells";
import { create, element, px } from "./dom";
import type { Frame, Run } from "./messages";
import { styleClass, Stylesheet } from "./styles";

/** The cursor's shapes, by their numbers in DECSCUSR. */
const SHAPES = ["bar", "block", "block", "underline", "underline", "bar", "bar"];

export class Screen {
  readonly contents = new Contents();
  readonly element = element("screen");
  cell: CellSize = { width: 1, height: 1 };
  private readonly caret = element("caret");
  private readonly cursor = element("cursor");
  private readonly stylesheet = new Stylesheet();
  private readonly listeners: (() => void)[] = [];
  /** The runs that each row's element shows. */
  private shown: Run[][] = [];
  /** A display frame shows only one paint, so any further ones wait for it and are merged. */
  private pace: "free" | "painted" | "behind" = "free";

  show(frame: Frame): void {
    this.contents.apply(frame);
    if (this.pace !== "free") {
      this.pace = "behind";
      return;
    }
    this.paint();
    this.pace = "painted";
    requestAnimationFrame(() => {
      if (this.pace === "behind") this.paint();
      this.pace = "free";
    });
  }

  /** Calls `listener` after each paint. */
  onPaint(listener: () => void): void {
    this.listeners.push(listener);
  }

  setCell(cell: CellSize): void {
    if (cell.width === this.cell.width && cell.height === this.cell.height) return;
    this.cell = cell;
    this.shown = [];
    this.paint();
  }

  /** Returns the position of a pointer in cells, with fractions. */
  locate({ clientX, clientY }: { clientX: number; clientY: number }): Point {
    const { left, top } = this.element.getBoundingClientRect();
    const { width, height } = this.cell;
    return { x: Math.max(clientX - left, 0) / width, y: Math.max(clientY - top, 0) / height };
  }

  createRow(runs: Run[]): HTMLElement {
    const row = create("div", "", "row");
    row.append(...runs.map((run) => this.createRun(run)));
    return row;
  }

  private paint(): void {
    const { rows, styles, cursor, cursorShape } = this.contents;
    this.stylesheet.update(styles);
    const elements = this.element.children;
    while (elements.length > rows.length) this.element.lastChild?.remove();
    rows.forEach((runs, y) => {
      const row = elements[y];
      if (!row) this.element.append(this.createRow(runs));
      else if (runs !== this.shown[y]) row.replaceChildren(...runs.map((it) => this.createRun(it)));
    });
    this.shown = [...rows];
    this.cursor.className = cursor ? (SHAPES[cursorShape] ?? "bar") : "";
    if (cursor) {
      const { width, height } = this.cell;
      this.caret.style.translate = `${px(cursor.x * width)} ${px(cursor.y * height)}`;
    }
    for (const listener of this.listeners) listener();
  }

  private createRun(run: Run): HTMLElement {
    const [text, cells, style] = run;
    const box = create("span", text, styleClass(style));
    box.style.width = px(cells * this.cell.width);
    if (!isAscii(run)) {
      const layers = boxLayers(text, this.cell);
      box.classList.add(layers ? "drawn" : "glyph");
      if (layers) box.style.background = `${layers}, var(--fill, transparent)`;
    }
    return box;
  }
}
