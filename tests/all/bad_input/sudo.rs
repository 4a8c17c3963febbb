//! Saving a read-only file through a program that passes for `sudo`.

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Peer, Pty};

use super::files::{PUT, open, type_at_end};

const PASSWORD: &str = "Sésame 42!";

/// Returns a user with a read-only file. Their `sudo` runs `check`, and lifts the file's mode.
fn start(check: &str) -> (Home, PathBuf) {
    let home = Home::new();
    let path = home.file("a.txt", b"one\n");
    fs::set_permissions(&path, Permissions::from_mode(0o440)).unwrap();
    let script = format!(
        "#!/bin/sh\necho \"$1 $2\" >>~/calls\n{check}\nuntil [ \"$1\" = -- ]; do shift; done\n\
         shift\nchmod u+w \"$5\"\n\"$@\"\nstatus=$?\nchmod u-w \"$5\"\nexit $status\n"
    );
    home.add_program("sudo", &script);
    (home, path)
}

fn edit(home: &Home, path: &Path, typed: &str) -> (Pty, Peer) {
    let (mut ui, mut peer) = open(home, path);
    ui.wait_for("[read-only]");
    type_at_end(&mut ui, &mut peer, path, typed);
    (ui, peer)
}

fn save(ui: &mut Pty) {
    ui.keys(PUT);
    ui.wait_for("○ Save with sudo");
    ui.wait_for("Alt-Shift-Y");
    ui.keys("\x1bY");
}

fn asking() -> String {
    format!("read -r typed; [ \"$typed\" = '{PASSWORD}' ] || {{ echo no$2 >&2; exit 1; }}")
}

#[test]
fn the_password_is_asked_for_until_it_is_right_and_is_stored_nowhere() {
    let (home, path) = start(&asking());
    let (mut ui, mut peer) = edit(&home, &path, "more");
    save(&mut ui);
    ui.wait_for("Password for sudo");
    ui.keys("wrong\r");
    ui.wait_for("no-S");
    assert_eq!(fs::read(&path).unwrap(), b"one\n");
    ui.keys(&format!("{PASSWORD}x\x7f\r"));
    peer.wait_buffer(&path, |it| !it.is_modified());
    ui.wait_for("a.txt with sudo");
    assert_eq!(fs::read(&path).unwrap(), b"one\nmore");
    assert_eq!(path.metadata().unwrap().mode() & 0o777, 0o440);
    let calls = fs::read_to_string(home.path().join("calls")).unwrap();
    assert_eq!(calls, "-k -n\n-k -S\n-k -S\n");
    let arguments = ["-rlF", "--exclude=sudo", PASSWORD, text(home.path())];
    let found = home
        .program(Path::new("grep"), &arguments)
        .output()
        .unwrap();
    assert_eq!(String::from_utf8_lossy(&found.stdout), "");
}

#[test]
fn a_script_neither_starts_sudo_nor_changes_what_it_writes() {
    let (home, path) = start(&asking());
    let (mut ui, mut peer) = edit(&home, &path, "more");
    let window = home.window_id("a.txt");
    assert_ne!(home.run(&["put", text(&path)]).code, Some(0));
    assert_ne!(
        home.run(&["window", "-w", &window, "exec", "Put!"]).code,
        Some(0)
    );
    peer.edit(&path, apex_core::text::Span::at(0), "seen")
        .unwrap();
    ui.wait_for("seenone");
    assert!(!ui.text().contains("sudo?") && !home.path().join("calls").exists());
    save(&mut ui);
    ui.wait_for("Password for sudo");
    peer.edit(&path, apex_core::text::Span::at(0), "other")
        .unwrap();
    ui.keys(&format!("{PASSWORD}\r"));
    ui.wait_for("Result of sudo");
    assert_eq!(fs::read(&path).unwrap(), b"one\n");
}

#[test]
fn a_write_that_stops_halfway_leaves_the_file_as_it_was() {
    for is_linked in [false, true] {
        let (home, path) = start("[ -e ~/room ] || ulimit -f 1");
        if is_linked {
            fs::hard_link(&path, home.path().join("link")).unwrap();
        }
        let (mut ui, mut peer) = edit(&home, &path, "more");
        peer.edit(&path, apex_core::text::Span::at(0), &"x".repeat(2000))
            .unwrap();
        save(&mut ui);
        ui.wait_for("Result of sudo");
        assert_eq!(fs::read(&path).unwrap(), b"one\n");
        assert_eq!(fs::read_dir(home.files()).unwrap().count(), 1);
        fs::write(home.path().join("room"), "").unwrap();
        ui.keys("\r");
        save(&mut ui);
        peer.wait_buffer(&path, |it| !it.is_modified());
        assert_eq!(path.metadata().unwrap().len(), 2008);
        assert_eq!(path.metadata().unwrap().nlink(), 1 + u64::from(is_linked));
    }
}

#[test]
fn a_vim_register_records_neither_the_answer_nor_the_password() {
    let (home, path) = start(&asking());
    let mut ui = Pty::apex(&home, &["--keys", "vim", text(&path)]);
    ui.wait_for("[read-only]");
    ui.keys("qax:w\r");
    ui.wait_for("○ Save with sudo");
    ui.wait_for("Alt-Shift-Y");
    ui.keys("\x1bY");
    ui.wait_for("Password for sudo");
    ui.keys(&format!("{PASSWORD}\r"));
    ui.wait_for("a.txt with sudo");
    ui.keys("q\"aP");
    ui.wait_for("x:w");
    let pasted = Peer::follow(&home).wait(|peer| {
        let buffer = peer
            .state()
            .buffer(peer.state().buffer_named(text(&path))?)?;
        Some(buffer.text().to_string()).filter(|it| it.contains("x:w"))
    });
    assert!(!pasted.contains(['Y', '4']), "{pasted}");
    assert_eq!(fs::read(&path).unwrap(), b"ne\n");
}
