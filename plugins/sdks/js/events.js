// The tool's start and stop, the events of the buffers that it follows, and its save hook.
import * as diagnostics from "apex:tool/diagnostics@1.6.0";
import * as editor from "apex:tool/editor@1.6.0";
import * as session from "apex:tool/session@1.6.0";
import * as viewports from "apex:tool/viewports@1.6.0";

import { noteSeen } from "./basis.js";
import { Window, bufferOf, forgetBuffer } from "./buffers.js";
import { declarePrompts } from "./commands.js";
import { guarded, report, throwingRecord } from "./errors.js";
import { runDeferred, whenStarted } from "./requests.js";
import { BUFFERS, followed, needSource } from "./sources.js";
import { currentTask, inheriting, runTask } from "./tasks.js";
import { advance, changesOf, releaseAll, settle } from "./tracking.js";

/** @import * as apex from "apex" */
/** @import { Edited, Entry } from "apex:tool/types@1.6.0" */

/** Each event, and the shards that it comes from unless the tool names others. */
const SOURCES = new Map([
  ["start", ""],
  ["stop", ""],
  ["scroll", ""],
  ["diagnostics", ""],
  ["input", ""],
  ["leave", ""],
  ["trust", ""],
  ["access", ""],
  ["accept", ""],
  ["memory", ""],
  ["entry", ""],
  ["attach", "meta"],
  ["detach", "meta"],
  ["label", "meta"],
  ["restore", BUFFERS],
  ["focus", "layout"],
  ...["open", "edit", "select", "save", "rename", "close", "settings", "repository"].map(
    (name) => /** @type {const} */ ([name, BUFFERS]),
  ),
]);
/** The causes of a `saved` event that mean that the user saved. */
const USER_SAVES = [0, 2];

/** @type {Map<string, Array<(...values: any[]) => unknown>>} */
const handlers = new Map();
/** @type {((buffer: apex.Buffer) => unknown) | undefined} */
let saveHandler;

/** @typedef {(name: keyof apex.Events, buffer: bigint) => unknown} EmitFor Skips closed buffers. */
/** @typedef {Entry[] | ((emitFor: EmitFor) => unknown)} Part Entries, or a typed event's effect. */

/** @type {Part[]} The batch so far. */
const parts = [];

/** @type {apex.Apex["on"]} */
export function on(name, handler) {
  const source = SOURCES.get(name);
  if (source === undefined) {
    throw new RangeError(`the event must be one of: ${[...SOURCES.keys()].join(" ")}`);
  }
  const takesChanges = name === "edit" && handler.length > 1;
  /** @type {(...values: any[]) => unknown} */
  const run = takesChanges ? seeingChanges(handler) : handler;
  // Any other handler lasts as long as the tool, and has no use for what was read at its start.
  const own = currentTask().isCommand ? inheriting(run) : run;
  handlers.set(name, [...(handlers.get(name) ?? []), own]);
  // The first call subscribes.
  if (name === "scroll") whenStarted(() => viewports.visible());
  if (name === "diagnostics") whenStarted(() => diagnostics.watch());
  if (source) needSource(source, `the ${name} event`);
}

/**
 * Returns a handler of edits whose offsets refer to the version that they have made.
 * @param {(...values: any[]) => unknown} handler
 */
function seeingChanges(handler) {
  return (/** @type {apex.Buffer} */ buffer, /** @type {apex.Change[]} */ changes) => {
    noteSeen(buffer.id, buffer.version);
    return handler(buffer, changes);
  };
}

/**
 * @param {keyof apex.Events} name
 * @param {unknown[]} values
 */
export function emit(name, ...values) {
  for (const handler of handlers.get(name) ?? []) guarded(() => handler(...values));
}

/** @type {apex.Apex["beforeSave"]} */
export function beforeSave(handler, { order = 150, timeout = 1000 } = {}) {
  saveHandler = handler;
  whenStarted(() => editor.hookPut(order, timeout));
}

/** @type {import("apex:tool/lifecycle@1.6.0").Exports} */
export const lifecycle = {
  start() {
    throwingRecord(runDeferred);
    emit("start");
    throwingRecord(declarePrompts);
    return { follow: followed(), history: false };
  },
  stop: () => emit("stop"),
};

