// Commands and lookups as functions. One that returns a promise runs until that settles.
import * as comparisons from "apex:tool/comparisons@1.6.0";
import * as desk from "apex:tool/desk@1.6.0";
import * as editor from "apex:tool/editor@1.6.0";
import * as input from "apex:tool/input@1.6.0";
import * as keymaps from "apex:tool/keymaps@1.6.0";
import * as overlays from "apex:tool/overlays@1.6.0";
import * as panels from "apex:tool/panels@1.6.0";
import * as selections from "apex:tool/selections@1.6.0";
import * as viewports from "apex:tool/viewports@1.6.0";

import { noteSeen } from "./basis.js";
import { Window, baseOf, rangeOf, spanOf } from "./buffers.js";
import { guarded, report, throwingRecord, toRecord } from "./errors.js";
import { giveKey, readKey } from "./input.js";
import { advice, checkFields, codeOf, explainMissing } from "./names.js";
import { askSecret, offer, pick, prompt } from "./overlays.js";
import { whenStarted } from "./requests.js";
import { currentTask } from "./tasks.js";

/** @import * as apex from "apex" */
/** @import { Executed } from "apex:tool/types@1.6.0" */

/** @type {Map<string, {summary: string, run(call: apex.Call): unknown, prompts?: boolean}>} */
const declared = new Map();
let areListed = false;
/** @type {Array<() => Error | undefined>} The checks that wait for all commands to be declared. */
const checks = [];
/** @type {Array<Parameters<apex.Apex["onLook"]>[1]>} */
const lookups = [];

/** @implements {apex.Call} */
class Call {
  #executed;
  #body;
  #selection;

  /** @param {Executed} executed */
  constructor(executed) {
    this.#executed = executed;
    this.id = executed.call;
    this.ui = executed.askedBy;
    this.args = executed.text.trim().replace(/^\S+\s*/, "") || executed.argument.trim();
    this.window = new Window(executed.window);
    this.#body = this.window.body;
    this.#selection = rangeOf(executed.bodySelection, versionIn(this.window));
    this.at = rangeOf(executed.at, Number(executed.version));
  }

  get selection() {
    this.#noteSeen(this.#selection.version);
    return this.#selection;
  }

  /** @param {number | undefined} version */
  #noteSeen(version) {
    if (this.#body && version !== undefined) noteSeen(this.#body.id, version);
  }

  get buffer() {
    return this.window.buffer;
  }

