import assert from "node:assert/strict";
import { command, find } from "./gestures.ts";
import { scenario, until } from "./harness.ts";

scenario("the font follows its settings, and clicks follow the font", async (user) => {
  user.write("notes", "one two three\n");
  const tab = await user.open("notes");
  const small = await find(tab, "three");
  await user.apex("set", "browser.font", "serif");
  await tab.waitFor("no monospaced font named serif");
  await user.apex("set", "browser.font", "'No Such 3', monospace");
  await user.apex("set", "browser.font-size", "28");
  await until("larger text", async () => (await find(tab, "three")).x > 1.8 * small.x);
  assert.match(await tab.page.evaluate(() => document.body.style.fontFamily), /^monospace/);
  const { x, y } = await find(tab, "three");
  await tab.page.mouse.click(x, y);
  await tab.press("x", "Control+s");
  await user.waitForFile("notes", "one two xthree\n");
});

scenario("on a phone, the tree and the file take turns", async (user) => {
  user.write("other", "second text\n");
  user.write("unopened", "");
  await user.addTool("tree");
  await user.apex("open", user.write("notes", "first text\n"));
  const phone = { hasTouch: true, isMobile: true, viewport: { width: 390, height: 700 } };
  const tab = await user.visit(await user.link(), await user.newProfile(phone));
  await tab.waitFor("first text");
  await command(tab, "Tree");
  await tab.waitUntilGone("first text");
  const { x, y } = await find(tab, "other");
  await tab.page.touchscreen.tap(x, y);
  await tab.waitFor("second text");
  await tab.waitUntilGone("unopened");
  await tab.press("ContextMenu");
  await tab.page.getByRole("menuitem", { name: "Show in the tree" }).tap();
  await tab.waitFor("unopened");
});
