//! The `directories` interface: what it does, and what it refuses a hostile tool.

use std::fs;
use std::os::unix::fs::symlink;

use super::workspace::Workspace;

#[test]
fn directories_are_read_and_watched_only_within_the_roots() {
    let ws = Workspace::new("caller", false);
    ws.write("sub/deep/b.txt", "");
    symlink(ws.home.path(), ws.path("outside")).unwrap();
    symlink("sub", ws.path("inside")).unwrap();
    symlink("loop", ws.path("loop")).unwrap();
    ws.check(&[
        ("dir,read,@", "a.txt:1 inside:2@ loop:0@ outside:0@ sub:2"),
        ("dir,read,@/inside", "deep:2"),
        ("dir,read,@/outside", "error 1"),
        ("dir,read,@/.git", "error 1"),
        ("dir,read,@/a.txt", "error 3"),
        ("dir,read,@/sub/..", "error 4"),
        ("dir,watch,1,@/outside", "error 1"),
        ("dir,watch,1025,@", "error 6"),
        ("dir,watch,1,@/sub", "ok"),
    ]);
    ws.write("sub/c.txt", "");
    ws.wait_event("@/sub 2");
    ws.check(&[("flood,dir,watch,1,@/sub/deep", "15")]);
}

#[test]
fn only_an_allowed_tool_creates_directories_and_fills_the_trash() {
    let mut ws = Workspace::new("caller", false);
    ws.write("old/deep/b.txt", "kept\n");
    ws.write("keys/pass.1/mail", "secret\n");
    ws.check(&[
        ("dir,writable,@", "error 2"),
        ("dir,create,@/new", "error 2"),
        ("dir,trash,@/old", "error 2"),
    ]);
    ws.home.ok(&["trust"]);
    ws.open("old/deep/b.txt");
    ws.check(&[
        ("dir,writable,@", "ok"),
        ("dir,writable,/", "error 1"),
        ("dir,create,@/new/inner", "ok"),
        ("dir,create,@/new", "error 11"),
        ("dir,create,@/.git/hooks", "error 1"),
        ("dir,trash,@", "error 1"),
        ("dir,trash,@/.git", "error 1"),
        ("dir,trash,@/keys", "error 10"),
        ("dir,trash,@/missing", "error 3"),
        ("insert,un", "ok"),
        ("dir,trash,@/old", "error 10"),
    ]);
    ws.ok("Put");
    ws.check(&[("dir,trash,@/old", "ok")]);
    assert!(ws.path("new/inner").is_dir() && !ws.path("old").exists());
    let trashed = ws.home.path().join("data/Trash/files/old/deep/b.txt");
    assert_eq!(fs::read_to_string(trashed).unwrap(), "unkept\n");
}
