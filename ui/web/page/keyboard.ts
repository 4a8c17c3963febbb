// Reads keys and composed text through a hidden textarea, which follows the cursor so that an
// input method shows its candidates there. While a field has the keyboard, its input takes over.

import { element, setAttribute } from "./dom";
import { isCharacter, translate, typed } from "./keys";
import { NO_MODIFIERS, type Report, type Reporter } from "./messages";

export const IS_MAC = /Mac|iPhone|iPad/.test(navigator.userAgent);

/** The paragraph that F1 shows. */
export const KEY_NOTE = IS_MAC
  ? "**[Browser](browser.md#keys):** `Cmd` works like `Ctrl`. For `Alt`, use the left `Option`."
  : "**[Browser](browser.md#keys):** for `Ctrl-N`, `-T` or `-W`, press `Ctrl-M`, then the letter.";

/** The key code of a press that an input method has taken. */
const PROCESSED = 229;
/** The keys for the edits that on-screen keyboards make without a key press. */
const EDITS: Partial<Record<string, string>> = {
  deleteByCut: "Backspace",
  deleteContentBackward: "Backspace",
  deleteContentForward: "Delete",
  insertLineBreak: "Enter",
  insertParagraph: "Enter",
};

export class Keyboard {
  private readonly textarea = element("input") as HTMLTextAreaElement;
  /** The element that should have the browser's focus. */
  input: HTMLElement = this.textarea;
  /** Whether Ctrl or Cmd is down, in which case an attempt to close the tab may be a slip. */
  isShortcutHeld = false;
  private readonly preedit = element("preedit");
  private readonly sources = new WeakSet<EventTarget>();
  private current: Element | null = null;
  private menuItem: Element | null = null;
  private latched = NO_MODIFIERS;
  private isComposing = false;
  private isRightAltHeld = false;

  constructor(private readonly report: Reporter) {
    this.listenTo(this.textarea);
    this.textarea.addEventListener("compositionupdate", ({ data }) => {
      this.preedit.textContent = data;
    });
    this.focus();
  }

  /** Sends an element's keys and text to the model, instead of letting them edit it. */
  listenTo(input: HTMLElement): void {
    this.sources.add(input);
    input.addEventListener("keydown", this.onKeyDown);
    input.addEventListener("keyup", this.trackModifiers);
    input.addEventListener("beforeinput", this.onBeforeInput);
    input.addEventListener("compositionstart", () => (this.isComposing = true));
    // Android composes every word, but a latched modifier is for one letter.
    input.addEventListener("input", () => {
      if (this.latched.ctrl || this.latched.alt) this.commit();
    });
    input.addEventListener("compositionend", this.onCompositionEnd);
    input.addEventListener("focus", ({ relatedTarget }) => {
      if (!this.isSource(relatedTarget)) this.report({ foreground: true });
    });
    input.addEventListener("blur", ({ relatedTarget }) => {
      if (this.isSource(relatedTarget)) return;
      this.isShortcutHeld = this.isRightAltHeld = false;
      this.report({ foreground: false });
    });
  }

  isSource(target: EventTarget | null): boolean {
    return target !== null && this.sources.has(target);
  }

  /** Gives the browser's focus to a field's input, or else back to the textarea. */
  useField(field: HTMLInputElement | null): void {
    const input = field ?? this.textarea;
    if (input === this.input) return;

    // They would outlast the elements that they name.
    this.textarea.removeAttribute("aria-controls");
    this.input.removeAttribute("aria-activedescendant");

    this.input = input;
    this.focus();
  }

  /** Call it before a field's input is removed, so that no key falls on the page. */
  release(field: HTMLInputElement): void {
    if (field === this.input) this.useField(null);
  }

  focus(): void {
    this.input.focus({ preventScroll: true });
  }

  /** Takes the focus back, together with a key that was pressed elsewhere. */
  adopt(event: KeyboardEvent): void {
    this.focus();
    this.onKeyDown(event);
  }

  /** Says which row or item has the model's focus, and whether an on-screen keyboard is of use. */
  describe({ current, takesText }: { current: Element | null; takesText: boolean }): void {
    this.current = current;
    this.pointAt(this.menuItem);
    const mode = takesText ? "text" : "none";
    if (this.input.inputMode !== mode) this.input.inputMode = mode;
  }

