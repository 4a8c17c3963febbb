//! A screen whose connection ends goes on, and comes back by itself.

use apex_core::replica::buffers;
use std::fs;
use std::path::Path;

use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::Takeover;
use apex_tests::harness::home::Patience;
use apex_tests::harness::{Ended, Home, Peer, Proxy, Pty, Way, signals};
use rustix::process::Signal;

use super::restart::open;
use super::takeover::wait_said;
use super::{EXIT, PUT, TO_END, TO_TAG, behind, screen, text, wait_end, wait_window};

/// A screen on a file is killed before the daemon hears of its last keys, which end with `lost`.
fn lose_keys(home: &Home, path: &Path, keys: &[&str], lost: &str) {
    let proxy = Proxy::new(home);
    let mut pty = behind(&proxy, home, path);
    home.wait_kept();
    proxy.hold(Way::Up);
    proxy.hold(Way::Down);
    keys.iter().for_each(|keys| pty.keys(keys));
    wait_said(&proxy, lost);
    pty.kill();
    proxy.cut();
}

/// The next screen shows what was lost.
fn check_recovered(home: &Home, path: &Path, lost: &str) {
    let mut peer = Peer::follow(home);
    let _next = Pty::apex(home, &[]);
    let recovered = home.files().join("+Recovered");
    let words = format!("typed in {} and overtaken:\n{lost}\n", text(path));
    peer.wait_buffer(&recovered, |buffer| *buffer.text() == words.as_str().into());
}

#[test]
fn a_screen_whose_connection_is_cut_types_on_and_every_key_arrives_once() {
    let home = Home::new();
    let path = home.file("a.txt", b"");
    let _daemon = home.daemon();
    let proxy = Proxy::new(&home);
    let mut pty = behind(&proxy, &home, &path);
    let mut peer = Peer::follow(&home);
    pty.keys(TO_END);
    pty.keys("one ");
    wait_end(&mut peer, &path, "one ");
    for (before, away) in [("two ", "three "), ("four ", "five ")] {
        // On its way when the connection ends; and no other one comes about meanwhile.
        proxy.hold(Way::Up);
        proxy.hold(Way::Down);
        pty.keys(before);
        pty.wait_for(before.trim_end());
        proxy.cut();
        pty.wait_for("offline, trying again");
        pty.keys(away);
        pty.wait_for(&format!("{before}{}", away.trim_end()));
        proxy.release(Way::Up);
        proxy.release(Way::Down);
        wait_end(&mut peer, &path, &format!("{before}{away}"));
        pty.wait_gone("offline");
    }
    let buffer = peer.buffer(&path).unwrap().1.text().to_string();
    assert_eq!(buffer, "one two three four five ");
    // What others do it hears of as before.
    home.ok(&["notify", "said by somebody else"]);
    pty.wait_for("said by somebody else");
}

#[test]
fn a_screen_whose_daemon_is_killed_saves_and_goes_on_with_the_next_one() {
    let home = Home::new();
    let path = home.file("a.txt", b"");
    let mut daemon = home.daemon();
    let mut pty = Pty::apex_of(&home, &[text(&path)], |command| {
        // It cannot start one by itself.
        command.env("APEXD", home.path().join("none"));
    });
    wait_window(&pty, &path);
    home.wait_kept();
    let mut typed = String::new();
    for round in 0..3 {
        let (before, away) = (format!("a{round} "), format!("b{round} "));
        pty.keys(&before);
        drop(daemon);
        pty.wait_for("offline, trying again");
        pty.keys(PUT);
        pty.wait_for("offline; will save after reconnecting");
        pty.keys(&away);
        typed.push_str(&before);
        typed.push_str(&away);
        pty.wait_for(typed.trim_end());
        daemon = home.daemon();
        pty.wait_gone("offline");
        let mut peer = Peer::follow(&home);
        peer.wait_buffer(&path, |buffer| *buffer.text() == typed.as_str().into());
        pty.wait_for("reconnected and saved");
        assert_eq!(fs::read_to_string(&path).unwrap(), typed);
    }
}

