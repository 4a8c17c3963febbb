// apex-tool
// id = "org.apex.jj"
// version = "0.1.0"
// summary = "Marks changed lines, and shows and describes changes with Jujutsu (jj)."
// roles.version-control.projects = [".jj"]
// roles.version-control.watch = [".jj/repo/op_heads/heads", ".jj/working_copy/checkout"]
// want = [
//   { cap = "shard.follow", scope = "buffer:*", reason = "to mark changed lines" },
//   { cap = "shard.propose", scope = "buffer:*", reason = "to show panels and comparisons" },
//   { cap = "dir.read", scope = "open-project", reason = "to find the repository" },
//   { cap = "file.open", scope = "*", reason = "to open a changed file" },
//   { cap = "notify", reason = "to show the current change in the status row" },
//   { cap = "process.run", scope = "jj ...", directory = "trusted-project",
//     inherit = ["JJ_*", "XDG_*", "GNUPGHOME", "SSH_AUTH_SOCK"],
//     reason = "to read and change the repository" },
// ]
// actions = [
//   { label = "Jujutsu", menu = "g", group = "More" },
//   { run = "JjOpen", label = "Open the file", when = "window:+Change", hint = "open", in = "" },
//   { run = "JjShow", label = "Show the change", when = "window:+Graph", hint = "show", in = "" },
//   { run = "Status", label = "Jujutsu status", menu = "g g", group = "Inspect",
//     words = "jj status, version control", icon = "source-control", in = "palette launcher" },
//   { run = "Diff", label = "Compare with parent", menu = "g D", group = "Inspect",
//     when = "file|window:+Change", hint = "diff", words = "jj diff" },
//   { run = "Log", label = "Jujutsu log", menu = "g l", group = "Inspect", words = "jj log" },
//   { run = "JjDescribe", label = "Describe change", menu = "g e", group = "Change",
//     hint = "describe", words = "jj describe", icon = "edit", in = "palette title" },
//   { run = "JjNew", label = "New change", menu = "g a", group = "Change", hint = "new",
//     words = "jj new", icon = "add", in = "palette title" },
//   { run = "Commit", label = "Commit", menu = "g c", group = "Change", hint = "commit",
//     words = "jj commit", icon = "check", in = "palette title" },
//   { run = "JjUndo", label = "Undo in jj", menu = "g Z", group = "Change", hint = "undo" },
//   { run = "JjRedo", label = "Redo in jj", menu = "g Y", group = "Change" },
//   { run = "JjClose", label = "Close", when = "comparison", hint = "close", in = "" },
//   { run = "NextHunk", label = "Next change in jj", menu = "l h", group = "List", when = "file" },
//   { run = "PrevHunk", label = "Previous change in jj", menu = "l H", group = "List",
//     when = "file" },
// ]
// keys = { "Ctrl-Shift-G" = "Status", "Alt-J" = "NextHunk", "Alt-Shift-J" = "PrevHunk" }
// titles = { "+Change" = "Jujutsu", "+Graph" = "Jujutsu log" }
// limits.memory-mib = 256
//
// [commands]
// Status.effect = "jump"
// Log.effect = "jump"
// NextHunk.effect = "jump"
// PrevHunk.effect = "jump"
// Diff = {}
// Commit = {}
// JjDescribe = {}
// JjNew = {}
// JjUndo = {}
// JjRedo = {}
// JjOpen = { effect = "jump", hidden = true }
// JjShow.hidden = true
// JjClose.hidden = true

// Every jj command first records the files in a snapshot, which is an operation of its own. A
// snapshot in the background would wake this tool again, and be what the user's next `jj undo`
// takes back. So only commands make one, and saving while the status panel is open.

import apex from "apex";

/** @import { Buffer, Call, Decoration, Row, Side } from "apex" */
/** @typedef {{ letter: string, path: string, source: string }} File */
/**
 * @typedef {object} Change
 * @property {string} id
 * @property {string} commit
 * @property {string} description
 * @property {string[]} parents
 * @property {string[]} conflicts
 * @property {File[]} files
 */

const NO_SNAPSHOT = "--ignore-working-copy";
const OUTPUT_LENGTH_MAX = 8_000_000;
const MARKED_LENGTH_MAX = 2_000_000;
const SIGN_COUNT_MAX = 5000;
const FILE_COUNT_MAX = 1000;
const LOG_COUNT_MAX = 500;
const PAUSE_MS = 100;
const NOTICE_MS = 5000;

