// Everything that the page of 0.3.0 left in a browser is still found.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { scenario } from "./harness.ts";
import { ROOT } from "./harness/user.ts";

const SPOOLS = join(ROOT, "tests/data/state-631a0b4/state/apex/spool");

scenario("a spool of 0.3.0 is recovered, and a login keeps its place", async (user) => {
  user.write("notes", "text\n");
  const tab = await user.open("notes");
  await tab.waitFor("text");
  assert.ok(await tab.page.evaluate(() => localStorage.getItem("apex.key")));

  const [name] = readdirSync(SPOOLS);
  assert.ok(name);
  const spool = { name, bytes: [...readFileSync(join(SPOOLS, name))] };
  await tab.page.evaluate(async ({ name, bytes }) => {
    const root = await navigator.storage.getDirectory();
    const directory = await root.getDirectoryHandle("spool-main", { create: true });
    const file = await directory.getFileHandle(name, { create: true });
    const stream = await file.createWritable();
    await stream.write(new Uint8Array(bytes));
    await stream.close();
  }, spool);
  await tab.page.reload();
  const download = tab.page.waitForEvent("download");
  await tab.page.getByRole("link", { name: "Download" }).click();
  assert.match(readFileSync(await (await download).path(), "utf8"), /typed offline/);
});
