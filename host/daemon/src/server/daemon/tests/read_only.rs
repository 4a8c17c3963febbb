//! Viewers: what they can do, and what they receive.

mod requests;
mod secrets;

use apex_replica::ids::{RequestId, Shard};
use apex_replica::model::entry::AttachmentKind;
use apex_replica::protocol::presence::{Participant, PresenceRequest};
use apex_replica::protocol::request::{Inspection, Request};
use apex_replica::protocol::{
    ClientMessage, ErrorCode, Hello, Resume, ServerMessage, SessionName, Takeover, payload,
};
use apex_replica::replica::client::{Client, ui_hello};

use super::harness::{Attachment, Editor, Peer, TestDaemon, query};
use crate::config::VIEWER_COUNT_MAX;

fn label(label: &str) -> SessionName {
    SessionName::Label(label.into())
}

/// Returns a `Hello` that asks for as much as possible.
fn greedy_hello() -> Hello {
    ui_hello(label("other"), "eve".into(), Takeover::Steal)
}

impl TestDaemon {
    async fn restricted(&self, session: &str) -> Peer {
        let (mut peer, restrict) = (self.peer().await, Request::Restrict(label(session)));
        peer.send_request(RequestId::default(), restrict).await;
        peer
    }

    async fn viewer(&self, hello: Hello) -> Attachment {
        Attachment::join(self.restricted("main").await, Client::new(hello)).await
    }
}

impl Attachment {
    fn is_viewer(&self) -> bool {
        self.client.welcome().unwrap().attachment.is_viewer()
    }

    async fn join_presence(&mut self) -> RequestId {
        let (id, join) = (self.client.next_request(), PresenceRequest::Join(None));
        self.peer.send_request(id, Request::Presence(join)).await;
        id
    }

    async fn next_names(&mut self, subscription: RequestId) -> Vec<String> {
        let answer = self.reply(subscription).await.unwrap();
        let all: Vec<Participant> = payload::decode(&answer).unwrap();
        all.into_iter().map(|it| it.name).collect()
    }
}

#[tokio::test]
async fn a_viewer_follows_one_session_without_attaching_to_it() {
    let mut editor = Editor::open("one\n").await;
    editor.ui.sync().await;
    let subscription = editor.ui.join_presence().await;
    let before = editor.ui.state().applied(Shard::Meta);
    let mut viewer = editor.daemon.viewer(greedy_hello()).await;
    assert!(viewer.is_viewer());
    assert_eq!(viewer.state().meta().label, "main");
    editor.insert(0, "two ");
    editor.ui.sync().await;
    viewer.until(|it| it.text(editor.id) == "two one\n").await;
    editor.undo();
    editor.ui.sync().await;
    viewer.until(|it| it.text(editor.id) == "one\n").await;

    assert_eq!(editor.ui.next_names(subscription).await, ["test", "eve"]);
    drop(viewer);
    assert_eq!(editor.ui.next_names(subscription).await, ["test"]);
    assert!(editor.ui.client.is_leading());
    assert_eq!(editor.ui.state().applied(Shard::Meta), before);
}

#[tokio::test]
async fn a_restriction_that_cannot_be_enforced_closes_the_connection() {
    let daemon = TestDaemon::start();
    let mut missing = daemon.restricted("missing").await;
    assert_eq!(missing.refusal().await.code, ErrorCode::NotFound);
    let summary = query(Some("missing"), Inspection::Summary);
    assert!(daemon.peer().await.ask(summary).await.is_err());

    let mut late = daemon.ui().await.peer;
    let restrict = Request::Restrict(label("main"));
    late.send_request(RequestId::default(), restrict).await;
    assert_eq!(late.next_error().await.code, ErrorCode::Protocol);
    assert_eq!(late.receive().await, None);
}

#[tokio::test]
async fn a_viewer_cannot_resume_an_attachment_even_with_its_secret() {
    let Editor { daemon, ui, .. } = Editor::open("one\n").await;
    let welcome = ui.client.welcome().unwrap();
    let resume = Some(Resume {
        attachment: welcome.attachment,
        secret: welcome.secret,
        incarnation: welcome.incarnation,
        marks: Vec::new(),
    });
    let hello = || Hello {
        resume: resume.clone(),
        ..greedy_hello()
    };
    assert!(daemon.viewer(hello()).await.is_viewer());
    let daemon = TestDaemon::start_in(daemon.stop().await);
    let mut viewer = daemon.viewer(hello()).await;
    assert!(viewer.is_viewer());
    viewer.send(Client::take_over(true)).await;
    assert_eq!(viewer.peer.next_error().await.code, ErrorCode::Denied);
}

#[tokio::test]
async fn viewers_cannot_use_up_the_connections() {
    let daemon = TestDaemon::start();
    let (_ui, mut viewers) = (daemon.ui().await, Vec::new());
    for _ in 0..VIEWER_COUNT_MAX {
        viewers.push(daemon.viewer(greedy_hello()).await);
    }
    let refusal = daemon.restricted("main").await.refusal().await;
    assert_eq!(refusal.code, ErrorCode::Limit);
    daemon.join(AttachmentKind::Tool, "main").await;
}

#[tokio::test]
async fn a_viewer_that_floods_and_does_not_read_holds_nobody_up() {
    let mut editor = Editor::open("").await;
    let mut viewer = editor.daemon.viewer(greedy_hello()).await;
    for _ in 0..2 {
        viewer.peer.send(&ClientMessage::Resync).await;
    }
    let text = "0123456789abcde\n".repeat(1 << 15);
    for _ in 0..12 {
        editor.insert(0, &text);
        editor.ui.sync().await;
    }
    let len = editor.buffer().text().len();
    let has_caught_up = |it: &Attachment| it.text(editor.id).len() as u64 == len;
    viewer.until(has_caught_up).await;
    viewer.peer.send(&ClientMessage::Ping(1)).await;
    while viewer.peer.receive().await.unwrap() != ServerMessage::Pong(1) {}
}
