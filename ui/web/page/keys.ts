// Decides what a key press means to the model. Text is not its business: that arrives as input
// events, after the system has applied the layout, dead keys and the input method.

import { type Key, type Modifiers, NO_MODIFIERS, type Report } from "./messages";

/** The parts of a KeyboardEvent that matter. */
export interface Press extends Modifiers {
  key: string;
  code: string;
  /** Unlike `code`, it follows the layout. Unlike `key`, it ignores Option. */
  keyCode: number;
  meta: boolean;
  /** Whether AltGr, or the right Option key of a Mac, is held. */
  isThirdLevel: boolean;
}

/** The keys that do not type, by the DOM's names and then the model's. */
const NAMES: Partial<Record<string, string>> = {
  ArrowDown: "Down",
  ArrowLeft: "Left",
  ArrowRight: "Right",
  ArrowUp: "Up",
  Escape: "Esc",
};
const SAME_NAMES = /^(Enter|Tab|Backspace|Delete|Insert|Home|End|Page(Up|Down)|F\d+)$/;

/** The US layout's characters, for the keys whose code does not end in theirs. */
const PUNCTUATION: Partial<Record<string, string>> = {
  Backquote: "`~",
  Backslash: "\\|",
  BracketLeft: "[{",
  BracketRight: "]}",
  Comma: ",<",
  Equal: "=+",
  Minus: "-_",
  Period: ".>",
  Quote: "'\"",
  Semicolon: ";:",
  Slash: "/?",
  Space: "  ",
};

/** The same keys by their `keyCode` on a Mac. The first three are Firefox's. */
const MAC_PUNCTUATION: Partial<Record<number, string>> = {
  59: "Semicolon",
  61: "Equal",
  173: "Minus",
  186: "Semicolon",
  187: "Equal",
  188: "Comma",
  189: "Minus",
  190: "Period",
  191: "Slash",
  192: "Backquote",
  219: "BracketLeft",
  220: "Backslash",
  221: "BracketRight",
  222: "Quote",
};

