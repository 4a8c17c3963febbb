//! What tools ask the user for: on every screen, and on the command line.

use apex_tests::harness::home::{built, text};
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer};
use serde_json::Value;

use super::state;
use super::workspace::Workspace;
use crate::e2e::screen;

#[test]
fn a_tool_asks_on_the_screen_and_is_answered_there_or_by_a_command() {
    let home = Home::new();
    let path = home.file("a.txt", b"text\n");
    let mut pty = screen(&home, &path);
    home.install("plumb");
    pty.wait_for("needs permission");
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
    pty.wait_for("needs permission");
    pty.keys("\x1bxGrants\r");
    pty.wait_for("Grant loop");
    home.ok(&["tool", "deny", "loop"]);
    pty.wait_gone("+Grants");
    home.wait_tool("loop", |tool| state(tool) == "denied");

    // An answer stands, also for who comes later.
    pty.kill();
    let pty = screen(&home, &path);
    pty.catch_up(&home);
    assert!(!pty.text().contains("Grants"), "{}", pty.text());
    let said = home.ok(&["tool", "grants"]);
    assert!(said.contains("loop: denied\n") && said.contains("plumb: granted\n"));
    home.ok(&["tool", "grant", "loop"]);
    Peer::follow(&home).wait_attached("loop");
}

#[test]
fn a_request_shows_the_origin_and_marks_what_an_update_adds() {
    let home = Home::new();
    let mut pty = screen(&home, &home.file("a.txt", b"text\n"));
    let install = |version: &str, wants: &str| {
        let manifest =
            format!("id = 'a.b'\nversion = '{version}'\nsummary = 'Hi.'\nwant = [{wants}]");
        home.file("trap.toml", manifest.as_bytes());
        home.file("trap.wasm", &built("trap", "wasm"));
        home.ok(&["tool", "install", "trap.wasm"])
    };
    let read = "{ cap = 'shard.follow', scope = 'buffer:*' }";
    let first = install("1", read);
    let origin = format!("a.b 1, installed from {}", text(&home.files()));
    assert!(first.contains(&origin) && !first.contains("NEW"), "{first}");
    home.ok(&["tool", "grant", "trap"]);
    install("2", &format!("{read}, {{ cap = 'notify' }}"));
    let update = "Update: 1 new permission since you granted a.b 1";
    let said = home.ok(&["tool", "wants", "trap"]);
    let end = format!("{update}\n  Read all open files\n  NEW: Show notices\n");
    assert!(said.ends_with(&end), "{said}");
    pty.wait_for("trap has changed");
    pty.keys("\x1bxGrants\r");
    for line in [
        "a.b 2, installed from",
        "Summary: \"Hi.\"",
        update,
        "NEW: Show",
    ] {
        pty.wait_for(line);
    }
}

#[test]
fn access_to_files_is_allowed_for_one_tool_and_trusts_no_code() {
    let mut ws = Workspace::new("caller", true);
    let root = text(&ws.home.files()).to_owned();
    ws.check(&[("create,@/b,x", "error 2")]);
    let mut pty = ws.ui.take().unwrap();
    pty.wait_for("Allow this tool to change files?  Alt-Shift-Y yes");
    pty.keys("\x1bY");
    pty.wait_for("allowed caller to access the files");
    ws.check(&[("create,@/b,x", "ok")]);
    let listed = format!("file access allowed for caller in {root}\n");
    assert_eq!(ws.home.ok(&["trust", "--list"]), listed);

    ws.home.ok(&["trust", "--revoke", "--files", "caller"]);
    ws.ok("Trust --files other");
    ws.check(&[("create,@/c,x", "error 2")]);
    ws.home.ok(&["trust"]);
    ws.check(&[("create,@/c,x", "ok")]);
    ws.ok("Distrust --files caller");
    ws.check(&[("create,@/d,x", "error 1")]);
    ws.home.ok(&["tool", "revoke", "caller"]);
    assert!(!ws.home.ok(&["trust", "--list"]).contains("for caller"));
}

#[test]
fn a_build_that_crashes_stays_in_place_during_development() {
    let home = Home::new();
    home.file("mine.toml", &built("trap", "toml"));
    let component = home.file("mine.wasm", &built("occur-c", "wasm"));
    home.ok(&["new", "main"]);
    home.ok(&["tool", "grant", "--dev", text(&component)]);
    let first = home.wait_tool("mine", |tool| state(tool) == "running");
    std::fs::rename(home.file("next", &built("trap", "wasm")), component).unwrap();
    let is_next = |tool: &Value| tool["sha256"] != first["sha256"];
    home.wait_tool("mine", |tool| is_next(tool) && tool["calls"] != 0);
    home.ok(&["open", text(&home.file("a.txt", b""))]);
    home.wait_tool("mine", |tool| is_next(tool) && tool["restarts"] != 0);
    assert!(home.ok(&["tool", "log", "mine"]).contains("it trapped"));
}
