// apex-tool
// id = "org.apex.rendered"
// version = "0.2.0"
// summary = "Shows Markdown rendered in place, and edits its tables with Tab."
// want = [
//   { cap = "shard.follow", scope = "buffer:*.md", reason = "to render Markdown" },
//   { cap = "shard.propose", scope = "buffer:*.md", reason = "to align tables" },
//   { cap = "keys.bind", scope = "buffer:*.md", reason = "for Tab in tables" },
//   { cap = "service.call", scope = "syntax.nodes", reason = "to find code and HTML" },
// ]
// commands = { TableNext = { hidden = true }, TablePrevious = { hidden = true } }

// apex shows the source of every line with a cursor or a selection, so this ignores them.
// The tool does not start on demand, or a Tab typed right after opening a file would indent.
import apex from "apex";

/** @import { Buffer, Call, Decoration, Line, Range, Snapshot } from "apex" */
/**
 * @typedef {{ from: number, to: number } & Omit<Decoration, "start" | "end">} Mark
 *   A decoration between two indices of a line.
 * @typedef {{ text: string, from: number, to: number, pipe: number }} Cell
 *   Its text without padding, that text's indices in the line, and that of the pipe before it.
 * @typedef {"text" | "fence" | "code" | "source"} Role
 *   How a line is shown. Indented code, HTML and front matter stay as source.
 * @typedef {{ lines: Line[], rows: string[][], row: number, column: number }} Table
 *   Its lines as they are, its cells as they should be, and the cursor's cell.
 */

/** The characters on each side of a window that are rendered too, ready for scrolling. */
const MARGIN = 2000;
/** The pause in typing, in milliseconds, before an update. */
const PAUSE = 80;
const FILE_LENGTH_MAX = 2_000_000;
const LINE_LENGTH_MAX = 2000;
const ROW_COUNT_MAX = 1000;
/** A wider table would wrap, so it is shown with less padding and without its right border. */
const TABLE_WIDTH_MAX = 80;
const BORDER = "ui.gutter";
/** The kinds of node that are not Markdown. */
const KINDS = ["code_block", "html_block", "metadata"];

