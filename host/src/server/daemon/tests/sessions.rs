//! Sessions by name, and the daemon's end.

use apex_core::ids::{RequestId, Shard, ViewId};
use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::v2::{
    Answer, ClientMessage, ErrorCode, Query, Run, ServerMessage, SessionName, Takeover,
};
use apex_core::replica::client::ui_hello;
use apex_core::text::Span;
use apex_core::text::edit::Splice;

use super::{HANG, Peer, TestDaemon, test};

async fn labels(peer: &mut Peer) -> Vec<String> {
    let (request, session) = (RequestId::new(5), None);
    let ask = ClientMessage::Query {
        request,
        session,
        query: Query::Sessions,
    };
    let Ok(Answer::Sessions(sessions)) = peer.ask(ask).await else {
        panic!("no list")
    };
    sessions.into_iter().map(|info| info.label).collect()
}

fn new(label: &str) -> ClientMessage {
    ClientMessage::SessionNew {
        request: RequestId::new(6),
        label: label.into(),
    }
}

#[test]
fn sessions_are_made_renamed_and_ended_by_name() {
    test(async {
        let daemon = TestDaemon::start();
        let mut peer = daemon.peer().await;
        assert_eq!(peer.ask(new("b")).await, Ok(Answer::Done));
        assert_eq!(peer.ask(new("a")).await, Ok(Answer::Done));
        assert_eq!(
            peer.ask(new("a")).await.unwrap_err().code,
            ErrorCode::Exists
        );
        assert_eq!(peer.ask(new("")).await.unwrap_err().code, ErrorCode::BadOp);
        assert_eq!(labels(&mut peer).await, ["a", "b"]);
        let request = RequestId::new(8);
        let (label, new_label) = ("a".to_owned(), "c".to_owned());
        let rename = ClientMessage::SessionRename {
            request,
            label,
            new_label,
        };
        assert_eq!(peer.ask(rename.clone()).await, Ok(Answer::Done));
        assert_eq!(
            peer.ask(rename).await.unwrap_err().code,
            ErrorCode::NotFound
        );
        assert_eq!(labels(&mut peer).await, ["b", "c"]);

        let mut party = daemon.join(AttachmentKind::Ui, "c").await;
        let delete = ClientMessage::SessionDelete {
            request,
            label: "c".into(),
        };
        assert_eq!(peer.ask(delete).await, Ok(Answer::Done));
        assert_eq!(labels(&mut peer).await, ["b"]);
        loop {
            match party.peer.receive().await {
                Some(ServerMessage::Error { error, .. }) => {
                    assert!(error.message.contains("session c was deleted"), "{error}");
                    break;
                }
                Some(_) => {}
                None => panic!("closed without a word"),
            }
        }
    });
}

#[test]
fn a_new_session_is_laid_out_and_has_the_users_settings() {
    test(async {
        let daemon = TestDaemon::start_with(|paths| {
            std::fs::create_dir_all(&paths.config_dir).unwrap();
            std::fs::write(paths.settings(), "\"tool.tidy.off\" = \"*.md\"\n").unwrap();
        });
        let party = daemon.tool().await;
        let state = party.client.node().unwrap().state();
        assert_eq!(state.meta().settings["tool.tidy.off"], "*.md");
        assert_eq!(state.windows().count(), 1);
        let home = format!("{}/", daemon.path("home").display());
        assert_eq!(
            party.text_of(state.buffer_named(&home).unwrap()),
            "a file\n"
        );
        assert!(state.layout().is_some());
    });
}

#[test]
fn a_bad_settings_file_is_told_and_used_by_nobody() {
    test(async {
        let daemon = TestDaemon::start_with(|paths| {
            std::fs::create_dir_all(&paths.config_dir).unwrap();
            std::fs::write(paths.settings(), "a = \"b\"\nc =\n").unwrap();
        });
        let party = daemon.tool().await;
        let meta = party.client.node().unwrap().state().meta();
        assert!(meta.settings.is_empty());
        assert!(
            meta.notices
                .values()
                .any(|notice| notice.text.contains("line 2"))
        );
    });
}

#[test]
fn hashes_of_the_daemon_and_of_an_attachment_agree() {
    test(async {
        let daemon = TestDaemon::start();
        let mut ui = daemon.ui().await;
        let id = ui.node().attachment();
        let mut peer = daemon.peer().await;
        let hash = |of| ClientMessage::Query {
            request: RequestId::new(3),
            session: Some(SessionName::Label("main".into())),
            query: Query::Hash(of),
        };
        peer.send(&hash(Some(id))).await;
        ui.step().await;
        let Some(ServerMessage::Reply {
            answer: Ok(Answer::Hashes { of, shards, state }),
            ..
        }) = peer.receive().await
        else {
            panic!("no hashes")
        };
        assert_eq!(of, id);
        assert!(shards.iter().any(|hash| hash.shard == Shard::Layout));
        let Ok(Answer::Hashes { state: daemons, .. }) = peer.ask(hash(None)).await else {
            panic!("no hashes of the daemon")
        };
        assert_eq!(state, daemons);
    });
}

