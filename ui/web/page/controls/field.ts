// A text field. It is a real input, so the browser selects, scrolls, composes and speaks for it.
// But its text is the model's: keys go through the one queue, and come back in a frame.

import { create, setAttribute, setText } from "../dom";
import type { Field } from "./parts";
import { pressed } from "./presses";
import { add, type Context, isOutdated } from "./view";

/** The anchor and the head, in UTF-16 units. */
type Ends = [anchor: number, head: number];

export class FieldView {
  readonly element = create("div", "", "field");
  private readonly label = add(this.element, "span", "hint");
  private readonly input = add(this.element, "input", "");
  private readonly hint = add(this.element, "span", "hint");
  private readonly removal = new AbortController();
  private field: Field | undefined;
  /** The selection that the model has, or has been sent. */
  private known: Ends = [0, 0];
  private isDragging = false;
  /** The value from before the composition that is under way. */
  private uncomposed: string | undefined;

  constructor(private readonly context: Context) {
    const { input } = this;
    const { signal } = this.removal;
    Object.assign(input, { autocapitalize: "off", autocomplete: "off", spellcheck: false });
    input.setAttribute("autocorrect", "off");

    input.addEventListener("pointerdown", () => (this.isDragging = true));
    for (const type of ["pointerup", "pointercancel", "contextmenu"]) {
      addEventListener(type, this.onRelease, { signal });
    }
    document.addEventListener("selectionchange", this.reportSelection, { signal });
    // That event comes late, and a key must not overtake it.
    for (const type of ["keydown", "beforeinput", "paste", "compositionstart"]) {
      input.addEventListener(type, this.reportSelection);
    }
    input.addEventListener("focus", () => {
      if (this.field?.isActive === false && !this.isDragging) this.select(this.ends(), input.value);
    });

    input.addEventListener("compositionstart", () => (this.uncomposed = input.value));
    input.addEventListener("input", (event) => {
      if (event instanceof InputEvent) this.onComposed(event.data ?? "");
    });
    input.addEventListener("compositionend", ({ data }) => {
      this.onComposed(data);
      this.endComposition();
    });
    // Some input methods deliver their text without ending the composition.
    input.addEventListener("beforeinput", ({ isComposing, inputType }) => {
      if (!isComposing && !inputType.includes("Composition")) this.endComposition();
    });
    context.keyboard.listenTo(input);
  }

  /** Shows a field of the dialog with this name, which may filter a list. */
  show(field: Field, name: string, list: HTMLElement | null): void {
    const { input } = this;
    this.field = field;
    this.element.classList.toggle("active", field.isActive);
    this.label.hidden = !field.label;
    setText(this.label, field.label);
    setText(this.hint, field.hint);
    setAttribute(input, "aria-label", `${name} ${field.label}`.trim());
    setAttribute(input, "role", list ? "combobox" : undefined);
    setAttribute(input, "aria-expanded", list ? "true" : undefined);
    setAttribute(input, "aria-controls", list?.id);
    if (isOutdated(input, [field.text, field.selection, field.isActive])) this.showValue();
  }

  remove(): void {
    this.removal.abort();
    this.context.keyboard.release(this.input);
    this.element.remove();
  }

  private showValue(): void {
    const { field, input } = this;
    // Any change would end the composition.
    if (!field || this.uncomposed !== undefined) return;

    const characters = Array.from(field.text);
    const unitsBefore = (count: number) => characters.slice(0, count).join("").length;
    const anchor = unitsBefore(field.selection[0]);
    const head = unitsBefore(field.selection[1]);
    if (input.value !== field.text) input.value = field.text;
    const direction = head < anchor ? "backward" : "forward";
    input.setSelectionRange(Math.min(anchor, head), Math.max(anchor, head), direction);
    this.known = this.ends();
    scrollTo(input, head);
  }

  private ends(): Ends {
    const start = this.input.selectionStart ?? 0;
    const end = this.input.selectionEnd ?? 0;
    return this.input.selectionDirection === "backward" ? [end, start] : [start, end];
  }

  private readonly onRelease = () => {
    if (!this.isDragging) return;
    this.isDragging = false;
    if (this.uncomposed === undefined) this.select(this.ends(), this.input.value);
  };

  private readonly reportSelection = () => {
    const isBusy = this.isDragging || this.uncomposed !== undefined;
    if (isBusy || document.activeElement !== this.input) return;
    if (this.ends().join() !== this.known.join()) this.select(this.ends(), this.input.value);
  };

  private select([anchor, head]: Ends, value: string): void {
    if (!this.field) return;
    this.known = [anchor, head];
    const countBefore = (offset: number) => Array.from(value.slice(0, offset)).length;
    const select: Ends = [countBefore(anchor), countBefore(head)];
    this.context.report(pressed(this.field.control, { select }));
  }

  private onComposed(text: string): void {
    const { input, uncomposed } = this;
    if (uncomposed === undefined) return;

    // Android reopens the word at the cursor, so its text can replace more than the selection.
    const [anchor, head] = this.known;
    const replacedLength = uncomposed.length + text.length - input.value.length;
    if (replacedLength > Math.abs(head - anchor)) {
      const start = Math.max(input.value.lastIndexOf(text, this.ends()[0]), 0);
      this.select([start, start + replacedLength], uncomposed);
    }
    this.context.report({ browser: { composing: text } });
  }

  private endComposition(): void {
    if (this.uncomposed === undefined) return;
    this.uncomposed = undefined;
    this.known = this.ends();
    this.context.report({ browser: { composing: "" } });
    // The next frame must be shown even if the model's text is the same as before.
    isOutdated(this.input, null);
  }
}

/** Scrolls an offset into view, which browsers do only for their own edits. */
function scrollTo(input: HTMLInputElement, offset: number): void {
  if (input.scrollWidth <= input.clientWidth) return;
  const ruler = create("canvas").getContext("2d");
  if (!ruler) return;
  const { fontSize, fontFamily } = getComputedStyle(input);
  ruler.font = `${fontSize} ${fontFamily}`;
  const x = ruler.measureText(input.value.slice(0, offset)).width;
  input.scrollLeft = Math.max(Math.min(input.scrollLeft, x), x + 2 - input.clientWidth);
}
