//! Opening and saving files, and running commands.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;

use apex_replica::ids::{Seq, Shard};
use apex_replica::limits;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::comparison::{Description, Mode};
use apex_replica::model::entry::SaveCause;
use apex_replica::model::proposal::Change;
use apex_replica::protocol::comparison::{ComparisonRequest, Content, Show};
use apex_replica::protocol::request::{FileRequest, Inspection, ProcessRequest, Request};
use apex_replica::protocol::{Answer, ClientMessage, Entries, ErrorCode, ServerMessage};
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;

use super::harness::{Attachment, Editor, TestDaemon, query};
use crate::config::OUTLET_LEN_MAX;
use crate::storage::disk::testing::assert_fails;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_file_is_opened_edited_and_put_byte_for_byte() {
    let mut editor = Editor::open(b"a\r\n\xFF\x00b").await;
    assert!(!editor.buffer().is_modified());
    editor.insert(3, "new ");
    assert!(editor.buffer().is_modified());
    assert_eq!(editor.put().await.unwrap(), b"a\r\nnew \xFF\x00b");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_file_that_changed_on_disk_is_not_overwritten_until_it_is_forced() {
    let mut editor = Editor::open("one\n").await;
    editor.insert(0, "mine ");
    editor.daemon.write("file", "two\n");
    let error = assert_fails(editor.put().await, "Put!");
    assert_eq!(error.code, ErrorCode::ChangedOnDisk);
    assert_eq!(editor.on_disk(), b"two\n");
    assert_eq!(editor.ui.put(editor.id, true).await, Ok(Answer::Done));
    assert_eq!(editor.on_disk(), b"mine one\n");
    editor.insert(0, "still ");
    editor.put().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_file_does_not_overwrite_one_that_appeared_meanwhile() {
    let daemon = TestDaemon::start();
    let mut ui = daemon.ui().await;
    let (buffer, is_new) = ui.open(&daemon.path("new")).await.unwrap();
    assert!(is_new);
    ui.until(|ui| ui.leads(buffer)).await;
    daemon.write("new", "theirs");
    let error = ui.put(buffer, false).await.unwrap_err();
    assert_eq!(error.code, ErrorCode::ChangedOnDisk);
    assert_eq!(daemon.read("new"), b"theirs");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_put_under_a_stale_epoch_is_refused() {
    let mut editor = Editor::open("one").await;
    editor.insert(0, "x");
    let (buffer, stale) = (editor.id, editor.ui.version_and_epoch(editor.id));
    let mut second = editor.daemon.take_over().await;
    editor.ui.until(|ui| !ui.leads(buffer)).await;
    second.until(|ui| ui.leads(buffer)).await;
    let answer = editor.ui.put_at(buffer, stale, None, true).await;
    assert_eq!(answer.unwrap_err().code, ErrorCode::Fenced);
    assert_eq!(editor.on_disk(), b"one");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_failure_to_open_or_write_says_why() {
    let daemon = TestDaemon::start();
    fs::set_permissions(daemon.write("file", "one"), Permissions::from_mode(0o444)).unwrap();
    let mut editor = Editor::attach(daemon).await;
    editor.insert(0, "x");
    assert_fails(editor.put().await, "read-only");
    assert_eq!(editor.on_disk(), b"one");
    assert_fails(editor.ui.open("/dev/null").await, "character device");
    assert_fails(editor.ui.open("").await, "no file name");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_directory_is_a_listing_and_opens_once() {
    let daemon = TestDaemon::start_with("d/z", "");
    fs::create_dir(daemon.path("d/sub")).unwrap();
    let mut ui = daemon.ui().await;
    let (buffer, _) = ui.open(&daemon.path("d")).await.unwrap();
    assert_eq!(ui.text(buffer), "sub/\nz\n");
    assert_eq!(ui.buffer(buffer).name(), daemon.path("d/"));
    for name in ["d/", "d/../d/."] {
        assert_eq!(ui.open(&daemon.path(name)).await, Ok((buffer, false)));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_large_file_opens_with_its_first_piece_and_is_complete_later() {
    let daemon = TestDaemon::start();
    let line = "0123456789 abcdefghijklmnopqrstuvwxyz é\n";
    let text = line.repeat(20 * limits::PIECE_LEN_MAX / line.len());
    let path = daemon.write("large", &text);
    let mut ui = daemon.ui().await;
    let (buffer, _) = ui.open(&path).await.unwrap();
    let len = ui.text(buffer).len();
    assert!(len > 0 && len < text.len(), "{len}");
    ui.until(|ui| ui.leads(buffer)).await;
    assert!(ui.text(buffer) == text);
    assert!(!ui.buffer(buffer).is_modified());
    let mut peer = daemon.peer().await;
    assert!(peer.bytes(Inspection::Text(path)).await.unwrap() == text.as_bytes());
    // The log has dropped the first pieces, but a new client still gets all of the text.
    assert!(daemon.tool().await.text(buffer) == text);
    let (shard, from) = (Shard::Buffer(buffer), Seq::new(1));
    let entries = query(Some("main"), Inspection::Entries(shard, from));
    let Ok(Answer::Entries(Entries { floor, head, .. })) = peer.ask(entries).await else {
        panic!("no entries");
    };
    assert!(from < floor && floor < head, "{floor}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn get_reloads_the_file_as_one_undo_step() {
    let mut editor = Editor::open("one\ntwo\n").await;
    let (id, path) = (editor.id, editor.daemon.write("file", "one\n2\nthree\n"));
    assert_eq!(editor.get().await, Ok(Answer::Done));
    editor.ui.until(|ui| !ui.buffer(id).is_modified()).await;
    assert_eq!(editor.text(), "one\n2\nthree\n");
    editor.undo();
    assert_eq!(editor.text(), "one\ntwo\n");
    fs::remove_file(path).unwrap();
    assert_fails(editor.get().await, "cannot read");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_command_writes_to_the_error_window_and_can_be_killed() {
    let daemon = TestDaemon::start();
    let (mut tool, root) = (daemon.tool().await, daemon.root());
    let answer = tool.run(&root, "echo out; echo err >&2; exit 3").await;
    assert!(matches!(answer, Ok(Answer::Started(_))), "{answer:?}");
    tool.until(|it| it.errors(&daemon).ends_with("exit status 3\n"))
        .await;
    assert!(tool.errors(&daemon).starts_with("out\nerr\n"));

    let answer = tool.run(&root, "echo begin; sleep 1000 & sleep 1000").await;
    let Ok(Answer::Started(process)) = answer else {
        panic!("{answer:?}")
    };
    tool.until(|it| it.errors(&daemon).ends_with("begin\n"))
        .await;
    let kill = ProcessRequest::Kill(process);
    assert_eq!(tool.ask(kill).await, Ok(Answer::Done));
    tool.until(|it| it.errors(&daemon).ends_with("killed by signal 15\n"))
        .await;
    assert_fails(tool.run("/no/such", "true").await, "/no/such");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn with_no_ui_a_tool_opens_edits_and_puts_through_the_daemon() {
    let daemon = TestDaemon::start_with("file", "a  \n");
    let mut tool = daemon.tool().await;
    let (buffer, _) = tool.open(&daemon.path("file")).await.unwrap();
    tool.until(|it| it.state().buffer(buffer).and_then(Buffer::saved).is_some())
        .await;
    let put = |version| Change::Put { buffer, version };
    let base = tool.buffer(buffer).version();
    let edit = Change::Edit {
        buffer,
        base,
        splices: vec![Splice::new(Span::new(1, 3), "")],
    };
    let (_, propose) = tool.client.propose(vec![edit, put(base)]).unwrap();
    tool.send(propose).await;
    tool.until(|it| it.buffer(buffer).saved().unwrap().cause == SaveCause::Tool)
        .await;
    assert_eq!(daemon.read("file"), b"a\n");
    assert!(!tool.buffer(buffer).is_modified());

    // Nobody waits for a reply, so a failure goes to the error window.
    daemon.write("file", "theirs\n");
    let changes = vec![put(tool.buffer(buffer).version())];
    let (_, propose) = tool.client.propose(changes).unwrap();
    tool.send(propose).await;
    tool.until(|it| it.errors(&daemon).contains("changed on disk"))
        .await;
    assert_eq!(daemon.read("file"), b"theirs\n");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_follower_that_does_not_read_gets_a_fresh_snapshot_and_delays_nobody() {
    let daemon = TestDaemon::start();
    let mut slow = daemon.tool().await;
    let mut editor = Editor::attach(daemon).await;
    let piece = "x".repeat(limits::PIECE_LEN_MAX / 2);
    for _ in 0..6 * OUTLET_LEN_MAX / piece.len() {
        editor.insert(0, &piece);
        editor.ui.sync().await;
    }
    let (len, mut welcomes) = (editor.text().len(), 0);
    while slow.text(editor.id).len() != len {
        let message = slow.peer.receive().await.unwrap();
        welcomes += usize::from(matches!(message, ServerMessage::Welcome(_)));
        let mut out = Vec::new();
        slow.client.receive(message, &mut out);
        // The client acknowledges the snapshot, and does not request another.
        let is_ack = |sent: &ClientMessage| matches!(sent, ClientMessage::Ack(_));
        assert!(out.iter().all(is_ack), "a gap was seen");
    }
    assert_eq!(welcomes, 1);
}

/// Returns a tool that has overflowed the UI's queue. The UI stays behind until it reads.
async fn leave_behind(editor: &mut Editor) -> Attachment {
    editor.ui.sync().await;
    let mut tool = editor.daemon.tool().await;
    let path = editor.daemon.write("large", "x".repeat(2 * OUTLET_LEN_MAX));
    let (large, _) = tool.open(&path).await.unwrap();
    tool.until(|it| it.state().buffer(large).and_then(Buffer::saved).is_some())
        .await;
    tool
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_has_fallen_behind_decides_only_after_its_snapshot() {
    let mut editor = Editor::open("one\n").await;
    let mut tool = leave_behind(&mut editor).await;
    let path = editor.daemon.write("other", "two\n");
    let show = Show {
        description: Description {
            name: editor.daemon.path("+Diff"),
            ..Description::default()
        },
        sides: [Content::Disk(path), Content::Buffer(editor.id)],
        is_private: false,
        mode: Mode::Show,
    };
    let request = Request::File(FileRequest::Comparison(ComparisonRequest::Show(
        show.into(),
    )));
    let id = tool.client.next_request();
    tool.peer.send_request(id, request).await;
    // The proposal is routed in the step that creates the buffer.
    tool.until(|it| it.state().buffers().any(|(id, _)| it.text(id) == "two\n"))
        .await;
    tokio::select! {
        answer = tool.reply(id) => assert_eq!(answer, Ok(Answer::Done)),
        () = editor.ui.until(|_| false) => {}
    }
    assert_eq!(editor.ui.state().comparisons().count(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn proposals_that_fill_the_queue_while_they_wait_for_a_snapshot_do_not_prevent_it() {
    let mut editor = Editor::open("").await;
    let other = editor.daemon.write("other", "");
    let buffers = [editor.id, editor.ui.open_window(&other).await.0];
    let mut tool = leave_behind(&mut editor).await;
    let text = "y".repeat(OUTLET_LEN_MAX / 2);
    for buffer in buffers {
        let edit = Change::Edit {
            buffer,
            base: tool.buffer(buffer).version(),
            splices: vec![Splice::new(Span::at(0), text.as_str())],
        };
        let (_, propose) = tool.client.propose(vec![edit]).unwrap();
        tool.send(propose).await;
    }
    // The reply shows that the session has routed both.
    tool.open(&other).await.unwrap();

    editor.ui.send(ClientMessage::Ping(1)).await;
    let has_text = |ui: &Attachment, id| ui.buffer(id).text().len_bytes() == text.len() as u64;
    let has_both = |ui: &Attachment| buffers.iter().all(|id| has_text(ui, *id));
    editor.ui.until(has_both).await;
    assert_eq!(buffers.map(|id| editor.ui.text(id) == text), [true; 2]);
}
