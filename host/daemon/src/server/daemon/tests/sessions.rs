//! Creating, renaming, deleting and restoring sessions, and the daemon's exit.

use std::fs;

use apex_replica::ids::{RequestId, SERVER, Shard};
use apex_replica::model::entry::AttachmentKind;
use apex_replica::model::records::Setting;
use apex_replica::protocol::request::{DaemonRequest, Inspection};
use apex_replica::protocol::typed::Typed;
use apex_replica::protocol::{Answer, ClientMessage, ErrorCode, Hashes, SessionName, Takeover};
use apex_replica::replica::client::ui_hello;

use super::harness::{Attachment, Editor, HANG, Peer, TestDaemon, query};
use crate::storage::disk::testing::{assert_fails, make_fifo};

const SETTINGS: &str = "XDG_CONFIG_HOME/apex/settings.toml";

fn without_journals() -> TestDaemon {
    TestDaemon::start_with("XDG_STATE_HOME/apex/sessions", "not a directory")
}

async fn labels(peer: &mut Peer) -> Vec<String> {
    let Typed { request, codec } = DaemonRequest::list_sessions();
    let answer = peer
        .ask(ClientMessage::request(RequestId::new(77), request))
        .await;
    let Ok(sessions) = answer.and_then(|it| codec.decode(&it)) else {
        panic!("no list")
    };
    sessions.into_iter().map(|info| info.label).collect()
}

