// A menu's items, under their headings.

import { create, setText } from "../dom";
import { showButtons } from "./buttons";
import type { Group } from "./parts";
import { add } from "./view";

export function showGroups(menu: HTMLElement, groups: Group[]): void {
  menu.role = groups.length > 0 ? "menu" : "group";
  while (menu.children.length > groups.length) menu.lastElementChild?.remove();
  groups.forEach(({ heading, buttons }, index) => {
    const group = menu.children[index] ?? addGroup(menu);
    group.ariaLabel = heading;
    const [title, items] = group.children;
    if (title) setText(title, heading);
    if (items instanceof HTMLElement) showButtons(items, buttons, "item");
  });
  menu.querySelector(".current")?.scrollIntoView({ block: "nearest" });
}

function addGroup(menu: HTMLElement): HTMLElement {
  const group = Object.assign(add(menu, "div", "group"), { role: "group" });
  const heading = Object.assign(create("div", "", "heading"), { ariaHidden: "true" });
  group.append(heading, create("div"));
  return group;
}
