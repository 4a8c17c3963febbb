// HTML from files, names and programs must stay text wherever it appears.

import assert from "node:assert/strict";
import { command } from "./gestures.ts";
import { scenario, type Tab, until, type User } from "./harness.ts";

/** It has no slash, so it can name a file. Parsing it would create an `x-evil` element. */
const EVIL = "<x-evil><img src=x onerror=alert(1)>";
const DOCUMENT = `${EVIL}
</textarea></title></span></div><script>alert(2)</script><x-evil>
<iframe srcdoc="<script>alert(3)</script>"></iframe> <svg onload=alert(4)> &lt;escaped&gt;
<meta http-equiv=refresh content="0;url=/moved"><link rel=stylesheet href=/leak><base href=/leak>
`;

/** Returns a check that the tab has parsed no markup, run no script and loaded nothing. */
function guard(tab: Tab): () => Promise<void> {
  const { page } = tab;
  const events: string[] = [];
  page.on("dialog", (dialog) => events.push(`dialog ${dialog.message()}`));
  page.on("popup", (popup) => events.push(`popup ${popup.url()}`));
  page.on("request", (request) => {
    if (!/^(blob|data):|\/(preview\.css|icon\.svg|manifest\.webmanifest)$/.test(request.url()))
      events.push(request.url());
  });
  // The policy would hide a mistake of the page, so its refusals count too.
  page.on("console", (message) => {
    if (message.type() === "error") events.push(message.text());
  });
  return async () => {
    for (const frame of page.frames()) {
      assert.equal(await frame.locator("x-evil, img[onerror], body script, base, svg").count(), 0);
    }
    assert.deepEqual(events, []);
  };
}

async function openGuarded(user: User, name: string): Promise<[Tab, () => Promise<void>]> {
  const tab = await user.open(name);
  await tab.waitFor(EVIL);
  return [tab, guard(tab)];
}

scenario("hostile HTML stays text in files, names, titles, pickers and notices", async (user) => {
  user.write(`${EVIL}.html`, DOCUMENT);
  user.write(`other${EVIL}.txt`, `second ${EVIL}\n`);
  await user.addTool("find");
  const [tab, check] = await openGuarded(user, `${EVIL}.html`);
  for (const line of DOCUMENT.split("\n")) await tab.waitFor(line);
  await tab.waitFor(`${EVIL}.html`);
  await until("the title", async () => (await tab.page.title()).includes(`${EVIL}.html`));
  await check();

  await user.apex("notify", `notice ${EVIL}`);
  await tab.waitFor(`notice ${EVIL}`);
  await check();

  await command(tab, "Files");
  await tab.type("other");
  await tab.waitFor(`other${EVIL}`);
  await tab.waitFor(`second ${EVIL}`);
  await check();
  await tab.press("Escape");

  await user.apex("open", ".");
  await tab.waitFor(`other${EVIL}.txt`);
  await check();
});

scenario("hostile HTML stays text in terminals and in the page's own messages", async (user) => {
  user.write("evil.html", DOCUMENT);
  const title = `\x1b]0;title ${EVIL}\x07`;
  const link = `\x1b]8;;javascript:alert(5)\x07link ${EVIL}\x1b]8;;\x07`;
  user.write("output", `${title}${link}\nprinted ${EVIL}\n`);
  const [tab, check] = await openGuarded(user, "evil.html");
  await command(tab, "Term");
  await tab.type("cat output\n");
  await tab.waitFor(`link ${EVIL}`);
  await tab.waitFor(`printed ${EVIL}`);
  await check();

  await tab.page.context().route("**/login", (route) => route.fulfill({ status: 401, body: EVIL }));
  await user.apex("web", "revoke");
  const refused = await user.visit(await user.link());
  await refused.waitForMessage(EVIL);
  assert.equal(await refused.page.locator("x-evil").count(), 0);
});

scenario("hostile Markdown and SVG can neither run scripts nor load anything", async (user) => {
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="30" height="20" onload="alert(6)">
    <script>alert(7)</script><image href="/leak" width="9" height="9"/></svg>`;
  user.write("evil.svg", svg);
  const markdown = `[script](javascript:alert(8)) ![remote](http://localhost:1/leak.png)
![own](/leak.png) ![local](evil.svg) inline ${EVIL}\n\n${">".repeat(5000)} deep\n\n`;
  const html = `<table background=/leak style="background: url(/leak)" onclick=alert(9)></table>
<picture><source srcset=/leak><img src=/leak.png srcset=/leak></picture>
<a href=/leak ping=/leak>link</a><video poster=/leak></video><style>@import "/leak"</style>\n\n`;
  user.write("evil.md", markdown + html + DOCUMENT);
  const [tab, check] = await openGuarded(user, "evil.md");
  await command(tab, "Preview");
  const preview = tab.page.frameLocator("#media iframe");
  for (const text of ["inline <x-evil>", "<script>alert(2)</script>", "remote", "deep"]) {
    await preview.locator("article", { hasText: text }).waitFor();
  }
  await preview.getByAltText("local").waitFor();
  assert.equal(await preview.locator("img").count(), 1);
  const active = "[style], [onclick], [onerror], [background], [srcset], [href], video, style";
  assert.equal(await preview.locator("article").locator(active).count(), 0);
  assert.equal(await tab.page.getAttribute("#media iframe", "sandbox"), "allow-same-origin");
  await preview.getByText("script", { exact: true }).click();
  await tab.waitFor("opens only http, https and mailto links");
  await check();

  await user.apex("open", "evil.svg");
  await tab.page.getByText("30 × 20").waitFor();
  assert.match((await tab.page.getAttribute("#media figure img", "src")) ?? "", /^data:/);
  await check();
});
