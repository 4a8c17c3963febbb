// Makes commands, a formatter and a checker of a plain WASI program. It runs as a one-file tool,
// and the host appends a call of `serve`.

import apex from "apex";

/** @import { Buffer, Call, Decoration } from "apex" */

/**
 * @typedef {object} Command
 * @property {string[]} args
 * @property {"replace" | "show"} output
 *
 * @typedef {object} Uses The manifest's [program] table.
 * @property {string[]} files
 * @property {string[]} languages
 * @property {number} timeoutSeconds
 * @property {string[] | null} format
 * @property {string[] | null} check
 * @property {Record<string, Command>} commands
 *
 * @typedef {object} Program
 * @property {Uses} uses
 * @property {Record<string, string>} summaries
 * @property {string[]} sources The patterns of the buffers that it may read.
 * @property {number} saveMs How long it may format during a save.
 * @property {boolean} readsFiles Whether it may read the directory in which it runs.
 *
 * @typedef {{ code: number, stdout: string, stderr: string }} Result
 */

/** The limit of a proposal. */
const OUTPUT_LENGTH_MAX = 4 << 20;
const QUOTED_LENGTH_MAX = 1000;
const DIAGNOSTIC_COUNT_MAX = 1000;
const SAVE_HOOK = { order: 200, timeout: 2000 };
const TYPING_PAUSE_MS = 300;
/** The exit statuses of a filter that could not start, or has trapped. */
const NOT_FINISHED = [126, 134];
const BOM = "\ufeff";
const WITH_COLUMN = /^(?:(?<file>[^:]*):)?(?<line>\d+):(?<column>\d+)[:\s]\s*(?<message>\S.*)/;
const WITHOUT_COLUMN = /^(?<file>[^:]*):(?<line>\d+):(?!\d)\s*(?<message>\S.*)/;
const SEVERITY = /^(?:error|warning|note|info|hint|help):\s*(?=\S)/i;

/** @type {Program} */
let program;

/** @param {Program} described */
export function serve(described) {
  program = described;
  const { commands, format, check, timeoutSeconds } = program.uses;

  for (const [name, command] of Object.entries(commands)) {
    apex.command(name, program.summaries[name], (call) => runCommand(call, command));
  }

  if (format) {
    apex.command("Format", program.summaries.Format, (call) => {
      if (call.args) apex.decline("it formats only whole files; run Format without arguments");
      const buffer = bufferOf(call);
      return rewrite(buffer, expand(format, buffer), timeoutSeconds * 1000);
    });
    formatOnSave(format);
  }

  if (check) keepChecking(check);
}

/** @param {Buffer} buffer */
function serves(buffer) {
  const { files, languages } = program.uses;
  // The permissions are wider: for `test_*`, they cover a directory of such a name too.
  if (files.length > 0 && !files.some((pattern) => matchesFile(pattern, buffer.name))) return false;
  return languages.length === 0 || languages.some((name) => name.toLowerCase() === buffer.language);
}

/**
 * Applies a pattern without a slash to the last part of a path, and a relative one to any tail.
 * @param {string} pattern
 * @param {string} path
 */
function matchesFile(pattern, path) {
  const literal = pattern.replace(/[.+^${}()|[\]\\]/g, "\\$&");
  const expression = literal.replaceAll("?", ".").replaceAll("*", ".*");
  const start = /^[*/]/.test(pattern) ? "^" : "(?:^|/)";
  const name = pattern.includes("/") ? path : path.slice(path.lastIndexOf("/") + 1);
  return new RegExp(`${start}${expression}$`, "su").test(name);
}

/** @param {Call} call */
function bufferOf(call) {
  const { buffer } = call;
  if (apex.buffers().includes(buffer) && serves(buffer)) return buffer;

  const kinds = [...program.uses.files, ...program.uses.languages].join(", ") || "files";
  return apex.decline(`it works only on ${kinds}`);
}

/**
 * @param {Call} call
 * @param {Command} command
 */
async function runCommand(call, { args, output }) {
  const buffer = bufferOf(call);
  const words = [...expand(args, buffer), ...splitWords(call.args)];
  const timeoutMs = program.uses.timeoutSeconds * 1000;
  const selections = call.selections().filter(({ start, end }) => start < end);
  const isWhole = selections.every(({ start, end }) => end - start === buffer.length);
  if (isWhole && output === "replace") return rewrite(buffer, words, timeoutMs);

  const inputs = isWhole ? [buffer.snapshot()] : selections.map((range) => buffer.snapshot(range));
  const isCrlf = hasOnlyCrlf(buffer.read());
  const edits = [];
  for (const { start, end, version, text: input } of inputs) {
    const text = await filter(buffer, words, input, isCrlf, timeoutMs);
    if (output === "show") call.print(text.trimEnd());
    else if (text !== input) edits.push({ start, end, version, text });
  }
  if (edits.length > 0) await buffer.edit(edits).catch(explainRefusal);
}

