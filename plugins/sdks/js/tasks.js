// Remembers what each run of a handler has seen of buffers, across its awaits.
//
// The engine has no async context. Instead, a promise or timer resumes the task that has made it.

class Task {
  /** @type {Map<bigint, number>} The version of each buffer that the task works from. */
  versions = new Map();
  /** @type {{id: bigint, text: string} | undefined} Only the last whole text, to limit memory. */
  lastRead;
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
 * Returns a `Promise` whose instances resume their task just before their continuations run.
 * @param {PromiseConstructor} Plain
 */
export function withTasks(Plain) {
  return new Proxy(Plain, {
    construct(_, [executor], subclass) {
      const resume = resuming(() => {});
      /** @param {(value: unknown) => void} settle */
      const wrap = (settle) => (/** @type {unknown} */ value) => {
        Plain.resolve().then(resume);
        settle(value);
      };
      /** @type {ConstructorParameters<PromiseConstructor>[0]} */
      const start = (resolve, reject) => executor(wrap(resolve), wrap(reject));
      return Reflect.construct(Plain, [start], subclass);
    },
  });
}
