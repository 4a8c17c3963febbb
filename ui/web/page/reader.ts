// Describes the screen to screen readers, which would otherwise read across panes and popups. Each
// body is a section, a popup is a dialog, and live regions speak messages and the cursor's moves.

import { contains, type Contents, type Point, slice, textOf } from "./cells";
import { create, element, setText } from "./dom";
import type { Region, Run, Style } from "./messages";
import type { Screen } from "./screen";

/** The pause after a paint that keeps this work away from keys, and the longest wait for one. */
const PAUSE_MS = 150;
const DELAY_MAX_MS = 1000;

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
  private readonly dialog = element("dialog");
  private readonly contents: Contents;
  private place: Place = { name: "", line: "", cursor: null, selection: "", output: [] };
  private choice = "";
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
    const [place, choice] = [this.locate(), this.describeDialog()];
    const speech = choice !== this.choice && choice ? choice : this.change(this.place, place);
    [this.place, this.choice] = [place, choice];
    element("input").ariaLabel = place.name;
    if (speech) element("speech").replaceChildren(create("p", speech));
  };

  private describeBodies(): void {
    const { regions } = this.contents;
    while (this.bodies.children.length > regions.length) this.bodies.lastChild?.remove();
    regions.forEach((region, index) => {
      const section = this.bodies.children[index] ?? this.bodies.appendChild(create("section"));
      section.ariaLabel = region.name;
      setText(section, this.lines(region).join("\n").trimEnd());
    });
  }

  /** Returns what to say about the dialog: its title when it opens, and its selected row. */
  private describeDialog(): string {
    const all = this.contents.rows;
    const title = this.styled(all, named("ui.popup.title"))[0] ?? "";
    const lines = this.styled(all, (style) => isDialog(style) && !named("ui.popup.border")(style));
    const [selected] = this.styled(all, named("ui.popup.selected"));
    const isNew = this.dialog.hidden || this.dialog.ariaLabel !== title;
    this.dialog.hidden = lines.length === 0;
    this.dialog.ariaLabel = title;
    setText(this.dialog, lines.join("\n"));
    if (lines.length === 0) return "";
    if (selected === undefined) return isNew || !title ? lines.join("\n") : this.choice;
    if (!isNew && this.choice.endsWith(selected)) return this.choice;
    return isNew ? `${title} ${selected}` : selected;
  }

  private locate(): Place {
    const { cursor, regions, rows } = this.contents;
    const region = regions.find((it) => it.isFocused && (!cursor || contains(it.text, cursor)));
    const row = (cursor && rows[cursor.y]) ?? [];
    const area = region ? this.contents.within(region.text) : [row];
    return {
      name: region?.name ?? "apex",
      line: textOf(region ? slice(row, region.text.x, region.text.width) : row).trim(),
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
    const isText = ([, , number]: Run) => !this.hasStyle(number, isDialog);
    return this.contents.within(region.text).map((runs) => textOf(runs.filter(isText)).trimEnd());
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

function named(name: string): (style: Style) => boolean {
  return (style) => style.names.includes(name);
}

function isDialog(style: Style): boolean {
  return named("ui.popup")(style) || named("ui.question")(style);
}
