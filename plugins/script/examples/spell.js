// apex-tool
// id = "org.apex.spell"
// version = "0.2.0"
// summary = "Underlines misspelled words and suggests fixes, with aspell or hunspell."
// want = [
//   { cap = "shard.follow", scope = "buffer:*", reason = "to find the words" },
//   { cap = "shard.propose", scope = "buffer:*", reason = "to replace a word" },
//   { cap = "service.call", scope = "syntax.nodes", reason = "to skip code" },
//   { cap = "notify", reason = "to say when no spell checker is installed" },
//   { cap = "process.run", directory = "/", scope = "aspell list --encoding=utf-8 -d *" },
//   { cap = "process.run", directory = "/", scope = "aspell -a --encoding=utf-8 -d *" },
//   { cap = "process.run", directory = "/", scope = "hunspell -l -i utf-8 -d *" },
//   { cap = "process.run", directory = "/", scope = "hunspell -a -i utf-8 -d *" },
// ]
// keys = { "Shift-F7" = "SpellFix" }
// [start]
// buffers = [
//   "*.md", "*.markdown", "*.txt", "*.rst", "*.adoc", "*/README", "*/COMMIT_EDITMSG",
//   "*.MD", "*.TXT", "*/readme",
// ]
// prompts = ["SpellFix"]
// [start.commands]
// Spell = "turns spell checking on or off in this buffer"
// SpellFix = "fixes or learns the word at the cursor"
// SpellLearn = "accepts a word, or the word at the cursor"
// SpellForget = "stops accepting a learned word"

import apex from "apex";

/** @import { Buffer, Call, Match, Range } from "apex" */

