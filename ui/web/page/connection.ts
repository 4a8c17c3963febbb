// The connection to the gateway. The model decides when to reconnect; this tries sooner when
// the network or the user returns.

import { describe } from "./errors";
import { connect, type Handlers as LinkHandlers, type Link, LoginError, nextLogin } from "./login";
import type { Bytes } from "./messages";
import { showBanner } from "./notice";

/** The interval of the heartbeat, as in `ui/model/src/heartbeat.rs`. */
const PING_MS = 2000;

export interface Handlers {
  onOpen(link: Link): void;
  onBytes(bytes: Bytes): void;
  onLost(reason: string): void;
  /** Called at each beat while a link is open. */
  ping(): void;
}

export class Connection {
  private link: Link | undefined;
  /** Identifies the current attempt, so that the events of earlier ones are ignored. */
  private attempt = 0;
  private timer: number | undefined;
  private needsLogin = false;
  /** Whether the gateway may start a daemon that is not running. */
  private mayStart = true;

  constructor(private readonly handlers: Handlers) {
    setInterval(() => {
      if (this.link) handlers.ping();
    }, PING_MS);
    for (const type of ["online", "focus"]) addEventListener(type, this.hurry);
  }

  /** Closes the link if there is one, and opens another after a delay. */
  open(delayMs: number, mayStart = true): void {
    this.close();
    this.mayStart = mayStart;
    this.timer = window.setTimeout(this.hurry, delayMs);
  }

  send(bytes: Bytes): void {
    this.link?.send(bytes);
  }

  close(): void {
    this.attempt++;
    clearTimeout(this.timer);
    this.link?.close();
    this.link = this.timer = undefined;
  }

  private readonly hurry = () => {
    if (this.timer === undefined) return;
    this.close();
    void this.dial(this.attempt);
  };

  private async dial(attempt: number): Promise<void> {
    const isCurrent = () => attempt === this.attempt;
    try {
      if (this.needsLogin) await nextLogin();
      this.needsLogin = false;
      const handlers: LinkHandlers = {
        onBytes: (bytes) => {
          if (isCurrent()) this.handlers.onBytes(bytes);
        },
        onClose: (reason) => {
          if (isCurrent()) this.lose(reason);
        },
      };
      const link = await connect(handlers, this.mayStart);
      if (!isCurrent()) {
        link.close();
        return;
      }
      this.link = link;
      showBanner("");
      this.handlers.onOpen(link);
    } catch (error) {
      this.needsLogin = error instanceof LoginError && error.isFinal;
      if (this.needsLogin) showBanner(describe(error));
      if (isCurrent()) this.lose(describe(error));
    }
  }

  private lose(reason: string): void {
    this.close();
    this.handlers.onLost(reason);
  }
}
