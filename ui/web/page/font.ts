// Applies the settings `browser.font` and `browser.font-size`.

import { create } from "./dom";
import type { Frame, Reporter } from "./messages";

let applied: Frame["font"] = [null, null];

/** Returns whether the font has changed. */
export function setFont(font: Frame["font"], report: Reporter): boolean {
  if (font.every((value, index) => value === applied[index])) return false;
  applied = font;
  const [families, size] = font;
  const names = (families ?? "").split(",").map((it) => it.replace(/["']/g, "").trim());
  const family = names.map((it) => CSS.escape(it)).find(isMonospaced);
  if (families && !family) {
    report({ failed: `browser.font: this device has no monospaced font named ${families}` });
  }
  const { style } = document.body;
  style.fontFamily = family ? `${family}, monospace` : "";
  style.fontSize = Number(size) >= 6 && Number(size) <= 72 ? `${Number(size)}px` : "";
  return true;
}

/** A missing font fails too, because its fallback here is proportional. */
function isMonospaced(family: string): boolean {
  const context = create("canvas").getContext("2d");
  if (!context || !family) return false;
  context.font = `16px ${family}, sans-serif`;
  return Math.abs(context.measureText("i").width - context.measureText("M").width) < 0.1;
}
