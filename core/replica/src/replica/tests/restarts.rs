//! Entries, proposals and ids across restarts of the daemon.

use super::recovering::{TOOL, UI, WATCHER, insert, paused, rejoin_all, seen};
use super::*;

/// Counts a string in all buffers except tags.
fn count_of(world: &World, text: &str) -> usize {
    let (buffers, _) = seen(world);
    buffers.iter().map(|(_, it)| it.matches(text).count()).sum()
}

/// Syncs and delivers until nothing is in transit.
fn drain(world: &mut World) {
    for _ in 0..4 {
        world.sync();
    }
}

/// Lets peers rejoin in order, and then counts a string.
fn count_after(world: &mut World, peers: &[usize], text: &str) -> usize {
    peers.iter().for_each(|index| world.rejoin(*index));
    drain(world);
    count_of(world, text)
}

#[test]
fn entries_accepted_two_restarts_ago_are_not_a_tail() {
    let (mut world, buffer, view) = paused();
    // The acknowledgement is lost, and another UI appends after these entries.
    world.peer(UI).is_asleep = true;
    world.type_and_run(UI, view, "cd");
    world.sync_items(usize::MAX);
    world.crash(None);
    let second = world.steal();
    world.type_text(second, view, "X");
    drain(&mut world);
    world.crash(Some(0));
    world.peer(UI).is_asleep = false;
    let count = count_after(&mut world, &[UI, second], "cd");
    assert_eq!(count, 1, "{}", world.text(buffer));
    assert_eq!(world.recovered(), None);
}

#[test]
fn a_former_leader_retains_its_typing_until_it_is_synced() {
    let (mut world, buffer, view) = paused();
    world.type_and_run(UI, view, " cd");
    assert_eq!(world.client(UI).unsynced_count(), 3);
    let second = world.take_over();
    assert!(world.is_leading(second));
    assert_eq!(world.client(UI).unsynced_count(), 3, "after the release");
    world.prepend(second, view, "X ");
    world.crash(Some(0));
    assert_eq!(world.text(buffer), "ab");
    let count = count_after(&mut world, &[second, TOOL, WATCHER, UI], "cd");
    assert_eq!(count, 1, "{}", world.text(buffer));
    assert_eq!(count_of(&world, "X"), 1);
    world.check();
}

#[test]
fn a_snapshot_waits_until_the_clients_overtaken_entries_are_synced() {
    let (mut world, _, view) = paused();
    world.type_and_run(UI, view, "cd");
    let second = world.take_over();
    world.type_and_run(second, view, "X");
    let before = world.snapshot_count(UI);
    world.send(UI, ClientMessage::Resync);
    assert_eq!(world.snapshot_count(UI), before);
    drain(&mut world);
    assert_eq!(world.snapshot_count(UI), before + 1);
    world.check();
}

#[test]
fn a_new_client_knows_of_the_journal_before_its_first_entry_is_written() {
    let (mut world, buffer, view) = paused();
    let second = world.steal();
    world.type_and_run(second, view, "cd");
    // It resumes, and learns that all its entries have arrived.
    world.cut(second);
    world.rejoin(second);
    world.crash(Some(0));
    assert_eq!(world.text(buffer), "ab");
    let count = count_after(&mut world, &[second, TOOL, WATCHER, UI], "cd");
    assert_eq!(count, 1, "{}", world.text(buffer));
}

#[test]
fn a_restarted_daemon_reports_applied_proposals_without_their_leader() {
    let (mut world, buffer, _) = paused();
    world.peer(TOOL).is_asleep = true;
    // Both are based on the same version.
    let base = world.buffer(buffer).version().raw();
    let ids = ["1", "2"].map(|text| world.propose(TOOL, [edit(buffer, base, (0, 0), text)]));
    drain(&mut world);
    assert_eq!(count_of(&world, "1") + count_of(&world, "2"), 2);
    world.crash(Some(0));
    world.peers.remove(&UI);
    world.wake_and_rejoin(TOOL);
    drain(&mut world);
    for id in ids {
        world.assert_accepted(TOOL, id);
    }
}

