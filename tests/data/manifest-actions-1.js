// apex-tool
// summary = "Keeps notes."
// actions = [
//   { label = "Notes", menu = "N", group = "Mine" },
//   { run = "Note add", label = "Add a note", menu = "N a | N +", when = "file|panel", words = "memo" },
//   { run = "Note delete", label = "Delete the note", when = "panel", hint = "delete", in = "" },
// ]
//
// [titles]
// "+Notes" = "My notes"

import apex from "apex";

apex.command("Note", "changes the notes", (call) => call.print(`noted: ${call.args}\n`));
