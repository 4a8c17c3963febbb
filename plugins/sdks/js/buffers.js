// Buffers and windows as objects, with positions as plain numbers.
import * as decorations from "apex:tool/decorations@1.6.0";
import * as drawing from "apex:tool/drawing@1.6.0";
import * as editor from "apex:tool/editor@1.6.0";
import * as overlays from "apex:tool/overlays@1.6.0";
import * as positions from "apex:tool/positions@1.6.0";
import * as project from "apex:tool/project@1.6.0";
import * as proposals from "apex:tool/proposals@1.6.0";
import * as repository from "apex:tool/repository@1.6.0";
import * as session from "apex:tool/session@1.6.0";
import * as viewports from "apex:tool/viewports@1.6.0";

import { basisOf, noteReplaced, noteSeen } from "./basis.js";
import { Code, fail, refusal } from "./errors.js";
import { checkFields, explainMissing } from "./names.js";
import { decided, finished, propose } from "./requests.js";
import { currentTask } from "./tasks.js";
import { Snapshot, difference } from "./text.js";
import { groupOf, track } from "./tracking.js";

/** @import * as apex from "apex" */
/** @import { Span } from "apex:tool/types@1.6.0" */

/** This many code points never exceed the 1 MiB that one read returns. */
const READ_LENGTH = 1n << 18n;
const Mark = { modified: 1n, scratch: 2n, directory: 4n, readOnly: 8n };
/** The kinds of decoration, in the order of their numbers. */
const KINDS = [
  ...["style", "sign", "end-of-line", "hint", "information", "warning", "error"],
  ...["inline", "line-above", "line-below", "foldable", "folded", "row"],
  ...["cover", "label", "conceal", "ghost", "pinned"],
];

/** @type {Map<bigint, Buffer>} */
const known = new Map();

/**
 * Returns the one object for a buffer, so that tools can use it as a key.
 * @param {bigint} id
 */
export function bufferOf(id) {
  const buffer = known.get(id) ?? new Buffer(id);
  known.set(id, buffer);
  return buffer;
}

/** @param {bigint} id */
export function forgetBuffer(id) {
  known.delete(id);
}

/** @param {apex.Range} range */
export function spanOf({ start, end }) {
  if (!Number.isInteger(start) || !Number.isInteger(end) || start < 0 || end < start) {
    throw new RangeError(`{start: ${start}, end: ${end}} is not a range`);
  }
  return { q0: BigInt(start), q1: BigInt(end) };
}

/**
 * @param {Span} span
 * @param {number} [version]
 */
export function rangeOf({ q0, q1 }, version) {
  return { start: Number(q0), end: Number(q1), version };
}

/**
 * Returns the version that ranges refer to. apex moves them through any later edits.
 * @param {apex.Buffer} buffer
 * @param {apex.Range[]} ranges
 * @param {"edit" | "selection" | "drawing"} use decides what a doubt about that version leads to
 */
export function baseOf(buffer, ranges, use) {
  const given = ranges.find((range) => range.version !== undefined)?.version;
  if (ranges.some((range) => (range.version ?? given) !== given)) {
    throw new RangeError("the ranges are from different versions of the buffer");
  }

  const basis = basisOf(buffer.id);
  if (given !== undefined || !basis) return given ?? buffer.version;
  if (use === "drawing") return basis.newest;
  const readAll = () => textOf(buffer.id);
  return use === "edit" ? basis.forEdit(ranges, readAll) : basis.forSelection(ranges, readAll);
}

/**
 * Returns a range as it is in the current text, for the calls that take no version.
 * @param {apex.Buffer} buffer
 * @param {apex.Range} range
 * @returns {apex.Range}
 */
function inCurrentText(buffer, range) {
  const basis = basisOf(buffer.id);
  if (range.version === undefined && !basis) return range;
  const version = baseOf(buffer, [range], "selection");
  if (version === buffer.version) return range;

  const { start, end } = range;
  const moved = basis?.move({ start, end, version }, buffer.version, () => textOf(buffer.id));
  if (moved) return moved;
  if (basis) basis.isSpent = true;
  throw outdated();
}