/** A divergent change has several commits, so its own id would be ambiguous. */
const ID = "stringify(if(divergent, commit_id, change_id))";
const FILE_TEMPLATE = jsonTemplate({
  letter: "json(file.status_char())",
  path: "json(file.path())",
  source: "json(file.source().path())",
});
const CHANGE_TEMPLATE = jsonTemplate({
  id: `json(${ID})`,
  commit: "json(commit_id)",
  description: "json(description)",
  parents: "json(parents.map(|parent| parent.commit_id()))",
  conflicts: "json(conflicted_files.map(|file| file.path()))",
  files: `"[" ++ diff.files().map(|file| ${FILE_TEMPLATE}).join(",") ++ "]"`,
});
const LOG_TEMPLATE = jsonTemplate({
  id: `json(${ID})`,
  notes: `json(stringify(separate(" ", bookmarks, if(conflict, "conflict"), if(empty, "empty"))))`,
  description: "json(description.first_line())",
});

/** @type {Record<string, string>} */
const LETTER_STYLES = { A: "diff.plus", D: "diff.minus", U: "error" };
const PANEL_KEYS = { e: "JjDescribe", a: "JjNew", c: "Commit", "Shift-Z": "JjUndo" };

/** @type {Map<Buffer, { key: string, text: string }>} The parent's text of each marked file. */
const baselines = new Map();
/** @type {Set<Buffer>} */
let visible = new Set();
/** @type {Set<string>} The repositories that have text in the status row. */
const shownRoots = new Set();
let lastRefresh = Promise.resolve();

apex.command("Status", "lists the files of the current change", showStatus);
apex.command("Log", "lists the changes", showLog);
apex.command("Diff", "compares the file with its parent's version", showDiff);
apex.command("NextHunk", "goes to the next changed lines", (call) => jump(call, true));
apex.command("PrevHunk", "goes to the previous changed lines", (call) => jump(call, false));
apex.command("Commit", "describes the change and starts a new one", commit, { prompts: true });
apex.command("JjDescribe", "sets the first line of the description", describe, { prompts: true });
apex.command("JjNew", "starts a new change", (call) => move(call, ["new", revisionOf(call)]));
apex.command("JjUndo", "takes back jj's last operation", undo);
apex.command("JjRedo", "restores the operation that was undone", (call) => move(call, ["redo"]));
apex.command("JjShow", "compares a file of the log's current row", showChange, { prompts: true });
apex.command("JjOpen", "opens the current row's file", (call) => {
  return apex.open(`${locate(call)}/${pathOf(call)}`, { existing: true });
});
apex.command("JjClose", "closes the panel or comparison", (call) => {
  (call.place ? apex.comparison(call.place.name) : apex.panel(call.buffer.name)).close();
});

const refreshSoon = afterPause(refresh);
const paintSoon = afterPause(() => [...baselines.keys()].forEach(paint));

for (const event of /** @type {const} */ (["start", "open", "rename", "settings", "repository"])) {
  apex.on(event, refreshSoon);
}
apex.on("edit", (buffer) => baselines.has(buffer) && paintSoon());
apex.on("close", (buffer) => {
  baselines.delete(buffer);
  visible.delete(buffer);
});
apex.on("scroll", () => visibleBuffers().every((buffer) => visible.has(buffer)) || refreshSoon());
apex.on("save", async (buffer) => {
  const root = rootOf(buffer);
  if (root && statusPanel(root).isOpen) await readChange(root, "@").catch(console.debug);
});

// Commands

/** @param {Call} call */
async function showStatus(call) {
  const root = locateToShow(call);
  if (!call.isInteractive) return call.print((await jj(root, ["status"])).stdout);
  if (call.window.body?.name === `${root}/+Change`) return statusPanel(root).close();

  const rows = statusRows(await readChange(root, "@"));
  bindKeys(root);
  statusPanel(root).show(rows, { focus: call, current: rows[1]?.id });
}

/** @param {Call} call */
async function showLog(call) {
  const root = locateToShow(call);
  if (!call.isInteractive) return call.print((await jj(root, ["log"])).stdout);

  const rows = await logRows(root);
  bindKeys(root);
  logPanel(root).show(rows, { focus: call });
}

