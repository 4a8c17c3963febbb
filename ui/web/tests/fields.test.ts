// Text fields are real inputs, whose keys still go through the model.

import assert from "node:assert/strict";
import { checkAccessibility } from "./accessibility.ts";
import { command } from "./gestures.ts";
import { scenario, type Tab, until } from "./harness.ts";

/** Waits until the focused element has a value, in which brackets mark the selection. */
async function waitForValue({ page }: Tab, expected: string): Promise<void> {
  const marked = () => {
    const { value, selectionStart, selectionEnd } = document.activeElement as HTMLTextAreaElement;
    const selected = value.slice(selectionStart, selectionEnd);
    return `${value.slice(0, selectionStart)}[${selected}]${value.slice(selectionEnd)}`;
  };
  await until(expected, async () => (await page.evaluate(marked)) === expected);
}

scenario("the fields of replace take keys, the clipboard and the mouse", async (user) => {
  user.write("notes", "one two\n");
  const tab = await user.open("notes");
  await tab.waitFor("one two");
  await tab.press("Control+h");
  await tab.type("😀 two");
  await tab.press("Control+Shift+ArrowLeft");
  await waitForValue(tab, "😀 [two]");
  await tab.press("Control+x", "Tab");
  await waitForValue(tab, "[]");
  await tab.press("Control+v", "s", "Control+z", "Control+Shift+Z");
  await waitForValue(tab, "twos[]");
  await checkAccessibility(tab);

  await tab.page.getByRole("textbox", { name: "Replace:", exact: true }).click({ clickCount: 3 });
  await tab.type("one");
  await waitForValue(tab, "one[]");
  await tab.press("Control+Alt+Enter", "End", "!", "Control+s");
  await user.waitForFile("notes", "twos two!\n");
});

scenario("a picker's field filters during composition, and takes its result once", async (user) => {
  for (const name of ["日本", "notes"]) user.write(name, `in ${name}\n`);
  await user.apex("open", "日本");
  const tab = await user.open("notes");
  await tab.waitFor("in notes");
  await command(tab, "Windows");
  const field = tab.page.getByRole("combobox", { name: "Switch file" });
  await field.waitFor();

  const ime = await tab.page.context().newCDPSession(tab.page);
  await ime.send("Input.imeSetComposition", { text: "日", selectionStart: 1, selectionEnd: 1 });
  await until("one row", async () => (await tab.page.getByRole("option").count()) === 1);
  assert.equal(await field.inputValue(), "日");
  await ime.send("Input.insertText", { text: "日" });
  await tab.press("Home");
  await waitForValue(tab, "[]日");

  // A phone's keyboard reopens a word that is already there.
  const reopened = { selectionStart: 2, selectionEnd: 2, replacementStart: 0, replacementEnd: 1 };
  await ime.send("Input.imeSetComposition", { text: "日本", ...reopened });
  await ime.send("Input.insertText", { text: "日本" });
  await tab.press("Shift+Home");
  await waitForValue(tab, "[日本]");
  await tab.press("Enter", "x", "Control+s");
  await user.waitForFile("日本", "xin 日本\n");
});
