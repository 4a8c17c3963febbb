import assert from "node:assert/strict";
import { scenario } from "./harness.ts";

scenario("the page leads to its licences without a login", async (user) => {
  const link = await user.link();
  const tab = await user.visit(link.replace(/#.*/, ""));
  await tab.waitForMessage("You are not logged in");
  const opened = tab.page.context().waitForEvent("page");
  await tab.page.getByRole("link", { name: "Licences" }).click();
  const licences = await opened;
  await licences.waitForURL(/licences\.txt$/);
  const text = await licences.locator("pre").innerText();
  assert.match(text, /^Third-party notices for apex's browser page/);
  assert.match(text, /^ropey \d/m);
});
