// The messages between the page, the worker and the module. The module's side of them is in
// ui/web/src/{input,output,frame}.rs.

import type { Button, Gesture as ControlGesture, Part, Token } from "./controls/parts";

export type Bytes = Uint8Array<ArrayBuffer>;
export type Rgb = [red: number, green: number, blue: number];

export interface Modifiers {
  ctrl: boolean;
  alt: boolean;
  shift: boolean;
}

export const NO_MODIFIERS: Modifiers = { ctrl: false, alt: false, shift: false };

export type Gesture = { down: number } | { up: number } | "drag" | "move" | { wheel: number };

export type Key = [name: string, held: Modifiers];

export type BrowserEvent =
  | { pressed: [control: Token, gesture: ControlGesture] }
  | { composing: string }
  | { scrolled: [list: string, first: number, count: number] }
  | { dropped: [x: number, y: number, control: Token | null, serial: number] }
  | { followed: [window: string, url: string] };

/** An event for the model. */
export type Report =
  | { key: Key }
  | { cmdKey: Key }
  | { paste: string }
  | { action: string }
  | { mouse: [x: number, y: number, gesture: Gesture, held: Modifiers] }
  | { sideWheel: [x: number, y: number, columns: number] }
  | { resize: [width: number, height: number] }
  | { browser: BrowserEvent }
  | { foreground: boolean }
  | { background: Rgb }
  | { clipboard: string }
  | { pasteEvent: number }
  | { failed: string }
  | { spoolFailed: [reason: string, isFull: boolean] }
  | "rest"
  | "due"
  | "quit";

/** Passes events to the model, which paints once for all of them. */
export type Reporter = (...reports: Report[]) => void;

export interface Start {
  session: string;
  name: string;
  directory: string | null;
  keys: string;
  keysPath: string | null;
  keyNote: string;
  snippets: [name: string, contents: string][];
  complaint: string | null;
  seed: number;
  snapshotLenMax: number;
}

export type Input =
  | { orphan: string }
  | { claimed: string[] }
  | { start: Start }
  | "connected"
  | "received"
  | "ping"
  | { lost: string }
  | { report: Report };

export type ToWorker =
  | { type: "start"; start: Start; spool: SpoolNames; job: Int32Array }
  | { type: "inputs"; inputs: Input[] }
  | { type: "received"; bytes: Bytes };

export interface SpoolNames {
  own: string;
  /** The spool of the page that was in this tab before. */
  previous: string | null;
  /** Whether this page may take over the spools that no page owns. */
  recovers: boolean;
}

/** The slots of the memory through which the page reaches a worker that is running a job. */
export const JOB = { isCancelled: 0, percent: 1, count: 2 } as const;

export interface Area {
  x: number;
  y: number;
  width: number;
  height: number;
}

/** The body of a visible window. */
export interface Region {
  window: string;
  label: string;
  /** Includes the gutter. */
  body: Area;
  text: Area;
  isFocused: boolean;
  isTerminal: boolean;
  isPanel: boolean;
}

export interface Style {
  foreground: Rgb | null;
  background: Rgb | null;
  underline: Rgb | null;
  attributes: string[];
  names: string[];
  isSelected: boolean;
}

/** A series has characters of equal width, each one UTF-16 unit. Any other run is one grapheme. */
export type Run = [text: string, cells: number, style: number, isSeries: boolean];

/** The difference from the previous frame. */
export interface Frame {
  type: "frame";
  width: number;
  height: number;
  isFresh: boolean;
  styles: Style[];
  rows: [y: number, runs: Run[]][];
  /** The parts that are new or have changed, and the names of all. */
  parts: [name: string, part: Part][];
  order: string[];
  cursor: [x: number, y: number] | null;
  cursorShape: number;
  regions: Region[];
  status: string;
  font: [families: string | null, size: string | null];
}

/** The place of a window's picture or preview, in cells. */
export interface Embed {
  window: string;
  area: Area;
  sourceLine: number | null;
}

/** An instruction for building a block of a preview. */
export type Step =
  | Opening
  | { text: string }
  | { attribute: [name: string, value: string] }
  | { checkbox: boolean }
  | "close";
export type Opening =
  | { open: [tag: string, className: string] }
  | { list: number }
  | { link: string }
  | { picture: string };

/** The difference between two versions of a preview's blocks. */
export interface Splice {
  start: number;
  removed: number;
  added: Step[][];
  /** The first source line of every block. */
  lines: number[];
}

export interface MediaChange {
  type: "media";
  window: string;
  change:
    | { picture: string }
    | { markdown: Splice }
    | { linkedPicture: [url: string, type: string] }
    | { message: string | null };
  bytes: Bytes;
}

/** A path, and the rows of a panel that lead down from it. */
export interface FilePlace {
  path: string;
  rows: string[];
}

export type BrowserEffect =
  | { menu: [groups: Button[][], isAtPointer: boolean] }
  | { upload: [place: FilePlace, drop: number | null] }
  | { download: FilePlace }
  | "share"
  | "logOut";

export interface Ended {
  type: "ended";
  message: string;
  isError: boolean;
  nextSession: string | null;
}

/** The module's outputs that the worker passes on. */
type Forwarded =
  | Frame
  | Ended
  | MediaChange
  | { type: "embeds"; embeds: Embed[] }
  | { type: "browser"; effect: BrowserEffect }
  | { type: "ring" }
  | { type: "title"; title: string | null }
  | { type: "trackMotion"; isWanted: boolean }
  | { type: "send"; bytes: Bytes }
  | { type: "reconnect"; delayMs: number; mayStart: boolean }
  | { type: "copy"; text: string }
  | { type: "askClipboard" }
  | { type: "pasteEventOver"; serial: number }
  | { type: "openUrl"; url: string }
  | { type: "foreignSpool"; path: string; bytes: Bytes }
  | { type: "rescue"; name: string; bytes: Bytes };

export interface Wait {
  type: "wait";
  delayMs: number | null;
  hasIdleWork: boolean;
  isSettled: boolean;
  isAtRisk: boolean;
}

export type Output =
  | Forwarded
  | Wait
  | { type: "appendSpool"; bytes: Bytes }
  | { type: "clearSpool" }
  | { type: "claimOrphans"; paths: string[] }
  | { type: "removeOrphans" }
  | { type: "jobStarts" };

export type FromWorker =
  | Forwarded
  | { type: "loading"; fraction: number }
  | { type: "loaded" }
  | { type: "loadFailed"; reason: string }
  | { type: "busy"; isBusy: boolean }
  | { type: "settled"; isSettled: boolean }
  | { type: "atRisk"; isAtRisk: boolean }
  | { type: "crashed"; reason: string };
