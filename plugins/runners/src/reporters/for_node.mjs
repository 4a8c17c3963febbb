// Prints each result of `node --test` as JSON.

/**
 * @typedef {{message?: string, stack?: string, cause?: Failure, failureType?: string}} Failure
 * @typedef {{name: string, nesting: number, file?: string, skip?: string | boolean,
 *   todo?: string | boolean, message?: string, details?: {type?: string, error?: Failure}}} Data
 */

/** @param {string} file */
const path = (file) => (file.startsWith("file://") ? decodeURIComponent(file.slice(7)) : file);

/** @param {string} type @param {Data} data */
function outcome(type, { skip, todo, details }) {
  const reason = skip ?? todo ?? false;
  if (reason !== false) return { status: "skipped", message: reason === true ? "" : reason };
  if (type === "test:pass") return { status: "passed" };

  const error = details?.error?.cause ?? details?.error;
  const message = String(error?.message ?? error);
  return { status: "failed", message, detail: error?.stack ?? message };
}

/** @param {AsyncIterable<{type: string, data: Data}>} events */
export default async function* report(events) {
  /** @type {Data[]} The test that has started at each level. */
  const open = [];
  /** @type {Map<string, number>} */
  const namesakes = new Map();
  /** @type {Map<string, string>} The end of what each file has printed to standard error. */
  const errors = new Map();

  for await (const { type, data } of events) {
    if (type === "test:start") open.splice(data.nesting, Infinity, data);
    if (type === "test:stderr" && data.file) {
      const file = path(data.file);
      errors.set(file, `${errors.get(file) ?? ""}${data.message}`.slice(-4000));
    }
    if (type !== "test:pass" && type !== "test:fail") continue;

    // Node does not count a suite, which matters only if its own code has failed.
    const isSuite = data.details?.type === "suite";
    const cause = data.details?.error?.failureType;
    const hasOwnError = type === "test:fail" && cause !== "subtestsFailed";
    if (isSuite && !hasOwnError) continue;

    const file = path(open[0]?.file ?? data.file ?? "");
    const isWholeFile = data.nesting === 0 && `/${file}`.endsWith(`/${data.name}`);
    const names = isWholeFile ? [] : [...open.slice(0, data.nesting), data].map((it) => it.name);
    const key = JSON.stringify([file, names]);
    const occurrence = (namesakes.get(key) ?? -1) + 1;
    namesakes.set(key, occurrence);

    const result = { file, names, occurrence, error: isSuite, ...outcome(type, data) };
    const printed = errors.get(file);
    if (isWholeFile && result.status === "failed" && printed) {
      result.message = printed.match(/^\w*Error\b.*/m)?.[0] ?? result.message;
      result.detail = printed;
    }
    yield `##apex ${JSON.stringify(result)}\n`;
  }
}
