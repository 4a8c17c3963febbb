// Prints each result of vitest as JSON when it is known. Its own JSON comes only at the end.

/**
 * @typedef {{file: string, line: number}} Frame
 * @typedef {{message: string, stack?: string, stacks?: Frame[], diff?: string, loc?: Frame,
 *   type?: string, VITEST_TEST_PATH?: string}} Failure
 * @typedef {{state: string, errors?: Failure[], note?: string}} Result
 * @typedef {{id: string, name: string, filepath?: string, tasks?: Task[], result?: Result,
 *   mode: string, suite?: Task, file?: Task}} Task
 * @typedef {string[] | {testFiles: string[], typecheckTestFiles: string[]}} Found
 */

const { env } = /** @type {any} */ (globalThis).process;
const isDebugged = "APEX_DEBUG_TEST" in env;
delete env.APEX_DEBUG_TEST;

// Stopping on exceptions would take half a minute, because Node's module loader throws hundreds.
function stopAtFailures() {
  const errors = /** @type {any} */ (Error);
  const capture = errors.captureStackTrace;
  /** @param {Error} error @param {Function} [top] */
  errors.captureStackTrace = function apexTestFailed(error, top) {
    capture(error, top ?? apexTestFailed);
    // eslint-disable-next-line no-debugger
    if (error.name === "AssertionError") debugger;
  };
}

if (isDebugged) {
  const script = encodeURIComponent(`(${stopAtFailures})()`);
  env.NODE_OPTIONS = `${env.NODE_OPTIONS ?? ""} --import=data:text/javascript,${script}`;
}

/** @type {Map<string, Map<string, number>>} The number of each task among its namesakes. */
const namesakes = new Map();
/** @type {Map<string | undefined, string>} */
const output = new Map();

/** @param {Task | undefined} task @returns {string[]} */
const names = (task) => (!task || task.filepath ? [] : [...names(task.suite), task.name]);

/** @param {Failure} error */
function describe(error) {
  const places = error.loc?.file ? [error.loc] : (error.stacks ?? []);
  const frames = places.map((it) => `${it.file}:${it.line}`);
  return [error.message, error.diff, frames.join("\n") || error.stack].join("\n");
}

/** @param {object} report */
function print(report) {
  if (!isDebugged) console.log(`##apex ${JSON.stringify(report)}`);
}

/** @param {Task} task @param {object} more */
function send(task, more) {
  const test = { file: (task.file ?? task).filepath, names: names(task) };
  const key = JSON.stringify(test);
  const numbers = namesakes.get(key) ?? new Map();
  namesakes.set(key, numbers.set(task.id, numbers.get(task.id) ?? numbers.size));
  print({ ...test, occurrence: numbers.get(task.id), ...more });
}

/** @param {Task} task */
function list(task) {
  if (task.tasks) task.tasks.forEach(list);
  else send(task, { kind: "listed" });
}

/** @param {Task} task */
function report(task) {
  task.tasks?.forEach(report);
  const { state = task.mode, errors = [], note } = task.result ?? {};
  if (task.tasks && errors.length === 0) return;
  const status = { pass: "passed", fail: "failed", skip: "skipped", todo: "skipped" }[state];
  const detail = [...errors.map(describe), output.get(task.id)].join("\n").trim();
  const message = errors[0]?.message ?? note;
  send(task, status ? { status, message, detail } : { kind: "listed" });
}

/** @param {Failure[]} errors */
function reportUnhandled(errors) {
  for (const error of errors) {
    const [file, names] = [error.VITEST_TEST_PATH, [error.type ?? "Unhandled Error"]];
    print({ kind: "error", file, names, message: error.message, detail: describe(error) });
  }
}

export default class {
  hasEvents = false;

  /**
   * Has an absolute path select only itself. vitest takes it for a part of other paths too.
   * @param {{projects?: Array<{globTestFiles?: (words?: string[]) => Promise<Found>}>}} vitest
   */
  onInit({ projects = [] }) {
    for (const project of projects) {
      const glob = project.globTestFiles?.bind(project);
      if (!glob) continue;
      project.globTestFiles = async (words = []) => {
        /** @param {string} file */
        const isMeant = (file) =>
          words.some((it) => it[0] !== "/" || `${file}/`.startsWith(it.replace(/\/?$/, "/")));
        const found = await glob(words);
        if (words.length === 0) return found;
        // Old versions have only one list.
        if (Array.isArray(found)) return found.filter(isMeant);
        return {
          ...found,
          testFiles: found.testFiles.filter(isMeant),
          typecheckTestFiles: found.typecheckTestFiles.filter(isMeant),
        };
      };
    }
  }

  /** @param {Array<{moduleId: string}>} files */
  onTestRunStart(files) {
    this.hasEvents = true;
    for (const { moduleId } of files) print({ kind: "listed", file: moduleId });
  }

  /** @param {{task: Task}} module */
  onTestModuleCollected(module) {
    print({ kind: "started", file: module.task.filepath });
    list(module.task);
  }

  /** @param {{taskId?: string, content: string}} log */
  onUserConsoleLog({ taskId, content }) {
    output.set(taskId, ((output.get(taskId) ?? "") + content).slice(-4000));
  }

  /** @param {{task: Task}} test */
  onTestCaseResult(test) {
    report(test.task);
  }

  /** @param {{task: Task}} module */
  onTestModuleEnd(module) {
    report(module.task);
  }

  /** @param {Array<{task: Task}>} modules @param {Failure[]} errors */
  onTestRunEnd(modules, errors) {
    for (const { task } of modules) report(task);
    reportUnhandled(errors);
  }

  /** Before version 3 there is only this. @param {Task[]} files @param {Failure[]} errors */
  onFinished(files = [], errors = []) {
    if (this.hasEvents) return;
    files.forEach(report);
    reportUnhandled(errors);
  }
}