#[test]
fn the_next_screen_reports_a_save_that_was_still_waiting() {
    for offline_text in ["", "and more"] {
        let home = Home::new();
        let path = home.file("a.txt", b"");
        let daemon = home.daemon();
        let mut pty = Pty::apex_of(&home, &[text(&path)], |command| {
            command.env("APEXD", home.path().join("none"));
        });
        wait_window(&pty, &path);
        pty.keys("one ");
        wait_end(&mut Peer::follow(&home), &path, "one ");
        home.ok(&["daemon", "stop"]);
        assert!(daemon.wait());

        pty.wait_for("offline");
        pty.keys(&format!("{offline_text}{PUT}"));
        pty.wait_for("will save after reconnecting");
        // A key is painted before it is spooled, so this shows that the save was.
        pty.keys("\x1b[19~marker");
        pty.wait_for("marker");
        pty.kill();

        let pty = Pty::apex(&home, &[text(&path)]);
        pty.wait_for(format!("one {offline_text}").trim_end());
        Peer::follow(&home).wait(|peer| {
            let mut notices = peer.state().meta().notices.values();
            notices
                .any(|notice| notice.text.contains("a.txt, because apex was closed"))
                .then_some(())
        });
        assert_eq!(fs::read(&path).unwrap(), b"");
        assert!(!home.ok(&["ls", "--buffers"]).contains("+Recovered"));
    }
}

#[test]
fn a_screen_whose_daemon_is_killed_starts_another_one() {
    let home = Home::new();
    let path = home.file("a.txt", b"");
    let daemon = home.daemon();
    let mut pty = Pty::apex(&home, &[text(&path)]);
    wait_window(&pty, &path);
    home.wait_kept();
    pty.keys("one ");
    drop(daemon);
    pty.keys("two ");
    let patience = Patience::new();
    while home.run(&["ls"]).code != Some(0) {
        patience.check(|| format!("no daemon runs, and the screen shows\n{}", pty.text()));
    }
    let mut peer = Peer::follow(&home);
    peer.wait_buffer(&path, |buffer| *buffer.text() == "one two ".into());
}

#[test]
fn a_daemon_that_was_told_to_end_is_not_started_by_a_screen() {
    let home = Home::new();
    let path = home.file("a.txt", b"");
    let mut pty = screen(&home, &path);
    pty.keys("one ");
    home.ok(&["daemon", "stop"]);
    pty.wait_for("start apexd with `apex daemon start`");
    pty.keys("two ");
    home.ok(&["daemon", "start"]);
    pty.wait_gone("offline");
    let mut peer = Peer::follow(&home);
    peer.wait_buffer(&path, |buffer| *buffer.text() == "one two ".into());
}

#[test]
fn typing_while_the_daemon_stops_neither_restarts_it_nor_loses_a_key() {
    for _ in 0..3 {
        let home = Home::new();
        let path = home.file("a.txt", b"");
        let mut pty = screen(&home, &path);
        let mut typed = String::new();
        let mut stop = home.command(&["daemon", "stop"]).spawn().unwrap();
        while stop.try_wait().unwrap().is_none() {
            let line = format!("<{}>", typed.len());
            pty.keys(&format!("{line}\r"));
            pty.wait_for(&line);
            typed += &format!("{line}\n");
        }
        assert!(stop.wait().unwrap().success());
        pty.wait_for("start apexd with `apex daemon start`");
        home.ok(&["daemon", "start"]);
        pty.wait_gone("offline");
        Peer::follow(&home).wait_buffer(&path, |buffer| buffer.text().to_string() == typed);
    }
}

