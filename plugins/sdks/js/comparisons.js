// Comparisons of two texts.
import * as comparisons from "apex:tool/comparisons@1.6.0";

import { checkCommand } from "./commands.js";
import { Code, payloadOf } from "./errors.js";
import { checkFields, explainMissing } from "./names.js";

/** @import * as apex from "apex" */

/** @type {apex.Apex["comparison"]} */
export function comparison(name, given = {}) {
  checkFields("a comparison's options", given, ["panel", "commands"]);
  const { panel = "", commands = [] } = given;
  for (const command of commands) checkCommand("a comparison's commands", command);
  /** @param {apex.Texts} texts */
  const optionsOf = (texts) => {
    checkFields("a comparison's texts", texts, ["before", "after", "path", "line"]);
    const { before, after, path = "", line = 0 } = texts;
    return { name, path, before: sideOf(before), after: sideOf(after), line, panel, commands };
  };
  /** @type {apex.Comparison} */
  const result = {
    show: (call, texts, { focus = true } = {}) =>
      comparisons.show(call.id, optionsOf(texts), focus),
    update(texts) {
      try {
        comparisons.update(optionsOf(texts));
      } catch (error) {
        if (payloadOf(error)?.code !== Code.notFound) throw error;
      }
    },
    close: () => comparisons.close(name),
  };
  return explainMissing("comparison", result);
}

/** @type {apex.Apex["changedLines"]} */
export function changedLines(before, after) {
  /** @param {comparisons.Lines} lines */
  const linesOf = ({ start, end }) => ({ start: Number(start), end: Number(end) });
  return comparisons.changes(before, after).map((change) => {
    return { before: linesOf(change.before), after: linesOf(change.after) };
  });
}

/**
 * @param {apex.Side} side
 * @returns {comparisons.Side}
 */
function sideOf(side) {
  checkFields("a side", side, ["label", "text", "buffer"]);
  const { label } = side;
  if ("buffer" in side) return { label, content: { tag: "buffer", val: side.buffer.id } };
  return { label, content: { tag: "text", val: side.text } };
}