/** @param {string[]} args */
function formatOnSave(args) {
  let removeNotice = () => {};
  apex.beforeSave(async (buffer) => {
    if (!apex.isGranted("file.put", `buffer:${buffer.name}`) || !serves(buffer)) return;

    removeNotice();
    await rewrite(buffer, expand(args, buffer), program.saveMs).catch((error) => {
      const text = `${pathOf(buffer)} is saved without formatting: ${error.message}`;
      removeNotice = apex.notify(text, "warning");
    });
  }, SAVE_HOOK);
}

/**
 * Replaces the whole text, unless that changes meanwhile. A program may move lines, so nobody could
 * tell where the change belongs.
 * @param {Buffer} buffer
 * @param {string[]} words
 * @param {number} timeoutMs
 */
async function rewrite(buffer, words, timeoutMs) {
  const { text: input, version } = buffer.snapshot();
  const output = await filter(buffer, words, input, hasOnlyCrlf(input), timeoutMs);
  if (output === input) return;

  // It has probably expected to change a file in place.
  if (output.trim() === "" && input.trim() !== "") {
    apex.fail("it printed nothing, so the text is unchanged; check its arguments");
  }
  if (buffer.version !== version) apex.fail("the text was edited while it ran; try again");
  await buffer.setText(output, version).catch(explainRefusal);
}

/** @param {Error} error */
function explainRefusal(error) {
  apex.fail(`its output was not applied: ${error.message}`);
}

/**
 * Returns the output of a run that has succeeded, with the buffer's byte order mark and line ends.
 * @param {Buffer} buffer
 * @param {string[]} words
 * @param {string} input
 * @param {boolean} isCrlf
 * @param {number} timeoutMs
 */
async function filter(buffer, words, input, isCrlf, timeoutMs) {
  const result = await run(buffer, words, plain(input, isCrlf), timeoutMs);
  if (result.code !== 0) apex.fail(describeFailure(result));

  /** @param {string} text */
  const countInvalid = (text) => text.split("\ufffd").length;
  if (countInvalid(result.stdout) > countInvalid(input)) {
    apex.fail("its output is not UTF-8, so the text is unchanged");
  }

  const output = isCrlf ? result.stdout.replace(/\r?\n/g, "\r\n") : result.stdout;
  return input.startsWith(BOM) && !output.startsWith(BOM) ? BOM + output : output;
}

/** @param {string} text */
function hasOnlyCrlf(text) {
  const count = text.split("\r\n").length - 1;
  return count > 0 && count === text.split("\n").length - 1;
}

/**
 * Returns a text as programs expect it.
 * @param {string} text
 * @param {boolean} isCrlf
 */
function plain(text, isCrlf) {
  const unmarked = text.startsWith(BOM) ? text.slice(BOM.length) : text;
  return isCrlf ? unmarked.replaceAll("\r\n", "\n") : unmarked;
}

/** @param {Result} result */
function describeFailure({ code, stdout, stderr }) {
  const ending = code < 0 ? "it was killed" : `it exited with status ${code}`;
  const words = (stderr.trim() || stdout.trim()).slice(0, QUOTED_LENGTH_MAX).toWellFormed();
  return words ? `${ending}: ${words}` : ending;
}

/**
 * @param {Buffer} buffer
 * @param {string[]} words
 * @param {string} input
 * @param {number} timeoutMs
 * @returns {Promise<Result>}
 */
async function run(buffer, words, input, timeoutMs) {
  // Otherwise a permission for the current directory could cover the home directory, or `/`.
  const directory = program.readsFiles ? buffer.isFile && buffer.root : "/";
  if (!directory) return apex.fail("it works only on the files of a project");

  const printed = { stdout: "", stderr: "" };
  let excess = "";
  /** @param {string} why */
  const stop = (why) => {
    excess ||= why;
    child.kill();
  };
  /** @param {"stdout" | "stderr"} stream */
  const collect = (stream) => (/** @type {string} */ text) => {
    if (printed[stream].length > OUTPUT_LENGTH_MAX) stop("it printed more than 4 MiB");
    else printed[stream] += text;
  };

  const child = apex.spawn(["@self", ...words], {
    directory,
    onStdout: collect("stdout"),
    onStderr: collect("stderr"),
  });
  const timer = setTimeout(() => stop(`it did not finish in ${timeoutMs / 1000} s`), timeoutMs);
  child.write(input);
  child.end();

  const { code } = await child.exited;
  clearTimeout(timer);
  if (excess) apex.fail(`${excess}, and was stopped; the text is unchanged`);
  return { code, ...printed };
}

/**
 * @param {string[]} args
 * @param {Buffer} buffer
 */
function expand(args, buffer) {
  // The name must not pass for an option.
  const name = pathOf(buffer).replace(/^-/, "./-");
  return args.map((word) => word.split("{file}").join(name));
}

