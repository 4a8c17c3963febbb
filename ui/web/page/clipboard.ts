// The system clipboard. Browsers give it away in a paste event, and otherwise only with permission.

import { describe } from "./errors";
import type { Reporter } from "./messages";

/** How long the text of a paste event counts as the clipboard's. */
const FRESH_MS = 1000;

export class Clipboard {
  private pasted: { text: string; at: number } | undefined;
  private copied = "";
  /** The last write, which a read must not overtake. */
  private writing = Promise.resolve();
  /** Whether the browser has refused the last copy. */
  private isUnwritten = false;
  /** What has caused the paste event that may come next. */
  private cause: "ctrl-v" | "mouse" | "other" = "other";

  constructor(private readonly report: Reporter) {
    const blame = (cause: typeof this.cause) => {
      this.cause = cause;
    };
    addEventListener("keydown", (event) => {
      blame(event.ctrlKey && !event.shiftKey && event.key !== "Control" ? "ctrl-v" : "other");
    });
    addEventListener("mousedown", (event) => {
      blame(event.button === 1 ? "mouse" : "other");
    });
    for (const type of ["keyup", "pointerup"]) addEventListener(type, this.retry);
    addEventListener("keyup", () => {
      blame("other");
    });
    addEventListener("paste", this.onPaste);
  }

  write(text: string): void {
    this.copied = text;
    this.pasted = undefined;
    this.isUnwritten = false;
    this.writing = navigator.clipboard.writeText(text).catch(() => {
      this.isUnwritten = true;
    });
  }

  /** Answers the model, which pastes its own last copy if the answer is empty. */
  async read(): Promise<void> {
    const { pasted } = this;
    const isFresh = pasted && performance.now() - pasted.at < FRESH_MS;
    await this.writing;
    const known = this.isUnwritten ? this.copied : isFresh ? pasted.text : undefined;
    const text = known ?? (await navigator.clipboard.readText().catch(() => null));
    this.report({ clipboard: this.normalize(text ?? "") });
    if (text === null && !this.copied) {
      this.report({ failed: "the browser denied access to the clipboard; paste with its own key" });
    }
  }

  /** Safari allows a write only while it handles the user's own event. */
  private readonly retry = () => {
    if (!this.isUnwritten) return;
    this.isUnwritten = false;
    this.writing = navigator.clipboard.writeText(this.copied).catch((error: unknown) => {
      this.report({ failed: `copied within apex only: ${describe(error)}` });
    });
  };

  /** Windows adds carriage returns, even to text that was copied here. */
  private normalize(text: string): string {
    const unix = (it: string) => it.replaceAll("\r\n", "\n");
    return unix(text) === unix(this.copied) ? this.copied : unix(text);
  }

  private readonly onPaste = (event: ClipboardEvent) => {
    event.preventDefault();
    // On Linux, the middle button pastes the primary selection.
    if (this.cause === "mouse") return;
    this.pasted = { text: event.clipboardData?.getData("text/plain") ?? "", at: performance.now() };
    // Ctrl-V has been sent as a key, because a terminal or a keymap may have another use for it.
    if (this.cause === "other") this.report({ action: "paste" });
    this.cause = "other";
  };
}
