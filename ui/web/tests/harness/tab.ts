import type { Page } from "playwright-core";
import { until } from "./wait.ts";

const TEXTS = "#screen > .row, #floating > .box, #status-message, .start, .hints, .hints-bar";

/** One tab that shows apex. Use `page` for the keyboard and the mouse. */
export class Tab {
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  /** Returns the rows of the grid, and the words that only elements have. */
  async text(): Promise<string> {
    const texts = await this.page.locator(TEXTS).allTextContents();
    const values = await this.page
      .locator(".field input")
      .evaluateAll((inputs: HTMLInputElement[]) => inputs.map((input) => input.value));
    return [...texts, ...values].join("\n");
  }

  async waitFor(text: string): Promise<void> {
    await until(JSON.stringify(text), async () => (await this.text()).includes(text));
  }

  async waitUntilGone(text: string): Promise<void> {
    const what = `${JSON.stringify(text)} to disappear`;
    await until(what, async () => !(await this.text()).includes(text));
  }

  async waitForState(state: "connecting" | "online" | "offline" | "ended"): Promise<void> {
    await this.page.waitForSelector(`body[data-state="${state}"]`, { state: "attached" });
  }

  /** Waits for one of the page's own messages, which are not part of the rows. */
  async waitForMessage(text: string): Promise<void> {
    await this.page.locator("#banner, #notice", { hasText: text }).waitFor();
  }

  async type(text: string): Promise<void> {
    await this.page.keyboard.type(text);
  }

  async press(...keys: string[]): Promise<void> {
    for (const key of keys) await this.page.keyboard.press(key);
  }
}