#[test]
fn what_a_screen_typed_that_ended_without_its_daemon_is_restored_by_the_next_one_once() {
    for is_killed in [true, false] {
        let home = Home::new();
        let path = home.file("a.txt", b"");
        let _daemon = home.daemon();
        let proxy = Proxy::new(&home);
        let mut pty = behind(&proxy, &home, &path);
        let mut peer = Peer::follow(&home);
        pty.keys(TO_END);
        pty.keys("kept ");
        wait_end(&mut peer, &path, "kept ");
        proxy.hold(Way::Up);
        proxy.hold(Way::Down);
        pty.keys("lost");
        wait_said(&proxy, "lost");
        if is_killed {
            pty.kill();
            proxy.cut();
        } else {
            proxy.cut();
            pty.wait_for("offline, trying again");
            pty.keys(EXIT);
            pty.wait_for("offline with unsaved changes");
            pty.keys(EXIT);
            let (code, last) = pty.end();
            assert_eq!(code, 1, "{last}");
            assert!(last.contains("the next time you start apex"), "{last}");
        }
        for is_first in [true, false] {
            let mut pty = Pty::apex(&home, &[]);
            wait_end(&mut peer, &path, "kept lost");
            pty.wait_for("kept lost");
            if is_first {
                // This message would replace the warning.
                pty.wait_for("text typed in");
            }
            // Exit as the very first key would abandon start-up without a warning.
            pty.keys("\x0c");
            // The first Exit warns that a file is modified, the second one leaves.
            pty.keys(EXIT);
            pty.wait_for("Quit again to leave");
            pty.keys(EXIT);
            assert_eq!(pty.end().0, 0);
            let spool = home.path().join("state/apex/spool");
            let left = fs::read_dir(spool)
                .unwrap()
                .map(|file| file.unwrap().path());
            let left: Vec<_> = left.map(|path| (fs::read_to_string(&path), path)).collect();
            assert!(left.is_empty(), "{left:?}");
        }
        assert_eq!(home.ok(&["cat", text(&path)]), "kept lost");
    }
}

#[test]
fn what_a_killed_screen_typed_in_a_tag_is_shown_by_the_next_one() {
    let home = Home::new();
    let path = home.file("a.txt", b"");
    let _daemon = home.daemon();
    lose_keys(&home, &path, &[TO_TAG, TO_END, " make lost"], "lost");
    Pty::apex(&home, &[]).wait_for(" make lost");
    assert!(!home.ok(&["ls", "--buffers"]).contains("+Recovered"));
}

#[test]
fn what_was_typed_into_a_session_that_is_gone_is_shown_by_the_next_screen() {
    let home = Home::new();
    let path = home.file("a.txt", b"");
    let daemon = home.daemon();
    lose_keys(&home, &path, &[TO_END, "lost"], "lost");
    drop(daemon);
    // As if it had ended before anything of the session was on the disk.
    fs::remove_dir_all(home.path().join("state/apex/sessions")).unwrap();
    let _daemon = home.daemon();
    check_recovered(&home, &path, "lost");
}

#[test]
fn what_another_screen_typed_and_the_daemon_has_lost_is_kept_by_the_one_that_shows_it() {
    let home = Home::new();
    let path = home.file("a.txt", b"");
    let daemon = home.daemon();
    let mut pty = Pty::apex_of(&home, &[text(&path)], |command| {
        command.env("APEXD", home.path().join("none"));
    });
    wait_window(&pty, &path);
    pty.keys(TO_END);
    pty.keys("kept\r");
    wait_end(&mut Peer::follow(&home), &path, "kept\n");
    home.wait_kept();
    // What there will be of it: as if no byte had found room on the disk from here on.
    let (kept, aside) = (home.path().join("state"), home.path().join("aside"));
    let mut copy = home.program(Path::new("cp"), &[Path::new("-a"), &kept, &aside]);
    // Both programs create and remove files there, which a copy must not see halfway.
    let signal_both = |signal| {
        pty.signal(signal);
        signals::send(daemon.pid(), signal);
    };
    signal_both(Signal::STOP);
    let copied = Ended::new(copy.output().unwrap());
    signal_both(Signal::CONT);
    assert_eq!(copied.code, Some(0), "{}", copied.stderr);

    let mut other = Peer::join(&home, AttachmentKind::Ui, Takeover::Steal);
    let (_, view) = open(&mut other, text(&path));
    let node = other.client().node_mut().unwrap();
    let group = node.new_group();
    buffers::type_text(node, view, "typed by another\n", group).unwrap();
    other.flush();
    pty.wait_for("typed by another");
    drop(daemon);
    drop(other);
    fs::remove_dir_all(&kept).unwrap();
    fs::rename(aside, kept).unwrap();
    let _daemon = home.daemon();
    let recovered = home.files().join("+Recovered");
    let words = format!(
        "text that apexd lost from {}:\ntyped by another\n\n",
        text(&path)
    );
    let mut peer = Peer::follow(&home);
    peer.wait_buffer(&recovered, |buffer| *buffer.text() == words.as_str().into());
    pty.wait_for("see +Recovered");
}
