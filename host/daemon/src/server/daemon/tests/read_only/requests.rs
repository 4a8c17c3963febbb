//! Sends every kind of message and request as a viewer.

use std::fmt::Debug;

use apex_replica::bytes::Bytes;
use apex_replica::ids::{
    BufferId, Epoch, ProcessId, ProposalId, RequestId, SERVER, Seq, Shard, TermId, Version, ViewId,
};
use apex_replica::model::access::Access;
use apex_replica::model::entry::{Exec, MetaOp, SaveCause};
use apex_replica::model::proposal::{Atomicity, Change, Proposal};
use apex_replica::protocol::v2::extension::agent::{AgentRequest, Root};
use apex_replica::protocol::v2::extension::catalogue::CatalogueRequest;
use apex_replica::protocol::v2::extension::channel::ToTool;
use apex_replica::protocol::v2::extension::comparison::ComparisonRequest;
use apex_replica::protocol::v2::extension::feed::FeedRequest;
use apex_replica::protocol::v2::extension::history::HistoryRequest;
use apex_replica::protocol::v2::extension::presence::{Position, PresenceRequest};
use apex_replica::protocol::v2::extension::shell::{Login, ShellRequest};
use apex_replica::protocol::v2::extension::timeline::TimelineRequest;
use apex_replica::protocol::v2::extension::versions::VersionRequest;
use apex_replica::protocol::v2::extension::{Request, call, exec, overlay, sudo, terminal, trust};
use apex_replica::protocol::v2::{
    ClientMessage, ErrorCode, Pipe, PipeOutput, Query, Run, ServerMessage, ToolOrder,
};
use apex_replica::text::Span;
use serde::de::{self, DeserializeOwned, Visitor};

use super::{greedy_hello, label};
use crate::server::daemon::tests::harness::{Editor, Peer, query};

const ID: RequestId = RequestId::new(77);
const TERM: TermId = TermId::new(1);

fn run() -> Run {
    Run {
        directory: "/".into(),
        command: "true".into(),
        input: String::new(),
        environment: Vec::new(),
    }
}

#[rustfmt::skip]
fn denied_messages(editor: &Editor) -> Vec<ClientMessage> {
    use ClientMessage as M;
    let (request, buffer, file) = (ID, editor.id, || editor.daemon.path("file"));
    let (version, epoch, shard) = (Version::new(1), Epoch::new(1), Shard::Buffer(buffer));
    let (id, root, main) = (ProposalId::new(1), || String::from("/"), || String::from("main"));
    let changes = vec![Change::Append { name: "/+Recovered".into(), text: "x".into() }];
    let pipe = Pipe {
        directory: root(),
        command: "true".into(),
        environment: Vec::new(),
        input: None,
        output: PipeOutput::Answer,
    };
    let cause = SaveCause::Put;
    vec![
        M::Append(vec![(shard, Vec::new())]),
        M::Propose(Proposal { author: SERVER, id, atomicity: Atomicity::All, changes }),
        M::Decided { author: SERVER, id, outcome: Ok(Vec::new()) },
        M::CreateShard(Shard::Buffer(BufferId::new(999))),
        M::DeleteShard(shard),
        M::LeaseRequest { shards: Vec::new(), steal: true },
        M::LeaseRelease { shard, seq: Seq::new(1) },
        M::FilePut { request, buffer, version, epoch, path: None, is_forced: true, cause },
        M::FileGet { request, buffer },
        M::FileOpen { request, directory: root(), path: editor.daemon.root() },
        M::Run { request, run: run() },
        M::Kill { request, process: ProcessId::new(1) },
        M::SessionNew { request, label: "new".into() },
        M::SessionRename { request, label: main(), new_label: "new".into() },
        M::SessionDelete { request, label: main() },
        M::MetaRequest { request, op: MetaOp::Setting { key: "tab".into(), value: None } },
        M::Tool { request, order: ToolOrder::Grants },
        M::HashMark { request, hashes: Vec::new() },
        M::HashMarks(Vec::new()),
        M::Pipe { request, pipe },
        M::FileRead { request, directory: root(), path: file() },
        M::FileWrite { request, buffer, version, epoch, at: Span::at(0), path: file() + "2" },
        M::SessionImport { request, path: file(), label: None },
        M::TermNew { request, run: run(), columns: 80, rows: 24 },
    ]
}

fn queries(editor: &Editor) -> Vec<Query> {
    let (shard, from) = (Shard::Meta, Seq::new(1));
    vec![
        Query::Sessions,
        Query::Session,
        Query::Text(editor.daemon.path("file")),
        Query::Hash(None),
        Query::Entries { shard, from },
        Query::Tools,
        Query::ToolLog("syntax".into()),
        Query::Status,
        Query::Registry,
        Query::Export,
        Query::Figures,
        Query::Files(vec![editor.daemon.root()]),
        Query::ToolLoads,
    ]
}

