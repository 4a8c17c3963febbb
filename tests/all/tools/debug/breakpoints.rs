//! Breakpoints stay with their statements.

use std::fs;

use apex_tests::harness::pty::Button;

use super::{BREAK, CONTINUE, DEBUG, Project, RESTART, TO_CURSOR};
use crate::e2e::PUT;

const TEXT: &str = "a = 1\nb = 2\nc = 3\nd = 4\n";

#[test]
fn a_click_survives_edits_undo_a_reload_a_rename_and_a_restart() {
    let mut project = Project::python(TEXT);
    let (x, y) = project.editor.ui.wait_for("b = 2");
    project.editor.ui.click(Button::B1, (x - 2, y));
    project.see_sign('◆', "b = 2");
    project.keys(&["\x01gone"]);
    project.see_sign('◆', "gone");
    project.keys(&["\x1a\x1a"]);
    project.see_sign('◆', "b = 2");

    fs::write(&project.editor.path, "x = 0\nif x:\n a = 1\n b = 2\n").unwrap();
    project.editor.command("Get");
    project.see("if x:");
    project.see_sign('◆', "b = 2");
    project.editor.command("Edit f b.py");
    project.editor.path.set_file_name("b.py");
    project.see("• b.py");
    project.keys_at(1, &["\r", PUT, BREAK]);
    project.see_sign('◆', "x = 0");
    project.editor.kill_daemon();
    project.see_sign('◆', "b = 2");
}

#[test]
fn edits_during_a_run_shift_neither_breakpoints_nor_stops() {
    let mut project = Project::python(TEXT);
    project.keys(&[BREAK, DEBUG]);
    project.see_stop("a = 1");
    project.keys_at(2, &["new = 0", BREAK, "\r\r"]);
    project.keys_at(5, &[BREAK]);
    project.see_sign('◇', "restart to stop here");
    project.keys(&[CONTINUE]);
    project.see_stop("c = 3");
    assert!(!project.read("+Variables", "b = 2").contains("c = 3"));
    project.keys_at(1, &[BREAK, RESTART]);
    project.see_stop("new = 0");
}

#[test]
fn a_breakpoint_is_judged_again_when_an_edit_gives_it_another_statement() {
    let mut project = Project::python(TEXT);
    project.keys(&[BREAK, DEBUG]);
    project.see_stop("a = 1");
    project.keys_at(2, &["new = 0", BREAK]);
    project.see_sign('◆', "new = 0b = 2");
    project.keys(&["\r"]);
    project.see_sign('◇', "restart to stop here");
    project.keys_at(4, &[BREAK, CONTINUE]);
    project.see_stop("c = 3");

    project.keys_at(5, &["last = 0\r"]);
    project.keys_at(5, &[BREAK]);
    project.see_sign('◇', "last = 0");
    project.keys_at(6, &["\x7f"]);
    project.see_sign('◆', "last = 0d = 4");
    project.keys(&[CONTINUE]);
    project.see_stop("last = 0d = 4");
}

/// Starts to run to `c = 3`, which the program reaches once there is a file `go`.
fn on_the_way_to_the_cursor() -> Project {
    let wait = "import os, time\nwhile not os.path.exists('go'): time.sleep(0.05)\n";
    let mut project = Project::python(&format!("{wait}{TEXT}"));
    project.keys(&[BREAK, DEBUG]);
    project.see_stop("import os");
    project.keys_at(5, &[TO_CURSOR]);
    project.see("debug: running");
    project
}

#[test]
fn an_edit_on_the_way_to_the_cursor_does_not_shift_the_stop() {
    let mut project = on_the_way_to_the_cursor();
    project.keys_at(3, &["new = 0\r"]);
    project.keys_at(3, &[BREAK]);
    project.see_sign('◇', "restart to stop here");
    fs::write(project.editor.home.files().join("go"), "").unwrap();
    project.see_stop("c = 3");
}

#[test]
fn a_rename_on_the_way_to_the_cursor_keeps_that_stop_and_the_breakpoints() {
    let mut project = on_the_way_to_the_cursor();
    project.editor.command("Edit f b.py");
    project.editor.path.set_file_name("b.py");
    project.see("• b.py");
    project.keys_at(6, &[BREAK]);
    project.see_sign('◆', "d = 4");
    fs::write(project.editor.home.files().join("go"), "").unwrap();
    project.see_stop("c = 3");
    project.keys(&[CONTINUE]);
    project.see_stop("d = 4");
}
