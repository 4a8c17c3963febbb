// Editing with the keyboard, the mouse and fingers.

import assert from "node:assert/strict";
import { button, choose, command, find, pointAt, type Position } from "./gestures.ts";
import { scenario, until } from "./harness.ts";

scenario("the keyboard types, completes, composes, saves and reaches a terminal", async (user) => {
  user.write("notes", "marvellous\n");
  const tab = await user.open("notes");
  await tab.waitFor("marvellous");
  await tab.press("Control+End");
  await tab.type("marv");
  await tab.press("Control+Space");
  await until("a completion", async () => (await tab.text()).split("marvellous").length > 2);
  await tab.press("Tab", "Enter");

  const ime = await tab.page.context().newCDPSession(tab.page);
  const compose = (text: string) =>
    ime.send("Input.imeSetComposition", { text, selectionStart: 0, selectionEnd: 0 });
  await compose("にほん");
  await tab.page.locator("#preedit", { hasText: "にほん" }).waitFor();
  await ime.send("Input.insertText", { text: "日本" });
  await compose("abandoned");
  await compose("");
  await compose("´");
  await ime.send("Input.insertText", { text: "é" });
  await tab.type("😀 slip");
  // A tab never gets Ctrl-W itself.
  await tab.press("Control+m", "w", "Control+s");
  await user.waitForFile("notes", "marvellous\nmarvellous\n日本é😀 ");

  await command(tab, "Term");
  await tab.type("echo $((6 * 7))th\n");
  await tab.waitFor("42th");

  await button(tab.page, "Show/hide terminal").click();
  await button(tab.page, "New terminal").click();
  await tab.page.getByRole("tab", { name: "Terminal 2" }).waitFor();
});

scenario("vim keys edit, and use the system clipboard", async (user) => {
  user.write("notes", "one two\nthree\n");
  const tab = await user.open("notes");
  await tab.waitFor("three");
  await user.apex("set", "keys", "vim");
  await tab.waitFor("NORMAL");
  await tab.type("cwfirst");
  await tab.waitFor("INSERT");
  await tab.press("Escape", "0", "Control+v");
  await tab.type("jI# ");
  await tab.press("Escape");
  await tab.type('"+yy');
  const clipboard = () => tab.page.evaluate(() => navigator.clipboard.readText());
  await until("the yanked line", async () => (await clipboard()) === "# first two\n");
  await tab.page.evaluate(() => navigator.clipboard.writeText("pasted"));
  await tab.type('G$"+p:%s/t/T/\n:w\n');
  await user.waitForFile("notes", "# firsT two\n# Threepasted\n");
});

scenario("the three buttons, the chords and the system clipboard work", async (user) => {
  user.write("notes", "one two three\n日本語😀 wide\nabcdefgh narrow\nother\n");
  user.write("other", "the other file\n");
  const tab = await user.open("notes");
  await user.apex("set", "preset", "acme");
  await tab.waitFor("Newcol");
  const { mouse } = tab.page;
  const [wide, narrow] = [await find(tab, " wide"), await find(tab, " narrow")];
  assert.equal(Math.round(wide.x), Math.round(narrow.x));

  await pointAt(tab, "one");
  await mouse.down();
  await pointAt(tab, "two");
  await mouse.down({ button: "middle" });
  await mouse.up({ button: "middle" });
  await mouse.up();
  await tab.waitUntilGone("one two");
  const clipboard = () => tab.page.evaluate(() => navigator.clipboard.readText());
  await until("the cut text", async () => (await clipboard()) === "one ");

  await pointAt(tab, "three");
  await mouse.down();
  await mouse.down({ button: "right" });
  await mouse.up({ button: "right" });
  await mouse.up();
  await tab.waitFor("two one three");
  await user.apex("set", "preset", "standard");
  await tab.waitUntilGone("Newcol");

  await tab.page.evaluate(() => navigator.clipboard.writeText("<b>pasted</b>\r\n"));
  await tab.press("Control+End", "Control+v");
  await tab.waitFor("<b>pasted</b>");
  // A tag shows its commands under the pointer.
  const [first, second] = [await find(tab, "three"), await find(tab, "wide")];
  await mouse.move(first.x, first.y - (second.y - first.y));
  const put = await find(tab, "Put");
  await mouse.click(put.x, put.y, { button: "middle" });
  const rest = "日本語😀 wide\nabcdefgh narrow\nother\n<b>pasted</b>\n";
  await user.waitForFile("notes", `two one three\n${rest}`);

  const other = await find(tab, "other");
  await mouse.click(other.x, other.y, { button: "right" });
  await choose(tab, "Open link or find word");
  await tab.waitFor("the other file");
});