fn new(label: &str) -> ClientMessage {
    let (request, label) = (RequestId::new(6), label.into());
    ClientMessage::request(request, DaemonRequest::CreateSession(label))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sessions_are_created_renamed_and_deleted_by_label() {
    let daemon = TestDaemon::start();
    let mut peer = daemon.peer().await;
    let (request, label) = (RequestId::new(8), "c".into());
    let delete = ClientMessage::request(request, DaemonRequest::DeleteSession(label));
    let rename = ClientMessage::request(
        request,
        DaemonRequest::RenameSession("a".into(), "c".into()),
    );
    for (message, expected, after) in [
        (new("b"), Ok(Answer::Done), "b"),
        (new("a"), Ok(Answer::Done), "a b"),
        (new("a"), Err(ErrorCode::Exists), "a b"),
        (new(""), Err(ErrorCode::BadOp), "a b"),
        (rename.clone(), Ok(Answer::Done), "b c"),
        (rename, Err(ErrorCode::NotFound), "b c"),
    ] {
        let answer = peer.ask(message).await;
        assert_eq!(answer.map_err(|error| error.code), expected);
        assert_eq!(labels(&mut peer).await.join(" "), after);
    }
    let mut ui = daemon.join(AttachmentKind::Ui, "c").await;
    assert_eq!(peer.ask(delete).await, Ok(Answer::Done));
    assert_eq!(labels(&mut peer).await, ["b"]);
    let error = ui.peer.next_error().await;
    assert!(error.message.contains("session c was deleted"), "{error}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_session_is_laid_out_and_has_the_users_settings() {
    let daemon = TestDaemon::start_with(SETTINGS, "\"tool.tidy.off\" = \"*.md\"\n");
    let tool = daemon.tool().await;
    let state = tool.state();
    assert_eq!(state.meta().settings["tool.tidy.off"], "*.md");
    assert_eq!(state.windows().count(), 1);
    let home = state.buffer_named(&daemon.path("home/")).unwrap();
    assert_eq!(tool.text(home), "a file\n");
    assert!(state.layout().is_some());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_session_follows_the_settings_file_except_where_it_was_set() {
    let daemon = TestDaemon::start_with(SETTINGS, "theme = 'dark'\nc =\npairs = 'off'\n");
    let mut ui = daemon.ui().await;
    let has = |key: &'static str, value: Option<&'static str>| {
        move |ui: &Attachment| ui.state().meta().settings.get(key).map(String::as_str) == value
    };
    let set = |value: Option<&str>| {
        apex_replica::model::entry::MetaOp::from(Setting::new("pairs", value.map(Into::into)))
    };
    assert!(has("theme", Some("dark"))(&ui) && has("pairs", Some("off"))(&ui));
    assert!(ui.has_notice(&["settings.toml: line 2"]));

    ui.ask(set(Some("off"))).await.unwrap();
    daemon.write(SETTINGS, "theme = 'light\npairs = 'on'\nindent = 'off'\n");
    ui.until(|ui| ui.has_notice(&["settings.toml: line 1"]))
        .await;
    assert!(has("indent", Some("off"))(&ui) && has("pairs", Some("off"))(&ui));

    ui.ask(set(None)).await.unwrap();
    ui.until(has("pairs", Some("on"))).await;

    daemon.write(SETTINGS, "theme = 'light'\n");
    ui.until(has("theme", Some("light"))).await;
    ui.until(has("indent", None)).await;
    ui.until(|ui| !ui.has_notice(&["settings.toml"])).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hashes_of_the_daemon_and_of_an_attachment_agree() {
    let daemon = TestDaemon::start();
    let mut ui = daemon.ui().await;
    let id = ui.node().attachment();
    let mut peer = daemon.peer().await;
    let hash = |of| query(Some("main"), Inspection::Hashes(of));
    peer.send(&hash(id)).await;
    ui.step().await;
    let Ok(Answer::Hashes(Hashes { of, shards, state })) = peer.reply().await else {
        panic!("no hashes")
    };
    assert_eq!(of, id);
    assert!(shards.iter().any(|hash| hash.shard == Shard::Layout));
    let Ok(Answer::Hashes(Hashes { state: daemons, .. })) = peer.ask(hash(SERVER)).await else {
        panic!("no hashes of the daemon")
    };
    assert_eq!(state, daemons);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unsaved_text_survives_a_restart() {
    let mut editor = Editor::attach(TestDaemon::start()).await;
    editor.insert(0, "not put");
    editor.ui.sync().await;
    let (shard, rescued) = (Shard::Buffer(editor.id), editor.daemon.paths.rescued());
    let before = editor.ui.state().shard_hash(shard);
    let dir = editor.daemon.stop().await;
    assert!(!rescued.iter().any(|dir| dir.exists()), "it is journaled");
    let daemon = TestDaemon::start_in(dir);
    let after = daemon.ui().await.state().shard_hash(shard);
    assert_eq!(after, before, "with its undo history");
    daemon.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_idle_exit_waits_for_clients_and_commands() {
    let (mut daemon, early) = TestDaemon::start_idle();
    let fifo = daemon.path("fifo");
    make_fifo(fifo.as_ref());
    let mut ui = daemon.ui().await;
    let started = ui.run("/", &format!("read line <{fifo}")).await;
    assert!(matches!(started, Ok(Answer::Started(_))), "{started:?}");
    drop((early, ui));
    for _ in 0..50 {
        assert!(daemon.peer().await.is_served().await);
    }
    // Blocks until the command reads.
    fs::write(fifo, "a line\n").unwrap();
    let exit = tokio::time::timeout(HANG, &mut daemon.task);
    exit.await.unwrap().unwrap();
    assert!(!daemon.paths.socket().exists());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_client_is_told_why_its_session_cannot_be_journaled() {
    let daemon = without_journals();
    let mut peer = daemon.peer().await;
    let name = SessionName::Label("main".into());
    let hello = ui_hello(name, "test".into(), Takeover::Transfer);
    peer.send(&ClientMessage::Hello(hello)).await;
    // The client may be welcomed before the first write fails.
    let error = peer.next_error().await;
    assert_eq!(error.code, ErrorCode::Retry);
    assert!(error.message.contains("sessions"), "{error}");
    assert!(error.message.contains("retrying"), "{error}");
    daemon.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_session_without_a_valid_checkpoint_is_quarantined_and_reported() {
    let daemon = TestDaemon::start();
    let session = daemon.ui().await.client.welcome().unwrap().session;
    let journal = daemon.paths.sessions().join(session.to_string());
    let dir = daemon.stop().await;
    for entry in fs::read_dir(&journal).unwrap() {
        let path = entry.unwrap().path();
        if path.extension() == Some("checkpoint".as_ref()) {
            fs::write(path, "no checkpoint").unwrap();
        }
    }
    let daemon = TestDaemon::start_in(dir);
    let ui = daemon.ui().await;
    assert_ne!(ui.client.welcome().unwrap().session, session);
    assert!(ui.has_notice(&[&session.to_string(), "could not be restored"]));
    let mut dirs = fs::read_dir(daemon.paths.state_dir.join("quarantine")).unwrap();
    let quarantined = dirs.next().unwrap().unwrap().path();
    let file = quarantined.join("000000000001.checkpoint");
    assert_eq!(fs::read(file).unwrap(), b"no checkpoint");
    daemon.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_session_that_cannot_be_journaled_is_neither_exported_nor_imported() {
    let daemon = TestDaemon::start();
    daemon.ui().await;
    let export = daemon.peer().await.bytes(Inspection::Export).await.unwrap();
    daemon.stop().await;
    let daemon = without_journals();
    let mut peer = daemon.peer().await;
    let import = ClientMessage::request(
        RequestId::new(4),
        DaemonRequest::ImportSession(daemon.write("main.apex", export), None),
    );
    let error = assert_fails(peer.ask(import).await, "make room");
    assert_eq!(error.code, ErrorCode::System);
    assert!(labels(&mut peer).await.is_empty());
    assert_eq!(peer.ask(new("main")).await, Ok(Answer::Done));
    assert_fails(peer.bytes(Inspection::Export).await, "make room");
    daemon.stop().await;
}
