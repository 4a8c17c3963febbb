// Panels and keymaps.
import * as keymaps from "apex:tool/keymaps@1.2.0";
import * as panels from "apex:tool/panels@1.2.0";

import { whenStarted } from "./requests.js";

/** @import * as apex from "apex" */

/** The sides of the screen, in the order of their numbers. */
const SIDES = ["left", "right", "bottom"];

/** @type {apex.Apex["panel"]} */
export function panel(name, { side = "left", size = 0, activate = "", toggle = "" } = {}) {
  if (!SIDES.includes(side)) throw new RangeError(`the side must be one of: ${SIDES.join(" ")}`);
  const options = { name, side: SIDES.indexOf(side), size, activate, toggle };
  const isOpen = () => panels.windowOf(name) !== null;
  return {
    get isOpen() {
      return isOpen();
    },
    show(rows, { current, focus } = {}) {
      panels.show(options, rows.map(rowOf), current ?? null, focus?.id ?? null);
    },
    update(rows, current) {
      if (isOpen()) panels.update(name, rows.map(rowOf), current ?? null);
    },
    close: () => panels.close(name),
  };
}

/** @param {apex.Row} row */
function rowOf({ id, text, depth = 0, isExpanded }) {
  const segments = [text].flat().map((part) => {
    return typeof part === "string" ? { text: part, style: "" } : part;
  });
  const state = isExpanded === undefined ? 0 : 1 + Number(isExpanded);
  return { id, depth, state, segments };
}

/** @type {apex.Apex["bind"]} */
export function bind(scope, keymap) {
  const bindings = Object.entries(keymap).map(([keys, effect]) => {
    /** @type {apex.Binding} */
    const binding = typeof effect === "string" ? { command: effect } : effect;
    const { command = "", action = "", mode = null } = binding;
    return { keys, command, action, mode };
  });
  whenStarted(() => keymaps.bind(scopeOf(scope), bindings));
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
  whenStarted(() => panels.onGutterClick(command));
}
