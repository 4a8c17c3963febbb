//! Replacing in the project, with `GrepReplace` and in `+Grep`.

use std::path::PathBuf;

use apex_tests::harness::home::text;
use apex_tests::harness::{Editor, Home, Peer};

use crate::tools::workspace::Workspace;

pub(super) fn wait_texts(home: &Home, paths: &[PathBuf], texts: &[&str]) {
    let mut peer = Peer::follow(home);
    for (path, text) in paths.iter().zip(texts) {
        peer.wait(|peer| (peer.buffer(path)?.1.text().to_string() == *text).then_some(()));
    }
}

#[test]
fn the_chosen_changes_are_one_undo_step_however_fast_the_keys_come() {
    let long = "word ".repeat(300);
    let old = [
        "cart(1) cart(2)\n",
        "\u{feff}cart(é)\r\ncart(4)",
        &format!("{long}cart(5)\n"),
    ];
    let new = [
        "cart(1) 2\n;\n",
        "\u{feff}é\r\n;\r\n4\r\n;",
        &format!("{long}5\n;\n"),
    ];
    let home = Home::new();
    let paths = [0, 1, 2].map(|it| home.file(&format!("cart{it}"), old[it].as_bytes()));
    let mut editor = Editor::open(home, "find", &paths[0]);
    for is_slow in [false, true] {
        if is_slow {
            editor.take_over_slowly();
        }
        editor
            .ui
            .keys("\x1bpreplace in the project\rcart\\((.)\\) is:regex\r\\1\\n;\r a");
        wait_texts(&editor.home, &paths, &new);
        editor.ui.keys("\x1a");
        wait_texts(&editor.home, &paths, &old);
    }
}

#[test]
fn the_comparison_follows_the_row_and_a_changed_line_is_skipped() {
    let home = Home::new();
    let paths = [
        home.file("a", b"first old old\n"),
        home.file("b", b"second old\n"),
    ];
    let mut editor = Editor::open(home, "find", &paths[0]);
    editor.command("GrepReplace old is:regex");
    editor.ui.keys("\\1\r");
    editor.ui.wait_for("no such group");
    editor.ui.keys("new\r");
    editor.ui.wait_for("first new");
    editor.ui.keys("\x1b.");
    editor.ui.wait_for("second new");
    editor.home.file("b", b"changed old\n");
    editor.ui.keys("a");
    editor.ui.wait_for("b:1: skipped");
    wait_texts(&editor.home, &paths, &["first new new\n"]);
}

#[test]
fn replacing_by_keyboard_leaves_the_labels_alone() {
    for (preset, keys) in [
        ("standard", "\x12cart\rorder\ra"),
        ("vim", ":%s/cart/order/\r"),
    ] {
        let home = Home::new();
        let paths = [home.file("cart.py", b"cart = 1\n")];
        let mut editor = Editor::open(home, "find", &paths[0]);
        editor.home.ok(&["set", "keys", preset]);
        editor.command("GrepEdit cart");
        editor.ui.wait_for("results  Apply");
        editor.ui.keys(keys);
        editor.ui.wait_for("cart.py:1: order = 1");
        editor.command("Apply");
        wait_texts(&editor.home, &paths, &["order = 1\n"]);
    }
}

#[test]
fn closing_the_results_asks_only_about_edits_that_were_not_applied() {
    let home = Home::new();
    let path = home.file("a", b"old\n");
    let mut editor = Editor::open(home, "find", &path);
    editor.command("GrepEdit old");
    editor.ui.wait_for("results  Apply");
    editor.ui.keys("\x1b[Fer\x1bd");
    editor.ui.wait_for("not applied");
    editor.ui.keys("\x1b[27u");
    editor.command("Apply");
    editor.ui.wait_for("Changed 1 line");
    editor.ui.keys("\x1bd");
    editor.ui.wait_gone("a:1: older");
    editor.ui.wait_for("1 older");
}

#[test]
fn edit_changes_no_label_but_can_repeat_one_or_delete_its_row() {
    let mut ws = Workspace::new("find", false);
    ws.write("cart:a", "cart 1\ncart 2\ncart 3\n");
    ws.ok("GrepEdit cart");
    ws.switch("+Grep");
    ws.ok("Edit ,s/cart|1/x/g");
    ws.ok("Edit ,s/:2: x/:2: y/");
    ws.ok("Edit ,x/.*3\\n/d");
    ws.ok("Apply");
    assert_eq!(ws.text("cart:a"), "x x\ny 2\ncart 3\n");
}

