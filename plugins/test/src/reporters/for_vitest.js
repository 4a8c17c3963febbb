// Prints each result of vitest as JSON when it is known. Its own JSON comes only at the end.

/**
 * @typedef {{file: string, line: number}} Frame
 * @typedef {{message: string, stack?: string, stacks?: Frame[], diff?: string,
 *   loc?: Frame}} Failure
 * @typedef {{state: string, errors?: Failure[]}} Result
 * @typedef {{name: string, filepath?: string, tasks?: Task[], result?: Result, mode: string,
 *   suite?: Task, file?: Task}} Task
 */

/** @param {Task | undefined} task @returns {string[]} */
const names = (task) => (!task || task.filepath ? [] : [...names(task.suite), task.name]);

/** @param {Failure} error */
function describe(error) {
  const places = error.loc?.file ? [error.loc] : (error.stacks ?? []);
  const frames = places.map((it) => `${it.file}:${it.line}`);
  return [error.message, error.diff, frames.join("\n") || error.stack].join("\n");
}

/** @param {Task} task */
function send(task) {
  task.tasks?.forEach(send);
  const state = task.result?.state;
  const errors = task.result?.errors ?? [];
  if (task.tasks && errors.length === 0) return;
  const report = {
    file: (task.file ?? task).filepath,
    names: names(task),
    status: state === "pass" ? "passed" : state === "fail" ? "failed" : "skipped",
    message: errors[0]?.message,
    detail: errors.map(describe).join("\n"),
  };
  console.log(`##apex ${JSON.stringify(report)}`);
}

export default class {
  /** @param {{task: Task}} test */
  onTestCaseResult(test) {
    send(test.task);
  }

  /** @param {{task: Task}} module */
  onTestModuleEnd(module) {
    send(module.task);
  }

  /** Before version 3 there is only this. @param {Task[]} files */
  onFinished(files = []) {
    files.forEach(send);
  }
}
