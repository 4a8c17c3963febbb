//! Scans all bytes that viewers receive for planted secrets.

use apex_config::settings::SETTINGS;
use apex_replica::ids::{BufferId, NoticeId, RequestId, SERVER, Shard, ViewId};
use apex_replica::model::entry::{BufferKind, BufferOp, ChainHash, MetaOp};
use apex_replica::model::records::{RECENT_PATHS, Scope};
use apex_replica::protocol::event::Topic;
use apex_replica::protocol::request::{FileRequest, ProcessRequest, Request, TerminalRequest};
use apex_replica::protocol::{ClientMessage, Run};
use apex_replica::replica::buffers;
use apex_replica::replica::private::errors_name;
use apex_replica::replica::undo;
use apex_replica::replica::undo::Direction;
use apex_replica::replica::viewer::is_shown;
use apex_replica::replica::windows;
use apex_replica::replica::windows::Placement;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;
use memchr::memmem::find;

use super::greedy_hello;
use crate::server::daemon::tests::harness::{Attachment, Editor};

const SECRET: &str = "SECRET";

impl Editor {
    /// Makes private buffers, by each means that there is.
    async fn plant_buffers(&mut self, round: u32) {
        let path = self
            .daemon
            .write(&format!("pass.{round}/SECRET"), "SECRET on disk");
        let (_, view) = self.ui.open_window(&path).await;
        self.ui.insert(view, 0, "SECRET typed");
        undo::step(self.ui.node(), view, Direction::Back).unwrap();
        let path = self.daemon.write(&format!("SECRET{round}"), "SECRET too");
        let (id, open) = (
            self.ui.client.next_request(),
            Request::File(FileRequest::OpenPrivate(path)),
        );
        self.ui.peer.send_request(id, open).await;
        self.ui.reply(id).await.unwrap();

        let node = self.ui.node();
        windows::append_scratch(node, &errors_name("/SECRET"), "SECRET output").unwrap();
        let brief = node.new_buffer(BufferKind::File, "/brief").unwrap();
        node.make_private(brief).unwrap();
        let text = "SECRET, closed at once".into();
        node.append_buffer(brief, BufferOp::Load { text }).unwrap();
        self.ui.sync().await;
        self.ui.node().delete_shard(Shard::Buffer(brief)).unwrap();
    }

    /// Puts secrets where they are journaled, but on no screen.
    async fn plant_metadata(&mut self) {
        let (node, top) = (self.ui.node(), ViewId::Top);
        let recent = RECENT_PATHS.set(vec!["/SECRET"]).into();
        node.append_buffer(node.buffer_of(top).unwrap(), recent)
            .unwrap();
        let setting = |key: &str| MetaOp::Setting {
            key: key.into(),
            value: Some(SECRET.into()),
        };
        let notice = MetaOp::Notify {
            notice: NoticeId::new(0),
            owner: SERVER,
            level: 2,
            text: "cannot save /SECRET".into(),
        };
        for op in [setting("tool.x.token"), setting("build.command"), notice] {
            let message = op;
            self.ui.ask(message).await.unwrap();
        }
        let run = |command: &str| Run {
            directory: "/".into(),
            command: command.into(),
            input: String::new(),
            environment: vec![("B".into(), SECRET.into())],
        };
        let (id, names) = (self.ui.client.next_request(), vec!["A".into()]);
        let local = ProcessRequest::SetVariables(run("A=SECRET"), names);
        self.ui.peer.send_request(id, local).await;
        self.ui.reply(id).await.unwrap();
        self.ui.run("/", "TOKEN=SECRET true").await.unwrap();
        let (run, columns, rows) = (run("true SECRET"), 80, 24);
        let term = TerminalRequest::Open(run, (columns, rows));
        self.ui.ask(term).await.unwrap();
    }

    /// Waits until a viewer has everything so far.
    async fn pass_on(&mut self, viewer: &mut Attachment) {
        self.insert(0, "+");
        self.ui.sync().await;
        viewer.until(|it| it.text(self.id) == self.text()).await;
    }

    /// Returns the hashes and digests against which private text could be guessed.
    fn private_hashes(&self) -> Vec<Vec<u8>> {
        let node = self.ui.client.node().unwrap();
        let mut hashes = Vec::new();
        for (id, buffer) in node.state().private_buffers() {
            let shard = Shard::Buffer(id);
            hashes.push(node.state().shard_hash(shard).to_vec());
            hashes.extend(buffer.saved().map(|saved| saved.digest.to_vec()));
            hashes.extend(node.log().mark(shard).map(|mark| mark.chain.0.to_vec()));
        }
        hashes.retain(|hash| *hash != ChainHash::default().0);
        hashes
    }
}

