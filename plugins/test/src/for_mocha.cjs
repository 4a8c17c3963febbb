// Prints each result of mocha as JSON, and for people.

/**
 * @typedef {{message?: string, stack?: string}} Failure
 * @typedef {{type: string, file?: string, parent?: {file?: string}, titlePath(): string[]}} Test
 * @typedef {{file?: string, tests: Test[], suites: Suite[]}} Suite
 * @typedef {{suite: Suite, stats: Record<string, number>,
 *   on(event: string, listener: (test: Test, error?: Failure) => void): void}} Runner
 */

const { process } = /** @type {any} */ (globalThis);
// A test may replace it.
const write = process.stdout.write.bind(process.stdout);

/** @type {Map<string, number>} */
const namesakes = new Map();

/** @param {Test} test @param {string} status @param {Failure} [error] */
function report(test, status, error) {
  const file = test.file ?? test.parent?.file;
  const names = test.titlePath();
  const key = JSON.stringify([file, names]);
  const occurrence = (namesakes.get(key) ?? -1) + 1;
  namesakes.set(key, occurrence);

  const failure = error && { message: String(error.message), detail: String(error.stack) };
  // A hook cannot be selected, so it runs again with its file.
  const kind = test.type === "hook" ? "error" : "result";
  const result = { kind, file, names, occurrence, status, ...failure };
  write(`##apex ${JSON.stringify(result)}\n${status}: ${names.join(" ")}\n`);
  if (failure) write(`${failure.detail}\n`);
}

/**
 * mocha adds the files of its configuration to those that apex has selected.
 * @param {Suite} root
 */
function keepSelected(root) {
  /** @param {{file?: string}} part */
  const isSelected = (part) => process.argv.includes(part.file);
  if (![...root.tests, ...root.suites].some(isSelected)) return;
  root.tests = root.tests.filter(isSelected);
  root.suites = root.suites.filter(isSelected);
}

module.exports = class {
  /** @param {Runner} runner */
  constructor(runner) {
    keepSelected(runner.suite);
    runner.on("pass", (test) => report(test, "passed"));
    runner.on("pending", (test) => report(test, "skipped"));
    runner.on("fail", (test, error) => report(test, "failed", error));
    runner.on("end", () => {
      const { passes, pending, failures } = runner.stats;
      write(`${passes} passing, ${pending} pending, ${failures} failing\n`);
    });
  }
};
