// Describes errors by the tool's own file and line.
import * as desk from "apex:tool/desk@1.6.0";

import { runTask } from "./tasks.js";

/** @typedef {import("apex:tool/types@1.6.0").Error} ErrorRecord */

export const Level = { debug: 1, info: 2, warning: 3, error: 4 };
export const Code = {
  notGranted: 1,
  notFound: 3,
  stale: 5,
  limit: 6,
  unsupported: 7,
  failed: 11,
  retry: 12,
};
const FRAME_COUNT_MAX = 8;

/** The name under which the engine loads the module "apex". */
const MODULE = "apex:sdk/index.js";

/** @type {(() => string) | undefined} */
let suspected;

/** A message for the user, as opposed to a fault in the tool. */
class Failure extends Error {}

/**
 * @param {string} message
 * @returns {never}
 */
export function fail(message) {
  throw new Failure(message);
}

/**
 * @param {string} message
 * @returns {never}
 */
export function decline(message) {
  throw refusal({ code: Code.unsupported, message, retry: false }, new Failure());
}

/**
 * Notes the likely cause of a TypeError in the running handler.
 * @param {() => string} explain
 */
export function suspect(explain) {
  suspected = explain;
}

/**
 * Returns an error like those that the imports throw.
 * @param {ErrorRecord} payload
 * @param {Error} origin supplies the stack, which an asynchronous result no longer has
 */
export function refusal(payload, origin = new Error()) {
  return Object.assign(origin, { message: payload.message, payload });
}

/**
 * @param {unknown} error
 * @returns {ErrorRecord | undefined}
 */
export function payloadOf(error) {
  return /** @type {{payload?: ErrorRecord} | undefined} */ (error)?.payload;
}

/**
 * Returns an exception as the error of an export.
 * @param {unknown} error
 * @returns {ErrorRecord}
 */
export function toRecord(error, isLogged = true) {
  if (isRecord(error)) return error;
  const { code, retry } = payloadOf(error) ?? { code: Code.failed, retry: false };
  if (error instanceof Failure) return { code, retry, message: error.message.toWellFormed() };
  const [place, ...callers] = placesOf(error);
  const text = payloadOf(error)?.message ?? describe(error);
  const message = (place ? `${place}: ${text}` : text).toWellFormed();
  if (isLogged) desk.log(Level.error, [message, ...callers].join("; from "));
  return { code, retry, message };
}

let lastReported = "";

/**
 * Logs an error that no command is waiting for, and shows it if the tool may show notices.
 * @param {unknown} error
 */
export function report(error) {
  const { message } = toRecord(error);
  if (error instanceof Failure) desk.log(Level.warning, message);
  if (message === lastReported) return;
  lastReported = message;
  try {
    desk.notify(Level.error, message);
  } catch {
    // The log has it.
  }
}

/**
 * Runs a handler so that its failure does not keep the next one from running.
 * @param {() => unknown} handler
 */
export function guarded(handler) {
  suspected = undefined;
  try {
    const result = runTask(handler);
    if (result instanceof Promise) result.catch(report);
  } catch (error) {
    report(error);
  }
}

/**
 * Runs the body of an export that returns a result, which must throw a plain record.
 * @template T
 * @param {() => T} body
 */
export function throwingRecord(body) {
  suspected = undefined;
  try {
    return runTask(body);
  } catch (error) {
    throw toRecord(error);
  }
}

/**
 * @param {unknown} error
 * @returns {error is ErrorRecord}
 */
function isRecord(error) {
  const { code, message, retry } = Object(error);
  return typeof code === "number" && typeof message === "string" && typeof retry === "boolean";
}

/** @param {unknown} error */
function describe(error) {
  // QuickJS throws null if it has no memory for an Error.
  if (error === null) return "out of memory";
  if (error instanceof TypeError && suspected) return `${error} (${suspected()})`;
  if (error instanceof SyntaxError && error.message.includes(MODULE)) {
    const advice = 'write `import apex from "apex"`, and then `apex.command` and so on';
    return `${String(error).replace(MODULE, "apex")}; ${advice}`;
  }
  return error instanceof Error ? String(error) : `uncaught ${format(error)}`;
}

/**
 * Returns FILE:LINE:COLUMN for the innermost frames outside the SDK.
 * @param {unknown} error
 */
function placesOf(error) {
  const frames = error instanceof Error ? String(error.stack).split("\n") : [];
  return frames
    .flatMap((frame) => /^\s*at (?:[^(/][^(]* \()?(.+:\d+:\d+)\)?$/.exec(frame)?.[1] ?? [])
    .filter((place) => !place.startsWith("apex:"))
    .slice(0, FRAME_COUNT_MAX);
}

/**
 * Returns a value as `console.log` prints it.
 * @param {unknown} value
 * @returns {string}
 */
export function format(value) {
  if (value instanceof Error) return [String(value), ...placesOf(value)].join(" at ");
  if (typeof value !== "object") return String(value);
  try {
    return JSON.stringify(value, (_key, part) => {
      if (part instanceof Map || part instanceof Set) return [...part];
      return typeof part === "bigint" ? `${part}n` : part;
    });
  } catch {
    return "[circular object]";
  }
}
