// Buffers and windows as objects, with positions as plain numbers.
import * as decorations from "apex:tool/decorations@1.5.0";
import * as drawing from "apex:tool/drawing@1.5.0";
import * as editor from "apex:tool/editor@1.5.0";
import * as overlays from "apex:tool/overlays@1.5.0";
import * as positions from "apex:tool/positions@1.5.0";
import * as project from "apex:tool/project@1.5.0";
import * as repository from "apex:tool/repository@1.5.0";
import * as session from "apex:tool/session@1.5.0";
import * as viewports from "apex:tool/viewports@1.5.0";

import { Code, fail, refusal } from "./errors.js";
import { checkFields, explainMissing } from "./names.js";
import { finished, propose } from "./requests.js";
import { currentTask } from "./tasks.js";
import { Snapshot, difference } from "./text.js";
import { track } from "./tracking.js";

/** @import * as apex from "apex" */
/** @import { Span } from "apex:tool/types@1.5.0" */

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
 */
export function baseOf(buffer, ranges) {
  const version = ranges.find((range) => range.version !== undefined)?.version ?? buffer.version;
  if (ranges.some((range) => (range.version ?? version) !== version)) {
    throw new RangeError("the ranges are from different versions of the buffer");
  }
  return BigInt(version);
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
    return Number(this.#info().length);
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
  #slice(range = { start: 0, end: this.length }) {
    if (range.version !== undefined && range.version !== this.version) {
      const message = "the buffer has changed since this range was made; read it before an await";
      throw refusal({ code: Code.stale, message, retry: false });
    }
    const { q0: start, q1: end } = spanOf(range);
    const pieces = [];
    for (let q0 = start; q0 < end; q0 += READ_LENGTH) {
      const q1 = end - q0 > READ_LENGTH ? q0 + READ_LENGTH : end;
      pieces.push(session.read(this.id, { q0, q1 }));
    }
    return pieces.join("");
  }

  /** @param {apex.Range} [range] */
  snapshot(range) {
    return new Snapshot(this.read(range), range?.start ?? 0, this.version);
  }

  /**
   * @param {RegExp} pattern
   * @param {apex.Range} [range]
   */
  matches(pattern, range) {
    return new Snapshot(this.#slice(range), range?.start ?? 0, this.version).matches(pattern);
  }

  /** @param {number} number */
  line(number) {
    const start = positions.fromLineColumn(this.id, { line: BigInt(number), column: 0n }, 0);
    const [line = ""] = session.lines(this.id, BigInt(number), 1n);
    const snapshot = new Snapshot(line.replace(/\r?\n$/, ""), Number(start), this.version);
    return Object.assign(snapshot, { number });
  }

  /** @param {number} position */
  lineAt(position) {
    return this.line(Number(positions.toLineColumn(this.id, BigInt(position), 0).line));
  }

  /**
   * @param {apex.Range} range
   * @returns {apex.TrackedRange}
   */
  track(range) {
    return track(this, range);
  }

  visible() {
    const own = viewports.visible().filter(({ buffer }) => buffer === this.id);
    return own.map(({ at }) => rangeOf(at, this.version));
  }

  /** @param {apex.Edit[]} edits */
  async edit(edits) {
    // An edit without effect would still mark the buffer as modified.
    const effective = edits.filter(({ start, end, text }) => start !== end || text !== "");
    if (effective.length === 0) return;
    const sorted = effective.toSorted((a, b) => a.start - b.start || a.end - b.end);
    const splices = sorted.map((edit) => ({ at: spanOf(edit), text: edit.text }));
    const base = baseOf(this, edits);
    await this.#change({ tag: "edit", val: { buffer: this.id, base, splices } });
  }

  /**
   * Makes one edit. The task then works from its result, unless another edit came between.
   * @param {import("apex:tool/proposals@1.5.0").Change} change
   */
  async #change(change) {
    const task = currentTask();
    const [landed] = await propose(change);
    const version = Number(landed.version);
    if (task.versions.get(this.id) === version - 1) task.versions.set(this.id, version);
    if (task.lastRead?.id === this.id) task.lastRead = undefined;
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
      return this.#change({ tag: "replace", val: { buffer: this.id, base: BigInt(base), text } });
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

    const now = this.#slice();
    const endsInLastLine = end === old.end && !removed.endsWith("\n");
    return (start === 0 && !now.startsWith(removed)) || (endsInLastLine && !now.endsWith(removed));
  }

  async save() {
    await propose({ tag: "put", val: [this.id, BigInt(this.version)] });
  }

  /** @param {string} address */
  async show(address) {
    await propose({ tag: "show", val: [this.id, address] });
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
    const base = baseOf(this, within ? [within, ...items] : items);
    const range = within ? spanOf(within) : null;
    drawing.set(this.id, base, layer, { within: range, ui, priority }, styles, converted);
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
    return rangeOf(session.selectionOf(this.id, 0).at, this.buffer.version);
  }

  /** @param {apex.Range} range */
  async select(range) {
    await propose({ tag: "select", val: [this.id, spanOf(range)] });
  }

  /** @param {string} text */
  popup(text) {
    const at = this.selection;
    const [version, emphasis] = [baseOf(this.buffer, [at]), { q0: 0n, q1: 0n }];
    overlays.showPopup({ window: this.id, version, at: spanOf(at), text, emphasis, sticky: false });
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
