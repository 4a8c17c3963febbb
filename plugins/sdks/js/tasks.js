// Remembers what each run of a handler has seen of buffers, across its awaits.
//
// The engine has no async context. Instead, a task is resumed by the promises that it waits for,
// and by the timers that it has set.

/** @import { Basis } from "./basis.js" */

class Task {
  /** @type {Map<bigint, number>} The version of each buffer that the task works from. */
  versions = new Map();
  /** @type {{id: bigint, text: string} | undefined} Only the last whole text, to limit memory. */
  lastRead;
  /** @type {Map<bigint, Basis>} What its offsets into each buffer refer to. */
  bases = new Map();
  /** @type {Map<bigint, Basis> | undefined} Those of the task that has registered its handler. */
  inherited;
  isCommand = false;
}

let current = new Task();

export function currentTask() {
  return current;
}

/**
 * Runs a handler as a new task, which ends at once unless it returns a promise.
 * @template T
 * @param {() => T} handler
 */
export function runTask(handler) {
  const outer = current;
  const own = new Task();
  current = own;
  let result;
  try {
    result = handler();
    return result;
  } finally {
    if (current === own && !(result instanceof Promise)) current = outer;
  }
}

/**
 * Returns a callback that resumes the current task.
 * @param {() => unknown} callback
 */
export function resuming(callback) {
  const own = current;
  return () => {
    current = own;
    return callback();
  };
}

/**
 * Returns a handler that can use the offsets of the current task, until it reads for itself.
 * @template {unknown[]} Values
 * @param {(...values: Values) => unknown} handler
 * @returns {(...values: Values) => unknown}
 */
export function inheriting(handler) {
  const { bases } = current;
  return (...values) => {
    current.inherited = bases;
    return handler(...values);
  };
}

/**
 * Makes promises resume the task that waits for them, just before it continues.
 *
 * `await` does not call `then`, but both get the promise's `constructor` before they subscribe. So
 * that getter runs in the waiting task, even if another one has made the promise.
 * @param {PromiseConstructor} Class
 */
export function withTasks(Class) {
  const { then } = Class.prototype;
  const settled = Class.resolve();
  let isSubscribing = false;

  /**
   * @param {Promise<unknown>} promise
   * @param {() => void} callback
   */
  const subscribe = (promise, callback) => {
    isSubscribing = true;
    try {
      then.call(promise, callback, callback);
    } finally {
      isSubscribing = false;
    }
  };

  Object.defineProperty(Class.prototype, "constructor", {
    configurable: true,
    get() {
      if (isSubscribing || !(this instanceof Class)) return Class;

      const resume = resuming(() => {});
      subscribe(this, () => {
        resume();
        // The task may next await a value that is not a promise, which no getter sees.
        subscribe(settled, resume);
      });
      return Class;
    },
    set(value) {
      Object.defineProperty(this, "constructor", { value, writable: true, configurable: true });
    },
  });
  return Class;
}
