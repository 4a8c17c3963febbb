// apex-tool
// id = "org.apex.jump"
// version = "0.1.0"
// summary = "Jumps to any character in view by its label, with Alt-: or vim's gs."
// want = [
//   { cap = "shard.follow", scope = "buffer:*", reason = "to find and label characters" },
//   { cap = "keys.bind", scope = "buffer:*", reason = "to bind gs and read a label" },
// ]
// keys = { "Alt-:" = "Jump" }
// commands = { Jump = { effect = "motion" } }

import apex from "apex";

/** @import { Call, Decoration, Range } from "apex" */
/** @typedef {{ range: Range, label: string }} Target */

/** The easiest keys come first, and go to the nearest targets. */
const LETTERS = [..."asdfjklghqweruioptyzxcvbnm"];
const TARGET_COUNT_MAX = LETTERS.length ** 2;

apex.command("Jump", "goes to a character in view by its label", async (call) => {
  const character = await readCharacter(call, "character");
  if (character === undefined) return;
  const cursor = cursorOf(call);
  const range = await choose(call, labelled(occurrences(call, character, cursor)));
  // An operator takes the same text as with vim's f and F.
  if (range) call.moveTo(range, range.start > cursor ? "inclusive" : "exclusive");
});

for (const vim of /** @type {const} */ (["normal", "visual", "operator"])) {
  apex.bind({ vim }, { "g s": "Jump" });
}

/**
 * Reads a character. A shortcut or an arrow ends the jump, and keeps its usual meaning.
 * @param {Call} call
 * @param {string} mode
 */
async function readCharacter(call, mode) {
  for (;;) {
    const key = await call.readKey(mode);
    if (key === undefined || [...key].length === 1) return key;
    // These were meant for the jump, and must not edit the text.
    if (["Backspace", "Delete", "Enter", "Tab"].includes(key)) continue;
    call.passKey();
    return undefined;
  }
}

/** @param {Call} call */
function cursorOf(call) {
  const primary = call.selections().find(({ isPrimary }) => isPrimary);
  return primary?.isBackward ? primary.start : call.selection.end;
}

/**
 * Returns the visible occurrences, the nearest first. A small letter also finds its capital.
 * @param {Call} call
 * @param {string} character
 * @param {number} cursor
 */
function occurrences(call, character, cursor) {
  const flags = character === character.toLowerCase() ? "giu" : "gu";
  const pattern = new RegExp(`\\u{${character.codePointAt(0)?.toString(16)}}`, flags);
  return call
    .visible()
    .flatMap((range) => call.buffer.matches(pattern, range))
    .sort((a, b) => Math.abs(a.start - cursor) - Math.abs(b.start - cursor))
    .slice(0, TARGET_COUNT_MAX);
}

/**
 * Gives as many ranges as possible one letter, and the rest two.
 * @param {Range[]} ranges
 * @returns {Target[]}
 */
function labelled(ranges) {
  const lacking = Math.max(ranges.length - LETTERS.length, 0);
  const singleCount = LETTERS.length - Math.ceil(lacking / (LETTERS.length - 1));
  const pairs = LETTERS.slice(singleCount).flatMap((first) => LETTERS.map((it) => first + it));
  const labels = [...LETTERS.slice(0, singleCount), ...pairs];
  return ranges.map((range, index) => ({ range, label: labels[index] }));
}

/**
 * Shows the labels until the user has typed one. The ranges keep their version, so apex moves both
 * the labels and the jump through anyone's edits.
 * @param {Call} call
 * @param {Target[]} targets
 */
async function choose(call, targets) {
  const { buffer, ui } = call;
  const layer = `labels-${call.id}`;
  try {
    while (targets.length > 0 && targets[0].label !== "") {
      buffer.draw(layer, decorations(targets), { ui });
      const key = await readCharacter(call, "label");
      targets = targets
        .filter(({ label }) => label[0] === key)
        .map(({ range, label }) => ({ range, label: label.slice(1) }));
    }
    return targets.at(0)?.range;
  } finally {
    if (apex.buffers().includes(buffer)) buffer.draw(layer, []);
  }
}

/**
 * A label that would cover the next one shows only its first letter.
 * @param {Target[]} targets
 * @returns {Decoration[]}
 */
function decorations(targets) {
  const starts = new Set(targets.map(({ range }) => range.start));
  return targets.map(({ range: { start, end, version }, label }) => {
    const text = starts.has(end) ? label[0] : label;
    return { start, end, version, kind: "label", text, style: "ui.label" };
  });
}
