//! Any legal file name works in arguments, tags and completion, and is never run or interpreted.

use std::ffi::OsStr;
use std::fs;
use std::os::unix::ffi::OsStrExt as _;

use apex_core::text::Span;
use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer, Pty};

use crate::e2e::{PUT, screen};

const PROMPT: &str = "\x1bx";
/// Each name starts with a different character, from which it is completed.
const NAMES: [&[u8]; 8] = [
    b"a b",
    b"b|c | d Del Snarf e",
    b"c$(touch ran)`touch ran`",
    b"d\x1b]2;title\x07",
    b"e\xe9",
    b"f\ntouch ran",
    b"g'\"\\",
    b"-h",
];

#[test]
fn any_name_can_be_completed_opened_edited_and_saved() {
    let home = Home::new();
    let mut ui = screen(&home, &home.file("start", b""));
    for (index, bytes) in NAMES.into_iter().enumerate() {
        let path = home.files().join(OsStr::from_bytes(bytes));
        fs::write(&path, format!("content{index}\n")).unwrap();
        for (command, shown) in [("sed s/content/shell/", "shell"), ("New", "content")] {
            let typed = format!("{command} {}", char::from(bytes[0]));
            ui.keys(&format!("{PROMPT}{typed}\t"));
            ui.wait("the completed name", |screen| {
                let row = screen.text().lines().last()?.to_owned();
                ["'", "./"]
                    .iter()
                    .any(|start| row.contains(&format!("{command} {start}")))
                    .then_some(())
            });
            ui.keys("\r");
            ui.wait_for(&format!("{shown}{index}"));
        }
        ui.keys(&format!("new {PUT}"));
        let expected = format!("new content{index}\n");
        let patience = Patience::new();
        while fs::read_to_string(&path).unwrap() != expected {
            patience.check(|| ui.text());
        }
        assert_eq!(home.ok(&[OsStr::new("cat"), path.as_os_str()]), expected);
        ui.keys(&format!("{PROMPT}Delete\r"));
        ui.wait_gone("new content");
    }
    assert_eq!(fs::read_dir(home.files()).unwrap().count(), NAMES.len() + 1);
}

#[test]
fn a_click_in_a_listing_opens_the_whole_name() {
    let home = Home::new();
    fs::create_dir(home.files().join("sub")).unwrap();
    home.file("sub/one (two) |three", b"found it\n");
    let mut ui = Pty::apex(&home, &[]);
    ui.click(Button::B1, ui.wait_for("sub/"));
    ui.wait_tag("sub/");
    ui.click(Button::B3, ui.wait_for("two"));
    ui.wait_for("found it");
}

#[test]
fn edit_takes_quoted_names_and_resolves_them_through_links() {
    let home = Home::new();
    fs::create_dir_all(home.files().join("real/sub")).unwrap();
    std::os::unix::fs::symlink("real/sub", home.files().join("link")).unwrap();
    home.file("real/a b", b"the right one\n");
    home.file("a b", b"the wrong one\n");
    let mut ui = screen(&home, &home.file("start", b""));
    ui.keys(&format!("{PROMPT}Edit r 'link/../a b'\r"));
    ui.wait_for("the right one");
    ui.keys(&format!("{PROMPT}Put \"link/../c d\"\r"));
    let patience = Patience::new();
    while !home.files().join("real/c d").exists() {
        patience.check(|| ui.text());
    }
}

#[test]
fn an_error_escapes_the_name_that_it_reports() {
    let home = Home::new();
    home.ok(&["new", "main"]);
    let error = home
        .run(&[OsStr::new("cat"), OsStr::from_bytes(b"x\x1b[2J\xe9")])
        .stderr;
    assert!(error.contains(r"x\x1b[2J\xe9"), "{error:?}");
}

#[test]
fn the_command_line_spells_out_a_completed_name() {
    let home = Home::new();
    let mut ui = screen(&home, &home.file("start", b""));
    fs::write(home.files().join(OsStr::from_bytes(b"d\x1b\xe9z")), "").unwrap();
    ui.keys(&format!("{PROMPT}New d\t"));
    ui.wait_for(r"New 'd^[\xE9z'");
}

#[test]
fn a_name_cannot_break_or_reorder_a_line_on_a_terminal() {
    let home = Home::new();
    let _daemon = home.daemon();
    let path = home.file("a\nb\u{202e}c", b"");
    home.ok(&["open", text(&path)]);
    Peer::follow(&home).edit(&path, Span::at(0), "x").unwrap();
    Pty::apex(&home, &["ls"]).wait_for(r"a\x0ab\u202ec");
    assert!(home.ok(&["ls"]).contains(text(&path)));
    let usage = Pty::apex(&home, &["ls", "a\x1b[2Jb\u{202e}"]);
    usage.wait_for(r"'ab\u202e'");
    assert_eq!(usage.end().0, 2);
}
