// The day's jobs, with a mouse or a finger. Keys only type text.

import assert from "node:assert/strict";
import { join } from "node:path";
import type { Locator } from "playwright-core";
import { checkAccessibility } from "./accessibility.ts";
import { button, choose, find } from "./gestures.ts";
import { TARGET } from "./harness/user.ts";
import { scenario, type Tab, until, type User } from "./harness.ts";

const PHONE = { hasTouch: true, isMobile: true, viewport: { width: 390, height: 780 } };
/** The least width and height of a target for a finger, in CSS pixels. */
const TARGET_SIZE_MIN = 44;

/** Makes a repository in which `notes` and `other` have changed, and opens the first. */
async function changeTwoFiles(user: User): Promise<void> {
  user.write("../.gitconfig", "[user]\nname = User\nemail = user@example.org\n");
  const script = "git init -q; echo old | tee notes >other; git add .; git commit -qm First";
  await user.run("sh", "-ec", script);
  user.write("other", "unfinished\n");
  await user.addTool("git");
  await user.apex("trust", ".");
  await user.apex("open", user.write("notes", "newer\n"));
}

/** Stages and commits `notes`, and calls `check` on each screen. */
async function commit(
  user: User,
  tab: Tab,
  press: (target: Locator) => Promise<void>,
  check: () => Promise<void>,
): Promise<void> {
  const { page } = tab;
  await press(button(page, "Git status"));
  const row = page.getByRole("treeitem", { name: "M notes" });
  await row.hover();
  await check();
  await press(button(row, "Stage file"));
  await page.getByRole("treeitem", { name: "Staged" }).waitFor();
  await press(button(page.getByRole("toolbar", { name: "Window" }), "Commit"));
  await page.getByRole("textbox", { name: "Commit message" }).waitFor({ state: "attached" });
  await tab.type("Say more");
  await check();
  await press(button(page.locator(".title.focused"), "Commit"));
  await tab.waitFor("committed [");
  assert.equal(await user.run("git", "show", "--format=%s", "--name-only"), "Say more\n\nnotes\n");
  assert.equal(await user.run("git", "status", "--short"), " M other\n");
}

scenario("the mouse stages and commits a change", async (user) => {
  await changeTwoFiles(user);
  const tab = await user.open();
  const check = () => checkAccessibility(tab);
  await commit(user, tab, (target) => target.click(), check);
});

scenario("typing after a click stages nothing, and a double click acts once", async (user) => {
  await changeTwoFiles(user);
  const tab = await user.open();
  const { page } = tab;
  await button(page, "Git status").click();
  const row = page.getByRole("treeitem", { name: "M notes" });
  await row.click();
  await tab.waitFor("working copy");
  await tab.type("stage and commit");
  await tab.waitFor("not typed");

  const { x, y } = await find(tab, "newer");
  await page.mouse.click(x, y);
  await tab.type("see comment");
  await tab.press("Enter");
  await tab.waitFor("see comment");
  await tab.press("Control+s");
  await user.waitForFile("notes", "see comment\nnewer\n");
  assert.equal(await user.run("git", "status", "--short"), " M notes\n M other\n");

  // The next file's button moves under the pointer.
  await row.hover();
  await button(row, "Stage file").dblclick({ delay: 100 });
  await page.getByRole("treeitem", { name: "Staged" }).waitFor();
  await button(page.getByRole("toolbar", { name: "Window" }), "Commit").click();
  await page.getByRole("textbox", { name: "Commit message" }).waitFor({ state: "attached" });
  assert.equal(await user.run("git", "status", "--short"), "M  notes\n M other\n");
});

scenario("a hunk's button in the diff stages it", async (user) => {
  await changeTwoFiles(user);
  const tab = await user.open();
  await button(tab.page, "Git status").click();
  await tab.waitFor("[Stage] [Discard]");
  const { x, y } = await find(tab, "[Stage]");
  await tab.page.mouse.click(x, y);
  await tab.page.getByRole("treeitem", { name: "Staged" }).waitFor();
  assert.equal(await user.run("git", "status", "--short"), "M  notes\n M other\n");
});

scenario("the button for version control is that of the project's own tool", async (user) => {
  await changeTwoFiles(user);
  await user.apex("tool", "install", "jj");
  await user.apex("tool", "grant", "jj");
  const { page } = await user.open();
  await button(page, "Git status").waitFor();
  assert.equal(await button(page, "Jujutsu status").count(), 0);

  await user.run("mkdir", ".jj");
  await button(page, "Jujutsu status").waitFor();
  assert.equal(await button(page, "Git status").count(), 0);
});

