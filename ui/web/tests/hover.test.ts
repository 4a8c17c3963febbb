// The popup under the resting pointer.

import assert from "node:assert/strict";
import { checkAccessibility } from "./accessibility.ts";
import { command, find } from "./gestures.ts";
import { scenario } from "./harness.ts";

const POSITIONS = `// apex-tool
// id = "org.example.positions"
// version = "0.1.0"
// summary = "Shows the position under the pointer."
// want = [{ cap = "shard.follow", scope = "buffer:*" }]
import apex from "apex";

apex.onHover((_buffer, position) => "<b>position</b> " + position);
apex.command("Ready", "says that the tool runs", (call) => call.print("it runs"));
`;

scenario("the pointer shows a tool's text as text, until it leaves the word", async (user) => {
  user.write("../plugins/positions.js", POSITIONS);
  await user.apex("open", user.write("notes", "one\ntwo\nthree four\n"));
  await user.apex("tool", "grant", "positions");
  const tab = await user.open();
  await tab.waitFor("four");
  await command(tab, "Ready");
  await tab.waitFor("it runs");
  const popup = tab.page.getByText("<b>position</b> 14", { exact: true });

  const word = await find(tab, "four");
  await tab.page.mouse.move(word.x, word.y);
  await popup.waitFor();
  await checkAccessibility(tab);

  await tab.page.mouse.move(word.x, word.y + 200);
  await popup.waitFor({ state: "detached" });
  assert.equal(await user.apex("cat", "notes"), "one\ntwo\nthree four\n");
});
