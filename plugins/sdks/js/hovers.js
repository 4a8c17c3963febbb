// Information about the text under the pointer, as a function.
import * as hovers from "apex:tool/hovers@1.6.0";

import { bufferOf, spanOf } from "./buffers.js";
import { Code, payloadOf } from "./errors.js";
import { whenStarted } from "./requests.js";
import { runTask } from "./tasks.js";

/** @import * as apex from "apex" */

/** @type {Parameters<apex.Apex["onHover"]>[0] | undefined} */
let describer;

/** @type {apex.Apex["onHover"]} */
export function onHover(handler) {
  describer = handler;
  whenStarted(() => hovers.provide());
}

/**
 * @param {bigint} request
 * @param {bigint} buffer
 * @param {bigint} position
 */
export async function answerHover(request, buffer, position) {
  const found = await runTask(() => describer?.(bufferOf(buffer), Number(position)));
  if (!found) return;

  /** @type {apex.Hover} */
  const hover = typeof found === "string" ? { text: found } : found;
  const at = spanOf(hover.range ?? { start: 0, end: 0 });
  try {
    hovers.answer(request, at, hover.text, []);
  } catch (error) {
    // The pointer has moved on while the handler was waiting.
    if (payloadOf(error)?.code !== Code.stale) throw error;
  }
}