/** @param {Call} call */
async function showDiff(call) {
  const root = locate(call);
  const path = pathOf(call);
  if (!call.isInteractive) {
    return call.print((await jj(root, ["diff", "--git", fileset(path)])).stdout);
  }

  const change = await readChange(root, "@");
  const label = "Working copy";
  if (call.buffer.isFile) return compare(call, change, path, { label, buffer: call.buffer });
  await compare(call, change, path, { label, text: await readFile(root, change.commit, path) });
}

/** @param {Call} call */
async function showChange(call) {
  const root = locate(call);
  const change = await readChange(root, revisionOf(call));
  if (change.files.length === 0) apex.fail("this change is empty");

  const items = change.files.map(({ letter, path }) => ({ label: path, detail: letter }));
  const item = await call.pick(`Files of ${shortId(change)}`, items);
  if (!item) return;
  const text = await readFile(root, change.commit, item.label);
  await compare(call, change, item.label, { label: shortId(change), text });
}

/**
 * @param {Call} call
 * @param {Change} change
 * @param {string} path
 * @param {Side} after
 */
async function compare(call, change, path, after) {
  const root = locate(call);
  const text = await readFile(root, change.parents[0], fileIn(change, path)?.source ?? path);
  const before = { label: change.parents.length > 1 ? "First parent" : "Parent", text };
  bindKeys(root);
  apex.comparison(`${root}/+Parent`).show(call, { before, after, path: `${root}/${path}` });
}

/**
 * @param {Call} call
 * @param {boolean} isForward
 */
async function jump(call, isForward) {
  const { buffer } = call;
  const root = locate(call);
  if (!baselines.has(buffer)) await readBaseline(buffer, root, await readChange(root, "@"));

  const here = buffer.lineAt(call.window.selection.start).number;
  const lines = hunksOf(buffer).map((hunk) => hunk.start);
  if (!isForward) lines.reverse();
  const target = lines.find((line) => (isForward ? line > here : line < here)) ?? lines[0];
  if (target === undefined) apex.fail("this file has no marked lines");
  await buffer.show(`#${buffer.line(target).start}`);
}

/** @param {Call} call */
async function describe(call) {
  const revision = revisionOf(call);
  const message = await askMessage(call, revision);
  if (message !== undefined) await operate(call, ["describe", `--message=${message}`, revision]);
}

/** @param {Call} call */
async function commit(call) {
  requireSaved(locate(call));
  const message = await askMessage(call, "@");
  if (message !== undefined) await move(call, ["commit", `--message=${message}`]);
}

/**
 * Returns a description with a new first line, or nothing if the user cancels.
 * @param {Call} call
 * @param {string} revision
 */
async function askMessage(call, revision) {
  const root = locate(call);
  if (!call.args && !call.isInteractive) apex.fail("give the description after the command");
  const change = await readChange(root, revision);
  const [old, ...rest] = change.description.split("\n");
  const subject = call.args || (await call.prompt(`Describe ${shortId(change)}`, old));
  if (subject === undefined) return undefined;

  const now = await readChange(root, revision);
  if (now.id !== change.id || now.description !== change.description) {
    apex.fail(`the repository changed meanwhile; try again with: ${subject}`);
  }
  return [subject, ...rest].join("\n");
}

/** @param {Call} call */
async function undo(call) {
  const root = locate(call);
  requireSaved(root);
  const operation = await operationToUndo(root);
  if (operation.is_snapshot) {
    const warning = "this would take back your last edits to the files";
    if (!call.isInteractive) apex.fail(`${warning}; run \`jj undo\` if you want that`);
    const choices = ["Keep the edits", "Take them back"];
    if ((await call.pick("Undo your last edits to the files?", choices)) !== choices[1]) return;
    const now = await operationToUndo(root);
    if (now.id !== operation.id) apex.fail("the repository changed meanwhile; try again");
  }
  await move(call, ["undo"]);
}

/**
 * Runs an operation that leaves the current change, or rewrites its files.
 * @param {Call} call
 * @param {string[]} args
 */
function move(call, args) {
  requireSaved(locate(call));
  return operate(call, args);
}

/**
 * @param {Call} call
 * @param {string[]} args
 */
