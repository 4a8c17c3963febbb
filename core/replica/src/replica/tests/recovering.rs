//! The daemon crashes between any two steps, and its clients resume.

use super::*;
use crate::ids::Place;
use crate::journal::{Item, Kept};
use crate::limits::{RESERVED_ATTACHMENT_COUNT, RESERVED_EPOCH_COUNT};
use crate::protocol::AckMark;
use crate::replica::authority::RecoverError;

pub(super) const UI: usize = 1;
pub(super) const WATCHER: usize = 2;
pub(super) const TOOL: usize = 3;

/// Returns a session with those three peers and the synced text "ab". Its disk is paused.
pub(super) fn paused() -> (World, BufferId, ViewId) {
    let mut world = World::new();
    let peers = [world.ui(), world.watcher(), world.tool()];
    assert_eq!(peers, [UI, WATCHER, TOOL]);
    let (buffer, view) = world.open(UI, "/tmp/x");
    world.type_and_run(UI, view, "ab");
    world.is_disk_paused = true;
    (world, buffer, view)
}

pub(super) fn rejoin_all(world: &mut World) {
    for index in [TOOL, WATCHER, UI] {
        world.rejoin(index);
    }
    world.sync();
    world.sync();
}

/// Lets the tool propose an insertion at the start of the daemon's version.
pub(super) fn insert(world: &mut World, buffer: BufferId, text: &str) -> ProposalId {
    let base = world.buffer(buffer).version().raw();
    world.propose(TOOL, [edit(buffer, base, (0, 0), text)])
}

/// Returns a shard's acknowledgements that are on their way to the UI, and runs.
fn take_acks(world: &mut World, shard: Shard) -> Vec<AckMark> {
    let mut acks = Vec::new();
    for message in &world.peer(UI).to_client {
        if let ServerMessage::Acked(marks) = message {
            acks.extend(marks.iter().filter(|mark| mark.shard == shard));
        }
    }
    world.run();
    acks
}

/// A user's work, in steps.
const STEPS: [fn(&mut World, BufferId, ViewId); 9] = [
    |world, _, view| world.type_and_run(UI, view, "cd"),
    |world, buffer, _| _ = insert(world, buffer, "1"),
    |world, buffer, _| {
        let node = world.node(UI);
        let view = ViewId::Body(windows::new_window(node, buffer, Placement::Active).unwrap());
        buffers::type_text(node, view, "W", GroupId::new(7)).unwrap();
        world.flush(UI);
    },
    |world, _, _| {
        let (_, view) = world.open(UI, "/tmp/y");
        world.type_and_run(UI, view, "why");
    },
    |world, _, view| {
        world.undo(UI, view);
        world.run();
    },
    |world, _, _| _ = world.propose(TOOL, [append("/tmp/+Errors", "oops\n")]),
    |world, buffer, _| {
        let second = world.node(UI).state().windows_of(buffer).nth(1).unwrap();
        world.close(UI, ViewId::Body(second));
        world.run();
    },
    |world, _, view| world.type_and_run(UI, view, "ef"),
    |world, buffer, _| _ = insert(world, buffer, "2"),
];

/// Returns the names and texts of all buffers except tags, and the number of windows.
pub(super) fn seen(world: &World) -> (Vec<(String, String)>, usize) {
    let state = world.state();
    let texts = state
        .buffers()
        .filter(|(_, buffer)| buffer.kind() != BufferKind::Tag);
    let texts = texts.map(|(_, buffer)| (buffer.name().to_string(), buffer.text().to_string()));
    (texts.collect(), state.windows().count())
}

