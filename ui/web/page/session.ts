// The life of this UI: it joins the worker to the connection, and decides how the page ends.

import { Connection } from "./connection";
import { describe } from "./errors";
import { Jobs } from "./jobs";
import { Loading } from "./loading";
import { type Link, logOut } from "./login";
import type { Ended, FromWorker, Input, Report, Reporter, SpoolNames, ToWorker } from "./messages";
import { hasDownloads, offerDownload, offerForeignSpool, showBanner, showEnding } from "./notice";
import { chooseSession, spoolNames, startOf } from "./tab";

/** The delay between attempts at the first connection. The model times the later ones. */
const RETRY_MS = 1000;
/** How long the user must pause before an outdated page reloads, since keys would be lost. */
const PAUSE_MS = 2000;
/** The reports that describe the page. The next session needs the last of each too. */
const CONDITIONS = ["resize", "background", "foreground"];

/** The messages about the screen and the desktop. */
export type Presented = FromWorker & {
  type:
    | "frame"
    | "embeds"
    | "media"
    | "browser"
    | "ring"
    | "title"
    | "trackMotion"
    | "copy"
    | "askClipboard"
    | "pasteEventOver"
    | "openUrl";
};

type State = "connecting" | "online" | "offline" | "ended";

export class Session {
  private readonly worker = new Worker("worker.js");
  private readonly jobs = new Jobs();
  private readonly loading = new Loading();
  private readonly connection: Connection;
  private state: State = "connecting";
  /** Whether the daemon has confirmed all of the user's work. */
  private isSettled = false;
  /** Whether the gateway serves another version of this page. */
  private isStale = false;
  private reloadTimer = 0;
  private isModelAtRisk = false;
  /** Whether the first attempt to connect has failed. Keys then have no target. */
  private hasFailed = false;
  private isLoggingOut = false;
  private spool: SpoolNames | undefined;
  private readonly conditions = new Map<string, Report>();

  /** `onSwitch` removes what belongs to a session that the user has left. */
  constructor(
    private readonly present: (message: Presented) => void,
    private readonly onSwitch: () => void,
  ) {
    this.worker.onmessage = ({ data }: MessageEvent<FromWorker>) => {
      this.receive(data);
    };
    this.worker.onerror = () => {
      this.failToLoad("its script failed");
    };
    this.connection = new Connection({
      onOpen: this.onOpen,
      onLost: this.onLost,
      onBytes: (bytes) => {
        this.post({ type: "received", bytes }, [bytes.buffer]);
      },
      ping: () => {
        this.send("ping");
      },
    });
  }

  readonly report: Reporter = (...reports) => {
    if (reports.some(isUserInput)) {
      if (this.state === "connecting" && this.hasFailed) return;
      this.planReload();
    }
    for (const report of reports) {
      const kind = CONDITIONS.find((name) => typeof report === "object" && name in report);
      if (kind !== undefined) this.conditions.set(kind, report);
    }
    const left = reports.filter((report) => !this.jobs.intercept(report));
    this.post({ type: "inputs", inputs: left.map((report) => ({ report })) });
  };

  /** Returns whether closing the page now could lose something, such as private text. */
  get isAtRisk(): boolean {
    return this.state === "ended" ? hasDownloads() : this.isModelAtRisk;
  }

  get isOpen(): boolean {
    return this.state === "online";
  }

  /** Leaves the session and then ends the login. Returns false if edits would be left behind. */
  logOut(): boolean {
    this.isLoggingOut = this.isSettled;
    if (this.isLoggingOut) this.report("quit");
    return this.isLoggingOut;
  }

  private readonly onOpen = (link: Link) => {
    this.isStale = link.isStale;
    if (this.state === "connecting") {
      if (link.isStale) {
        location.reload();
        return;
      }
      const job = this.jobs.memory;
      this.spool ??= spoolNames(link);
      this.post({ type: "start", start: startOf(link), spool: this.spool, job });
    }
    this.enter("online");
    this.send("connected");
  };

