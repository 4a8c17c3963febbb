//! The daemon may open few files.

use apex_core::protocol::request::ProcessRequest;
use apex_core::replica::buffers;
use std::fs::File;

use apex_core::ids::ProcessId;
use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::{
    Answer, ClientMessage, ErrorCode, ErrorMessage, Run, ServerMessage, Takeover,
};
use apex_tests::harness::home::{Daemon, Patience, text};
use apex_tests::harness::{Home, Peer, Raw};

use crate::e2e::{open, wait_end};

/// How many files the daemon may open.
const FILE_COUNT_MAX: usize = 64;
/// How many connections come on top of those that are served.
const CROWD_COUNT: usize = 200;

/// Starts a daemon that may open few files.
fn daemon(home: &Home) -> Daemon {
    let mut command = home.daemon_after(&format!("ulimit -n {FILE_COUNT_MAX}"));
    command.stderr(File::create(home.runtime().join("apexd.log")).unwrap());
    Home::start(command)
}

/// Returns a connection that is served, or why it is not.
fn come(home: &Home) -> Result<Raw, ErrorMessage> {
    let mut raw = Raw::greet(home);
    raw.say(&ClientMessage::Ping(7));
    match raw.hear() {
        Some(ServerMessage::Pong(7)) => Ok(raw),
        Some(ServerMessage::Error { error, .. }) => Err(error),
        other => panic!("neither served nor refused: {other:?}"),
    }
}

#[test]
fn with_few_files_those_who_are_served_go_on_and_others_hear_why_they_are_not() {
    let home = Home::new();
    let path = home.file("a.txt", b"");
    let _daemon = daemon(&home);
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
    let (_, view) = open(&mut ui, text(&path));
    let mut peer = Peer::follow(&home);
    let mut served = Vec::new();
    let error = loop {
        match come(&home) {
            Ok(raw) => served.push(raw),
            Err(error) => break error,
        }
        assert!(served.len() < FILE_COUNT_MAX, "nobody is refused");
    };
    assert_eq!(error.code, ErrorCode::Limit);
    assert!(error.message.contains("ulimit -n"), "{error:?}");
    for _ in 0..CROWD_COUNT {
        assert_eq!(come(&home).unwrap_err(), error);
    }
    let refused = home.run(&["ls"]);
    assert_eq!(refused.code, Some(1), "{}", refused.stderr);
    assert!(
        refused.stderr.contains(&error.message),
        "{}",
        refused.stderr
    );

    // There are files left to read, to write and to keep with.
    let other = home.file("b.txt", b"other");
    open(&mut ui, text(&other));
    wait_end(&mut peer, &other, "other");
    let node = ui.client().node_mut().unwrap();
    let group = node.new_group();
    buffers::type_text(node, view, "typed in a crowd", group).unwrap();
    ui.flush();
    wait_end(&mut peer, &path, "typed in a crowd");
    ui.wait(|ui| (ui.unkept_count() == 0).then_some(()));
    let log = home.log();
    assert_eq!(log.matches("connections are open").count(), 1, "{log}");

    drop(served);
    let patience = Patience::new();
    while home.run(&["ls"]).code != Some(0) {
        patience.check(|| format!("nobody is served any more:\n{}", home.log()));
    }
}

/// Starts a command that goes on until it is killed.
fn start(ui: &mut Peer, home: &Home) -> Result<ProcessId, ErrorMessage> {
    let answer = ui.ask(ProcessRequest::Run(Run {
        directory: text(&home.files()).into(),
        command: "sleep 1000".into(),
        input: String::new(),
        environment: Vec::new(),
    }));
    match answer? {
        Answer::Started(process) => Ok(process),
        other => panic!("{other:?}"),
    }
}

#[test]
fn without_a_file_left_who_comes_waits_and_is_served_once_there_is_one() {
    let home = Home::new();
    let _daemon = daemon(&home);
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
    let mut commands = Vec::new();
    let error = loop {
        match start(&mut ui, &home) {
            Ok(process) => commands.push(process),
            Err(error) => break error,
        }
    };
    assert!(error.message.contains("open files"), "{error:?}");
    let mut waiting = [(); 8].map(|()| Raw::greet(&home));
    for raw in &mut waiting {
        raw.say(&ClientMessage::Ping(7));
    }
    let patience = Patience::new();
    while !home.log().contains("cannot accept new connections") {
        patience.check(|| format!("all are served:\n{}", home.log()));
    }
    for process in commands {
        let killed = ui.ask(ProcessRequest::Kill(process));
        assert_eq!(killed, Ok(Answer::Done));
    }
    for raw in &mut waiting {
        assert_eq!(raw.hear(), Some(ServerMessage::Pong(7)));
    }
    let log = home.log();
    assert_eq!(
        log.matches("cannot accept new connections").count(),
        1,
        "{log}"
    );
}
