//! Uploads and downloads, as the gateway and the disk see them.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::PathBuf;

use apex_tests::harness::home::Patience;
use serde_json::json;

use super::client::{Socket, User};

/// Returns a socket for transfers, and a file that is alone in its directory.
fn start(user: &User, options: &[&str]) -> (Socket, PathBuf) {
    let file = user.0.path().join("uploads/a");
    fs::create_dir_all(file.parent().unwrap()).unwrap();
    fs::write(&file, "old").unwrap();
    (user.start(options).log_in().knock_at("/ws?transfer"), file)
}

#[test]
fn a_viewer_gets_no_socket_for_transfers() {
    let user = User::new();
    let (socket, _) = start(&user, &["--read-only"]);
    assert_eq!(socket.close_code(), 4403);
}

#[test]
fn an_interrupted_upload_leaves_only_the_old_file() {
    let user = User::new();
    for last_words in ["", "{\"write\":99}\n\"commit\"\n"] {
        let (mut socket, file) = start(&user, &[]);
        socket.transfer(&json!({ "replace": file }), "", "done");
        socket.transfer(&json!({ "write": 3 }), "new", "done");
        socket.send(last_words.into());
        drop(socket);
        let patience = Patience::new();
        while fs::read_dir(file.parent().unwrap()).unwrap().count() > 1 {
            patience.check(|| "the temporary file remains".into());
        }
        assert_eq!(fs::read(&file).unwrap(), b"old");
    }
}

#[test]
fn a_file_that_appears_during_an_upload_is_kept() {
    let user = User::new();
    let (mut socket, file) = start(&user, &[]);
    socket.transfer(&json!({ "create": file }), "", "exists");
    fs::remove_file(&file).unwrap();
    socket.transfer(&json!({ "create": file }), "", "done");
    fs::write(&file, "theirs").unwrap();
    socket.transfer(&json!("commit"), "", "failed");
    assert_eq!(fs::read(&file).unwrap(), b"theirs");
}

#[test]
fn a_file_with_another_hard_link_is_not_replaced() {
    let user = User::new();
    let (mut socket, file) = start(&user, &[]);
    fs::hard_link(&file, file.with_file_name("b")).unwrap();
    socket.transfer(&json!({ "replace": file }), "", "other hard links");
}

#[test]
fn a_replacement_keeps_the_link_and_the_mode() {
    let user = User::new();
    let (mut socket, file) = start(&user, &[]);
    let link = file.with_file_name("link");
    symlink(&file, &link).unwrap();
    fs::set_permissions(&file, Permissions::from_mode(0o750)).unwrap();
    let place = json!({ "path": file.parent(), "rows": ["link@ M"] });
    socket.transfer(&json!({ "find": place }), "", "uploads/link\"");
    socket.transfer(&json!({ "replace": link }), "", "done");
    socket.transfer(&json!({ "write": 3 }), "new", "done");
    socket.transfer(&json!("commit"), "", "done");
    assert_eq!(fs::read(&file).unwrap(), b"new");
    assert_eq!(file.metadata().unwrap().permissions().mode() & 0o777, 0o750);
    assert!(link.is_symlink());
    let directory = file.parent().unwrap().to_str().unwrap();
    let listed = user
        .0
        .json(&["history", "timeline", "-C", directory, "--json"]);
    assert_eq!(listed[0]["summary"], "upload a");
    user.0.ok(&[
        "history",
        "undo",
        "-C",
        directory,
        &listed[0]["id"].to_string(),
    ]);
    assert_eq!(fs::read(&file).unwrap(), b"old");
    user.0.ok(&["set", "history.exclude", "*/uploads/a"]);
    socket.transfer(&json!({ "create": file }), "", "history.exclude");
}
