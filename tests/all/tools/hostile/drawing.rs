//! The guards of the `drawing` interface, and who sees its layers.

use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Pty};

const SCRIPT: &str = r#"// apex-tool
// summary = "A test."
// want = [{ cap = "shard.follow", scope = "buffer:*.txt" }]
import apex from "apex";
import * as drawing from "apex:tool/drawing@1.3.0";
import * as session from "apex:tool/session@1.3.0";
const item = (start, kind, text) => ({ start, end: start + 1, kind, text });
apex.follow("buffer:*.txt");
let hasSign = false;
function drawOnce(buffer) {
  if (hasSign || !buffer.length) return;
  buffer.draw("z", [item(0, "sign", "@")], { priority: 5 });
  hasSign = true;
}
for (const event of ["open", "edit"]) apex.on(event, drawOnce);
apex.command("Draw", "", ({ buffer, ui }) => {
  const denied = session.windows().find(({ body }) => body !== buffer.id).body;
  const codes = [
    () => drawing.set(denied, 0n, "a", { ui, priority: 0 }, [], []),
    () => buffer.draw("a", [item(0, "ghost", "x".repeat(4097))]),
    () => buffer.draw("a".repeat(65), [item(0, "pinned", "")]),
    () => buffer.draw("a", [{ ...item(0, "cover", "x"), style: "on bad" }]),
  ].map((call) => { try { call(); } catch (error) { return error.payload.code; } });
  buffer.draw("own", [item(4, "conceal", "mine\x1b[2J")], { ui });
  buffer.draw("stray", [item(8, "cover", "nobody")], { ui: 999999n });
  buffer.draw("zz", [item(8, "end-of-line", `codes ${codes}`)]);
});
"#;

#[test]
fn drawings_are_checked_and_reach_only_their_ui() {
    let home = Home::new();
    home.precompile_script_engine();
    home.ok(&["new", "main"]);
    home.ok(&["open", text(&home.file("other.log", b"secret\n"))]);
    std::fs::write(home.plugins().join("t.js"), SCRIPT).unwrap();
    home.ok(&["tool", "grant", "t"]);
    let mut ui = Pty::apex(&home, &[text(&home.file("a.txt", b"one\ntwo\nsix\n"))]);
    ui.wait_for("@  1 one");
    let early = Pty::apex(&home, &["--watch"]);
    early.wait_for("@  1 one");
    ui.keys("\x1bxDraw\r");
    ui.wait_for("six  codes 1,6,6,4");
    ui.wait_for("mine^[[2Jwo");
    early.wait_for("six  codes");
    assert!(!early.text().contains("mine"), "{early:?}");

    // A UI that has not seen a deletion also gets the sign back after Undo.
    ui.keys("\x1b[1;2B\x7f\x1b[B");
    early.wait_for("@  1 two");
    let late = Pty::apex(&home, &["--watch"]);
    late.wait_for("six  codes");
    assert!(!late.text().contains("mine"), "{late:?}");
    ui.keys("\x1a");
    late.wait_for("@  1 one");
}
