//! Drives the service alone, in a session that the daemon leads.

mod many_files;
mod own_saves;

use apex_replica::ids::Shard;
use apex_replica::limits::GRACE_UI_MS;
use apex_replica::model::entry::{AttachmentKind, BufferOp, SaveCause};
use apex_replica::model::proposal::Change;
use apex_replica::model::records::TOOLS_UNLISTED;
use apex_replica::protocol::request::Save;
use apex_replica::replica::authority::Output;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;
use tokio::sync::mpsc::UnboundedReceiver;

use super::*;
use crate::session::context::InToolHost;
use crate::storage::disk::DiskError;
use crate::storage::disk::testing::TempDir;

struct Rig {
    ctx: Context,
    files: Files,
    events: UnboundedReceiver<Event>,
    client: Reply,
    dir: TempDir,
}

impl Rig {
    fn new() -> Self {
        let (mut ctx, dir) = (Context::for_test(), TempDir::new());
        let client = ctx.attach(1, AttachmentKind::Tool);
        let (files, events) = Self::service(&ctx, &dir);
        Self {
            ctx,
            files,
            events,
            client,
            dir,
        }
    }

    fn service(ctx: &Context, dir: &TempDir) -> (Files, UnboundedReceiver<Event>) {
        let ((mailbox, events), journals) = (Mailbox::channel(), dir.path().join("journals"));
        let (daemon, _) = DaemonHandle::new();
        let files = Files::new(
            ctx,
            mailbox,
            KnownFiles::default(),
            journals,
            daemon,
            &History::default(),
        );
        (files, events)
    }

    /// Forgets everything that is not journaled.
    fn restart(&mut self) {
        (self.files, self.events) = Self::service(&self.ctx, &self.dir);
        self.files.restore(&self.ctx);
        self.files.journal_started(&mut self.ctx);
    }

    /// Lets the service's next deadline pass.
    fn wait(&mut self) {
        let deadline = self.files.next_deadline().unwrap();
        self.files.tick(&mut self.ctx, deadline);
        self.advance();
    }

    /// Disconnects a client, and lets the authority's clock run on.
    fn disconnect(&mut self, client: &Reply, ms: u64) {
        let (now, ctx) = (self.ctx.now(), &mut self.ctx);
        let connection = client.connection().unwrap();
        ctx.authority.disconnect(now, connection, &mut ctx.out);
        ctx.authority.tick(now.after(ms), &mut ctx.out);
    }

    fn write(&self, name: &str, text: &str) -> String {
        let path = self.dir.path().join(name);
        std::fs::write(&path, text).unwrap();
        path.to_str().unwrap().into()
    }

    fn text(&self, id: BufferId) -> Option<String> {
        Some(self.ctx.state().buffer(id)?.text().to_string())
    }

    /// Does what the session's loop does after a step.
    fn advance(&mut self) {
        self.files.advance(&mut self.ctx);
        let is_outcome = |output: &Output| matches!(output, Output::Decided(..));
        while let Some(index) = self.ctx.out.iter().position(is_outcome) {
            if let Output::Decided(id, outcome) = self.ctx.out.remove(index) {
                self.files.decided(&mut self.ctx, id, &outcome);
            }
        }
    }

    async fn step(&mut self) {
        let event = self.events.recv().await.unwrap();
        self.files.event(&mut self.ctx, event);
    }

    fn send(&mut self, request: FileRequest) {
        self.files
            .request(&mut self.ctx, self.client.clone(), request);
    }

    async fn answer(&mut self) -> Response {
        loop {
            self.advance();
            if let Some(answer) = self.ctx.answers(&self.client).pop() {
                return answer;
            }
            self.step().await;
        }
    }

    /// Waits for the reply to an open, and for the whole text.
    async fn opened(&mut self) -> BufferId {
        let Ok(Answer::Opened { buffer, .. }) = self.answer().await else {
            panic!("not opened");
        };
        while self.files.tracker.loader.is_loading(buffer) {
            self.step().await;
        }
        buffer
    }

    async fn load(&mut self, name: &str) -> BufferId {
        self.send(FileRequest::Load(self.write(name, "old\n")));
        self.opened().await
    }

    fn edit(&mut self, buffer: BufferId) {
        let base = self.ctx.state().buffer(buffer).unwrap().version();
        let splices = vec![Splice::new(Span::at(0), "new ")];
        self.ctx.propose(vec![Change::Edit {
            buffer,
            base,
            splices,
        }]);
    }

