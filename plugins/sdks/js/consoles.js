// Consoles and questions.
import * as consoles from "apex:tool/consoles@1.6.0";
import * as questions from "apex:tool/questions@1.6.0";

import { guarded } from "./errors.js";
import { checkFields, explainMissing } from "./names.js";
import { callOf, segmentsOf, sideOf } from "./panels.js";

/** @import * as apex from "apex" */

/** @type {Map<string, (text: string) => unknown>} */
const inputHandlers = new Map();
/** @type {Map<bigint, (choice: number | undefined) => void>} */
const openQuestions = new Map();

/** @type {apex.Apex["console"]} */
export function consoleOf(name, given = {}) {
  checkFields("a console's options", given, ["side", "size", "onInput"]);
  const { side = "right", size = 60, onInput } = given;
  const options = { name, side: sideOf(side), size };
  if (onInput) inputHandlers.set(name, onInput);
  /** @type {apex.ToolConsole} */
  const result = {
    get exists() {
      return consoles.exists(name);
    },
    show(how = {}) {
      checkFields("the options of show", how, ["focus"]);
      consoles.show(options, callOf(how.focus));
    },
    append: (text) => consoles.append(name, segmentsOf(text)),
    clear: () => consoles.clear(name),
    setStatus: (text) => consoles.setStatus(name, text),
    close: () => consoles.close(name),
  };
  return explainMissing("console", result);
}

/**
 * @param {string} name
 * @param {string} text
 */
export function receiveInput(name, text) {
  guarded(() => inputHandlers.get(name)?.(text));
}

/** @type {apex.Apex["question"]} */
export function question(title, choices, options = {}) {
  checkFields("a question's options", options, ["detail"]);
  const id = questions.ask({ title, detail: options.detail ?? "", choices });
  return {
    answer: new Promise((resolve) => openQuestions.set(id, resolve)),
    withdraw() {
      questions.withdraw(id);
      settleQuestion(id);
    },
  };
}

/**
 * @param {bigint} id
 * @param {number} [choice]
 */
export function settleQuestion(id, choice) {
  openQuestions.get(id)?.(choice);
  openQuestions.delete(id);
}
