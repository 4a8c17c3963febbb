// Lists, tabs, dividers and scroll bars, for a mouse, the keyboard and a screen reader.

import assert from "node:assert/strict";
import type { Locator } from "playwright-core";
import { checkAccessibility } from "./accessibility.ts";
import { button, command, type Position, rightClick, settle } from "./gestures.ts";
import { scenario, type Tab, until } from "./harness.ts";

/** Waits until a screen reader is on the row or item with a name, and returns that. */
async function announced({ page }: Tab, name: string): Promise<Locator> {
  const id = await until(`the focus on ${name}`, () =>
    page.evaluate((name) => {
      const id = document.activeElement?.getAttribute("aria-activedescendant") ?? "";
      return document.getElementById(id)?.ariaLabel === name && id;
    }, name),
  );
  return page.locator(`#${id}`);
}

/** Holds the mouse's button during `move`, which starts from the middle of a handle. */
async function drag(
  { page }: Tab,
  handle: Locator,
  move: (start: Position) => Promise<void>,
): Promise<void> {
  const box = await until("a handle", () => handle.boundingBox());
  const start = { x: box.x + box.width / 2, y: box.y + box.height / 2 };
  await page.mouse.move(start.x, start.y);
  await page.mouse.down();
  await move(start);
  await page.mouse.up();
}

/** Stops the page's timers. Returns a function that fires those which are pending. */
async function holdTimers({ page }: Tab): Promise<() => Promise<void>> {
  const fire = await page.evaluateHandle(() => {
    const pending = new Map<number, () => void>();
    let id = 0;
    Object.assign(window, {
      setTimeout(act: (...values: unknown[]) => void, _delayMs: number, ...values: unknown[]) {
        pending.set(--id, () => act(...values));
        return id;
      },
      clearTimeout: (id: number) => pending.delete(id),
    });
    return () => {
      for (const [id, act] of [...pending]) if (pending.delete(id)) act();
    };
  });
  return () => fire.evaluate((fire) => fire());
}

/** Keeps the page's reports from the model during `act`, as if the model were busy. */
async function whileBusy({ page }: Tab, act: () => Promise<void>): Promise<void> {
  const release = await page.evaluateHandle(() => {
    const post = Reflect.get(Worker.prototype, "postMessage");
    const held: (() => unknown)[] = [];
    Worker.prototype.postMessage = function (...message: unknown[]) {
      held.push(() => Reflect.apply(post, this, message));
    };
    return () => {
      Worker.prototype.postMessage = post;
      for (const send of held) send();
    };
  });
  await act();
  await release.evaluate((release) => release());
}

scenario("a screen reader follows the keys in a tree, a menu and a picker", async (user) => {
  for (const name of ["deep/inner", "deep/second", "notes"]) user.write(name, `in ${name}\n`);
  await user.addTool("tree");
  await user.addTool("find");
  const tab = await user.open("notes");
  await button(tab.page, "File tree").click();
  await announced(tab, "notes");
  await tab.press("ArrowUp");
  assert.equal(await (await announced(tab, "deep")).getAttribute("aria-expanded"), "false");
  await tab.press("ArrowRight", "ArrowDown", "ArrowDown");
  const row = await announced(tab, "second");
  const place = await row.evaluate((it) => [it.ariaLevel, it.ariaPosInSet, it.ariaSetSize]);
  assert.deepEqual(place, ["3", "2", "2"]);

  await tab.press("Control+k", "ArrowDown");
  await announced(tab, "Open file");
  await tab.press("Enter");
  await tab.type("inn");
  await announced(tab, "deep/inner");
  await checkAccessibility(tab);
  await tab.press("Enter");
  await tab.page.getByRole("textbox", { name: "inner" }).waitFor({ state: "attached" });
  await rightClick(tab, "in deep");
  await checkAccessibility(tab);
});

scenario("the keyboard reaches the tabs, and other keys return to the text", async (user) => {
  for (const name of ["first", "second"]) user.write(name, `in ${name}\n`);
  const tab = await user.open("first", "second");
  await tab.waitFor("in second");
  await tab.press("Control+Shift+F6", "Tab", "ArrowLeft", "Enter");
  await tab.waitFor("in first");
  await tab.press("Control+Shift+F6", "x", "Control+s");
  await user.waitForFile("first", "xin first\n");
  await tab.press("Control+Shift+F6", "Tab", "Delete");
  await tab.page.getByRole("tab", { name: "first" }).waitFor({ state: "detached" });
});

scenario("a long list has few elements, and scrolls to its end", async (user) => {
  for (let index = 1000; index < 4000; index++) user.write(`f${String(index)}`, "");
  user.write("last", "the last file\n");
  await user.addTool("tree");
  const tab = await user.open("f1000");
  await button(tab.page, "File tree").click();
  await tab.page.getByRole("treeitem", { name: "f1001" }).hover();
  await tab.page.mouse.wheel(0, 1_000_000);
  await tab.page.getByRole("treeitem", { name: "last" }).click();
  await tab.waitFor("the last file");
  assert.ok((await tab.page.getByRole("treeitem").count()) < 100);
});

