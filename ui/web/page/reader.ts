// Describes the grid to screen readers, which would otherwise read across panes. Each body is a
// section of lines, and live regions speak messages, new dialogs and the cursor's moves.

import { contains, type Contents, type Point, slice, textOf } from "./cells";
import { textOf as wordsOf } from "./controls/view";
import { create, element, setAttribute, setText } from "./dom";
import type { Region, Run, Style } from "./messages";
import type { Screen } from "./screen";

/** The pause after a paint that keeps this work away from keys, and the longest wait for one. */
const PAUSE_MS = 150;
const DELAY_MAX_MS = 1000;

/** The words for a line, by the style of the sign in its gutter. */
const CHANGES = { "diff.plus": "added", "diff.minus": "removed", "diff.delta": "changed" };

/** Where the user is. */
interface Place {
  name: string;
  line: string;
  cursor: Point | null;
  selection: string;
  /** The lines of the focused terminal. */
  output: string[];
}

export class Reader {
  private readonly bodies = element("bodies");
  private readonly contents: Contents;
  private place: Place = { name: "", line: "", cursor: null, selection: "", output: [] };
  private dialog = "";
  private timer = 0;
  private deadline = Infinity;

  constructor(screen: Screen) {
    this.contents = screen.contents;
    screen.onPaint(() => {
      const now = performance.now();
      this.deadline = Math.min(this.deadline, now + DELAY_MAX_MS);
      clearTimeout(this.timer);
      this.timer = window.setTimeout(this.update, Math.min(PAUSE_MS, this.deadline - now));
    });
  }

  private readonly update = () => {
    this.deadline = Infinity;
    setText(element("status"), this.contents.status);
    this.describeBodies();
    const place = this.locate();
    const dialog = this.describeDialogs().trim();
    const speech = dialog !== this.dialog && dialog ? dialog : this.change(this.place, place);
    [this.place, this.dialog] = [place, dialog];
    setAttribute(element("input"), "aria-label", place.name);
    if (speech) element("speech").replaceChildren(create("p", speech));
  };

  /** Panels are elements already. */
  private describeBodies(): void {
    const regions = this.contents.regions.filter((region) => !region.isPanel);
    while (this.bodies.children.length > regions.length) this.bodies.lastChild?.remove();
    regions.forEach((region, index) => {
      const section = this.bodies.children[index] ?? this.bodies.appendChild(create("section"));
      section.ariaLabel = region.label;
      const lines = this.lines(region);
      lines.length = lines.findLastIndex(Boolean) + 1;
      while (section.children.length > lines.length) section.lastChild?.remove();
      lines.forEach((line, y) => {
        setText(section.children[y] ?? section.appendChild(create("div")), line);
      });
    });
  }

  /** Returns the title and the words of whatever floats on top. */
  private describeDialogs(): string {
    const top = [...this.contents.parts.values()].at(-1);
    if (top?.kind === "menu") return top.title;
    if (top?.kind !== "dialog") return "";
    const hasField = top.fields.length > 0;
    const keys = hasField ? [] : top.buttons.map((it) => `${it.key}: ${it.label}.`);
    const note = top.list?.count === 0 ? `No matches. ${top.note}` : top.note;
    const words = [top.origin, wordsOf(top.text), top.cell ? "" : note, ...keys].join(" ");
    const title = top.title || (hasField ? "Command" : "");
    return `${title} ${words}`;
  }

  private locate(): Place {
    const { cursor, regions, rows } = this.contents;
    const region = regions.find((it) => it.isFocused && (!cursor || contains(it.text, cursor)));
    const row = (cursor && rows[cursor.y]) ?? [];
    const area = region && !region.isPanel ? this.contents.within(region.text) : [row];
    return {
      name: region?.label || "apex",
      line: (region ? this.line(region, row) : textOf(row)).trim(),
      cursor,
      selection: this.styled(area, (style) => style.isSelected).join("\n"),
      output: region?.isTerminal ? this.lines(region) : [],
    };
  }

  /** Returns what to say about a change of place. Screen readers echo typing themselves. */
  private change(old: Place, now: Place): string {
    if (now.name !== old.name) return now.line;
    if (now.selection && now.selection !== old.selection) return `selected ${now.selection}`;
    if (!now.cursor || !old.cursor) return "";
    const isEdit = now.line.startsWith(old.line) || old.line.startsWith(now.line);
    if (now.cursor.y !== old.cursor.y || !isEdit) {
      const output = now.output.filter((line) => line && !old.output.includes(line));
      return output.join("\n") || now.line || "blank";
    }
    if (now.line !== old.line || now.cursor.x === old.cursor.x) return "";
    return textOf(slice(this.contents.rows[now.cursor.y] ?? [], now.cursor.x, 1)).trim() || "space";
  }

  private lines(region: Region): string[] {
    const { y, height } = region.text;
    return this.contents.rows.slice(y, y + height).map((row) => this.line(region, row));
  }

  /** Returns a body's part of a row, after a word for its change if it has one. */
  private line({ body, text }: Region, row: Run[]): string {
    const gutter = slice(row, body.x, text.x - body.x);
    const names = gutter.flatMap(([, , style]) => this.contents.styles[style]?.names ?? []);
    const change = Object.entries(CHANGES).find(([name]) => names.includes(name));
    const words = textOf(slice(row, text.x, text.width)).trimEnd();
    return change ? `${change[1]}: ${words}` : words;
  }

  /** Returns the text in matching styles, for each row that has any. */
  private styled(rows: Run[][], matches: (style: Style) => boolean): string[] {
    const text = (runs: Run[]) => textOf(runs.filter(([, , it]) => this.hasStyle(it, matches)));
    return rows.map((runs) => text(runs).replace(/\s+/g, " ").trim()).filter(Boolean);
  }

  private hasStyle(number: number, matches: (style: Style) => boolean): boolean {
    const style = this.contents.styles[number];
    return style !== undefined && matches(style);
  }
}
