//! Reloads that overlap with each other, with typing and with Put.

use apex_replica::protocol::{Answer, ErrorCode};

use super::harness::{Editor, TestDaemon};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn overlapping_reloads_of_a_file_and_a_directory_add_each_line_once() {
    let mut text = String::from("a\n");
    let daemon = TestDaemon::start_with("d/a", &text);
    let mut ui = daemon.ui().await;
    let (file, _) = ui.open_window(&daemon.path("d/a")).await;
    let (listing, _) = ui.open_window(&daemon.path("d")).await;
    let mut requests = Vec::new();
    for name in ["b", "c", "d"] {
        text.extend([name, "\n"]);
        daemon.write("d/a", &text);
        daemon.write(&format!("d/{name}"), "");
        requests.push(ui.request_get(file).await);
        requests.push(ui.request_get(listing).await);
    }
    for request in requests {
        assert_eq!(ui.reply(request).await, Ok(Answer::Done));
    }
    assert_eq!(ui.text(file), text);
    assert_eq!(ui.text(listing), text);
    assert!(!ui.buffer(file).is_modified());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn text_typed_after_a_reload_was_requested_survives_and_counts_as_modified() {
    let mut editor = Editor::open("old\n").await;
    editor.daemon.write("file", "old\nnew\n");
    editor.ui.request_get(editor.id).await;
    let second = editor.ui.request_get(editor.id).await;
    editor.insert(0, "mine ");
    let error = editor.ui.reply(second).await.unwrap_err();
    assert_eq!(error.code, ErrorCode::Retry);
    assert_eq!(editor.text(), "mine old\nnew\n");
    assert!(editor.buffer().is_modified());
    editor.undo();
    assert_eq!(editor.text(), "mine old\n");
    assert!(editor.buffer().is_modified());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_put_during_a_reload_does_not_overwrite_the_newer_file() {
    let mut editor = Editor::open("old\n").await;
    editor.daemon.write("file", "new\n");
    let get = editor.ui.request_get(editor.id).await;
    let error = editor.put().await.unwrap_err();
    assert_eq!(error.code, ErrorCode::ChangedOnDisk);
    editor.ui.reply(get).await.unwrap();
    assert_eq!(editor.text(), "new\n");
    assert_eq!(editor.on_disk(), b"new\n");
}