function outdated() {
  const message = "the buffer has changed since this range was made; read it before an await";
  return refusal({ code: Code.stale, message, retry: false });
}

/**
 * Reads text that the tool is not given.
 * @param {bigint} id
 * @param {Span} span
 */
function textOf(id, { q0: start, q1: end } = { q0: 0n, q1: session.buffer(id).length }) {
  const pieces = [];
  for (let q0 = start; q0 < end; q0 += READ_LENGTH) {
    const q1 = end - q0 > READ_LENGTH ? q0 + READ_LENGTH : end;
    pieces.push(session.read(id, { q0, q1 }));
  }
  return pieces.join("");
}

/** @implements {apex.Buffer} */
export class Buffer {
  /** @param {bigint} id */
  constructor(id) {
    this.id = id;
  }

  /** A task works from the version that it sees first. Output is replaced whatever it holds. */
  #info() {
    const info = session.buffer(this.id);
    const { versions } = currentTask();
    const isOutput = (info.marks & Mark.scratch) !== 0n;
    if (!isOutput && !versions.has(this.id)) versions.set(this.id, Number(info.version));
    return info;
  }

  /** Notes that the task is given positions or text of the current version. */
  #see() {
    const info = this.#info();
    const version = Number(info.version);
    const length = Number(info.length);
    return { version, length, basis: noteSeen(this.id, version, length) };
  }

  get name() {
    return this.#info().name;
  }

  get directory() {
    return this.#info().directory;
  }

  get version() {
    return Number(this.#info().version);
  }

  get length() {
    return this.#see().length;
  }

  get lineCount() {
    return Number(this.#info().lines);
  }

  get isModified() {
    return (this.#info().marks & Mark.modified) !== 0n;
  }

  get isReadOnly() {
    return (this.#info().marks & Mark.readOnly) !== 0n;
  }

  get isFile() {
    const { name, marks } = this.#info();
    return name.startsWith("/") && (marks & (Mark.scratch | Mark.directory)) === 0n;
  }

  get language() {
    return this.settings().language;
  }

  get root() {
    return this.settings()["project.root"];
  }

  /** @returns {Record<string, string | undefined>} */
  settings() {
    return Object.fromEntries(project.bufferSettings(this.id));
  }

  watchRepository() {
    repository.watch(this.id);
  }

  /** @param {apex.Range} [range] */
  read(range) {
    const text = this.#slice(range);
    if (!range || range.end - range.start === this.length) {
      currentTask().versions.set(this.id, this.version);
      currentTask().lastRead = { id: this.id, text };
    }
    return text;
  }

  /** @param {apex.Range} [range] */
  #slice(range) {
    if (range?.version !== undefined && range.version !== this.version) throw outdated();
    const text = textOf(this.id, range && spanOf(range));

    const { version, length, basis } = this.#see();
    if (!range || range.end - range.start === length) basis.keep(version, text);
    return text;
  }

  /**
   * Moves plain offsets to the current text before they become a range of its version. A range from
   * the start of the buffer is more likely a constant than a result.
   * @template {apex.Range | undefined} R
   * @param {R} range
   * @returns {R | apex.Range}
   */
  #caughtUp(range) {
    const isPlain = range && range.version === undefined && range.start > 0;
    const isBehind = isPlain && basisOf(this.id)?.newest !== this.version;
    return isBehind ? inCurrentText(this, range) : range;
  }

  /** @param {apex.Range} [range] */
  snapshot(range) {
    const at = this.#caughtUp(range);
    return new Snapshot(this.read(at), at?.start ?? 0, this.version);
  }

  /**
   * @param {RegExp} pattern
   * @param {apex.Range} [range]
   */
  matches(pattern, range) {
    const at = this.#caughtUp(range);
    return new Snapshot(this.#slice(at), at?.start ?? 0, this.version).matches(pattern);
  }

  /** @param {number} number */
  line(number) {
    const start = positions.fromLineColumn(this.id, { line: BigInt(number), column: 0n }, 0);
    const [line = ""] = session.lines(this.id, BigInt(number), 1n);
    const snapshot = new Snapshot(line.replace(/\r?\n$/, ""), Number(start), this.#see().version);
    return Object.assign(snapshot, { number });
  }

  /** @param {number} position */
  lineAt(position) {
    const { start } = this.#caughtUp({ start: position, end: position });
    return this.line(Number(positions.toLineColumn(this.id, BigInt(start), 0).line));
  }

  /**
   * @param {apex.Range} range
   * @returns {apex.TrackedRange}
   */
  track(range) {
    return track(this, range.version === undefined ? inCurrentText(this, range) : range);
  }

  visible() {
    const own = viewports.visible().filter(({ buffer }) => buffer === this.id);
    return own.map(({ at }) => rangeOf(at, this.#see().version));
  }

  /**
   * @param {apex.Edit[]} edits
   * @param {apex.EditOptions} options
   */
  async edit(edits, options = {}) {
    checkFields("the options of edit", options, ["joins"]);
    const { joins } = options;
    // An edit without effect would still mark the buffer as modified.
    const effective = edits.filter(({ start, end, text }) => start !== end || text !== "");
    if (effective.length === 0) return;
    const sorted = effective.toSorted((a, b) => a.start - b.start || a.end - b.end);
    const splices = sorted.map((edit) => ({ at: spanOf(edit), text: edit.text }));
    const base = baseOf(this, edits, "edit");

    // Even after a refusal, the task's next read is for its next attempt.
    const basis = basisOf(this.id);
    const edit = { buffer: this.id, base: BigInt(base), splices };
    try {
      const proposal = joins
        ? proposals.react(groupOf(joins), edit)
        : proposals.propose([{ tag: "edit", val: edit }]);
      const version = await this.#landed(proposal);
      basis?.noteEdit(base, sorted, version);
    } finally {
      if (basis) basis.isSpent = true;
    }
  }

  /**
   * Waits for one edit and returns its version. The task then works from that, unless another
   * edit came between.
   * @param {bigint} proposal
   */
  async #landed(proposal) {
    const task = currentTask();
    const [landed] = await decided(proposal);
    const version = Number(landed.version);
    if (task.versions.get(this.id) === version - 1) task.versions.set(this.id, version);
    if (task.lastRead?.id === this.id) task.lastRead = undefined;
    return version;
  }

  /**
   * @param {apex.Range} range
   * @param {string} text
   */
  replace({ start, end, version }, text) {
    return this.edit([{ start, end, version, text }]);
  }

  /**
   * @param {string} text
   * @param {number} [version]
   */
  async setText(text, version) {
    const { versions, lastRead } = currentTask();
    const base = version ?? versions.get(this.id) ?? this.version;
    const old = version === undefined && lastRead?.id === this.id ? lastRead.text : undefined;
    if (text === old) return;
    if (version !== undefined || base === this.version) {
      const val = { buffer: this.id, base: BigInt(base), text };
      const proposal = proposals.propose([{ tag: "replace", val }]);
      return noteReplaced(this.id, await this.#landed(proposal));
    }

    const snapshot = old === undefined ? undefined : new Snapshot(old, 0, base);
    const edit = snapshot && difference(snapshot, text);
    if (!edit || this.#hasChangedAtEdge(snapshot, edit)) {
      const message = "the buffer was edited meanwhile, so its text was not replaced; try again";
      throw refusal({ code: Code.stale, message, retry: false });
    }
    await this.edit([edit]);
  }

  /**
   * Returns whether a range of lines has lost its place at the start or end of the buffer. Typing
   * there is not a conflict to apex, but would join another line if the lines have moved.
   * @param {Snapshot} old
   * @param {apex.Range} range
   */
  #hasChangedAtEdge(old, { start, end }) {
    const removed = old.text.slice(old.index(start), old.index(end));
    if (!removed.includes("\n")) return false;

    const now = textOf(this.id);
    const endsInLastLine = end === old.end && !removed.endsWith("\n");
    return (start === 0 && !now.startsWith(removed)) || (endsInLastLine && !now.endsWith(removed));
  }

  async save() {
    await propose({ tag: "put", val: [this.id, BigInt(this.version)] });
  }

  /** @param {string} address */
  async show(address) {
    await propose({ tag: "show", val: [this.id, this.#movedAddress(address)] });
  }

  /**
   * Returns an address of offsets as it is in the current text, if that is known.
   * @param {string} address
   */
  #movedAddress(address) {
    const [, start, end = start] = /^#(\d+)(?:,#(\d+))?$/.exec(address) ?? [];
    const basis = basisOf(this.id);
    if (start === undefined || !basis || basis.newest === this.version) return address;

    const range = { start: Number(start), end: Number(end), version: basis.newest };
    const moved = basis.move(range, this.version, () => textOf(this.id));
    return moved ? `#${moved.start},#${moved.end}` : address;
  }

  /**
   * @param {string} layer
   * @param {apex.Decoration[]} items
   * @param {apex.Range} [within]
   */
  decorate(layer, items, within) {
    this.draw(layer, items, { within });
  }

  /**
   * @param {string} layer
   * @param {apex.Decoration[]} items
   * @param {apex.DrawOptions} options
   */
  draw(layer, items, options = {}) {
    checkFields("the options of draw", options, ["within", "ui", "priority"]);
    const { within, ui = 0n, priority = 0 } = options;
    if (typeof layer !== "string" || !Array.isArray(items)) {
      throw new TypeError('decorate takes a layer\'s name and an array, as in ("notes", items)');
    }
    if (items.length === 0 && !within) return decorations.clear(this.id, layer);
    const styleOf = (/** @type {apex.Decoration} */ item) => item.style ?? "ui.virtual";
    const styles = [...new Set(items.map(styleOf))];
    const converted = items.map((item) => {
      const kind = KINDS.indexOf(item.kind ?? "style");
      if (kind < 0) throw new RangeError(`a decoration's kind must be one of: ${KINDS.join(" ")}`);
      const style = styles.indexOf(styleOf(item));
      return { at: spanOf(item), kind, style, text: item.text ?? "" };
    });
    const base = BigInt(baseOf(this, within ? [within, ...items] : items, "drawing"));
    const range = within ? spanOf(within) : null;
    drawing.set(this.id, base, layer, { within: range, ui, priority }, styles, converted);
  }

  /**
   * @param {string} layer
   * @param {apex.Button[]} buttons
   */
  setButtons(layer, buttons) {
    if (typeof layer !== "string" || !Array.isArray(buttons)) {
      throw new TypeError('setButtons takes a layer\'s name and an array, as in ("fixes", all)');
    }
    if (buttons.length === 0) return decorations.clear(this.id, layer);
    const converted = buttons.map((button) => {
      const { place = "above", label, command } = button;
      return { at: spanOf(button), place, label, command };
    });
    decorations.setButtons(this.id, BigInt(baseOf(this, buttons, "drawing")), layer, converted);
  }
}

/** @implements {apex.Window} */
export class Window {
  /** @param {bigint} id */
  constructor(id) {
    this.id = id;
  }

  get body() {
    const body = session.window(this.id)?.body;
    return body ? bufferOf(body) : undefined;
  }

  get buffer() {
    return this.body ?? fail("there is no buffer here; use a file's window");
  }

  get terminal() {
    return session.window(this.id)?.term || undefined;
  }

  /**
   * @param {string} name
   * @param {string} text
   */
  async setTag(name, text) {
    await propose({ tag: "tag-segment", val: [this.id, name, text] });
  }

  get selection() {
    const { at } = session.selectionOf(this.id, 0);
    const { id, version } = this.buffer;
    noteSeen(id, version);
    return rangeOf(at, version);
  }

  /** @param {apex.Range} range */
  async select(range) {
    const at = this.body ? inCurrentText(this.body, range) : range;
    await propose({ tag: "select", val: [this.id, spanOf(at)] });
  }

  /** @param {string} text */
  popup(text) {
    const { at } = session.selectionOf(this.id, 0);
    const version = BigInt(this.buffer.version);
    const emphasis = { q0: 0n, q1: 0n };
    overlays.showPopup({ window: this.id, version, at, text, emphasis, sticky: false });
  }

  /** @param {string} command */
  async execute(command) {
    return (await finished(editor.execute(this.id, command))).output;
  }

  async close() {
    await propose({ tag: "close", val: this.id });
  }
}

explainMissing("buffer", Buffer.prototype);
explainMissing("window", Window.prototype);