const FENCE = /^(\ufeff?[ \t>]*(?:[-*+] +|\d+[.)] +)?)(`{3,}(?!.*`)|~{3,})(.*)/m;
const ROW = /^\ufeff?[ \t>]*(?=\|)/;
const CODE = /(?<!`)(?<ticks>`+)(?!`).+?(?<!`)\k<ticks>(?!`)/.source;
const PIPE = new RegExp(`\\\\[|\`]|${CODE}|\\|`, "g");
const INLINE = new RegExp([
  /\\[!-/:-@[-`{-~]/.source,
  CODE,
  /(?<link>!?\[)(?<label>(?:[^[\]]|\[[^[\]]*\])+)\]\((?:[^()]|\([^()]*\))*\)/.source,
  /(?<stars>\*{1,3}|~~)(?![\s*]).+?(?<![\s\\*])\k<stars>(?!\*)/.source,
  /(?<![\w\u00c0-\uffff/])(?<bars>_{1,3})(?![\s_]).+?(?<![\s\\_])\k<bars>(?!\w)/.source,
].join("|"), "g");
const CLUSTER = /\p{RI}{2}|.(?:\p{M}|\p{EMod}|\u200d.)*/gsu;
const WIDE = new RegExp([
  /\p{EPres}|\ufe0f|[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff]/u.source,
  /[\ufe30-\ufe6f\uff01-\uff60\uffe0-\uffe6\u{20000}-\u{3fffd}]/u.source,
].join("|"), "u");

/**
 * The fence that is open from each of these positions on, as far as a buffer has been read.
 * @type {Map<Buffer, Array<{ position: number, fence: string }>>}
 */
const fences = new Map();
let isOn = true;
/** @type {number | undefined} */
let timer;

apex.command("Rendered", "switches between rendered Markdown and its source", () => {
  isOn = !isOn;
  for (const buffer of apex.buffers()) buffer.decorate("rendered", []);
  draw();
});
apex.command("TableNext", "goes to the next cell", (call) => step(call, 1));
apex.command("TablePrevious", "goes to the previous cell", (call) => step(call, -1));
apex.command("TableAlign", "aligns the table's columns", async (call) => {
  return write(call, await needTable(call));
});
apex.command("TableRow", "adds a row below the cursor", async (call) => {
  const table = await needTable(call);
  const row = Math.max(table.row, 1) + 1;
  return write(call, { ...table, rows: table.rows.toSpliced(row, 0, []), row, column: 0 });
});
apex.command("TableColumn", "adds a column after the cursor", async (call) => {
  const table = await needTable(call);
  const column = table.column + 1;
  const rows = table.rows.map((cells) => cells.toSpliced(column, 0, ""));
  return write(call, { ...table, rows, column });
});
apex.bind({ everywhere: true }, { Tab: "TableNext", "Shift-Tab": "TablePrevious" });

apex.follow("buffer:*.md");
apex.on("scroll", draw);
apex.on("open", (buffer) => changed(buffer, 0));
apex.on("edit", (buffer, changes) => {
  changed(buffer, changes.reduce((first, { start }) => Math.min(first, start), Infinity));
});
apex.on("close", (buffer) => fences.delete(buffer));

// Rendering

/**
 * @param {Buffer} buffer
 * @param {number} from
 */
function changed(buffer, from) {
  const known = fences.get(buffer) ?? [];
  known.length = known.findLastIndex(({ position }) => position < from) + 1;
  clearTimeout(timer);
  timer = setTimeout(draw, PAUSE);
}

async function draw() {
  if (!isOn) return;
  for (const [buffer, parts] of apex.visibleText(MARGIN)) {
    const near = parts.filter(({ start }) => start < FILE_LENGTH_MAX);
    const { version } = buffer;
    const roles = await Promise.all(near.map((part) => rolesOf(buffer, part)));
    // After an edit, this runs again.
    if (!isOn || !apex.buffers().includes(buffer) || buffer.version !== version) return;
    buffer.decorate("rendered", near.flatMap((part, index) => render(part, roles[index])));
  }
}

/**
 * Returns the role of each line of a part.
 * @param {Buffer} buffer
 * @param {Snapshot} part
 * @returns {Promise<Role[]>}
 */
async function rolesOf(buffer, part) {
  const request = { kinds: KINDS, start: part.start, end: part.end, version: buffer.version };
  /** @type {{ nodes: Array<Range & { kind: string }> } | undefined} */
  const answer = await apex
    .ask("syntax.nodes", request, { buffer, timeout: 60_000 })
    .catch(() => undefined);
  if (!answer) return guessRoles(buffer, part);
  let next = 0;
  const lines = part.text.split("\n").map((text) => {
    const { start, end } = part.range(next, next + text.length);
    // A block includes the margin and the marks of quotation of the line after it.
    const words = start + text.search(/[^ \t>]|$/);
    next += text.length + 1;
    return { text, start, block: answer.nodes.find((it) => it.start <= end && words < it.end) };
  });
  return lines.map(({ text, start, block }, index) => {
    if (!block) return "text";
    if (block.kind !== "fenced_code_block") return "source";
    const isLast = block.end <= part.end && lines[index + 1]?.block !== block;
    return (block.start >= start || isLast) && FENCE.test(text) ? "fence" : "code";
  });
}

/**
 * Does the same without the tool `syntax`.
 * @param {Buffer} buffer
 * @param {Snapshot} part
 * @returns {Role[]}
 */
function guessRoles(buffer, part) {
  if (!apex.buffers().includes(buffer)) return [];
  let fence = fenceAt(buffer, Math.min(part.start, buffer.length));
  return part.text.split("\n").map((line) => {
    const before = fence;
    fence = fenceAfter(line.slice(0, LINE_LENGTH_MAX), fence);
    if (before !== fence) return "fence";
    if (fence) return "code";
    return /^(?: {0,3}>)*(?: {4}|\t)\s*(?![\s|]|[-*+] |\d+[.)] )/.test(line) ? "source" : "text";
  });
}

/**
 * Returns the fence of the code block that is open at the start of a line, or "".
 * @param {Buffer} buffer
 * @param {number} position
 */
function fenceAt(buffer, position) {
  const known = fences.get(buffer) ?? [];
  fences.set(buffer, known);
  const start = known.at(-1)?.position ?? 0;
  if (start < position) {
    let fence = known.at(-1)?.fence ?? "";
    for (const { text, end } of buffer.matches(FENCE, { start, end: position })) {
      fence = fenceAfter(text, fence);
      known.push({ position: end, fence });
    }
    known.push({ position, fence });
  }
  return known.findLast((it) => it.position <= position)?.fence ?? "";
}

/**
 * @param {string} line
 * @param {string} open
 */
function fenceAfter(line, open) {
  const [, , fence = "", rest = ""] = FENCE.exec(line) ?? [];
  if (!open) return fence;
  return fence.startsWith(open) && rest.trim() === "" ? "" : open;
}

/**
 * @param {Snapshot} part
 * @param {Role[]} roles
 * @returns {Decoration[]}
 */
function render(part, roles) {
  const raw = part.text.split("\n");
  const lines = raw.map((line) => (line.length > LINE_LENGTH_MAX ? "" : line.replace(/\r$/, "")));
  /** @type {Mark[][]} */
  const marks = [];
  while (marks.length < lines.length) {
    const first = marks.length;
    const line = lines[first];
    if (roles[first] === "source") {
      marks.push([]);
    } else if (roles[first] !== "text") {
      marks.push(renderCode(line, roles[first] === "fence"));
    } else if (ROW.test(line) && (isRule(lines[first + 1]) || (first === 0 && part.start > 0))) {
      let end = first;
      while (ROW.test(lines[end] ?? "")) end++;
      marks.push(...renderTable(lines.slice(first, end)));
    } else {
      marks.push(renderLine(line));
    }
  }
  let next = 0;
  return marks.flatMap((own, number) => {
    const at = next;
    next += raw[number].length + 1;
    return own.map(({ from, to, kind, text, style }) => {
      return { start: part.position(at + from), end: part.position(at + to), kind, text, style };
    });
  });
}

/**
 * @param {number} from
 * @param {number} to
 * @returns {Mark}
 */
function conceal(from, to, text = "", style = BORDER) {
  return { from, to, kind: "conceal", text, style };
}

/**
 * @param {string} line
 * @param {boolean} isFence
 */
function renderCode(line, isFence) {
  /** @type {Mark} */
  const shade = { from: 0, to: line.length + 1, kind: "row", style: "ui.virtual.filler" };
  const [, { length } = "", fence = ""] = FENCE.exec(line) ?? [];
  return isFence ? [shade, conceal(length, length + fence.length, "─── ")] : [shade];
}

/**
 * @param {string} line
 * @returns {Mark[]}
 */
function renderLine(line) {
  if (/^ {0,3}([-*_])(?: *\1){2,} *$/.test(line)) return [conceal(0, line.length, "─".repeat(40))];
  const [start = "", quotes = "", marker = ""] =
    /^((?: {0,3}>)*)\s*(#{1,6} |[-*+] (?:\[[ xX]\] )?|\d+[.)] )?/.exec(line) ?? [];
  const marks = quotes ? [conceal(0, quotes.length, quotes.replaceAll(">", "│").slice(0, 80))] : [];
  const from = start.length - marker.length;
  if (marker.startsWith("#")) {
    const style = "markup.heading";
    marks.push(conceal(from, start.length, marker.replaceAll("#", "▌"), style));
    marks.push({ from, to: line.length, style });
  } else if (/^[-*+]/.test(marker)) {
    const box = marker.includes("[ ]") ? "☐ " : "☑ ";
    marks.push(conceal(from, start.length, marker.length > 2 ? box : "• ", "punctuation.special"));
  }
  return [...marks, ...renderInline(line.slice(start.length), start.length)];
}

/**
 * @param {string} text
 * @param {number} offset The index of `text` in its line.
 * @returns {Mark[]}
 */
function renderInline(text, offset) {
  if (!/[\\`[*_~]/.test(text)) return [];
  return matches(text, INLINE).flatMap(({ 0: source, index, groups = {} }) => {
    const opener = groups.ticks ?? groups.link ?? groups.stars ?? groups.bars;
    const start = offset + index;
    if (!opener) return [conceal(start, start + 1)];
    const content = groups.label ?? source.slice(opener.length, -opener.length);
    const from = start + opener.length;
    const to = from + content.length;
    const inner = groups.ticks ? [] : renderInline(content, from);
    const styled = { from, to, style: styleOf(opener) };
    return [conceal(start, from), styled, ...inner, conceal(to, start + source.length)];
  });
}

/**
 * Like `matchAll`, which would compile the pattern again for each text.
 * @param {string} text
 * @param {RegExp} pattern
 */
function matches(text, pattern) {
  const found = [];
  for (let match = pattern.exec(text); match; match = pattern.exec(text)) found.push(match);
  return found;
}

/** @param {string} opener */
function styleOf(opener) {
  if (opener.startsWith("`")) return "markup.raw";
  if (opener.endsWith("[")) return "markup.link";
  if (opener === "~~") return "dim strike";
  return ["markup.italic", "markup.bold", "bold italic"][opener.length - 1];
}

/**
 * Replaces whatever is between the cells' texts by padding and borders.
 * @param {string[]} lines
 */
function renderTable(lines) {
  const rows = lines.map((line) => cellsOf(line).map((cell) => {
    const marks = renderInline(cell.text, cell.from);
    const hidden = marks.map(({ kind, from, to }) => (kind ? line.slice(from, to) : ""));
    return { ...cell, marks, width: widthOf(cell.text) - widthOf(hidden.join("")) };
  }));
  const rule = rows[lines.slice(0, 2).findLastIndex(isRule)];
  let widths = widest(rows.map((cells) => cells.map(({ width }) => width)));
  const isOpen = widths.reduce((sum, width) => sum + width + 3, 1) > TABLE_WIDTH_MAX;
  if (isOpen) widths = widths.map((width) => Math.min(width, TABLE_WIDTH_MAX / 2));
  return rows.map((cells, number) => {
    const { length } = lines[number];
    let from = lines[number].indexOf("|");
    if (cells === rule) {
      const bars = widths.map((width) => "─".repeat(width + 2)).join("┼");
      return [conceal(from, length, `├${bars.slice(0, TABLE_WIDTH_MAX - 2)}${isOpen ? "" : "┤"}`)];
    }
    let gap = "";
    const marks = cells.flatMap((cell, column) => {
      const [left, right] = padding(widths[column] - cell.width, rule?.[column]?.text);
      const border = conceal(from, cell.from, `${gap}│ ${left}`);
      from = cell.to;
      gap = `${right} `;
      return [border, ...cell.marks];
    });
    if (rule && number === 0) marks.push({ from: 0, to: length, style: "markup.bold" });
    return [...marks, conceal(from, length, isOpen ? "" : `${gap}│`)];
  });
}

// The syntax of tables

/**
 * Splits a row at the pipes that are neither escaped nor in code.
 * @param {string} line
 * @returns {Cell[]}
 */
function cellsOf(line) {
  const pipes = matches(line, PIPE).filter(([text]) => text === "|").map((it) => it.index);
  const cells = pipes.map((pipe, column) => {
    const padded = line.slice(pipe + 1, pipes[column + 1]);
    // `trim` would also take no-break and ideographic spaces.
    const found = /[^ \t](?:.*[^ \t])?/s.exec(padded);
    const from = pipe + 1 + (found?.index ?? Math.min(padded.length, 1));
    const text = found?.[0] ?? "";
    return { text, from, to: from + text.length, pipe };
  });
  return cells.at(-1)?.text ? cells : cells.slice(0, -1);
}

/** Returns whether a line is the one under a table's header. */
function isRule(line = "") {
  const cells = ROW.test(line) ? cellsOf(line) : [];
  return cells.length > 0 && cells.every(({ text }) => /^:?-+:?$/.test(text));
}

/** @param {string} text */
function widthOf(text) {
  if (/^[ -~]*$/.test(text)) return text.length;
  return matches(text, CLUSTER).reduce((sum, [it]) => sum + (WIDE.test(it) ? 2 : 1), 0);
}

/**
 * Returns the width of each column, given those of the cells.
 * @param {number[][]} rows
 */
function widest(rows) {
  /** @type {number[]} */
  const widths = [];
  for (const row of rows) {
    for (const [at, width] of row.entries()) widths[at] = Math.max(widths[at] ?? 3, width);
  }
  return widths;
}

/**
 * Divides blanks between the two sides of a cell, as its column's rule asks.
 * @param {number} count
 */
function padding(count, rule = "") {
  const blanks = " ".repeat(Math.max(count, 0));
  if (!rule.endsWith(":")) return ["", blanks];
  const left = rule.startsWith(":") ? count >> 1 : count;
  return [blanks.slice(0, left), blanks.slice(left)];
}

// Editing tables

/**
 * Returns the table at the cursor, unless there are several cursors or selected lines.
 * @param {Call} call
 * @returns {Promise<Table | undefined>}
 */
async function tableAt(call) {
  const { buffer, selection } = call;
  const own = buffer.lineAt(selection.start);
  if (!ROW.test(own.text) || selection.end > own.end || call.selections().length > 1) return;
  const { version } = buffer;
  if (own.start > FILE_LENGTH_MAX || (await rolesOf(buffer, own))[0] !== "text") return;
  if (buffer.version !== version) apex.fail("the text has just changed; try again");
  const run = [...rowsBeyond(buffer, own, -1).reverse(), own, ...rowsBeyond(buffer, own, 1)];
  const header = run.findIndex((_, index) => isRule(run[index + 1]?.text));
  if (header < 0 || run.indexOf(own) < header) return;
  const lines = run.slice(header);
  const rows = lines.map((line) => cellsOf(line.text).map(({ text }) => text));
  const column = cellsOf(own.text).findLastIndex(({ pipe }) => pipe < own.index(selection.start));
  return { lines, rows, row: lines.indexOf(own), column };
}

/** @param {Call} call */
async function needTable(call) {
  return (await tableAt(call)) ?? apex.fail("put one cursor in a table whose rows start with |");
}

/**
 * @param {Buffer} buffer
 * @param {Line} from
 * @param {1 | -1} direction
 */
function rowsBeyond(buffer, from, direction) {
  const { lineCount } = buffer;
  const lines = [];
  for (let at = from.number + direction; at >= 0 && at < lineCount; at += direction) {
    const line = buffer.line(at);
    if (!ROW.test(line.text)) break;
    if (lines.push(line) > ROW_COUNT_MAX) {
      apex.fail(`cannot align a table of over ${ROW_COUNT_MAX} rows; edit it as text`);
    }
  }
  return lines;
}

/**
 * Goes to a neighbouring cell, and adds a row after the last.
 * @param {Call} call
 * @param {1 | -1} direction
 */
async function step(call, direction) {
  const table = await tableAt(call);
  if (!table) return call.passKey();
  const { rows } = table;
  const count = (/** @type {number} */ row) => Math.max(rows[0].length, rows[row].length);
  let { row, column } = table;
  column += direction;
  if (row === 1 || column >= count(row) || (column < 0 && row > 0)) {
    row += row + direction === 1 ? 2 * direction : direction;
    rows[row] ??= [];
    column = direction > 0 ? 0 : count(row) - 1;
  }
  return write(call, { ...table, row, column });
}

/**
 * Writes a table aligned, and puts the cursor after the text of its cell. If it has one row more
 * than lines, that is the cursor's. Keys that were typed ahead wait for the result.
 * @param {Call} call
 * @param {Table} table
 */
async function write(call, { lines, rows, row, column }) {
  const { buffer } = call;
  const texts = aligned(rows);
  const [added] = texts.splice(row, rows.length - lines.length);
  const newline = buffer.read({ start: lines[0].end, end: lines[1].start });
  const edits = lines.flatMap((line, index) => {
    const from = line.text.indexOf("|");
    let text = texts[index];
    if (added && index === row - 1) text += newline + line.text.slice(0, from) + added;
    if (text === line.text.slice(from)) return [];
    return [{ ...line.range(from + 1, line.text.length), text: text.slice(1) }];
  });
  // Someone else may add lines meanwhile. No edit replaces a row's first pipe.
  const anchor = buffer.track(lines[added ? row - 1 : row].range(0, 1));
  try {
    await buffer.edit(edits);
    const line = buffer.line(buffer.lineAt(anchor.start).number + (added ? 1 : 0));
    const to = cellsOf(line.text)[Math.max(column, 0)]?.to ?? line.text.length;
    call.select([line.range(to, to)]);
  } finally {
    anchor.release();
  }
}

/**
 * Returns the text of each row. A short row gets empty cells, and a long one keeps all of its own.
 * @param {string[][]} rows
 */
function aligned(rows) {
  const [header, rule] = rows;
  const widths = widest(rows.map((cells) => cells.map((it) => (cells === rule ? 0 : widthOf(it)))));
  return rows.map((cells) => {
    const padded = widths.slice(0, Math.max(cells.length, header.length)).map((width, column) => {
      const text = cells[column] ?? "";
      if (cells === rule) return (text[0] ?? "-") + "-".repeat(width - 2) + (text.at(-1) ?? "-");
      return padding(width - widthOf(text), rule[column]).join(text);
    });
    return `| ${padded.join(" | ")} |`;
  });
}