#[test]
fn a_crash_after_any_step_loses_and_duplicates_nothing() {
    let (mut whole, buffer, view) = paused();
    let perform = |world: &mut World, steps: &[fn(&mut World, BufferId, ViewId)]| {
        steps.iter().for_each(|step| step(world, buffer, view));
    };
    perform(&mut whole, &STEPS);
    let want = seen(&whole);
    assert_eq!(want.0.len(), 4, "{want:?}");
    let mut lost_count = 0;
    // Crash after each step, with each number of its journal items written.
    for (after, step) in STEPS.iter().enumerate() {
        for written in 0.. {
            let (mut world, ..) = paused();
            perform(&mut world, &STEPS[..after]);
            world.sync();
            step(&mut world, buffer, view);
            let is_all = world.disk.unwritten_count() <= written;
            world.disk.write(written);
            world.report_journal();
            world.run();
            let before = world.log().marks();
            // Kill the process, or cut the power with no or one unsynced item surviving.
            let lucky = [None, Some(0), Some(1)][(after + written) % 3];
            world.crash(lucky);
            let found = world.log();
            let is_lost = |mark: &Mark| found.mark(mark.shard).is_none_or(|m| m.seq < mark.seq);
            lost_count += usize::from(before.iter().any(is_lost));
            rejoin_all(&mut world);
            world.check();
            perform(&mut world, &STEPS[after + 1..]);
            world.sync();
            let got = seen(&world);
            assert_eq!(got, want, "after {after}, {written} written, {lucky:?}");
            assert!(world.is_leading(UI));
            world.is_disk_paused = false;
            world.check();
            if is_all {
                break;
            }
        }
    }
    assert!(lost_count > 20, "entries were lost {lost_count} times");
}

#[test]
fn appends_are_acknowledged_when_written_and_retained_until_synced() {
    let (mut world, buffer, view) = paused();
    let shard = Shard::Buffer(buffer);
    world.type_and_run(UI, view, "c");
    assert_eq!(take_acks(&mut world, shard), []);
    world.disk.write(usize::MAX);
    world.report_journal();
    let (head, none) = (world.log().mark(shard).unwrap().seq, Seq::default());
    let acks = take_acks(&mut world, shard);
    assert_eq!(acks.len(), 1);
    let ack = acks[0];
    assert_eq!((ack.received, ack.written, ack.synced), (head, head, none));
    let retained = |world: &mut World| world.node(UI).log().after(shard, none).count();
    assert_ne!(retained(&mut world), 0, "it can still be lost");
    world.disk.sync();
    world.report_journal();
    assert_eq!(take_acks(&mut world, shard)[0].synced, head);
    assert_eq!(retained(&mut world), 0);
}

#[test]
fn a_leader_retains_unsynced_entries_across_a_snapshot() {
    let (mut world, buffer, view) = paused();
    world.type_and_run(UI, view, "c");
    world.refuse(UI, Shard::Buffer(buffer));
    world.run();
    world.type_and_run(UI, view, "d");
    assert_eq!(world.text(buffer), "abcd");
    world.crash(Some(0));
    assert_eq!(world.text(buffer), "ab");
    rejoin_all(&mut world);
    world.check_text(buffer, "abcd");
}

#[test]
fn an_outcome_waits_for_a_sync_and_a_lost_proposal_is_decided_again() {
    let (mut world, buffer, _) = paused();
    let id = insert(&mut world, buffer, "1");
    assert_eq!(world.text(buffer), "1ab");
    assert_eq!(world.outcomes(TOOL, id), []);
    world.disk.write(usize::MAX);
    world.report_journal();
    world.run();
    assert_eq!(world.outcomes(TOOL, id), [], "not synced yet");
    // The leader never returns, so its entries are lost.
    world.crash(Some(0));
    assert_eq!(world.text(buffer), "ab");
    world.peers.remove(&UI);
    world.rejoin(TOOL);
    let new = world.ui();
    world.sync();
    assert!(world.is_leading(new));
    assert_eq!(world.text(buffer), "1ab");
    world.assert_accepted(TOOL, id);
}