#[test]
fn an_author_whose_departure_the_daemon_has_lost_is_not_forgotten() {
    let (mut world, buffer, view) = paused();
    world.peer(TOOL).is_asleep = true;
    let id = insert(&mut world, buffer, "1");
    drain(&mut world);

    // Its attachment expires and the leader forgets it, but neither reaches the disk.
    let author = world.id(TOOL);
    world.cut(TOOL);
    world.pass(GRACE_TOOL_MS);
    assert_eq!(world.buffer(buffer).accepted(author), None);
    world.type_and_run(UI, view, "cd");
    world.crash(Some(0));

    assert_eq!(count_after(&mut world, &[WATCHER, UI], "cd"), 1);
    assert_eq!(world.buffer(buffer).accepted(author), Some(id));
    world.wake_and_rejoin(TOOL);
    drain(&mut world);
    world.check_text(buffer, "1abcd");
}

#[test]
fn a_lost_epoch_of_the_daemons_buffer_is_not_reused() {
    let (mut world, ..) = paused();
    let buffer = world.new_file("/tmp/z");
    let shard = Shard::Buffer(buffer);
    world.authority.settle(world.now, &mut Vec::new());
    drain(&mut world);
    assert_eq!(world.lease(shard).holder, SERVER);
    world.authority.grant_to_leading_ui(shard);
    world.authority.settle(world.now, &mut Vec::new());
    let lost = world.lease(shard);
    world.crash(None);
    assert_ne!(lost.holder, SERVER);
    assert!(world.lease(shard).epoch > lost.epoch);
}

#[test]
fn a_restarted_daemon_publishes_only_new_entries() {
    let (mut world, buffer, _) = paused();
    for gone in [UI, WATCHER] {
        world.disconnect(gone);
    }
    world.pass(GRACE_UI_MS);
    drain(&mut world);
    world.crash(Some(0));
    world.load(buffer, "c");
    let mut out = Vec::new();
    world.authority.settle(world.now, &mut out);
    let published = out.iter().filter_map(|output| match output {
        Output::Publish { records, .. } => Some(records),
        _ => None,
    });
    let shards = published.flatten().map(|record| record.shard);
    assert_eq!(shards.filter(|it| *it == Shard::Buffer(buffer)).count(), 1);
}

#[test]
fn only_the_edited_lines_of_a_lost_buffer_are_recovered() {
    let (mut world, ..) = paused();
    let buffer = world.new_file("/tmp/z");
    world.load(buffer, "first\nof the file");
    world.authority.grant_to_leading_ui(Shard::Buffer(buffer));
    world.pass(0);
    let node = world.node(UI);
    let window = windows::new_window(node, buffer, Placement::Active).unwrap();
    world.flush(UI);
    world.type_and_run(UI, ViewId::Body(window), "typed");
    world.crash(Some(0));
    world.steal();
    let count = count_after(&mut world, &[TOOL, WATCHER, UI], "typed");
    assert_eq!(count, 1 + 1, "the heading has the word too");
    assert_eq!(count_of(&world, "of the file"), 0);
    world.check();
}

#[test]
fn losses_are_reported_again_after_an_interrupted_reconnection() {
    let (mut world, buffer, view) = paused();
    let lost = world.steal();
    world.type_and_run(lost, view, "cd");
    // The first UI deletes what the other has typed, and the daemon loses both edits.
    world.send(UI, Client::take_over(true));
    world.peer(UI).is_held = true;
    world.delete(UI, view, Span::new(3, 4));
    world.peers.remove(&lost);
    world.crash(Some(0));
    world.peer(UI).is_held = false;
    // Something else is typed in its place.
    let third = world.steal();
    world.type_text(third, view, "XY");
    drain(&mut world);
    let hello = world.peer(UI).client.rejoin();
    world.peer(UI).queue(hello);
    while !world.client(UI).is_recovering() {
        assert!(world.step_daemon(UI) | world.step_client(UI));
    }
    world.cut(UI);
    let count = count_after(&mut world, &[UI], "XY");
    assert_eq!(world.text(buffer), "abXY");
    assert_eq!(count, 2, "the deletion's conflict has the line too");
}

#[test]
fn an_unfinished_checkpoint_is_not_needed() {
    let (mut world, buffer, view) = paused();
    world.type_and_run(UI, view, "cd");
    world.sync_items(usize::MAX);
    let checkpoint = world.authority.checkpoint();
    world.disk.checkpoint(checkpoint);
    world.type_and_run(UI, view, "ef");
    world.disk.write(usize::MAX);
    let before = world.disk.kept().unwrap();
    world.disk.kill();
    world.disk.lose_checkpoint();
    let after = world.disk.kept().unwrap();
    assert!(after.checkpoint.upto < before.checkpoint.upto);
    assert!(after.items.len() > before.items.len());
    world.disk.lose_checkpoint();
    assert_eq!(world.disk.kept().unwrap().items.len(), after.items.len());
    world.crash(None);
    assert_eq!(world.text(buffer), "abcdef");
    rejoin_all(&mut world);
    world.check();
}

