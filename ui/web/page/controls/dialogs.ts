// Menus, pickers, prompts, questions and popups, which float above the windows.

import { create, element, px, setText } from "../dom";
import { showButtons } from "./buttons";
import { FieldView } from "./field";
import { showGroups } from "./groups";
import { ListView } from "./list";
import type { Excerpt, Parts } from "./parts";
import { bind } from "./presses";
import { add, type Context, isOutdated, styled, type View } from "./view";

type Dialog = Parts["dialog"];

/** With less room than this on its own side of the cursor, a popup takes the larger side. */
const POPUP_HEIGHT_MIN = 200;

export function menu(): View<Parts["menu"]> {
  const backdrop = add(element("floating"), "div", "backdrop");
  const box = add(element("floating"), "div", "box keys");
  const header = add(box, "div", "header");
  const title = add(header, "h2", "");
  const buttons = add(header, "div", "buttons");
  const groups = Object.assign(add(box, "div", "groups"), { id: "keys", tabIndex: 0 });
  return {
    show(part) {
      const close = part.buttons.at(-1)?.control ?? null;
      bind(backdrop, close === null ? null : { control: close });
      setText(title, (groups.ariaLabel = part.title));
      showButtons(buttons, part.buttons);
      showGroups(groups, part.groups);
    },
    remove() {
      backdrop.remove();
      box.remove();
    },
  };
}

export class DialogView implements View<Dialog> {
  private readonly backdrop = add(element("floating"), "div", "backdrop");
  private readonly box = add(element("floating"), "div", "box");
  private readonly header = add(this.box, "div", "header");
  private readonly title = add(this.header, "h2", "");
  private readonly origin = add(this.header, "span", "origin");
  private readonly words = add(this.box, "div", "words");
  private readonly choices = add(this.box, "div", "choices");
  private readonly fields: FieldView[] = [];
  private readonly results = add(this.box, "div", "results");
  private readonly list: ListView;
  private readonly excerpt: HTMLElement;
  private readonly note: HTMLElement;
  private readonly buttons: HTMLElement;

  constructor(private readonly context: Context) {
    this.list = new ListView(context.report);
    this.results.append(this.list.element);
    this.excerpt = add(this.results, "div", "excerpt");
    const footer = add(this.box, "div", "footer");
    this.note = add(footer, "span", "note");
    this.buttons = add(footer, "div", "buttons");
    Object.assign(this.choices, { id: `${context.name}-choices`, role: "listbox" });
    this.choices.ariaLabel = "Choices";
    this.words.tabIndex = this.excerpt.tabIndex = 0;
  }

  show(dialog: Dialog): void {
    const { box, words } = this;
    const isModal = dialog.seat === "top" || dialog.seat === "corner";
    this.backdrop.hidden = !isModal;
    bind(this.backdrop, dialog.dismiss === null ? null : { control: dialog.dismiss });
    box.className = `box ${dialog.cell ? "popup" : dialog.seat} ${this.context.name}-box`;
    box.classList.toggle("wide", dialog.preview !== null);
    box.role = dialog.seat === "question" ? "alertdialog" : dialog.cell ? "group" : "dialog";
    box.ariaModal = dialog.seat === "question" || dialog.seat === "top" ? "true" : null;
    box.ariaLabel = dialog.title || (dialog.cell ? "Popup" : "Command");
    this.header.hidden = !dialog.title && !dialog.origin;
    this.title.hidden = !dialog.title;
    setText(this.title, dialog.title);
    setText(this.origin, dialog.origin);
    words.hidden = dialog.text.length === 0;
    if (isOutdated(words, dialog.text)) words.replaceChildren(...styled(dialog.text));
    showButtons(this.choices, dialog.choices, "choice");
    this.list.element.hidden = dialog.list === null;
    if (dialog.list) this.list.show(dialog.list);
    this.excerpt.hidden = dialog.preview === null;
    if (isOutdated(this.excerpt, dialog.preview) && dialog.preview) this.preview(dialog.preview);
    setText(this.note, dialog.note);
    showButtons(this.buttons, dialog.buttons);
    this.showFields(dialog, box.ariaLabel);
    if (dialog.cell) this.placeAt(dialog.cell, dialog.seat === "above");
    const [position, end] = dialog.scroll;
    if (isOutdated(box, dialog.scroll) && end > 0) {
      words.scrollTop = (position / end) * (words.scrollHeight - words.clientHeight);
    }
    this.choices.querySelector(".current")?.scrollIntoView({ block: "nearest" });
  }

  remove(): void {
    for (const field of this.fields) field.remove();
    this.list.remove();
    this.backdrop.remove();
    this.box.remove();
  }

  private showFields({ fields, list }: Dialog, name: string): void {
    for (const extra of this.fields.splice(fields.length)) extra.remove();
    fields.forEach((field, index) => {
      const view = (this.fields[index] ??= new FieldView(this.context));
      if (!view.element.isConnected) this.results.before(view.element);
      view.show(field, name, list && this.list.element);
    });
  }

  private preview({ path, lines, target }: Excerpt): void {
    let targetRow: HTMLElement | undefined;
    const rows = lines.map(([number, spans]) => {
      const row = create("div", "", number === target ? "target" : "");
      row.append(create("span", number > 0 ? String(number) : "", "number"), ...styled(spans));
      if (number === target) targetRow = row;
      return row;
    });
    Object.assign(this.excerpt, { role: "group", ariaLabel: `Preview of ${path}` });
    this.excerpt.replaceChildren(create("div", path, "path"), ...rows);
    this.excerpt.scrollTop = (targetRow?.offsetTop ?? 0) - this.excerpt.clientHeight / 3;
  }

  /** Puts a popup next to a cell, on the other side from any completions. */
  private placeAt([x, y]: [number, number], prefersAbove: boolean): void {
    const { left, top, bottom } = this.context.screen.boundsOf({ x, y });
    const { offsetHeight: height } = document.body;
    const [above, below] = [top, height - bottom];
    const isCramped = (prefersAbove ? above : below) < POPUP_HEIGHT_MIN;
    const other = document.querySelector<HTMLElement>(".completion-box");
    let isAbove = isCramped ? above > below : prefersAbove;
    if (other && other !== this.box) isAbove = other.style.top !== "auto";
    Object.assign(this.box.style, {
      top: isAbove ? "auto" : px(bottom),
      bottom: isAbove ? px(height - top) : "auto",
      left: px(left),
      translate: `min(0px, 100vw - ${px(left)} - 100%)`,
    });
    this.box.style.setProperty("--room", px(isAbove ? above : below));
  }
}
