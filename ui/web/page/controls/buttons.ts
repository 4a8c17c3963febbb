// Rows of buttons, tabs and menu items. Each keeps its element, so that a click survives a frame.

import { create, setText } from "../dom";
import type { Button } from "./parts";
import { bind } from "./presses";
import { icon, isOutdated, keyCap } from "./view";

/** The role of the items, and the state that marks the current one. */
const KINDS = {
  button: { role: null, state: "aria-current" },
  tab: { role: "tab", state: "aria-selected" },
  item: { role: "menuitem", state: null },
  choice: { role: "option", state: "aria-selected" },
} as const;

let serial = 0;
/** What each button shows beside its text. */
const shapes = new WeakMap<Element, string>();

/** Keeps the current tab in view, when it changes and when its row shrinks. */
const tabWatcher = new ResizeObserver((entries) => {
  for (const { target } of entries) {
    target.querySelector(".current")?.scrollIntoView({ block: "nearest", inline: "nearest" });
  }
});

export function showButtons(
  parent: HTMLElement,
  buttons: Button[],
  kind: keyof typeof KINDS = "button",
): void {
  parent.hidden = buttons.length === 0;
  while (parent.children.length > buttons.length) parent.lastElementChild?.remove();
  // The keyboard enters a row at one place, and moves within it by arrows.
  const usable = buttons.filter((button) => button.control !== null);
  const entry = usable.find((button) => button.isCurrent) ?? usable[0];
  buttons.forEach((button, index) => {
    const tag = button.control !== null && kind === "button" ? "button" : "div";
    let element = parent.children[index] as HTMLElement | undefined;
    if (element?.localName !== tag) {
      const created = create(tag, "", kind);
      created.id = `control-${String(++serial)}`;
      if (element) element.replaceWith(created);
      else parent.append(created);
      element = created;
    }
    if (!isOutdated(element, [button, button === entry])) return;
    fill(element, button, kind);
    if (kind === "tab" && button.isCurrent) {
      // A new observation reports once in any case, after layout.
      tabWatcher.unobserve(parent);
      tabWatcher.observe(parent);
    }
    if (button.control === null) element.removeAttribute("tabindex");
    else element.tabIndex = button === entry ? 0 : -1;
  });
}

function fill(element: HTMLElement, button: Button, kind: keyof typeof KINDS): void {
  const { control, label, key, isCurrent, isModified, canClose } = button;
  const { role, state } = KINDS[kind];
  const isTab = kind === "tab";
  const dragGroup = isTab && canClose ? "tabs" : undefined;
  const abilities = { hasMenu: isTab, canClose, dragGroup, fitsPane: isTab };
  bind(element, control === null ? null : { control, ...abilities });
  element.role = role;
  element.ariaLabel = control !== null || role ? nameOf(button) : null;
  element.ariaDescription = key || null;
  if (state) element.setAttribute(state, String(isCurrent));
  element.classList.toggle("current", isCurrent);
  element.classList.toggle("modified", isModified);
  element.title = kind === "item" ? "" : key ? `${label} (${key})` : label;
  showContents(element, button, isTab);
}

/** The cursor's position changes with each key, so a new text alone replaces no element. */
function showContents(element: HTMLElement, button: Button, isTab: boolean): void {
  const { text, key, isModified, canClose } = button;
  const words = element.querySelector(".label");
  const shape = JSON.stringify([button.icon, key]);
  if (words && text && !isTab && shapes.get(element) === shape) return setText(words, text);

  shapes.set(element, shape);
  const children = [];
  if (button.icon) children.push(icon(button.icon));
  if (text) children.push(create("span", text, "label"));
  if (key) children.push(keyCap(key));
  if (isTab && (canClose || isModified)) children.push(closer(button));
  element.replaceChildren(...children);
}

/** The name contains the visible words, which is how speech control finds a button. */
function nameOf({ label, text, isModified }: Button): string {
  const isNamed = ` ${label} `.toLowerCase().includes(` ${text} `.toLowerCase());
  return [!isNamed && text, label, isModified && "unsaved"].filter(Boolean).join(", ");
}

/** A tab cannot contain a button. Delete closes it from the keyboard. */
function closer({ control, label, canClose }: Button): HTMLElement {
  const element = icon("close");
  element.classList.add("closer");
  if (control === null || !canClose) return element;
  element.title = `Close ${label}`;
  bind(element, { control, gesture: "close", canClose });
  return element;
}
