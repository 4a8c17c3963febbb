//! Pickers, prompts, popups and completion, from a tool's calls to the screen.

use std::path::Path;

use apex_tests::harness::home::text;
use apex_tests::harness::{Editor, Home, Peer, Pty};

fn start(tool: &str, name: &str, contents: &str) -> Editor {
    let home = Home::new();
    let path = home.file(name, contents.as_bytes());
    Editor::open(home, tool, &path)
}

#[track_caller]
fn wait_text(home: &Home, path: &Path, expected: &str) {
    Peer::follow(home).wait_buffer(path, |buffer| buffer.text().to_string() == expected);
}

#[test]
fn a_picker_filters_100_000_items_and_previews_and_opens_one() {
    let mut editor = start("overlay", "a.txt", "kept\n");
    let target = editor
        .home
        .file("f98765.txt", b"\xef\xbb\xbfone\r\ntwo\r\n");
    editor.ui.keys("\x1098765");
    editor.ui.wait_for(" 1/100000 ");
    editor.ui.wait_for(" 1 one ");
    editor.ui.keys("\r");
    editor.ui.wait_tag("f98765.txt");
    editor.ui.keys("!");
    Peer::follow(&editor.home)
        .wait_buffer(&target, |buffer| buffer.text().to_string().contains("t!wo"));
    wait_text(&editor.home, &editor.path, "kept\n");
}

#[test]
fn prompts_and_live_pickers_get_keys_typed_ahead_after_every_disruption() {
    start("overlay", "a.txt", "kept\n").through_disruptions(|editor, round| {
        editor.command(&format!("Ask\r\x1b[F{round}"));
        editor.ui.wait_for(&format!("got old{round}"));
        editor.command(&format!("Live\rq{round}\x0e"));
        editor.ui.wait_for(&format!("q{round} Some(1) false"));
        wait_text(&editor.home, &editor.path, "kept\n");
    });
}

#[test]
fn a_completion_and_its_resolved_import_are_one_undo_step() {
    let mut editor = start("overlay", "a.txt", "😀\r\n");
    editor.ui.keys("\x1b[1;5Ffun");
    editor.ui.wait_for("function");
    editor.ui.keys("\x0e");
    editor.ui.wait_for("Resolved text");
    editor.ui.keys("\r");
    wait_text(&editor.home, &editor.path, "import\r\n😀\r\nfunction(a, b)");
    editor.ui.keys("\x1a");
    wait_text(&editor.home, &editor.path, "😀\r\nfun");
}

#[test]
fn a_tool_gets_no_completion_requests_or_popups_outside_its_grant() {
    let mut editor = start("overlay", "a.md", "funnel\n");
    editor.ui.keys("\x1b[1;5Ffun\0");
    editor.ui.wait_for("1/1 Enter accepts");
    editor.ui.keys("\r");
    wait_text(&editor.home, &editor.path, "funnel\nfunnel");
    editor.command("Info");
    editor.ui.wait_for("shard.follow");
}

#[test]
fn popups_and_dialogs_appear_only_in_the_ui_that_asked() {
    let mut editor = start("overlay", "a.txt", "kept\n");
    let mut other = crate::e2e::screen(&editor.home, &editor.path);
    editor.command("Info");
    editor.ui.wait_for("after");
    assert!(!other.text().contains("after"), "{}", other.text());
    editor.command("Ask");
    editor.ui.wait_for("via overlay ┐");

    other.keys("!");
    wait_text(&editor.home, &editor.path, "!kept\n");
}

#[test]
fn hostile_overlays_are_refused_or_harmless() {
    let mut editor = start("overlay", "a.txt", "kept\n");
    editor.command("Info");
    let (_, row) = editor.ui.wait_for("after");
    assert_eq!(editor.ui.wait_for("before").1, row);
    editor.command("Ask");
    let (_, row) = editor.ui.wait_for("┌ Grant");
    assert_ne!(row, 0);
    assert_eq!(editor.ui.wait_for("via overlay ┐").1, row);
    editor.ui.keys("\x1b");
    editor.ui.wait_for("cancelled");
    editor.command("Misuse");
    editor.ui.wait_for("all refused");
    editor.command("Live\rtrap");
    editor.ui.wait_for("the tool has stopped");
    // The choice was not made, so only Shift-F2 gives the keyboard back.
    editor.ui.keys("more\r\x1b[27uwords\x1b[1;2Q!");
    wait_text(&editor.home, &editor.path, "!kept\n");
    editor.ui.wait_for("words");
}

#[test]
fn a_tool_in_c_uses_decorations_and_the_picker() {
    let mut editor = start("occur-c", "a.txt", "one hit\nmiss\né hit two\n");
    editor.command("Occur hit");
    editor.ui.wait_for("2/2");
    editor.ui.keys("two\r");
    editor.ui.wait("the cursor on the marked match", |screen| {
        let (_, y) = screen.find("hit two")?;
        let is_marked = screen.row(y.into()).contains('@')
            && screen.colour_of("hit")? != screen.colour_of("miss")?;
        (is_marked && screen.cursor()?.1 == usize::from(y)).then_some(())
    });
    editor.ui.keys("!");
    wait_text(&editor.home, &editor.path, "one hit\nmiss\né !hit two\n");
    editor.ui.keys("\x1bpoccur");
    editor.ui.wait_for("List the lines");
}

#[test]
fn switching_sessions_keeps_unsaved_text() {
    let home = Home::new();
    let (here, there) = (
        home.file("a.txt", b"here"),
        home.file("b.txt", b"elsewhere"),
    );
    home.ok(&["new", "other"]);
    home.ok(&["--session", "other", "open", text(&there)]);
    let mut ui = Pty::apex(&home, &[text(&here)]);
    ui.wait_for("here");
    ui.keys("unsaved \x1bsoth\r");
    ui.wait_for("elsewhere");
    // A new session lists the directory in which apex was started.
    ui.keys("\x1bsfresh\r");
    ui.wait_gone("elsewhere");
    ui.wait_for("a.txt");
    ui.keys("\x1b[19~Sessions main\r");
    ui.wait_for("unsaved here");
}

#[test]
fn a_tool_that_starts_while_a_file_opens_receives_commands() {
    // The tool host's snapshot only sometimes falls between a buffer's creation and its first text.
    for _ in 0..20 {
        let mut editor = start("overlay", "a.txt", "kept\n");
        editor.command("Info");
        editor.ui.wait_for("after");
    }
}