#[test]
fn lost_ids_and_epochs_are_not_reused() {
    let (mut world, buffer, _) = paused();
    let (late, shard) = (world.steal(), Shard::Buffer(buffer));
    let (lost, pinned) = (world.lease(shard), world.lease(Shard::Meta));
    assert_eq!(lost.holder, world.id(late));
    let lost_notice = world.authority.node_mut().new_notice();
    world.peers.remove(&late);
    world.crash(Some(0));
    assert_eq!(world.lease(shard).holder, world.id(UI));
    assert!(world.lease(shard).epoch > lost.epoch);
    assert!(world.lease(Shard::Meta).epoch > pinned.epoch);
    assert!(world.authority.node_mut().new_notice() > lost_notice);
    let next = world.steal();
    assert!(world.id(next) > lost.holder);
    let head = world.log().after(Shard::Meta, Seq::default()).last();
    assert_eq!(head.unwrap().entry.epoch, world.lease(Shard::Meta).epoch);
    rejoin_all(&mut world);
    world.check();
}

#[test]
fn ids_and_epochs_are_used_only_once_their_reservation_is_synced() {
    let (mut world, buffer, _) = paused();
    for joined in 1.. {
        let index = world.tool();
        let peer = world.peers.remove(&index).unwrap();
        let Some(node) = peer.client.node() else {
            assert!(peer.events.iter().any(|it| is_error(it, ErrorCode::Retry)));
            break;
        };
        assert!(node.attachment().raw() < 2 * RESERVED_ATTACHMENT_COUNT);
        assert!(joined < 2 * RESERVED_ATTACHMENT_COUNT);
    }
    world.sync_items(usize::MAX);
    let index = world.tool();
    assert!(world.peer(index).client.node().is_some());
    // Epochs, too: a lease that moves too often stays where it is.
    let shard = Shard::Buffer(buffer);
    let epoch = |world: &World| world.lease(shard).epoch;
    let first = epoch(&world).raw();
    for _ in 0..2 * RESERVED_EPOCH_COUNT {
        world.authority.grant(shard, world.id(UI));
    }
    assert!(epoch(&world).raw() <= first + 2 * RESERVED_EPOCH_COUNT);
    let full = epoch(&world);
    world.authority.settle(world.now, &mut Vec::new());
    world.deliver(Vec::new());
    world.sync_items(usize::MAX);
    world.authority.grant(shard, world.id(UI));
    assert!(epoch(&world) > full);
}

#[test]
fn an_interrupted_recovery_is_repeated() {
    let (mut world, buffer, view) = paused();
    world.type_and_run(UI, view, "cd");
    world.disk.write(usize::MAX);
    world.disk.kill();
    let kept = world.disk.kept().unwrap();
    let now = world.now;
    let recover = |kept: &Kept, n| Authority::recover(kept.clone(), incarnation(n), now).unwrap();
    let mut first = recover(&kept, 50);
    let hash = |authority: &Authority| authority.node().state().hash();
    assert_eq!(hash(&first), hash(&recover(&kept, 51)), "the same again");
    // Recovering the result again only raises the epochs.
    let (checkpoint, items) = (first.begin_journal(), Vec::new());
    let second = recover(&Kept { checkpoint, items }, 52);
    let shards = first.node().log().shards();
    for shard in shards.filter(|shard| *shard != Shard::Meta) {
        let hash = |of: &Authority| of.node().state().shard_hash(shard);
        assert_eq!(hash(&first), hash(&second), "{shard}");
        let lease = |of: &Authority| of.node().log().lease(shard).unwrap();
        assert_eq!(lease(&first).holder, lease(&second).holder);
        assert!(lease(&first).epoch < lease(&second).epoch);
    }
    // If the power fails before the new checkpoint is synced, the old one remains.
    world.crash(None);
    world.crash(Some(0));
    rejoin_all(&mut world);
    world.check_text(buffer, "abcd");
}