/** @type {import("apex:tool/follower@1.6.0").Exports} */
export const follower = { apply: receive };

/**
 * Takes a part of a batch. Handlers see the state after the whole batch, so none runs until then.
 * @param {Part} part
 */
export function receive(part) {
  parts.push(part);
  if (!session.batchContinues()) emitBatch(parts.splice(0));
}

/** @param {Part[]} batch */
function emitBatch(batch) {
  const entries = batch.filter((part) => Array.isArray(part)).flat();
  const closed = new Set(entries.flatMap(({ event }) => closedBy(event) ?? []));
  const edited = trackEdits(entries, closed);

  /** @type {EmitFor} */
  const emitFor = (name, id) => closed.has(id) || emit(name, bufferOf(id));
  for (const part of batch) {
    if (Array.isArray(part)) part.forEach((entry) => emitEntry(entry, emitFor));
    else part(emitFor);
  }

  for (const [buffer, edits] of edited) emitEdit(buffer, edits);
  for (const id of closed) {
    emit("close", bufferOf(id));
    releaseAll(bufferOf(id));
    forgetBuffer(id);
  }
}

/**
 * @param {Entry} entry
 * @param {EmitFor} emitFor
 */
function emitEntry(entry, emitFor) {
  emit("entry", entry);
  const { tag, val } = entry.event;
  if (tag === "reset") val.flatMap(bufferIn).forEach((id) => emitFor("open", id));
  else if (tag === "named") emitFor("rename", val.buffer);
  else if (tag === "saved" && USER_SAVES.includes(val.cause)) emitFor("save", val.buffer);
  else if (tag === "selected" && val.part === 0) emitIfOpen("select", val.window);
  else if (tag === "focused") emitIfOpen("focus", val);
}

/**
 * Brings the tracked ranges up to date before any handler runs. Returns each buffer's edits.
 * @param {Entry[]} batch
 * @param {Set<bigint>} closed
 */
function trackEdits(batch, closed) {
  /** @type {Map<apex.Buffer, Edited[]>} */
  const edited = new Map();
  /** @type {Set<bigint>} */
  const changed = new Set();
  for (const { event } of batch) {
    if (event.tag === "reset") event.val.flatMap(bufferIn).forEach((id) => changed.add(id));
    if (event.tag !== "edited" || closed.has(event.val.buffer)) continue;
    const buffer = bufferOf(event.val.buffer);
    const edits = edited.get(buffer) ?? [];
    edits.push(event.val);
    edited.set(buffer, edits);
    changed.add(buffer.id);
    advance(buffer, event.val);
  }
  for (const id of changed) if (!closed.has(id)) guarded(() => settle(bufferOf(id)));
  return edited;
}

/**
 * @param {apex.Buffer} buffer
 * @param {Edited[]} edits
 */
function emitEdit(buffer, edits) {
  if (handlers.has("edit")) emit("edit", buffer, edits.flatMap(changesOf));
}

/**
 * @param {keyof apex.Events} name
 * @param {bigint} window
 */
function emitIfOpen(name, window) {
  if (!handlers.has(name)) return;
  if (session.window(window)) emit(name, new Window(window));
}

/** @param {import("apex:tool/types@1.6.0").Event} event */
function closedBy({ tag, val }) {
  return tag === "opened" && val.window === 0n ? val.buffer : undefined;
}

/** @param {string} shard */
function bufferIn(shard) {
  const [kind, id] = shard.split("/");
  return kind === "buffer" ? [BigInt(id)] : [];
}

/** @type {import("apex:tool/save-hook@1.6.0").Exports} */
export const saveHook = {
  beforePut(put, buffer) {
    const run = async () => saveHandler?.(bufferOf(buffer));
    runTask(run)
      .catch(report)
      .finally(() => editor.continuePut(put));
    return false;
  },
};

/** @type {import("apex:tool/transfer@1.6.0").Exports} */
export const transfer = {
  suspend: () => new Uint8Array(),
  resume() {},
};
