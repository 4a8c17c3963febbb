//! UIs that share a session, and scripts beside a UI that is frozen or dead.

use std::time::Duration;

use apex_core::ids::Shard;
use apex_core::model::buffer::Buffer;
use apex_tests::harness::deadlines::{Deadline, with_real};
use apex_tests::harness::home::Patience;
use apex_tests::harness::{Home, Peer, Proxy};
use rustix::process::Signal;

use super::{EXIT, PUT, TO_END, UNDO, behind, screen, text, wait_end};

/// Waits until a file has been saved with this text.
#[track_caller]
fn wait_written(peer: &mut Peer, path: &std::path::Path, wanted: &str) {
    peer.wait_buffer(path, |it| *it.text() == wanted.into() && !it.is_unsaved());
    assert_eq!(std::fs::read_to_string(path).unwrap(), wanted);
}

#[test]
fn both_uis_type_undo_and_save_and_the_first_outlives_the_second() {
    let home = Home::new();
    let paths = ["a.txt", "b.txt"].map(|name| home.file(name, b""));
    let mut uis = paths.each_ref().map(|path| screen(&home, path));
    let mut peer = Peer::follow(&home);
    for ui in &mut uis {
        ui.keys(&format!("kept{PUT}undone{UNDO}!{PUT}"));
    }
    for path in &paths {
        wait_written(&mut peer, path, "kept!");
    }
    let [mut first, mut second] = uis;
    second.keys(EXIT);
    assert_eq!(second.end().0, 0);
    first.keys(&format!("?{PUT}"));
    wait_written(&mut peer, &paths[0], "kept!?");
}

#[test]
fn commands_that_wait_for_the_lead_at_the_same_time_all_run() {
    let home = Home::new();
    let _daemon = home.daemon();
    let proxy = Proxy::slow(&home, Duration::from_millis(100));
    let paths = ["a.txt", "b.txt", "c.txt"].map(|name| home.file(name, b""));
    let mut uis = paths.each_ref().map(|path| behind(&proxy, &home, path));
    for ui in &mut uis {
        ui.keys(&format!("saved{PUT}"));
    }
    Peer::follow(&home).wait(|peer| {
        let is_saved = |it: &Buffer| *it.text() == "saved".into() && !it.is_unsaved();
        let mut buffers = paths.iter().map(|path| peer.buffer(path));
        buffers
            .all(|found| found.is_some_and(|(_, buffer)| is_saved(buffer)))
            .then_some(())
    });
}

#[test]
fn putall_saves_every_file_while_another_ui_types() {
    let home = Home::new();
    let paths = Vec::from_iter((0..12).map(|number| home.file(&format!("{number}.txt"), b"")));
    let mut typist = screen(&home, &paths[0]);
    let proxy = Proxy::slow(&home, Duration::from_millis(200));
    let mut ui = behind(&proxy, &home, &paths[0]);
    let mut peer = Peer::follow(&home);
    for path in &paths {
        typist.keys(&format!("\x1b[19~New {}\rnew", text(path)));
        wait_end(&mut peer, path, "new");
    }
    ui.keys("\x1b[19~Putall\r");
    let patience = Patience::new();
    for path in &paths {
        while !std::fs::read(path).unwrap().starts_with(b"new") {
            typist.keys("z");
            patience.check(|| ui.text());
        }
    }
}

#[test]
fn scripts_work_while_the_only_ui_is_frozen_and_it_leads_again_afterwards() {
    let home = with_real(Deadline::Leader, Home::new);
    let path = home.file("a.txt", b"one\n");
    let mut ui = screen(&home, &path);
    let mut peer = Peer::follow(&home);
    ui.keys(&format!("{TO_END}two"));
    wait_end(&mut peer, &path, "two");
    let leader = peer.leader(Shard::Layout);
    let id = home.wait_window_id(text(&path));
    ui.signal(Signal::STOP);
    home.ok(&["window", "-w", &id, "exec", "Edit ,x/one/c/1/"]);
    home.ok(&["open", text(&home.file("b.txt", b""))]);
    peer.wait(|peer| (peer.leader(Shard::Layout) != leader).then_some(()));
    ui.signal(Signal::CONT);
    peer.wait(|peer| (peer.leader(Shard::Layout) == leader).then_some(()));
    ui.keys(&format!("!{PUT}"));
    wait_written(&mut peer, &path, "1\ntwo!");
}

#[test]
fn a_script_opens_a_terminal_right_after_the_only_ui_has_died() {
    let home = Home::new();
    screen(&home, &home.file("a.txt", b"")).kill();
    let window = home.ok(&["term", "new", "sleep 600"]);
    assert!(home.ok(&["term", "ls"]).contains(window.trim()));
}