async function operate(call, args) {
  const report = (await jj(locate(call), args)).stderr.trim();
  await refresh();
  if (!call.isInteractive) return call.print(report);

  // The status row has room for the start of the first line.
  const [summary] = report.match(/.{1,80}/u) ?? [];
  if (summary) setTimeout(apex.notify(summary), NOTICE_MS);
}

/** @param {string} root */
function requireSaved(root) {
  const modified = apex.buffers().filter((buffer) => buffer.isFile && buffer.isModified);
  const unsaved = modified.find((buffer) => buffer.root === root);
  if (unsaved) apex.fail(`${pathIn(root, unsaved)} has unsaved changes; save it first`);
}

// What a window refers to

/**
 * Returns the root of a buffer's repository, if this tool has the role there.
 * @param {Buffer} buffer
 */
function rootOf(buffer) {
  try {
    const settings = buffer.settings();
    if (settings["role.version-control"] !== settings.tool) return undefined;
    const root = settings["project.root"] ?? apex.files.root(buffer.directory);
    return apex.files.kind(`${root}/.jj`) ? root : undefined;
  } catch {
    // The buffer has been closed, or is in no project.
    return undefined;
  }
}

/** @param {Call} call */
function locate(call) {
  return rootOf(call.buffer) ?? apex.fail("jj does not serve this window; use one in a repository");
}

/**
 * A terminal has no buffer, so it gets a repository on the screen. That guess is only for reading.
 * @param {Call} call
 */
function locateToShow(call) {
  if (call.window.body) return locate(call);
  return visibleBuffers().map(rootOf).find(Boolean) ?? locate(call);
}

/** @param {Call} call */
function pathOf(call) {
  if (call.buffer.isFile) return pathIn(locate(call), call.buffer);
  return call.row?.match(/^file:(.*)/s)?.[1] ?? apex.fail("choose a file first");
}

/**
 * @param {string} root
 * @param {Buffer} buffer
 */
function pathIn(root, buffer) {
  return (buffer.settings()["project.file"] ?? buffer.name).slice(root.length + 1);
}

/** @param {Call} call */
function revisionOf(call) {
  if (call.buffer.isFile || !call.buffer.name.endsWith("/+Graph")) return "@";
  return call.row?.match(/^change:(.*)/)?.[1] ?? apex.fail("choose a change first");
}

function visibleBuffers() {
  return apex.buffers().filter((buffer) => buffer.visible().length > 0);
}

/** Returns the repository in the top row, which the status describes even in a library. */
function currentRoot() {
  try {
    const current = visibleBuffers()[0]?.settings()["project.current"];
    const own = current && apex.buffers().find((buffer) => buffer.name.startsWith(`${current}/`));
    return own ? rootOf(own) : undefined;
  } catch {
    // The buffer has been closed.
    return undefined;
  }
}

// The screen

/** Updates the marks, the panels and the status row, after any update that is in progress. */
function refresh() {
  lastRefresh = lastRefresh.then(async () => {
    visible = new Set(visibleBuffers());
    const roots = new Map([...visible].map((buffer) => [buffer, rootOf(buffer)]));
    for (const buffer of baselines.keys()) if (!roots.get(buffer)) unmark(buffer);

    const stale = new Set(shownRoots);
    for (const root of new Set([...roots.values(), currentRoot()])) {
      if (!root) continue;
      const buffers = [...visible].filter((buffer) => roots.get(buffer) === root);
      try {
        await refreshRepository(root, buffers);
        stale.delete(root);
      } catch (error) {
        // Usually the project is not trusted. A command shows the reason.
        console.debug(error);
        buffers.forEach(unmark);
      }
    }
    for (const root of stale) {
      apex.status(root, "");
      shownRoots.delete(root);
    }
  }).catch(console.error);
  return lastRefresh;
}

/**
 * @param {string} root
 * @param {Buffer[]} buffers
 */
