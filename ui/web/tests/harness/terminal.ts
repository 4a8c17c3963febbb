import { until } from "./wait.ts";

/** A program in a terminal of its own, through a private tmux server. */
export class Terminal {
  readonly #tmux: (...words: string[]) => Promise<string>;

  constructor(tmux: (...words: string[]) => Promise<string>) {
    this.#tmux = tmux;
  }

  text(): Promise<string> {
    return this.#tmux("capture-pane", "-p");
  }

  async waitFor(text: string): Promise<void> {
    const what = `${JSON.stringify(text)} in the terminal`;
    await until(what, async () => (await this.text()).includes(text));
  }

  async type(text: string): Promise<void> {
    await this.#tmux("send-keys", "-l", "--", text);
  }

  /** Presses keys by tmux's names, such as `C-s`. */
  async press(...keys: string[]): Promise<void> {
    await this.#tmux("send-keys", ...keys);
  }
}
