//! `Compare`, and the life of a comparison's windows.

use std::fs;

use apex_core::ids::ViewId;
use apex_tests::harness::Peer;

use super::{Session, TEXT};

/// Returns the texts of the session's only comparison, and switches to one of its sides.
#[track_caller]
pub(super) fn enter(s: &mut Session, side: usize) -> [String; 2] {
    let peer = Peer::follow(&s.home);
    let state = peer.state();
    let all: Vec<_> = state.comparisons().collect();
    assert_eq!(all.len(), 1, "{all:?}");
    s.window = all[0].windows[side].to_string();
    all[0].windows.map(|window| {
        let id = state.buffer_of(ViewId::Body(window)).unwrap();
        state.buffer(id).unwrap().text().to_string()
    })
}

pub(super) fn compare_with_disk(s: &mut Session) {
    let own = s.window.clone();
    s.exec("Edit ,c/é\\n/");
    s.exec("Encoding latin1");
    s.exec("Put");
    fs::write(&s.path, b"\xe8\r\nend").unwrap();
    s.exec("Edit $a/x/");
    s.exec("Compare");
    assert_eq!(enter(s, 0), ["è\r\nend", "é\nx"]);
    s.fails("Edit ,d", "read-only");
    s.exec("Put!");
    assert_eq!(fs::read(&s.path).unwrap(), b"\xe9\nx");
    assert!(s.windows("+Diff").is_empty());

    // The comparison's window does not count as another one on the file.
    s.window = own;
    s.exec("Edit ,d");
    s.exec("Compare");
    s.fails("Del", "modified");
    s.exec("Del");
    assert!(s.windows("/a").is_empty() && s.windows("+Diff").is_empty());
}

pub(super) fn compare_files(s: &mut Session) {
    s.home.file("it's b", b"b\n");
    s.home.file("c", b"c\n");
    s.fails("Compare missing", "cannot compare");
    s.exec("Compare c");
    assert_eq!(enter(s, 0), ["c\n", TEXT]);
    s.exec("Del");
    assert_eq!([s.windows("/c").len(), s.windows("/a").len()], [0, 1]);

    s.switch("/a");
    s.exec(&format!(
        "Compare c {}",
        apex_core::text::name::quote("it's b")
    ));
    assert_eq!(enter(s, 1), ["c\n", "b\n"]);
    s.exec("Edit ,c/unsaved/");
    enter(s, 0);
    s.exec("Delete");
    s.switch("/it's b");
    assert_eq!(s.body(), "unsaved");
    s.fails("Del", "modified");
}

pub(super) fn compare_directories(s: &mut Session) {
    for name in ["old/sub", "new/sub"] {
        fs::create_dir_all(s.home.files().join(name)).unwrap();
    }
    for (name, text) in [
        ("old/same", "1"),
        ("new/same", "1"),
        ("old/gone\n", "2"),
        ("old/sub/f", "3"),
        ("new/sub/f", "4"),
        ("new/z", "5"),
    ] {
        s.home.file(name, text.as_bytes());
    }
    let count = s.windows("").len();
    assert_eq!(
        s.exec("Compare old old"),
        "the directories have the same files\n"
    );
    s.exec("Compare old new/");
    assert_eq!(enter(s, 1), ["2", ""]);
    for (row, texts) in [("2", ["3", "4"]), ("3", ["", "5"])] {
        s.switch("new+Compare");
        assert_eq!(s.body(), " D gone␊\n M sub/f\n A z\n");
        s.ok(&["select", row]);
        s.exec("Compare");
        assert_eq!(enter(s, 1), texts);
        assert_eq!(s.windows("").len(), count + 3);
    }
    s.exec("Del");
    assert_eq!(s.windows("").len(), count);
    let mut peer = Peer::follow(&s.home);
    peer.wait(|peer| {
        let state = peer.state();
        state
            .buffers()
            .all(|(_, it)| !it.name().contains("/new"))
            .then_some(())
    });
}

pub(super) fn compare_change(s: &mut Session) {
    s.exec("Edit ,s/one/1/");
    s.exec("Edit ,s/three/3/");
    s.exec("Changes");
    s.switch("+Changes");
    s.ok(&["select", "2"]);
    s.exec("Compare");
    assert_eq!(enter(s, 1), ["one\ntwo\n3\n", "1\ntwo\n3\n"]);
    s.exec("Revert");
    assert_eq!(s.body(), "one\ntwo\n3\n");
    s.switch("+Changes");
    s.exec("Del");
    assert_eq!([s.windows("+Diff").len(), s.windows("/a").len()], [0, 1]);
}

#[test]
fn a_list_that_cannot_be_made_again_says_so_until_it_can() {
    let s = Session::new(true);
    let [old, new, moved] = ["old", "new", "moved"].map(|name| s.home.files().join(name));
    fs::create_dir(&old).unwrap();
    fs::create_dir(&new).unwrap();
    s.home.file("new/z", b"");
    s.exec("Compare old new");
    let list = s.home.files().join("new+Compare");
    let mut peer = Peer::follow(&s.home);

    // A change to the history has the open lists made again.
    fs::rename(&old, &moved).unwrap();
    s.exec("History mark one");
    peer.wait_buffer(&list, |buffer| {
        let text = buffer.text().to_string();
        text.starts_with(" ! not up to date: cannot compare ") && text.ends_with("\n A z\n")
    });

    fs::rename(&moved, &old).unwrap();
    s.exec("History mark two");
    peer.wait_buffer(&list, |buffer| buffer.text().to_string() == " A z\n");
}