#[test]
fn a_checkpoint_replaces_the_items_before_it() {
    let (mut world, buffer, view) = paused();
    world.type_and_run(UI, view, "cd");
    let checkpoint = world.authority.checkpoint();
    world.disk.checkpoint(checkpoint);
    world.type_and_run(UI, view, "ef");
    world.sync_items(usize::MAX);
    let kept = world.disk.kept().unwrap();
    let text = kept.checkpoint.state.buffer(buffer).unwrap().text();
    assert_eq!(text.to_string(), "abcd");
    assert_eq!(kept.items.len(), 1, "{:?}", kept.items);
    world.crash(Some(0));
    assert_eq!(world.text(buffer), "abcdef");
    rejoin_all(&mut world);
    world.check();
}

#[test]
fn recovered_attachments_expire_and_those_without_a_secret_are_detached() {
    let (mut world, ..) = paused();
    let attached = |world: &World| world.state().meta().attachments.len();
    let stranger = world.tool();
    world.peers.remove(&stranger);
    // The attachment is written, but its secret is not.
    world.disk.write(1);
    assert_eq!(attached(&world), 4);
    world.crash(None);
    assert_eq!(attached(&world), 3);
    assert_eq!(world.authority.leading_ui(), Some(world.id(UI)));
    for gone in [UI, TOOL] {
        world.peers.remove(&gone);
    }
    world.rejoin(WATCHER);
    world.pass(GRACE_TOOL_MS);
    assert_eq!(attached(&world), 2);
    world.pass(GRACE_UI_MS);
    assert_eq!(attached(&world), 1);
    assert!(world.authority.node().leads(Shard::Layout));
    // The watcher takes over, and is not a watcher after the next restart.
    world.send(WATCHER, Client::take_over(false));
    world.sync_items(usize::MAX);
    world.crash(Some(0));
    world.rejoin(WATCHER);
    assert!(world.is_leading(WATCHER));
    assert!(!world.authority.is_watcher(world.id(WATCHER)));
    world.check();
}

#[test]
fn a_restart_returns_a_tools_leases_and_ends_processes() {
    let (mut world, buffer, view) = paused();
    let shard = Shard::Buffer(buffer);
    world.allow_leases(TOOL, Some(1000));
    world.request_lease(TOOL, shard, false);
    assert!(world.log().is_held_by(shard, world.id(TOOL)));
    let node = world.authority.node_mut();
    let start = MetaOp::ProcStart {
        process: node.new_process(),
        owner: SERVER,
        command: String::from("sleep"),
    };
    node.append_meta(start).unwrap();
    world.pass(1);
    world.sync_items(usize::MAX);
    world.crash(Some(0));
    assert!(world.state().meta().processes.is_empty());
    assert!(world.log().is_held_by(shard, world.id(UI)));
    rejoin_all(&mut world);
    world.type_and_run(UI, view, "c");
    world.check_text(buffer, "abc");
}

#[test]
fn a_damaged_journal_is_reported_and_not_guessed_at() {
    let (mut world, _, view) = paused();
    for text in ["c", "d", "e"] {
        world.type_and_run(UI, view, text);
    }
    world.disk.write(usize::MAX);
    let kept = world.disk.kept().unwrap();
    let is_entries = |(_, item): &(Place, Item)| matches!(item, Item::Entries(_));
    let at = kept.items.iter().position(is_entries).unwrap();
    let (first, _) = kept.items[at];
    let run = incarnation(50);
    let error = |damage: &dyn Fn(&mut Kept)| {
        let mut kept = kept.clone();
        damage(&mut kept);
        Authority::recover(kept, run, Millis::new(1)).err()
    };
    assert_eq!(error(&|_| ()), None);
    let gap = error(&|kept| drop(kept.items.remove(at + 1)));
    assert_eq!(gap, Some(RecoverError::Gap(Place::new(first.raw() + 2))));
    let records = |kept: &mut Kept, damage: &dyn Fn(&mut Record)| {
        let Item::Entries(records) = &mut kept.items[at].1 else {
            panic!("typing is entries");
        };
        damage(SharedRecord::make_mut(&mut records[0]));
    };
    let chain = error(&|kept| records(kept, &|record| record.chain = Default::default()));
    assert!(matches!(chain, Some(RecoverError::Chain(place, ..)) if place == first));
    let bytes = error(&|kept| records(kept, &|record| record.bytes = Bytes::from(&[9][..])));
    assert_eq!(bytes, Some(RecoverError::Entry(first, NodeError::Bytes)));
    let shard = Shard::Buffer(BufferId::new(77));
    let unknown = error(&|kept| records(kept, &|record| record.shard = shard));
    assert!(matches!(unknown, Some(RecoverError::Entry(..))));
    let none = error(&|kept| kept.checkpoint.incarnations.clear());
    assert_eq!(none, Some(RecoverError::NoRun));
}

