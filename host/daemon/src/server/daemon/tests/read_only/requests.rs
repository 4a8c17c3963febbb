//! Sends every kind of message and request as a viewer.

use std::fmt::Debug;

use apex_replica::bytes::Bytes;
use apex_replica::ids::{
    BufferId, Epoch, ProposalId, RequestId, SERVER, Seq, Shard, TermId, Version, ViewId,
};
use apex_replica::model::entry::{Exec, MetaOp, SaveCause};
use apex_replica::model::proposal::{Atomicity, Change, Proposal};
use apex_replica::protocol::agent::{AgentRequest, Root};
use apex_replica::protocol::channel::ToTool;
use apex_replica::protocol::event::Topic;
use apex_replica::protocol::feed::FeedRequest;
use apex_replica::protocol::presence::{Position, PresenceRequest};
use apex_replica::protocol::request::{
    CommandRequest, DaemonRequest, FileRequest, Inspection, ProcessRequest, Request, Save,
    TerminalRequest, ToolRequest,
};
use apex_replica::protocol::shell::Login;
use apex_replica::protocol::timeline::TimelineRequest;
use apex_replica::protocol::versions::VersionRequest;
use apex_replica::protocol::{
    ClientMessage, ErrorCode, Run, ServerMessage, call, exec, overlay, trust,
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
    let (request, shard, id) = (ID, Shard::Buffer(editor.id), ProposalId::new(1));
    let changes = vec![Change::Append { name: "/+Recovered".into(), text: "x".into() }];
    vec![
        M::Append(vec![(shard, Vec::new())]),
        M::Propose(Proposal { author: SERVER, id, atomicity: Atomicity::All, changes }),
        M::Decided { author: SERVER, id, outcome: Ok(Vec::new()) },
        M::CreateShard(Shard::Buffer(BufferId::new(999))),
        M::DeleteShard(shard, Epoch::new(1)),
        M::LeaseRequest { shards: Vec::new(), steal: true },
        M::LeaseRelease { shard, seq: Seq::new(1) },
        M::MetaRequest { request, op: MetaOp::Setting { key: "tab".into(), value: None } },
        M::HashMark { request, hashes: Vec::new() },
        M::HashMarks(Vec::new()),
    ]
}

fn inspections(editor: &Editor) -> Vec<Inspection> {
    vec![
        Inspection::Summary,
        Inspection::Windows,
        Inspection::Text(editor.daemon.path("file")),
        Inspection::Hashes(SERVER),
        Inspection::Entries(Shard::Meta, Seq::new(1)),
        Inspection::Export,
        Inspection::Excerpt(24),
    ]
}

/// Has one request at least for each service. The table of senders covers the others.
#[rustfmt::skip]
fn denied_requests(editor: &Editor) -> Vec<Request> {
    let (buffer, window) = (editor.id, editor.view.window().unwrap());
    let (file, root) = (|| editor.daemon.path("file"), || editor.daemon.root());
    let (action, bytes) = (trust::Action::Trust, || Bytes::from(b"x".to_vec()));
    let save = Save::new(buffer, Version::new(1), Epoch::new(1), SaveCause::Put);
    let submission = exec::Submission { window, text: "Del".into(), mode: exec::Mode::Execute };
    vec![
        Request::Login(Login { variables: Vec::new(), umask: None }),
        Request::Interactive(root()),
        Request::Active(Some(buffer)),
        Request::Restrict(label("other")),
        DaemonRequest::ListSessions.into(),
        DaemonRequest::Status.into(),
        DaemonRequest::DeleteSession("main".into()).into(),
        DaemonRequest::SetTrust { action, directory: root(), is_explicit: true }.into(),
        DaemonRequest::ExistingFiles(vec![root()]).into(),
        Topic::Sessions.into(),
        Topic::OtherSessions.into(),
        Topic::Commands.into(),
        Topic::Terminals.into(),
        Topic::WindowInput(window).into(),
        FileRequest::Open { directory: root(), path: root() }.into(),
        FileRequest::Read { directory: root(), path: file() }.into(),
        FileRequest::Preview(file(), 0).into(),
        FileRequest::Save(Save { sudo: Some(bytes()), ..save.clone() }).into(),
        FileRequest::Save(save).into(),
        FileRequest::Agent(Root::Exactly(root()), AgentRequest::Buffers).into(),
        FileRequest::Timeline(file(), TimelineRequest::Names).into(),
        ProcessRequest::Run(run()).into(),
        TerminalRequest::Open(run(), (80, 24)).into(),
        TerminalRequest::Type(TERM, bytes()).into(),
        CommandRequest::Run(submission).into(),
        ToolRequest::Diagnostics.into(),
        VersionRequest::List { path: file() }.into(),
        FeedRequest::Received(0).into(),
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

async fn check_denied(viewer: &mut Peer, messages: &[ClientMessage], requests: &[Request]) {
    for message in messages {
        viewer.send(message).await;
        assert_eq!(errors(viewer).await, [ErrorCode::Denied], "{message:?}");
    }
    for request in requests {
        viewer.send_request(ID, request.clone()).await;
        assert_eq!(errors(viewer).await, [ErrorCode::Denied], "{request:?}");
    }
}

#[tokio::test]
async fn every_kind_of_request_is_denied_or_only_looks() {
    use ClientMessage as M;
    let mut editor = Editor::open("one\n").await;
    editor.ui.sync().await;
    let hashes = || query(Some("main"), Inspection::Hashes(SERVER));
    let before = editor.ui.peer.ask(hashes()).await.unwrap();
    let (inspections, to_tools) = (inspections(&editor), denied_to_tools(&editor));
    let (messages, mut requests) = (denied_messages(&editor), denied_requests(&editor));
    for session in [None, Some(label("main"))] {
        let inspect = |it: &Inspection| Request::Inspect(session.clone(), it.clone());
        requests.extend(inspections.iter().map(inspect));
    }
    requests.extend(to_tools.iter().cloned().map(Request::from));
    let ignored = [
        M::tell(TerminalRequest::Resize(TERM, (1, 1))),
        M::Ack(Vec::new()),
    ];

    let mut viewer = editor.daemon.restricted("main").await;
    let joining = [M::Hello(greedy_hello()), M::Resync];
    for next in &joining {
        check_denied(&mut viewer, &messages, &requests).await;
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
    let mut allowed = vec![Topic::ToolChannel.into(), viewports[0].clone().into()];
    allowed.extend(presence.iter().cloned().map(Request::Presence));
    for request in &allowed {
        viewer
            .send_request(RequestId::default(), request.clone())
            .await;
        assert_eq!(errors(&mut viewer).await, [], "{request:?}");
    }
    viewer.send(&M::Detach).await;
    assert_eq!(viewer.receive().await, None);
    assert_eq!(editor.ui.peer.ask(hashes()).await.unwrap(), before);

    check_complete::<M>(&[&messages, &ignored, &joining, &[M::Ping(1), M::Detach]]);
    check_complete::<Request>(&[&requests, &allowed]);
    check_complete::<ToTool>(&[&to_tools, &viewports]);
    check_complete::<PresenceRequest>(&[&presence]);
    check_complete::<Inspection>(&[&inspections]);
}
