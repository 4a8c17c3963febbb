// apex-tool
// id = "org.apex.rename-tag"
// version = "0.1.0"
// summary = "Renames the matching tag as you type in HTML, XML and JSX."
// want = [
//   { cap = "shard.follow", scope = "buffer:*", reason = "to find the matching tag" },
//   { cap = "shard.propose", scope = "buffer:*", reason = "to rename it" },
// ]

import apex from "apex";

/** @import { Buffer, Change, Snapshot } from "apex" */

/**
 * Two tags whose names may differ for the moment. Each is the position of its `<`.
 * @typedef {object} Link
 * @property {number} source The tag that the user has edited.
 * @property {number} target
 * @property {boolean} isClosing Whether the source is the closing tag.
 * @property {Change} trigger The user's first change that the target lacks.
 * @property {string} [proposed] The text of the reaction that would make the names match.
 * @property {boolean} [isMatched] Whether that reaction has arrived.
 * @property {boolean} [isUndone] Whether an Undo may have taken that change back.
 */

/**
 * @typedef {object} File
 * @property {Snapshot} known The text before the next changes. Only there do the names still match.
 * @property {Link[]} links
 * @property {Link} [undone] The link that an Undo has overtaken. Redo lacks its reaction.
 */

const MARKUP = /\.(x?html?|xml|xslt?|svg|vue|svelte|astro|[jt]sx)$/i;
/** Each key reads the whole text, so longer files are left alone. */
const LENGTH_MAX = 500_000;
/** The codes of a reaction that another edit has overtaken. That edit's event tries again. */
const OVERTAKEN = [5, 8, 12];

