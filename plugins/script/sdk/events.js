// The tool's start and stop, the events of the buffers that it follows, and its save hook.
import * as editor from "apex:tool/editor@1.2.0";
import * as permissions from "apex:tool/permissions@1.2.0";
import * as session from "apex:tool/session@1.2.0";
import * as viewports from "apex:tool/viewports@1.2.0";

import { Window, bufferOf, forgetBuffer } from "./buffers.js";
import { declarePrompts } from "./commands.js";
import { guarded, report, throwingRecord } from "./errors.js";
import { hasStarted, runDeferred, whenStarted } from "./requests.js";

/** @import * as apex from "apex" */

const BUFFERS = "buffer:*";
/** Each event, and the shards that it comes from unless the tool names others. */
const SOURCES = new Map([
  ["start", ""],
  ["stop", ""],
  ["scroll", ""],
  ["entry", ""],
  ["focus", "layout"],
  ...["open", "edit", "select", "save", "rename", "close"].map(
    (name) => /** @type {const} */ ([name, BUFFERS]),
  ),
]);
/** The causes of a `saved` event that mean that the user saved. */
const USER_SAVES = [0, 2];

/** @type {Map<string, Array<(...values: any[]) => unknown>>} */
const handlers = new Map();
/** @type {string[] | undefined} */
let chosenPatterns;
/** @type {((buffer: apex.Buffer) => unknown) | undefined} */
let saveHandler;

/** @type {apex.Apex["on"]} */
export function on(name, handler) {
  const source = SOURCES.get(name);
  if (source === undefined) {
    throw new RangeError(`the event must be one of: ${[...SOURCES.keys()].join(" ")}`);
  }
  handlers.set(name, [...(handlers.get(name) ?? []), handler]);
  // The first call subscribes.
  if (name === "scroll") whenStarted(() => viewports.visible());
  if (source) whenStarted(() => checkSource(name, source));
  if (hasStarted()) session.follow(patterns());
}

/** @type {apex.Apex["follow"]} */
export function follow(...chosen) {
  chosenPatterns = chosen;
  if (hasStarted()) session.follow(chosen);
}

/**
 * @param {string} name
 * @param {string} source
 */
function checkSource(name, source) {
  if (chosenPatterns || permissions.isGranted("shard.follow", source)) return;
  const advice = source === BUFFERS ? ", or name fewer buffers with apex.follow" : "";
  throw new Error(`the ${name} event needs shard.follow for "${source}"; request it${advice}`);
}

function patterns() {
  const sources = [...handlers.keys()].flatMap((name) => SOURCES.get(name) || []);
  return chosenPatterns ?? [...new Set(sources)];
}

/**
 * @param {keyof apex.Events} name
 * @param {unknown[]} values
 */
function emit(name, ...values) {
  for (const handler of handlers.get(name) ?? []) guarded(() => handler(...values));
}

/** @type {apex.Apex["beforeSave"]} */
export function beforeSave(handler, { order = 150, timeout = 1000 } = {}) {
  saveHandler = handler;
  whenStarted(() => editor.hookPut(order, timeout));
}

/** @type {import("apex:tool/lifecycle@1.2.0").Exports} */
export const lifecycle = {
  start() {
    throwingRecord(runDeferred);
    emit("start");
    throwingRecord(declarePrompts);
    return { follow: patterns(), history: false };
  },
  stop: () => emit("stop"),
};

/** @type {import("apex:tool/follower@1.2.0").Exports} */
export const follower = {
  apply(batch) {
    // Handlers see the state after the whole batch, in which these buffers no longer exist.
    const closed = new Set(batch.flatMap(({ event }) => closedBy(event) ?? []));
    const edited = new Set();
    /** @type {(name: keyof apex.Events, id: bigint) => unknown} */
    const emitFor = (name, id) => closed.has(id) || emit(name, bufferOf(id));
    for (const entry of batch) {
      emit("entry", entry);
      const { tag, val } = entry.event;
      if (tag === "reset") val.flatMap(bufferIn).forEach((id) => emitFor("open", id));
      else if (tag === "edited") edited.add(val.buffer);
      else if (tag === "named") emitFor("rename", val.buffer);
      else if (tag === "saved" && USER_SAVES.includes(val.cause)) emitFor("save", val.buffer);
      else if (tag === "selected" && val.part === 0) emitIfOpen("select", val.window);
      else if (tag === "focused") emitIfOpen("focus", val);
      else if (tag === "other" && val.kind === "viewports") emit("scroll");
    }
    for (const id of edited) emitFor("edit", id);
    for (const id of closed) {
      emit("close", bufferOf(id));
      forgetBuffer(id);
    }
  },
};

/**
 * @param {keyof apex.Events} name
 * @param {bigint} window
 */
function emitIfOpen(name, window) {
  if (!handlers.has(name)) return;
  if (session.windows().some(({ id }) => id === window)) emit(name, new Window(window));
}

/** @param {import("apex:tool/types@1.2.0").Event} event */
function closedBy({ tag, val }) {
  return tag === "opened" && val.window === 0n ? val.buffer : undefined;
}

/** @param {string} shard */
function bufferIn(shard) {
  const [kind, id] = shard.split("/");
  return kind === "buffer" ? [BigInt(id)] : [];
}

/** @type {import("apex:tool/save-hook@1.2.0").Exports} */
export const saveHook = {
  beforePut(put, buffer) {
    const run = async () => saveHandler?.(bufferOf(buffer));
    run()
      .catch(report)
      .finally(() => editor.continuePut(put));
    return false;
  },
};

/** @type {import("apex:tool/transfer@1.2.0").Exports} */
export const transfer = {
  suspend: () => new Uint8Array(),
  resume() {},
};
