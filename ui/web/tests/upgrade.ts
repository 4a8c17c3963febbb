// Upgrades the gateway and the page of a real 0.6.0, which `cargo xtask test --long upgrade` makes.

import assert from "node:assert/strict";
import { join } from "node:path";
import { settle } from "./gestures.ts";
import { scenario } from "./harness.ts";
import { TARGET } from "./harness/user.ts";

const RELEASE = join(TARGET, "toolchains/apex-0.6.0");

scenario("a page of 0.6.0 keeps its offline edits for the next link", async (user) => {
  const old = (...words: string[]) =>
    user.run("env", `APEX_WEB_ASSETS=${join(RELEASE, "web")}`, join(RELEASE, "apex"), ...words);
  const gateway = async () => {
    const [status] = JSON.parse(await user.apex("web", "status", "--json")) as { pid: number }[];
    return status?.pid;
  };

  await old("open", user.write("notes", "text\n"));
  const { link } = JSON.parse(await old("web", "start", "--json", "--no-open")) as { link: string };
  const tab = await user.visit(await user.network.route(link));
  await tab.waitFor("text");
  await tab.type("unsaved ");
  await settle(tab);
  user.network.cut();
  await tab.waitFor("offline");
  await tab.type("spooled ");
  await tab.waitFor("spooled");

  const before = await gateway();
  assert.equal(await user.apex("cat", "notes"), "unsaved text\n");
  assert.ok(![before, undefined].includes(await gateway()));

  user.network.restore();
  // Without a certificate, logins end with their gateway.
  await tab.waitForMessage("Your login has ended");
  const next = JSON.parse(await user.apex("web", "start", "--json", "--no-open")) as {
    link: string;
  };
  await tab.page.goto(await user.network.route(next.link));
  await tab.waitForState("ended");
  await tab.page.reload();
  await tab.waitFor("unsaved spooled text");
  await tab.press("Control+s");
  await user.waitForFile("notes", "unsaved spooled text\n");
});
