//! One buffer for each canonical path, and names resolved as the kernel resolves them.

use std::fs;
use std::os::unix::fs::symlink;

use apex_core::model::entry::BufferOp;
use apex_core::protocol::v2::ClientMessage;

use super::files::{put, type_at, window_on};
use super::{TestDaemon, test};

/// Creates `real/x`, `x` and `link`, which points to `real/sub`. Returns their directory.
fn linked_tree(daemon: &TestDaemon) -> String {
    fs::create_dir_all(daemon.path("real/sub")).unwrap();
    fs::write(daemon.path("real/x"), "meant").unwrap();
    fs::write(daemon.path("x"), "other").unwrap();
    symlink("real/sub", daemon.path("link")).unwrap();
    daemon.dir.path().to_str().unwrap().into()
}

#[test]
fn every_path_to_a_file_opens_one_buffer_even_at_the_same_time() {
    test(async {
        let daemon = TestDaemon::start();
        let root = linked_tree(&daemon);
        symlink("real/x", daemon.path("alias")).unwrap();
        symlink("link/new", daemon.path("dangling")).unwrap();
        let mut ui = daemon.ui().await;
        for names in [
            ["alias", "real/x", "link/../x"],
            ["link", "real/sub/", "real//sub/."],
            ["dangling", "link/new", "real/sub/new"],
        ] {
            let requests = names.map(|_| ui.client.next_request());
            for (name, request) in names.into_iter().zip(requests) {
                let (directory, path) = (root.clone(), name.into());
                ui.send(ClientMessage::FileOpen {
                    request,
                    directory,
                    path,
                })
                .await;
            }
            let first = ui.reply(requests[0]).await.unwrap();
            for request in &requests[1..] {
                assert_eq!(ui.reply(*request).await.unwrap(), first, "{names:?}");
            }
        }
        for name in ["missing/../x", "x/../x", "x/"] {
            ui.open(&format!("{root}/{name}")).await.unwrap_err();
        }
    });
}

#[test]
fn a_renamed_buffer_can_save_its_own_file_but_not_another_open_one() {
    test(async {
        let daemon = TestDaemon::start();
        let root = linked_tree(&daemon);
        let mut ui = daemon.ui().await;
        let (own, view) = window_on(&mut ui, &format!("{root}/real/x")).await;
        let (other, _) = window_on(&mut ui, &format!("{root}/x")).await;
        let rename = BufferOp::Name {
            name: format!("{root}/link/../x"),
            group: None,
        };
        ui.node().append_buffer(other, rename.clone()).unwrap();
        let error = put(&mut ui, other, false).await.unwrap_err();
        assert!(error.message.contains("already open"), "{error}");
        ui.node().append_buffer(own, rename).unwrap();
        type_at(&mut ui, view, 0, "well ");
        put(&mut ui, own, false).await.unwrap();
        assert_eq!(fs::read(daemon.path("real/x")).unwrap(), b"well meant");
        assert_eq!(fs::read(daemon.path("x")).unwrap(), b"other");
    });
}

#[test]
fn only_a_forced_put_creates_missing_directories() {
    test(async {
        let daemon = TestDaemon::start();
        let path = daemon.path("a/b/c");
        let mut ui = daemon.ui().await;
        let (buffer, view) = window_on(&mut ui, path.to_str().unwrap()).await;
        type_at(&mut ui, view, 0, "new");
        let error = put(&mut ui, buffer, false).await.unwrap_err();
        let advice = format!("Put! creates {}", daemon.path("a/b").display());
        assert!(error.message.ends_with(&advice), "{error}");
        assert!(!daemon.path("a").exists());
        put(&mut ui, buffer, true).await.unwrap();
        assert_eq!(fs::read(path).unwrap(), b"new");
    });
}

#[test]
fn a_put_reaches_all_hard_links_and_backs_up_only_files_that_are_not_private() {
    test(async {
        let daemon = TestDaemon::start();
        let backups = daemon.paths.state_dir.join("backups");
        let mut ui = daemon.ui().await;
        for (name, private) in [("secret", Some("yes")), ("plain", None)] {
            let (path, link) = (daemon.path(name), daemon.path(&format!("{name}.link")));
            fs::write(&path, "old").unwrap();
            fs::hard_link(&path, &link).unwrap();
            let (buffer, view) = window_on(&mut ui, path.to_str().unwrap()).await;
            ui.node().set_buffer(buffer, "private", private).unwrap();
            type_at(&mut ui, view, 0, "c");
            put(&mut ui, buffer, false).await.unwrap();
            assert_eq!(fs::read(link).unwrap(), b"cold");
            assert_eq!(backups.exists(), private.is_none());
        }
        assert_eq!(fs::read_dir(backups).unwrap().count(), 0);
    });
}

#[test]
fn a_restart_removes_temporary_files_and_reports_backups() {
    test(async {
        let daemon = TestDaemon::start();
        daemon
            .tool()
            .await
            .open(daemon.path("a").to_str().unwrap())
            .await
            .unwrap();
        let leftover = daemon.path(".apex-9999999-0-a");
        let backup = daemon.paths.state_dir.join("backups/0123-a");
        fs::create_dir_all(backup.parent().unwrap()).unwrap();
        fs::write(&backup, "old").unwrap();
        fs::write(&leftover, "ne").unwrap();
        let daemon = TestDaemon::start_in(daemon.end().await, |_| {});
        let mut ui = daemon.ui().await;
        ui.until(|ui| {
            let mut notices = ui.client.node().unwrap().state().meta().notices.values();
            notices.any(|notice| notice.text.contains(backup.to_str().unwrap()))
        })
        .await;
        assert!(backup.exists() && !leftover.exists());
    });
}