#[test]
fn anchors_plain_text_and_odd_line_breaks_are_replaced_in_place() {
    let home = Home::new();
    let start = home.file("start", b"");
    let mut editor = Editor::open(home, "find", &start);
    for (name, old, pattern, replacement, new) in [
        ("a", "k1\r\nk2", r"k(\d)$ is:regex", r"\10", "10\r\n20"),
        (
            "b",
            "\r\u{2028}\x0c\nD:\\x\n",
            r"D:\",
            r"G:\",
            "\r\u{2028}\x0c\nG:\\x\n",
        ),
        ("c", "🙂 * -public\n", "* -public", "", "🙂 \n"),
        ("d", "zz z\n", "z", "zz", "zzzz zz\n"),
    ] {
        let paths = [editor.home.file(name, old.as_bytes())];
        editor.command(&format!("GrepReplace {pattern}"));
        editor.ui.keys(&format!("{replacement}\ra"));
        wait_texts(&editor.home, &paths, &[new]);
    }
    editor.command("GrepReplace (z+) is:regex");
    editor.ui.keys("<$1>\r");
    editor.ui.wait_for("<zzzz> <zz>");
    editor.ui.keys("q");
    editor.command(r"GrepReplace z\n is:regex");
    editor.ui.keys("\r");
    editor.ui.wait_for("invalid pattern");
}

#[test]
fn filters_choose_the_files_and_words_and_keep_the_case() {
    let home = Home::new();
    let old = "cart Cart CART carts\n";
    let paths = ["a.py", "b.py", "c.md"].map(|name| home.file(name, old.as_bytes()));
    let mut editor = Editor::open(home, "find", &paths[0]);
    for path in &paths[1..] {
        editor.home.ok(&["open", text(path)]);
    }
    editor
        .ui
        .keys("\x0bRcart in:*.py not:b.py is:word case:keep");
    editor.ui.wait_for("not:b.py");
    editor.ui.keys("\rbag\ra");
    wait_texts(&editor.home, &paths, &["bag Bag BAG carts\n", old, old]);
}

#[test]
fn matches_that_a_filter_leaves_out_do_not_count_towards_the_limit() {
    let home = Home::new();
    let crowd = "cart\n".repeat(110_000);
    let open = home.file("a.log", crowd.as_bytes());
    let wanted = [home.file("b.py", b"cart\n")];
    let mut editor = Editor::open(home, "find", &open);

    editor.ui.keys("unsaved \x0b/cart in:[");
    editor.ui.wait_for("[ is not a valid glob");
    editor.ui.keys("b].py");
    editor.ui.wait_for("1/1 ");
    assert!(!editor.ui.text().contains("too many results"));

    editor.ui.keys("\x1b[27u\x0bRcart not:*.log\rbag\ra");
    wait_texts(&editor.home, &wanted, &["bag\n"]);
    assert!(!editor.home.ok(&["cat", "a.log"]).contains("bag"));
}

#[test]
fn a_replacement_is_taken_back_from_the_timeline_after_it_was_saved() {
    let home = Home::new();
    let paths = ["a", "b"].map(|name| home.file(name, b"old\n\nend\n"));
    let mut editor = Editor::open(home, "find", &paths[0]);
    editor.command("GrepReplace old");
    editor.ui.keys("new\ra");
    wait_texts(&editor.home, &paths, &["new\n\nend\n"; 2]);
    let patience = apex_tests::harness::home::Patience::new();
    let newest = || editor.home.json(&["history", "timeline", "--json"])[0].take();
    while newest()["summary"] != "replace 2 lines" {
        patience.check(|| newest().to_string());
    }
    let id = newest()["id"].to_string();
    for command in ["Edit $a/more/", "Putall"] {
        assert_eq!(editor.window(&["exec", command]).code, Some(0));
    }
    editor.home.ok(&["history", "undo", &id]);
    let texts = paths.map(|path| std::fs::read_to_string(path).unwrap());
    assert_eq!(texts, ["old\n\nend\nmore", "old\n\nend\n"]);
}
