// Ranges that follow their text through edits.
import * as session from "apex:tool/session@1.6.0";

import { noteSeen } from "./basis.js";
import { BUFFERS, needSource } from "./sources.js";
import { Snapshot, countWhile } from "./text.js";

/** @import * as apex from "apex" */
/** @import { Edited } from "apex:tool/types@1.6.0" */

/** @typedef {{start: number, end: number, version: number}} Place */

/** The longest range whose text is remembered. */
const REMEMBERED_LENGTH_MAX = 4096;

/**
 * Each buffer's ranges, with the last text that each had before it became empty.
 * @type {Map<apex.Buffer, Map<Place, string>>}
 */
const tracked = new Map();

/** @type {WeakSet<Place>} The ranges whose text may have changed since it was remembered. */
const touched = new WeakSet();

/**
 * @param {apex.Buffer} buffer
 * @param {apex.Range} initial
 * @returns {apex.TrackedRange}
 */
export function track(buffer, initial) {
  needSource(BUFFERS, "buffer.track");
  const { start, end } = initial;
  // Reading rejects a range that is invalid or outdated.
  const text = buffer.read(initial);
  const ranges = tracked.get(buffer) ?? new Map();
  const range = { start, end, version: buffer.version };
  tracked.set(buffer, ranges.set(range, end - start > REMEMBERED_LENGTH_MAX ? "" : text));

  // Its numbers are always current, unlike those that the task may have computed before.
  const seen = () => {
    noteSeen(buffer.id, range.version);
    return range;
  };
  return {
    get start() {
      return seen().start;
    },
    get end() {
      return seen().end;
    },
    get version() {
      return range.version;
    },
    release: () => void ranges.delete(range),
  };
}

/** @param {apex.Buffer} buffer */
export function releaseAll(buffer) {
  tracked.delete(buffer);
}

/** @type {WeakMap<apex.Change, bigint>} The Undo step of each change that a handler has had. */
const groups = new WeakMap();

/**
 * Returns the changes of an edit of the current batch, for a handler.
 * @param {Edited} edited
 * @returns {apex.Change[]}
 */
export function changesOf(edited) {
  const cause = session.causeOf(edited.buffer, edited.after);
  const changes = splicesOf(edited).map((splice) => ({ ...splice, cause }));
  for (const change of changes) groups.set(change, edited.group);
  return changes;
}

/** @param {apex.Change} change */
export function groupOf(change) {
  const group = groups.get(change);
  if (group === undefined) throw new TypeError("`joins` must be a change from the edit event");
  return group;
}

/**
 * Returns an edit's splices in an order in which each applies to the result of the one before.
 * @param {Edited} edited
 */
function splicesOf({ splices }) {
  const descending = splices.toReversed();
  return descending.map(({ at, text }) => ({ start: Number(at.q0), end: Number(at.q1), text }));
}

/**
 * Moves a buffer's ranges through one edit.
 * @param {apex.Buffer} buffer
 * @param {Edited} edited
 */
export function advance(buffer, edited) {
  const ranges = tracked.get(buffer);
  if (!ranges?.size) return;

  const before = Number(edited.before);
  const after = Number(edited.after);
  const changes = edited.splices.map(({ at, text }) => {
    return { removedEnd: Number(at.q1), inserted: new Snapshot(text, Number(at.q0), after) };
  });
  // How far the first changes, for each number of them, move the text that follows.
  const shifts = [0];
  for (const { removedEnd, inserted } of changes) {
    shifts.push(shifts[shifts.length - 1] + inserted.end - removedEnd);
  }

  for (const [range, text] of ranges) {
    if (range.version !== before) continue;

    // Only the changes that touch the range are applied one by one, the last first.
    let count = countWhile(changes, ({ inserted }) => inserted.start <= range.end);
    while (count > 0 && changes[count - 1].removedEnd >= range.start) {
      Object.assign(range, moved(range, text, changes[--count]));
      touched.add(range);
    }
    range.start += shifts[count];
    range.end += shifts[count];
    range.version = after;
  }
}

/**
 * Remembers the changed texts, and finds those ranges again whose edits were not all reported.
 * @param {apex.Buffer} buffer
 */
export function settle(buffer) {
  const ranges = tracked.get(buffer);
  if (!ranges?.size) return;
  const { version, length } = buffer;
  let whole;
  for (const [range, text] of ranges) {
    if (range.version !== version) {
      whole ??= buffer.snapshot();
      const clamped = { start: Math.min(range.start, length), end: Math.min(range.end, length) };
      Object.assign(range, nearest(whole, text, range.start) ?? clamped, { version });
      touched.add(range);
    }

    if (!touched.delete(range)) continue;
    if (range.end - range.start > REMEMBERED_LENGTH_MAX) ranges.set(range, "");
    else if (range.end > range.start) ranges.set(range, buffer.read(range));
  }
}

/**
 * @param {apex.Range} range
 * @param {string} text
 * @param {{removedEnd: number, inserted: Snapshot}} change
 */
function moved({ start, end }, text, { removedEnd, inserted }) {
  // A reload or a formatter can replace far more than it changes, and Undo brings text back.
  const isCovered = inserted.start <= start && end <= removedEnd;
  const found = isCovered ? nearest(inserted, text, start) : undefined;
  if (found) return found;
  const shift = inserted.end - removedEnd;
  if (removedEnd <= start) return { start: start + shift, end: end + shift };
  if (end <= inserted.start) return { start, end };
  return {
    start: Math.min(start, inserted.start),
    end: end >= removedEnd ? end + shift : inserted.start,
  };
}

/**
 * Returns the occurrence of a text that starts nearest to a position.
 * @param {apex.Snapshot} within
 * @param {string} text
 * @param {number} position
 */
function nearest(within, text, position) {
  if (text === "") return undefined;
  const index = within.index(position);
  const [found] = [within.text.lastIndexOf(text, index), within.text.indexOf(text, index)]
    .filter((candidate) => candidate >= 0)
    .sort((a, b) => Math.abs(a - index) - Math.abs(b - index));
  if (found === undefined) return undefined;
  return { start: within.position(found), end: within.position(found + text.length) };
}
