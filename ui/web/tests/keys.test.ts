// The meaning of key presses on systems and layouts that the test machine does not have.

import assert from "node:assert/strict";
import { test } from "node:test";
import { translate } from "../page/keys.ts";

/** Describes the result for a press such as `ctrl alt @ KeyQ`: modifiers, key and code. */
function meaning(press: string, isMac: boolean): string {
  const words = press.split(" ");
  const [key = "", code = ""] = words.splice(-2);
  const has = (word: string) => words.includes(word);
  const held = { ctrl: has("ctrl"), alt: has("alt"), shift: has("shift"), meta: has("cmd") };
  const report = translate({ key, code, ...held, isThirdLevel: has("third") }, isMac);
  if (report === null || typeof report !== "object") return "browser";
  if ("action" in report) return report.action;
  assert("key" in report);
  const modifiers = Object.entries(report.key[1]).filter(([, isHeld]) => isHeld);
  return [...modifiers.map(([name]) => name), report.key[0]].join(" ");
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
    "cmd p KeyP": "ctrl p",
    "cmd shift ArrowLeft ArrowLeft": "shift Home",
    "cmd = Equal": "browser",
    "ctrl c KeyC": "ctrl c",
    "alt π KeyP": "alt p",
    "alt third π KeyP": "browser",
    "alt @ KeyL": "browser",
    "alt Dead KeyE": "browser",
    "cmd alt Dead KeyE": "alt e",
    "alt ArrowLeft ArrowLeft": "ctrl Left",
    "ctrl alt ArrowLeft ArrowLeft": "alt Left",
  });
});
