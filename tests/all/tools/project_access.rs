//! The `files` interface: what it does, and what it refuses a hostile tool.

use std::fs;
use std::os::unix::fs::symlink;

use apex_tests::harness::home::Patience;

use super::workspace::Workspace;

#[test]
fn a_tool_cannot_leave_its_roots_or_reach_private_files() {
    let ws = Workspace::new("caller", false);
    let outside = ws.write("../outside/secret", "secret");
    symlink(outside.parent().unwrap(), ws.path("out")).unwrap();
    symlink(ws.path(".git"), ws.path("meta")).unwrap();
    ws.write("keys/key", "secret");
    ws.home.ok(&["set", "private.patterns", "*/keys/key"]);
    ws.check(&[
        ("create,@/new,x", "error 2"),
        ("root,@/not/yet", "@"),
        ("kind,@/a.txt", "1"),
        ("read,@/a.txt", "one\n"),
    ]);
    ws.home.ok(&["trust"]);
    for call in [
        "root,%",
        "kind,%",
        "modified,%",
        "read,%",
        "list,%",
        "watch,%",
        "load,%",
        "search,%,s,9",
        "create,%,x",
        "delete,%",
        "rename,%,@/b",
        "rename,@/a.txt,%",
    ] {
        for (path, error) in [
            ("@/out/secret", "error 1"),
            ("@-sibling/x", "error 1"),
            ("@/../outside/secret", "error 4"),
            ("a.txt", "error 4"),
        ] {
            ws.check(&[(&call.replace('%', path), error)]);
        }
    }
    ws.check(&[
        ("read,@/meta/config", "error 1"),
        ("create,@/.git/hooks/pre-commit,x", "error 1"),
        ("rename,@/.git,@/b", "error 1"),
        ("read,@/keys/key", "error 10"),
        ("load,@/keys/key", "error 10"),
        ("delete,@/keys/key", "error 10"),
        ("rename,@/keys,@/b", "error 10"),
        ("search,@,secret,0", "ok"),
        ("search,@,one,0", "truncated"),
        ("delete,@/out", "ok"),
    ]);
    assert!(outside.exists());
}

#[test]
fn every_file_call_has_a_limit() {
    let ws = Workspace::new("caller", false);
    ws.home.ok(&["trust"]);
    fs::File::create(ws.path("huge"))
        .unwrap()
        .set_len(65 << 20)
        .unwrap();
    ws.check(&[
        ("kind,*4097", "error 6"),
        ("read,@/huge", "error 6"),
        ("load,@/huge", "error 6"),
        ("load,@/missing", "error 3"),
        ("create,@/b,*4194305", "error 6"),
        ("search,@,*4097,1", "error 6"),
        ("search,@,x,100001", "error 6"),
        ("search,@,(,1", "error 4"),
        ("flood,churn,@", "1024"),
        ("flood,watch,@", "16"),
        ("list,@", "error 6"),
        ("flood,delete,@/missing", "64"),
    ]);
}

#[test]
fn file_operations_keep_unsaved_text_and_overwrite_nothing() {
    for has_ui in [false, true] {
        let mut ws = Workspace::new("caller", has_ui);
        ws.home.ok(&["trust"]);
        ws.check(&[
            ("create,@/d/b.txt,two", "ok"),
            ("create,@/d/b.txt,other", "error 11"),
            ("rename,@/a.txt,@/d/b.txt", "error 11"),
            ("delete,@/d", "error 11"),
            ("insert,unsaved", "ok"),
            ("delete,@/a.txt", "error 10"),
            ("rename,@/a.txt,@/d/a.txt", "ok"),
        ]);
        ws.open("d/b.txt");
        ws.check(&[
            ("rename,@/d,@/e", "ok"),
            ("read,@/e/b.txt", "two"),
            ("delete,@/e/b.txt", "ok"),
        ]);
        ws.ok("Putall");
        assert_eq!(ws.on_disk("e/a.txt"), "unsavedone\n");
        assert!(
            ["a.txt", "d", "e/b.txt"]
                .iter()
                .all(|name| !ws.path(name).exists())
        );
    }
}

#[test]
fn a_loaded_buffer_is_deleted_on_release_unless_it_was_edited() {
    for has_ui in [false, true] {
        let mut ws = Workspace::new("caller", has_ui);
        let paths = ["b", "c", "d"].map(|name| ws.write(name, "text\n"));
        let ids = ["b", "c", "d"].map(|name| ws.call(&format!("load,@/{name}")));
        let mut peer = ws.peer();
        assert_eq!(
            peer.state()
                .windows_of(peer.buffer(&paths[0]).unwrap().0)
                .count(),
            0
        );
        peer.edit(&paths[0], apex_core::text::Span::at(0), "new ")
            .unwrap();
        for id in &ids[..2] {
            ws.call(&format!("unload,{id}"));
        }
        peer.wait(|peer| peer.buffer(&paths[1]).is_none().then_some(()));
        assert_eq!(ws.text("d"), "text\n");
        ws.home.ok(&["tool", "revoke", "caller"]);
        peer.wait(|peer| peer.buffer(&paths[2]).is_none().then_some(()));
        ws.switch("b");
        ws.ok("Putall");
        assert_eq!(ws.on_disk("b"), "new text\n");
    }
}

#[test]
fn a_watch_follows_new_and_moved_directories_and_honours_ignore_files() {
    let ws = Workspace::new("caller", false);
    ws.write(".gitignore", "/target\n*.o\n");
    ws.check(&[("watch,@", "ok")]);
    for name in ["target/ignored", ".git/ignored", "d/e/ignored.o", "d/e/f"] {
        ws.write(name, "");
    }
    ws.wait_event("@/d/e/f 1");
    fs::rename(ws.path("d"), ws.path("c")).unwrap();
    ws.wait_event("@/d/e/f 3");
    ws.wait_event("@/c/e/f 1");
    ws.write("c/e/f", "changed");
    ws.wait_event("@/c/e/f 2");
    assert!(!ws.call("events").contains("ignored"));
    ws.write(".gitignore", "");
    ws.wait_event("@/c/e/ignored.o 1");
}

#[test]
fn a_watch_notices_that_an_ignored_file_becomes_tracked() {
    let ws = Workspace::new("caller", false);
    ws.write(".git/config", "");
    ws.home.git(&["init"]);
    ws.write(".gitignore", "/target\n");
    ws.write("target/kept", "");
    ws.check(&[("watch,@", "ok")]);
    let patience = Patience::new();
    while !ws.call("events").contains("@/a.txt 2") {
        patience.check(|| "the watch has not begun".into());
        ws.write("a.txt", "changed");
    }
    ws.home.git(&["add", "-f", "target/kept"]);
    ws.wait_event("@/target/kept 1");
}