#[test]
fn a_dropped_connection_loses_nothing() {
    let (mut world, buffer, view) = paused();
    world.is_disk_paused = false;
    // In transit are typing, a closed window and a new one.
    world.peer(UI).is_held = true;
    world.type_and_run(UI, view, "cd");
    let (window, _) = world.node(UI).state().windows().next().unwrap();
    world.close(UI, ViewId::Body(window));
    let (_, view) = world.open(UI, "/tmp/y");
    world.type_text(UI, view, "why");
    let id = insert(&mut world, buffer, "1");
    world.cut(UI);
    world.wake_and_rejoin(UI);
    assert_eq!(world.text(buffer), "1abcd");
    world.assert_accepted(TOOL, id);
    assert_eq!(world.state().windows().count(), 2);
    assert_eq!(world.text_named("/tmp/y").unwrap(), "why");
    world.check();
    // A lost outcome is repeated, and the proposal is applied once.
    world.peer(TOOL).is_asleep = true;
    let id = insert(&mut world, buffer, "2");
    world.cut(TOOL);
    world.wake_and_rejoin(TOOL);
    world.assert_accepted(TOOL, id);
    world.check_text(buffer, "21abcd");
}

#[test]
fn accepted_but_unacknowledged_entries_are_not_a_tail() {
    for is_restarted in [false, true] {
        let (mut world, buffer, view) = paused();
        world.is_disk_paused = false;
        world.peer(UI).is_asleep = true;
        world.type_and_run(UI, view, "cd");
        if is_restarted {
            world.crash(None);
        } else {
            world.cut(UI);
        }
        world.peer(UI).is_asleep = false;
        let second = world.steal();
        world.type_and_run(second, view, "X");
        world.rejoin(UI);
        if is_restarted {
            world.rejoin(WATCHER);
            world.rejoin(TOOL);
        }
        assert!(!world.client(UI).is_recovering());
        let text = world.text(buffer);
        assert_eq!(world.recovered(), None);
        assert_eq!(text.matches("cd").count(), 1, "{text}");
        assert_eq!(text.len(), 5, "{text}");
        world.check();
    }
}

#[test]
fn a_ui_whose_attachment_was_lost_joins_again_with_its_typing() {
    let (mut world, buffer, view) = paused();
    let late = world.steal();
    let lost = world.id(late);
    world.type_and_run(late, view, "cd");
    let put = Change::Put {
        buffer: BufferId::new(1),
        version: Version::new(0),
    };
    world.peer(late).is_held = true;
    let id = world.propose(late, [put]);
    world.crash(Some(0));
    assert_eq!(world.text(buffer), "ab");
    world.wake_and_rejoin(late);
    rejoin_all(&mut world);
    assert_ne!(world.id(late), lost);
    let text = world.text(buffer);
    assert!(text.contains("cd") && text.len() == 4, "{text}");
    assert!(matches!(world.refusal(late, id), Refusal::Refused(_)));
    world.check();
}
