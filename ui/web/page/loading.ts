// What the page shows and does while the editor downloads.

import { describe } from "./errors";
import { requireKey } from "./login";
import { showBanner } from "./notice";

/** How long a download may be silent before the user is told. It is never given up. */
const STALL_MS = 10_000;
const STALLED = "Nothing is arriving. Check the connection, or reload.";
/** A screen reader speaks every change. */
const PERCENT_STEP = 5;

export class Loading {
  private percent = 0;
  private stallTimer = 0;
  private loginFailure = "";
  /** The login does not wait, because the link may expire, and a reload would lose its token. */
  private readonly login = requireKey().catch((error: unknown) => {
    this.loginFailure = describe(error);
    this.show();
  });

  constructor() {
    this.advance(0);
  }

  advance(fraction: number): void {
    this.percent = Math.floor((100 * fraction) / PERCENT_STEP) * PERCENT_STEP;
    this.show();
    clearTimeout(this.stallTimer);
    if (fraction < 1) this.stallTimer = window.setTimeout(this.show, STALL_MS, STALLED);
  }

  /** Resolves when the page may connect. */
  async finish(): Promise<void> {
    clearTimeout(this.stallTimer);
    await this.login;
    showBanner("Connecting…");
  }

  private readonly show = (problem = this.loginFailure) => {
    showBanner(`Loading apex… ${String(this.percent)}%\n${problem}`.trim());
  };
}
