// The meaning of key presses on systems and layouts that the test machine does not have.

import assert from "node:assert/strict";
import { test } from "node:test";
import { translate, typed } from "../page/keys.ts";
import { type Key, NO_MODIFIERS } from "../page/messages.ts";

/** Describes the result for a press such as `alt Ω KeyY:90`: modifiers, key, code and key code. */
function meaning(press: string, isMac: boolean): string {
  const words = press.split(" ");
  const [key = "", codes = ""] = words.splice(-2);
  const [code = "", keyCode = 0] = codes.split(":");
  const has = (word: string) => words.includes(word);
  const held = { ctrl: has("ctrl"), alt: has("alt"), shift: has("shift"), meta: has("cmd") };
  const pressed = { key, code, keyCode: Number(keyCode), ...held, isThirdLevel: has("third") };
  const report = translate(pressed, isMac);
  if (report === null || typeof report !== "object") return "browser";
  if ("action" in report) return report.action;
  if ("cmdKey" in report) return `cmd as ${label(report.cmdKey)}`;
  assert("key" in report);
  return label(report.key);
}

function label([key, held]: Key): string {
  const modifiers = Object.entries(held).filter(([, isHeld]) => isHeld);
  return [...modifiers.map(([name]) => name), key].join(" ");
}

function check(isMac: boolean, cases: Record<string, string>): void {
  for (const [press, expected] of Object.entries(cases)) {
    assert.equal(meaning(press, isMac), expected, press);
  }
}

void test("shortcuts work in any layout, and characters are left to it", () => {
  check(false, {
    "a KeyA": "browser",
    "Dead Equal": "browser",
    "third @ KeyQ": "browser",
    "ctrl alt third { Digit7": "browser",
    "ctrl alt € KeyE": "browser",
    "ctrl alt e KeyE": "ctrl alt e",
    "ctrl S KeyS": "ctrl s",
    "ctrl ы KeyS": "ctrl s",
    "ctrl z KeyY": "ctrl z",
    "alt shift P KeyP": "alt shift P",
    "alt shift > Period": "alt shift >",
    "ctrl shift C KeyC": "copy",
    "ctrl = Equal": "browser",
    "ctrl 7 Digit7": "browser",
    "ctrl shift _ Minus": "browser",
    "ctrl shift / Digit7": "ctrl shift /",
    "ctrl shift V KeyV": "ctrl shift V",
    "ctrl Control ControlLeft": "browser",
    "shift ArrowLeft ArrowLeft": "shift Left",
  });
});

void test("Cmd and Option work as they do in other programs on a Mac", () => {
  check(true, {
    "cmd s KeyS": "save",
    "cmd c KeyC": "copy",
    "cmd v KeyV": "browser",
    "cmd shift z KeyZ": "redo",
    "cmd p KeyP": "cmd as ctrl p",
    "cmd j KeyJ": "browser",
    "cmd u KeyU": "browser",
    "cmd Backspace Backspace": "cmd as ctrl u",
    "cmd shift x KeyX": "cmd as ctrl shift X",
    "cmd shift ArrowLeft ArrowLeft": "cmd as shift Home",
    "cmd = Equal": "browser",
    "ctrl c KeyC": "ctrl c",
    "alt π KeyP": "alt p",
    "alt shift › Digit4": "alt shift $",
    "alt third π KeyP": "browser",
    "alt @ KeyL": "browser",
    "alt Dead KeyE": "browser",
    "cmd alt Dead KeyE": "cmd as alt e",
    "alt ArrowLeft ArrowLeft": "ctrl Left",
    "ctrl alt ArrowLeft ArrowLeft": "alt Left",
  });
});

void test("Option follows the German, Swiss, French and Dvorak layouts", () => {
  check(true, {
    "alt Ω KeyY:90": "alt z",
    "alt shift ‡ KeyZ:89": "alt shift Y",
    "alt – Slash:189": "alt -",
    "alt @ KeyL:76": "browser",
    "alt @ KeyG:50": "browser",
    "cmd alt @ KeyL:76": "cmd as alt l",
    "alt æ KeyQ:65": "alt a",
    "alt µ Semicolon:77": "alt m",
    "alt ∞ KeyM:188": "alt ,",
    "alt ≥ KeyE:190": "alt .",
    "alt shift ˘ KeyE:190": "alt shift >",
    "alt … KeyZ:59": "alt ;",
    "alt F1 F1:112": "alt F1",
  });
});

void test("lines that are committed at once are a paste, but a line break alone is Enter", () => {
  assert.deepEqual(typed("é(\r\n\tb\rc"), [{ paste: "é(\n\tb\nc" }]);
  assert.deepEqual(typed("ls\n"), [{ paste: "ls\n" }]);
  assert.deepEqual(typed("\r\n"), [{ key: ["Enter", NO_MODIFIERS] }]);
});
