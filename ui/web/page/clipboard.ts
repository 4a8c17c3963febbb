// The system clipboard. Browsers give it away in a paste event, and otherwise only with permission.

import type { Reporter } from "./messages";

const NOT_COPIED = "nothing was copied: the browser refused; allow clipboard access and try again";
const NOT_PASTED = "nothing was pasted: the browser refused; paste with its own key";

export class Clipboard {
  /** The text of the last paste event, or of a copy since then. */
  private latest = "";
  /** The number of the last paste event, until the model has handled its key. */
  private pasteEvent: number | undefined;
  private copied = "";
  /** The last write, which a read must not overtake. */
  private writing = Promise.resolve();
  private readCount = 0;
  /** What has caused the paste event that may come next. */
  private cause: "ctrl-v" | "mouse" | "other" = "other";

  constructor(private readonly report: Reporter) {
    const blame = (cause: typeof this.cause) => {
      this.cause = cause;
    };
    addEventListener("keydown", (event) => {
      blame(event.ctrlKey && !["Control", "Shift"].includes(event.key) ? "ctrl-v" : "other");
    });
    addEventListener("mousedown", (event) => {
      blame(event.button === 1 ? "mouse" : "other");
    });
    addEventListener("keyup", () => {
      blame("other");
    });
    addEventListener("paste", this.onPaste);
  }

  /** A refusal is final: by the time of a retry, the user may have copied something else. */
  write(text: string): void {
    this.writing = this.writeText(text).catch(() => {
      this.report({ failed: NOT_COPIED });
    });
  }

  /** Answers the model, which waits for as long as the browser asks for permission. */
  async read(): Promise<void> {
    const own = ++this.readCount;
    const text = await this.readText().catch(() => null);
    // The user has cancelled this paste, and begun another.
    if (own !== this.readCount) return;
    if (text === null) this.report({ clipboard: "" }, { failed: NOT_PASTED });
    else this.report({ clipboard: this.normalize(text) });
  }

  forgetPasteEvent(serial: number): void {
    if (serial === this.pasteEvent) this.pasteEvent = undefined;
  }

  private async writeText(text: string): Promise<void> {
    await navigator.clipboard.writeText(text);
    this.copied = text;
    // A paste event can overtake the copy before it, which goes through the worker.
    this.latest = text;
  }

  private async readText(): Promise<string> {
    const hasEvent = this.pasteEvent !== undefined;
    await this.writing;
    return hasEvent ? this.latest : navigator.clipboard.readText();
  }

  /** Windows adds carriage returns, even to text that was copied here. */
  private normalize(text: string): string {
    const unix = (it: string) => it.replaceAll("\r\n", "\n");
    return unix(text) === unix(this.copied) ? this.copied : unix(text);
  }

  private readonly onPaste = (event: ClipboardEvent) => {
    event.preventDefault();
    // On Linux, the middle button pastes the primary selection.
    if (this.cause === "mouse") return;
    this.latest = event.clipboardData?.getData("text/plain") ?? "";
    this.pasteEvent = (this.pasteEvent ?? 0) + 1;
    // Ctrl-V has been sent as a key, because a terminal or a keymap may have another use for it.
    if (this.cause === "other") this.report({ action: "paste" });
    this.report({ pasteEvent: this.pasteEvent });
    this.cause = "other";
  };
}
