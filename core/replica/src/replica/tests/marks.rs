//! Hash marks detect a diverged replica, which reports it once and resyncs.

use super::*;
use crate::limits::{
    DIVERGED_COUNT_MAX, MARK_COUNT_MIN, MARK_LEN_MAX, MARK_QUIET_MS, MARK_REST_MS,
};
use crate::replica::node::marks::Divergence;

/// Makes a replica log its next queued edit of a buffer without applying it.
fn lose_edit(world: &mut World, index: usize, buffer: BufferId) {
    let shard = Shard::Buffer(buffer);
    let peer = world.peer(index);
    let mut lost = None;
    for message in &mut peer.to_client {
        let ServerMessage::Entries(entries) = message else {
            continue;
        };
        let is_edit = |(of, bytes): &(Shard, Bytes)| {
            let entry = stored::decode_entry(bytes).unwrap();
            *of == shard && matches!(entry.op, Op::Buffer(BufferOp::Edit { .. }))
        };
        if let Some(at) = entries.iter().position(is_edit) {
            lost = Some(entries.remove(at).1);
            break;
        }
    }
    let bytes = lost.unwrap();
    let entry = stored::decode_entry(&bytes).unwrap();
    let node = peer.client.node_mut().unwrap();
    let record = node.log.next_of(shard, entry, bytes).unwrap();
    node.apply(&emptied(&record)).unwrap();
    node.log.push(record);
}

/// Returns a record whose edit changes nothing.
fn emptied(record: &Record) -> Record {
    let mut record = record.clone();
    let Op::Buffer(BufferOp::Edit { splices, dot, .. }) = &mut record.entry.op else {
        panic!("no edit: {record:?}")
    };
    *dot = None;
    *splices = Splice::new(Span::at(splices[0].at.q0), "").into();
    record
}

fn divergences(world: &World, index: usize) -> Vec<Divergence> {
    let found = |event: &ClientEvent| match event {
        ClientEvent::Diverged(divergence) => Some(Divergence::clone(divergence)),
        _ => None,
    };
    world.peers[&index]
        .events
        .iter()
        .filter_map(found)
        .collect()
}

/// Returns the divergences that the daemon has found.
fn daemon_divergences(world: &World) -> Vec<Divergence> {
    let found = |output: &Output| match output {
        Output::Diverged(divergence) => Some(Divergence::clone(divergence)),
        _ => None,
    };
    world.host.iter().filter_map(found).collect()
}

fn with_watcher() -> (World, usize, usize, BufferId, ViewId) {
    let mut world = World::new();
    world.is_marking = false;
    let ui = world.ui();
    let (buffer, view) = world.open(ui, "/tmp/x");
    world.type_and_run(ui, view, "abc");
    let watcher = world.watcher();
    buffers::select(world.node(ui), view, Span::at(0)).unwrap();
    world.flush(ui);
    (world, ui, watcher, buffer, view)
}

#[test]
fn a_follower_that_lost_an_edit_reports_it_once_and_resyncs() {
    let (mut world, ui, watcher, buffer, view) = with_watcher();
    world.peer(watcher).is_asleep = true;
    world.type_and_run(ui, view, "d");
    lose_edit(&mut world, watcher, buffer);
    world.wake(watcher);
    assert_eq!(world.text_in(watcher, buffer).len(), 3, "nobody knows yet");
    world.pass(MARK_QUIET_MS);
    assert_eq!(world.text_in(watcher, buffer).len(), 4);
    world.check();
    let found = divergences(&world, watcher);
    assert_eq!(found.len(), 1);
    let Divergence {
        ours,
        theirs,
        tail,
        snapshot,
        ..
    } = &found[0];
    assert_eq!(ours.shard, Shard::Buffer(buffer));
    assert_eq!((ours.seq, ours.chain), (theirs.seq, theirs.chain));
    assert_ne!(ours.state, theirs.state);
    assert!(!snapshot.is_empty() && !tail.is_empty());
    let file = found[0].to_file();
    assert!(file.starts_with(b"apex diverged 1\n"));
    let len = snapshot.len() + tail.iter().map(|bytes| bytes.len()).sum::<usize>();
    assert!(file[..file.len() - len].ends_with(b"\n\n"));
    // Typing continues, and no more divergences are found.
    world.type_and_run(ui, view, "e");
    world.pass(MARK_QUIET_MS);
    world.check();
    assert_eq!(divergences(&world, watcher).len(), 1);
    assert!(divergences(&world, ui).is_empty() && daemon_divergences(&world).is_empty());
}

