//! The bundled tool `find`.

mod panel;
mod patterns;
mod project;
mod random;
mod replace;
mod ripgrep;

use std::fs;

use apex_tests::harness::home::text;
use apex_tests::harness::{Editor, Ended, Home, Peer};

use super::workspace::Workspace;
use crate::e2e::wait_end;

#[test]
fn the_pickers_open_files_and_matches_through_every_disruption() {
    let home = Home::new();
    let path = home.file("start.txt", b"start\n");
    Editor::open(home, "find", &path).through_disruptions(|editor, round| {
        let named = editor.home.file(&format!("picked-{round}.txt"), b"");
        let matching = editor.home.file(
            &format!("m{round}"),
            format!("first\né needle{round}(\n").as_bytes(),
        );
        let mut peer = Peer::follow(&editor.home);
        editor.ui.keys(&format!("\x10pckd{round}\r"));
        editor.ui.wait_tag(&format!("picked-{round}.txt"));
        editor.ui.keys("typed");
        wait_end(&mut peer, &named, "typed");
        editor.ui.keys(&format!("\x1b/needle{round}("));
        editor.ui.wait_for(&format!("m{round}:2: é needle"));
        editor.ui.keys("\r");
        editor.ui.wait_tag(&format!("m{round}"));
        editor.ui.keys("X");
        wait_end(&mut peer, &matching, &format!("é Xneedle{round}(\n"));
    });
}

#[test]
fn a_search_covers_the_project_in_the_top_row_while_a_library_is_in_front() {
    let (home, library) = (Home::new(), Home::new());
    for root in [&home, &library] {
        fs::create_dir_all(root.files().join(".git")).unwrap();
    }
    let path = home.file("cart.txt", b"needle MINE\n");
    let source = library.file("source.txt", b"DEFINITION\n");
    library.file("more.txt", b"needle THEIRS\n");
    let mut editor = Editor::open(home, "find", &path);
    editor.command(&format!("New {}", source.display()));
    editor.ui.wait_for("DEFINITION");

    editor.ui.keys("\x1b/needle");
    editor.ui.wait_for("cart.txt:1: needle MINE");
    assert!(!editor.ui.text().contains("THEIRS"));
}

#[test]
fn keys_typed_ahead_of_the_results_do_not_reach_the_file() {
    let home = Home::new();
    let path = home.file("a", b"old\n");
    let mut editor = Editor::open(home, "find", &path);
    editor.ui.keys("\x1b/old\x05ahead");
    editor.ui.wait_for("aheada:1: old");
    assert_eq!(editor.home.ok(&["cat", "a"]), "old\n");
}

#[test]
fn results_are_edited_applied_and_undone_by_keyboard() {
    let home = Home::new();
    let paths = ["a", "b"].map(|name| home.file(name, b"old\n"));
    let mut editor = Editor::open(home, "find", &paths[0]);
    let mut peer = Peer::follow(&editor.home);
    editor.ui.keys("\x1b/old\x05");
    editor.ui.wait_for("results  Apply");
    editor.command("Edit ,s/old/new/g");
    editor.command("Apply");
    editor.ui.wait_for("Changed 2 lines in 2 files");
    paths
        .iter()
        .for_each(|path| wait_end(&mut peer, path, "new\n"));
    // `Apply` may still be finishing. Alone, Ctrl-Q would cancel a long wait for it.
    editor.ui.keys("\x1b[B\x11");
    editor.ui.wait_for("Quit again");
    editor.ui.keys("\x1b[27u\x1a");
    paths
        .iter()
        .for_each(|path| wait_end(&mut peer, path, "old\n"));
}

#[test]
fn a_search_covers_unsaved_text_and_skips_what_is_ignored_binary_or_private() {
    let mut ws = Workspace::new("find", false);
    ws.write(".gitignore", "\u{feff}/target\r\n*.log\r\n");
    for name in ["target/x", "d/x.log", "d/.hidden", "key"] {
        ws.write(name, "One\r\n");
    }
    ws.write("binary", "\0one\n");
    std::os::unix::fs::symlink(ws.path(".git/config"), ws.path("link")).unwrap();
    ws.home.ok(&["open", "--private", text(&ws.path("key"))]);
    ws.ok("Edit 0a/zero\\n/");
    ws.open("new");
    ws.ok("Edit a/none/");
    assert_eq!(
        ws.ok("Grep one$"),
        "a.txt:2:one\nd/.hidden:1:One\nnew:1:none\n"
    );
    assert_eq!(ws.ok("Grep One"), "d/.hidden:1:One\n");
    assert!(ws.fails("Grep secret").contains("no match"));
    let listing = ws.ok("Files");
    let mut names: Vec<_> = listing.lines().collect();
    names.sort_unstable();
    assert_eq!(names, [".gitignore", "a.txt", "binary", "d/.hidden", "key"]);
}

