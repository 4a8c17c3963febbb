// Defines `console` and the timer functions, which the engine does not have, and adapts `Promise`.
import * as desk from "apex:tool/desk@1.6.0";
import * as timers from "apex:tool/timers@1.6.0";

import { Level, format, guarded } from "./errors.js";
import { inheriting, resuming, withTasks } from "./tasks.js";

/** @type {Map<number, {run(): unknown, interval?: bigint}>} */
const pending = new Map();
let lastTimer = 0;

/** @param {boolean} repeats */
function timerFunction(repeats) {
  /** @type {typeof setTimeout} */
  return (handler, ms = 0, ...values) => {
    if (typeof handler !== "function") throw new TypeError("a timer needs a function");
    const delay = BigInt(Math.min(Math.ceil(ms > 0 ? ms : 0), Number.MAX_SAFE_INTEGER));
    timers.set(delay, BigInt(++lastTimer));
    const run = (repeats ? inheriting : resuming)(() => handler(...values));
    pending.set(lastTimer, { run, interval: repeats ? delay : undefined });
    return lastTimer;
  };
}

/** @param {number} timer */
function clearTimer(timer = 0) {
  if (pending.delete(timer)) timers.cancel(BigInt(timer));
}

/** @param {number} level */
function logFunction(level) {
  return (/** @type {unknown[]} */ ...values) => {
    desk.log(level, values.map(format).join(" ").toWellFormed());
  };
}

Object.assign(globalThis, {
  Promise: withTasks(Promise),
  setTimeout: timerFunction(false),
  setInterval: timerFunction(true),
  clearTimeout: clearTimer,
  clearInterval: clearTimer,
  console: {
    debug: logFunction(Level.debug),
    log: logFunction(Level.info),
    info: logFunction(Level.info),
    warn: logFunction(Level.warning),
    error: logFunction(Level.error),
  },
});

/** @type {import("apex:tool/alarms@1.6.0").Exports} */
export const alarms = {
  fired(tag) {
    const timer = pending.get(Number(tag));
    if (!timer) return;
    if (timer.interval === undefined) pending.delete(Number(tag));
    else timers.set(timer.interval, tag);
    guarded(timer.run);
  },
};
