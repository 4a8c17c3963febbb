// Rows with parts, in a stranger's tool and in the tree.

import assert from "node:assert/strict";
import type { Locator } from "playwright-core";
import { checkAccessibility } from "./accessibility.ts";
import { button } from "./gestures.ts";
import { scenario, type Tab, until, type User } from "./harness.ts";

const PHONE = { hasTouch: true, isMobile: true, viewport: { width: 390, height: 780 } };

const SHOPPING = `// apex-tool
// id = "org.example.shopping"
// version = "0.1.0"
// summary = "Lists what to buy."
// want = [
//   { cap = "shard.follow", scope = "buffer:+shopping" },
//   { cap = "shard.propose", scope = "buffer:+shopping" },
// ]
import apex from "apex";

const panel = apex.panel("+shopping", { side: "bottom", check: "Tick", multiple: true });
const items = { tea: "1 box", "<img src=x>": "2", "WHOLE MILK": "3 litres" };
const bought = new Set();
const rows = () =>
  Object.entries(items).map(([id, amount]) => ({
    id, text: id, columns: [amount], icon: "tag", isChecked: bought.has(id),
  }));

apex.command("Shopping", "lists what to buy", (call) => panel.show(rows(), { focus: call }));
apex.command("Tick", "ticks the selected rows", (call) => {
  for (const id of call.rows) if (!bought.delete(id)) bought.add(id);
  panel.update(rows());
});
`;

async function addShopping(user: User): Promise<void> {
  user.write("../plugins/shopping.js", SHOPPING);
  await user.apex("open", user.write("notes", "NOTES\n"));
  await user.apex("tool", "grant", "shopping");
}

async function showShopping(tab: Tab): Promise<Locator> {
  await tab.waitFor("NOTES");
  await tab.press("F8");
  await tab.type("Shopping\n");
  await tab.page.getByRole("checkbox", { name: "tea" }).waitFor();
  return tab.page.getByRole("checkbox");
}

async function waitForTicks(boxes: Locator, expected: string): Promise<void> {
  const ticks = () => boxes.evaluateAll((all) => all.map((box) => box.ariaChecked).join(" "));
  await until(`the ticks ${expected}`, async () => (await ticks()) === expected);
}

scenario("a one-file tool's table works by keys and by mouse", async (user) => {
  await addShopping(user);
  const tab = await user.open();
  const boxes = await showShopping(tab);

  await tab.press("Space");
  await waitForTicks(boxes, "true false false");
  await boxes.nth(1).click();
  await waitForTicks(boxes, "true true false");
  await tab.page.getByRole("option", { name: "WHOLE MILK" }).click({ modifiers: ["Control"] });
  await tab.press("Space");
  await tab.page.getByText("not typed").last().waitFor();
  await waitForTicks(boxes, "true true false");
  await tab.press("Shift+ArrowUp");
  await tab.press("Space");
  await waitForTicks(boxes, "true false true");

  const lefts = await tab.page
    .locator(".panel .entry > .text")
    .evaluateAll((all) => all.map((cell) => cell.getBoundingClientRect().left));
  assert.deepEqual(lefts, [lefts[0], lefts[0], lefts[0]]);
  await tab.page.getByText("<img src=x>", { exact: true }).waitFor();
  assert.equal(await tab.page.locator(".panel img").count(), 0);
  await checkAccessibility(tab);
});

scenario("a finger ticks the boxes of a table", async (user) => {
  await addShopping(user);
  const tab = await user.visit(await user.link(), await user.newProfile(PHONE));
  const boxes = await showShopping(tab);

  await boxes.nth(2).tap();
  await waitForTicks(boxes, "false false true");
  await checkAccessibility(tab);
});

scenario("the mouse drags tabs and files among themselves and onto a pane", async (user) => {
  await user.run("git", "init", "-q");
  for (const name of ["a.md", "b.rs", "lib/c"]) user.write(name, `text of ${name}\n`);
  await user.addTool("tree");
  await user.apex("trust", ".");
  const { page } = await user.open("a.md", "b.rs");

  const tabs = page.getByRole("tablist", { name: "Open files" }).getByRole("tab");
  await tabs.nth(1).waitFor();
  await tabs.nth(0).dragTo(tabs.nth(1), { steps: 4 });
  await until("the new order", async () => (await tabs.allInnerTexts()).join() === "b.rs,a.md");

  await button(page, "File tree").click();
  const row = (name: string) => page.getByRole("treeitem", { name });
  await row("a.md").locator(".codicon-markdown").waitFor();
  await row("a.md").hover();
  await page.mouse.down();
  await page.mouse.move(800, 300, { steps: 4 });
  await page.locator(".drop-zone[data-takes-drop]").waitFor();
  await page.mouse.up();
  await page.locator("#screen", { hasText: "text of a.md" }).waitFor();
  await row("b.rs").dragTo(row("lib"), { steps: 4 });
  await page.getByText("Move b.rs into lib/?").waitFor();
  // The answers become controls once the question has been visible.
  await page.locator(".choice.control", { hasText: "Copy" }).click();
  await until("the copy", async () => (await user.run("ls", "lib")) === "b.rs\nc\n");
  assert.equal(user.read("b.rs"), "text of b.rs\n");
});