scenario("the rows of a new list are in their places at once", async (user) => {
  for (const name of ["first", "second"]) user.write(name, `in ${name}\n`);
  await user.addTool("tree");
  const tab = await user.open("first");
  // A mutation is reported before the browser's next display frame.
  const gaps = await tab.page.evaluateHandle(() => {
    const gaps: number[] = [];
    const observer = new MutationObserver(() => {
      const rows = [...document.querySelectorAll("[role=treeitem]")];
      const boxes = rows.map((row) => row.getBoundingClientRect());
      gaps.push(...boxes.slice(1).map(({ top }, index) => top - (boxes[index]?.bottom ?? NaN)));
      if (rows.length > 0) observer.disconnect();
    });
    observer.observe(document.body, { childList: true, subtree: true });
    return gaps;
  });
  await button(tab.page, "File tree").click();
  await tab.page.getByRole("treeitem", { name: "second" }).waitFor();
  assert.deepEqual(await gaps.jsonValue(), [0, 0]);
});

scenario("dividers and scroll bars follow the mouse", async (user) => {
  user.write("long", Array.from({ length: 900 }, (_, it) => `line ${String(it)}.\n`).join(""));
  await user.addTool("tree");
  const tab = await user.open("long");
  const { page } = tab;
  const fireTimers = await holdTimers(tab);
  await page.locator(".scroll-bar").click({ position: { x: 2, y: 400 } });
  await tab.waitUntilGone("line 0.");
  // The click on the track has ended, and must not repeat during the next press.
  await drag(tab, page.locator(".thumb"), async ({ x, y }) => {
    await page.mouse.move(x, y + 700, { steps: 3 });
    await tab.waitFor("line 899.");
    await fireTimers();
  });

  await button(page, "File tree").click();
  const width = () => page.getByRole("tree").evaluate((it) => it.clientWidth);
  const before = await width();
  assert.match(await tab.text(), /line 899\./);
  const divider = page.getByRole("separator");
  await drag(tab, divider, ({ x, y }) => page.mouse.move(x + 200, y, { steps: 3 }));
  const isWider = async () => Math.abs((await width()) - before - 200) < 20;
  await until("a wider tree", isWider);

  // The pointer returns before any frame has shown that it left.
  await whileBusy(tab, () =>
    drag(tab, divider, async ({ x, y }) => {
      await page.mouse.move(x + 200, y);
      await page.mouse.move(x, y);
    }),
  );
  await tab.press("F8");
  await page.locator(".field").waitFor();
  assert.ok(await isWider());
});

scenario("clicks and keys keep their order on a slow link, and work offline", async (user) => {
  for (const name of ["first", "second"]) user.write(name, `in ${name}\n`);
  await user.addTool("tree");
  const tab = await user.open("first");
  const { page } = tab;
  await button(page, "File tree").click();
  const second = page.getByRole("treeitem", { name: "second" });
  await second.waitFor();
  user.network.delayMs = 300;
  await second.dblclick();
  await tab.type("ahead ");
  await tab.waitFor("ahead in second");
  await settle(tab);

  user.network.cut();
  await tab.waitFor("offline");
  await page.getByRole("tab", { name: "first" }).click();
  await tab.type("offline ");
  await button(page, "Save").click();
  user.network.restore();
  await user.waitForFile("first", "offline in first\n");
  assert.equal(await user.apex("cat", "second"), "ahead in second\n");
});

scenario("a viewer sees no control that it cannot use", async (user) => {
  user.write("notes", "text\n");
  await user.addTool("tree");
  await command(await user.open("notes"), "Tree");
  const viewer = await user.visit(await user.link("--read-only"), await user.newProfile());
  await viewer.page.getByRole("treeitem", { name: "notes" }).click();
  await announced(viewer, "notes");
  const buttons = viewer.page.getByRole("button");
  assert.deepEqual(await buttons.evaluateAll((all) => all.map((it) => it.ariaLabel)), ["Log out…"]);
  assert.equal(await viewer.page.locator(".closer.control").count(), 0);
  await checkAccessibility(viewer);
});

scenario("the second half of a double click does not reach the text below", async (user) => {
  user.write("notes", `\nalphabet alphanumeric\n${"a longer line of text\n".repeat(9)}`);
  const tab = await user.open("notes");
  const { mouse } = tab.page;
  await tab.waitFor("alphabet");
  await tab.type("alp");
  await tab.press("Control+Space");
  const item = tab.page.getByRole("option", { name: "alphanumeric" });
  await item.click({ position: { x: 40, y: 8 } });
  await item.waitFor({ state: "detached" });
  await mouse.down({ clickCount: 2 });
  await mouse.up({ clickCount: 2 });
  await tab.type("!");
  await tab.waitFor("alphanumeric!");
});

scenario("a field is selected by a double click, and says if nothing matches", async (user) => {
  user.write("notes", "text\n");
  const tab = await user.open("notes");
  await tab.waitFor("text");
  await command(tab, "Windows");
  await tab.type("zzz");
  await tab.page.locator("#speech", { hasText: "No matches" }).waitFor({ state: "attached" });
  await tab.page.locator(".field").dblclick();
  await tab.type("no");
  await announced(tab, "notes");
});

scenario("the tap that dismisses a context menu does nothing else", async (user) => {
  for (const name of ["first", "second"]) user.write(name, `in ${name}\n`);
  for (const name of ["first", "second"]) await user.apex("open", name);
  const tab = await user.visit(await user.link(), await user.newProfile({ hasTouch: true }));
  await rightClick(tab, "in second");
  await tab.page.getByRole("tab", { name: "first" }).tap();
  await tab.page.getByRole("menu").waitFor({ state: "hidden" });
  await tab.press("x", "Control+s");
  await user.waitForFile("second", "xin second\n");
});
