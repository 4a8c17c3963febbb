//! The directory in which a window without a file name works.

use std::fs;

use apex_tests::harness::Home;
use apex_tests::harness::home::text;

use super::{command, in_window, terminal, wait_cursor, write};

#[test]
fn a_window_without_a_name_works_where_the_ui_was_started() {
    let home = Home::new();
    write(&home, "other/f", "text\n");
    write(&home, "work/sub/keep", "");
    let (work, daemon) = (home.files().join("work"), home.daemon());
    let mut ui = terminal(&home, "cd work; exec apex ../other/f:1:2");
    wait_cursor(&home, "other/f:1:2");

    ui.keys("\x1bnnotes\x13");
    ui.wait_for("Save as");
    ui.keys("sub/notes\r");
    wait_cursor(&home, "work/sub/notes:1:6");
    command(&mut ui, "Keys");
    ui.wait_tag("Keys");
    command(&mut ui, "New new");
    wait_cursor(&home, "work/new:1:1");
    ui.keys("\x11");
    assert_eq!(ui.end().0, 0);
    assert_eq!(fs::read_to_string(work.join("sub/notes")).unwrap(), "notes");

    home.ok(&["daemon", "stop"]);
    assert!(daemon.wait());
    let _daemon = home.daemon();
    let out = home.path().join("out");
    let line = format!("pwd >{}", text(&out));
    in_window(&home, "+Keys", &["exec", "--wait", &line]);
    assert_eq!(fs::read_to_string(out).unwrap().trim_end(), text(&work));
}