const START = /<(\/?)([^\s<>/="'{}!?]*)/y;
const ATTRIBUTES = String.raw`(?:"[^"]*"|'[^']*'|\{(?:[^{}]|\{[^{}]*\})*\}|[^<>"'{])*`;

/** @type {Map<Buffer, File>} */
const files = new Map();
let isOn = true;

apex.command("RenameTag", "turns the renaming of matching tags off or on", (call) => {
  if (!["", "on", "off"].includes(call.args)) apex.fail("usage: RenameTag [on|off]");
  isOn = call.args === "" ? !isOn : call.args === "on";
  apex.buffers().forEach(remember);
});
apex.on("open", remember);
apex.on("rename", remember);
apex.on("close", (buffer) => files.delete(buffer));

apex.on("edit", (buffer, changes) => {
  const file = files.get(buffer);
  if (!file || buffer.length > LENGTH_MAX) return remember(buffer);
  // The buffer was read after these changes, when it was opened.
  if (file.known.version === buffer.version) return;

  const unsettled = file.links.flatMap((link) => [link.source, link.target]);
  for (const [index, change] of changes.entries()) {
    notice(file, change, changes.slice(0, index), unsettled);
    file.links = file.links.flatMap((link) => moved(link, change) ?? []);
  }

  file.known = buffer.snapshot();
  file.links = file.links.filter((link) => rename(buffer, file.known, link));
});

/** @param {Buffer} buffer */
function remember(buffer) {
  const applies = isOn && MARKUP.test(buffer.name) && buffer.length <= LENGTH_MAX;
  if (applies) files.set(buffer, { known: buffer.snapshot(), links: [] });
  else files.delete(buffer);
}

/**
 * Links a tag to its partner if the user changes its name.
 * @param {File} file
 * @param {Change} change
 * @param {Change[]} earlier The changes between the known text and this one.
 * @param {number[]} unsettled The linked tags in the known text.
 */
function notice(file, change, earlier, unsettled) {
  if (change.cause === "undo") {
    for (const link of file.links) link.isUndone = true;
    file.undone = file.links.at(-1) ?? file.undone;
  }
  // A busy tool hears of its own reaction only together with the next key.
  for (const link of change.cause === "tool" ? file.links : []) {
    const isAtName = change.start === link.target + (link.isClosing ? 1 : 2);
    link.isMatched ||= isAtName && change.text === link.proposed;
  }
  if (change.cause === "typing") file.undone = undefined;
  if (change.cause !== "typing" && !(change.cause === "redo" && file.undone)) return;

  const [start, end] = [change.start, change.end].map((at) => earlier.reduceRight(back, at));
  const tag = tagNamedAt(file.known, start, end);
  if (!tag || (file.undone && file.undone.isClosing !== tag.isClosing)) return;

  const source = earlier.reduce(forth, tag.at);
  const old = file.links.find((link) => link.source === source || link.target === source);
  const target = old
    ? old.source + old.target - source
    : earlier.reduce(forth, partnerOf(file.known, tag, unsettled));
  if (Number.isNaN(source + target)) return;

  const isLacking = old?.source === source && !old.isMatched && !old.isUndone;
  const isContinued = isLacking && change.cause === "typing";
  const trigger = isContinued ? old.trigger : change;
  const link = { source, target, isClosing: tag.isClosing, trigger };
  file.links = [...file.links.filter((other) => other !== old), link];
}

/**
 * Gives a link's target the name of its source. Returns whether the link is still needed.
 * @param {Buffer} buffer
 * @param {Snapshot} text
 * @param {Link} link
 */
function rename(buffer, text, link) {
  const [source, target] = [link.source, link.target].map((at) => tagAt(text, text.index(at)));
  const isPair = source?.isClosing === link.isClosing && target?.isClosing === !link.isClosing;
  if (!isPair || source.name === target.name) return false;

  // An earlier reaction may still be on its way. Replacing some text, and never only inserting,
  // makes the two conflict instead of adding up.
  const [kept = ""] = target.name ? [] : text.text.slice(target.to, target.to + 2);
  const edit = { ...text.range(target.from, target.to + kept.length), text: source.name + kept };
  link.proposed = edit.text;
  buffer.edit([edit], { joins: link.trigger }).catch((error) => {
    if (!OVERTAKEN.includes(error.payload?.code)) throw error;
  });
  return true;
}

/**
 * Returns the tag that starts at an index. Its name goes from one index to another.
 * @param {Snapshot} text
 * @param {number} index
 */
function tagAt(text, index) {
  START.lastIndex = index;
  const match = START.exec(text.text);
  if (!match) return undefined;
  const [whole, slash, name] = match;
  const to = index + whole.length;
  return { at: text.position(index), isClosing: slash === "/", name, from: to - name.length, to };
}

/**
 * Returns the tag whose name has a range.
 * @param {Snapshot} text
 * @param {number} start
 * @param {number} end
 */
function tagNamedAt(text, start, end) {
  const [from, to] = [text.index(start), text.index(end)];
  const tag = tagAt(text, Math.max(text.text.lastIndexOf("<", from - 1), 0));
  return tag && tag.from <= from && to <= tag.to ? tag : undefined;
}

/**
 * Returns the position of the matching tag, or NaN. There is none unless all tags of that name are
 * in pairs, or a tag that is being written would take the partner of the one around it.
 * @param {Snapshot} text
 * @param {{at: number, name: string}} tag
 * @param {number[]} ignored
 */
function partnerOf(text, { at, name }, ignored) {
  const literal = name.replace(/[^\w]/g, String.raw`\$&`);
  const pattern = new RegExp(String.raw`<!--[^]*?-->|<(/?)${literal}(?=[\s>])${ATTRIBUTES}>`, "g");
  const open = [];
  let partner = NaN;
  for (const { start, text: whole, groups } of text.matches(pattern)) {
    const isComment = groups[0] === undefined;
    const closesItself = groups[0] === "" && whole.endsWith("/>");
    if (isComment || closesItself || ignored.includes(start)) continue;
    if (groups[0] === "") {
      open.push(start);
      continue;
    }

    const opening = open.pop();
    if (opening === undefined) return NaN;
    if (opening === at) partner = start;
    if (start === at) partner = opening;
  }
  return open.length === 0 ? partner : NaN;
}

/**
 * @param {Link} link
 * @param {Change} change
 */
function moved(link, change) {
  const [source, target] = [forth(link.source, change), forth(link.target, change)];
  return Number.isNaN(source + target) ? undefined : { ...link, source, target };
}

/**
 * Returns where a character is after a change, or NaN if it was removed.
 * @param {number} at
 * @param {Change} change
 */
function forth(at, { start, end, text }) {
  if (at < start) return at;
  return at < end ? NaN : at + start + [...text].length - end;
}

/**
 * Returns where a position was before a change. One in the new text goes to its start.
 * @param {number} at
 * @param {Change} change
 */
function back(at, { start, end, text }) {
  const newEnd = start + [...text].length;
  return at < newEnd ? Math.min(at, start) : at + end - newEnd;
}