fn names(viewer: &Attachment) -> Vec<&str> {
    let bodies = viewer.state().windows().map(|(_, it)| it.body.text());
    bodies.map(|id| viewer.buffer(id).name()).collect()
}

#[tokio::test]
async fn no_byte_that_a_viewer_receives_holds_a_secret() {
    let mut editor = Editor::open("public\n").await;
    let node = editor.ui.node();
    for (at, text) in [(Span::at(0), "Local A=SECRET"), (Span::new(0, 14), "")] {
        let (splice, group) = (Splice::new(at, text), node.new_group());
        buffers::replace(node, ViewId::Top, splice, Span::at(0), group).unwrap();
    }
    editor.plant_buffers(1).await;
    editor.plant_metadata().await;
    let mut viewer = editor.daemon.viewer(greedy_hello()).await;
    viewer
        .peer
        .send_request(RequestId::new(900), Request::Subscribe(Topic::ToolChannel))
        .await;
    viewer.join_presence().await;
    editor.ui.join_presence().await;
    editor.plant_buffers(2).await;
    editor.plant_metadata().await;
    editor.pass_on(&mut viewer).await;

    // The grants of a takeover carry the hashes of all logs.
    let hashes = editor.private_hashes();
    let mut second = editor.daemon.take_over().await;
    editor.ui.until(|it| !it.leads(editor.id)).await;
    editor
        .ui
        .until(|it| {
            it.state()
                .meta()
                .leases()
                .all(|(_, it)| it.pending.is_none())
        })
        .await;
    second.until(|it| it.leads(editor.id)).await;
    editor.ui = second;
    editor.pass_on(&mut viewer).await;
    viewer.peer.send(&ClientMessage::Resync).await;
    editor.pass_on(&mut viewer).await;
    let mut late = editor.daemon.viewer(greedy_hello()).await;
    editor.pass_on(&mut late).await;

    let has = |client: &Attachment, bytes: &[u8]| find(&client.peer.received, bytes).is_some();
    let secrets = hashes.iter().map(Vec::as_slice).chain([SECRET.as_bytes()]);
    assert!(secrets.clone().filter(|it| has(&editor.ui, it)).count() > 4);
    for viewer in [&viewer, &late] {
        assert!(has(viewer, b"public") && !secrets.clone().any(|it| has(viewer, it)));
        assert_eq!(
            names(viewer).iter().filter(|it| **it == "+Private").count(),
            3
        );
        assert_eq!(viewer.error_count, 0);
    }
}

#[tokio::test]
async fn a_buffer_that_becomes_private_is_taken_back() {
    let mut editor = Editor::open("").await;
    let node = editor.ui.node();
    let later: BufferId = node.new_buffer(BufferKind::File, "/later").unwrap();
    let view = ViewId::Body(windows::new_window(node, later, Placement::Active).unwrap());
    editor.ui.insert(view, 0, "earlier");
    let mut viewer = editor.daemon.viewer(greedy_hello()).await;
    editor.pass_on(&mut viewer).await;
    assert_eq!(viewer.text(later), "earlier");

    editor.ui.node().make_private(later).unwrap();
    editor.ui.insert(view, 0, SECRET);
    editor.pass_on(&mut viewer).await;
    editor.ui.insert(view, 0, SECRET);
    editor.pass_on(&mut viewer).await;
    assert_eq!(viewer.text(later), "This window is private.\n");
    assert_eq!(find(&viewer.state().to_snapshot(), b"/later"), None);
    assert_eq!(find(&viewer.peer.received, SECRET.as_bytes()), None);
    assert_eq!(viewer.error_count, 0);
}

#[test]
fn viewers_get_only_the_settings_that_they_need() {
    let keys = SETTINGS.iter().map(|setting| setting.key);
    let shown = Vec::from_iter(keys.filter(|key| is_shown(Scope::Session, key))).join(" ");
    let expected = "preset keys layout theme line-numbers wrap wrap-indent whitespace rulers \
                    scroll-margin indent.unit tab reflow.width inlay-hints vim.ignore-case title \
                    regexp.syntax";
    assert_eq!(shown, expected);
    assert!(is_shown(Scope::Session, "language.go.tab"));
    assert!(!is_shown(Scope::Session, "language.go.build.command"));
}
