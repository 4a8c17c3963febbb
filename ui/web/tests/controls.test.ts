// The context menu, close buttons, uploads and downloads.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { button, choose, command, drop, find, rightClick, settle } from "./gestures.ts";
import { scenario, until } from "./harness.ts";

scenario("the menu acts on the selections, or where it was opened", async (user) => {
  user.write("notes", "one two one\nlast\n");
  const tab = await user.open("notes");
  await tab.waitFor("last");
  await tab.press("Control+d", "Control+d");
  await rightClick(tab, "ne");
  await choose(tab, "Cut");
  await tab.press("Control+s");
  await user.waitForFile("notes", " two \nlast\n");

  await tab.page.evaluate(() => navigator.clipboard.writeText("at "));
  await rightClick(tab, "last");
  await tab.press("ArrowDown", "ArrowDown", "ArrowDown", "Enter", "ContextMenu");
  await tab.page.getByRole("menu").waitFor();
  await tab.press("b", "Control+s");
  await user.waitForFile("notes", " two \nat blast\n");

  await user.apex("set", "keys", "vim");
  await tab.waitFor("NORMAL");
  await tab.type("ggve");
  await rightClick(tab, "w");
  await choose(tab, "Cut");
  await tab.type(":w\n");
  await user.waitForFile("notes", "  \nat blast\n");

  await rightClick(tab, "blast");
  await user.apex("open", user.write("other", "innocent\n"));
  await tab.waitFor("innocent");
  await choose(tab, "Cut");
  await tab.waitFor("NORMAL");
  await settle(tab);
  assert.equal(await user.apex("cat", "other"), "innocent\n");
});

scenario("the menu does not overtake input that waits", async (user) => {
  user.write("notes", "kept\n");
  const tab = await user.open("notes");
  await tab.page.evaluate(() => {
    const allowed = new Promise((resolve) => addEventListener("allow", resolve));
    navigator.clipboard.readText = () => allowed.then(() => "a");
  });
  await rightClick(tab, "kept");
  await choose(tab, "Paste");
  await tab.type("b");
  // A menu that had to wait can appear after later keys.
  await tab.page.getByLabel("Select all").dispatchEvent("click");
  await tab.page.evaluate(() => dispatchEvent(new Event("allow")));
  await tab.press("c", "Control+s");
  await user.waitForFile("notes", "c");
});

scenario("a double click closes one file, and discards nothing", async (user) => {
  for (const name of ["a1", "a2", "a3"]) user.write(name, `text of ${name}\n`);
  const tab = await user.open("a1", "a2", "a3");
  const close = (name: string) => tab.page.getByTitle(`Close ${name}`).dblclick();
  // A tab for the first screen would go once the project is known, and move the others.
  await tab.page.getByRole("tab", { name: "a1" }).waitFor();
  assert.equal(await tab.page.getByRole("tab", { name: "files/" }).count(), 0);
  await tab.page.getByRole("tab", { name: "a1" }).hover();
  await close("a1");
  await tab.page.getByRole("tab", { name: "a1" }).waitFor({ state: "detached" });
  await tab.type("my ");
  await tab.page.getByRole("tab", { name: "a3, unsaved" }).waitFor();
  await close("a3");
  await tab.page.locator(".choices [tabindex]", { hasText: "Save and close" }).click();
  await user.waitForFile("a3", "my text of a3\n");
  await tab.waitFor("text of a2");
});

scenario("files go up and come down unchanged, and replacing asks", async (user) => {
  const bytes = randomBytes(1_500_000);
  user.write("notes", "mine\n");
  user.write("pictures/kept", "");
  await user.addTool("tree");
  await user.addTool("watch");
  const tab = await user.open("notes");
  await tab.waitFor("mine");
  await command(tab, "Tree");
  user.write("../desk/album/deep/empty", "");
  await drop(tab, "pictures", user.write("../desk/é 1.bin", bytes), join(user.home, "desk/album"));
  await tab.page.getByText("Uploaded 2 files").waitFor();
  assert.equal(user.read("pictures/album/deep/empty"), "");

  const { x, y } = await find(tab, "pictures");
  await tab.page.mouse.click(x, y);
  await rightClick(tab, "1.bin");
  await tab.page.getByRole("menuitem", { name: "Rename or move file" }).waitFor();
  const [saved] = await Promise.all([tab.page.waitForEvent("download"), choose(tab, "Download")]);
  assert.ok(readFileSync(await saved.path()).equals(bytes));

  const theirs = user.write("../desk/notes", "theirs\n");
  await drop(tab, "mine", theirs);
  await button(tab.page, "Skip").click();
  await tab.page.getByText("Nothing was uploaded").waitFor();
  assert.equal(user.read("notes"), "mine\n");
  const picker = tab.page.waitForEvent("filechooser");
  await rightClick(tab, "mine");
  await choose(tab, "Upload files…");
  await (await picker).setFiles(theirs);
  await button(tab.page, "Replace").click();
  await tab.waitFor("theirs");

  const viewer = await user.visit(await user.link("--read-only"));
  await rightClick(viewer, "heirs");
  assert.doesNotMatch(await viewer.page.innerText("#menu"), /load|Cut|Paste/);
  await drop(viewer, "heirs", theirs);
  await viewer.waitFor("a viewer cannot upload");
});

scenario("a lost connection ends an upload, and keeps the old file", async (user) => {
  user.write("notes", "mine\n");
  const tab = await user.open("notes");
  await drop(tab, "mine", user.write("../desk/notes", Buffer.alloc(30 << 20)));
  user.network.delayMs = 100;
  await button(tab.page, "Replace").click();
  await until("the upload to start", () => readdirSync(user.files).length === 2);
  user.network.cut();
  await tab.page.getByText("Cannot upload notes").waitFor();
  await until("the clean-up", () => readdirSync(user.files).length === 1);
  assert.equal(user.read("notes"), "mine\n");
});

scenario("an upload over unsaved changes loses neither version", async (user) => {
  user.write("notes", "mine\n");
  await user.addTool("watch");
  const tab = await user.open("notes");
  await tab.waitFor("mine");
  await tab.type("unsaved ");
  await drop(tab, "unsaved mine", user.write("../desk/notes", "theirs\n"));
  await button(tab.page, "Replace").click();
  await user.waitForFile("notes", "theirs\n");
  await tab.waitFor("newer-on-disk");
  await tab.press("Control+s");
  await tab.waitFor("change 1 of 1");
  assert.match(await tab.text(), /- +1 theirs/);
  assert.match(await tab.text(), /unsaved mine/);
  assert.equal(user.read("notes"), "theirs\n");
});
