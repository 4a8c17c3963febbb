import assert from "node:assert/strict";
import { command, find, pointAt } from "./gestures.ts";
import { scenario, until } from "./harness.ts";

scenario("the font follows its settings, and clicks follow the font", async (user) => {
  user.write("notes", "one two three\n");
  const tab = await user.open("notes");
  const width = async () => (await find(tab, "three")).x - (await find(tab, "one")).x;
  const small = await width();
  await user.apex("set", "browser.font", "serif");
  await tab.waitFor("no monospaced font named serif");
  await user.apex("set", "browser.font", "'No Such 3', monospace");
  await user.apex("set", "browser.font-size", "28");
  await until("larger text", async () => (await width()) > 1.8 * small);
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
  await tab.page.getByRole("tab", { name: "Files", exact: true }).tap();
  await tab.waitFor("unopened");
});

scenario("letters of any script share elements, and stay in their cells", async (user) => {
  // Each takes twelve cells.
  const lines = ["plain letter", "это просто я", "漢字かなカナ", "שלום עולם אב", "e\u0301😀────ελ 한"];
  user.write("notes", lines.map((line, index) => `${line} end${String(index)}\n`).join(""));
  const tab = await user.open("notes");
  const { x } = await find(tab, "end0");
  for (const [index, line] of lines.entries()) {
    assert.ok(Math.abs((await find(tab, `end${String(index)}`)).x - x) < 1, line);
    await tab.page.locator("#bodies", { hasText: line }).waitFor({ state: "attached" });
  }
  for (const run of ["это просто я end1", "かなカナ", "────"]) await find(tab, run);
  assert.ok((await find(tab, "ש")).x < (await find(tab, "ל")).x);
});

scenario("scrolling slides the rows without copying them", async (user) => {
  user.write("notes", Array.from({ length: 200 }, (_, it) => `line ${String(it)}.\n`).join(""));
  const tab = await user.open("notes");
  await pointAt(tab, "line 20.");
  const before = await find(tab, "line 20.");
  const device = await tab.page.context().newCDPSession(tab.page);
  await device.send("Animation.setPlaybackRate", { playbackRate: 0 });
  // A frame that comes late is not animated.
  await tab.page.evaluate(() => {
    performance.now = () => 0;
  });
  await tab.page.mouse.wheel(0, 120);
  await tab.waitUntilGone("line 0.");
  assert.deepEqual(await find(tab, "line 20."), before);
  for (const hasText of ["line 0.", "line 20."]) {
    assert.equal(await tab.page.locator(".row:visible", { hasText }).count(), 1);
  }
  await device.send("Animation.setPlaybackRate", { playbackRate: 1 });
  await tab.page.locator("#surround").waitFor({ state: "hidden" });
  assert.ok((await find(tab, "line 20.")).y < before.y - 100);

  // Scrolling back, typing and paging use the same elements again.
  const rows = await tab.page.evaluateHandle(() => [...document.querySelectorAll("#screen > *")]);
  await tab.page.mouse.wheel(0, -120);
  await tab.waitFor("line 0.");
  await tab.type("x");
  await tab.waitFor("xline 0.");
  const numbers = [...(await tab.text()).matchAll(/line (\d+)\./g)].map(([, it]) => Number(it));
  assert.deepEqual(numbers, [...numbers.keys()]);
  await tab.press("PageDown");
  await tab.waitUntilGone("line 0.");
  assert.ok(await rows.evaluate((rows) => rows.every((row) => row.isConnected)));
});
