// A line of input. Its text is the model's, and its keys arrive in the textarea like all others.

import { create, element, setText } from "../dom";
import type { Reporter } from "../messages";
import { SLOP } from "../touch";
import type { Field } from "./parts";
import { pressed } from "./presses";
import { add } from "./view";

export class FieldView {
  readonly element = create("div", "", "field");
  private readonly line = add(this.element, "span", "line");
  private readonly before = add(this.line, "span", "");
  private readonly caret = add(this.line, "span", "field-caret");
  private readonly after = add(this.line, "span", "");
  private readonly hint = add(this.element, "span", "hint");
  private control = "";
  private downX = 0;

  constructor(report: Reporter) {
    this.element.addEventListener("pointerdown", ({ clientX }) => (this.downX = clientX));
    this.element.addEventListener("click", ({ clientX, detail }) => {
      // A phone shows its keyboard only when a tap gives the textarea the focus.
      const input = element("input");
      input.blur();
      input.focus({ preventScroll: true });
      const to = countBefore(this.before, clientX) + countBefore(this.after, clientX);
      // The model selects a line only as a whole.
      const isSweep = detail > 1 || Math.abs(clientX - this.downX) > SLOP;
      report(pressed(this.control, isSweep ? "toggle" : { to }));
    });
  }

  show(field: Field | null): void {
    this.element.hidden = field === null;
    if (!field) return;
    this.control = field.control;
    setText(this.before, field.before);
    setText(this.after, field.after);
    setText(this.hint, field.hint);
    this.before.className = field.isSelected ? "selected" : "";
    this.caret.scrollIntoView({ block: "nearest", inline: "nearest" });
  }
}

/** Returns how many code points of an element's text have their middle left of a position. */
function countBefore({ firstChild: text }: HTMLElement, x: number): number {
  const range = new Range();
  let [count, offset] = [0, 0];
  for (const character of text?.textContent ?? "") {
    if (!text) break;
    range.setStart(text, offset);
    range.setEnd(text, (offset += character.length));
    const { left, right } = range.getBoundingClientRect();
    if ((left + right) / 2 < x) count++;
  }
  return count;
}