    fn save(&mut self, buffer: BufferId) {
        let node = self.ctx.authority.node();
        let lease = node.log().lease(Shard::Buffer(buffer)).unwrap();
        let version = node.state().buffer(buffer).unwrap().version();
        let save = Save::new(buffer, version, lease.epoch, SaveCause::Put);
        let mut leader = self.client.clone();
        leader.attachment = lease.holder;
        self.files
            .request(&mut self.ctx, leader, FileRequest::Save(save));
    }

    fn subscribe(&mut self, number: u64, topic: Topic) -> Reply {
        let client = self.ctx.attach(number, AttachmentKind::Tool);
        self.files.subscribe(&mut self.ctx, client.clone(), topic);
        client
    }

    fn watch(&mut self, number: u64, buffer: BufferId, includes_past: bool) -> Reply {
        self.subscribe(number, file_error(buffer, includes_past))
    }
}

const fn file_error(buffer: BufferId, includes_past: bool) -> Topic {
    Topic::FileError {
        buffer,
        includes_past,
    }
}

fn open(path: &str) -> FileRequest {
    let (directory, path) = ("/".into(), path.into());
    FileRequest::Open { directory, path }
}

#[test]
fn a_piece_keeps_code_points_whole() {
    let start = "a".repeat(apex_replica::limits::PIECE_LEN_MAX - 1);
    assert_eq!(first_piece(&format!("{start}é")), start);
    assert_eq!(first_piece("aé"), "aé");
}

#[tokio::test]
async fn a_scripts_save_waits_for_starting_tools_and_is_refused_if_they_are_late() {
    let mut rig = Rig::new();
    let id = rig.load("a").await;
    rig.edit(id);
    rig.ctx.in_tool_host = InToolHost::Used;
    rig.ctx.append_meta(TOOLS_UNLISTED.set("on").into());
    let path = rig.dir.path().join("a");

    rig.save(id);
    rig.wait();
    let error = rig.answer().await.unwrap_err();
    assert!(error.message.contains("is still starting"), "{error}");
    assert_eq!(std::fs::read_to_string(&path).unwrap(), "old\n");

    rig.save(id);
    rig.advance();
    assert!(rig.files.is_save_waiting());
    rig.ctx.append_meta(TOOLS_UNLISTED.clear().into());
    assert_eq!(rig.answer().await, Ok(Answer::Done));
    assert_eq!(std::fs::read_to_string(&path).unwrap(), "new old\n");
}

#[tokio::test]
async fn a_save_waits_for_its_hook_and_writes_the_file() {
    let mut rig = Rig::new();
    let path = rig.write("a", "old\n");
    rig.send(open(&path));
    let id = rig.opened().await;
    let (order, deadline_ms) = (0, 1000);
    let tool = rig.subscribe(2, Topic::Saves { order, deadline_ms });
    rig.edit(id);
    rig.save(id);
    rig.advance();
    assert!(rig.files.is_save_waiting());
    assert_eq!(rig.ctx.answers(&tool).len(), 1);
    rig.files
        .request(&mut rig.ctx, tool, FileRequest::ContinueSave(1));
    assert_eq!(rig.answer().await, Ok(Answer::Done));
    assert_eq!(std::fs::read_to_string(path).unwrap(), "new old\n");
    assert!(!rig.ctx.state().buffer(id).unwrap().is_modified());
}

#[tokio::test]
async fn a_changed_file_is_not_overwritten_and_each_subscriber_is_told_once() {
    let mut rig = Rig::new();
    let id = rig.load("a").await;
    let (subscriber, other) = (rig.watch(2, id, false), rig.watch(3, id, false));
    let unrelated = file_error(BufferId::new(0), false);
    rig.files.subscribe(&mut rig.ctx, other.clone(), unrelated);
    rig.edit(id);
    rig.write("a", "theirs\n");
    for _ in 0..2 {
        rig.save(id);
        assert_eq!(
            rig.answer().await.unwrap_err().code,
            ErrorCode::ChangedOnDisk
        );
    }
    assert_eq!(rig.ctx.answers(&subscriber).len(), 1);
    assert_eq!(rig.ctx.answers(&other), []);
    rig.send(FileRequest::Reload(id));
    assert_eq!(rig.answer().await, Ok(Answer::Done));
    assert_eq!(rig.text(id).unwrap(), "theirs\n");
}

#[tokio::test]
async fn a_failed_load_reaches_its_subscribers_and_cannot_be_saved() {
    let mut rig = Rig::new();
    rig.send(open(&rig.write("a", "old\n")));
    let Ok(Answer::Opened { buffer, .. }) = rig.answer().await else {
        panic!("not opened");
    };
    let early = rig.watch(2, buffer, false);
    let step = loading::Step::End(Err(DiskError::LinkLoop("/a".into())));
    let failure = Work::Load(loading::Event { buffer, step });
    rig.files.event(&mut rig.ctx, Event(Box::new(failure)));
    let clients = [
        early,
        rig.watch(3, buffer, true),
        rig.watch(4, buffer, false),
    ];
    assert_eq!(clients.map(|it| rig.ctx.answers(&it).len()), [1, 1, 0]);
    rig.save(buffer);
    assert_eq!(rig.answer().await.unwrap_err().code, ErrorCode::Denied);
}

