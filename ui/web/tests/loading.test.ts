import assert from "node:assert/strict";
import { scenario } from "./harness.ts";

scenario("a loading page shows progress and errors, and connects afterwards", async (user) => {
  await user.apex("open", user.write("notes", "text\n"));
  user.network.stallsAtLen = 1 << 20;
  const link = await user.link();
  const tab = await user.visit("about:blank");
  let socketCount = 0;
  tab.page.on("websocket", () => socketCount++);
  await tab.page.goto(link);
  await tab.page.locator("#banner", { hasText: /Loading apex… [1-9]\d?%/ }).waitFor();
  const stranger = await user.visit(link, await user.newProfile());
  await stranger.waitForMessage("This link was already used");

  user.network.cut();
  await tab.waitForMessage("The editor did not load");
  assert.equal(socketCount, 0);
  user.network.stallsAtLen = Infinity;
  user.network.restore();
  await tab.page.getByRole("button", { name: "Reload" }).click();
  await tab.waitFor("text");
});