  /** Makes a screen reader follow an item of the context menu, or else the model's focus. */
  pointAt(menuItem: Element | null): void {
    this.menuItem = menuItem;
    const active = menuItem ?? this.current;
    const owner = active?.closest("[role=tree], [role=listbox], [role=menu]");
    // A field controls its list even while that is empty.
    if (this.input === this.textarea) setAttribute(this.input, "aria-controls", owner?.id);
    setAttribute(this.input, "aria-activedescendant", active?.id);
  }

  /** Makes the input method deliver its text now, before the cursor moves. */
  commit(): void {
    if (!this.isComposing) return;
    this.input.blur();
    this.focus();
  }

  /** Holds a modifier for the next key, or releases it. */
  latch(modifier: "ctrl" | "alt"): void {
    this.setLatched({ ...this.latched, [modifier]: !this.latched[modifier] });
  }

  /** Sends events, with the latched modifiers on the first. */
  send(...reports: Report[]): void {
    const [first] = reports;
    if (typeof first === "object" && "key" in first) {
      const [name, held] = first.key;
      const { ctrl, alt } = name === "Esc" ? NO_MODIFIERS : this.latched;
      reports[0] = { key: [name, { ...held, ctrl: held.ctrl || ctrl, alt: held.alt || alt }] };
    }
    if (this.latched !== NO_MODIFIERS) this.setLatched(NO_MODIFIERS);
    this.report(...reports);
  }

  private setLatched(latched: typeof NO_MODIFIERS): void {
    this.latched = latched;
    document.body.classList.toggle("ctrl", latched.ctrl);
    document.body.classList.toggle("alt", latched.alt);
  }

  private readonly trackModifiers = (event: KeyboardEvent) => {
    this.isShortcutHeld = event.ctrlKey || event.metaKey;
    if (event.code === "AltRight") this.isRightAltHeld = event.type === "keydown";
    // Alone, it would move the focus to the browser's menu.
    if (event.key === "Alt") event.preventDefault();
  };

  private readonly onKeyDown = (event: KeyboardEvent) => {
    this.trackModifiers(event);
    // Safari ends a composition before it reports the Enter that ended it.
    if (event.isComposing || event.keyCode === PROCESSED) return;
    const { key, code, ctrlKey: ctrl, altKey: alt, shiftKey: shift, metaKey: meta } = event;
    const isThirdLevel = IS_MAC ? alt && this.isRightAltHeld : event.getModifierState("AltGraph");
    const press = { key, code, keyCode: event.keyCode, ctrl, alt, shift, meta, isThirdLevel };
    const report = translate(press, IS_MAC);
    if (report === null) {
      // A Mac would offer accents instead of repeating the key.
      if (!event.repeat || !isCharacter(key) || ctrl || alt || meta) return;
      this.send(...typed(key));
    } else if (isCtrl(report, "m") && !this.latched.ctrl) {
      this.latch("ctrl");
    } else {
      this.send(report);
      // The paste event delivers the clipboard without a request for permission.
      if ((isCtrl(report, "v") || isCtrl(report, "V")) && !IS_MAC) return;
    }
    event.preventDefault();
  };

  private readonly onBeforeInput = (event: InputEvent) => {
    if (event.isComposing || event.inputType.includes("Composition")) return;
    event.preventDefault();
    // Some input methods deliver their text without ending the composition.
    if (this.isComposing) this.endComposition();
    const name = EDITS[event.inputType];
    if (name) this.send({ key: [name, NO_MODIFIERS] });
    else if (event.inputType === "insertText" && event.data) this.send(...typed(event.data));
  };

  private readonly onCompositionEnd = ({ data }: CompositionEvent) => {
    this.endComposition();
    if (data) this.send(...typed(data));
  };

  private endComposition(): void {
    this.isComposing = false;
    this.preedit.textContent = "";
    // A Korean input method starts its next syllable at once, and clearing now would break it.
    setTimeout(() => {
      if (!this.isComposing) this.textarea.value = "";
    });
  }
}

function isCtrl(report: Report, letter: string): boolean {
  if (typeof report !== "object" || !("key" in report)) return false;
  const [name, held] = report.key;
  return name === letter && held.ctrl && !held.alt;
}