#[test]
fn a_view_without_a_window_is_removed_when_the_lease_moves() {
    let (mut world, buffer, _) = paused();
    let lost = ViewId::Body(WindowId::new(77));
    let node = world.node(UI);
    node.append_buffer(buffer, BufferOp::ViewAdd(lost)).unwrap();
    world.flush(UI);
    world.steal();
    assert!(world.buffer(buffer).view(lost).is_none());
}

#[test]
fn a_leader_whose_rejected_entries_a_snapshot_has_removed_is_asked_again() {
    let (mut world, buffer, _) = paused();
    world.is_disk_paused = false;
    // The UI accepts a proposal, but its entries stay in transit.
    world.peer(UI).is_held = true;
    let first = insert(&mut world, buffer, "1");
    // Meanwhile it loses and regains its lease, and falls so far behind that it gets a snapshot.
    world.peer(UI).is_asleep = true;
    world.steal();
    world.receive(UI, Client::take_over(true));
    world.peer(UI).to_client.clear();
    world.push_snapshot(UI);
    world.wake(UI);
    let second = insert(&mut world, buffer, "2");
    for id in [first, second] {
        let outcomes = world.outcomes(TOOL, id);
        assert!(matches!(outcomes.last(), Some(Ok(_))), "{outcomes:?}");
    }
    world.check_text(buffer, "21ab");
}

#[test]
fn an_author_that_leads_gets_retry_only_once_its_replica_is_rolled_back() {
    let (mut world, buffer, _) = paused();
    world.is_disk_paused = false;
    let second = world.ui();
    world.send(UI, Client::take_over(true));
    // The leader does not answer, so the author takes over, and is asked itself.
    world.peer(UI).is_asleep = true;
    let (id, message) = world.prepare(second, edit(buffer, 2, (0, 0), "1"));
    let peer = world.peer(second);
    peer.queue(message);
    peer.queue(Client::take_over(true));
    peer.is_asleep = true;
    world.run();
    world.peer(second).is_asleep = false;
    world.peer(second).is_held = true;
    world.run();
    assert_eq!(world.text_in(second, buffer), "1ab", "applied only here");
    world.pass(PROPOSAL_DECIDE_MS);
    assert_eq!(world.outcome(second, id), None);
    assert_eq!(world.text_in(second, buffer), "1ab");
    world.wake(second);
    assert!(matches!(world.refusal(second, id), Refusal::Retry(_)));
    assert_eq!(world.text_in(second, buffer), "ab");
}

#[test]
fn a_restart_completes_a_takeover() {
    let (mut world, ..) = paused();
    world.peer(UI).is_asleep = true;
    let second = world.take_over();
    assert!(!world.is_leading(second));
    world.sync_items(usize::MAX);
    world.crash(None);
    for (shard, lease) in world.state().meta().leases() {
        assert!(
            shard.is_pinned() || lease.holder == world.id(second),
            "{shard}"
        );
    }
}

#[test]
fn a_proposal_based_on_a_lost_version_is_stale() {
    let (mut world, buffer, view) = paused();
    let lost = world.steal();
    world.type_and_run(lost, view, "cd");
    // The tool proposes to replace that text, but the proposal stays in transit.
    world.peer(TOOL).is_held = true;
    let id = world.propose(TOOL, [edit(buffer, 4, (3, 4), "1")]);
    for gone in [lost, UI] {
        world.peers.remove(&gone);
    }
    world.crash(Some(0));
    world.peer(TOOL).is_held = false;
    // The same version number now means other text.
    let other = world.steal();
    world.type_text(other, view, "XY");
    drain(&mut world);
    let text = world.text(buffer);
    world.rejoin(TOOL);
    drain(&mut world);
    assert!(matches!(world.refusal(TOOL, id), Refusal::Stale { .. }));
    assert_eq!(world.text(buffer), text);
}

#[test]
fn an_attachment_survives_any_number_of_restarts() {
    let (mut world, buffer, view) = paused();
    for _ in 0..300 {
        world.crash(None);
        world.rejoin(UI);
    }
    world.type_text(UI, view, "Z");
    drain(&mut world);
    assert_eq!(
        world.text(buffer).matches('Z').count(),
        1,
        "{}",
        world.text(buffer)
    );
    // Resuming with a replica does not use up a range of ids.
    let counter = world.node(UI).counter();
    assert!(counter < limits::COUNTER_STRIDE, "{counter}");
}