scenario("a refused copy or paste never brings back older text", async (user) => {
  user.write("notes", "old\n");
  const tab = await user.open("notes");
  await tab.waitFor("old");
  const refuse = (method: "readText" | "writeText") =>
    tab.page.evaluate((name) => {
      navigator.clipboard[name] = () => Promise.reject<never>(new Error("not allowed"));
    }, method);
  await refuse("writeText");
  await tab.press("Control+c");
  await tab.waitFor("nothing was copied");
  await tab.page.evaluate(() => {
    Reflect.deleteProperty(navigator.clipboard, "writeText");
    return navigator.clipboard.writeText("newer");
  });
  await tab.press("Control+End", "Control+v");
  await tab.waitFor("newer");

  await refuse("readText");
  await command(tab, "Paste");
  await tab.waitFor("nothing was pasted: the browser refused");
  await tab.press("Control+v", "Control+v", "Control+s");
  await user.waitForFile("notes", "old\nnewernewernewer");
});

scenario("a terminal gets no key with Cmd, but Cmd-click and pasted lines", async (user) => {
  const modes = String.raw`\033[?1000h\033[?1006h\033[?2004h`;
  user.write("keys", "");
  user.write("keys.sh", `stty raw -echo; printf '${modes}READY'; exec cat >keys`);
  await user.apex("open", user.write("notes", "first\nsecond\n"));
  const tab = await user.visit(await user.link(), await user.newProfile({ userAgent: "Mac" }));
  await tab.waitFor("second");
  await tab.press("Meta+ArrowRight", "Meta+Backspace", "Meta+s");
  await user.waitForFile("notes", "\nsecond\n");

  await command(tab, "Term sh keys.sh");
  await pointAt(tab, "READY");
  const keys = ["j", "d", "k", "[", "Enter", "Backspace", "ArrowUp", "Alt+d", "Shift+d"];
  await tab.press(...keys.map((key) => `Meta+${key}`), "Control+d");
  await tab.page.keyboard.insertText("a\nb");
  await tab.page.keyboard.down("Meta");
  await tab.page.mouse.down();
  await user.waitForFile("keys", "\x04\x1b[200~a\rb\x1b[201~\x1b[<16;1;1M");
});

scenario("a tablet scrolls and selects, and a screen reader can follow", async (user) => {
  const lines = Array.from({ length: 400 }, (_, index) => `line${index + 1} word${index + 1}`);
  await user.apex("open", user.write("long", lines.join("\n")));
  const tablet = await user.newProfile({ hasTouch: true, isMobile: true });
  const tab = await user.visit(await user.link(), tablet);
  const device = await tablet.newCDPSession(tab.page);
  const touch = (type: "touchStart" | "touchMove" | "touchEnd", ...touchPoints: Position[]) =>
    device.send("Input.dispatchTouchEvent", { type, touchPoints });

  await touch("touchStart", await find(tab, "word5"));
  await tab.page.locator("#speech", { hasText: "selected word5" }).waitFor({ state: "attached" });
  await touch("touchEnd");
  await tab.page.getByRole("button", { name: "Copy" }).tap();
  const clipboard = () => tab.page.evaluate(() => navigator.clipboard.readText());
  await until("the copied word", async () => (await clipboard()) === "word5");
  const body = tab.page.getByRole("region", { name: "long" });
  assert.match(await body.innerText(), /^line1 word1\nline2 word2\n/);

  await tab.page.getByRole("button", { name: "Commands", exact: true }).tap();
  const dialog = tab.page.getByRole("dialog", { name: "Commands" });
  await dialog.filter({ hasText: "Replace in file" }).waitFor({ state: "attached" });
  await tab.page.getByRole("button", { name: "Esc", exact: true }).tap();
  await tab.waitUntilGone("Replace in file");

  const [from, to] = [await find(tab, "word20"), await find(tab, "word10")];
  // On a busy machine, a swipe can begin as slowly as a long press.
  await until("a swipe to scroll", async () => {
    await Promise.all([touch("touchStart", from), touch("touchMove", to), touch("touchEnd")]);
    return !(await tab.text()).includes("line1 word1 ");
  });
});

scenario("a long command shows its progress, and Esc cancels it", async (user) => {
  const text = "aaaaaaaaaaaaaaaaaaa\n".repeat(20_000);
  user.write("long", text);
  const tab = await user.open("long");
  await tab.waitFor("aaaa");
  // Each character starts a search of the whole file.
  await command(tab, "Edit ,x/a/ ,x/a/ g/b/ d");
  await tab.page.locator("#banner", { hasText: "Esc cancels" }).waitFor();
  await tab.press("Escape");
  await tab.waitFor("cancelled; nothing was changed");
  await tab.type("b");
  await tab.press("Control+s");
  await user.waitForFile("long", `b${text}`);
});
