// No edit is lost to the network, a reload, a crash or another UI.

import assert from "node:assert/strict";
import { dirname } from "node:path";
import { command, settle } from "./gestures.ts";
import { APEX } from "./harness/user.ts";
import { scenario, type Tab, until, type User } from "./harness.ts";

async function typeOffline(user: User, tab: Tab, text: string): Promise<void> {
  await settle(tab);
  user.network.cut();
  await tab.waitFor("offline");
  await tab.type(text);
  await tab.waitFor(text);
}

/** Returns everything that the page's origin has stored in files. */
function stored(tab: Tab): Promise<string> {
  return tab.page.evaluate(async () => {
    const read = async (entry: FileSystemHandle): Promise<string> => {
      if (entry instanceof FileSystemFileHandle) return (await entry.getFile()).text();
      let text = "";
      for await (const child of (entry as FileSystemDirectoryHandle).values()) {
        text += await read(child);
      }
      return text;
    };
    for (;;) {
      try {
        return await read(await navigator.storage.getDirectory());
      } catch (error) {
        // A page has written or removed a file during the reading.
        if (!["NotReadableError", "NotFoundError"].includes((error as Error).name)) throw error;
      }
    }
  });
}

scenario("edits made offline arrive, even if the page has been replaced", async (user) => {
  user.write("notes", "text\n");
  const tab = await user.open("notes");
  await tab.waitFor("text");
  await typeOffline(user, tab, "first ");
  user.network.restore();
  await tab.waitUntilGone("offline");
  await tab.press("Control+s");
  await user.waitForFile("notes", "first text\n");

  await typeOffline(user, tab, "second ");
  await tab.page.evaluate(() => {
    document.querySelector('meta[name="apex-version"]')?.setAttribute("content", "older");
  });
  const reloaded = tab.page.waitForEvent("load");
  user.network.restore();
  await reloaded;
  await tab.waitFor("first second text");
  assert.doesNotMatch(await tab.text(), /Recovered/);
});

scenario("unconfirmed edits survive a reload and a panic, unless private", async (user) => {
  user.write("notes", "text\n");
  await user.apex("open", "--private", user.write("secret", "hidden\n"));
  const profile = await user.newProfile();
  // "mute" drops what this page sends, and "panic" gives its module an input that it rejects.
  await profile.addInitScript(() => {
    // eslint-disable-next-line @typescript-eslint/unbound-method -- it is given its receiver
    const post = Worker.prototype.postMessage;
    Worker.prototype.postMessage = function (...parts) {
      addEventListener("panic", () => post.call(this, { type: "inputs", inputs: ["invalid"] }));
      post.apply(this, parts as Parameters<typeof post>);
    };
    addEventListener("mute", () => (WebSocket.prototype.send = () => undefined));
  });
  const tab = await user.visit(await user.link(), profile);
  const signal = (name: string) => tab.page.evaluate((it) => dispatchEvent(new Event(it)), name);
  const recovered = () => user.apex("cat", "notes");
  await tab.waitFor("hidden");
  await command(tab, "New notes");
  await tab.waitFor("text");
  await tab.type("confirmed ");
  await until("the daemon", async () => (await user.apex("cat", "notes")).includes("confirmed "));

  await signal("mute");
  await tab.press("Control+Tab");
  await tab.type("§§§");
  await tab.waitFor("§§§hidden");
  await tab.press("Control+Tab");
  await tab.type("reloaded¶");
  await until("the spool", async () => (await stored(tab)).includes("¶"));
  assert.doesNotMatch(await stored(tab), /§/);
  const questions: string[] = [];
  tab.page.on("dialog", (dialog) => {
    questions.push(dialog.type());
    void dialog.accept();
  });
  await tab.page.reload();
  assert.deepEqual(questions, ["beforeunload"]);
  await until("the recovered text", async () => (await recovered()).includes("reloaded¶"));
  assert.equal(await recovered(), "confirmed reloaded¶text\n");

  await command(tab, "New notes");
  await tab.type("again ");
  await until("the daemon", async () => (await user.apex("cat", "notes")).includes("again "));
  await signal("mute");
  await tab.type("panicked");
  await signal("panic");
  await tab.waitForMessage("apex has crashed");
  await tab.page.getByRole("button", { name: "Reload" }).click();
  await until("the recovered text", async () => (await recovered()).includes("panicked"));
  assert.equal((await recovered()).split("reloaded¶").length, 2);
});

/** Leaves the page with an edit that is only in its spool. Returns the page's address. */
async function abandon(user: User, tab: Tab, text: string): Promise<string> {
  const url = tab.page.url();
  await typeOffline(user, tab, text);
  await until("the spool", async () => (await stored(tab)).includes(text));
  await tab.page.goto("about:blank");
  user.network.restore();
  return url;
}

