// Turns the distances of wheels, trackpads and fingers into rows and columns.

import type { Point } from "./cells";
import { Glide } from "./glide";
import { type Modifiers, NO_MODIFIERS, type Report, type Reporter } from "./messages";
import { cellAt, modifiersOf } from "./mouse";
import type { Screen } from "./screen";

/** The most rows or columns in one event for the model. */
const STEP_MAX = 126;
/** A program in a terminal takes each event for one notch of a wheel, which is this many rows. */
const NOTCH = 3;

export class Scroller {
  private readonly glide: Glide;
  /** The distance that has not yet made a whole cell. */
  private readonly rest = { x: 0, y: 0 };

  constructor(
    private readonly screen: Screen,
    private readonly report: Reporter,
  ) {
    this.glide = new Glide(screen);
    screen.element.addEventListener("wheel", this.onWheel, { passive: false });
  }

  /** Scrolls the view at a cell by a distance in pixels, along the longer axis only. */
  scroll(at: Point, by: Point, held: Modifiers = NO_MODIFIERS): void {
    const axis = Math.abs(by.x) > Math.abs(by.y) ? "x" : "y";
    const cells = by[axis] / (axis === "x" ? this.screen.cell.width : this.screen.cell.height);
    const total = cells + (cells * this.rest[axis] > 0 ? this.rest[axis] : 0);
    const unit = this.screen.contents.regionAt(at)?.isTerminal ? NOTCH : 1;
    this.rest[axis] = total % unit;
    const step = Math.min(Math.max(Math.round(total - this.rest[axis]), -STEP_MAX), STEP_MAX);
    if (step === 0) return;
    if (axis === "x") {
      this.report({ sideWheel: [at.x, at.y, step] });
    } else {
      this.glide.expect(at, step);
      const wheel = unit === NOTCH ? Math.sign(step) * NOTCH : step;
      const turn: Report = { mouse: [at.x, at.y, { wheel }, held] };
      this.report(...Array<Report>(step / wheel).fill(turn));
    }
  }

  private readonly onWheel = (event: WheelEvent) => {
    // That is the browser's zoom, and a pinch on a trackpad.
    if (event.ctrlKey) return;
    event.preventDefault();
    const { cell, contents } = this.screen;
    const units = [1, cell.height, cell.height * contents.rows.length];
    const unit = units[event.deltaMode] ?? 1;
    const by = { x: event.deltaX * unit, y: event.deltaY * unit };
    this.scroll(cellAt(this.screen.locate(event)), by, modifiersOf(event));
  };
}