#[test]
fn apply_keeps_file_formats_and_reports_the_lines_that_it_skips() {
    let mut ws = Workspace::new("find", false);
    let utf16 =
        |text: &str| -> Vec<u8> { text.encode_utf16().flat_map(u16::to_le_bytes).collect() };
    ws.write("b:1: c", "\u{feff}one 🙂\r\n  one: x\r\none");
    ws.write("wide", utf16("\u{feff}one\r\n"));
    ws.write("latin", b"one \xe9\n");
    ws.write("long", "one".repeat(400));
    ws.write("gone", "one\n");
    ws.ok("GrepEdit one");
    ws.ok("Edit 0a/typed /");
    fs::remove_file(ws.path("gone")).unwrap();
    ws.switch("+Grep");
    ws.ok("Edit ,s/ one/ two/g");
    ws.ok("GrepEdit typed");
    assert!(ws.text("+Grep2").ends_with("a.txt:1: typed one\n"));
    ws.ok("Edit $a/stray/");
    assert!(ws.fails("Apply").contains("nothing was changed: line 10"));
    ws.ok("Undo");
    let report = ws.fails("Apply");
    for name in ["a.txt", "gone", "latin", "long"] {
        assert!(report.contains(&format!("{name}:1: skipped")), "{report}");
    }
    ws.ok("Undo");
    assert_eq!(ws.text("wide"), "\u{feff}one\r\n");
    assert_eq!(ws.fails("Apply"), report);
    ws.ok("Putall");
    assert_eq!(ws.on_disk("b:1: c"), "\u{feff}two 🙂\r\n  two: x\r\ntwo");
    assert_eq!(fs::read(ws.path("wide")).unwrap(), utf16("\u{feff}two\r\n"));
    assert_eq!(ws.on_disk("a.txt"), "typed one\n");
    assert_eq!(ws.on_disk("long"), "one".repeat(400));
}

#[test]
fn apply_mentions_every_match_that_it_leaves() {
    let mut ws = Workspace::new("find", false);
    ws.write("long", "word ".repeat(250) + "one\n");
    ws.write("moved", "two\none\n");
    ws.write("tail", format!("one\n{}\0\none\n", "\n".repeat(200_000)));
    assert!(ws.fails("GrepEdit one").contains("tail: the rest"));
    ws.write("moved", "new\ntwo\none\n");
    ws.switch("+Grep");
    ws.ok("Edit ,x/: .*/ s/one/two/g");
    let report = ws.fails("Apply");
    for part in ["long:1: skipped", "moved:2: skipped", "tail: the rest"] {
        assert!(report.contains(part), "{report}");
    }
    assert!(
        ws.text("+Grep")
            .starts_with("# Changed 2 lines in 2 files and skipped 2;")
    );
    ws.write("many", "three\n".repeat(10_001));
    ws.fails("GrepEdit three");
    ws.switch("+Grep2");
    assert!(ws.fails("Apply").contains("too many results"));
}

#[test]
fn an_incomplete_search_for_a_name_fails_a_script() {
    let ws = Workspace::new("find", false);
    assert_eq!(ws.ok("GrepUses"), "a.txt:1:one\n");

    ws.write("tail", format!("one\n{}\0\none\n", "\n".repeat(200_000)));
    let output = ws.fails("GrepUses");
    assert!(output.starts_with("a.txt:1:one\ntail:1:one\n"), "{output}");
    assert!(output.contains("tail: the rest"), "{output}");

    ws.write(".ignore", "#".repeat(2 << 20));
    let output = ws.fails("GrepDefinition");
    assert!(output.contains("an incomplete search found no"), "{output}");
}

#[test]
fn an_invalid_pattern_is_searched_literally_with_a_notice() {
    const NOTICE: &str = "searched literally, as plain text (invalid pattern: unclosed group)";
    let mut ws = Workspace::new("find", true);
    ws.write("b.txt", "main()\n");
    let ended = Ended::new(ws.command("Grep main(").output().unwrap());
    assert_eq!((ended.code, &*ended.text()), (Some(0), "b.txt:1:main()\n"));
    assert_eq!(ended.stderr, format!("apex: find: {NOTICE}\n"));
    assert!(ws.fails("Grep other(").contains(NOTICE));
    let ui = ws.ui.as_mut().unwrap();
    ui.keys("\x1b/main(");
    ui.wait_for(NOTICE);
    ui.keys("\x05");
    ws.switch("+Grep");
    assert!(ws.text("+Grep").contains(NOTICE));
}

#[test]
fn a_declared_command_that_is_not_offered_yet_does_not_reach_the_shell() {
    let ws = Workspace::with_tool(false, "Apply", |home| {
        home.install("find");
        let path = home.plugins().join("find.toml");
        let manifest = fs::read_to_string(&path).unwrap();

        fs::write(
            path,
            manifest.replace("[commands]", "[commands]\nLate = {}\ntrue = {}"),
        )
        .unwrap();
        home.ok(&["tool", "grant", "find"]);
    });
    assert!(ws.fails("Late").contains("not run: find is not ready"));
    ws.ok("true");
}
