//! What tools ask the user for: on every screen, and on the command line.

use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer};

use super::state;
use crate::e2e::screen;

#[test]
fn a_tool_asks_on_the_screen_and_is_answered_there_or_by_a_command() {
    let home = Home::new();
    let path = home.file("a.txt", b"text\n");
    let mut pty = screen(&home, &path);
    home.install("plumb");
    pty.wait_for("1 tool needs permission");
    pty.keys("\x1bxGrants\r");
    pty.wait_for("Read all open files: hears of looks in every buffer");
    let said = home.ok(&["tool", "grants"]);
    assert!(said.contains("plumb: asks\n"), "{said}");

    // A click takes the name from the line.
    let (x, y) = pty.wait_for("Grant plumb");
    pty.click(Button::B2, (x + 1, y));
    pty.wait_gone("+Grants");
    home.wait_tool("plumb", |tool| state(tool) == "running");
    home.install("loop");
    pty.wait_for("1 tool needs permission");
    pty.keys("\x1bxGrants\r");
    pty.wait_for("Grant loop");
    home.ok(&["tool", "deny", "loop"]);
    pty.wait_gone("+Grants");
    home.wait_tool("loop", |tool| state(tool) == "denied");

    // An answer stands, also for who comes later.
    pty.kill();
    let pty = screen(&home, &path);
    home.ok(&["notify", "here it is"]);
    pty.wait_for("here it is");
    assert!(!pty.text().contains("Grants"), "{}", pty.text());
    let said = home.ok(&["tool", "grants"]);
    assert!(said.contains("loop: denied\n") && said.contains("plumb: granted\n"));
    home.ok(&["tool", "grant", "loop"]);
    Peer::follow(&home).wait_attached("loop");
}