  get isInteractive() {
    return editor.isUi(this.#executed.askedBy);
  }

  get row() {
    return panels.rowOf(this.id) ?? undefined;
  }

  get rows() {
    return panels.selectedRows(this.id);
  }

  get place() {
    const place = comparisons.placeOf(this.id);
    if (!place) return undefined;
    return { ...place, firstLine: Number(place.firstLine), lineCount: Number(place.lineCount) };
  }

  /** @param {string} text */
  print(text) {
    editor.print(this.id, String(text).replace(/\n?$/, "\n"));
  }

  /** @param {string} title */
  prompt(title, text = "") {
    return prompt(this.id, title, text);
  }

  /** @param {string} title */
  askSecret(title) {
    return askSecret(this.id, title);
  }

  /**
   * @param {string} title
   * @param {string[]} steps
   */
  offer(title, steps, { detail = "" } = {}) {
    return offer(this.id, title, steps, detail);
  }

  /**
   * @template {string | apex.Item} T
   * @param {string} title
   * @param {apex.Items<T>} items
   */
  pick(title, items, options = {}) {
    return pick(this.id, title, items, options);
  }

  selections() {
    const { version, ranges, primary } = selections.current(this.id);
    this.#noteSeen(Number(version));
    return ranges.map(({ anchor, head }, index) => {
      const isBackward = head < anchor;
      const span = isBackward ? { q0: head, q1: anchor } : { q0: anchor, q1: head };
      return { ...rangeOf(span, Number(version)), isBackward, isPrimary: index === primary };
    });
  }

  /** @param {apex.Selection[]} ranges */
  select(ranges) {
    const directed = ranges.map((range) => {
      const { q0, q1 } = spanOf(range);
      return range.isBackward ? { anchor: q1, head: q0 } : { anchor: q0, head: q1 };
    });
    const primary = ranges.findIndex((range) => range.isPrimary);
    const base = BigInt(baseOf(this.buffer, ranges, "selection"));
    selections.select(this.id, base, directed, Math.max(primary, 0));
  }

  /** @param {string} name */
  action(name) {
    selections.runAction(this.id, name);
  }

  /** @param {string} mode */
  enterMode(mode) {
    keymaps.enterMode(this.id, mode);
  }

  /** @param {string} mode */
  readKey(mode) {
    return readKey(this.id, mode);
  }

  passKey() {
    input.passKey(this.id);
  }

  releaseKeys() {
    if (this.isInteractive) input.releaseKeys(this.id);
  }

  /** @param {apex.Range} target */
  moveTo(target, reach = "exclusive") {
    const code = codeOf("the reach", reach, ["exclusive", "inclusive", "lines"]);
    const base = BigInt(baseOf(this.buffer, [target], "selection"));
    input.moveTo(this.id, base, spanOf(target), code);
  }

  visible() {
    const own = viewports.visible().filter(({ ui, window }) => {
      return ui === this.ui && window === this.window.id;
    });
    if (own.length > 0) this.#noteSeen(this.buffer.version);
    return own.map(({ at }) => rangeOf(at, this.buffer.version));
  }
}

explainMissing("call", Call.prototype);

/**
 * Returns the version of a window's body, unless it is a terminal or the tool may not read it.
 * @param {Window} window
 */
function versionIn(window) {
  try {
    return window.buffer.version;
  } catch {
    return undefined;
  }
}

/** @type {apex.Apex["command"]} */
export function command(name, summary, run, options = {}) {
  if (typeof name !== "string" || typeof summary !== "string" || typeof run !== "function") {
    throw new TypeError("apex.command takes a name, a summary and a function");
  }
  checkFields("a command's options", options, ["prompts"]);
  if (!/^\S+$/.test(name)) throw new RangeError(`the command name "${name}" is not one word`);
  if (declared.has(name)) throw new RangeError(`the command ${name} is declared twice`);
  if (areListed) throw new Error("declare commands at the top level, before the tool has started");
  declared.set(name, { summary, run, prompts: options.prompts });
}

/**
 * Reports a command line that does not start with one of the tool's commands. It may be empty.
 * @param {string} owner
 * @param {string} line
 */
export function checkCommand(owner, line) {
  if (typeof line !== "string") throw new TypeError(`${owner} takes the name of a command`);
  const [name] = line.trim().split(/\s/);
  // An error that is made now has the caller's line.
  const error = new RangeError(`${owner}: the tool has no command ${name}`);
  const check = () => {
    if (name === "" || declared.has(name)) return undefined;
    const names = [...declared.keys()];
    error.message += `; ${names.length > 0 ? advice(name, names) : "add it with apex.command"}`;
    return error;
  };
  if (!areListed) checks.push(check);
  else if (check()) throw error;
}

/** Tells the UI which commands open a prompt or picker. */
export function declarePrompts() {
  const names = [...declared].filter(([, { prompts }]) => prompts).map(([name]) => name);
  if (names.length > 0) overlays.declareCommands(names);
}

/** @type {apex.Apex["onLook"]} */
export function onLook(pattern, handler) {
  const port = String(lookups.push(handler) - 1);
  whenStarted(() => desk.addRule(0n, pattern, port));
}

/** @type {import("apex:tool/commands@1.6.0").Exports} */
export const commands = {
  listCommands() {
    areListed = true;
    for (const error of checks.splice(0).flatMap((check) => check() ?? [])) report(error);
    return Array.from(declared, ([name, { summary }]) => ({ name, summary }));
  },
  run(name, executed) {
    const result = throwingRecord(() => {
      currentTask().isCommand = true;
      return declared.get(name)?.run(new Call(executed));
    });
    if (!(result instanceof Promise)) return true;
    const ended = result.finally(() => giveKey(executed.call));
    ended.then(
      () => desk.done(executed.call, { tag: "ok" }),
      (error) => desk.done(executed.call, { tag: "err", val: toRecord(error) }),
    );
    return false;
  },
};

/** @type {import("apex:tool/plumber@1.6.0").Exports} */
export const plumber = {
  plumb(port, { text, window }) {
    const result = throwingRecord(() => lookups[Number(port)]?.(text, new Window(window)) ?? true);
    guarded(() => result);
    return result !== false;
  },
};
