// Reports the mouse. Pointer events would miss chords, since they report only the first button.

import { contains, type Point } from "./cells";
import { isRepeated } from "./dom";
import { IS_MAC, type Keyboard } from "./keyboard";
import type { Gesture, Modifiers, Reporter } from "./messages";
import type { Screen } from "./screen";

/** The bit of each button in `MouseEvent.buttons`, by its number. */
const BUTTON_BITS = [1, 4, 2];
const COORDINATE_MAX = 0xffff;

export function modifiersOf(event: MouseEvent): Modifiers {
  const ctrl = event.ctrlKey || (IS_MAC && event.metaKey);
  return { ctrl, alt: event.altKey, shift: event.shiftKey };
}

/** Returns the cell under a position. */
export function cellAt({ x, y }: Point): Point {
  return { x: Math.min(Math.floor(x), COORDINATE_MAX), y: Math.min(Math.floor(y), COORDINATE_MAX) };
}

export class Mouse {
  /** Whether a program wants motion while no button is down. */
  tracksMotion = false;
  private readonly held = new Set<number>();
  /** Whether the gesture selects text, and so means the gap nearest to the pointer. */
  private isBetweenCells = false;
  private last: Point = { x: -1, y: -1 };
  /** Whether the first of a run of clicks was on a control, which may have gone since. */
  private beganElsewhere = false;

  constructor(
    private readonly screen: Screen,
    private readonly keyboard: Keyboard,
    private readonly report: Reporter,
  ) {
    screen.element.addEventListener("mousedown", this.onDown);
    const onAnyDown = (event: MouseEvent) => {
      if (isRepeated(event)) return;
      this.beganElsewhere = !event.composedPath().includes(screen.element);
    };
    addEventListener("mousedown", onAnyDown, { capture: true });
    // These continue outside the window.
    addEventListener("mousemove", this.onMove);
    addEventListener("mouseup", this.onUp);
    for (const type of ["contextmenu", "auxclick"]) {
      screen.element.addEventListener(type, (event) => {
        event.preventDefault();
      });
    }
  }

  private readonly onDown = (event: MouseEvent) => {
    event.preventDefault();
    this.keyboard.commit();
    this.keyboard.focus();
    if (event.button >= BUTTON_BITS.length || this.beganElsewhere) return;
    if (this.held.size === 0) {
      const { x, y } = this.screen.locate(event);
      const region = this.screen.contents.regionAt({ x, y });
      const isText = region && !region.isTerminal && contains(region.text, { x: x + 0.5, y });
      this.isBetweenCells = isText === true && x >= region.text.x && event.button === 0;
    }
    this.held.add(event.button);
    this.send(event, { down: event.button });
  };

  private readonly onUp = (event: MouseEvent) => {
    // The side buttons would leave the page.
    if (event.button >= BUTTON_BITS.length || this.held.has(event.button)) event.preventDefault();
    if (this.held.delete(event.button)) this.send(event, { up: event.button });
  };

  private readonly onMove = (event: MouseEvent) => {
    // A release is not reported while a system dialog has the mouse.
    for (const button of this.held) {
      if (event.buttons & (BUTTON_BITS[button] ?? 0)) continue;
      this.held.delete(button);
      this.send(event, { up: button });
    }
    if (this.held.size === 0) this.isBetweenCells = false;
    const cell = this.cellOf(event);
    if (cell.x === this.last.x && cell.y === this.last.y) return;
    this.last = cell;
    if (this.held.size > 0) {
      this.send(event, "drag");
      return;
    }
    const region = this.screen.contents.regionAt(cell);
    this.screen.element.style.cursor = region && contains(region.text, cell) ? "text" : "";
    if (this.tracksMotion) this.send(event, "move");
  };

  private cellOf(event: MouseEvent): Point {
    const { x, y } = this.screen.locate(event);
    return cellAt({ x: this.isBetweenCells ? x + 0.5 : x, y });
  }

  private send(event: MouseEvent, gesture: Gesture): void {
    this.last = this.cellOf(event);
    this.report({ mouse: [this.last.x, this.last.y, gesture, modifiersOf(event)] });
  }
}
