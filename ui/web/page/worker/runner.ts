// Gives the module its inputs and carries out its outputs, or passes them to the page.

import { describe } from "../errors";
import { type FromWorker, type Input, JOB, type Report, type Wait } from "../messages";
import type { Module } from "./module";
import type { Spool } from "./spool";

export function post(message: FromWorker): void {
  postMessage(message, "bytes" in message ? [message.bytes.buffer] : []);
}

export class Runner {
  private timers: number[] = [];
  private isSettled = false;
  private isAtRisk = false;
  private hasEnded = false;
  private hasWarned = false;
  /** Queues a task behind the messages that have already arrived, without a timer's delay. */
  private readonly later = new MessageChannel();
  private isBusy = false;
  private isDrainQueued = false;

  /** `spool` is the reason if there is none. */
  constructor(
    private readonly module: Module,
    private readonly spool: Spool | string,
    private readonly job: Int32Array,
  ) {
    this.later.port1.onmessage = () => {
      this.isDrainQueued = false;
      this.run([]);
    };
  }

  /** Handles inputs and paints at once. */
  run(inputs: Input[]): void {
    this.guard(() => {
      for (const input of inputs) {
        if (!this.module.handle(input)) this.drain();
      }
      this.drain();
    });
  }

  /** Handles bytes from the daemon. One frame shows all that are already waiting. */
  receive(bytes: Uint8Array): void {
    this.guard(() => {
      if (!this.module.handle("received", bytes)) {
        this.drain();
      } else if (!this.isDrainQueued) {
        this.isDrainQueued = true;
        this.later.port2.postMessage(null);
      }
    });
  }

  /** After a trap, the module's state cannot be trusted, so it is never called again. */
  private guard(work: () => void): void {
    if (this.hasEnded) return;
    try {
      work();
    } catch (error) {
      this.hasEnded = true;
      post({ type: "crashed", reason: describe(error) });
    }
  }

  /** Tells the page that the module may not answer for a while. */
  beginJob(): void {
    if (this.isBusy) return;
    this.isBusy = true;
    this.job.fill(0, 0, JOB.count);
    post({ type: "busy", isBusy: true });
  }

  private drain(): void {
    for (;;) {
      const output = this.module.next();
      switch (output.type) {
        case "wait":
          if (this.isBusy) post({ type: "busy", isBusy: false });
          this.isBusy = false;
          this.wait(output);
          return;
        case "jobStarts":
          this.beginJob();
          break;
        case "appendSpool":
          this.store(output.bytes);
          break;
        case "clearSpool":
          this.store(null);
          break;
        case "claimOrphans":
          void this.claimOrphans(output.paths);
          break;
        case "removeOrphans":
          this.removeOrphans();
          break;
        default:
          post(output);
      }
    }
  }

  private wait({ delayMs, hasIdleWork, isSettled, isAtRisk }: Wait): void {
    const schedule = (report: Report, ms: number) =>
      setTimeout(() => {
        this.run([{ report }]);
      }, ms);
    this.timers.splice(0).forEach((timer) => {
      clearTimeout(timer);
    });
    if (delayMs !== null) this.timers.push(schedule("due", delayMs));
    if (hasIdleWork) this.timers.push(schedule("rest", 0));
    if (isSettled !== this.isSettled) post({ type: "settled", isSettled });
    this.isSettled = isSettled;
    if (isAtRisk !== this.isAtRisk) post({ type: "atRisk", isAtRisk });
    this.isAtRisk = isAtRisk;
  }

  /** Appends to the spool, or clears it. */
  private store(bytes: Uint8Array<ArrayBuffer> | null): void {
    // That will not change, so one warning is enough.
    if (this.hasWarned && typeof this.spool === "string") return;
    try {
      if (typeof this.spool === "string") throw new Error(this.spool);
      if (bytes) this.spool.append(bytes);
      else this.spool.clear();
    } catch (error) {
      this.hasWarned = true;
      const isFull = error instanceof DOMException && error.name === "QuotaExceededError";
      this.module.handle({ report: { spoolFailed: [`this browser: ${describe(error)}`, isFull] } });
    }
  }

  private async claimOrphans(paths: string[]): Promise<void> {
    const claimed = typeof this.spool === "string" ? [] : await this.spool.claimOrphans(paths);
    this.run([{ claimed }]);
  }

  private removeOrphans(): void {
    if (typeof this.spool === "string") return;
    this.spool.removeOrphans().catch((error: unknown) => {
      const failed = `cannot remove recovered edits, so they will appear again: ${describe(error)}`;
      this.run([{ report: { failed } }]);
    });
  }
}