#[rustfmt::skip]
fn denied_extensions(editor: &Editor) -> Vec<Request> {
    use Request as R;
    let (buffer, window) = (editor.id, editor.view.window().unwrap());
    let (file, root) = (|| editor.daemon.path("file"), || editor.daemon.root());
    let (action, bytes) = (trust::Action::Trust, || Bytes::from(b"x".to_vec()));
    let sudo = sudo::SudoSave {
        buffer, version: Version::default(), path: file(), is_forced: true, password: bytes(),
    };
    vec![
        R::Unknown,
        R::ListTrust,
        R::RequireTrust(root()),
        R::SudoSave(sudo, Epoch::default()),
        R::Comparison(ComparisonRequest::Pair([file(), file()])),
        R::Versions(VersionRequest::List { path: file() }),
        R::Feed(FeedRequest::Received(0)),
        R::SetTrust { action, directory: root(), is_explicit: true },
        R::ResolvePaths(vec![root()]),
        R::NextFileError(buffer),
        R::LoadError(buffer),
        R::OpenPrivate(file()),
        R::UnsavedPrivate(editor.ui.client.welcome().unwrap().session),
        R::ListenToWindow(window),
        R::WindowInput { window, bytes: bytes() },
        R::RunCommand(exec::Submission { window, text: "Del".into(), mode: exec::Mode::Execute }),
        R::ServeCommands,
        R::CommandFinished(1, exec::Report::default()),
        R::Preview { path: file(), skip: 0 },
        R::History(HistoryRequest::List(String::new())),
        R::Agent(Root::Exactly(root()), AgentRequest::Buffers),
        R::LoadFile(file()),
        R::TerminalInput(terminal::Input {
            term: TERM, position: None, bytes: bytes(), wants_reply: true,
        }),
        R::Excerpt { session: label("main"), rows: 24 },
        R::Diagnostics,
        R::SettingsFile,
        R::Catalogue(CatalogueRequest::Install("jump".into())),
        R::KeepTheme("dark".into()),
        R::Timeline(file(), TimelineRequest::Names),
        R::WatchTerminals,
        R::RestartShell(TERM),
        R::SetFileAccess { tool: "tree".into(), action, directory: root(), is_explicit: true },
        R::SetAccess("tree".into(), Access::parse("read /").unwrap(), action),
        R::KeepSetting { key: "wrap".into(), value: "off".into(), root: None },
        R::AwaitTool("tree".into()),
        R::Share,
        R::Active(Some(buffer)),
        R::Restrict(label("other")),
    ]
}

#[rustfmt::skip]
fn shell_requests(editor: &Editor) -> Vec<ShellRequest> {
    let root = || editor.daemon.root();
    vec![
        ShellRequest::Login(Login { variables: Vec::new(), umask: None }),
        ShellRequest::Interactive(root()),
        ShellRequest::Project(root()),
        ShellRequest::Locate { directory: root(), mentions: Vec::new() },
        ShellRequest::Build(run()),
        ShellRequest::SetVariables { run: run(), names: Vec::new() },
        ShellRequest::ResetVariables,
        ShellRequest::LocateFrom { directory: root(), mentions: Vec::new() },
    ]
}

fn denied_to_tools(editor: &Editor) -> Vec<ToTool> {
    let exec = Exec {
        id: apex_replica::ids::ExecId::new(1),
        asked_by: SERVER,
        view: ViewId::Top,
        buffer: editor.id,
        version: Version::new(1),
        at: Span::at(0),
        text: "Files".into(),
        argument: String::new(),
        is_look: false,
    };
    vec![
        ToTool::Disconnected,
        ToTool::Overlay(SERVER, overlay::Event::Cancelled(1)),
        ToTool::Origin(SERVER, call::Origin::new(ID, &exec, None)),
        ToTool::Secret(SERVER, 1, Bytes::from(b"x".to_vec())),
        ToTool::Key(
            call::Reader {
                tool: SERVER,
                call: exec.id,
            },
            None,
        ),
        ToTool::Mode(SERVER, None),
        ToTool::Choice(SERVER, 1, 0),
    ]
}

/// Takes the names of an enum's variants from its derived `Deserialize`.
struct Variants(&'static [&'static str]);

