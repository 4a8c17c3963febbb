// Keeps an element for each part that the model describes. The elements only draw and report.

import { bar, frame, message } from "./controls/bars";
import { DialogView, menu } from "./controls/dialogs";
import { divider, dropZone, panel, scrollBar, start, title } from "./controls/panes";
import type { Part, Parts } from "./controls/parts";
import type { Context, View } from "./controls/view";
import type { Keyboard } from "./keyboard";
import type { Reporter } from "./messages";
import type { Screen } from "./screen";

const VIEWS: { [Kind in keyof Parts]: (context: Context) => View<Parts[Kind]> } = {
  bar,
  dialog: (context) => new DialogView(context),
  divider,
  dropZone,
  frame,
  menu,
  message,
  panel,
  scrollBar,
  start,
  title,
};

export class Controls {
  private readonly shown = new Map<string, { part: Part; view: View<Part> }>();

  constructor(
    private readonly screen: Screen,
    private readonly keyboard: Keyboard,
    private readonly report: Reporter,
  ) {
    screen.onPaint(() => {
      this.paint();
    });
  }

  private paint(): void {
    const { screen, keyboard, report } = this;
    const { parts } = screen.contents;
    for (const [name, { view }] of this.shown) {
      if (parts.has(name)) continue;
      view.remove();
      this.shown.delete(name);
    }
    for (const [name, part] of parts) {
      const old = this.shown.get(name);
      if (old?.part === part) continue;
      const context = { screen, keyboard, report, name };
      const view = old?.view ?? (VIEWS[part.kind](context) as View<Part>);
      this.shown.set(name, { part, view });
      view.show(part);
    }
    this.pointOutFocus();
  }

  /** Makes the browser's focus follow the model's. */
  private pointOutFocus(): void {
    const floating = document.querySelector("#floating > .box:not(.popup, .question):last-child");
    const box =
      floating ??
      document.querySelector(".completion-box") ??
      document.querySelector("#panes > .focused:not(.title)");
    const field = floating?.querySelector<HTMLInputElement>(".field.active input") ?? null;
    this.screen.hideCursor(field !== null);
    this.keyboard.useField(field);
    this.keyboard.describe({
      current: box?.querySelector(".current:is(.entry, .item, .choice)") ?? null,
      takesText: floating ? field !== null : !box?.matches(".panel"),
    });
  }
}
