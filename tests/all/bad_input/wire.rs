//! Peers that break the protocol.

use apex_core::ids::{Epoch, Seq, Shard};
use apex_core::limits::FRAME_LEN_MAX;
use apex_core::model::entry::{AttachmentKind, BufferOp, Entry, LayoutOp, Op};
use apex_core::protocol::wire::{Preamble, encode_client};
use apex_core::protocol::{
    ClientMessage, ErrorCode, ErrorMessage, Hello, ServerMessage, SessionName, Takeover,
};
use apex_core::stored::encode_entry;
use apex_core::text::Span;
use apex_tests::harness::deadlines::{Deadline, with_real};
use apex_tests::harness::home::Patience;
use apex_tests::harness::{Home, Peer, Raw};

/// Peers that say up to three bytes and nothing more.
const STALLED_COUNT: usize = 100;

/// A session with a file and an honest party in it.
fn session() -> (Home, std::path::PathBuf, Peer) {
    let home = Home::new();
    let path = home.file("a.txt", b"text\n");
    home.ok(&["open", "a.txt"]);
    let mut peer = Peer::follow(&home);
    peer.wait_buffer(&path, |_| true);
    (home, path, peer)
}

/// Whoever keeps to the protocol is served as before.
#[track_caller]
fn check_others(home: &Home, path: &std::path::Path, peer: &mut Peer) {
    peer.edit(path, Span::at(0), "x").unwrap();
    let text = peer.buffer(path).unwrap().1.text().to_string();
    assert_eq!(home.ok(&["cat", "a.txt"]), text);
}

#[test]
fn bytes_that_are_no_protocol_end_their_own_connection_with_a_typed_error() {
    let (home, path, mut peer) = session();
    let mut other_version = Preamble::new("a later build");
    other_version.protocol = 9;
    let mut other_apply = Preamble::new("another build");
    other_apply.apply_version = 99;
    let greeted = |bytes: &[u8]| [&Preamble::new("test").encode()[..], bytes].concat();
    let too_long = u32::try_from(FRAME_LEN_MAX + 1).unwrap().to_le_bytes();
    let mut cut = encode_client(&ClientMessage::Ping(1));
    cut[0] -= 1;
    cut.pop();
    for (bytes, words) in [
        (
            b"GET / HTTP/1.1\r\nHost: x\r\n\r\n".repeat(4000),
            "not using the apex protocol",
        ),
        (b"hello\n".to_vec(), "not using the apex protocol"),
        (other_version.encode(), "protocol 9,"),
        (other_apply.encode(), "apply 99"),
        (
            greeted(&[&too_long[..], &[1, 0x80]].concat()),
            "invalid frame of",
        ),
        (greeted(&[0xff; 64]), "invalid frame of"),
        (greeted(&[1, 0, 0, 0, 0, 0]), "invalid frame of"),
        (
            greeted(&[4, 0, 0, 0, 1, 0x80, 0xff, 0xff]),
            "invalid message",
        ),
        (greeted(&cut), "invalid message"),
        (greeted(&[2, 0, 0, 0, 0x33, 0x80]), "0x8033"),
        (greeted(&[3, 0, 0, 0, 9, 0, 1]), "0x0009"),
        (greeted(&encode_client(&ClientMessage::Resync)), "Hello"),
    ] {
        let mut raw = Raw::connect(&home);
        raw.bytes(&bytes);
        raw.end();
        let error = raw.last_error();
        assert_eq!(error.code, ErrorCode::Protocol, "{error:?}");
        assert!(
            error.message.contains(words),
            "{words:?} is not in {error:?}"
        );
        check_others(&home, &path, &mut peer);
    }
}

/// Waits until the daemon has no connections but that of an honest party, and of whoever asks.
#[track_caller]
fn wait_left(home: &Home) {
    let patience = Patience::new();
    loop {
        let status = home.json(&["status", "--json"]);
        if status["connections"] == 2 {
            return;
        }
        patience.check(|| format!("{status:#}"));
    }
}