  private readonly onLost = (reason: string) => {
    if (this.state === "connecting") {
      this.hasFailed = true;
      showBanner(reason);
      this.connection.open(RETRY_MS);
    } else {
      this.enter("offline");
      this.send({ lost: reason });
    }
  };

  private receive(message: FromWorker): void {
    switch (message.type) {
      case "loading":
        this.loading.advance(message.fraction);
        break;
      case "loaded":
        // The daemon would close a connection that had to wait for the download.
        void this.loading.finish().then(() => {
          this.connection.open(0);
        });
        break;
      case "loadFailed":
        this.failToLoad(message.reason);
        break;
      case "send":
        this.connection.send(message.bytes);
        break;
      case "reconnect":
        this.enter("offline");
        this.connection.open(message.delayMs, message.mayStart);
        break;
      case "busy":
        this.jobs.setBusy(message.isBusy);
        break;
      case "settled":
        this.isSettled = message.isSettled;
        document.body.toggleAttribute("data-settled", this.isSettled);
        this.planReload();
        break;
      case "atRisk":
        this.isModelAtRisk = message.isAtRisk;
        break;
      case "rescue":
        offerDownload(message.name, message.bytes);
        break;
      case "foreignSpool":
        offerForeignSpool(message.path, message.bytes);
        break;
      case "ended":
        this.onEnded(message);
        break;
      case "crashed":
        this.end(
          "apex has crashed",
          "This is a bug, or the browser has run out of memory. The session is unharmed. " +
            "After a reload, edits that it had not received appear in +Recovered.\n\n" +
            message.reason,
        );
        break;
      default:
        this.present(message);
    }
  }

  /** An outdated page delivers its edits before the new one replaces it. */
  private planReload(): void {
    clearTimeout(this.reloadTimer);
    if (!this.isStale || !this.isSettled) return;
    this.reloadTimer = window.setTimeout(this.report, PAUSE_MS, "quit");
  }

  private onEnded({ message, isError, nextSession }: Ended): void {
    if (nextSession !== null) chooseSession(nextSession);
    if (this.isLoggingOut) {
      void this.endLogin(message);
    } else if (isError) {
      this.end("apex has stopped", message);
    } else if (this.isStale) {
      this.stop();
      location.reload();
    } else if (nextSession === null) {
      this.end("You have left the session", message || "It keeps running, with all its windows.");
    } else {
      this.beginSwitch();
    }
  }

  private async endLogin(message: string): Promise<void> {
    this.stop();
    try {
      await logOut();
      showEnding("You have logged out", message || "The session keeps running.");
    } catch (error) {
      const advice = "Reload and try again, or run `apex web revoke`.";
      showEnding("You are still logged in", `Cannot log out: ${describe(error)}.\n${advice}`);
    }
  }

  /** The worker stays, and holds the user's keys for the next session. */
  private beginSwitch(): void {
    this.hasFailed = false;
    this.enter("connecting");
    this.onSwitch();
    this.report(...this.conditions.values());
    this.connection.open(0);
  }

  private failToLoad(reason: string): void {
    const advice = "Check the connection, and that `apex web` is running.";
    this.end("apex cannot start", `The editor did not load: ${reason}.\n${advice}`);
  }

  private end(heading: string, message: string): void {
    this.stop();
    showEnding(heading, message);
  }

  /** Ending the worker releases its spool to the next page. */
  private stop(): void {
    this.enter("ended");
    this.jobs.setBusy(false);
    this.connection.close();
    this.worker.onmessage = null;
    this.worker.terminate();
  }

  private enter(state: State): void {
    document.body.dataset["state"] = this.state = state;
  }

  private send(input: Input): void {
    this.post({ type: "inputs", inputs: [input] });
  }

  private post(message: ToWorker, transfer: Transferable[] = []): void {
    this.worker.postMessage(message, transfer);
  }
}

function isUserInput(report: Report): boolean {
  if (typeof report !== "object") return false;
  if ("browser" in report) return !("scrolled" in report.browser);
  return ["key", "cmdKey", "paste", "action", "mouse"].some((kind) => kind in report);
}
