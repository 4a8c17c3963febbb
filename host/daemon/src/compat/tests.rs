//! A program that assembles its own daemon from the released parts still works.

use apex_replica::ids::RequestId;
use apex_replica::protocol::v2::{
    Answer, ClientMessage, ErrorCode, ErrorMessage, Query, ServerMessage, SessionName,
};
use apex_replica::protocol::wire::{self, Frames, Preamble, PreambleReader};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::UnixStream;
use tokio::sync::{mpsc, oneshot};

use super::desk::{Ask, DaemonInput, Desk, SessionDoor};
use super::seam::{SessionInput, ToolHandle};
use super::session::{SessionConfig, start};
use crate::clock::Clock;
use crate::storage::disk::testing::TempDir;

#[tokio::test]
async fn a_session_answers_its_door_and_stops() {
    let dir = TempDir::new();
    let path = |name| dir.path().join(name);
    let (door, task) = start(SessionConfig {
        label: "old".into(),
        directory: dir.path().display().to_string(),
        settings_path: path("settings.toml"),
        rescue_dirs: ["a", "b"].map(path),
        filters_dir: path("filters"),
        diverged_dir: path("diverged"),
        journals_dir: path("sessions"),
        notices: Vec::new(),
        clock: Clock::start(),
        desk: Desk::new().0,
        tools: ToolHandle::new().0,
    });
    let (reply, info) = oneshot::channel();
    door.inputs
        .send(SessionInput::Info { reply })
        .await
        .unwrap();
    assert_eq!(info.await.unwrap().label, "old");
    let end = SessionInput::End {
        reason: ErrorMessage::new(ErrorCode::NotFound, "deleted"),
        is_deleted: true,
        reply: oneshot::channel().0,
    };
    door.inputs.send(end).await.unwrap();
    let ended = task.await.unwrap();
    assert_eq!((ended.session, ended.panic), (door.session, None));
}

#[tokio::test]
async fn a_connection_reaches_the_callers_daemon_and_session() {
    let ((desk, mut daemon), (mut client, server)) = (Desk::new(), UnixStream::pair().unwrap());
    tokio::spawn(super::link::connection::serve(server, desk));
    let (mut bytes, request) = (Preamble::new("test").encode(), RequestId::new(1));
    for query in [Query::Status, Query::Session] {
        let session = Some(SessionName::Label("old".into()));
        bytes.extend(wire::encode_client(&ClientMessage::Query {
            request,
            session,
            query,
        }));
    }
    client.write_all(&bytes).await.unwrap();
    assert!(matches!(
        daemon.recv().await,
        Some(DaemonInput::Ask {
            ask: Ask::Status,
            ..
        })
    ));
    let Some(DaemonInput::Find { reply, .. }) = daemon.recv().await else {
        panic!("the connection did not look for the session");
    };
    let (inputs, mut queue) = mpsc::channel(1);
    let session = apex_replica::ids::SessionId(uuid::Uuid::nil());
    reply.send(Ok(SessionDoor { session, inputs })).unwrap();
    let Some(SessionInput::Query {
        asker,
        query: Query::Session,
        ..
    }) = queue.recv().await
    else {
        panic!("the query did not arrive");
    };
    asker.reply(request, Ok(Answer::Done));
    let mut buffer = vec![0; 4096];
    let count = client.read(&mut buffer).await.unwrap();
    let (.., rest) = PreambleReader::default()
        .push(&buffer[..count])
        .unwrap()
        .unwrap();
    let mut frames = Frames::new(rest);
    let message = loop {
        if let Some(message) = frames.next_server().unwrap() {
            break message;
        }
        let count = client.read(&mut buffer).await.unwrap();
        frames.push(&buffer[..count]);
    };
    let answer = Ok(Answer::Done);
    assert_eq!(message, ServerMessage::Reply { request, answer });
}
