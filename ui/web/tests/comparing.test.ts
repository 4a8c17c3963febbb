// The comparison view.

import { command } from "./gestures.ts";
import { scenario } from "./harness.ts";

scenario("a comparison takes changes by key and by click", async (user) => {
  user.write("old", "one\nsame\ntwo\n");
  user.write("new", "first\nsame\nsecond\n");
  const tab = await user.open("new");
  await tab.waitFor("second");
  await command(tab, "Compare old new");
  await tab.waitFor("change 1 of 2");
  await tab.press("Alt+t", "Alt+j");
  await tab.waitFor("change 1 of 1");
  await tab.page.getByRole("button", { name: "Take" }).first().click();
  await tab.waitFor("no differences");
  await tab.press("Control+s");
  await user.waitForFile("new", "one\nsame\ntwo\n");
});
