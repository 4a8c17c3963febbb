// Panels and keymaps.
import * as comparisons from "apex:tool/comparisons@1.6.0";
import * as input from "apex:tool/input@1.6.0";
import * as keymaps from "apex:tool/keymaps@1.6.0";
import * as panels from "apex:tool/panels@1.6.0";

import { checkCommand } from "./commands.js";
import { checkFields, codeOf, explainMissing } from "./names.js";
import { whenStarted } from "./requests.js";

/** @import * as apex from "apex" */

/** The sides of the screen, in the order of their numbers. */
const SIDES = ["left", "right", "bottom"];
const VIM_MODES = ["normal", "visual", "operator", "insert"];
const PANEL_FIELDS = ["side", "size", "activate", "toggle", "follow", "check", "drop", "multiple"];
/** The fields of a row that only a table has. */
const PART_FIELDS = ["columns", "icon", "isChecked"];
const ROW_FIELDS = ["id", "text", "depth", "isExpanded", ...PART_FIELDS];

/** @type {apex.Apex["panel"]} */
export function panel(name, given = {}) {
  checkFields("a panel's options", given, PANEL_FIELDS);
  const { side = "left", size = 0, activate = "", toggle = "", follow = "" } = given;
  checkCommand("a panel's activate", activate);
  checkCommand("a panel's toggle", toggle);
  checkCommand("a panel's follow", follow);
  const { check = "", drop = "", multiple = false } = given;
  checkCommand("a panel's check", check);
  checkCommand("a panel's drop", drop);

  const options = { name, side: sideOf(side), size, activate, toggle };
  const table = { panel: options, onCheck: check, onDrop: drop, multiple };
  const isTable = (/** @type {apex.Row[]} */ rows) =>
    check || drop || multiple || rows.some((row) => PART_FIELDS.some((it) => it in Object(row)));

  if (follow) whenStarted(() => comparisons.followRows(name, follow));
  const isOpen = () => panels.windowOf(name) !== null;
  /** @type {apex.Panel} */
  const result = {
    get isOpen() {
      return isOpen();
    },
    show(rows, how = {}) {
      checkFields("the options of show", how, ["current", "focus"]);
      const [current, focus] = [how.current ?? null, callOf(how.focus)];
      if (isTable(rows)) panels.showTable(table, rows.map(tableRowOf), current, focus);
      else panels.show(options, rows.map(rowOf), current, focus);
    },
    update(rows, current) {
      if (!isOpen()) return;
      if (isTable(rows)) panels.updateTable(name, rows.map(tableRowOf), current ?? null);
      else panels.update(name, rows.map(rowOf), current ?? null);
    },
    close: () => panels.close(name),
  };
  return explainMissing("panel", result);
}

/** @param {string} side */
export function sideOf(side) {
  if (!SIDES.includes(side)) throw new RangeError(`the side must be one of: ${SIDES.join(" ")}`);
  return SIDES.indexOf(side);
}

/** @param {apex.Call | undefined} focus */
export function callOf(focus) {
  if (focus && typeof focus.id !== "bigint") {
    throw new TypeError("focus takes the running command's call, as in { focus: call }");
  }
  return focus?.id ?? null;
}

/** @param {apex.TextPart | apex.TextPart[]} text */
export function segmentsOf(text) {
  return [text].flat().map((part) => (typeof part === "string" ? { text: part, style: "" } : part));
}

/** @param {apex.Row} row */
function rowOf(row) {
  checkFields("a row", row, ROW_FIELDS);
  const { id, text, depth = 0, isExpanded } = row;
  if (typeof id !== "string") throw new TypeError("a row needs an id, which is a string");
  if (typeof text !== "string" && !Array.isArray(text)) {
    throw new TypeError(`the row "${id}" needs a text, which is a string or an array of parts`);
  }
  const state = isExpanded === undefined ? 0 : 1 + Number(isExpanded);
  return { id, depth, state, segments: segmentsOf(text) };
}

/**
 * @param {apex.Row} given
 * @returns {panels.TableRow}
 */
function tableRowOf(given) {
  const row = rowOf(given);
  const { columns = [], icon = "", isChecked } = given;
  if (!Array.isArray(columns)) {
    throw new TypeError(`the columns of the row "${row.id}" must be an array of texts`);
  }
  return { row, columns: columns.map(segmentsOf), icon, check: checkBoxOf(isChecked) };
}

/**
 * @param {apex.Row["isChecked"]} isChecked
 * @returns {panels.CheckBox}
 */
function checkBoxOf(isChecked) {
  if (isChecked === undefined) return "absent";
  if (isChecked === "mixed") return "mixed";
  return isChecked ? "checked" : "unchecked";
}

/** @type {apex.Apex["bind"]} */
export function bind(scope, keymap) {
  if (!["window", "output", "mode", "vim", "everywhere"].some((kind) => kind in Object(scope))) {
    throw new TypeError(
      'a scope is { output: "+NAME" }, { window }, { mode: "NAME" }, { vim: "normal" } or ' +
        "{ everywhere: true }",
    );
  }
  const bindings = Object.entries(keymap).map(([keys, effect]) => {
    /** @type {apex.Binding} */
    const binding = typeof effect === "string" ? { command: effect } : effect;
    checkFields(`the binding of ${keys}`, binding, ["command", "action", "mode"]);
    const { command = "", action = "", mode = null } = binding;
    return { keys, command, action, mode };
  });
  whenStarted(() => {
    if ("vim" in scope) input.bind(1 + codeOf("a mode of vim", scope.vim, VIM_MODES), bindings);
    else if ("everywhere" in scope) input.bind(0, bindings);
    else keymaps.bind(scopeOf(scope), bindings);
  });
}

/**
 * @param {apex.Scope} scope
 * @returns {keymaps.Scope}
 */
function scopeOf(scope) {
  if ("window" in scope) return { tag: "window", val: scope.window.id };
  if ("output" in scope) return { tag: "output", val: scope.output };
  return { tag: "mode", val: scope.mode };
}

/** @type {apex.Apex["onGutterClick"]} */
export function onGutterClick(command) {
  checkCommand("apex.onGutterClick", command);
  whenStarted(() => panels.onGutterClick(command));
}