#[test]
fn an_early_mark_is_compared_when_its_entries_arrive() {
    let (mut world, ui, watcher, buffer, view) = with_watcher();
    world.peer(watcher).is_asleep = true;
    world.type_text(ui, view, "d");
    world.prepend(ui, view, "e");
    lose_edit(&mut world, watcher, buffer);
    world.pass(MARK_QUIET_MS);
    // The mark overtakes the queued entries.
    let peer = world.peer(watcher);
    let is_mark = |message: &ServerMessage| matches!(message, ServerMessage::HashMarks(_));
    let at = peer.to_client.iter().position(is_mark).unwrap();
    let mark = peer.to_client.remove(at).unwrap();
    peer.to_client.push_front(mark);
    world.wake(watcher);
    assert_eq!(divergences(&world, watcher).len(), 1);
    world.check();
}

/// Makes a leader append an edit without applying it.
fn append_badly(world: &mut World, index: usize, buffer: BufferId, text: &str) {
    let shard = Shard::Buffer(buffer);
    let node = world.node(index);
    let group = Some(node.new_group());
    let op = Op::Buffer(edit_op(Span::at(0), text, group));
    let me = node.attachment();
    let record = node.log.next(shard, me, None, op).unwrap();
    node.apply(&emptied(&record)).unwrap();
    node.log.push(record);
    node.unshipped.insert(shard);
    world.peer(index).flush();
}

#[test]
fn a_diverged_leader_resyncs_and_loses_no_typing() {
    let (mut world, ui, watcher, buffer, view) = with_watcher();
    append_badly(&mut world, ui, buffer, "##");
    world.run();
    let line = "x".repeat(64);
    let count = usize::try_from(MARK_COUNT_MIN).unwrap() * 2;
    for _ in 0..count / 64 {
        world.type_and_run(ui, view, &line);
    }
    // The session is never idle, so the leader's own mark has detected it.
    assert_eq!(daemon_divergences(&world).len(), 1);
    assert_eq!(daemon_divergences(&world)[0].tail.len(), 256);
    assert_eq!(divergences(&world, ui).len(), 1);
    assert_eq!(
        divergences(&world, ui)[0].theirs,
        daemon_divergences(&world)[0].ours
    );
    assert!(divergences(&world, watcher).is_empty());
    let text = world.text(buffer);
    assert!(text.contains("##"), "the log is the truth");
    assert_eq!(text.matches('x').count(), count);
    world.check();
    world.pass(MARK_QUIET_MS);
    world.check();
    assert_eq!(
        (
            daemon_divergences(&world).len(),
            divergences(&world, ui).len()
        ),
        (1, 1)
    );
}

#[test]
fn typing_during_a_diverged_leaders_resync_is_kept() {
    let (mut world, ui, _, buffer, view) = with_watcher();
    append_badly(&mut world, ui, buffer, "#");
    world.run();
    // The idle mark detects it. The user keeps typing while the snapshot is in transit.
    world.peer(ui).is_held = true;
    world.pass(MARK_QUIET_MS);
    assert_eq!(divergences(&world, ui).len(), 1);
    world.type_text(ui, view, "typed");
    world.wake(ui);
    assert!(world.text(buffer).contains("typed"));
    assert!(!world.client(ui).is_recovering());
    world.check();
}

