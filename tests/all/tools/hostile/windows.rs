//! Asking for single windows tells a tool nothing that the list of all does not.

use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Pty};

const SCRIPT: &str = r#"// apex-tool
// summary = "A test."
// want = [{ cap = "shard.follow", scope = "buffer:*.txt" }]
import apex from "apex";
import * as session from "apex:tool/session@1.3.0";
const same = (a, b) => `${Object.values(a)}` === `${Object.values(b)}`;
apex.follow("buffer:*.txt");
apex.on("open", (buffer) => {
  const all = session.windows();
  const checks = [
    all.length === 3, // Two files and their directory.
    all.every((it) => same(session.window(it.id), it)),
    all.every((it) => same(session.windowsOf(it.body), [it.id])),
    all.every((it) => session.windowsOf(it.tag).length === 0),
    [0n, 2n ** 64n - 1n].every((id) => !session.window(id) && !session.windowsOf(id).length),
  ];
  buffer.draw("a", [{ start: 0, end: 1, kind: "end-of-line", text: `${checks}` }]);
});
"#;

#[test]
fn single_windows_agree_with_the_list_and_unknown_ids_find_nothing() {
    let home = Home::new();
    home.precompile_script_engine();
    home.ok(&["open", text(&home.file("other.log", b"secret\n"))]);
    let ui = Pty::apex(&home, &[text(&home.file("a.txt", b"one\n"))]);
    ui.wait_for("1 one");
    std::fs::write(home.plugins().join("t.js"), SCRIPT).unwrap();
    home.ok(&["tool", "grant", "t"]);
    ui.wait_for("true,true,true,true,true");
}
