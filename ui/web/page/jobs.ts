// Shows and cancels a long command. The worker reads no messages while it runs one, so the two
// share a little memory.

import { JOB, type Report } from "./messages";
import { showBanner } from "./notice";

/** The delay before the progress appears, and its interval. */
const PROGRESS_MS = 200;

/** Some browsers share no memory even with an isolated page. A command then runs to its end. */
const IS_SHARED = crossOriginIsolated && "SharedArrayBuffer" in globalThis;

export class Jobs {
  readonly memory = IS_SHARED
    ? new Int32Array(new SharedArrayBuffer(JOB.count * Int32Array.BYTES_PER_ELEMENT))
    : new Int32Array(JOB.count);
  private timer = 0;
  private isShown = false;

  setBusy(isBusy: boolean): void {
    clearInterval(this.timer);
    if (this.isShown) showBanner("");
    this.isShown = false;
    if (isBusy) this.timer = window.setInterval(this.show, PROGRESS_MS);
  }

  /** Returns whether an event was used to cancel the command. */
  intercept(report: Report): boolean {
    if (!this.isShown || !IS_SHARED) return false;
    if (typeof report !== "object" || !("key" in report)) return false;
    const [name, { ctrl }] = report.key;
    const cancels = name === "Esc" || (name === "c" && ctrl);
    if (cancels) Atomics.store(this.memory, JOB.isCancelled, 1);
    return cancels;
  }

  private readonly show = () => {
    this.isShown = true;
    const percent = Atomics.load(this.memory, JOB.percent);
    const progress = percent > 0 ? `: ${String(percent)}%` : "";
    showBanner(`Running the command${progress}${IS_SHARED ? " (Esc cancels)" : ""}`);
  };
}
