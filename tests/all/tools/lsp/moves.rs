//! `RenameFile` updates imports, and works without `lsp` too.

use std::fs;

use apex_tests::harness::{Home, Peer, Pty};
use serde_json::{Value, json};

use super::scripted::{self, SOURCE, declare, edit, edits, on, received, uri};
use super::{Window, assert_contains, on_disk, path, wait_text, write};

const WILL: &str = "workspace/willRenameFiles";
const DID: &str = "workspace/didRenameFiles";

fn start() -> Home {
    start_with("")
}

fn start_with(config: &str) -> Home {
    let home = scripted::start(config);
    let filters = json!({"filters": [
        {"pattern": {"glob": "**/*.x", "matches": "file"}},
        {"pattern": {"glob": "**", "matches": "folder"}},
    ]});
    let operations = json!({"willRename": filters, "didRename": filters});
    declare(&home, json!({"workspace": {"fileOperations": operations}}));
    write(&home, "sub/c.x", SOURCE);
    write(&home, "notes", "");
    home.add_tool("tree");
    Peer::follow(&home).wait(|peer| peer.state().meta().tool_of("RenameFile").map(drop));
    home
}

fn import_edits(home: &Home, names: &[&str]) -> Value {
    let changes = names
        .iter()
        .map(|name| edits(home, name, &[edit(0, 4, 7, "moved")]));
    json!({"result": {"documentChanges": Vec::from_iter(changes)}})
}

#[test]
fn the_edits_follow_a_move_and_keep_unsaved_text() {
    let home = start();
    let window = Window::open(&home, "a.x");
    window.replace(14..14, "unsaved");
    scripted::assert_synchronized(&window);
    on(&home, WILL, &import_edits(&home, &["a.x", "b.x"]));

    window.fails("RenameFile b.x", "exists");
    assert_eq!(window.text(), "one two\nthree\nunsaved");
    assert!(!received(&home).contains(DID));

    let printed = window.exec("RenameFile new.x");
    assert_eq!(printed, "updated imports; choose `Putall`\n");
    let moved = Window::open(&home, "new.x");
    assert_eq!(moved.text(), "one moved\nthree\nunsaved");
    assert_eq!(Window::open(&home, "b.x").text(), "one moved\nthree\n");
    assert_eq!(on_disk(&moved.path), SOURCE);
    scripted::assert_synchronized(&moved);
    assert_contains(&received(&home), DID);

    on(&home, WILL, &import_edits(&home, &["sub/c.x"]));
    let count = received(&home).matches(WILL).count();
    assert_eq!(Window::open(&home, "notes").exec("RenameFile text"), "");
    assert_eq!(received(&home).matches(WILL).count(), count);

    home.ok(&["open", path(&home, "sub").to_str().unwrap()]);
    let listing = Peer::follow(&home).wait(|peer| {
        let mut buffers = peer.state().buffers();
        let (_, buffer) = buffers.find(|(_, it)| it.name().ends_with("/sub/"))?;
        buffer.views().find_map(|(view, _)| view.window())
    });
    let id = listing.raw().to_string();
    home.ok(&["window", "-w", &id, "exec", "RenameFile dir"]);
    assert_eq!(Window::open(&home, "dir/c.x").text(), "one moved\nthree\n");
}

#[test]
fn a_rename_in_the_tree_says_that_the_imports_are_unsaved() {
    let home = start();
    scripted::assert_synchronized(&Window::open(&home, "a.x"));
    on(&home, WILL, &import_edits(&home, &["b.x"]));
    let mut ui = Pty::apex(&home, &[path(&home, "a.x").to_str().unwrap()]);
    ui.wait_tag("a.x");

    ui.keys("\x1bB");
    ui.wait_for("notes");
    ui.keys("\x1b[19~RenameFile new.x\r");
    ui.wait_for("updated imports; choose “Save all”");
}

#[test]
fn a_rename_outwaits_a_slow_server_and_cancelling_changes_nothing() {
    let home = start_with("timeout-seconds = 2");
    scripted::assert_synchronized(&Window::open(&home, "a.x"));
    let mut script = import_edits(&home, &["b.x"]);
    script["wait"] = "gate".into();
    on(&home, WILL, &script);
    let mut ui = Pty::apex(&home, &[path(&home, "a.x").to_str().unwrap()]);
    ui.wait_tag("a.x");

    ui.keys("\x1b[19~RenameFile cancelled.x\r");
    ui.wait_for("Move without updating imports");
    ui.keys("\x1b");
    ui.wait_for("a.x was not moved");

    ui.keys("\x1b[19~RenameFile new.x\r");
    ui.wait_for("Move without updating imports");
    assert_eq!(on_disk(&path(&home, "a.x")), SOURCE);
    fs::write(home.path().join("gate"), "").unwrap();
    ui.wait_for("updated imports");
    let importer = Window::open(&home, "b.x");
    wait_text("one moved", || importer.text());
    assert_eq!(on_disk(&path(&home, "new.x")), SOURCE);
}

#[test]
fn a_script_moves_no_file_without_an_answer_from_the_server() {
    let home = start_with("timeout-seconds = 2");
    let window = Window::open(&home, "a.x");
    scripted::assert_synchronized(&window);

    for script in [json!({"silent": true}), json!({"exit": 1})] {
        on(&home, WILL, &script);
        window.fails("RenameFile new.x", "a.x was not moved");
        assert_eq!(on_disk(&window.path), SOURCE);
    }
}

#[test]
fn a_file_moves_if_its_imports_are_out_of_reach() {
    let home = start();
    let window = Window::open(&home, "a.x");
    scripted::assert_synchronized(&window);
    let rename = |name: &str| {
        let ended = window.run(&format!("RenameFile {name}"));
        assert_eq!(ended.code, Some(0), "{}", ended.stderr);
        assert_eq!(on_disk(&path(&home, name)), SOURCE);
        assert_eq!(Window::open(&home, name).text(), SOURCE);
        ended.stderr
    };
    let outside = json!({"changes": {uri(&home, "../outside.x"): [edit(0, 0, 0, "x")]}});
    on(&home, WILL, &json!({"result": outside}));
    assert_contains(&rename("1.x"), "imports were not updated");
    wait_text("outside the project", || window.exec("Lsp log"));

    on(&home, WILL, &import_edits(&home, &["b.x"]));
    home.ok(&["tool", "grant", "--needed", "tree"]);
    Peer::follow(&home).wait(|peer| peer.state().meta().tool_of("RenameFile").map(drop));
    assert_eq!(rename("2.x"), "");
    assert_eq!(Window::open(&home, "b.x").text(), SOURCE);
}

#[test]
fn a_rename_says_when_no_server_can_update_the_imports() {
    let home = start();
    write(&home, "a.zig", "");
    let window = Window::open(&home, "a.zig");
    assert_contains(
        &window.run("RenameFile b.zig").stderr,
        "imports were not updated: no language server is running",
    );
    scripted::assert_synchronized(&Window::open(&home, "a.x"));
    assert_contains(
        &window.run("RenameFile c.zig").stderr,
        "no running server supports that",
    );
    assert_eq!(
        Window::open(&home, "notes").run("RenameFile text").stderr,
        ""
    );
}
