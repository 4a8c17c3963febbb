//! Staging and discarding parts of files, in their windows and in the panel's comparison.

use apex_tests::harness::history::History;
use apex_tests::harness::pty::{Button, Pty};
use apex_tests::harness::{Editor, Peer};

use super::conflicts::click;
use super::keyboard::menu;
use super::staging::{open, refuse, run};
use super::workflow::{answer, choose, sh, start, wait_output};
use super::{open_trusted, wait_sign};
use crate::e2e::TO_END;

pub(super) const DOWN: &str = "\x1b[B";
const SELECT_LINE: &str = "\x1b[1;2B";
/// Lists the keys of a comparison, so that the next letter is one of them.
pub(super) const KEYS: &str = "\x0b.";
pub(super) const OTHER_SIDE: &str = "\x1bo";

/// Returns all versions of a file that the history has, one after another.
fn history(editor: &Editor, name: &str) -> String {
    History::connect(&editor.home).texts(name).concat()
}

#[test]
fn selected_lines_move_alone_and_keep_their_endings() {
    let new = "top\r\ndebug\r\nf(2)\r\nlast";
    let editor = open_trusted("a", "top\r\nf(1)", new);
    for (address, command, expected) in [
        ("3", "StageHunk", "top\r\nf(2)\r\n"),
        ("0/bug/", "StageHunk", "top\r\ndebug\r\nf(2)\r\n"),
        ("4", "StageHunk", new),
        ("3", "UnstageHunk", "top\r\ndebug\r\nf(1)\r\nlast"),
        ("2", "UnstageHunk", "top\r\nf(1)\r\nlast"),
    ] {
        run(&editor, address, command);
        assert_eq!(editor.home.git_output(&["show", ":a"]), expected);
    }
    run(&editor, "2", "RevertHunk");
    assert_eq!(editor.window(&["read"]).text(), "top\r\nf(2)\r\nlast");
}

#[test]
fn staged_lines_have_their_own_mark_until_they_are_committed() {
    let editor = start(&["echo second >>a; git add a; sed -i 1ifirst a"]);
    wait_sign(&editor, "first", Some('+'));
    let (_, y) = editor.ui.wait_for("second");
    assert_eq!(editor.ui.wait_for("┃").1, y);
    sh(&editor.home, "git commit -m more");
    editor.ui.wait_gone("┃");
}

#[test]
fn files_that_the_status_hides_or_ignores_can_be_staged() {
    let mut editor = start(&["mkdir d e; echo 1 | tee d/x e/y; git add e; echo e/ >.gitignore"]);
    assert!(run(&editor, "0", "Status").ends_with("? d/x\n"));
    for (setting, end) in [("normal", "? d/\n"), ("no", "A e/y\n")] {
        editor
            .home
            .git(&["config", "status.showUntrackedFiles", setting]);
        assert!(run(&editor, "0", "Status").ends_with(end));
    }
    for name in ["d/x", "e/y"] {
        editor.home.file(name, b"2\n");
        open(&mut editor, name);
        run(&editor, "0", "Stage");
        assert_eq!(sh(&editor.home, &format!("git show :{name}")), "2");
    }
}

#[test]
fn the_comparison_moves_lines_of_either_side_byte_for_byte() {
    let mut editor = start(&[
        r"printf 'caf\351\r\nx\r\ny\r\nmid\r\nend' >a; git commit -am old
        printf 'caf\351\r\nmid\r\none\r\ntw\366\r\nend' >a",
    ]);
    let wait = |editor: &Editor, source: &str, expected| {
        wait_output(
            editor,
            &format!(r"{source} | tr '\351\366\r\n' 'EO, '"),
            expected,
        );
    };
    menu(&mut editor, "g");
    editor
        .ui
        .keys(&format!("d{KEYS}n{DOWN}{SELECT_LINE}{KEYS}s"));
    wait(&editor, "git show :a", "cafE, x, y, mid, twO, end");
    editor.ui.keys(&format!("{KEYS}x"));
    choose(&mut editor, "Discard this change", 1);
    wait(&editor, "cat a", "cafE, mid, twO, end");
    assert!(history(&editor, "a").contains("one\r\n"));
    editor.ui.wait_gone("one");
    editor
        .ui
        .keys(&format!("{OTHER_SIDE}{KEYS}n{SELECT_LINE}{KEYS}s"));
    wait(&editor, "git show :a", "cafE, y, mid, twO, end");
}

