//! The clipboard of the user's desktop, by stand-ins for its programs, and by the terminal.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use apex_tests::harness::home::Patience;
use apex_tests::harness::{Home, Pty};

use super::text;

/// Home, Ctrl-C, Ctrl-V and Shift-End as a terminal sends them.
const TO_START: &str = "\x1b[H";
const COPY: &str = "\x03";
const PASTE: &str = "\x16";
const SELECT_LINE: &str = "\x1b[1;2F";

#[test]
fn what_is_copied_goes_to_the_desktop_and_comes_from_it() {
    let home = Home::new();
    let _daemon = home.daemon();
    let (programs, held) = (home.files().join("programs"), home.files().join("held"));
    fs::create_dir(&programs).unwrap();
    let file = text(&held);
    for (name, script) in [
        (
            "wl-copy",
            format!("cat >{file}.new && mv {file}.new {file}"),
        ),
        ("wl-paste", format!("cat {file}")),
    ] {
        let path = programs.join(name);
        fs::write(&path, format!("#!/bin/sh\n{script}\n")).unwrap();
        fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).unwrap();
    }
    fs::write(home.files().join("a.txt"), "").unwrap();
    let mut pty = Pty::apex_of(&home, &["a.txt"], |command| {
        let path = std::env::var("PATH").unwrap();
        command.env("PATH", format!("{}:{path}", text(&programs)));
        command.env("WAYLAND_DISPLAY", "stand-in");
    });
    pty.wait_tag("a.txt");
    pty.keys(&format!("héllo{TO_START}{SELECT_LINE}{COPY}"));
    let patience = Patience::new();
    while fs::read_to_string(&held).unwrap_or_default() != "héllo" {
        patience.check(|| pty.text());
    }
    fs::write(&held, "from another program").unwrap();
    // No focus event announces the change, and the keys after the paste must not overtake it.
    pty.keys(&format!("{PASTE}\x05!"));
    pty.wait_for("from another program!");
    let large = "0123456789\n".repeat(10_000);
    fs::write(&held, &large).unwrap();
    pty.keys(&format!("\x1ba{PASTE}\x05end\x1ba{COPY}"));
    while fs::read_to_string(&held).unwrap() != format!("{large}end") {
        patience.check(|| pty.text());
    }
}

#[test]
fn a_terminal_tells_the_clipboard_where_there_is_no_desktop() {
    let home = Home::new();
    let _daemon = home.daemon();
    fs::write(home.files().join("a.txt"), "").unwrap();
    let mut pty = Pty::apex(&home, &["a.txt"]);
    pty.wait_tag("a.txt");
    pty.keys(&format!("\x1b]52;c;ZsO8ciBkaWNo\x07{PASTE}"));
    pty.wait_for("für dich");
}
