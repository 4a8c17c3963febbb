//! The `syntax` tool.

mod languages;

use apex_core::model::records;
use apex_core::text::Span;
use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::{Editor, Home, Peer};
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};

use super::state;
use crate::e2e::TO_END;

const TO_START: &str = "\x1b[1;5H";
const SOURCE: &str = "struct Point;\n// é😀 remark\nfn area() { scale(width, \"inch\"); }\n";

fn open(name: &str, source: &str) -> Editor {
    let home = Home::new();
    let path = home.file(name, source.as_bytes());
    Editor::open(home, "syntax", &path)
}

#[track_caller]
pub(super) fn wait_colours(editor: &Editor, words: [&str; 2], are_equal: bool) {
    let what = format!("equal colours for {words:?}: {are_equal}");
    editor.ui.wait(&what, |screen| {
        let [first, second] = words.map(|word| screen.colour_of(word));
        ((first? == second?) == are_equal).then_some(())
    });
}

/// Waits until the UI knows that the tool colours previews and popups.
pub(super) fn wait_highlighter(editor: &mut Editor) {
    let record = records::HIGHLIGHTER.at("syntax");
    Peer::follow(&editor.home).wait(|peer| record.get(peer.state().meta()).map(drop));
    editor.sync();
}

#[test]
fn a_preview_has_colours_after_every_disruption() {
    // The preview starts inside the string. The window does not show its end.
    let source = format!("'''{}quoted\n'''\ndef area():\n  plain\n", "\n".repeat(99));
    let check = |editor: &mut Editor, _| {
        // After a crash, the session still has the commands of the previous instance.
        editor.home.wait_tool("syntax", |it| state(it) == "running");
        editor.ui.keys("\x1bu");
        wait_colours(editor, ["quoted", "plain"], false);
        wait_colours(editor, ["quoted", "'''"], true);
        editor.ui.keys("\x1b");
        editor.ui.wait_gone("quoted");
    };
    let mut editor = open("a.py", &source);
    editor.through_disruptions(check);
    editor.take_over_slowly();
    check(&mut editor, 0);
}

#[test]
fn the_whole_file_folds_after_every_disruption_and_after_edits() {
    let filler = "const A: u8 = 1;\n".repeat(2000);
    let source = format!("fn near() {{\n  inner();\n}}\n{filler}fn far() {{\n  deep();\n}}\n");
    let check = |editor: &mut Editor, _| {
        editor.ui.keys(TO_START);
        editor.ui.wait_for("▾     1 fn near");
        editor.ui.keys(&format!("\x1bhfa{TO_END}"));
        editor.ui.wait_for("▸  2004 fn far");
        editor.ui.wait_gone("deep");
        editor.ui.keys("\x1bhfu");
        editor.ui.wait_for("deep");
    };
    let mut editor = open("a.rs", &source);
    editor.through_disruptions(check);
    editor.take_over_slowly();
    check(&mut editor, 0);
    editor
        .ui
        .keys(&format!("{TO_START}\x1b[200~// one\n// two\n\x1b[201~"));
    editor.ui.wait_for("▾     3 fn near");
    editor.ui.point_at("3 fn near");
    editor.ui.wait_for("▾     1 // one");
    editor.ui.keys(TO_END);
    editor.ui.wait_for("▾  2006 fn far");
}

#[test]
fn colours_selection_and_outline_survive_every_disruption() {
    open("a.rs", SOURCE).through_disruptions(|editor, _| {
        wait_colours(editor, ["struct", "remark"], false);
        editor.ui.keys(&format!("{TO_START}//"));
        wait_colours(editor, ["struct", "remark"], true);
        editor.ui.keys("\x7f\x7f");
        wait_colours(editor, ["struct", "remark"], false);
        editor.ui.keys("\x1buarea\r");
        editor.wait_selection(Span::at(30));
        editor.ui.keys("\x1bv\x1bv");
        editor.wait_selection(Span::new(27, 62));
        editor.ui.keys("\x1bV");
        editor.wait_selection(Span::new(30, 34));
    });
}

#[test]
fn the_outline_names_classes_and_the_definition_around_the_cursor() {
    let source = "class Shop:\n    def open(self):\n        pass\ndef close():\n    pass\n";
    let mut editor = open("a.py", source);
    editor.ui.keys("\x1b[B\x1b[B\x1bu");
    editor.ui.wait_for("the cursor is in Shop.open");
    editor.ui.wait_for("4: def close");
}

#[test]
fn colours_follow_scrolling_and_the_language() {
    let mut editor = open("a.rs", &("const A: u8 = 1;\n".repeat(20_000) + SOURCE));
    editor.ui.keys(TO_END);
    wait_colours(&editor, ["struct", "remark"], false);
    editor.command("Syntax text");
    wait_colours(&editor, ["struct", "remark"], true);
    editor.command("Syntax auto");
    wait_colours(&editor, ["struct", "remark"], false);
    let unknown = editor.window(&["exec", "Syntax nonsense"]);
    assert!(unknown.stderr.contains("unknown language"), "{unknown:?}");
}

