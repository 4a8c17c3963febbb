// apex-tool
// id = "org.example.{{name}}"
// version = "0.1.0"
// summary = "Lists the most frequent words in a buffer."
// want = [
//   { cap = "shard.follow", scope = "buffer:*", reason = "to count the words" },
//   { cap = "shard.propose", scope = "buffer:+{{name}}", reason = "to show the list" },
// ]

import apex from "apex";

apex.command("{{Word}}", "lists the most frequent words in a buffer", (call) => {
  const words = call.buffer.read().toLowerCase().match(/\p{L}+/gu) ?? [];
  const groups = [...Map.groupBy(words.sort(), (word) => word).values()];
  const top = groups.sort((a, b) => b.length - a.length).slice(0, 20);
  return apex.output("+{{name}}", top.map((same) => `${same.length} ${same[0]}\n`).join(""));
});
