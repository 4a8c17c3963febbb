// The elements over the windows' cells: titles, panels, scroll bars, dividers and the first screen.

import { create, element } from "../dom";
import { showButtons } from "./buttons";
import { showGroups } from "./groups";
import { ListView } from "./list";
import { type Gesture, type Parts, WHOLE } from "./parts";
import { bind, type Drag, PANES, pressed, watchDrags } from "./presses";
import { add, type Context, isOutdated, place, styled, type View } from "./view";

/** A held press on a scroll bar's track pages on after this delay, at this interval. */
const REPEAT_DELAY_MS = 400;
const REPEAT_INTERVAL_MS = 80;

function toolbar(parent: HTMLElement, className: string, label: string): HTMLElement {
  return Object.assign(add(parent, "div", className), { role: "toolbar", ariaLabel: label });
}

export function title({ screen }: Context): View<Parts["title"]> {
  const box = add(element("panes"), "div", "title");
  const tabs = Object.assign(add(box, "div", "tabs"), { role: "tablist", ariaLabel: "Panels" });
  const note = add(box, "div", "note");
  const buttons = toolbar(box, "buttons", "Window");
  return {
    show(part) {
      place(box, part.area, screen);
      bind(box, { control: part.control, hasMenu: true });
      box.classList.toggle("focused", part.isFocused);
      showButtons(tabs, part.tabs, "tab");
      if (isOutdated(note, part.note)) note.replaceChildren(...styled(part.note));
      showButtons(buttons, part.buttons);
    },
    remove: () => box.remove(),
  };
}

export function panel({ screen, report }: Context): View<Parts["panel"]> {
  const box = add(element("panes"), "div", "panel");
  const list = new ListView(report);
  box.append(list.element);
  const hints = toolbar(box, "hints", "Commands for the current row");
  let control = "";
  // The keys of a list are the model's, so the focus goes on to the textarea.
  list.element.addEventListener("focus", () => {
    report(pressed(control));
    element("input").focus({ preventScroll: true });
  });
  return {
    show(part) {
      ({ control } = part);
      place(box, part.area, screen);
      bind(box, { control, hasMenu: true });
      box.classList.toggle("focused", part.isFocused);
      box.classList.toggle("stale", part.isStale);
      showButtons(hints, part.hints);
      list.show(part.list);
    },
    remove() {
      list.remove();
      box.remove();
    },
  };
}

/** Screen readers have the keys for scrolling, and are not told of it. */
export function scrollBar({ screen, report }: Context): View<Parts["scrollBar"]> {
  const box = Object.assign(add(element("panes"), "div", "scroll-bar"), { ariaHidden: "true" });
  const thumb = add(box, "div", "thumb");
  let part: Parts["scrollBar"] | undefined;
  const send = (gesture: Gesture) => part && report(pressed(part.control, gesture));

  /** Pages towards the pointer until the thumb has reached it. */
  const holdTrack = ({ clientY }: PointerEvent): Drag => {
    const isDown = clientY > thumb.getBoundingClientRect().top;
    let timer = 0;
    const page = (delayMs: number) => {
      const { top, bottom } = thumb.getBoundingClientRect();
      const hasArrived = isDown ? bottom >= clientY : top <= clientY;
      if (hasArrived || !box.isConnected) return;
      send({ page: isDown });
      timer = window.setTimeout(page, delayMs, REPEAT_INTERVAL_MS);
    };
    page(REPEAT_DELAY_MS);
    return { end: () => clearTimeout(timer) };
  };

  const holdThumb = (start: PointerEvent): Drag => {
    const [first = 0, last = 0] = part?.thumb ?? [];
    const room = Math.max(box.clientHeight - thumb.offsetHeight, 1);
    const from = thumb.offsetTop / room;
    return {
      move({ clientY }) {
        const fraction = Math.max(from + (clientY - start.clientY) / room, 0);
        send({ to: fraction >= 1 ? WHOLE : Math.round(fraction * (WHOLE - last + first)) });
      },
    };
  };

  watchDrags(box, (start) => (start.target === thumb ? holdThumb(start) : holdTrack(start)));
  return {
    show(shown) {
      part = shown;
      const [first, last] = part.thumb;
      place(box, part.area, screen);
      thumb.style.setProperty("--size", String((last - first) / WHOLE));
      thumb.style.setProperty("--fraction", String(first / Math.max(WHOLE - last + first, 1)));
    },
    remove: () => box.remove(),
  };
}

/** It takes the pointer only during a drag, and then also over a preview's frame. */
export function dropZone({ screen }: Context): View<Parts["dropZone"]> {
  const box = add(element("panes"), "div", "drop-zone");
  return {
    show({ area, control }) {
      place(box, area, screen);
      bind(box, { control, dragGroup: PANES });
    },
    remove: () => box.remove(),
  };
}

export function divider({ screen, report }: Context): View<Parts["divider"]> {
  const box = add(element("panes"), "div", "divider");
  const handle = add(box, "div", "handle");
  let part: Parts["divider"] | undefined;
  const position = () => (part?.isVertical ? part.area.x : part?.area.y) ?? 0;
  const moveTo = (cell: number) => {
    const to = Math.min(Math.max(cell, 0), WHOLE);
    if (part?.control) report(pressed(part.control, { to }));
  };
  watchDrags(handle, () => {
    // The part may not show the last step yet, so it cannot say whether the next is needed.
    let requested = position();
    return {
      move(event) {
        const cell = Math.round(screen.locate(event)[part?.isVertical ? "x" : "y"]);
        if (cell !== requested) moveTo(cell);
        requested = cell;
      },
    };
  });
  handle.addEventListener("keydown", (event) => {
    if (!event.key.startsWith("Arrow")) return;
    event.stopPropagation();
    moveTo(position() + (/Left|Up/.test(event.key) ? -1 : 1));
  });
  return {
    show(shown) {
      part = shown;
      place(box, part.area, screen);
      box.classList.toggle("vertical", part.isVertical);
      handle.hidden = part.control === null;
      Object.assign(handle, {
        role: "separator",
        tabIndex: 0,
        ariaLabel: "Divider",
        ariaOrientation: part.isVertical ? "vertical" : "horizontal",
        ariaValueNow: String(position()),
        ariaValueMax: String(part.isVertical ? screen.contents.width : screen.contents.rows.length),
      });
    },
    remove: () => box.remove(),
  };
}

export function start({ screen }: Context): View<Parts["start"]> {
  const box = add(element("panes"), "div", "start focused");
  box.append(create("h1", "apex"));
  const groups = Object.assign(add(box, "div", "groups"), { id: "start", ariaLabel: "Start" });
  return {
    show(part) {
      place(box, part.area, screen);
      showGroups(groups, part.groups);
    },
    remove: () => box.remove(),
  };
}