async function refreshRepository(root, buffers) {
  for (const buffer of buffers) {
    try {
      buffer.watchRepository();
    } catch (error) {
      // A directory listing cannot be watched, for example.
      console.debug(error);
    }
  }
  const change = await readChange(root, "@", [NO_SNAPSHOT]);
  const state = change.conflicts.length > 0 ? " (conflict)" : "";
  apex.status(root, `@ ${shortId(change)}${state} ${subjectOf(change)}`, "Log");
  shownRoots.add(root);

  for (const buffer of buffers) {
    await readBaseline(buffer, root, change).catch(() => unmark(buffer));
  }
  // Panels outlive the tool, but their keys do not.
  if (statusPanel(root).isOpen || logPanel(root).isOpen) bindKeys(root);
  statusPanel(root).update(statusRows(change));
  if (logPanel(root).isOpen) logPanel(root).update(await logRows(root, [NO_SNAPSHOT]));
}

/**
 * @param {Buffer} buffer
 * @param {string} root
 * @param {Change} change
 */
async function readBaseline(buffer, root, change) {
  const isMerge = change.parents.length > 1;
  if (isMerge || !buffer.isFile || buffer.settings().encoding) return unmark(buffer);

  const path = pathIn(root, buffer);
  const file = fileIn(change, path);
  const source = file?.source ?? path;
  const key = `${change.parents[0]}:${source}`;
  if (baselines.get(buffer)?.key !== key) {
    const text = await readFile(root, change.parents[0], source);
    // Otherwise all of an ignored file would be marked as new.
    if (text === "" && !file) return unmark(buffer);
    if (!apex.buffers().includes(buffer)) return;
    baselines.set(buffer, { key, text });
  }
  paint(buffer);
}

/** @param {Buffer} buffer */
function unmark(buffer) {
  if (baselines.delete(buffer)) buffer.draw("jj", []);
}

/** @param {Buffer} buffer */
function paint(buffer) {
  /** @type {Decoration[]} */
  const signs = [];
  for (const { start, end, text, style } of hunksOf(buffer)) {
    for (let number = start; number < end && signs.length < SIGN_COUNT_MAX; number++) {
      const line = buffer.line(number);
      signs.push({ start: line.start, end: line.end, kind: "sign", text, style });
    }
  }
  buffer.draw("jj", signs, { priority: -10 });
}

/**
 * Returns the lines to mark. Removed lines are marked on the line above them.
 * @param {Buffer} buffer
 */
function hunksOf(buffer) {
  const baseline = baselines.get(buffer);
  if (!baseline || buffer.length > MARKED_LENGTH_MAX) return [];
  return apex.changedLines(baseline.text, buffer.read()).map(({ before, after }) => {
    if (before.start === before.end) return { ...after, text: "+", style: "diff.plus" };
    if (after.start < after.end) return { ...after, text: "~", style: "diff.delta" };
    const start = Math.max(after.start - 1, 0);
    return { start, end: start + 1, text: after.start === 0 ? "‾" : "_", style: "diff.minus" };
  });
}

/** @param {string} root */
function statusPanel(root) {
  return apex.panel(`${root}/+Change`, { activate: "JjOpen" });
}

/** @param {string} root */
function logPanel(root) {
  return apex.panel(`${root}/+Graph`, { side: "bottom", activate: "JjShow" });
}

/** @param {string} root */
function bindKeys(root) {
  apex.bind({ output: `${root}/+Change` }, { Enter: "JjOpen", d: "Diff", ...PANEL_KEYS });
  apex.bind({ output: `${root}/+Graph` }, { Enter: "JjShow", ...PANEL_KEYS });
  apex.bind({ output: `${root}/+Parent` }, { q: "JjClose" });
}

/**
 * @param {Change} change
 * @returns {Row[]}
 */
function statusRows(change) {
  const letters = new Map(change.conflicts.map((path) => [path, "U"]));
  for (const { path, letter } of change.files) if (!letters.has(path)) letters.set(path, letter);

  const heading = [{ text: `${shortId(change)} `, style: "keyword" }, subjectOf(change)];
  const rows = [{ id: "heading", text: heading }];
  for (const [path, letter] of [...letters].slice(0, FILE_COUNT_MAX)) {
    const style = LETTER_STYLES[letter] ?? "diff.delta";
    rows.push({ id: `file:${path}`, text: [{ text: `${letter} `, style }, path] });
  }
  const omitted = letters.size - FILE_COUNT_MAX;
  if (omitted > 0) rows.push({ id: "note", text: [`and ${omitted} more`] });
  if (letters.size === 0) rows.push({ id: "note", text: ["No changed files"] });
  return rows;
}

