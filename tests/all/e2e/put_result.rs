//! `apex put` reports the result of the save, whatever appears in `+Errors`.

use std::fs;
use std::thread;

use apex_core::ids::Shard;
use apex_core::model::entry::{AttachmentKind, SaveCause};
use apex_core::model::proposal::Change;
use apex_core::protocol::Takeover;
use apex_core::protocol::request::{FileRequest, Save};
use apex_core::text::Span;
use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Peer};

use super::{TO_END, screen, source, wait_end};

#[test]
fn output_that_mentions_the_file_does_not_fail_the_put() {
    let home = Home::new();
    let path = home.file("a", b"one\n");
    home.ok(&["open", "a"]);
    // This leader accepts the proposal, but only saves when the test tells it to.
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
    let buffer = ui.wait_buffer(&path, |_| true);
    let shard = Shard::Buffer(buffer);
    ui.wait(|ui| (ui.leader(shard) == Some(ui.attachment())).then_some(()));
    ui.edit(&path, Span::at(0), "zero\n").unwrap();
    thread::scope(|scope| {
        scope.spawn(|| home.ok(&["put", "a"]));
        let command = ui.wait_attached("apex put");
        let output = Change::Append {
            name: text(&home.files().join("+Errors")).into(),
            text: format!("{}:1: warning: field is not written\n", text(&path)),
        };
        ui.propose(vec![output]).unwrap();
        let version = ui.version(&path).unwrap();
        let epoch = ui.state().meta().lease(shard).unwrap().epoch;
        let put = FileRequest::Save(Save::new(buffer, version, epoch, SaveCause::Put));
        ui.ask(put).unwrap();
        ui.wait(|ui| (!ui.state().meta().attachments.contains_key(&command)).then_some(()));
    });
    assert_eq!(fs::read(&path).unwrap(), b"zero\none\n");
}

#[test]
fn a_failed_save_by_the_leading_ui_exits_with_code_4() {
    let home = Home::new();
    let (path, _) = source(&home);
    let mut pty = screen(&home, &path);
    let mut peer = Peer::follow(&home);
    pty.keys(TO_END);
    pty.keys("mine");
    wait_end(&mut peer, &path, "mine");
    fs::write(&path, "theirs\n").unwrap();
    let put = home.run(&["put", text(&path)]);
    assert_eq!(put.code, Some(4), "{}", put.stderr);
    assert!(put.stderr.contains("changed on disk"), "{}", put.stderr);
    assert_eq!(fs::read(&path).unwrap(), b"theirs\n");
}