/** The command lines that print the unknown words of their input, and that suggest fixes. */
const CHECKERS = [
  { list: "aspell list --encoding=utf-8", suggest: "aspell -a --encoding=utf-8" },
  { list: "hunspell -l -i utf-8", suggest: "hunspell -a -i utf-8" },
];
const PROSE = /\.(?:md|markdown|txt|rst|adoc)$|\/(?:README|COMMIT_EDITMSG)$/i;
/** Code spans, URLs and paths are matched first, so that the words in them are skipped. */
const TOKEN = /`[^`\n]*`|(?<!\S)\S*[/\\@]\S*|([\p{L}\d](?:(?:['’.]|_*)[\p{L}\p{M}\d])*)/gu;
/** The kinds of node that are not checked in prose, and the only ones that are checked in code. */
const CODE_KINDS = ["code_block", "metadata", "script_element", "style_element"];
const PROSE_KINDS = ["comment", "string", "scalar", "heredoc", "jsx_text"];
/** Identifiers, abbreviations, and scripts that do not separate their words. */
const NOT_A_WORD = /[\d_.\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Thai}]|.\p{Lu}|^.$/u;
/** In a buffer longer than this, only the visible text and a margin are checked. */
const LENGTH_MAX = 30_000;
const MARGIN = 2_000;
const WORD_LENGTH_MAX = 64;
const MARK_COUNT_MAX = 5_000;
const PAUSE_MS = 300;

/** @type {Map<Buffer, boolean>} The user's choices, which override the file's name. */
const switched = new Map();
/** @type {Set<Buffer>} */
const outdated = new Set();
let timer = 0;

apex.command("Spell", "turns spell checking on or off in this buffer", async ({ buffer }) => {
  switched.set(buffer, !isOn(buffer));
  await check(buffer);
});
apex.command("SpellFix", "fixes or learns the word at the cursor", fix, { prompts: true });
apex.command("SpellLearn", "accepts a word, or the word at the cursor", (call) => {
  learn(call.args || wordAtCursor(call).text);
});
apex.command("SpellForget", "stops accepting a learned word", (call) => {
  const word = call.args || wordAtCursor(call).text;
  if (!apex.storage.get(keyOf(word))) apex.fail(`"${word}" is not a learned word`);
  apex.storage.delete(keyOf(word));
  apex.buffers().forEach(checkSoon);
});

apex.on("open", checkSoon);
apex.on("edit", checkSoon);
apex.on("rename", checkSoon);
apex.on("scroll", () => apex.buffers().filter(isLong).forEach(checkSoon));
apex.on("close", (buffer) => {
  switched.delete(buffer);
  outdated.delete(buffer);
});

/** @param {Call} call */
async function fix(call) {
  const word = wordAtCursor(call);
  const answer = await runChecker("suggest", `^${plain(word.text)}`);
  // The answer is "& WORD COUNT OFFSET: FIRST, SECOND", or starts with # if there is no suggestion.
  const [, verdict, fixes] = /^([&#])[^:\n]*(?:: (.*))?$/m.exec(answer) ?? [];
  if (!verdict) apex.fail(`"${word.text}" is spelled correctly`);
  const learnIt = { label: `Learn "${word.text}"` };
  const choice = await call.pick(`Fix "${word.text}"`, [...(fixes?.split(", ") ?? []), learnIt]);
  if (typeof choice === "string") await call.buffer.replace(word, choice);
  else if (choice) learn(word.text);
}

/** @param {string} word */
function learn(word) {
  apex.storage.set(keyOf(word), true);
  apex.buffers().forEach(checkSoon);
}

/** @param {Buffer} buffer */
function checkSoon(buffer) {
  if (!isOn(buffer)) return;
  outdated.add(buffer);
  clearTimeout(timer);
  timer = setTimeout(async () => {
    for (const next of outdated) {
      outdated.delete(next);
      await check(next);
    }
  }, PAUSE_MS);
}

/** @param {Buffer} buffer */
async function check(buffer) {
  const ranges = isLong(buffer) ? buffer.visible() : [{ start: 0, end: buffer.length }];
  const near = isOn(buffer) ? ranges.map((range) => wordsNear(buffer, range, MARGIN)) : [];
  const words = (await Promise.all(near.map((words) => withoutCode(buffer, words)))).flat();
  const distinct = [...new Set(words.map((word) => plain(word.text)))];
  const listed = words.length > 0 ? await runChecker("list", distinct.join("\n")) : "";
  if (!apex.buffers().includes(buffer)) return;
  const [unknown, learned] = [new Set(listed.split("\n")), new Set(apex.storage.keys())];
  const wrong = words.filter(({ text }) => unknown.has(plain(text)) && !learned.has(keyOf(text)));
  // Two windows can show the same word.
  const once = [...new Map(wrong.map((word) => [word.start, word])).values()];
  const marks = isOn(buffer) ? once.slice(0, MARK_COUNT_MAX) : [];
  buffer.decorate(
    "spelling",
    marks.map((word) => ({ ...word, kind: "hint", text: `unknown word "${word.text}"` })),
  );
}

/**
 * Leaves out the words that are code, if the language has a grammar.
 * @param {Buffer} buffer
 * @param {Match[]} words
 */
async function withoutCode(buffer, words) {
  if (words.length === 0) return words;
  const isProse = PROSE.test(buffer.name) || buffer.settings()["language.prose"] === "on";
  const kinds = isProse ? CODE_KINDS : PROSE_KINDS;
  const request = { kinds, start: words[0].start, end: words.at(-1)?.end, version: buffer.version };
  /** @type {{ nodes: Range[] } | undefined} */
  const answer = await apex
    .ask("syntax.nodes", request, { buffer, timeout: 60_000 })
    .catch(() => undefined);
  if (!answer) return words;
  let index = 0;
  return words.filter(({ start }) => {
    while (answer.nodes[index]?.end <= start) index++;
    const isInside = answer.nodes[index]?.start <= start;
    return isInside !== isProse;
  });
}

/**
 * @param {"list" | "suggest"} job
 * @param {string} input
 */
async function runChecker(job, input) {
  const language = apex.setting("tool.spell.language") || "en_US";
  const commands = CHECKERS.map((checker) => [...checker[job].split(" "), "-d", language]);
  const argv =
    commands.find((command) => apex.isInstalled(command)) ??
    apex.fail("spell needs aspell or hunspell; install one of them, with a dictionary");
  const { code, stdout, stderr } = await apex.run(argv, { input: `${input}\n` });
  if (code !== 0) apex.fail(`${argv[0]} failed for the language ${language}: ${stderr.trim()}`);
  return stdout;
}

/** @param {Call} call */
function wordAtCursor({ buffer, selection }) {
  const { start } = selection;
  const words = wordsNear(buffer, { start, end: start }, WORD_LENGTH_MAX + 1);
  const word = words.find((word) => word.start <= start && start <= word.end);
  return word ?? apex.fail("there is no word at the cursor");
}

/**
 * Returns the words in a range and its margins, except those that a margin cuts.
 * @param {Buffer} buffer
 * @param {Range} range
 * @param {number} margin
 * @returns {Match[]}
 */
function wordsNear(buffer, range, margin) {
  const { length } = buffer;
  const start = Math.max(range.start - margin, 0);
  const end = Math.min(Math.min(range.end, range.start + LENGTH_MAX) + margin, length);
  return buffer.matches(TOKEN, { start, end }).filter((word) => {
    const isCut = (word.start === start && start > 0) || (word.end === end && end < length);
    const isShort = word.text.length <= WORD_LENGTH_MAX;
    return word.groups[0] && !isCut && isShort && !NOT_A_WORD.test(word.text);
  });
}

/** @param {Buffer} buffer */
function isOn(buffer) {
  return switched.get(buffer) ?? (buffer.isFile && PROSE.test(buffer.name));
}

/** @param {Buffer} buffer */
function isLong(buffer) {
  return buffer.length > LENGTH_MAX;
}

/**
 * Returns a word as dictionaries write it.
 * @param {string} word
 */
function plain(word) {
  return word.normalize().replaceAll("’", "'");
}

/**
 * Returns the key in storage, which a word shares with its capitalized and possessive forms.
 * @param {string} word
 */
function keyOf(word) {
  return plain(word).toLowerCase().replace(/'s$/, "");
}
