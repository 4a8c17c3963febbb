// apex-tool
// id = "org.apex.bookmarks"
// version = "0.2.0"
// summary = "Bookmarks lines and lists them in a panel."
// want = [
//   { cap = "shard.follow", scope = "buffer:*", reason = "to follow edits" },
//   { cap = "shard.propose", scope = "buffer:+bookmarks", reason = "to show the panel" },
//   { cap = "file.open", scope = "*", reason = "to jump to a bookmark" },
// ]
// keys = { "Ctrl-Alt-K" = "Bookmark", "Ctrl-Alt-B" = "Bookmarks" }
// commands.BookmarkClick.hidden = true
// commands.BookmarkOpen.hidden = true
// commands.BookmarkDelete.hidden = true
// commands.BookmarkLabel.hidden = true

import apex from "apex";

/** @import { Buffer, Call, Decoration, Range, Row, TrackedRange } from "apex" */
/** @typedef {{ id: string, range: TrackedRange, label: string }} Mark */

/** @type {Map<Buffer, Mark[]>} */
const marks = new Map();
/** @type {Set<string>} */
const collapsed = new Set();
let nextId = 1;
const panel = apex.panel("+bookmarks", { side: "left", size: 34, activate: "BookmarkOpen" });

apex.command("Bookmark", "toggles a bookmark on the cursor's line", (call) => {
  toggle(call.buffer, call.selection);
});
apex.command("BookmarkClick", "toggles a bookmark on the clicked line", (call) => {
  toggle(call.buffer, call.at);
});
apex.command("Bookmarks", "lists the bookmarks", (call) => panel.show(rows(), { focus: call }));
apex.command("BookmarkOpen", "jumps to the current bookmark", (call) => {
  if (call.row?.startsWith("file:")) {
    if (!collapsed.delete(call.row)) collapsed.add(call.row);
    return panel.update(rows());
  }
  const { buffer, mark } = current(call);
  return apex.open(`${buffer.name}:${buffer.lineAt(mark.range.start).number + 1}`);
});
apex.command("BookmarkDelete", "deletes the current bookmark", (call) => {
  const { buffer, mark } = current(call);
  remove(buffer, [mark]);
  refresh(buffer);
});
apex.command("BookmarkLabel", "labels the current bookmark", async (call) => {
  const { buffer, mark } = current(call);
  const label = await call.prompt("Label", mark.label);
  if (label === undefined) return;
  mark.label = label;
  refresh(buffer);
}, { prompts: true });

apex.bind({ output: "+bookmarks" }, {
  d: "BookmarkDelete",
  r: "BookmarkLabel",
});
apex.onGutterClick("BookmarkClick");

apex.on("edit", refresh);
apex.on("rename", refresh);
apex.on("close", (buffer) => marks.delete(buffer) && panel.update(rows()));
apex.on("start", () => panel.update(rows()));

/** @param {Buffer} buffer */
function marksOf(buffer) {
  return marks.get(buffer) ?? [];
}

/**
 * @param {Buffer} buffer
 * @param {Mark[]} unwanted
 */
function remove(buffer, unwanted) {
  for (const { range } of unwanted) range.release();
  marks.set(buffer, marksOf(buffer).filter((mark) => !unwanted.includes(mark)));
}

/**
 * @param {Buffer} buffer
 * @param {Range} at
 */
function toggle(buffer, at) {
  if (!buffer.isFile) apex.fail("only files can have bookmarks");
  const line = buffer.lineAt(at.start);
  const here = marksOf(buffer).filter(({ range }) => {
    return line.start <= range.start && range.start <= line.end;
  });
  if (here.length > 0) {
    remove(buffer, here);
  } else {
    // A whole line can be found again after a reload, unlike a single position.
    const mark = { id: `mark:${nextId++}`, range: buffer.track(line), label: "" };
    marks.set(buffer, [...marksOf(buffer), mark]);
  }
  refresh(buffer);
}

/** @param {Call} call */
function current(call) {
  for (const [buffer, list] of marks) {
    const mark = list.find(({ id }) => id === call.row);
    if (mark) return { buffer, mark };
  }
  return apex.fail("choose a bookmark in the panel first");
}

/** @param {Buffer} buffer */
function refresh(buffer) {
  if (!marks.has(buffer)) return;
  buffer.decorate("bookmarks", marksOf(buffer).flatMap(({ range, label }) => {
    const { start, end } = buffer.lineAt(range.start);
    /** @type {Decoration[]} */
    const items = [{ start, end: start, kind: "sign", text: "◆", style: "keyword" }];
    if (label) items.push({ start: end, end, kind: "inline", text: ` «${label}»` });
    return items;
  }));
  panel.update(rows());
}

/** @returns {Row[]} */
function rows() {
  return [...marks].filter(([, list]) => list.length > 0).flatMap(([buffer, list]) => {
    const id = `file:${buffer.id}`;
    const { root, name } = buffer;
    const isExpanded = !collapsed.has(id);
    const children = list.toSorted((a, b) => a.range.start - b.range.start).map((mark) => {
      const line = buffer.lineAt(mark.range.start);
      const number = { text: `${line.number + 1}: `, style: "comment" };
      return { id: mark.id, depth: 1, text: [number, mark.label || line.text.trim()] };
    });
    const text = root && name.startsWith(`${root}/`) ? name.slice(root.length + 1) : name;
    return [{ id, text, isExpanded }, ...(isExpanded ? children : [])];
  });
}
