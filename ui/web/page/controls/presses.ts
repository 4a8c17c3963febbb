// Reports clicks, taps and drops on controls. The textarea keeps the focus, so keys go on.

import { isRepeated } from "../dom";
import type { Keyboard } from "../keyboard";
import type { Report, Reporter } from "../messages";
import { LONG_PRESS_MS, SLOP } from "../touch";
import type { Gesture, Token } from "./parts";

export interface Target {
  control: Token;
  gesture?: Gesture;
  hasMenu?: boolean;
  canClose?: boolean;
  /** What the second half of a double click means after this. Without it, that half is dropped. */
  second?: Gesture | undefined;
  /** Whether a click with Ctrl or Shift selects it together with others. */
  selectsSeveral?: boolean;
  /** A mouse can drag it onto another control of this group. */
  dragGroup?: string | undefined;
  /** Whether it can be dragged onto a pane as well. */
  fitsPane?: boolean;
}

/** The drag group of the panes. */
export const PANES = "panes";

const targets = new WeakMap<Element, Target>();

/** Makes an element a control, or an ordinary element again. */
export function bind(element: Element, target: Target | null): void {
  element.classList.toggle("control", target !== null);
  if (target) targets.set(element, target);
}

/** Returns the control that contains an element. */
export function targetAt(element: EventTarget | null | undefined): Target | undefined {
  const control = element instanceof Element && element.closest(".control");
  return control ? targets.get(control) : undefined;
}

/** Returns the control of a group that contains an element, even within another control. */
function memberAt(element: EventTarget | null, group: string): Element | undefined {
  let found = element instanceof Element ? element.closest(".control") : null;
  while (found && targets.get(found)?.dragGroup !== group) {
    found = found.parentElement?.closest(".control") ?? null;
  }
  return found ?? undefined;
}

function gestureOf({ gesture, selectsSeveral }: Target, event: MouseEvent): Gesture {
  if (selectsSeveral && event.shiftKey) return "extend";
  if (selectsSeveral && (event.ctrlKey || event.metaKey)) return "mark";
  return gesture ?? "click";
}

export function pressed(control: Token, gesture: Gesture = "click"): Report {
  return { browser: { pressed: [control, gesture] } };
}

export class Presses {
  /** What was under the pointer when it went down. A new frame may have changed that since. */
  private down: { target: Target; event: PointerEvent } | undefined;
  /** The target of the first in a run of clicks. */
  private firstClick: Target | undefined;
  private longPress = 0;
  /** The control that would take a drop now. */
  private hovered: Element | undefined;

  constructor(
    private readonly keyboard: Keyboard,
    private readonly report: Reporter,
  ) {
    addEventListener("pointerdown", this.onDown);
    addEventListener("pointermove", this.onMove);
    addEventListener("pointerup", this.onUp);
    addEventListener("pointercancel", () => this.endDrag());
    // Esc gives up a drag, and must not reach the editor then.
    addEventListener("keydown", this.onKey, { capture: true });
    addEventListener("mousedown", (event) => {
      const { target } = event;
      if (!(target instanceof Element) || !target.closest(".controls")) return;
      // Fields, documentation and questions can be selected and copied.
      if (!target.closest(".words, .field input")) event.preventDefault();
    });
    addEventListener("click", this.onClick);
    addEventListener("auxclick", (event) => {
      const closes = event.button === 1 && !isRepeated(event);
      if (closes && this.down?.target.canClose) this.send(this.down.target, "close");
    });
    addEventListener("contextmenu", this.onContextMenu);
  }

  private readonly onDown = (event: PointerEvent) => {
    const target = event.defaultPrevented ? undefined : targetAt(event.target);
    this.down = target && { target, event };
    if (!target?.hasMenu || event.pointerType === "mouse") return;
    this.longPress = window.setTimeout(() => {
      this.down = undefined;
      this.send(target, "menu");
    }, LONG_PRESS_MS);
  };

  private readonly onMove = (event: PointerEvent) => {
    if (!this.down) return;
    const { target, event: start } = this.down;
    if (Math.hypot(event.clientX - start.clientX, event.clientY - start.clientY) <= SLOP) return;
    clearTimeout(this.longPress);

    // A finger scrolls instead.
    const isHeld = event.pointerType === "mouse" && event.buttons === 1;
    if (!isHeld || target.dragGroup === undefined) return this.endDrag();
    document.body.dataset["drag"] = target.fitsPane ? "to-pane" : "within";
    // That may have put a pane's zone under the pointer.
    const pointed = document.elementFromPoint(event.clientX, event.clientY);
    const member = memberAt(pointed, target.dragGroup) ?? memberAt(pointed, PANES);
    const isOther = member && targets.get(member)?.control !== target.control;
    this.hover(isOther ? member : undefined);
  };

  private readonly onUp = () => {
    const [dragged, target] = [this.down?.target, this.hovered && targets.get(this.hovered)];
    this.endDrag();
    if (!dragged || !target) return;
    this.down = undefined;
    this.send(dragged, "drag");
    this.send(target, "drop");
  };

  private readonly onKey = (event: KeyboardEvent) => {
    if (event.key !== "Escape" || !("drag" in document.body.dataset)) return;
    event.stopImmediatePropagation();
    this.down = undefined;
    this.endDrag();
  };

  private endDrag(): void {
    clearTimeout(this.longPress);
    delete document.body.dataset["drag"];
    this.hover(undefined);
  }

  private hover(element: Element | undefined): void {
    this.hovered?.removeAttribute("data-takes-drop");
    element?.setAttribute("data-takes-drop", "");
    this.hovered = element;
  }

  private readonly onClick = (event: MouseEvent) => {
    // A key or a screen reader clicks without a pointer.
    const target = event.detail === 0 ? targetAt(event.target) : this.down?.target;
    if (!isRepeated(event)) {
      this.firstClick = target;
      if (target && targetAt(event.target)) this.send(target, gestureOf(target, event));
      return;
    }

    // The first click may have put anything under the pointer.
    const first = this.firstClick;
    this.firstClick = undefined;
    if (first?.second) this.send(first, first.second);
  };

  private readonly onContextMenu = (event: MouseEvent) => {
    const target = targetAt(event.target);
    if (!target) return;
    event.preventDefault();
    // A finger's menu comes from the timer, because iOS has no such event.
    const isFinger = event instanceof PointerEvent && event.pointerType === "touch";
    if (target.hasMenu && !isFinger) this.send(target, "menu");
  };

  private send({ control }: Target, gesture: Gesture): void {
    this.keyboard.commit();
    this.keyboard.focus();
    this.report(pressed(control, gesture));
  }
}

/** What one press does until it is released. Nothing of it may outlast the press. */
export interface Drag {
  move?: (event: PointerEvent) => void;
  end?: () => void;
}

/** Calls `begin` at each press on an element, and follows the pointer with what that returns. */
export function watchDrags(element: HTMLElement, begin: (start: PointerEvent) => Drag): void {
  let drag: Drag | undefined;
  element.addEventListener("pointerdown", (start) => {
    if (start.button !== 0) return;
    // A second finger takes over from the first.
    drag?.end?.();
    drag = begin(start);
    element.setPointerCapture(start.pointerId);
    element.classList.add("dragged");
  });
  element.addEventListener("pointermove", (event) => drag?.move?.(event));
  element.addEventListener("lostpointercapture", () => {
    element.classList.remove("dragged");
    drag?.end?.();
    drag = undefined;
  });
}
