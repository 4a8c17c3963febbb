// Shows the frames: their rows, their styles and the cursor.

import { type CellSize, Contents, type Point } from "./cells";
import { element, px } from "./dom";
import type { Frame } from "./messages";
import { RowList } from "./rows";
import { RunPainter } from "./runs";
import { Stylesheet } from "./styles";

/** The cursor's shapes, by their numbers in DECSCUSR. */
const SHAPES = ["bar", "block", "block", "underline", "underline", "bar", "bar"];

export class Screen {
  readonly contents = new Contents();
  /** Takes the pointer's events. It stays in place while the rows slide. */
  readonly element = element("surface");
  cell: CellSize = { width: 1, height: 1 };
  painter = new RunPainter(this.cell);
  private readonly caret = element("caret");
  private readonly cursor = element("cursor");
  private readonly stylesheet = new Stylesheet();
  private readonly listeners: (() => void)[] = [];
  private readonly rows = new RowList(element("screen"));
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

  /** Call it after a change of font too, even if the cells keep their size. */
  setCell(cell: CellSize): void {
    this.cell = cell;
    this.painter = new RunPainter(cell);
    this.paint();
  }

  /** Returns the position of a pointer in cells, with fractions. */
  locate({ clientX, clientY }: MouseEvent): Point {
    const { left, top, width, height } = this.boundsOf({ x: 0, y: 0 });
    return { x: Math.max(clientX - left, 0) / width, y: Math.max(clientY - top, 0) / height };
  }

  /** Returns the place of a cell in the viewport. */
  boundsOf({ x, y }: Point): DOMRect {
    const { left, top } = this.element.getBoundingClientRect();
    const { width, height } = this.cell;
    return new DOMRect(left + x * width, top + y * height, width, height);
  }

  /** Hides the grid's cursor while a field shows its own. */
  hideCursor(isHidden: boolean): void {
    this.caret.classList.toggle("in-field", isHidden);
  }

  private paint(): void {
    const { rows, styles, cursor, cursorShape } = this.contents;
    this.stylesheet.update(styles);
    this.rows.show(rows, this.painter);
    this.cursor.className = cursor ? (SHAPES[cursorShape] ?? "bar") : "";
    if (cursor) {
      const { width, height } = this.cell;
      this.caret.style.translate = `${px(cursor.x * width)} ${px(cursor.y * height)}`;
    }
    for (const listener of this.listeners) listener();
  }
}
