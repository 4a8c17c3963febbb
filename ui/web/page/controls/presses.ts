// Reports clicks and taps on controls. The textarea keeps the focus, so keys go on as before.

import type { Keyboard } from "../keyboard";
import type { Report, Reporter } from "../messages";
import { LONG_PRESS_MS, SLOP } from "../touch";
import type { Gesture, Token } from "./parts";

export interface Target {
  control: Token;
  gesture?: Gesture;
  hasMenu?: boolean;
  canClose?: boolean;
  /** Whether the second half of a double click counts. By default, only on the same control. */
  repeats?: "always" | "never";
  /** What that half means instead. */
  second?: Gesture | undefined;
}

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

export function pressed(control: Token, gesture: Gesture = "click"): Report {
  return { browser: { pressed: [control, gesture] } };
}

export class Presses {
  /** What was under the pointer when it went down. A new frame may have changed that since. */
  private down: { target: Target; event: PointerEvent } | undefined;
  private lastClick: Target | undefined;
  private longPress = 0;

  constructor(
    private readonly keyboard: Keyboard,
    private readonly report: Reporter,
  ) {
    addEventListener("pointerdown", this.onDown);
    addEventListener("pointermove", ({ clientX, clientY }) => {
      const { clientX: x = 0, clientY: y = 0 } = this.down?.event ?? {};
      if (Math.hypot(clientX - x, clientY - y) > SLOP) clearTimeout(this.longPress);
    });
    for (const type of ["pointerup", "pointercancel"]) {
      addEventListener(type, () => clearTimeout(this.longPress));
    }
    addEventListener("mousedown", (event) => {
      const { target } = event;
      if (!(target instanceof Element) || !target.closest(".controls")) return;
      // Fields, documentation and questions can be selected and copied.
      if (!target.closest(".words, .field input")) event.preventDefault();
    });
    addEventListener("click", this.onClick);
    addEventListener("auxclick", ({ button }) => {
      if (button === 1 && this.down?.target.canClose) this.send(this.down.target, "close");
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

  private readonly onClick = (event: MouseEvent) => {
    // A key or a screen reader clicks without a pointer.
    const target = event.detail === 0 ? targetAt(event.target) : this.down?.target;
    const last = this.lastClick;
    this.lastClick = target;
    if (!target || !targetAt(event.target)) return;
    const hasMoved = last?.control !== target.control;
    const repeats = target.repeats ? target.repeats === "always" : !hasMoved;
    if (event.detail <= 1 || repeats) this.send(target, target.gesture ?? "click");
    else if (target.second && event.detail === 2) this.send(last ?? target, target.second);
    else this.lastClick = last;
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

/** Calls `begin` at each press on an element, and what that returns while the pointer drags. */
export function watchDrags(
  element: HTMLElement,
  begin: (start: PointerEvent) => ((event: PointerEvent) => void) | undefined,
): void {
  element.addEventListener("pointerdown", (start) => {
    const onMove = start.button === 0 ? begin(start) : undefined;
    if (!onMove) return;
    element.setPointerCapture(start.pointerId);
    element.classList.add("dragged");
    element.onpointermove = onMove;
  });
  element.addEventListener("lostpointercapture", () => {
    element.classList.remove("dragged");
    element.onpointermove = null;
  });
}
