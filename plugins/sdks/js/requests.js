// Turns proposals and other requests into promises, and defers calls until the tool has started.
import * as files from "apex:tool/files@1.6.0";
import * as proposals from "apex:tool/proposals@1.6.0";

import { guarded, refusal } from "./errors.js";
import { inheriting } from "./tasks.js";

/** @import { ErrorRecord } from "./errors.js" */
/** @import { Landed } from "apex:tool/outcomes@1.6.0" */
/** @import { Response } from "apex:tool/responses@1.6.0" */

/**
 * The promises that wait for one kind of result, by id.
 * @template T
 */
export class Pending {
  /** @type {Map<bigint, {resolve(value: T): void, reject(error: Error): void, origin: Error}>} */
  #waiting = new Map();

  /**
   * @param {bigint} id
   * @returns {Promise<T>}
   */
  wait(id) {
    const origin = new Error();
    return new Promise((resolve, reject) => this.#waiting.set(id, { resolve, reject, origin }));
  }

  /**
   * @param {bigint} id
   * @param {{tag: "ok", val: T} | {tag: "err", val: ErrorRecord}} outcome
   */
  settle(id, outcome) {
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    if (outcome.tag === "ok") waiting?.resolve(outcome.val);
    else waiting?.reject(refusal(outcome.val, waiting.origin));
  }
}

/** @type {Pending<Landed[]>} */
const undecided = new Pending();
/** @type {Pending<Response>} */
const unfinished = new Pending();
/** @type {Map<bigint, (items: any[]) => unknown>} */
const listeners = new Map();

/** @param {proposals.Change[]} changes */
export function propose(...changes) {
  return decided(proposals.propose(changes));
}

/** @param {bigint} proposal */
export function decided(proposal) {
  return undecided.wait(proposal);
}

/**
 * Waits for a request of `files`, `editor` and the like.
 * @param {bigint} request
 * @param {(items: any[]) => unknown} [onItems] receives its paths, matches or changes
 */
export function finished(request, onItems) {
  if (onItems) listeners.set(request, inheriting(onItems));
  return unfinished.wait(request);
}

/** @param {bigint} request */
export function cancel(request) {
  files.cancel(request);
  responses.finished(request, { tag: "ok", val: { buffer: 0n, output: "", truncated: false } });
}

/**
 * @param {bigint} request
 * @param {unknown[]} items
 */
function deliver(request, items) {
  guarded(() => listeners.get(request)?.(items));
}

/** @type {import("apex:tool/outcomes@1.6.0").Exports} */
export const outcomes = {
  decided: (id, outcome) => undecided.settle(id, outcome),
};

/** @type {import("apex:tool/responses@1.6.0").Exports} */
export const responses = {
  listed: deliver,
  matched: deliver,
  changed: deliver,
  finished(request, outcome) {
    listeners.delete(request);
    unfinished.settle(request, outcome);
  },
  leaseEnded() {},
};

/** @type {Array<{register(): unknown, origin: Error}> | undefined} */
let deferred = [];

export function hasStarted() {
  return deferred === undefined;
}

/**
 * Makes a call now, or when the tool starts. The top level of a compiled tool runs during its
 * build, where it cannot call apex.
 * @param {() => unknown} register
 */
export function whenStarted(register) {
  if (deferred) deferred.push({ register, origin: new Error() });
  else register();
}

export function runDeferred() {
  const calls = deferred ?? [];
  deferred = undefined;
  for (const { register, origin } of calls) {
    try {
      register();
    } catch (error) {
      throw error instanceof Error ? Object.assign(error, { stack: origin.stack }) : error;
    }
  }
}
