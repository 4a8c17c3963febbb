// The text in and around the windows, for tools whose work must not grow with a file's size.
import * as viewports from "apex:tool/viewports@1.6.0";

import { bufferOf, rangeOf } from "./buffers.js";
import { Snapshot } from "./text.js";

/** @import * as apex from "apex" */

/** The most that is read of one viewport. A paste widens it until its UI has reported again. */
const LENGTH_MAX = 1 << 16;

/** @type {apex.Apex["visibleText"]} */
export function visibleText(margin) {
  /** @type {Map<apex.Buffer, apex.Range[]>} */
  const shown = new Map();
  for (const viewport of viewports.visible().sort((a, b) => Number(a.at.q0 - b.at.q0))) {
    const buffer = bufferOf(viewport.buffer);
    if (!buffer.isFile) continue;
    const at = rangeOf(viewport.at);
    const start = Math.max(at.start - margin - 1, 0);
    const end = Math.min(Math.min(at.end, at.start + LENGTH_MAX) + margin, buffer.length);
    const ranges = shown.get(buffer) ?? [];
    const last = ranges.at(-1);
    if (last && start <= last.end) last.end = Math.max(last.end, end);
    else shown.set(buffer, [...ranges, { start, end }]);
  }
  return new Map(Array.from(shown, ([buffer, ranges]) => {
    return [buffer, ranges.flatMap((range) => fromLineStart(buffer.snapshot(range)))];
  }));
}

/** @param {apex.Snapshot} part */
function fromLineStart(part) {
  if (part.start === 0) return [part];
  const index = part.text.indexOf("\n") + 1;
  if (index === 0) return [];
  return [new Snapshot(part.text.slice(index), part.position(index), part.version)];
}
