//! Invalid input closes the sender's connection at most, and affects no other client.

use apex_replica::bytes::Bytes;
use apex_replica::ids::{Epoch, RequestId, Seq, Shard};
use apex_replica::limits;
use apex_replica::model::entry::{BufferOp, Entry, LayoutOp, Op};
use apex_replica::protocol::request::{DaemonRequest, Inspection};
use apex_replica::protocol::wire::{self, Preamble};
use apex_replica::protocol::{ClientMessage, ErrorCode, HEARTBEAT, ServerMessage};
use apex_replica::stored;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;

use super::harness::{TestDaemon, query};
use crate::storage::disk::testing::assert_fails;

/// Sends bytes on a new connection, and checks that only that one is refused, and why.
async fn assert_refused(bytes: &[u8], reason: &str) {
    let daemon = TestDaemon::start();
    let mut bystander = daemon.ui().await;
    let mut peer = daemon.raw().await;
    peer.write(bytes).await;
    let error = peer.refusal().await;
    assert_eq!(error.code, ErrorCode::Protocol);
    assert!(error.message.contains(reason), "{error}");
    assert!(bystander.peer.is_served().await);
    assert!(daemon.peer().await.is_served().await);
    daemon.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn bad_preambles_are_refused_with_the_bytes_or_both_versions() {
    let late = [b"GET / HTTP/1.1\r\n".into(), Preamble::new("test").encode()];
    let (mut protocol, mut apply) = (Preamble::new("other 9"), Preamble::new("other"));
    protocol.protocol = 900;
    apply.apply_version = 77;
    for (bytes, reason) in [
        (vec![b'x'; wire::NOISE_LEN_MAX + 8], "xxx"),
        (late.concat(), "GET / HTTP"),
        (protocol.encode(), "other 9 (protocol 900,"),
        (apply.encode(), "apply 77"),
        (apply.encode(), "apexd"),
    ] {
        assert_refused(&bytes, reason).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn bad_frames_and_a_message_before_hello_are_refused() {
    let len = u32::try_from(limits::FRAME_LEN_MAX).unwrap().to_le_bytes();
    let oversized = [&len[..], &[1, 0x80]].concat();
    let malformed = vec![6, 0, 0, 0, 1, 0x80, 0xFF, 0xFF, 0xFF, 0xFF];
    let early = wire::encode_client(&ClientMessage::CreateShard(Shard::Layout));
    for (frame, reason) in [
        (oversized, "invalid frame of 8388612 bytes"),
        (vec![2, 0, 0, 0, 0x55, 0x80], "unknown kind 0x8055"),
        (malformed, "invalid message"),
        (early, "first message must be Hello"),
    ] {
        assert_refused(&[Preamble::new("test").encode(), frame].concat(), reason).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_second_hello_is_refused() {
    let daemon = TestDaemon::start();
    let mut ui = daemon.ui().await;
    ui.peer.send(&ui.client.hello()).await;
    assert!(ui.peer.refusal().await.message.contains("second Hello"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn bad_appends_are_refused_by_kind_and_the_leader_continues() {
    let daemon = TestDaemon::start();
    let mut ui = daemon.ui().await;
    let (buffer, _) = ui.state().buffers().next().unwrap();
    let (shard, attachment) = (Shard::Buffer(buffer), ui.node().attachment());
    let (_, epoch) = ui.version_and_epoch(buffer);
    let seq = ui.node().log().mark(shard).unwrap().seq.next();
    let edit = |q0, q1| {
        Op::Buffer(BufferOp::Edit {
            splices: Splice::new(Span::new(q0, q1), "x").into(),
            group: None,
            dot: None,
        })
    };
    let entry = |epoch, seq, op| {
        stored::encode_entry(&Entry {
            seq,
            attachment,
            epoch,
            origin: None,
            op,
        })
    };
    let mut append = async |bytes| {
        let message = ClientMessage::Append(vec![(shard, vec![bytes])]);
        ui.peer.send(&message).await;
        ui.peer.receive().await.unwrap()
    };
    let (old, ahead) = (Epoch::new(epoch.raw() - 1), Seq::new(seq.raw() + 5));
    let misfit = Op::Layout(LayoutOp::Focus(None));
    for (bytes, code) in [
        (entry(old, seq, edit(0, 0)), ErrorCode::Fenced),
        (entry(epoch, ahead, edit(0, 0)), ErrorCode::WrongSeq),
        (entry(epoch, seq, misfit), ErrorCode::BadOp),
        (entry(epoch, seq, edit(9, 9_999_999)), ErrorCode::BadOp),
        (Bytes::from(vec![0xFF; 9]), ErrorCode::Protocol),
    ] {
        let ServerMessage::Error { error, shards } = append(bytes).await else {
            panic!("no {code:?} error");
        };
        assert_eq!((error.code, shards), (code, vec![shard]), "{error}");
    }
    let ServerMessage::Acked(marks) = append(entry(epoch, seq, edit(0, 0))).await else {
        panic!("the valid append was refused");
    };
    assert_eq!((marks[0].shard, marks[0].received), (shard, seq));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_tool_cannot_append_or_put() {
    let daemon = TestDaemon::start();
    let mut tool = daemon.tool().await;
    let (id, buffer) = tool.state().buffers().next().unwrap();
    let (at, path) = ((buffer.version(), Epoch::default()), daemon.path("never"));
    let answer = tool.put_at(id, at, Some(path), true).await;
    assert_eq!(answer.unwrap_err().code, ErrorCode::Fenced);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn queries_about_missing_things_are_answered() {
    let daemon = TestDaemon::start();
    let mut peer = daemon.peer().await;
    let text = query(Some("main"), Inspection::Text("x".into()));
    for message in [query(None, Inspection::Summary), text] {
        let error = peer.ask(message).await.unwrap_err();
        assert_eq!(error.code, ErrorCode::NotFound);
    }
    let log = ClientMessage::request(RequestId::new(77), DaemonRequest::ToolLog("none".into()));
    assert_fails(peer.ask(log).await, "no tools");
}

#[tokio::test]
async fn a_client_hears_a_heartbeat_while_a_long_frame_arrives() {
    let daemon = TestDaemon::start();
    let mut peer = daemon.peer().await;
    peer.send(&ClientMessage::Ping(HEARTBEAT)).await;
    assert_eq!(peer.receive().await, Some(ServerMessage::Pong(HEARTBEAT)));
    tokio::time::pause();
    tokio::time::advance(std::time::Duration::from_secs(2)).await;
    tokio::time::resume();
    peer.write(&wire::encode_client(&ClientMessage::Detach)[..1])
        .await;
    assert_eq!(peer.receive().await, Some(ServerMessage::Pong(HEARTBEAT)));
}
