// apex-tool
// id = "org.apex.sticky"
// version = "0.2.0"
// summary = "Keeps the headers of the enclosing blocks at the top of the window."
// want = [
//   { cap = "shard.follow", scope = "buffer:*", reason = "to find the blocks" },
//   { cap = "service.call", scope = "syntax.nodes", reason = "to skip strings and comments" },
// ]

// A block is a line together with the deeper lines after it. If the language has a grammar, lines
// in strings and comments do not count. The tool only reports the blocks: each UI decides which
// headers to pin as it scrolls.
import apex from "apex";

/** @import { Buffer, Decoration, Range, Snapshot } from "apex" */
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
/** The strings that are skipped without the tool `syntax`. */
const LONG_STRING = /("""|''')[^]*?\1/g;
/** The kinds of node whose lines can have any indentation. Of a labelled one, only the first. */
const KINDS = ["string", "comment", "heredoc", "text_block", "code_block", "labeled_statement"];

/**
 * The spans in which no line is a header, in order, and the version that has them.
 * @type {Map<Buffer, { version: number, spans: Range[], isGuessed: boolean }>}
 */
const skipped = new Map();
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
apex.on("close", (buffer) => {
  steps.delete(buffer);
  skipped.delete(buffer);
});

/**
 * @param {Buffer} buffer
 * @param {number} from
 */
function changed(buffer, from) {
  forget(buffer, from);
  clearTimeout(timer);
  timer = setTimeout(draw, PAUSE);
}

/**
 * @param {Buffer} buffer
 * @param {number} from
 */
function forget(buffer, from) {
  steps.get(buffer)?.splice(Math.max(Math.floor(from / STEP) - 1, 0));
}

async function draw() {
  if (!isOn) return;
  await Promise.all(Array.from(apex.visibleText(0), ([buffer]) => readSyntax(buffer)));
  for (const [buffer, parts] of apex.visibleText(MARGIN)) {
    // After an edit, this runs again.
    if (!isOn || skipped.get(buffer)?.version !== buffer.version) continue;
    buffer.decorate("sticky", parts.flatMap((part) => blocks(buffer, part)));
  }
}

/** @param {Buffer} buffer */
async function readSyntax(buffer) {
  const { version } = buffer;
  let old = skipped.get(buffer);
  // The tool `syntax` may have started since a guess.
  if (old?.version === version && !old.isGuessed) return;
  const request = { kinds: KINDS, multiline: true, version };
  const answer = await apex
    .ask("syntax.nodes", request, { buffer, timeout: 60_000 })
    .catch(() => undefined);
  if (!apex.buffers().includes(buffer) || buffer.version !== version) return;
  old = skipped.get(buffer);
  if (!answer && old?.version === version) return;
  const guessed = { start: 0, end: Math.min(buffer.length, STEP * STEP_COUNT_MAX) };
  /** @type {Array<Range & { kind?: string }>} */
  const nodes = answer?.nodes ?? buffer.matches(LONG_STRING, guessed);
  /** @type {Range[]} */
  const spans = [];
  for (const { kind, start, end } of nodes) {
    if (start < (spans.at(-1)?.end ?? 0)) continue;
    const isLabel = kind === "labeled_statement";
    spans.push(isLabel ? { start, end: start + 1 } : { start: start + 1, end });
  }
  const changed = spans.findIndex(({ end }, index) => end !== old?.spans[index]?.end);
  const first = changed < 0 ? old?.spans[spans.length] : spans[changed];
  if (first) forget(buffer, first.start);
  skipped.set(buffer, { version, spans, isGuessed: !answer });
}

/**
 * @param {Buffer} buffer
 * @param {number} position
 */
function isSkipped(buffer, position) {
  const spans = skipped.get(buffer)?.spans ?? [];
  let [low, high] = [0, spans.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (spans[middle].end <= position) low = middle + 1;
    else high = middle;
  }
  return low < spans.length && spans[low].start <= position;
}

/**
 * Returns the blocks that overlap a part of a buffer.
 * @param {Buffer} buffer
 * @param {Snapshot} part
 */
function blocks(buffer, part) {
  const lines = headers(buffer, part, 200);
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
  return headers(buffer, buffer.snapshot(wider), deepest).filter((it) => {
    return start <= it.start && it.start < end;
  });
}

/**
 * Returns the lines that could start a block, and have at most `deepest` blanks before them.
 * @param {Buffer} buffer
 * @param {Snapshot} part
 * @param {number} deepest
 * @returns {Header[]}
 */
function headers(buffer, part, deepest) {
  const pattern = new RegExp(`^[ \\t]{0,${deepest}}(?![ \\t]|$|${NEUTRAL.source})`, "gm");
  const lines = Array.from(part.text.matchAll(pattern), (match) => {
    return { start: part.position(match.index), depth: match[0].length };
  });
  return lines.filter(({ start, depth }) => !isSkipped(buffer, start + depth));
}
