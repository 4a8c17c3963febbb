//! `Changes`, `Revert`, `Reapply` and `Merge`.

use std::fs;

use apex_tests::harness::Peer;
use apex_tests::harness::agent::Agent;

use super::Session;

/// Returns the `Revert` command of the newest change by an author.
fn newest(s: &Session, author: &str) -> String {
    s.exec(&format!("Changes {author}"))
        .split("  ")
        .next()
        .unwrap()
        .into()
}

pub(super) fn revert(s: &mut Session) {
    s.home.file("b", b"keep\ndrop\n");
    let mut agent = Agent::start(&mut s.home.command(&["mcp"]));
    let edits = [
        agent.prepare("a", "two", "TWO"),
        agent.prepare("b", "drop\n", ""),
    ];
    agent.edit(&edits);
    drop(agent);
    let listed = s.exec("Changes agent");
    for part in [
        "agent tester",
        "/a:1\n one\n-two\n+TWO\n three\n",
        "-drop\n",
    ] {
        assert!(listed.contains(part), "{listed}");
    }
    let by_agent = newest(s, "agent");
    s.exec("Edit ,s/W/V/");
    s.fails(&by_agent, "conflicts with a later edit");
    assert_eq!(s.home.ok(&["cat", "b"]), "keep\n");
    s.exec(&newest(s, ""));
    s.exec(&by_agent);
    assert_eq!(s.body(), super::TEXT);
    s.fails(&by_agent, "already reverted");
    assert_eq!(s.home.ok(&["cat", "b"]), "keep\ndrop\n");

    s.exec("Edit u3");
    s.exec("Edit 2i/é /");
    s.exec("Changes tester");
    s.switch("+Changes");
    s.exec("Revert");
    assert_eq!(s.home.ok(&["cat", "a"]), "one\né two\nthree\n");
    s.fails("Revert 999.1", "no open file has that change");
    s.fails("Revert 99999999999999.1", "needs the id");
}

pub(super) fn old_changes(s: &mut Session) {
    const REMARK: &str = "(only the last 50 changes are shown)\n";
    let mut agent = Agent::start(&mut s.home.command(&["mcp"]));
    let mut edit = || {
        let edit = agent.prepare("a", "two", "two!");
        agent.edit(&[edit]);
    };
    (0..50).for_each(|_| edit());
    assert!(!s.exec("Changes agent").contains(REMARK));

    edit();
    assert!(s.exec("Changes agent").ends_with(REMARK));
    s.switch("+Changes");
    assert!(s.body().ends_with(REMARK), "{}", s.body());
}

pub(super) fn merge(s: &mut Session) {
    s.exec("Edit ,s/one/mine/");
    s.fails("Merge", "has not changed on disk");
    for theirs in ["theirs", "again"] {
        fs::write(&s.path, format!("one\ntwo\n{theirs}\n")).unwrap();
        assert_eq!(s.exec("Merge"), "merged without conflicts\n");
        assert_eq!(s.body(), format!("mine\ntwo\n{theirs}\n"));
    }
    s.fails("Del", "modified");
    s.exec("Put");
    assert_eq!(fs::read(&s.path).unwrap(), b"mine\ntwo\nagain\n");

    s.exec("Edit ,s/two/ours/");
    fs::write(&s.path, "mine\n2\nagain\nmore\n").unwrap();
    assert!(s.exec("Merge").contains("1 conflict"));
    assert_eq!(
        s.body(),
        "mine\n<<<<<<< buffer\nours\n=======\n2\n>>>>>>> disk\nagain\nmore\n"
    );
    s.exec("Undo");
    assert_eq!(s.body(), "mine\nours\nagain\n");
}

fn undo_a_merge(s: &Session) {
    s.exec("Edit ,c/mine\\n/");
    fs::write(&s.path, fs::read_to_string(&s.path).unwrap() + "theirs\n").unwrap();
    s.exec("Merge");
    s.exec("Undo");
}

