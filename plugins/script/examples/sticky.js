// apex-tool
// id = "org.apex.sticky"
// version = "0.1.0"
// summary = "Keeps the headers of the enclosing blocks at the top of the window."
// want = [{ cap = "shard.follow", scope = "buffer:*", reason = "to find the blocks" }]

// A block is a line together with the deeper lines after it, so this needs no grammar. The tool
// only reports the blocks: each UI decides which headers to pin as it scrolls.
import apex from "apex";

/** @import { Buffer, Decoration, Snapshot } from "apex" */
/** @typedef {{ start: number, depth: number }} Header */

/** The characters on each side of a window whose blocks are reported too, ready for scrolling. */
const MARGIN = 4000;
/** Earlier headers are searched for in steps of this many characters. */
const STEP = 8000;
const STEP_COUNT_MAX = 50;
/** The pause in typing, in milliseconds, before an update. Meanwhile apex moves the blocks. */
const PAUSE = 200;
/** Comments, labels, brackets and the rest of a long signature neither start nor end a block. */
const NEUTRAL = /#|\/[/*]|\*[ /]|--|[)\]{]|\}(?! *\w)|where\b|(?:public|private|protected):/;

/**
 * The results of those searches, by step and depth, so that scrolling does not repeat them.
 * @type {Map<Buffer, Header[][][]>}
 */
const steps = new Map();
let isOn = true;
/** @type {number | undefined} */
let timer;

apex.command("Sticky", "hides or shows the sticky headers", () => {
  isOn = !isOn;
  for (const buffer of apex.buffers()) buffer.decorate("sticky", []);
  draw();
});
apex.on("scroll", draw);
apex.on("open", (buffer) => changed(buffer, 0));
apex.on("edit", (buffer, changes) => {
  changed(buffer, changes.reduce((first, { start }) => Math.min(first, start), Infinity));
});
apex.on("close", (buffer) => steps.delete(buffer));

/**
 * @param {Buffer} buffer
 * @param {number} from
 */
function changed(buffer, from) {
  steps.get(buffer)?.splice(Math.max(Math.floor(from / STEP) - 1, 0));
  clearTimeout(timer);
  timer = setTimeout(draw, PAUSE);
}

function draw() {
  if (!isOn) return;
  for (const [buffer, parts] of apex.visibleText(MARGIN)) {
    buffer.decorate("sticky", parts.flatMap((part) => blocks(buffer, part)));
  }
}

/**
 * Returns the blocks that overlap a part of a buffer.
 * @param {Buffer} buffer
 * @param {Snapshot} part
 */
function blocks(buffer, part) {
  const lines = headers(part, 200);
  const open = enclosing(buffer, part.start, lines[0]?.depth ?? 0);
  /** @type {Decoration[]} */
  const items = [];
  for (const line of [...lines, { start: part.end, depth: 0 }]) {
    const last = open.at(-1);
    const closed = open.splice(open.findLastIndex(({ depth }) => depth < line.depth) + 1);
    // The last line has nothing under it, and is the end of the others.
    for (const { start } of closed.slice(0, -1)) {
      items.push({ start, end: (last ?? line).start + 1, kind: "pinned" });
    }
    open.push(line);
  }
  return items;
}

/**
 * Returns the headers of the blocks around a line, outermost first.
 * @param {Buffer} buffer
 * @param {number} position
 * @param {number} depth
 */
function enclosing(buffer, position, depth) {
  /** @type {Header[]} */
  const found = [];
  const known = steps.get(buffer) ?? [];
  steps.set(buffer, known);
  const last = Math.floor(position / STEP);
  for (let step = last; depth > 0 && step >= Math.max(last - STEP_COUNT_MAX, 0); step--) {
    known[step] ??= [];
    known[step][depth] ??= headersInStep(buffer, step, depth - 1).reverse();
    for (const header of known[step][depth]) {
      if (header.start >= position || header.depth >= depth) continue;
      found.unshift(header);
      depth = header.depth;
    }
  }
  return found;
}

/**
 * @param {Buffer} buffer
 * @param {number} step
 * @param {number} deepest
 */
function headersInStep(buffer, step, deepest) {
  const start = step * STEP;
  const end = start + STEP;
  // A step's ends are in the middle of lines, so this reads a little further.
  const wider = { start: Math.max(start - 1, 0), end: Math.min(end + 250, buffer.length) };
  return headers(buffer.snapshot(wider), deepest).filter((it) => {
    return start <= it.start && it.start < end;
  });
}

/**
 * Returns the lines that could start a block, and have at most `deepest` blanks before them.
 * @param {Snapshot} part
 * @param {number} deepest
 * @returns {Header[]}
 */
function headers(part, deepest) {
  const pattern = new RegExp(`^[ \\t]{0,${deepest}}(?![ \\t]|$|${NEUTRAL.source})`, "gm");
  return Array.from(part.text.matchAll(pattern), (match) => {
    return { start: part.position(match.index), depth: match[0].length };
  });
}