#[test]
fn a_language_without_a_grammar_has_an_outline() {
    let mut editor = open("a.rb", "class Shop\n  def open\n    run\n  end\nend\n");
    editor.ui.keys("\x1b[B\x1b[B\x1bu");
    editor.ui.wait_for("the cursor is in Shop.open");

    let path = text(&editor.path);
    let printed = editor.window(&["exec", "Structure"]).text();
    assert_eq!(printed, format!("{path}:1:7: Shop\n{path}:2:7: open\n"));
}

#[test]
fn a_file_that_is_too_long_for_its_grammar_has_colours_and_an_outline() {
    let editor = open("a.rs", &SOURCE.repeat(32_000));
    Peer::follow(&editor.home).wait_buffer(&editor.path, |buffer| buffer.saved().is_some());
    let refused = editor.window(&["exec", "Expand"]);
    assert!(refused.stderr.contains("2000000 characters"), "{refused:?}");
    wait_colours(&editor, ["struct", "remark"], false);

    // How far the outline gets depends on the machine.
    let listed = editor.window(&["exec", "Structure"]);
    assert!(listed.text().contains(": area\n"), "{}", listed.stderr);
}

#[test]
fn a_script_gets_the_start_of_an_outline_that_is_too_long_and_where_it_ends() {
    // Every line of the output repeats the path.
    let long_name = "n".repeat(200);
    let home = Home::new();
    std::fs::create_dir(home.files().join(&long_name)).unwrap();
    let source = "# Title\n".repeat(10_000);
    let path = home.file(&format!("{long_name}/a.md"), source.as_bytes());
    let editor = Editor::open(home, "syntax", &path);
    Peer::follow(&editor.home).wait_buffer(&editor.path, |buffer| buffer.saved().is_some());

    let listed = editor.window(&["exec", "Structure"]);
    let printed = listed.text();
    let count = printed.lines().count();
    assert!(count > 5_000, "{count}: {}", listed.stderr);
    assert!(printed.ends_with(&format!(":{count}:3: Title\n")));
    let ending = format!("the outline ends at line {count},");
    assert!(listed.stderr.contains(&ending), "{}", listed.stderr);
    assert_eq!(listed.code, Some(1));
}

#[test]
fn after_random_edits_the_styles_equal_those_of_a_fresh_parse() {
    let mut editor = open("a.rs", &SOURCE.repeat(8));
    wait_colours(&editor, ["struct", "remark"], false);
    let mut peer = Peer::follow(&editor.home);
    let mut random = StdRng::seed_from_u64(1);
    let pieces = ["", "x", "😀", "\n", "\"", "{", "}", "//", " if "];
    let edited = editor.path.clone();
    peer.wait_buffer(&edited, |_| true);
    for _ in 0..60 {
        let len = peer.buffer(&edited).unwrap().1.text().len();
        let start = random.random_range(0..len - 2);
        let at = Span::new(start, start + random.random_range(0..3));
        peer.edit(&edited, at, pieces[random.random_range(0..pieces.len())])
            .unwrap();
    }
    let styles = |editor: &Editor| {
        editor.window(&["select", ","]);
        editor.window(&["exec", "Styles"]).text()
    };
    let result = editor.window(&["read"]).stdout;
    assert_ne!(result, SOURCE.repeat(8).as_bytes());
    editor.path = editor.home.file("fresh.rs", &result);
    editor.home.ok(&["open", text(&editor.path)]);
    let expected = styles(&editor);
    assert!(expected.contains(" keyword "), "{expected}");
    editor.path = edited;
    let patience = Patience::new();
    while styles(&editor) != expected {
        patience.check(|| format!("{}\ninstead of\n{expected}", styles(&editor)));
    }
}

#[test]
fn only_the_bundled_copy_is_granted_by_default_and_revoking_it_lasts() {
    let home = Home::new();
    home.install("syntax");
    home.ok(&["new", "main"]);
    home.wait_tool("syntax", |tool| state(tool) == "running");
    home.ok(&["tool", "revoke", "syntax"]);
    home.ok(&["daemon", "stop"]);
    home.ok(&["daemon", "start"]);
    home.wait_tool("syntax", |tool| state(tool) == "denied");

    let home = Home::new();
    home.install("syntax");
    let other = apex_tests::harness::home::built("tidy", "wasm");
    std::fs::write(home.plugins().join("syntax.wasm"), other).unwrap();
    home.ok(&["new", "main"]);
    home.wait_tool("syntax", |tool| state(tool) == "waiting");
}

#[test]
fn an_edit_that_nests_too_deeply_does_not_crash_the_tool() {
    let editor = open("a.md", "# title\n\nprose\n");
    wait_colours(&editor, ["title", "prose"], false);
    let mut peer = Peer::follow(&editor.home);
    peer.wait_buffer(&editor.path, |_| true);
    peer.edit(&editor.path, Span::at(15), &">".repeat(400))
        .unwrap();
    wait_colours(&editor, ["title", "prose"], true);
    let refused = editor.window(&["exec", "Structure"]);
    assert!(refused.stderr.contains("too deeply"), "{refused:?}");
    assert_eq!(editor.home.tool("syntax").unwrap()["restarts"], 0);
}
