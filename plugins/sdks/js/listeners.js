// The component's exports for the interfaces in events.wit.
import { receiveInput, settleQuestion } from "./consoles.js";
import { emit, receive } from "./events.js";
import { answerHover } from "./hovers.js";
import { giveKey } from "./input.js";
import { answerDeferred } from "./services.js";

/**
 * Returns a function that passes its arguments to the handlers of an event.
 * @param {keyof import("apex").Events} name
 * @returns {(...values: unknown[]) => void}
 */
function emitter(name) {
  return (...values) => receive(() => emit(name, ...values));
}

/** @type {import("apex:tool/session-events@1.6.0").Exports} */
export const sessionEvents = {
  attached: emitter("attach"),
  detached: emitter("detach"),
  sessionRenamed: emitter("label"),
};

/** @type {import("apex:tool/buffer-events@1.6.0").Exports} */
export const bufferEvents = {
  settingChanged: (buffer) => receive((emitFor) => emitFor("settings", buffer)),
  fileRestored: (buffer) => receive((emitFor) => emitFor("restore", buffer)),
};

/** @type {import("apex:tool/repository-events@1.6.0").Exports} */
export const repositoryEvents = {
  repositoryChanged: (buffer) => receive((emitFor) => emitFor("repository", buffer)),
};

/** @type {import("apex:tool/viewport-events@1.6.0").Exports} */
export const viewportEvents = {
  viewportsChanged: emitter("scroll"),
};

/** @type {import("apex:tool/diagnostic-events@1.6.0").Exports} */
export const diagnosticEvents = {
  diagnosticsChanged: emitter("diagnostics"),
};

/** @type {import("apex:tool/trust-events@1.6.0").Exports} */
export const trustEvents = {
  trustDecided: emitter("trust"),
  accessDecided: emitter("access"),
};

/** @type {import("apex:tool/input-events@1.6.0").Exports} */
export const inputEvents = {
  keyRead: (call, key) => receive(() => giveKey(call, key ?? undefined)),
  modeEnded: emitter("leave"),
};

/** @type {import("apex:tool/console-events@1.6.0").Exports} */
export const consoleEvents = {
  messageSent(name, text) {
    receive(() => {
      emit("input", name, text);
      receiveInput(name, text);
    });
  },
};

/** @type {import("apex:tool/question-events@1.6.0").Exports} */
export const questionEvents = {
  answered: (question, choice) => receive(() => settleQuestion(question, choice)),
};

/** @type {import("apex:tool/completion-events@1.6.0").Exports} */
export const completionEvents = {
  completionAccepted: emitter("accept"),
};

/** @type {import("apex:tool/hover-events@1.6.0").Exports} */
export const hoverEvents = {
  hoverRequested(request, buffer, _version, position) {
    receive(() => answerHover(request, buffer, position));
  },
};

/** @type {import("apex:tool/service-events@1.6.0").Exports} */
export const serviceEvents = {
  deferred: () => receive(answerDeferred),
};

/** @type {import("apex:tool/resource-events@1.6.0").Exports} */
export const resourceEvents = {
  memoryRequested: emitter("memory"),
};
