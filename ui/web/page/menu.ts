// Shows the model's context menu. The textarea keeps the focus, so an on-screen keyboard stays
// as it is, and a key that the menu has no use for closes it and reaches the editor.

import { create, element, px } from "./dom";
import type { Keyboard } from "./keyboard";
import type { MenuItem, Reporter, Run } from "./messages";
import type { Screen } from "./screen";

export class Menu {
  private readonly element = element("menu");
  private rows: HTMLElement[] = [];
  private current: HTMLElement | undefined;

  constructor(
    private readonly screen: Screen,
    private readonly keyboard: Keyboard,
    private readonly report: Reporter,
  ) {
    addEventListener("keydown", this.onKey, { capture: true });
    for (const type of ["pointerdown", "wheel", "beforeinput", "blur", "resize"]) {
      const onEvent = (event: Event) => {
        if (!this.element.hidden && !event.composedPath().includes(this.element)) this.close();
      };
      addEventListener(type, onEvent, { capture: true });
    }
    this.element.onmousedown = (event) => event.preventDefault();
    this.element.oncontextmenu = (event) => event.preventDefault();
    keyboard.input.oncontextmenu = (event) => event.preventDefault();
  }

  show(groups: MenuItem[][], cell: [x: number, y: number] | null): void {
    const { element, screen } = this;
    const rows = groups.map((items) => items.map((item) => this.row(item)));
    this.rows = rows.flat();
    this.select(undefined);
    element.replaceChildren(...rows.flatMap((group) => [create("hr"), ...group]).slice(1));
    element.hidden = false;

    const [x, y] = cell ?? this.selectionCell();
    // On a phone, the menu scrolls rather than cover the selection.
    const room = Math.max(y, screen.contents.rows.length - y - 1) * screen.cell.height;
    element.style.maxHeight = cell ? "" : px(room);
    element.scrollTop = 0;
    const leftMax = screen.element.clientWidth - element.offsetWidth;
    const topMax = screen.element.clientHeight - element.offsetHeight;
    const below = (y + 1) * screen.cell.height;
    const above = y * screen.cell.height - element.offsetHeight;
    element.style.left = px(Math.min((x + 1) * screen.cell.width, leftMax));
    element.style.top = px(below > topMax && above >= 0 ? above : Math.min(below, topMax));
  }

  private selectionCell(): [x: number, y: number] {
    const { contents } = this.screen;
    if (contents.cursor) return [contents.cursor.x, contents.cursor.y];
    const area = contents.regions.find((it) => it.isFocused)?.text;
    if (!area) return [0, 0];
    const isSelected = ([, , style]: Run) => contents.styles[style]?.isSelected;
    return [area.x, area.y + contents.within(area).findLastIndex((runs) => runs.some(isSelected))];
  }

  private row({ id, label, key }: MenuItem): HTMLElement {
    const row = create("div", label);
    Object.assign(row, { id: `item-${id}`, role: "menuitem", ariaLabel: label });
    row.append(create("kbd", key ?? ""));
    row.onmousemove = () => this.select(row);
    row.onclick = () => {
      this.close();
      this.keyboard.focus();
      this.report({ browser: { chose: id } });
    };
    return row;
  }

  private readonly onKey = (event: KeyboardEvent) => {
    if (!this.handleKey(event.key)) return;
    event.preventDefault();
    event.stopPropagation();
  };

  /** Returns whether the key was used. */
  private handleKey(key: string): boolean {
    if (key === "ContextMenu") {
      this.report({ action: "context-menu" });
      return true;
    }
    if (this.element.hidden) return false;
    const index = this.rows.findIndex((row) => row === this.current);
    const targets: Partial<Record<string, number>> = {
      ArrowDown: (index + 1) % this.rows.length,
      ArrowUp: Math.max(index, 0) - 1,
      Home: 0,
      End: -1,
    };
    const target = targets[key];
    if (target !== undefined) {
      this.select(this.rows.at(target));
      return true;
    }
    if (key === "Enter") this.current?.click();
    this.close();
    return key === "Enter" || key === "Escape";
  }

  private select(row: HTMLElement | undefined): void {
    this.current?.classList.remove("current");
    this.current = row;
    row?.classList.add("current");
    row?.scrollIntoView({ block: "nearest" });
    this.keyboard.input.setAttribute("aria-activedescendant", row?.id ?? "");
  }

  private close(): void {
    this.select(undefined);
    this.element.hidden = true;
  }
}
