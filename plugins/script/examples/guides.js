// apex-tool
// id = "org.apex.guides"
// version = "0.1.0"
// summary = "Draws a vertical line at each level of indentation."
// want = [{ cap = "shard.follow", scope = "buffer:*", reason = "to read the indentation" }]

import apex from "apex";

/** @import { Buffer, Decoration, Snapshot } from "apex" */

/** The characters on each side of a window that get guides too, ready for scrolling. */
const MARGIN = 3000;
/** Edits within this many milliseconds cause one update. Meanwhile apex moves the guides. */
const DELAY = 50;
const STYLE = "ui.virtual.whitespace";

let isOn = true;
/** @type {number | undefined} */
let timer;

apex.command("Guides", "hides or shows the indentation guides", () => {
  isOn = !isOn;
  for (const buffer of apex.buffers()) buffer.decorate("guides", []);
  draw();
});
apex.on("scroll", draw);
apex.on("open", drawSoon);
apex.on("edit", drawSoon);

function drawSoon() {
  timer ??= setTimeout(draw, DELAY);
}

function draw() {
  clearTimeout(timer);
  timer = undefined;
  if (!isOn) return;
  for (const [buffer, parts] of apex.visibleText(MARGIN)) {
    const settings = buffer.settings();
    // In Markdown, a bar would look like a quotation.
    if (settings.language === "markdown") continue;
    const level = new RegExp(` {${Number(settings["indent.size"]) || 4}}| *\t`, "g");
    buffer.decorate("guides", parts.flatMap((part) => guides(part, level)));
  }
}

/**
 * Covers each line's indentation with a copy in which every level starts with a bar.
 * @param {Snapshot} part
 * @param {RegExp} level Matches one level of indentation.
 */
function guides(part, level) {
  /** @type {Decoration[]} */
  const items = [];
  let text = "";
  let index = part.text.length + 1;
  // An empty line has the guides of the next one, so this goes upwards.
  for (const line of part.text.split("\n").reverse()) {
    index -= line.length + 1;
    const depth = line.search(/[^ \t\r]/);
    if (depth >= 0) {
      const blanks = line.slice(0, Math.min(depth, 200));
      text = blanks.replace(level, (unit) => `│${unit.replace(" ", "")}`).trimEnd();
    }
    if (text) items.push({ ...part.range(index, index + 1), kind: "cover", text, style: STYLE });
  }
  return items;
}