#[tokio::test]
async fn opening_a_buffer_without_a_window_reads_its_changed_file() {
    let mut rig = Rig::new();
    let id = rig.load("a").await;
    rig.send(open(&rig.write("a", "theirs\n")));
    assert_eq!(rig.opened().await, id);
    assert_eq!(rig.text(id).unwrap(), "theirs\n");
}

#[tokio::test]
async fn a_restart_releases_only_the_loaded_buffers_that_nobody_uses() {
    let mut rig = Rig::new();
    let (unused, edited, shown) = (
        rig.load("a").await,
        rig.load("b").await,
        rig.load("c").await,
    );
    rig.edit(edited);
    let (buffer, address) = (shown, String::new());
    rig.ctx.propose(vec![Change::Show { buffer, address }]);
    rig.send(open(&rig.write("d", "old\n")));
    let opened = rig.opened().await;
    let earliest = rig.ctx.now().after(GRACE_UI_MS);
    rig.restart();
    rig.advance();
    assert!(rig.text(unused).is_some() && rig.files.next_deadline() >= Some(earliest));
    rig.wait();
    let exists = [unused, edited, shown, opened].map(|id| rig.text(id).is_some());
    assert_eq!(exists, [false, true, true, true]);
    assert_eq!(rig.files.next_deadline(), None);
}

#[tokio::test]
async fn an_orphan_that_is_used_during_the_grace_period_stays() {
    let mut rig = Rig::new();
    let (edited, opened, held) = (
        rig.load("a").await,
        rig.load("b").await,
        rig.load("c").await,
    );
    rig.restart();
    // Unlike a proposal, a leader's own edit opens no window.
    let (splices, group, dot) = (Splice::new(Span::at(0), "new ").into(), None, None);
    let edit = BufferOp::Edit {
        splices,
        group,
        dot,
    };
    rig.ctx
        .authority
        .node_mut()
        .append_buffer(edited, edit)
        .unwrap();
    rig.send(open(&rig.write("b", "old\n")));
    assert_eq!((rig.opened().await, rig.load("c").await), (opened, held));
    rig.wait();
    assert!(
        [edited, opened, held]
            .iter()
            .all(|id| rig.text(*id).is_some())
    );
    rig.send(FileRequest::Unload(held));
    rig.advance();
    assert_eq!(rig.text(held), None);
}

#[tokio::test]
async fn an_unload_waits_for_a_disconnected_leader() {
    let mut rig = Rig::new();
    let id = rig.load("a").await;
    let ui = rig.ctx.attach(2, AttachmentKind::Ui);
    rig.send(FileRequest::Unload(id));
    rig.advance();
    rig.disconnect(&ui, GRACE_UI_MS / 2);
    rig.advance();
    assert!(rig.text(id).is_some());
    rig.disconnect(&ui, 2 * GRACE_UI_MS);
    assert_eq!(rig.text(id), None);
}

#[tokio::test]
async fn an_open_during_an_unload_gets_a_buffer_that_stays() {
    let mut rig = Rig::new();
    let old = rig.load("a").await;
    // The unload waits for this UI, which is the leader until it is detached.
    let ui = rig.ctx.attach(2, AttachmentKind::Ui);
    rig.restart();
    rig.wait();
    rig.send(open(&rig.write("a", "old\n")));
    rig.step().await;
    assert_eq!(rig.ctx.answers(&rig.client), []);
    rig.disconnect(&ui, 3_600_000);
    let new = rig.opened().await;
    assert_eq!((rig.text(old), rig.text(new)), (None, Some("old\n".into())));
}

#[tokio::test]
async fn a_buffer_that_closes_during_its_reload_causes_no_error() {
    let mut rig = Rig::new();
    let id = rig.load("a").await;
    rig.write("a", "new\n");
    let request = FileRequest::Reload(id);
    rig.files.request(&mut rig.ctx, Reply::NOBODY, request);
    rig.advance();
    let node = rig.ctx.authority.node_mut();
    node.delete_shard(Shard::Buffer(id)).unwrap();
    rig.step().await;
    rig.advance();
    let mut buffers = rig.ctx.state().buffers();
    assert!(buffers.all(|(_, it)| !it.name().ends_with("+Errors")));
}
