//! One buffer for each canonical path, and names resolved as the kernel resolves them.

use apex_replica::replica::buffers;
use std::fs;
use std::os::unix::fs::symlink;

use apex_replica::model::entry::BufferOp;

use super::harness::TestDaemon;
use crate::storage::disk::testing::assert_fails;

/// Starts a daemon with `real/x`, `x` and `link`, which points to `real/sub`.
fn with_linked_tree() -> TestDaemon {
    let daemon = TestDaemon::start_with("real/x", "meant");
    daemon.write("x", "other");
    fs::create_dir(daemon.path("real/sub")).unwrap();
    symlink("real/sub", daemon.path("link")).unwrap();
    daemon
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_path_to_a_file_opens_one_buffer_even_at_the_same_time() {
    let daemon = with_linked_tree();
    symlink("real/x", daemon.path("alias")).unwrap();
    symlink("link/new", daemon.path("dangling")).unwrap();
    let mut ui = daemon.ui().await;
    for names in [
        ["alias", "real/x", "link/../x"],
        ["link", "real/sub/", "real//sub/."],
        ["dangling", "link/new", "real/sub/new"],
    ] {
        let mut requests = Vec::new();
        for name in names {
            requests.push(ui.request_open(&daemon.root(), name).await);
        }
        let first = ui.reply(requests[0]).await.unwrap();
        for request in &requests[1..] {
            assert_eq!(ui.reply(*request).await.unwrap(), first, "{names:?}");
        }
    }
    for name in ["missing/../x", "x/../x", "x/"] {
        ui.open(&daemon.path(name)).await.unwrap_err();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_renamed_buffer_can_save_its_own_file_but_not_another_open_one() {
    let daemon = with_linked_tree();
    let mut ui = daemon.ui().await;
    let (own, view) = ui.open_window(&daemon.path("real/x")).await;
    let (other, _) = ui.open_window(&daemon.path("x")).await;
    let name = daemon.path("link/../x");
    let rename = BufferOp::Name { name, group: None };
    ui.node().append_buffer(other, rename.clone()).unwrap();
    assert_fails(ui.put(other, false).await, "already open");
    ui.node().append_buffer(own, rename).unwrap();
    ui.insert(view, 0, "well ");
    ui.put(own, false).await.unwrap();
    assert_eq!(daemon.read("real/x"), b"well meant");
    assert_eq!(daemon.read("x"), b"other");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_forced_put_creates_missing_directories() {
    let daemon = TestDaemon::start();
    let mut ui = daemon.ui().await;
    let (buffer, view) = ui.open_window(&daemon.path("a/b/c")).await;
    ui.insert(view, 0, "new");
    let error = ui.put(buffer, false).await.unwrap_err();
    let advice = format!("`Put!` creates {}", daemon.path("a/b"));
    assert!(error.message.ends_with(&advice), "{error}");
    assert!(!fs::exists(daemon.path("a")).unwrap());
    ui.put(buffer, true).await.unwrap();
    assert_eq!(daemon.read("a/b/c"), b"new");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_put_reaches_all_hard_links_and_backs_up_only_files_that_are_not_private() {
    let daemon = TestDaemon::start();
    let backups = daemon.paths.state_dir.join("backups");
    let mut ui = daemon.ui().await;
    for (name, private) in [("secret", Some("yes")), ("plain", None)] {
        let (path, link) = (daemon.write(name, "old"), format!("{name}.link"));
        fs::hard_link(&path, daemon.path(&link)).unwrap();
        let (buffer, view) = ui.open_window(&path).await;
        buffers::set_buffer(ui.node(), buffer, "private", private).unwrap();
        ui.insert(view, 0, "c");
        ui.put(buffer, false).await.unwrap();
        assert_eq!(daemon.read(&link), b"cold");
        assert_eq!(backups.exists(), private.is_none());
    }
    assert_eq!(fs::read_dir(backups).unwrap().count(), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restart_removes_temporary_files_and_reports_backups() {
    let daemon = TestDaemon::start();
    daemon.tool().await.open(&daemon.path("a")).await.unwrap();
    let backup = daemon.write("XDG_STATE_HOME/apex/backups/0123-a", "old");
    let leftover = daemon.write(".apex-9999999-0-a", "ne");
    let daemon = TestDaemon::start_in(daemon.stop().await);
    let mut ui = daemon.ui().await;
    ui.until(|ui| ui.has_notice(&[&backup])).await;
    assert!(fs::exists(backup).unwrap() && !fs::exists(leftover).unwrap());
}