impl<'de> de::Deserializer<'de> for &mut Variants {
    type Error = de::value::Error;

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Self::Error> {
        Err(de::Error::custom("only the names are wanted"))
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        names: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Self::Error> {
        self.0 = names;
        self.deserialize_any(visitor)
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit
        unit_struct newtype_struct seq tuple tuple_struct map struct identifier ignored_any
    }
}

/// Fails unless there is a sample of every variant.
fn check_complete<T: DeserializeOwned + Debug>(samples: &[&[T]]) {
    let mut variants = Variants(&[]);
    assert!(T::deserialize(&mut variants).is_err() && !variants.0.is_empty());
    let shown = Vec::from_iter(
        samples
            .iter()
            .copied()
            .flatten()
            .map(|it| format!("{it:?}")),
    );
    for name in variants.0 {
        let is_it = |it: &String| it.split(['(', ' ']).next() == Some(name);
        assert!(shown.iter().any(is_it), "{name} is not sent as a viewer");
    }
}

/// Returns the errors that have arrived since the last call, and fails at any data but presence.
async fn errors(viewer: &mut Peer) -> Vec<ErrorCode> {
    viewer.send(&ClientMessage::Ping(1)).await;
    let mut codes = Vec::new();
    loop {
        match viewer.receive().await.unwrap() {
            ServerMessage::Pong(1) => return codes,
            ServerMessage::Error { error, .. }
            | ServerMessage::Reply {
                answer: Err(error), ..
            } => codes.push(error.code),
            other => panic!("a viewer got {other:?}"),
        }
    }
}

async fn check_denied(viewer: &mut Peer, messages: &[ClientMessage], extensions: &[Request]) {
    for message in messages {
        viewer.send(message).await;
        assert_eq!(errors(viewer).await, [ErrorCode::Denied], "{message:?}");
    }
    for request in extensions {
        viewer.send_extension(ID, request.clone()).await;
        assert_eq!(errors(viewer).await, [ErrorCode::Denied], "{request:?}");
    }
}

#[tokio::test]
async fn every_kind_of_request_is_denied_or_only_looks() {
    use ClientMessage as M;
    let mut editor = Editor::open("one\n").await;
    editor.ui.sync().await;
    let hashes = || query(Some("main"), Query::Hash(None));
    let before = editor.ui.peer.ask(hashes()).await.unwrap();
    let (queries, shell) = (queries(&editor), shell_requests(&editor));
    let (mut messages, mut extensions) = (denied_messages(&editor), denied_extensions(&editor));
    for session in [None, Some("main")] {
        messages.extend(queries.iter().map(|it| query(session, it.clone())));
    }
    let to_tools = denied_to_tools(&editor);
    extensions.extend(shell.iter().cloned().map(Request::Shell));
    extensions.extend(to_tools.iter().cloned().map(Request::ToTool));
    let (term, bytes, columns, rows) = (TERM, Bytes::from(b"x".to_vec()), 1, 1);
    let ignored = [
        M::TermInput { term, bytes },
        M::TermResize {
            term,
            columns,
            rows,
        },
        M::Ack(Vec::new()),
    ];

    let mut viewer = editor.daemon.restricted("main").await;
    let joining = [M::Hello(greedy_hello()), M::Resync];
    for next in &joining {
        check_denied(&mut viewer, &messages, &extensions).await;
        for message in &ignored {
            viewer.send(message).await;
            assert_eq!(errors(&mut viewer).await, [], "{message:?}");
        }
        viewer.send(next).await;
        while !matches!(viewer.receive().await.unwrap(), ServerMessage::Snapshot(_)) {}
    }
    let viewports = [ToTool::Viewports(Vec::new())];
    let presence = [
        PresenceRequest::Join(None),
        PresenceRequest::Move(Position::default()),
    ];
    let mut allowed = vec![Request::OpenChannel, Request::ToTool(viewports[0].clone())];
    allowed.extend(presence.iter().cloned().map(Request::Presence));
    for request in &allowed {
        viewer
            .send_extension(RequestId::default(), request.clone())
            .await;
        assert_eq!(errors(&mut viewer).await, [], "{request:?}");
    }
    viewer.send(&M::Detach).await;
    assert_eq!(viewer.receive().await, None);
    assert_eq!(editor.ui.peer.ask(hashes()).await.unwrap(), before);

    check_complete::<M>(&[&messages, &ignored, &joining, &[M::Ping(1), M::Detach]]);
    check_complete::<Request>(&[&extensions, &allowed]);
    check_complete::<ToTool>(&[&to_tools, &viewports]);
    check_complete::<PresenceRequest>(&[&presence]);
    check_complete::<Query>(&[&queries]);
    check_complete::<ShellRequest>(&[&shell]);
}
