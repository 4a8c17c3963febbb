//! Reloads that overlap with each other, with typing and with Put.

use std::fs;

use apex_core::ids::{BufferId, RequestId};
use apex_core::protocol::v2::{Answer, ClientMessage, ErrorCode};

use super::files::{is_modified, put, type_at, window_on};
use super::{Party, TestDaemon, test};

/// Requests a reload. The client decides on nothing until it waits for a reply.
pub(super) async fn request_get(ui: &mut Party, buffer: BufferId) -> RequestId {
    let request = ui.client.next_request();
    ui.send(ClientMessage::FileGet { request, buffer }).await;
    request
}

#[test]
fn overlapping_reloads_of_a_file_and_a_directory_add_each_line_once() {
    test(async {
        let daemon = TestDaemon::start();
        let (directory, path) = (daemon.path("d"), daemon.path("d/a"));
        fs::create_dir(&directory).unwrap();
        let mut text = String::from("a\n");
        fs::write(&path, &text).unwrap();
        let mut ui = daemon.ui().await;
        let (file, _) = window_on(&mut ui, path.to_str().unwrap()).await;
        let (listing, _) = window_on(&mut ui, directory.to_str().unwrap()).await;
        let mut requests = Vec::new();
        for name in ["b", "c", "d"] {
            text.extend([name, "\n"]);
            fs::write(&path, &text).unwrap();
            fs::write(directory.join(name), "").unwrap();
            requests.push(request_get(&mut ui, file).await);
            requests.push(request_get(&mut ui, listing).await);
        }
        for request in requests {
            assert_eq!(ui.reply(request).await, Ok(Answer::Done));
        }
        assert_eq!(ui.text_of(file), text);
        assert_eq!(ui.text_of(listing), text);
        assert!(!is_modified(&ui, file));
    });
}

#[test]
fn text_typed_after_a_reload_was_requested_survives_and_counts_as_modified() {
    test(async {
        let daemon = TestDaemon::start();
        let path = daemon.path("a");
        fs::write(&path, "old\n").unwrap();
        let mut ui = daemon.ui().await;
        let (buffer, view) = window_on(&mut ui, path.to_str().unwrap()).await;
        fs::write(&path, "old\nnew\n").unwrap();
        request_get(&mut ui, buffer).await;
        let second = request_get(&mut ui, buffer).await;
        type_at(&mut ui, view, 0, "mine ");
        assert_eq!(ui.reply(second).await.unwrap_err().code, ErrorCode::Retry);
        assert_eq!(ui.text_of(buffer), "mine old\nnew\n");
        assert!(is_modified(&ui, buffer));
        ui.node().undo(view).unwrap();
        assert_eq!(ui.text_of(buffer), "mine old\n");
        assert!(is_modified(&ui, buffer));
    });
}

#[test]
fn a_put_during_a_reload_does_not_overwrite_the_newer_file() {
    test(async {
        let daemon = TestDaemon::start();
        let path = daemon.path("a");
        fs::write(&path, "old\n").unwrap();
        let mut ui = daemon.ui().await;
        let (buffer, _) = window_on(&mut ui, path.to_str().unwrap()).await;
        fs::write(&path, "new\n").unwrap();
        let get = request_get(&mut ui, buffer).await;
        let error = put(&mut ui, buffer, false).await.unwrap_err();
        assert_eq!(error.code, ErrorCode::ChangedOnDisk);
        ui.reply(get).await.unwrap();
        assert_eq!(ui.text_of(buffer), "new\n");
        assert_eq!(fs::read(&path).unwrap(), b"new\n");
    });
}
