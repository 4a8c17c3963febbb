import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { button, choose, settle } from "./gestures.ts";
import { scenario, until } from "./harness.ts";

scenario("a link logs in once, and leaves no token behind", async (user) => {
  user.write("a.txt", "first file\n");
  await user.apex("open", "a.txt");
  const link = await user.link();
  const address = link.replace(/#.*/, "");
  const tab = await user.visit(link);
  await tab.waitFor("first file");
  assert.equal(tab.page.url(), address);
  const seen = await tab.page.evaluate(() => [document.cookie, crossOriginIsolated]);
  assert.deepEqual(seen, ["", true]);

  await tab.page.reload();
  await tab.waitFor("first file");
  await (await user.visit(link)).waitFor("first file");

  const stranger = await user.newProfile();
  await (await user.visit(link, stranger)).waitForMessage("This link was already used");
  await (await user.visit(address, stranger)).waitForMessage("You are not logged in");
});

scenario("the file that apex opens logs in, over TLS and across a restart", async (user) => {
  const request =
    "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost";
  await user.run("openssl", ...`${request} -out ../cert.pem -keyout ../key.pem`.split(" "));
  const start = "web start --cert ../cert.pem --key ../key.pem".split(" ");
  user.write("../browser.sh", 'echo "$1" > ../url');
  user.write("../url", "");
  user.environment["BROWSER"] = "sh ../browser.sh";
  await user.apex(...start);
  const file = await until("the browser to start", () => user.read("../url").trim());
  const tab = await user.visit(file, await user.newProfile({ ignoreHTTPSErrors: true }));
  await settle(tab);
  assert.match(tab.page.url(), /^https:\/\/127\.0\.0\.1:\d+\/$/);
  assert.ok(!existsSync(fileURLToPath(file)));
  const cookies = await tab.page.context().cookies();
  assert.deepEqual(
    cookies.map((it) => [it.secure, it.httpOnly, it.sameSite]),
    [[true, true, "Strict"]],
  );

  await user.apex("web", "stop");
  await tab.waitForState("offline");
  await user.apex(...start, "--no-open");
  await tab.waitForState("online");

  await user.apex("web", "stop");
  await user.apex("web", "revoke");
  await user.apex(...start, "--no-open");
  await tab.waitForMessage("Your login has ended");
});

scenario("a revoked page keeps its edits until a new link logs it in again", async (user) => {
  user.write("a.txt", "text\n");
  const tab = await user.open("a.txt");
  await tab.waitFor("text");
  await user.apex("web", "revoke");
  await tab.waitForMessage("Your login has ended");
  await tab.type("more ");
  await tab.waitFor("more text");
  assert.equal(await user.apex("cat", "a.txt"), "text\n");
  await tab.page.goto(await user.link());
  await until(
    "the edit to arrive",
    async () => (await user.apex("cat", "a.txt")) === "more text\n",
  );
});

scenario("a shared link shows the session, and only the menu logs its owner out", async (user) => {
  user.write("a.txt", "text\n");
  const owner = await user.open("a.txt");
  await owner.waitFor("text");
  await button(owner.page, "Menu").click();
  await choose(owner, "Share…");
  await button(owner.page, "Create link").click();
  const link = await owner.page.locator("#transfers code").innerText();
  const viewer = await user.visit(await user.network.route(link));
  await viewer.waitFor("text");
  await viewer.type("x");
  await viewer.waitFor("read-only");
  await owner.page.reload();
  await owner.waitFor("text");
  await owner.type("own ");
  await viewer.waitFor("own text");
  assert.equal(await user.apex("cat", "a.txt"), "own text\n");

  for (const [tab, press] of [
    [viewer, () => button(viewer.page, "Log out…").click()],
    [owner, () => owner.press("Control+k", "Shift+Q")],
  ] as const) {
    await press();
    await settle(tab);
    await button(tab.page, "Log out").click();
    await tab.waitForMessage("You have logged out");
  }
  await owner.page.reload();
  await owner.waitForMessage("Your login has ended");
});
