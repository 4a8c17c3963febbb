// The elements of one row of a list: its expander, check box, icon, columns and buttons.

import { create } from "../dom";
import { styleClass } from "../styles";
import { showButtons } from "./buttons";
import type { List, Row, Span } from "./parts";
import { bind } from "./presses";
import { add, icon, styled, textOf } from "./view";

export function fill(element: HTMLElement, row: Row, list: List): void {
  const { control, isExpanded, table } = row;
  const isCurrent = row.index === list.current;
  const [level, position, size] = (list.isTree && row.place) || [1, row.index + 1, list.count];
  const label = [row.text, ...table.columns, row.detail].map(textOf).join(" ").trim();

  element.className = `entry ${styleClass(row.style)}${isCurrent ? " current" : ""}`;
  bind(element, {
    control,
    hasMenu: list.hasMenu,
    // Only the rows of a panel have a menu, and are still there after a click.
    second: list.hasMenu ? "enter" : undefined,
    selectsSeveral: list.abilities.selectsSeveral,
    dragGroup: list.abilities.canDrag ? list.name : undefined,
    fitsPane: isExpanded === null,
  });
  Object.assign(element, {
    id: `${list.name}-${String(row.index)}`,
    role: list.isTree ? "treeitem" : "option",
    title: label || "blank",
    ariaLabel: label || "blank",
    ariaSelected: String(isCurrent || table.isMarked),
    ariaChecked: table.check,
    ariaLevel: list.isTree ? String(level) : null,
    ariaPosInSet: String(position),
    ariaSetSize: String(size),
    ariaExpanded: isExpanded === null ? null : String(isExpanded),
  });
  element.style.setProperty("--level", String(level - 1));

  // The buttons stay in place, so that a click on one survives a frame.
  const buttons = element.querySelector<HTMLElement>(".buttons") ?? add(element, "span", "buttons");
  while (element.firstChild !== buttons) element.firstChild?.remove();
  // The layout ignores these spaces, but they make the row's text equal to its label.
  const spaced = cells(row, label).flatMap((cell) => [cell, " "]);
  element.prepend(...spaced, words(row.detail, "detail"));
  showButtons(buttons, row.buttons);
  // The keyboard reaches the same commands in the context menu.
  for (const button of buttons.children) button.setAttribute("tabindex", "-1");
}

/** Returns a row's contents. Each column but the last gets an element of its width. */
function cells(row: Row, label: string): HTMLElement[] {
  const first = [...marks(row, label), words(row.text, "text")];
  const others = row.table.columns.map((spans) => [words(spans, "text")]);

  return [first, ...others].flatMap((contents, index) => {
    const width = row.table.widths[index];
    if (width === undefined) return contents;
    const cell = create("span", "", "cell");
    cell.style.setProperty("--width", String(width));
    cell.append(...contents);
    return [cell];
  });
}

/** Returns the expander, the check box and the icon, as far as a row has them. */
function marks({ control, isExpanded, icon: name, table }: Row, label: string): HTMLElement[] {
  const elements = [];
  if (isExpanded !== null) {
    const expander = icon(isExpanded ? "chevron-down" : "chevron-right");
    bind(expander, { control, gesture: "toggle", hasMenu: true });
    elements.push(expander);
  }
  if (table.check !== null) {
    const box = create("span", "", "check");
    Object.assign(box, { role: "checkbox", ariaChecked: table.check, ariaLabel: label || "blank" });
    box.append(icon(table.check === "mixed" ? "dash" : "check"));
    bind(box, { control, gesture: "check", hasMenu: true });
    elements.push(box);
  }
  if (name) elements.push(icon(name));
  return elements;
}

function words(spans: Span[], className: string): HTMLElement {
  const element = create("span", "", className);
  element.append(...styled(spans));
  return element;
}
