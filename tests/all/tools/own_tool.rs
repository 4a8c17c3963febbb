//! A script that is saved in the plugin directory, from its announcement to its use and its edits.

use std::fs;

use apex_tests::harness::home::text;
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer, Pty};

use super::state;
use crate::e2e::screen;

const REQUESTS: &str = "\x0b,g";
const SELECT_ALL: &str = "\x01";

/// Returns the tool in the README.
fn upper() -> &'static str {
    let (_, rest) = include_str!("../../../README.md")
        .split_once("plugins/upper.js\n")
        .unwrap();
    rest.split_once("```").unwrap().0
}

fn save(home: &Home, source: &str) {
    fs::write(home.plugins().join("upper.js"), source).unwrap();
}

/// Returns a UI on the text `hello`, which has just announced the tool.
fn announced() -> (Home, Pty) {
    let home = Home::new();
    home.precompile_script_engine();
    let ui = screen(&home, &home.file("a.txt", b"hello\n"));
    save(&home, upper());
    ui.wait_for("upper needs permission");
    (home, ui)
}

fn click(ui: &mut Pty, text: &str) {
    let (x, y) = ui.wait_for(text);
    ui.click(Button::B1, (x + 1, y));
}

#[test]
fn the_mouse_alone_allows_and_runs_it() {
    let (_home, mut ui) = announced();
    click(&mut ui, "upper needs permission");
    ui.wait_for("Edit all open files: to replace it");
    ui.wait_for("Down: choose");
    click(&mut ui, "○ Allow");
    ui.wait_for("enabled upper");

    ui.sweep(Button::B1, "hello");
    for label in ["Ctrl-K menu", "Other tools", "Converts the selection"] {
        click(&mut ui, label);
    }
    ui.wait_for("HELLO");
}

#[test]
fn keys_alone_allow_it_and_follow_its_edits() {
    let (home, mut ui) = announced();
    ui.keys(REQUESTS);
    ui.wait_for("Let upper run?");
    assert!(!ui.text().contains("follow my edits"));
    ui.choose(1);
    ui.keys(&format!("{SELECT_ALL}\x0b:Upper\r"));
    ui.wait_for("HELLO");

    save(
        &home,
        &upper().replace("toUpperCase()", "replace('H', 'J')"),
    );
    ui.wait_for("upper has changed, and its previous version runs");
    ui.keys(REQUESTS);
    ui.wait_for("○ Allow, and follow my edits");
    ui.choose(2);
    ui.wait_for("enabled upper");

    save(&home, &format!("{}let = = 1;", upper()));
    let line = upper().lines().count() + 1;
    ui.wait_for("cannot load the tool upper");
    ui.wait_for(&format!("upper.js:{line}:"));

    save(
        &home,
        &upper()
            .replace("Upper\"", "Loud\"")
            .replace("toUpperCase()", "concat('!')"),
    );
    ui.wait_gone("cannot load");
    Peer::follow(&home).wait(|peer| peer.state().meta().tool_of("Loud").map(drop));
    ui.keys(&format!("{SELECT_ALL}\x0b:Loud\r"));
    ui.wait_for(" !");
}

#[test]
fn an_answer_does_not_cover_a_file_that_has_changed_since_it_was_shown() {
    let (home, mut ui) = announced();
    ui.keys(REQUESTS);
    ui.wait_for("Down: choose");
    save(
        &home,
        &upper().replace("want = [", "want = [{ cap = 'notify' },"),
    );
    ui.wait_for("Answered or withdrawn");
    ui.keys("\x1b[B\r");
    ui.wait_for("answered elsewhere or withdrawn");
    home.wait_tool("upper", |tool| state(tool) == "waiting");
}

#[test]
fn a_check_finds_what_would_fail_later() {
    let home = Home::new();
    home.precompile_script_engine();
    let check = |manifest: &str, body: &str| {
        let script =
            format!("// apex-tool\n// summary = ''\n{manifest}\nimport apex from 'apex';\n{body}");
        let said = home.ok(&["tool", "check", text(&home.file("t.js", script.as_bytes()))]);
        said.split_once('\n').unwrap().1.to_owned()
    };
    let command = |name: &str| format!("apex.command('{name}', '', () => {{}});");

    assert_eq!(
        check("// keys = { Ctrl-Alt-R = 'Mine' }", &command("Mine")),
        ""
    );
    assert_eq!(check("// roles = { files = {} }", &command("Files")), "");
    for (manifest, body, finding) in [
        ("", command("Send"), "the command Send will never run"),
        (
            "",
            command("Revert"),
            "the command Revert replaces apex's own",
        ),
        (
            "",
            command("Files"),
            "the command Files replaces that of the bundled find",
        ),
        (
            "// keys = { Ctrl-Alt-R = 'Gone' }",
            command("Mine"),
            "has no command Gone",
        ),
        ("", "apex.on('saved', () => {});".into(), "t.js:5"),
        (
            "",
            "apex.on('saved', () => {});".into(),
            "the event must be one of",
        ),
    ] {
        let said = check(manifest, &body);
        assert!(said.contains(finding), "{finding}: {said}");
    }
}
