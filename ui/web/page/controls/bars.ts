// The frame of the page, and the rows of buttons in it.

import { element, setText } from "../dom";
import { colourOf } from "../styles";
import { showButtons } from "./buttons";
import type { Parts } from "./parts";
import { add, type Context, place, type View } from "./view";

export function frame({ screen }: Context): View<Parts["frame"]> {
  return {
    show({ colours, hasBars, hasLauncher }) {
      document.body.classList.toggle("has-bars", hasBars);
      document.body.classList.toggle("has-launcher", hasLauncher);
      const { style } = document.documentElement;
      for (const [name, number] of colours) {
        const [foreground, background] = colourOf(screen.contents.styles[number]);
        style.setProperty(`--${name}-ink`, foreground);
        style.setProperty(`--${name}-ground`, background);
      }
    },
    remove: () => undefined,
  };
}

/** A bar is at the place in index.html that has its name, or else over some cells. */
export function bar({ screen, name }: Context): View<Parts["bar"]> {
  const slot = document.getElementById(name);
  const box = slot ?? add(element("panes"), "div", `bar ${name.replace(/-.*/, "")}-bar`);
  // Most wheels turn only one way.
  box.onwheel = ({ deltaY }) => box.scrollBy(deltaY, 0);
  return {
    show({ area, label, areTabs, buttons }) {
      Object.assign(box, { role: areTabs ? "tablist" : "toolbar", ariaLabel: label });
      if (area) place(box, area, screen);
      showButtons(box, buttons, areTabs ? "tab" : "button");
    },
    remove() {
      showButtons(box, []);
      if (!slot) box.remove();
    },
  };
}

export function message({ name }: Context): View<Parts["message"]> {
  const box = element(name);
  const show = ({ text = "", isAlarm = false, isWhole = false }) => {
    setText(box, text);
    box.title = text;
    box.className = `${isAlarm ? "alarm" : ""} ${isWhole ? "whole" : ""}`;
  };
  return { show, remove: () => show({}) };
}
