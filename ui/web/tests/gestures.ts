// Finds text on the screen and acts on it, as a user does.

import type { Locator, Page } from "playwright-core";
import { type Tab, until } from "./harness.ts";

export interface Position {
  x: number;
  y: number;
}

/** Returns the left edge of the first occurrence of a text, which must have one style. */
export function find(tab: Tab, text: string): Promise<Position> {
  return until(JSON.stringify(text), () =>
    tab.page.evaluate((text) => {
      // The rows of a list cover its cells.
      const runs = [".entry span", "#screen span"].flatMap((it) => [
        ...document.querySelectorAll(it),
      ]);
      const has = (run: Element) => run.childElementCount === 0 && run.textContent.includes(text);
      const node = runs.find(has)?.firstChild;
      if (!node) return null;
      const [range, start] = [new Range(), node.textContent?.indexOf(text) ?? 0];
      range.setStart(node, start);
      range.setEnd(node, start + 1);
      const { left, top, height } = range.getBoundingClientRect();
      return { x: left + 1, y: top + height / 2 };
    }, text),
  );
}

export async function pointAt(tab: Tab, text: string): Promise<void> {
  const { x, y } = await find(tab, text);
  await tab.page.mouse.move(x, y);
}

/** Returns the topmost button with a name. */
export function button(within: Page | Locator, name: string): Locator {
  return within.getByRole("button", { name, exact: true }).last();
}

/** Runs a command from the command line. */
export async function command(tab: Tab, line: string): Promise<void> {
  await tab.press("F8");
  await tab.page.keyboard.insertText(line);
  await tab.press("Enter");
}

/** Waits until the daemon has confirmed everything that the page has done. */
export async function settle(tab: Tab): Promise<void> {
  await tab.page.waitForSelector("body[data-settled]", { state: "attached" });
}

export async function rightClick(tab: Tab, text: string): Promise<void> {
  const { x, y } = await find(tab, text);
  await tab.page.mouse.click(x, y, { button: "right" });
  await tab.page.getByRole("menu").waitFor();
}

export async function choose(tab: Tab, name: string): Promise<void> {
  await tab.page.getByRole("menuitem", { name, exact: true }).click();
}

/** Drags files from the desktop to a text. */
export async function drop(tab: Tab, text: string, ...files: string[]): Promise<void> {
  const device = await tab.page.context().newCDPSession(tab.page);
  const event = { ...(await find(tab, text)), data: { items: [], files, dragOperationsMask: 1 } };
  for (const type of ["dragEnter", "dragOver", "drop"] as const) {
    await device.send("Input.dispatchDragEvent", { type, ...event });
  }
}