#[test]
fn what_was_not_put_is_there_when_the_next_daemon_begins() {
    test(async {
        let daemon = TestDaemon::start();
        let mut ui = daemon.ui().await;
        let path = daemon.path("typed");
        let (buffer, _) = ui.open(path.to_str().unwrap()).await.unwrap();
        ui.until(|ui| ui.client.node().unwrap().leads(Shard::Buffer(buffer)))
            .await;
        let column = ui.node().active_column().unwrap().id;
        let placement = apex_core::replica::node::windows::Placement::Column(column);
        let window = ui.node().new_window(buffer, placement).unwrap();
        let group = ui.node().new_group();
        let splice = Splice::new(Span::at(0), "not put");
        ui.node()
            .replace(ViewId::Body(window), splice, Span::at(0), group)
            .unwrap();
        ui.send(ClientMessage::Ping(1)).await;
        ui.until(|ui| ui.client.unsynced_count() == 0).await;
        let state = ui.node().state().shard_hash(Shard::Buffer(buffer));
        let rescued = daemon.paths.rescued();
        let dir = daemon.end().await;
        assert!(
            !rescued.iter().any(|dir| dir.exists()),
            "the journal has it"
        );
        let daemon = TestDaemon::start_in(dir, |_| {});
        let mut ui = daemon.ui().await;
        let found = ui.node().state().shard_hash(Shard::Buffer(buffer));
        assert_eq!(found, state, "with its undo history");
        drop(daemon.end().await);
    });
}

#[test]
fn a_daemon_that_may_end_by_itself_waits_for_people_and_commands() {
    test(async {
        let (daemon, early) = TestDaemon::start_idle().await;
        let fifo = daemon.path("fifo");
        let mode = rustix::fs::Mode::RUSR | rustix::fs::Mode::WUSR;
        rustix::fs::mknodat(rustix::fs::CWD, &fifo, rustix::fs::FileType::Fifo, mode, 0).unwrap();
        let mut ui = daemon.ui().await;
        let run = Run {
            directory: "/".into(),
            command: format!("read line <{}", fifo.display()),
            input: String::new(),
            environment: Vec::new(),
        };
        let started = ui.ask(|request| ClientMessage::Run { request, run }).await;
        assert!(matches!(started, Ok(Answer::Started(_))), "{started:?}");
        drop((early, ui));
        for _ in 0..50 {
            assert!(daemon.peer().await.is_served().await);
        }
        // Opened only once the command reads.
        std::fs::write(&fifo, "a line\n").unwrap();
        tokio::time::timeout(HANG, daemon.task)
            .await
            .unwrap()
            .unwrap();
        assert!(!daemon.paths.socket().exists());
    });
}

#[test]
fn who_joins_a_session_that_cannot_be_kept_hears_why() {
    test(async {
        let daemon = TestDaemon::start_with(|paths| {
            std::fs::create_dir_all(&paths.state_dir).unwrap();
            std::fs::write(paths.sessions(), "a file where a directory must be").unwrap();
        });
        let mut peer = daemon.peer().await;
        let name = SessionName::Label("main".into());
        let hello = ui_hello(name, "test".into(), Takeover::Transfer);
        peer.send(&ClientMessage::Hello(hello)).await;
        // It may have joined before the disk refused.
        let error = loop {
            let said = peer.receive().await.expect("an error comes");
            if let ServerMessage::Error { error, .. } = said {
                break error;
            }
        };
        assert_eq!(error.code, ErrorCode::Retry);
        assert!(error.message.contains("sessions"), "{}", error.message);
        assert!(error.message.contains("retrying"), "{}", error.message);
        drop(daemon.end().await);
    });
}

#[test]
fn a_session_without_a_valid_checkpoint_is_quarantined_and_reported() {
    test(async {
        let daemon = TestDaemon::start();
        let session = daemon.ui().await.client.welcome().unwrap().session;
        let journal = daemon.paths.sessions().join(session.to_string());
        let dir = daemon.end().await;
        for entry in std::fs::read_dir(&journal).unwrap() {
            let path = entry.unwrap().path();
            if path
                .extension()
                .is_some_and(|ending| ending == "checkpoint")
            {
                std::fs::write(path, "no checkpoint").unwrap();
            }
        }
        let daemon = TestDaemon::start_in(dir, |_| {});
        let mut ui = daemon.ui().await;
        assert_ne!(ui.client.welcome().unwrap().session, session);
        let notices = &ui.node().state().meta().notices;
        let told = notices.values().any(|notice| {
            notice.text.contains(&session.to_string())
                && notice.text.contains("could not be restored")
        });
        assert!(told, "{notices:?}");
        let mut dirs = daemon
            .paths
            .state_dir
            .join("quarantine")
            .read_dir()
            .unwrap();
        let file = dirs
            .next()
            .unwrap()
            .unwrap()
            .path()
            .join("000000000001.checkpoint");
        assert_eq!(std::fs::read(file).unwrap(), b"no checkpoint");
        drop(daemon.end().await);
    });
}

#[test]
fn a_session_that_cannot_be_kept_is_neither_exported_nor_imported() {
    test(async {
        let daemon = TestDaemon::start();
        drop(daemon.ui().await);
        let mut peer = daemon.peer().await;
        let file = peer.bytes(Query::Export).await.unwrap();
        let dir = daemon.end().await;
        let path = dir.path().join("main.apex");
        std::fs::write(&path, file).unwrap();
        let daemon = TestDaemon::start_with(|paths| {
            std::fs::create_dir_all(&paths.state_dir).unwrap();
            std::fs::write(paths.sessions(), "a file where a directory must be").unwrap();
        });
        let mut peer = daemon.peer().await;
        let import = ClientMessage::SessionImport {
            request: RequestId::new(4),
            path: path.to_str().unwrap().into(),
            label: None,
        };
        let error = peer.ask(import).await.unwrap_err();
        assert_eq!(error.code, ErrorCode::System);
        assert!(error.message.contains("make room"), "{error}");
        assert!(labels(&mut peer).await.is_empty());
        assert_eq!(peer.ask(new("main")).await, Ok(Answer::Done));
        let error = peer.bytes(Query::Export).await.unwrap_err();
        assert!(error.message.contains("make room"), "{error}");
        drop(daemon.end().await);
    });
}