pub(super) fn merge_undone(s: &mut Session) {
    for way_out in ["Redo", "Merge", "Get", "Put!"] {
        undo_a_merge(s);
        s.fails("Put", "Merge was undone");
        assert!(fs::read_to_string(&s.path).unwrap().ends_with("theirs\n"));
        if way_out == "Get" {
            s.fails("Get", "modified");
        }
        s.exec(way_out);
        s.exec("Edit 0a/x/");
        s.exec("Put");
        let saved = fs::read_to_string(&s.path).unwrap();
        assert_eq!(saved, s.body());
        assert_eq!(saved.contains("theirs"), way_out != "Put!", "{way_out}");
    }
}

#[test]
fn an_undone_merge_protects_the_file_after_more_edits_and_a_restart() {
    let s = Session::new(false);
    undo_a_merge(&s);
    s.exec("Edit 0a/x/");
    s.home.ok(&["daemon", "stop"]);
    s.home.ok(&["daemon", "start"]);
    s.fails("Put", "Merge was undone");
}

pub(super) fn merge_formats(s: &mut Session) {
    fs::write(&s.path, "\u{feff}a\r\nb").unwrap();
    s.exec("Get");
    s.exec("Edit ,s/a/x/");
    fs::write(&s.path, "\u{feff}y\r\nb").unwrap();
    s.exec("Merge");
    assert_eq!(
        s.body(),
        "\u{feff}<<<<<<< buffer\r\nx\r\n=======\r\ny\r\n>>>>>>> disk\r\nb"
    );

    s.home.ok(&["open", "new"]);
    s.switch("/new");
    s.exec("Edit a/same\\nmine/");
    s.home.file("new", b"same\ntheirs\n");
    s.exec("Merge");
    assert_eq!(
        s.body(),
        "same\n<<<<<<< buffer\nmine\n=======\ntheirs\n>>>>>>> disk\n"
    );
}

#[test]
fn a_merge_finds_its_base_after_a_restart() {
    let s = Session::new(false);
    s.exec("Edit ,s/one/mine/");
    s.home.ok(&["daemon", "stop"]);
    fs::write(&s.path, "one\ntwo\ntheirs\n").unwrap();
    s.home.ok(&["daemon", "start"]);
    s.exec("Merge");
    assert_eq!(s.body(), "mine\ntwo\ntheirs\n");
}

/// Switches to a window with a conflict about the line `two` of a file.
fn show_conflict(s: &mut Session, window: &str, file: &str, yours: &str) {
    let path = s.home.files().join(file);
    let path = path.display();
    let block = format!("{path}:2\n<<<<<<< current\ntwo\n=======\n{yours}>>>>>>> yours\n");
    let window_path = s.home.file(window, block.as_bytes());
    s.home.ok(&["open", window_path.to_str().unwrap()]);
    s.switch(window);
}

pub(super) fn reapply(s: &mut Session) {
    s.fails("Reapply", "no conflict here");
    s.home.file("closed file", b"one\ntwo\n");
    let yours = format!("{}\n", "x".repeat(999)).repeat(5000);
    show_conflict(s, "+Recovered", "closed file", &yours);
    assert!(s.exec("Reapply").ends_with("/closed file:2\n"));
    assert_eq!(s.body(), "");
    assert!(s.home.ok(&["cat", "closed file"]) == format!("one\n{yours}"));
    s.exec("Undo");
    assert_eq!(s.home.ok(&["cat", "closed file"]), "one\ntwo\n");
}

pub(super) fn compare_conflict(s: &mut Session) {
    show_conflict(s, "+Recovered", "a", "mine\n");
    s.exec("Compare");
    assert_eq!(
        super::comparing::enter(s, 0),
        ["one\nmine\nthree\n", super::TEXT]
    );
    s.exec("Reapply");
    assert_eq!(s.home.ok(&["cat", "a"]), "one\nmine\nthree\n");
    assert!(s.windows("+Diff").is_empty());
}

pub(super) fn reapply_private(s: &mut Session) {
    show_conflict(s, "+Private+Recovered", "a", "secret\n");
    s.fails("Reapply", "the text is private");
    s.switch("/a");
    assert_eq!(s.body(), super::TEXT);
    s.exec("Del");
    s.switch("+Private+Recovered");
    s.exec("Reapply");
    let peer = Peer::follow(&s.home);
    let mut private = peer.state().private_buffers();
    assert!(private.any(|(_, it)| it.text().to_string() == "one\nsecret\nthree\n"));
}
