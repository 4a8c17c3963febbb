// Types and helpers that the views of all parts share.

import { create } from "../dom";
import type { Keyboard } from "../keyboard";
import type { Area, Reporter } from "../messages";
import type { Screen } from "../screen";
import { styleClass } from "../styles";
import type { Span } from "./parts";

export interface Context {
  screen: Screen;
  keyboard: Keyboard;
  report: Reporter;
  /** The part's name, which it keeps from frame to frame. */
  name: string;
}

/** The elements of one part. It is told of each change, until it is removed. */
export interface View<Contents> {
  show(contents: Contents): void;
  remove(): void;
}

const shown = new WeakMap<Element, string>();

/** Returns whether an element has yet to show some contents, and notes that it now does. */
export function isOutdated(element: Element, contents: unknown): boolean {
  const key = JSON.stringify(contents);
  if (shown.get(element) === key) return false;
  shown.set(element, key);
  return true;
}

/** Puts an element over cells. At an edge of the screen, it also gets the rest of the page. */
export function place(element: HTMLElement, area: Area, { contents }: Screen): void {
  const cells = (count: number, size: string) => `calc(${String(count)} * var(--cell-${size}))`;
  const lastRow = contents.rows.length - Number(document.body.classList.contains("has-bars"));
  const below = contents.rows.length - lastRow;
  const [right, bottom] = [area.x + area.width, area.y + area.height];
  element.classList.add("placed");
  element.style.inset = [
    cells(area.y, "height"),
    right >= contents.width ? "0" : `calc(100% - ${cells(right, "width")})`,
    bottom >= lastRow ? cells(below, "height") : `calc(100% - ${cells(bottom, "height")})`,
    cells(area.x, "width"),
  ].join(" ");
}

export function icon(name: string): HTMLElement {
  const element = create("i", "", `codicon codicon-${name}`);
  element.ariaHidden = "true";
  return element;
}

/** Shows a key beside a label, without becoming part of it. */
export function keyCap(key: string): HTMLElement {
  const element = Object.assign(create("kbd"), { ariaHidden: "true" });
  element.dataset["key"] = key;
  return element;
}

export function styled(spans: Span[]): HTMLElement[] {
  return spans.map(([text, style]) => create("span", text, styleClass(style)));
}

export function textOf(spans: Span[]): string {
  return spans.map(([text]) => text).join("");
}

export function add<Tag extends keyof HTMLElementTagNameMap>(
  parent: Element,
  tag: Tag,
  className: string,
): HTMLElementTagNameMap[Tag] {
  return parent.appendChild(create(tag, "", className));
}