scenario("a spool follows its session, and not the session's name", async (user) => {
  user.write("notes", "text\n");
  const tab = await user.open("notes");
  tab.page.on("dialog", (dialog) => void dialog.accept());
  await tab.waitFor("text");
  const url = await abandon(user, tab, "¶");
  await user.apex("rename", "main", "work");
  await tab.page.goto(url);
  await tab.waitFor("run Sessions work");
  assert.doesNotMatch(await user.apex("ls", "--buffers"), /Recovered/);

  const second = await user.visit(url, tab.page.context());
  await second.waitFor("run Sessions work");
  await command(second, "Sessions work");
  await second.waitFor("¶");
  await until("the spool's removal", async () => !(await stored(tab)).includes("¶"));
});

scenario("the spool of a deleted session stays until it is discarded", async (user) => {
  user.write("notes", "text\n");
  const tab = await user.open("notes");
  tab.page.on("dialog", (dialog) => void dialog.accept());
  await tab.waitFor("text");
  const url = await abandon(user, tab, "¶");
  await user.apex("kill", "main");
  await tab.page.goto(url);
  await tab.page.getByRole("button", { name: "Keep for later" }).click();
  await settle(tab);
  assert.doesNotMatch(await user.apex("ls", "--buffers"), /Recovered|notes/);
  await tab.page.reload();
  const discard = tab.page.getByRole("button", { name: "Discard" });
  await discard.click();
  await discard.waitFor({ state: "detached" });
  assert.doesNotMatch(await stored(tab), /¶/);
});

scenario("two tabs and a terminal edit one file, and their replicas agree", async (user) => {
  user.write("notes", "text\n");
  const first = await user.open("notes");
  await first.waitFor("text");
  const second = await user.visit(first.page.url());
  await second.waitFor("text");
  const terminal = await user.terminal("notes");
  await terminal.waitFor("text");
  const typists = { alpha: first, beta: terminal, gamma: second };
  for (const [word, ui] of Object.entries(typists)) {
    await ui.type(`${word} `);
    for (const other of Object.values(typists)) await other.waitFor(word);
  }
  await terminal.press("C-s");
  await until("the file", () => /(?=.*alpha)(?=.*beta)(?=.*gamma)/s.test(user.read("notes")));

  const [session] = JSON.parse(await user.apex("ls", "--json")) as Session[];
  const uis = session?.attachments.filter(({ kind }) => kind === "ui") ?? [];
  assert.equal(uis.length, 3);
  const hashes = async (...options: string[]) =>
    (await user.apex("hash", ...options)).replace(/ of attachment \d+/, "");
  for (const { id } of uis) {
    const isEqual = async () => (await hashes("--attachment", String(id))) === (await hashes());
    await until(`the hashes of UI ${id}`, isEqual);
  }
});

scenario("a session that is too large for the device is refused", async (user) => {
  await user.apex("open", user.write("large", "some text\n".repeat(150_000)));
  const profile = await user.newProfile();
  await profile.addInitScript(() => {
    Object.defineProperty(navigator, "deviceMemory", { value: 1 / 128 });
  });
  const tab = await user.visit(await user.link(), profile);
  await tab.waitForMessage("too large for this browser: it has 2 MiB, and the limit is 1 MiB");
});

interface Session {
  attachments: { id: number; kind: string }[];
}

scenario("a login that ssh has refused waits for the user", async (user) => {
  const ssh = `#!/bin/sh
[ "$1" = -G ] && exit
[ -e ~/denied ] && echo >>~/denied && echo 'Permission denied (publickey).' >&2 && exit 255
for command; do :; done
PATH='${dirname(APEX)}':$PATH exec sh -c "$command"
`;
  user.environment["APEX_SSH"] = user.write("ssh", ssh);
  await user.run("chmod", "+x", "ssh");
  user.write("notes", "text\n");
  await user.apex("open", "notes");
  const tab = await user.visit(await user.link("--ssh", "there"));
  await tab.waitFor("text");
  const denied = user.write("../denied", "");
  await typeOffline(user, tab, "first ");
  user.network.restore();
  await tab.waitFor("needs your password or key");
  await tab.press("Alt+Shift+Z");
  await tab.waitFor("Keys typed here are discarded");
  assert.equal(user.read(denied), "\n\n");
  await user.run("rm", denied);
  await tab.press("Enter");
  await tab.press("Alt+Shift+Z");
  await tab.waitFor("You are logged in");
  await tab.press("Enter");
  await tab.press("Control+s");
  await user.waitForFile("notes", "first text\n");
});

scenario("keys typed during a switch reach the other session, and the page stays", async (user) => {
  user.write("notes", "first\n");
  const other = user.write("other", "second\n");
  const tab = await user.open("notes");
  await tab.waitFor("first");
  await user.apex("--session", "work", "open", other);
  await tab.page.evaluate(() => (document.body.dataset["mark"] = "kept"));

  for (const label of ["work", "main", "work"]) {
    await command(tab, `Sessions ${label}`);
    await tab.type(`to ${label} `);
  }
  await tab.waitFor("to work to work second");
  assert.equal(await user.apex("--session", "main", "cat", "notes"), "to main first\n");
  assert.equal(await tab.page.locator("body").getAttribute("data-mark"), "kept");

  await tab.page.reload();
  await tab.waitFor("to work to work second");
});