#[test]
fn the_working_side_is_edited_and_its_hunks_have_buttons() {
    let mut editor = start(&[
        r"git config core.autocrlf true; printf 'one\r\nsame\r\n' >b; git add b; git commit -m b
        printf 'ONE\r\nsame\r\n' >b; echo other >c",
    ]);
    menu(&mut editor, "g");
    answer(
        &mut editor,
        "[Stage] [Discard]",
        &format!("d{TO_END}typed\r"),
    );
    let second_hunk = |editor: &Editor, label| {
        editor.ui.wait("the new hunk's buttons", |screen| {
            screen.find_from(label, screen.find("same")?.1)
        })
    };

    // Discarding unsaved text is an edit, which Undo takes back.
    let cell = second_hunk(&editor, "[Discard]");
    editor.ui.click(Button::B1, cell);
    editor.ui.wait_gone("typed");
    editor.ui.keys("\x1a");
    let cell = second_hunk(&editor, "[Stage]");
    editor.ui.click(Button::B1, cell);
    wait_output(&editor, "git show :b", "one\nsame\ntyped");
    assert_eq!(sh(&editor.home, "cat b"), "ONE\r\nsame");

    // The panel would stage another text than the one beside it.
    editor.ui.keys(&format!("{KEYS}qs"));
    editor.ui.wait_for("b has unsaved changes");
    editor.home.ok(&["put", "b"]);
    click(&mut editor, "[Stage]");
    wait_output(&editor, "git show :b", "ONE\nsame\ntyped");
}

#[test]
fn a_new_file_is_staged_and_unstaged_line_by_line() {
    let mut editor = start(&["seq 3 >'b *'; chmod +x b*"]);
    menu(&mut editor, "g");
    editor.ui.keys(&format!("d{DOWN}{SELECT_LINE}{KEYS}s"));
    wait_output(&editor, "git cat-file blob ':b *'", "2");
    editor
        .ui
        .keys(&format!("{KEYS}s{KEYS}s{SELECT_LINE}{KEYS}u"));
    wait_output(
        &editor,
        "git cat-file blob ':b *'; git ls-files -s b* | cut -c-6",
        "2\n3\n100755",
    );
}

#[test]
fn the_comparison_follows_the_row_and_the_file_in_each_ui() {
    let mut editor = start(&["echo alpha >>a; echo beta >b"]);
    menu(&mut editor, "g");
    editor.ui.keys(&format!("{DOWN}{DOWN}"));
    editor.ui.wait_for("beta");
    editor.home.file("b", b"gamma\n");
    editor.ui.wait_for("gamma");
    editor.ui.keys("d");
    let mut second = Pty::apex(&editor.home, &["a"]);
    second.wait_for("alpha");
    second.keys("\x1bMg");
    second.wait_for("working copy");
    editor.ui.keys(&format!("{KEYS}s"));
    wait_output(&editor, "git diff --cached --name-only", "b");
}

#[test]
fn two_uis_that_ask_for_the_comparison_at_once_both_go_on() {
    let mut editor = start(&["echo alpha >>a; echo beta >b"]);
    menu(&mut editor, "g");
    editor.ui.wait_for("working copy");
    let mut second = Pty::apex(&editor.home, &["a"]);
    second.wait_for("alpha");
    second.keys("\x1bMg");
    second.wait_for("working copy");
    let mut uis = [&mut editor.ui, &mut second];
    for round in 0..10 {
        // The command line opens only once the command has finished.
        for ui in &mut uis {
            ui.keys(&format!("d\x1b[19~round{round}"));
        }
        for ui in &mut uis {
            ui.wait_for(&format!("round{round}"));
            ui.keys(&format!("\x1b[19~{KEYS}q\x1b[19~back{round}"));
            ui.wait_for(&format!("back{round}"));
            ui.keys("\x1b[19~");
        }
    }
}

