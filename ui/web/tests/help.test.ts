// An edit of the manual does not rerun the browser's tests, so this one relies only on a title.

import { command } from "./gestures.ts";
import { scenario } from "./harness.ts";

scenario("the page contains the manual", async (user) => {
  user.write("notes", "first line\n");
  const tab = await user.open("notes");
  await tab.waitFor("first line");
  await command(tab, "Help concepts");
  await tab.waitFor("Concepts");
});
