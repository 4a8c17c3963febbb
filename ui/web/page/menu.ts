// Shows the model's context menu. The textarea keeps the focus, so an on-screen keyboard stays
// as it is, and a key that the menu has no use for closes it and reaches the editor.

import type { Button } from "./controls/parts";
import { pressed } from "./controls/presses";
import { keyCap } from "./controls/view";
import { create, element, isRepeated, onPress, px } from "./dom";
import type { Keyboard } from "./keyboard";
import type { Reporter, Run } from "./messages";
import type { Screen } from "./screen";

export class Menu {
  private readonly element = element("menu");
  private rows: HTMLElement[] = [];
  private current: HTMLElement | undefined;
  /** The place of the last press. */
  private pointer = new DOMRect();

  constructor(
    private readonly screen: Screen,
    private readonly keyboard: Keyboard,
    private readonly report: Reporter,
  ) {
    addEventListener("keydown", this.onKey, { capture: true });
    for (const type of ["pointerdown", "mousedown", "wheel", "beforeinput", "blur", "resize"]) {
      const onEvent = (event: Event) => {
        if (this.element.hidden || event.composedPath().includes(this.element)) return;
        // The click that has opened the menu may be a double one, which only `mousedown` tells.
        if (event instanceof PointerEvent && event.pointerType === "mouse") return;
        if (event instanceof MouseEvent && isRepeated(event)) return;

        this.close();
        // A finger has no other way to dismiss the menu, so that is all that its tap does.
        if (event instanceof PointerEvent) event.preventDefault();
      };
      addEventListener(type, onEvent, { capture: true });
    }
    const onDown = ({ clientX, clientY }: PointerEvent) => {
      this.pointer = new DOMRect(clientX, clientY, 2, 2);
    };
    addEventListener("pointerdown", onDown, { capture: true });
    this.element.onmousedown = (event) => event.preventDefault();
    this.element.oncontextmenu = (event) => event.preventDefault();
    keyboard.input.oncontextmenu = (event) => event.preventDefault();
  }

  show(groups: Button[][], isAtPointer: boolean): void {
    const { element } = this;
    const rows = groups.map((items) => items.map((item) => this.row(item)));
    this.rows = rows.flat();
    this.rows.forEach((row, index) => (row.id = `item-${String(index)}`));
    this.select(undefined);
    element.replaceChildren(...rows.flatMap((group) => [create("hr"), ...group]).slice(1));
    element.hidden = false;

    const { right, top, bottom } = isAtPointer ? this.pointer : this.focusBounds();
    const { offsetWidth: width, offsetHeight: height } = document.body;
    // On a phone, the menu scrolls rather than cover the selection.
    element.style.maxHeight = isAtPointer ? "" : px(Math.max(top, height - bottom));
    element.scrollTop = 0;
    const [above, topMax] = [top - element.offsetHeight, height - element.offsetHeight];
    element.style.left = px(Math.min(right, width - element.offsetWidth));
    element.style.top = px(bottom > topMax && above >= 0 ? above : Math.min(bottom, topMax));
  }

  /** Returns the place of the current row, the cursor or the selection. */
  private focusBounds(): DOMRect {
    const row = document.querySelector(".panel.focused .entry.current .text");
    if (row) return row.getBoundingClientRect();
    const { contents } = this.screen;
    if (contents.cursor) return this.screen.boundsOf(contents.cursor);
    const area = contents.regions.find((it) => it.isFocused)?.text;
    if (!area) return this.pointer;
    const isSelected = ([, , style]: Run) => contents.styles[style]?.isSelected;
    const last = contents.within(area).findLastIndex((runs) => runs.some(isSelected));
    return this.screen.boundsOf({ x: area.x, y: area.y + last });
  }

  private row({ control, label, key }: Button): HTMLElement {
    const row = create("div", label);
    Object.assign(row, { role: "menuitem", ariaLabel: label, ariaDescription: key });
    row.append(keyCap(key));
    row.onmousemove = () => this.select(row);
    onPress(row, () => {
      this.close();
      this.keyboard.focus();
      if (control !== null) this.report(pressed(control));
    });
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
    this.keyboard.pointAt(row ?? null);
  }

  private close(): void {
    this.select(undefined);
    this.element.hidden = true;
  }
}
