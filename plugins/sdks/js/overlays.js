// Prompts and pickers as promises, and completions as a function.
import * as overlays from "apex:tool/overlays@1.6.0";
import * as prompts from "apex:tool/prompts@1.6.0";
import * as questions from "apex:tool/questions@1.6.0";

import { Window, bufferOf, spanOf } from "./buffers.js";
import { Code, guarded, payloadOf, toRecord } from "./errors.js";
import { whenStarted } from "./requests.js";
import { runTask } from "./tasks.js";

/** @import * as apex from "apex" */

/** This many items of the usual size stay below the limit of one call. */
const BATCH_LENGTH = 512;
const COMPLETION_COUNT_MAX = 4096;

/**
 * @typedef {object} Dialog
 * @property {(result: any) => void} resolve
 * @property {(query: string) => any} [source] supplies a picker's items
 * @property {Map<bigint, unknown[]>} items the last two generations that the UI was given
 */

/** @type {Map<bigint, Dialog>} */
const dialogs = new Map();
/** @type {Parameters<apex.Apex["onComplete"]>[0] | undefined} */
let completer;

/**
 * @param {bigint} call
 * @param {string} title
 * @param {string} text
 * @returns {Promise<string | undefined>}
 */
export function prompt(call, title, text) {
  return answerTo(overlays.prompt(call, title, text));
}

/**
 * @param {bigint} call
 * @param {string} title
 */
export function askSecret(call, title) {
  return answerTo(prompts.askSecret(call, title));
}

/**
 * @param {bigint} call
 * @param {string} title
 * @param {string[]} steps
 * @param {string} detail
 * @returns {Promise<string | undefined>}
 */
export function offer(call, title, steps, detail) {
  const id = questions.offer(call, { title, detail, choices: steps });
  return new Promise((resolve) => dialogs.set(id, { resolve, items: new Map([[0n, [...steps]]]) }));
}

/**
 * @param {bigint} id
 * @returns {Promise<string | undefined>}
 */
function answerTo(id) {
  return new Promise((resolve) => dialogs.set(id, { resolve, items: new Map() }));
}

/**
 * @template {string | apex.Item} T
 * @param {bigint} call
 * @param {string} title
 * @param {apex.Items<T>} items
 * @param {apex.PickOptions} options
 * @returns {Promise<T | undefined>}
 */
export function pick(call, title, items, { query = "", directory = "/" }) {
  const live = typeof items === "function";
  const id = overlays.pick(call, { title, query, directory, live, alternate: "" });
  return new Promise((resolve, reject) => {
    dialogs.set(id, { resolve, source: live ? items : () => items, items: new Map() });
    fill(id, 0n, query).catch((error) => {
      dialogs.delete(id);
      overlays.close(id);
      reject(error);
    });
  });
}

/**
 * @param {bigint} id
 * @param {bigint} generation
 * @param {string} query
 */
async function fill(id, generation, query) {
  const dialog = dialogs.get(id);
  /** @type {Array<string | apex.Item>} */
  const items = await dialog?.source?.(query);
  if (!dialog || !dialogs.has(id)) return;
  const generations = [...dialog.items.keys()];
  if (generations.some((newer) => newer > generation)) return;
  generations.slice(0, -1).forEach((old) => dialog.items.delete(old));
  dialog.items.set(generation, [...items]);
  for (let start = 0, isDone = false; !isDone; start += BATCH_LENGTH) {
    isDone = start + BATCH_LENGTH >= items.length;
    overlays.addItems(id, generation, items.slice(start, start + BATCH_LENGTH).map(rowOf), isDone);
  }
}

/** @param {string | apex.Item} item */
function rowOf(item) {
  if (typeof item === "string") return { label: item, detail: "", location: null };
  const { label, detail = "", path, line = 0, column = 0 } = item;
  return { label, detail, location: path === undefined ? null : { path, line, column } };
}

/**
 * @param {bigint} id
 * @param {unknown} [result]
 */
function close(id, result) {
  dialogs.get(id)?.resolve(result);
  dialogs.delete(id);
}

/** @type {apex.Apex["onComplete"]} */
export function onComplete(handler) {
  completer = handler;
  whenStarted(() => overlays.provideCompletions());
}

/** @param {string | apex.Completion} completion */
function completionOf(completion) {
  /** @type {apex.Completion} */
  const item = typeof completion === "string" ? { label: completion } : completion;
  const { label, kind = "", detail = "", documentation = "", text = label, snippet = false } = item;
  const replace = item.replace ? spanOf(item.replace) : null;
  return { label, kind, detail, documentation, filter: "", replace, text, snippet, extra: [] };
}

/** @param {import("apex:tool/overlay-events@1.6.0").CompletionRequest} request */
async function complete({ id, window, buffer, position, trigger }) {
  /** @type {overlays.Completion[]} */
  let items = [];
  try {
    const place = { window: new Window(window), buffer: bufferOf(buffer) };
    const found = await completer?.({ ...place, id, position: Number(position), trigger });
    items = (found ?? []).slice(0, COMPLETION_COUNT_MAX).map(completionOf);
  } finally {
    // The menu waits for an answer even if the handler has failed.
    answer(id, items);
  }
}

/**
 * @param {bigint} request
 * @param {overlays.Completion[]} items
 */
function answer(request, items) {
  try {
    overlays.complete(request, items, items.length === COMPLETION_COUNT_MAX);
  } catch (error) {
    if (payloadOf(error)?.code !== Code.stale) throw error;
  }
}

/** @type {import("apex:tool/overlay-events@1.6.0").Exports} */
export const overlayEvents = {
  queryChanged(id, generation, query) {
    const filled = runTask(() => fill(id, generation, query));
    filled.catch((error) => overlays.setStatus(id, toRecord(error).message));
  },
  picked(id, { generation, index }) {
    close(id, dialogs.get(id)?.items.get(generation)?.[index ?? -1]);
  },
  submitted: close,
  cancelled: close,
  completionRequested: (request) => guarded(() => complete(request)),
  completionSelected() {},
};
