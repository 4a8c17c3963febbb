// The keys of toolbars, tabs and menus, for those who move the browser's own focus to them.
// Any other key returns to the editor, and has its usual effect there.

import type { Keyboard } from "../keyboard";
import type { Reporter } from "../messages";
import { pressed, targetAt } from "./presses";

const ROWS = "[role=toolbar], [role=tablist], [role=menu], [role=listbox], .buttons";
const ITEMS = ".control[tabindex]";
const MODIFIERS = ["Alt", "Control", "Meta", "Shift"];

export function watchFocus(keyboard: Keyboard, report: Reporter): void {
  const onShortcut = (event: KeyboardEvent) => {
    if (event.key !== "F6" || !event.ctrlKey || !event.shiftKey) return;
    event.preventDefault();
    event.stopPropagation();
    const entries = document.querySelectorAll<HTMLElement>(`${ITEMS}[tabindex="0"]`);
    if (event.target === keyboard.input) Array.from(entries).find(isVisible)?.focus();
    else keyboard.focus();
  };
  addEventListener("keydown", onShortcut, { capture: true });
  addEventListener("keydown", (event) => {
    const { target } = event;
    if (!(target instanceof HTMLElement) || MODIFIERS.includes(event.key)) return;
    if (keyboard.isSource(target)) return;
    // The body gets the focus of a control that is removed.
    if (target !== document.body && !target.closest(".controls")) return;
    if (document.querySelector("dialog[open]") || isForBrowser(event, target)) return;
    if (event.key === "Escape" && target !== document.body) keyboard.focus();
    else if (handleKey(event.key, target, report)) event.preventDefault();
    else keyboard.adopt(event);
  });
}

function isVisible(element: HTMLElement): boolean {
  return element.offsetParent !== null;
}

/** Returns whether a key moves the focus, presses a button, or scrolls or copies some words. */
function isForBrowser(event: KeyboardEvent, target: HTMLElement): boolean {
  const { key, ctrlKey, metaKey } = event;
  if (target === document.body) return false;
  if (target.matches("button") && (key === "Enter" || key === " ")) return true;
  const isCopy = (ctrlKey || metaKey) && key === "c";
  const isReading = isCopy || /^(Arrow|Page)/.test(key);
  return key === "Tab" || (isReading && target.matches(".words, .excerpt"));
}

/** Returns whether the key was used. */
function handleKey(key: string, item: HTMLElement, report: Reporter): boolean {
  const target = item.matches(ITEMS) ? targetAt(item) : undefined;
  if (!target) return false;
  const items = Array.from(item.closest(ROWS)?.querySelectorAll<HTMLElement>(ITEMS) ?? []);
  const index = items.indexOf(item);
  const next = (index + 1) % items.length;
  const moves: Partial<Record<string, number>> = {
    ArrowDown: next,
    ArrowRight: next,
    ArrowLeft: index - 1,
    ArrowUp: index - 1,
    Home: 0,
    End: -1,
  };
  const move = moves[key];
  if (move !== undefined) items.at(move)?.focus();
  else if (key === "Enter" || key === " ") item.click();
  else if (key === "Delete" && target.canClose) report(pressed(target.control, "close"));
  else return false;
  return true;
}
