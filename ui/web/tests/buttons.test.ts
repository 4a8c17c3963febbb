// The buttons that tools put in a text.

import { find } from "./gestures.ts";
import { scenario } from "./harness.ts";

const SHOUT = `// apex-tool
// id = "org.example.shout"
// version = "0.1.0"
// summary = "Capitalizes words."
// want = [
//   { cap = "shard.follow", scope = "buffer:*" },
//   { cap = "shard.propose", scope = "buffer:*" },
// ]
import apex from "apex";

function mark(buffer) {
  if (!buffer.isFile) return;
  buffer.setButtons("shout", buffer.matches(/two|four/).map((word) => {
    return { ...word, label: "Shout-" + word.text, command: "Shout " + word.text.toUpperCase() };
  }));
}
apex.on("open", mark);
apex.on("edit", mark);
apex.command("Shout", "capitalizes", (call) => call.buffer.replace(call.at, call.args));
`;

scenario("a tool's button is pressed by a click, and from the list", async (user) => {
  user.write("../plugins/shout.js", SHOUT);
  await user.apex("open", user.write("notes", "one\ntwo\nthree four\n"));
  await user.apex("tool", "grant", "shout");
  const tab = await user.open();

  const { x, y } = await find(tab, "Shout-four");
  await tab.page.mouse.click(x, y);
  await tab.waitFor("three FOUR");

  await tab.press("Alt+*");
  await tab.page.getByRole("option", { name: /Shout-two/ }).waitFor();
  await tab.press("Enter");
  await tab.waitFor("TWO");
});