/** Zoom, a forced reload, and a key that makes the browser send a paste event. */
const FOR_BROWSER = /^(Ctrl-(Shift-)?[-+=0]|Ctrl-Shift-r|Shift-Insert)$/;
/** Cmd with these keys zooms, pastes, or acts on the browser's windows. */
const FOR_MAC = /^(Shift-)?[-+=0-9,`hmnqtvw]$/;
/** With Ctrl, these are Tab, Enter and the shell's key to erase, which nobody means by Cmd. */
const CONTROL_ALIASES = /^[iju]$/;
/** With Ctrl, the model takes these for Ctrl-/, because terminals send one byte for all three. */
const SLASH_ALIASES = /^[7_]$/;

/** Shortcuts that run an action even in a terminal. Any other key with Cmd is that with Ctrl. */
const COMMAND_ACTIONS: Partial<Record<string, string>> = {
  a: "select-all",
  c: "copy",
  f: "find",
  g: "next-match",
  s: "save",
  x: "cut",
  z: "undo",
  "Shift-g": "previous-match",
  "Shift-p": "palette",
  "Shift-z": "redo",
};
const COMMAND_KEYS: Partial<Record<string, [name: string, ctrl: boolean]>> = {
  Backspace: ["u", true],
  Down: ["End", true],
  Left: ["Home", false],
  Right: ["End", false],
  Up: ["Home", true],
};

/** Returns the model's event for a press, or null if the browser should handle it. */
export function translate(press: Press, isMac: boolean): Report | null {
  const name = isMac ? nameOnMac(press) : nameOf(press);
  if (name === null || typesText(press, isMac)) return null;
  const { ctrl, alt, shift } = press;
  if ((ctrl || press.meta) && !alt && SLASH_ALIASES.test(name)) return null;
  if (press.meta) return isMac ? withCommand(name, press) : null;
  const chord = `${ctrl ? "Ctrl-" : ""}${alt ? "Alt-" : ""}${shift ? "Shift-" : ""}${name}`;
  if (FOR_BROWSER.test(chord) && !(isMac && ctrl)) return null;
  if (chord === "Ctrl-Shift-c" || chord === "Ctrl-Insert") return { action: "copy" };
  if (isMac && alt && (name === "Left" || name === "Right")) {
    // Option moves by words there, so the keys that it displaces take Ctrl as well.
    return key(name, { ctrl: !ctrl, alt: ctrl, shift });
  }
  return key(name, { ctrl, alt, shift });
}

/** Returns the events for text that arrives at once: its keys, or a paste if it has lines. */
export function typed(data: string): Report[] {
  const text = data.replace(/\r\n?/g, "\n");
  if (text.includes("\n") && text !== "\n") return [{ paste: text }];
  const names: Partial<Record<string, string>> = { "\n": "Enter", "\t": "Tab" };
  return Array.from(text, (character) => key(names[character] ?? character, NO_MODIFIERS));
}

export function isCharacter(name: string): boolean {
  return /^.$/su.test(name);
}

function key(name: string, held: Modifiers): { key: Key } {
  return { key: [held.shift && /^[a-z]$/.test(name) ? name.toUpperCase() : name, held] };
}

function cmdKey(name: string, held: Modifiers): Report {
  return { cmdKey: key(name, held).key };
}

function typesText(press: Press, isMac: boolean): boolean {
  if (press.meta || !(isCharacter(press.key) || press.key === "Dead")) return false;
  if (press.isThirdLevel || !(press.ctrl || press.alt)) return true;
  // Windows takes Ctrl-Alt for AltGr.
  if (!isMac) return press.ctrl && press.alt && press.key.toLowerCase() !== usCharacter(press);
  // Many layouts have their brackets, the at sign and their accents on Option.
  return !press.ctrl && (press.key === "Dead" || /^[!-/:-@[-`{-~]$/.test(press.key));
}

/** Returns a key's name, with letters in lower case whatever Caps Lock says. */
function nameOf(press: Press): string | null {
  if (SAME_NAMES.test(press.key)) return press.key;
  if (/^[ -~]$/.test(press.key)) return press.key.toLowerCase();
  // Shortcuts must work in Cyrillic too.
  if (isCharacter(press.key) || press.key === "Dead") return usCharacter(press) ?? press.key;
  return NAMES[press.key] ?? null;
}

/** Returns a key's name in the user's layout, although Option has replaced its character. */
function nameOnMac(press: Press): string | null {
  if (!press.alt) return nameOf(press);
  const letter = String.fromCharCode(press.keyCode);
  if (/^[A-Z]$/.test(letter)) return letter.toLowerCase();
  return nameOf({ ...press, code: MAC_PUNCTUATION[press.keyCode] ?? press.code });
}

function usCharacter({ code, shift }: Press): string | undefined {
  const named = /^(?:Key|Digit)(.)$/.exec(code)?.[1]?.toLowerCase();
  if (shift && code.startsWith("Digit")) return ")!@#$%^&*("[Number(named)];
  return named ?? PUNCTUATION[code]?.[Number(shift)];
}

function withCommand(name: string, { ctrl, alt, shift }: Press): Report | null {
  const chord = `${shift ? "Shift-" : ""}${name}`;
  // Option's accents hide some keys with Alt, so Cmd-Option stands for Alt.
  if (alt) return cmdKey(name, { ctrl, alt, shift });
  if (ctrl || FOR_MAC.test(chord) || CONTROL_ALIASES.test(name) || chord === "Shift-r") return null;
  const action = COMMAND_ACTIONS[chord];
  if (action) return { action };
  const [standsFor, hasCtrl] = COMMAND_KEYS[name] ?? [name, true];
  return cmdKey(standsFor, { ctrl: hasCtrl, alt, shift });
}
