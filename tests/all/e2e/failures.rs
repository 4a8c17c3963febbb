//! Failures of the daemon and of directories are shown, with what the user needs to act on them.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use apex_core::model::entry::SaveCause;
use apex_tests::harness::home::{program, text};
use apex_tests::harness::ordinary::is_ordinary;
use apex_tests::harness::{Ended, Home, Peer, Pty, signals};
use rustix::process::Signal;

use super::{PUT, screen, wait_saved};

#[test]
fn a_save_that_waits_for_a_stalled_daemon_is_reported_until_it_is_done() {
    let home = Home::new();
    let daemon = home.daemon();
    let path = home.file("a.txt", b"");
    let mut pty = screen(&home, &path);
    let mut peer = Peer::follow(&home);
    pty.keys(&format!("one{PUT}"));
    wait_saved(&mut peer, &path, SaveCause::Put);
    signals::send(daemon.pid(), Signal::STOP);
    pty.keys(&format!(" two{PUT}"));
    pty.wait_for("not saved yet: a.txt");
    signals::send(daemon.pid(), Signal::CONT);
    pty.wait_gone("not saved yet");
    assert_eq!(fs::read(&path).unwrap(), b"one two");
}

#[track_caller]
fn assert_fails_with(ended: &Ended, expected: &str) {
    assert_ne!(ended.code, Some(0));
    assert!(ended.stderr.contains(expected), "{}", ended.stderr);
}

#[test]
fn a_file_error_names_the_directory_at_fault() {
    if !is_ordinary("e2e::failures::a_file_error_names_the_directory_at_fault") {
        return;
    }
    let home = Home::new();
    let root = text(&home.files()).to_owned();
    home.file("plain", b"");
    for (name, mode) in [("locked", 0o500), ("closed", 0o600)] {
        fs::create_dir(home.files().join(name)).unwrap();
        fs::set_permissions(home.files().join(name), Permissions::from_mode(mode)).unwrap();
    }
    home.ok(&["open", "plain"]);
    let window = home.window_id(&format!("{root}/plain"));
    for (command, expected) in [
        ("Put new/deep/a", "`Put!` creates ROOT/new/deep"),
        ("Put locked/a", "the directory ROOT/locked is not writable"),
        ("Put! locked/b/a", "ROOT/locked is not writable"),
        ("Put closed/b/a", "ROOT/closed cannot be entered"),
        ("Put plain/a", "ROOT/plain is a file"),
        ("New closed/a", "ROOT/closed cannot be entered"),
        ("New missing/../a", "ROOT/missing does not exist"),
    ] {
        let ended = home.run(&["window", "-w", &window, "exec", command]);
        assert_fails_with(&ended, &expected.replace("ROOT", &root));
    }
}

#[test]
fn an_unusable_state_or_working_directory_is_named() {
    let home = Home::new();
    let state = home.file("state", b"");
    let mut start = home.command(&["daemon", "start"]);
    let ended = Ended::new(start.env("XDG_STATE_HOME", &state).output().unwrap());
    assert_fails_with(&ended, &format!("{} is a file", text(&state)));

    let script = "mkdir gone && cd gone && rmdir ../gone && exec \"$0\" open a";
    let apex = program("apex");
    let mut shell = home.program(Path::new("bash"), &["-c", script, text(&apex)]);
    let ended = Ended::new(shell.output().unwrap());
    assert_fails_with(&ended, text(&home.files().join("gone")));
}

/// The spool of a UI that was killed after the user pasted "pay 1000 " and typed "now".
const SPOOL_2: &[u8] = include_bytes!("../../data/spool-2.bin");

#[test]
fn a_spool_of_version_2_is_recovered_and_a_changed_digit_in_it_is_reported() {
    let digit = SPOOL_2.windows(4).position(|text| text == b"1000").unwrap();
    for is_damaged in [false, true] {
        let (home, mut bytes) = (Home::new(), SPOOL_2.to_vec());
        if is_damaged {
            bytes[digit] = b'9';
        }
        let spool = home.path().join("state/apex/spool");
        fs::create_dir_all(&spool).unwrap();
        fs::write(spool.join("left"), bytes).unwrap();
        let pty = Pty::apex(&home, &[]);
        pty.wait_for(if is_damaged {
            "+Recovered"
        } else {
            "pay 1000 now"
        });
        assert!(!pty.text().contains("pay 9000"));
        let warnings = home.run(&["ls"]).stderr;
        assert_eq!(warnings.contains("damaged recovery file"), is_damaged);
    }
}
