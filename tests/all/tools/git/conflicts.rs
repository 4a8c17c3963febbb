//! The way from a conflict to the end of its merge or rebase.

use apex_tests::harness::Editor;
use apex_tests::harness::pty::Button;

use super::keyboard::menu;
use super::staging::write_hook;
use super::workflow::{answer, sh, start, wait_output};

const UNDO: &str = "\x1a";

/// Leaves `topic` checked out. It conflicts with `main` twice in `a`, and once in `b`, which has
/// CRLF. Each branch has also changed a line of `a` that git can merge.
const DIVERGE: &str = r"seq 20 >a; printf 'base\r\n' >b; git add .; git commit -m more
    git config merge.conflictStyle diff3; git branch topic
    sed -i '1s/$/m/;7s/$/m/;20s/$/m/' a; printf 'bm\r\n' >b; git commit -am main
    git switch topic
    sed -i '1s/$/t/;13s/$/t/;20s/$/t/' a; printf 'bt\r\n' >b; git commit -am topic";

#[track_caller]
pub(super) fn click(editor: &mut Editor, label: &str) {
    let cell = editor.ui.wait_for(label);
    editor.ui.click(Button::B1, cell);
}

/// Presses the nearest button with a label, by keys.
#[track_caller]
fn press(editor: &mut Editor, label: &str) {
    answer(editor, &format!("[{label}"), &format!("\x1b*{label}\r"));
}

#[test]
fn buttons_lead_through_a_rebase() {
    let mut editor = start(&[DIVERGE, "git rebase main || :"]);
    editor
        .ui
        .wait_for("ours: main, which you are rebasing onto");
    editor.ui.wait_for("theirs: your commit from topic");
    editor.ui.wait_for("=======  in the menu: g, then o ours");
    click(&mut editor, "[Keep theirs]");
    press(&mut editor, "Next conflict (menu: g n)");
    press(&mut editor, "Keep both");

    // Undo withdraws the offer, and a marker that is left over is neither saved nor staged.
    answer(&mut editor, "[Save and stage", UNDO);
    editor.ui.wait_gone("[Save and stage");
    editor.window(&["exec", r"Edit ,x/^<<<<<<<.*\n/d"]);
    editor.ui.wait_gone("[Keep ours]");
    editor.command("Stage");
    editor.ui.wait_for("a still has conflict markers");
    assert_eq!(sh(&editor.home, "grep -c '^<<<<<<<' a"), "2");

    editor.window(&["exec", r"Edit ,x/^([|=>]{7}.*|20)\n/d"]);
    press(&mut editor, "Save and stage");
    editor.ui.wait_for("bt");
    press(&mut editor, "Keep ours");
    press(&mut editor, "Save and stage");
    press(&mut editor, "Continue the rebase");

    wait_output(&editor, "git branch --show-current", "topic");
    let result = sh(
        &editor.home,
        r"git show :a :b | grep '[mt]' | tr '\r\n' ', '",
    );
    assert_eq!(result, "1t 7m 13t 20m 20t bm,");
    editor.ui.wait_gone("[Continue");
}

#[test]
fn a_side_of_a_file_that_cannot_be_read_is_offered_with_the_reason() {
    let mut editor = start(&[
        r"echo base >key; git add key; git commit -m key; git branch topic
        echo ours >key; git commit -am ours; git switch topic
        echo theirs >key; git commit -am theirs; git switch main; git merge topic || :",
    ]);
    editor.home.ok(&["set", "private.patterns", "key"]);
    menu(&mut editor, "g");
    answer(&mut editor, "Conflicts 1", "t");
    editor.ui.wait_for("Cannot read the conflicts of key");
}

#[test]
fn a_side_in_the_panel_keeps_what_is_merged_and_a_click_continues() {
    let mut editor = start(&[DIVERGE, "git merge main || :"]);
    editor.ui.wait_for("ours: topic, your current branch");
    menu(&mut editor, "o");
    editor.ui.wait_gone("1m");
    editor.ui.keys(crate::e2e::PUT);
    wait_output(&editor, "head -1 a", "1t");

    menu(&mut editor, "g");
    answer(&mut editor, "Conflicts 2", "tt");
    editor.ui.wait_gone("Conflicts");
    let result = sh(
        &editor.home,
        r"git show :a :b | grep '[mt]' | tr '\r\n' ', '",
    );
    assert_eq!(result, "1t 7m 13t 20m bm,");

    write_hook(&editor.home, "echo lint failed; exit 1");
    click(&mut editor, "→ Continue the merge");
    editor.ui.wait_for("refused: lint failed");
    write_hook(&editor.home, "exit 0");
    answer(&mut editor, "→ Continue the merge", "\r");
    wait_output(
        &editor,
        "git log -1 --format=%s",
        "Merge branch 'main' into topic",
    );
}