#[test]
fn an_overtaken_leader_is_not_mistaken_for_a_diverged_one() {
    let (mut world, first, _, buffer, view) = with_watcher();
    world.pass(MARK_QUIET_MS);
    world.is_marking = true;
    world.freeze(first);
    world.type_text(first, view, "1");
    let second = world.steal();
    world.type_and_run(second, view, "2");
    world.pass(MARK_QUIET_MS);
    // Its queue is dropped, so the mark arrives before the snapshot that shows the reclaim.
    world.peer(first).drop_entries();
    world.receive(first, ClientMessage::Resync);
    world.wake(first);
    assert_eq!(world.text(buffer).len(), 5);
    assert!(divergences(&world, first).is_empty());
    world.check();
}

#[test]
fn a_replica_that_keeps_diverging_stops_resyncing_and_reports_it_once() {
    let (mut world, ui, watcher, buffer, view) = with_watcher();
    let mut resyncs = 0;
    for _ in 0..2 * DIVERGED_COUNT_MAX {
        buffers::select(world.node(ui), view, Span::at(0)).unwrap();
        world.flush(ui);
        world.peer(watcher).is_asleep = true;
        world.type_and_run(ui, view, "d");
        lose_edit(&mut world, watcher, buffer);
        world.peer(watcher).is_asleep = false;
        world.pass(MARK_QUIET_MS);
        let truth = world.state().hash();
        resyncs += u32::from(world.node(watcher).state().hash() == truth);
    }
    assert_eq!(resyncs, DIVERGED_COUNT_MAX);
    assert_eq!(divergences(&world, watcher).len(), 1);
}

/// Inserts about `len` bytes in one edit.
fn fill(world: &mut World, index: usize, view: ViewId, len: u64) {
    let text = "a line of some text\n".repeat(usize::try_from(len / 20).unwrap());
    let node = world.node(index);
    let group = node.new_group();
    let splice = Splice::new(Span::at(0), text);
    buffers::replace(node, view, splice, Span::at(0), group).unwrap();
    world.flush(index);
}

#[test]
fn marks_are_paid_for_by_entries_and_cost_what_changed() {
    let (mut world, ui, _, _, view) = with_watcher();
    world.pass(MARK_QUIET_MS);
    assert_eq!(world.authority.next_deadline(), None, "one mark, then rest");
    let typed = |world: &mut World, is_marked: bool| {
        let mut marks = 0;
        let line = "x".repeat(64);
        for _ in 0..4 * MARK_COUNT_MIN / 64 {
            world.type_text(ui, view, &line);
            let peer = world.peer(ui);
            let is_mark = |message: &&ClientMessage| matches!(message, ClientMessage::HashMarks(_));
            marks += peer.to_daemon.iter().filter(is_mark).count();
            world.run();
        }
        assert_eq!(marks > 0, is_marked);
        assert!(marks <= 4, "{marks}");
    };
    typed(&mut world, true);
    fill(&mut world, ui, view, 3 * MARK_LEN_MAX);
    typed(&mut world, false);
    // While the session is idle, every replica hashes the long text ahead.
    let mut turns = 0;
    world.pass(MARK_QUIET_MS);
    while world.authority.next_deadline().is_some() {
        world.pass(MARK_REST_MS);
        turns += 1;
    }
    assert!((3..9).contains(&turns), "{turns}");
    typed(&mut world, true);
    world.check();
}

#[test]
fn a_lost_edit_in_a_long_text_is_detected_too() {
    let (mut world, ui, watcher, buffer, view) = with_watcher();
    fill(&mut world, ui, view, 3 * MARK_LEN_MAX);
    world.peer(watcher).is_asleep = true;
    world.type_and_run(ui, view, "d");
    lose_edit(&mut world, watcher, buffer);
    world.wake(watcher);
    world.pass(MARK_QUIET_MS);
    while world.authority.next_deadline().is_some() {
        world.pass(MARK_REST_MS);
    }
    assert_eq!(divergences(&world, watcher).len(), 1);
    assert!(divergences(&world, ui).is_empty());
    world.check();
}