scenario("a finger stages and commits a change on a phone", async (user) => {
  await changeTwoFiles(user);
  const tab = await user.visit(await user.link(), await user.newProfile(PHONE));
  const check = async () => {
    await checkAccessibility(tab);
    const small = await tab.page.locator(".control:visible").evaluateAll((controls, size) => {
      const isSmall = (it: HTMLElement) => Math.min(it.offsetWidth, it.offsetHeight) < size;
      return controls.filter((it) => isSmall(it as HTMLElement)).map((it) => it.ariaLabel);
    }, TARGET_SIZE_MIN);
    assert.deepEqual(small, []);
    assert.equal(await tab.page.locator(".title").count(), 1);
  };
  await commit(user, tab, (target) => target.tap(), check);
});

scenario("the mouse restores a version, and its lines are announced", async (user) => {
  user.write("notes", "first\n");
  const tab = await user.open("notes");
  const { page } = tab;
  await tab.waitFor("first");
  await tab.type("not ");
  await button(page, "Save").click();
  await user.waitForFile("notes", "not first\n");

  await button(page, "History").click();
  await checkAccessibility(tab);
  await choose(tab, "Local history of the file");
  for (const hasText of ["removed: first", "added: not first"]) {
    await page.getByRole("region").filter({ hasText }).waitFor({ state: "attached" });
  }
  await checkAccessibility(tab);
  const version = page.getByRole("treeitem", { name: "opened" });
  await version.hover();
  await version.getByRole("button").click();
  await until("the old text", async () => (await user.apex("cat", "notes")) === "first\n");
  await page.getByRole("tab", { name: "notes, unsaved" }).click();
  await button(page, "Save").click();
  await user.waitForFile("notes", "first\n");
});

scenario("the mouse steps through a test", async (user) => {
  const python = join(TARGET, "toolchains/running/python/bin");
  user.environment["PATH"] = `${python}:${user.environment["PATH"] ?? ""}`;
  const lines = ["def double(n):", "    return 2 * n", "def test_it():", "    start = 21"];
  user.write("test_a.py", [...lines, "    assert double(start) == 42\n"].join("\n"));
  await user.addTool("debug");
  await user.apex("trust", ".");
  const tab = await user.open("test_a.py");
  const { page } = tab;
  const { x, y } = await find(tab, "start = 21");
  await page.mouse.click(x, y);
  const gutter = (await page.locator("#screen").boundingBox())?.x ?? 0;
  await page.mouse.click(gutter + 12, y);
  await tab.waitFor("◆");
  await button(page, "Debug").click();
  await choose(tab, "Debug this test");

  for (const [line, step, variable] of [
    [4, "Step over", "start = 21"],
    [5, "Step into", "n = 21"],
  ] as const) {
    await tab.waitFor(`stopped at test_a.py:${String(line)}`);
    await button(page, step).click();
    await page.getByRole("treeitem", { name: variable }).waitFor();
  }
  await checkAccessibility(tab);
  await button(page, "Continue debugging").click();
  await tab.waitFor("1 passed");
  await button(page, "Step over").waitFor({ state: "detached" });
});

scenario("a finger takes the step that a message suggests", async (user) => {
  await user.apex("open", user.write("notes", "old\n"));
  const tab = await user.visit(await user.link(), await user.newProfile(PHONE));
  await tab.waitFor("old");
  await tab.type("mine ");
  await until("the edit", async () => (await user.apex("cat", "notes")) === "mine old\n");
  user.write("notes", "theirs\n");

  await button(tab.page, "Save").tap();
  await tab.waitFor("changed on disk");
  assert.doesNotMatch(await tab.page.locator("#status-message").innerText(), /Ctrl|Put/);
  await checkAccessibility(tab);
  const steps = tab.page.getByRole("toolbar", { name: "Next steps" });
  for (const step of ["Merge with disk", "Save and overwrite", "Reload from disk"]) {
    const box = await button(steps, step).boundingBox();
    assert(box && box.x >= 0 && box.x + box.width <= PHONE.viewport.width, step);
  }

  await button(steps, "Save and overwrite").tap();
  await user.waitForFile("notes", "mine old\n");
});