#[test]
fn a_handshake_that_ends_or_stalls_at_any_byte_keeps_nobody_waiting_and_leaves_nothing() {
    let (home, path, mut peer) = with_real(Deadline::Handshake, session);
    let hello = ClientMessage::Hello(Hello {
        session: SessionName::Label("main".into()),
        kind: AttachmentKind::Tool,
        name: "cut".into(),
        takeover: Takeover::Watch,
        is_follower: true,
        resume: None,
    });
    let whole = [Preamble::new("test").encode(), encode_client(&hello)].concat();
    let lens = (0..whole.len()).chain((0..STALLED_COUNT).map(|number| number % 4));
    let mut stalled = Vec::new();
    for len in lens {
        let [mut gone, mut ended, mut silent] = [(); 3].map(|()| Raw::connect(&home));
        for raw in [&mut gone, &mut ended, &mut silent] {
            raw.bytes(&whole[..len]);
        }
        drop(gone);
        ended.end();
        while ended.hear().is_some() {}
        stalled.push(silent);
    }
    check_others(&home, &path, &mut peer);
    assert!(Peer::follow(&home).buffer(&path).is_some());
    for mut raw in stalled {
        let error = raw.last_error();
        assert!(error.message.contains("timed out"), "{error:?}");
        assert_eq!(error.code, ErrorCode::Retry);
    }
    check_others(&home, &path, &mut peer);
    wait_left(&home);
}

/// Sends an append that the leader's client would never send, and returns the refusal.
fn append(leader: &mut Peer, shard: Shard, change: impl FnOnce(&mut Entry)) -> ErrorMessage {
    let client = leader.client();
    let node = client.node().unwrap();
    let lease = node.log().lease(shard).unwrap();
    let mut entry = Entry {
        seq: node.log().mark(shard).unwrap().seq.next(),
        attachment: node.attachment(),
        epoch: lease.epoch,
        origin: None,
        op: Op::Buffer(BufferOp::Setting {
            key: "tab".into(),
            value: Some("4".into()),
        }),
    };
    change(&mut entry);
    let bytes = encode_entry(&entry);
    let message = ClientMessage::Append(vec![(shard, vec![bytes])]);
    leader.raw().say(&message);
    loop {
        if let Some(ServerMessage::Error { error, shards }) = leader.raw().hear() {
            assert_eq!(shards, [shard]);
            return error;
        }
    }
}

#[test]
fn an_append_that_may_not_be_is_refused_by_its_reason_and_changes_nothing() {
    for (reason, code, words) in [
        ("stale epoch", ErrorCode::Fenced, "fenced"),
        ("wrong seq", ErrorCode::WrongSeq, "expected entry"),
        ("other kind", ErrorCode::BadOp, "is not valid for"),
        ("no such place", ErrorCode::BadOp, ""),
    ] {
        let (home, path, mut peer) = session();
        let (id, _) = peer.buffer(&path).unwrap();
        let shard = Shard::Buffer(id);
        let mut leader = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
        let me = leader.attachment();
        peer.wait(|peer| (peer.leader(shard) == Some(me)).then_some(()));
        leader.wait(|leader| (leader.leader(shard) == Some(me)).then_some(()));
        let error = append(&mut leader, shard, |entry| match reason {
            "stale epoch" => entry.epoch = Epoch::new(entry.epoch.raw() - 1),
            "wrong seq" => entry.seq = Seq::new(entry.seq.raw() + 5),
            "other kind" => entry.op = Op::Layout(LayoutOp::Focus(None)),
            _ => {
                let splice = apex_core::text::edit::Splice::new(Span::new(1000, 2000), "x");
                entry.op = Op::Buffer(BufferOp::Edit {
                    splices: splice.into(),
                    group: None,
                    dot: None,
                });
            }
        });
        assert_eq!(error.code, code, "{reason}: {error:?}");
        assert!(error.message.contains(words), "{reason}: {error:?}");
        drop(leader);
        assert_eq!(home.ok(&["cat", "a.txt"]), "text\n", "{reason}");
    }
}
