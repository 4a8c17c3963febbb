//! Addresses on the command line, in a file with CRLF line endings and a BOM.

use std::fs::File;

use apex_tests::harness::Home;

use super::text;

#[test]
fn commands_accept_extended_patterns_and_keep_the_bom_first() {
    let home = Home::new();
    let _daemon = home.daemon();
    let path = home.file("f", "\u{FEFF}d q\r\nLine 42\r\n".as_bytes());
    let name = text(&path);
    home.ok(&["open", &format!(r"{name}:/(?i)line\s\d+$/")]);
    let id = home.window_id(name);
    assert_eq!(home.ok(&["window", "-w", &id, "select"]), "#6,#13\n");
    let read = |address| home.run(&["window", "-w", &id, "read", address]);
    assert_eq!(read(r"$-/\d+/").text(), "42");

    assert_eq!(read(r"/\d{2}$/").text(), "42");

    let with_unknown_escape = || [read(r"/\q/"), home.run(&["open", &format!(r"{name}:/\q/")])];
    for refused in with_unknown_escape() {
        assert_ne!(refused.code, Some(0));
        assert!(refused.stderr.contains(r"\q: unrecognized escape"));
    }

    let input = File::open(home.file("input", "\u{FEFF}x".as_bytes())).unwrap();
    let mut write = home.command(&["window", "-w", &id, "write", "0"]);
    assert!(write.stdin(input).status().unwrap().success());
    assert_eq!(read(",").text(), "\u{FEFF}xd q\r\nLine 42\r\n");

    home.ok(&["set", "preset", "acme"]);
    for warned in with_unknown_escape() {
        assert_eq!(warned.code, Some(0));
        assert!(warned.stderr.contains(r"\q is just the letter q"));
    }

    home.ok(&["set", "regexp.syntax", "sam"]);
    assert_eq!(read(r"/\d/").text(), "d");
}