/**
 * Returns the path of a buffer's file from the root of its project, or else its last part.
 * @param {Buffer} buffer
 */
function pathOf({ name, root }) {
  const isBelowRoot = root !== undefined && name.startsWith(`${root}/`);
  return name.slice((isBelowRoot ? root.length : name.lastIndexOf("/")) + 1);
}

/**
 * Splits a line at the spaces outside quotes. No other character is special.
 * @param {string} line
 */
function splitWords(line) {
  const words = line.match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? [];
  return words.map((word) => word.replace(/'([^']*)'|"([^"]*)"/g, "$1$2"));
}

/**
 * Checks one buffer at a time, when it is opened and after each pause in typing.
 * @param {string[]} args
 */
function keepChecking(args) {
  /** @type {Set<Buffer>} */
  const outdated = new Set();
  let isChecking = false;
  let timer = 0;

  const checkAll = async () => {
    if (isChecking) return;
    isChecking = true;
    for (const buffer of outdated) {
      outdated.delete(buffer);
      // The buffer may be closed meanwhile.
      await checkBuffer(buffer, args).catch(console.warn);
    }
    isChecking = false;
  };

  apex.follow(...program.sources);
  for (const event of /** @type {const} */ (["open", "edit", "save", "rename", "settings"])) {
    apex.on(event, (/** @type {Buffer} */ buffer) => {
      outdated.add(buffer);
      clearTimeout(timer);
      timer = setTimeout(checkAll, TYPING_PAUSE_MS);
    });
  }
  apex.on("close", (buffer) => outdated.delete(buffer));
}

/**
 * @param {Buffer} buffer
 * @param {string[]} args
 */
async function checkBuffer(buffer, args) {
  if (!buffer.isFile) return;
  if (!serves(buffer)) return buffer.decorate("check", []);

  const { version } = buffer;
  const timeoutMs = program.uses.timeoutSeconds * 1000;
  try {
    const result = await run(buffer, expand(args, buffer), buffer.read(), timeoutMs);
    // After an edit, another check follows.
    if (buffer.version === version) buffer.decorate("check", parseDiagnostics(buffer, result));
  } catch (error) {
    // Without this, the file would look clean.
    const text = `not checked: ${/** @type {Error} */ (error).message}`.replace(/\s+/g, " ");
    buffer.decorate("check", [{ ...locate(buffer, 1, 0), kind: "warning", text }]);
  }
}

/**
 * @param {Buffer} buffer
 * @param {Result} result
 * @returns {Decoration[]}
 */
function parseDiagnostics(buffer, result) {
  // eslint-disable-next-line no-control-regex -- Some programs colour their output even in a pipe.
  const printed = `${result.stdout}\n${result.stderr}`.replace(/\x1b\[[\d;]*m/g, "");
  const path = pathOf(buffer);
  /** @param {string} file */
  const isOwnFile = (file) => file === buffer.name || file.replace(/^\.?\//, "") === path;
  /** @param {string} file */
  const isOtherFile = (file) => program.readsFiles && /\.\w/.test(file) && !isOwnFile(file);

  const diagnostics = [];
  for (const row of printed.split("\n")) {
    const found = (WITH_COLUMN.exec(row) ?? WITHOUT_COLUMN.exec(row))?.groups;
    if (!found || isOtherFile(found.file ?? "")) continue;

    const text = found.message.replace(SEVERITY, "").slice(0, QUOTED_LENGTH_MAX).toWellFormed();
    const range = locate(buffer, Number(found.line), Number(found.column ?? 0));
    diagnostics.push({ ...range, kind: severityOf(found.message), text });
    if (diagnostics.length === DIAGNOSTIC_COUNT_MAX) break;
  }

  const hasCrashed = result.code < 0 || NOT_FINISHED.includes(result.code);
  const hasFailed = result.code !== 0 && diagnostics.length === 0;
  if (hasCrashed || hasFailed) apex.fail(describeFailure(result));
  return diagnostics;
}

/**
 * Returns the word at a position that counts from 1, or the whole line for column 0.
 * @param {Buffer} buffer
 * @param {number} lineNumber
 * @param {number} column
 */
function locate(buffer, lineNumber, column) {
  const line = buffer.line(Math.max(Math.min(lineNumber, buffer.lineCount) - 1, 0));
  if (column === 0 || line.text === "") return line.range(0, line.text.length);

  const index = line.index(Math.min(line.start + column, line.end) - 1);
  const [word] = /^[\p{L}\p{N}_]+|^./su.exec(line.text.slice(index)) ?? [""];
  return line.range(index, index + word.length);
}

/**
 * @param {string} message
 * @returns {Decoration["kind"]}
 */
function severityOf(message) {
  if (/^\W*warn/i.test(message)) return "warning";
  if (/^\W*(note|info)\b/i.test(message)) return "information";
  return /^\W*(hint|help)\b/i.test(message) ? "hint" : "error";
}