/**
 * @param {string} root
 * @param {string[]} options
 * @returns {Promise<Row[]>}
 */
async function logRows(root, options = []) {
  const args = ["log", `--limit=${LOG_COUNT_MAX}`, "-T", `"\\0" ++ ${LOG_TEMPLATE}`, ...options];
  return (await jj(root, args)).stdout.trimEnd().split("\n").map((line, index) => {
    const [graph, json] = line.split("\0");
    if (!json) return { id: `graph:${index}`, text: graph };
    const change = JSON.parse(json);
    const id = { text: `${shortId(change)} `, style: "keyword" };
    const notes = { text: ` ${change.notes}`, style: "comment" };
    return { id: `change:${change.id}`, text: [graph, id, subjectOf(change), notes] };
  });
}

/** @param {{ id: string }} change */
function shortId({ id }) {
  return id.slice(0, 8);
}

/** @param {{ description: string }} change */
function subjectOf({ description }) {
  return description.split("\n")[0] || "(no description)";
}

/** @param {() => unknown} action */
function afterPause(action) {
  /** @type {number | undefined} */
  let timer;
  return () => {
    clearTimeout(timer);
    timer = setTimeout(action, PAUSE_MS);
  };
}

// Running jj

/**
 * @param {string} root
 * @param {string} revision
 * @param {string[]} options
 * @returns {Promise<Change>}
 */
async function readChange(root, revision, options = []) {
  const args = ["log", "--no-graph", "-r", revision, "-T", CHANGE_TEMPLATE, ...options];
  return JSON.parse((await jj(root, args)).stdout);
}

/**
 * @param {Change} change
 * @param {string} path
 */
function fileIn(change, path) {
  return change.files.find((file) => file.path === path);
}

/**
 * Returns a file's text in a commit, which is empty if the commit lacks the file.
 * @param {string} root
 * @param {string} commit
 * @param {string} path
 */
async function readFile(root, commit, path) {
  // A missing file is an error for a plain path, but not for an expression.
  const files = `${fileset(path)} & all()`;
  const { stdout } = await jj(root, ["file", "show", NO_SNAPSHOT, "-r", commit, "-T", '""', files]);
  return stdout.includes("\0") ? apex.fail(`${path} is a binary file`) : stdout;
}

/**
 * After an undo or a redo, jj continues from the operation that it has restored.
 * @param {string} root
 * @param {string[]} options
 * @returns {Promise<{ id: string, is_snapshot: boolean }>}
 */
async function operationToUndo(root, options = []) {
  const args = ["op", "log", "--no-graph", "--limit=1", "-T", "json(self)", ...options];
  const operation = JSON.parse((await jj(root, args)).stdout);
  const restored = operation.description.match(/^(?:un|re)do: restore to operation (\w+)/)?.[1];
  return restored ? operationToUndo(root, [`--at-operation=${restored}`]) : operation;
}

/**
 * @param {string} root
 * @param {string[]} args
 */
async function jj(root, args) {
  const argv = ["jj", "--color=never", "--no-pager", "--config=ui.log-word-wrap=false", ...args];
  const output = { stdout: "", stderr: "" };
  const child = apex.spawn(argv, {
    directory: root,
    onStderr: (text) => (output.stderr += text),
    onStdout(text) {
      if (output.stdout.length > OUTPUT_LENGTH_MAX) child.kill();
      else output.stdout += text;
    },
  });
  child.end();
  const { code } = await child.exited;
  if (output.stdout.length > OUTPUT_LENGTH_MAX) apex.fail("jj's output is too long to show");
  if (code !== 0) apex.fail(output.stderr.trim().replace(/^Error: /, "") || "jj was stopped");
  return output;
}

/**
 * Quotes a path, which jj would otherwise read as an expression.
 * @param {string} path
 */
function fileset(path) {
  return `root-file:"${path.replace(/["\\]/g, "\\$&")}"`;
}

/**
 * Returns a template that prints a JSON object.
 * @param {Record<string, string>} fields templates that print JSON values
 */
function jsonTemplate(fields) {
  const members = Object.entries(fields).map(([key, value]) => `'"${key}":' ++ ${value}`);
  return `"{" ++ ${members.join(' ++ "," ++ ')} ++ "}"`;
}
