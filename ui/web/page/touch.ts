// Makes a finger a mouse. A tap clicks. In a body, a swipe scrolls and a long press selects
// and opens the context menu. Anywhere else, a finger drags.

import { contains, type Point } from "./cells";
import type { Keyboard } from "./keyboard";
import { type Gesture, NO_MODIFIERS, type Report, type Reporter } from "./messages";
import { cellAt } from "./mouse";
import type { Screen } from "./screen";
import type { Scroller } from "./scroll";

export const LONG_PRESS_MS = 450;
/** How far a finger may move in a tap, in pixels. */
export const SLOP = 8;
/** The time in which the speed of a fling falls to a third. */
const FRICTION_MS = 325;
/** The speeds at which a fling stops, and at most starts, in pixels per millisecond. */
const SPEED_MIN = 0.05;
const SPEED_MAX = 6;
/** A finger that rests this long before it lifts does not fling. */
const REST_MS = 80;

interface Contact {
  kind: "undecided" | "scroll" | "drag" | "select";
  cell: Point;
  /** The last position that was used, in pixels, and its time. */
  position: Point;
  time: number;
  speed: Point;
}

export class Fingers {
  private contact: Contact | undefined;
  private longPress = 0;
  private fling = 0;

  constructor(
    private readonly screen: Screen,
    private readonly keyboard: Keyboard,
    private readonly scroller: Scroller,
    private readonly report: Reporter,
  ) {
    // A touch stays with the element where it began, and rows are replaced under the finger. A
    // captured pointer does not have that problem.
    const { element } = screen;
    const on = (type: `pointer${"down" | "move" | "up" | "cancel"}`, handle: Handler) => {
      element.addEventListener(type, (event) => {
        if (event.pointerType !== "mouse" && event.isPrimary) handle(event);
      });
    };
    on("pointerdown", this.onDown);
    on("pointermove", this.onMove);
    on("pointerup", this.onEnd);
    on("pointercancel", this.onEnd);
    const stopFling = () => {
      cancelAnimationFrame(this.fling);
    };
    for (const type of ["pointerdown", "keydown"]) addEventListener(type, stopFling);
    // A tap would otherwise take the focus from the textarea.
    element.addEventListener("touchend", (event) => {
      if (event.cancelable) event.preventDefault();
    });
  }

  private readonly onDown: Handler = (event) => {
    // It has dismissed a menu.
    if (event.defaultPrevented) return;
    // Without this, the browser would imitate a mouse as well.
    event.preventDefault();
    this.screen.element.setPointerCapture(event.pointerId);
    const contact: Contact = {
      kind: "undecided",
      cell: this.cellOf(event),
      position: { x: event.clientX, y: event.clientY },
      time: event.timeStamp,
      speed: { x: 0, y: 0 },
    };
    this.contact = contact;
    if (!this.isInBody(contact.cell)) return;
    this.longPress = window.setTimeout(() => {
      // A double click selects the word, and dragging then extends that.
      contact.kind = "select";
      this.press(contact.cell, { down: 0 }, { up: 0 }, { down: 0 });
    }, LONG_PRESS_MS);
  };

  private readonly onMove: Handler = (event) => {
    const { contact } = this;
    if (!contact) return;
    const by = { x: contact.position.x - event.clientX, y: contact.position.y - event.clientY };
    if (contact.kind === "undecided") {
      if (Math.hypot(by.x, by.y) < SLOP) return;
      clearTimeout(this.longPress);
      contact.kind = this.isInBody(contact.cell) ? "scroll" : "drag";
      if (contact.kind === "drag") this.press(contact.cell, { down: 0 });
    }
    if (contact.kind !== "scroll") this.press(this.cellOf(event), "drag");
    else this.scroller.scroll(contact.cell, by);
    const shortest = Math.hypot(by.x, by.y) / SPEED_MAX;
    const elapsed = Math.max(event.timeStamp - contact.time, shortest, 1);
    const average = (axis: "x" | "y") => (contact.speed[axis] + by[axis] / elapsed) / 2;
    contact.speed = { x: average("x"), y: average("y") };
    contact.position = { x: event.clientX, y: event.clientY };
    contact.time = event.timeStamp;
  };

  private readonly onEnd: Handler = (event) => {
    const { contact } = this;
    this.contact = undefined;
    clearTimeout(this.longPress);
    if (contact?.kind === "drag" || contact?.kind === "select") {
      this.press(this.cellOf(event), { up: 0 });
      if (contact.kind === "select") this.report({ action: "context-menu" });
    } else if (!contact || event.type === "pointercancel") {
      return;
    } else if (contact.kind === "undecided") {
      this.press(contact.cell, { down: 0 }, { up: 0 });
      this.keyboard.focus();
    } else if (event.timeStamp - contact.time < REST_MS) {
      this.coast(contact.cell, contact.speed, performance.now());
    }
  };

  private coast(cell: Point, speed: Point, since: number): void {
    if (Math.hypot(speed.x, speed.y) < SPEED_MIN) return;
    this.fling = requestAnimationFrame((now) => {
      const elapsed = Math.max(now - since, 0);
      const kept = Math.exp(-elapsed / FRICTION_MS);
      this.scroller.scroll(cell, { x: speed.x * elapsed, y: speed.y * elapsed });
      this.coast(cell, { x: speed.x * kept, y: speed.y * kept }, now);
    });
  }

  private cellOf(event: PointerEvent): Point {
    return cellAt(this.screen.locate(event));
  }

  /** Returns whether a cell is in a body, and not on its scroll bar. */
  private isInBody(cell: Point): boolean {
    const region = this.screen.contents.regionAt(cell);
    return region !== undefined && !contains({ ...region.body, width: 1 }, cell);
  }

  private press({ x, y }: Point, ...gestures: Gesture[]): void {
    this.keyboard.commit();
    this.report(...gestures.map((it): Report => ({ mouse: [x, y, it, NO_MODIFIERS] })));
  }
}

type Handler = (event: PointerEvent) => void;