#[test]
fn discarding_asks_and_keeps_the_text_in_the_history() {
    let mut editor = start(&["echo 1 | tee b c; git add .; git commit -m more; rm c
        echo precious >b; echo announced >i; git add -N i; mkdir d; echo new | tee 'd/*' d/ignored
        echo ignored >.git/exclude; git config core.excludesFile .git/exclude
        git config status.showUntrackedFiles normal"]);
    menu(&mut editor, "g");
    editor.ui.keys("x");
    editor.ui.wait_for("Discard the changes to b?");
    editor.home.file("b", b"meanwhile\n");
    editor.ui.choose(1);
    editor.ui.wait_for("the file changed meanwhile");
    // Keys are typed ahead of the failed command until the UI has heard of its end. The first of
    // these runs in the tool and the second in the UI, each after that.
    let errors = editor.home.files().join("+Errors");
    Peer::follow(&editor.home).wait_buffer(&errors, |buffer| !buffer.text().is_empty());
    for command in ["Status", "ID"] {
        assert_eq!(editor.window(&["exec", command]).code, Some(0));
    }
    editor.ui.keys("\x1b[Ax");
    choose(&mut editor, "2 files, and delete i?", 1);
    editor.ui.wait_for("Untracked directory");
    editor.ui.wait_gone("Changed");
    editor.ui.keys("x");
    choose(&mut editor, "Delete d/*?", 1);
    wait_output(
        &editor,
        "git --no-optional-locks status -s; ls d",
        "ignored",
    );
    for (name, text) in [("b", "meanwhile"), ("i", "announced"), ("d/*", "new")] {
        assert!(history(&editor, name).contains(text));
    }
}

#[test]
fn discarding_a_change_keeps_the_line_endings_that_git_would_convert() {
    for (setting, end) in [("input", "\r\n"), ("true", "\n")] {
        let mut editor = open_trusted("a", "a\nb\nc\n", &["A", "b", "C", ""].join(end));
        editor.home.git(&["config", "core.autocrlf", setting]);
        menu(&mut editor, "g");
        editor.ui.keys(&format!("d{KEYS}x"));
        choose(&mut editor, "Discard this change", 1);
        wait_output(&editor, "cat a", &["a", "b", "C"].join(end));
    }
}

#[test]
fn discarding_a_change_is_refused_where_git_would_unify_mixed_line_endings() {
    let mixed = "A\r\nb\nC\r\n";
    let mut editor = open_trusted("a", "a\nb\nc\n", mixed);
    editor.home.git(&["config", "core.autocrlf", "input"]);
    menu(&mut editor, "g");
    editor.ui.keys(&format!("d{KEYS}x"));

    editor.ui.wait_for("a mixes line endings");
    assert_eq!(std::fs::read_to_string(&editor.path).unwrap(), mixed);
}

#[test]
fn discarding_spares_what_the_history_has_not_taken() {
    let mut editor = start(&["echo 1 >b; git add b; git commit -m b; echo mine >a
        rm b; mkdir b; echo inner >b/c; git init -q nested"]);
    menu(&mut editor, "g");
    editor.ui.keys(&format!("{DOWN}x"));
    editor.ui.wait_for("b is now a directory");
    editor.ui.keys(&format!("{DOWN}x"));
    editor.ui.wait_for("a repository of its own");
    editor.home.ok(&["set", "history", "off"]);
    refuse(&editor, "0", "Git discard", "nothing was discarded");
    editor.ui.keys(&format!("{DOWN}x"));
    choose(&mut editor, "No copy can be kept", 2);
    editor.ui.wait_gone("No copy can be kept");
    run(&editor, "0", "Edit i/unsaved/");
    refuse(&editor, "0", "Git discard", "unsaved changes");
    assert_eq!(sh(&editor.home, "cat a b/c"), "mine\ninner");
}

#[test]
fn a_new_ui_shows_the_comparison_that_an_earlier_one_left_open() {
    let mut editor = start(&["echo beta >b"]);
    for _ in 0..3 {
        menu(&mut editor, "g");
        editor.ui.wait_for("beta");
        editor.ui.keys("\x11");
        editor.ui.end();
        editor.ui = Pty::apex(&editor.home, &["a"]);
        editor.ui.wait_for("base");
    }
}
