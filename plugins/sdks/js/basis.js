// Decides which version of a buffer a range without one refers to.
//
// Such a range is two numbers, which the handler has computed from text or positions that it was
// given. If it was given one version, apex moves the range from there. If the numbers may mean
// different text in two versions, nobody can tell which was meant, and an edit is refused.
import { Code, refusal } from "./errors.js";
import { currentTask } from "./tasks.js";
import { Snapshot, difference } from "./text.js";

/** @import * as apex from "apex" */

/** The longest text that is kept to compare versions, in UTF-16 units. */
const KEPT_LENGTH_MAX = 1 << 22;

/**
 * Returns what the current task's offsets into a buffer refer to, if it has seen any.
 * @param {bigint} buffer
 */
export function basisOf(buffer) {
  const { bases, inherited } = currentTask();
  return bases.get(buffer) ?? inherited?.get(buffer);
}

/**
 * Notes that the current task is given positions or text of a version.
 * @param {bigint} buffer
 * @param {number} version
 * @param {number} [length]
 */
export function noteSeen(buffer, version, length) {
  const { bases } = currentTask();
  const basis = bases.get(buffer)?.see(version, length) ?? new Basis(version, length);
  bases.set(buffer, basis);
  return basis;
}

/**
 * Notes that the current task has replaced all of a buffer's text.
 * @param {bigint} buffer
 * @param {number} version
 */
export function noteReplaced(buffer, version) {
  currentTask().bases.delete(buffer);
  noteSeen(buffer, version).isSpent = true;
}

/** What one task has seen of one buffer. */
export class Basis {
  /** The first version that the task has seen. */
  #origin;
  /** That version after the task's own edits, for as long as no other edit came between. */
  #version;
  /** @type {string | undefined} The whole text of `#version`, if the task has read it. */
  #text;
  /** The latest version that the task has seen or made. */
  #newest;
  #newestLength;
  /** No earlier version that the task has seen is longer. */
  #earlierLength = 0;
  #hasSeenSeveral = false;
  /** The task's own edits have not moved the positions up to this one. */
  #unmovedEnd = Infinity;
  /** @type {apex.Range | undefined} The text that its last edit has inserted. */
  #written;
  /** Whether the offsets have been used, so that the next read starts afresh. */
  isSpent = false;

  /** @param {number} version */
  constructor(version, length = Infinity) {
    this.#origin = version;
    this.#version = version;
    this.#newest = version;
    this.#newestLength = length;
  }

  get newest() {
    return this.#newest;
  }

  /**
   * Notes that the task was given positions or text of a version. Returns the basis from then on.
   * @param {number} version
   * @returns {Basis}
   */
  see(version, length = Infinity) {
    if (this.isSpent && version >= this.#newest) return new Basis(version, length);
    if (version === this.#newest) this.#newestLength = Math.min(this.#newestLength, length);
    if (version >= this.#origin && version <= this.#version) return this;

    this.#hasSeenSeveral = true;
    if (version > this.#newest) {
      this.#earlierLength = Math.max(this.#earlierLength, this.#newestLength);
      this.#newest = version;
      this.#newestLength = length;
    } else if (version < this.#newest) {
      this.#earlierLength = Infinity;
      this.#text = undefined;
    }
    return this;
  }

  /**
   * @param {number} version
   * @param {string} text all of it
   */
  keep(version, text) {
    const isFirst = version === this.#version && !this.#hasSeenSeveral;
    if (isFirst && text.length <= KEPT_LENGTH_MAX) this.#text = text;
  }

  /**
   * Notes an edit of the task's own.
   * @param {number} base
   * @param {apex.Edit[]} edits in ascending order
   * @param {number} result the version that it has made
   */
  noteEdit(base, edits, result) {
    const inserted = edits.map(({ text, start }) => new Snapshot(text, start, result));
    const moving = edits.find(({ end }, index) => end !== inserted[index].end);
    const isOwnBase = base === this.#version;
    this.#unmovedEnd = isOwnBase ? Math.min(this.#unmovedEnd, moving?.start ?? Infinity) : 0;

    const isAsProposed = result === base + 1;
    const [{ start, end }] = inserted;
    const isOnePlace = isAsProposed && edits.length === 1;
    this.#written = isOnePlace ? { start, end, version: result } : undefined;
    if (isAsProposed && isOwnBase) {
      this.#version = result;
      this.#text = undefined;
    }

    this.#newest = Math.max(this.#newest, result);
    this.#earlierLength = Infinity;
    this.isSpent = true;
  }

  /**
   * Returns the version for an edit, or fails.
   * @param {apex.Range[]} ranges
   * @param {() => string} readAll
   */
  forEdit(ranges, readAll) {
    if (ranges.length === 1 && this.#continuesLastEdit(ranges[0])) return this.#newest;
    if (endOf(ranges) > this.#unmovedEnd) throw this.#ambiguity("has edited the buffer");
    return this.#hasSeenSeveral ? this.#choose(ranges, readAll) : this.#version;
  }

  /**
   * Returns the version for a selection, or fails. After an edit, that is the edit's result.
   * @param {apex.Range[]} ranges
   * @param {() => string} readAll
   */
  forSelection(ranges, readAll) {
    return this.#hasSeenSeveral && !this.isSpent ? this.#choose(ranges, readAll) : this.#newest;
  }

  /**
   * Returns a range of an earlier version as it is in the current one, if that is known.
   * @param {apex.Range & {version: number}} range
   * @param {number} current
   * @param {() => string} readAll
   */
  move({ start, end, version }, current, readAll) {
    const hasOnlyOwnEdits = version >= this.#origin && current === this.#version;
    if (hasOnlyOwnEdits && end <= this.#unmovedEnd) return { start, end, version: current };
    if (version !== this.#version || this.#text === undefined) return undefined;

    const change = difference(new Snapshot(this.#text, 0, version), readAll());
    if (end <= change.start) return { start, end, version: current };
    if (start < change.end) return undefined;
    const shift = new Snapshot(change.text, change.start, current).end - change.end;
    return { start: start + shift, end: end + shift, version: current };
  }

  /**
   * Returns whether a range is the text that the task has just inserted, or the place after it.
   * @param {apex.Range} range
   */
  #continuesLastEdit({ start, end }) {
    const written = this.#written;
    if (written?.version !== this.#newest) return false;
    return end === written.end && (start === end || start === written.start);
  }

  /**
   * @param {apex.Range[]} ranges
   * @param {() => string} readAll
   */
  #choose(ranges, readAll) {
    const end = endOf(ranges);
    if (end > this.#earlierLength) return this.#newest;

    // Up to the first difference, a position is the same in both versions.
    const old = this.#text === undefined ? undefined : new Snapshot(this.#text, 0, this.#version);
    if (old && readAll().startsWith(old.text.slice(0, old.index(end)))) return this.#version;
    throw this.#ambiguity("has read two versions of the buffer");
  }

  /** @param {string} cause */
  #ambiguity(cause) {
    this.isSpent = true;
    const message =
      `the handler ${cause}, so its offsets could mean different text; ` +
      "give the range the `version` that they come from";
    return refusal({ code: Code.stale, message, retry: false });
  }
}

/** @param {apex.Range[]} ranges */
function endOf(ranges) {
  return ranges.reduce((most, { end }) => Math.max(most, end), 0);
}
