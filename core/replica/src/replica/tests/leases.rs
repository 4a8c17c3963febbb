//! Takeovers, and the unaccepted entries that they leave.

use super::*;
use crate::text::edit::{Bias, map, map_back};

#[test]
fn a_second_ui_takes_over_by_transfer_and_nothing_typed_is_lost() {
    let (mut world, first, buffer, view) = opened();
    world.peer(first).is_held = true;
    world.type_text(first, view, "hello");
    world.peer(first).is_asleep = true;
    let second = world.take_over();
    assert!(!world.is_leading(second), "only requested");
    world.wake(first);
    assert!(world.is_leading(second));
    assert!(!world.is_leading(first));
    assert_eq!(world.text(buffer), "hello");
    world.type_and_run(second, view, "!");
    assert_eq!(world.text(buffer).replace('!', ""), "hello");
    assert!(world.text(buffer).contains('!'));
    world.check();
}

#[test]
fn an_unresponsive_ui_loses_its_leases_and_its_tail_is_applied() {
    let (mut world, first, buffer, view) = with_text("ab");
    world.freeze(first);
    world.type_text(first, view, "cd");
    let second = world.ui();
    world.pass(TRANSFER_MS);
    assert!(world.is_leading(second));
    world.prepend(second, view, "X");
    world.wake(first);
    assert_eq!(world.text(buffer), "Xabcd");
    assert!(!world.client(first).is_recovering());
    let is_recovered = |event: &ClientEvent| matches!(event, ClientEvent::Recovered(_));
    assert_ne!(world.count_events(first, is_recovered), 0);
    world.check();
}

#[test]
fn a_tail_that_conflicts_goes_to_recovered() {
    let (mut world, first, buffer, view) = with_text("abcdef");
    world.freeze(first);
    world.type_at(first, view, Span::new(1, 5), "lost?");
    let second = world.ui();
    world.pass(TRANSFER_MS);
    world.delete(second, view, Span::new(2, 4));
    world.flush(second);
    world.wake(first);
    assert_eq!(world.text(buffer), "abef");
    assert!(world.recovered().unwrap().contains("lost?"));
    world.check();
}

#[test]
fn a_shard_made_by_a_displaced_ui_sends_its_text_to_recovered() {
    let mut world = World::new();
    let first = world.ui();
    world.freeze(first);
    let (_, view) = world.open(first, "/tmp/new");
    world.type_text(first, view, "fresh text");
    let second = world.ui();
    world.pass(TRANSFER_MS);
    world.wake(first);
    assert!(world.recovered().unwrap().contains("fresh text"));
    assert!(world.is_leading(second));
    world.check();
}

/// A frozen UI has typed "cd" after "ab", and another one has stolen the session.
fn overtaken() -> (World, usize, usize, BufferId, ViewId) {
    let (mut world, first, buffer, view) = with_text("ab");
    world.freeze(first);
    world.type_text(first, view, "cd");
    let second = world.steal();
    (world, first, second, buffer, view)
}

#[test]
fn a_tail_that_fits_is_appended_again_under_the_new_lease() {
    let (mut world, first, second, buffer, view) = overtaken();
    world.detach(second);
    // The lease comes back, and nobody has appended since.
    world.receive(first, Client::take_over(false));
    world.wake(first);
    assert_eq!(world.text(buffer), "abcd");
    assert!(world.is_leading(first) && !world.client(first).is_recovering());
    let log = world.log();
    let shard = Shard::Buffer(buffer);
    let entries = log.after(shard, Seq::default()).map(|it| &it.entry);
    let typed =
        entries.filter(|it| matches!(it.op, Op::Buffer(BufferOp::Edit { group: Some(_), .. })));
    let typed = typed.filter(|it| it.origin.is_none());
    let epochs: Vec<u64> = typed.map(|it| it.epoch.raw()).collect();
    assert_eq!(epochs[..2], [1, 1], "{epochs:?}");
    assert_eq!(epochs[2..], [log.lease(shard).unwrap().epoch.raw(); 2]);
    // It is still one undo step, and not a proposal.
    world.undo(first, view);
    world.run();
    world.check_text(buffer, "ab");
}

#[test]
fn a_tail_whose_lease_came_back_after_another_leader_typed_is_proposed() {
    let (mut world, first, second, buffer, view) = overtaken();
    world.prepend(second, view, "X");
    world.detach(second);
    world.receive(first, Client::take_over(false));
    world.wake(first);
    assert_eq!(world.text(buffer), "Xabcd");
    assert!(!world.client(first).is_recovering());
    world.check();
}

#[test]
fn a_tail_is_found_even_if_the_reclaim_was_dropped_with_the_queue() {
    let (mut world, first, second, buffer, view) = overtaken();
    world.prepend(second, view, "WXYZ");
    // A peer that falls behind gets a snapshot instead of entries, but keeps its replies.
    world.peer(first).drop_entries();
    world.receive(first, ClientMessage::Resync);
    world.wake(first);
    world.check_text(buffer, "WXYZabcd");
}

#[test]
fn entries_missed_during_a_resync_are_reported_to_the_owner() {
    let (mut world, first, second, buffer, view) = overtaken();
    world.prepend(second, view, "XY");
    world.wake(first);
    assert_eq!(world.text(buffer), "XYabcd");
    let shard = Shard::Buffer(buffer);
    let mut at = 4;
    let mut chains = Vec::new();
    for event in &world.peers[&first].events {
        match event {
            ClientEvent::Overtaken { splices, .. } => at = map_back(splices, at),
            ClientEvent::Entries(records) => {
                for record in records.iter().filter(|record| record.shard == shard) {
                    chains.push((record.entry.seq, record.chain));
                    if let Op::Buffer(BufferOp::Edit { splices, .. }) = &record.entry.op {
                        at = map(splices, at, Bias::Right);
                    }
                }
            }
            _ => {}
        }
    }
    assert_eq!(at, 6, "after the typed text");
    let log = world.log();
    assert!(chains.len() > 3);
    for (seq, chain) in chains {
        assert_eq!(log.chain_at(shard, seq), Some(chain));
    }
}

#[test]
fn reclaims_and_grants_record_the_position_of_the_log() {
    let (mut world, _, second, buffer, view) = overtaken();
    world.type_and_run(second, view, "more");
    world.take_over();
    let log = world.log();
    let shard = Shard::Buffer(buffer);
    let mut changes = 0;
    for record in log.after(Shard::Meta, Seq::default()) {
        if let Op::Meta(
            MetaOp::LeaseGrant {
                shard: of,
                head,
                chain,
                epoch,
                ..
            }
            | MetaOp::LeaseReclaim {
                shard: of,
                head,
                chain,
                epoch,
            },
        ) = &record.entry.op
            && *of == shard
        {
            assert_eq!(log.chain_at(shard, *head), Some(*chain));
            let later = log.after(shard, *head);
            assert!(later.take(1).all(|record| record.entry.epoch >= *epoch));
            changes += 1;
        }
    }
    assert_eq!(changes, 4, "made, reclaimed, granted, granted");
}

#[test]
fn stale_appends_are_refused_as_fenced() {
    let (mut world, first, _, view) = opened();
    world.freeze(first);
    world.type_text(first, view, "x");
    world.steal();
    world.peer(first).is_held = false;
    world.run();
    let mut messages = world.peer(first).to_client.iter();
    assert!(messages.any(|it| is_rejection(it, ErrorCode::Fenced)));
}

#[test]
fn the_daemon_leads_when_a_ui_detaches_or_expires() {
    let mut world = World::new();
    let first = world.ui();
    world.detach(first);
    let holder = |world: &World| world.lease(Shard::Layout).holder;
    assert_eq!(holder(&world), SERVER);
    let second = world.ui();
    assert_ne!(holder(&world), SERVER);
    world.disconnect(second);
    assert_ne!(holder(&world), SERVER, "during the grace period");
    world.pass(GRACE_UI_MS);
    assert_eq!(holder(&world), SERVER);
    assert!(world.state().meta().attachments.is_empty());
    world.check();
}

#[test]
fn a_ui_takes_over_at_once_from_one_whose_connection_is_gone() {
    let (mut world, first, buffer, view) = with_text("kept");
    world.disconnect(first);
    let second = world.ui();
    assert!(world.is_leading(second));
    world.undo(second, view);
    assert_eq!(world.text_in(second, buffer), "", "undo outlives the UI");
    world.run();
    world.check();
}

#[test]
fn epochs_rise_at_every_change_of_leadership_and_ids_are_never_reused() {
    let mut world = World::new();
    let mut epochs = Vec::new();
    let mut ids = Vec::new();
    for _ in 0..5 {
        let ui = world.ui();
        ids.push(world.id(ui));
        epochs.push(world.lease(Shard::Layout).epoch);
        if epochs.len() % 2 == 0 {
            world.disconnect(ui);
        }
    }
    assert!(epochs.is_sorted_by(|a, b| a < b), "{epochs:?}");
    assert!(ids.is_sorted_by(|a, b| a < b), "{ids:?}");
}

#[test]
fn a_watching_ui_follows_and_changes_nothing_until_it_takes_over() {
    let (mut world, first, buffer, view) = opened();
    let watcher = world.watcher();
    world.type_and_run(first, view, "a");
    assert!(!world.is_leading(watcher));
    let node = world.node(watcher);
    let group = node.new_group();
    assert!(buffers::type_text(node, view, "b", group).is_err());
    world.send(watcher, Client::take_over(false));
    assert!(world.is_leading(watcher));
    world.type_and_run(watcher, view, "b");
    assert_eq!(world.text(buffer).len(), 2);
    world.check();
}

#[test]
fn a_put_under_a_stale_fence_is_refused() {
    let (mut world, first, buffer, _) = opened();
    let me = world.id(first);
    let epoch = world.lease(Shard::Buffer(buffer)).epoch;
    assert!(world.authority.may_put(me, buffer, epoch).is_ok());
    world.steal();
    let refused = world.authority.may_put(me, buffer, epoch).unwrap_err();
    assert_eq!(refused.code, ErrorCode::Fenced);
    assert!(refused.message.contains("not written"));
}

#[test]
fn repeated_and_competing_requests_do_not_extend_the_deadline() {
    let mut world = World::new();
    let first = world.ui();
    world.peer(first).is_asleep = true;
    let second = world.ui();
    world.pass(TRANSFER_MS / 2);
    world.send(second, Client::take_over(false));
    let third = world.ui();
    world.pass(TRANSFER_MS - TRANSFER_MS / 2);
    assert!(world.is_leading(third));
    assert!(!world.is_leading(second));
    world.wake(first);
    world.check();
}

#[test]
fn a_takeover_completes_when_the_holder_disconnects() {
    let (mut world, first, buffer, view) = opened();
    world.peer(first).is_asleep = true;
    let second = world.take_over();
    assert!(!world.is_leading(second), "only requested");
    world.disconnect(first);
    assert!(world.is_leading(second), "without a grace period");
    let attachments = &world.state().meta().attachments;
    assert_eq!(attachments.len(), 2, "the first is in its grace period");
    world.type_and_run(second, view, "x");
    world.check_text(buffer, "x");
}

#[test]
fn a_resumed_ui_leads_unless_another_took_over() {
    for is_taken in [false, true] {
        let mut world = World::new();
        let first = world.ui();
        let id = world.id(first);
        let hello = world.resuming_hello(first, Takeover::Steal);
        world.disconnect(first);
        let second = is_taken.then(|| world.ui());
        let back = world.join_as(hello);
        assert_eq!(world.id(back), id);
        assert_eq!(world.is_leading(back), !is_taken);
        assert!(second.is_none_or(|second| world.is_leading(second)));
        world.pass(GRACE_UI_MS);
        assert_eq!(world.is_leading(back), !is_taken, "it is not detached");
        world.check();
    }
}

#[test]
fn a_resumed_attachment_keeps_its_role() {
    let (mut world, first, buffer, view) = opened();
    let second = world.watcher();
    // Another UI takes one buffer. The first remains the leading UI, and does not take it back.
    world.request_lease(second, Shard::Buffer(buffer), false);
    let hello = world.resuming_hello(first, Takeover::Steal);
    world.disconnect(first);
    let first = world.join_as(hello);
    assert!(world.is_leading(first));
    assert!(world.node(second).leads(Shard::Buffer(buffer)));
    world.send(second, Client::take_over(true));
    let hello = world.resuming_hello(first, Takeover::Transfer);
    world.disconnect(first);
    // A watcher that has taken over does not resume as a watcher.
    let again = world.resuming_hello(second, Takeover::Watch);
    world.disconnect(second);
    let second = world.join_as(again);
    assert!(world.is_leading(second));
    world.type_text(second, view, "x");
    world.decide(second, []).unwrap();
    world.detach(second);
    // A UI that was taken over leads again when it resumes, if nobody else does.
    let first = world.join_as(hello);
    assert!(world.is_leading(first));
    world.check_text(buffer, "x");
}

#[test]
fn entries_in_transit_count_as_unsynced_after_their_lease_is_released() {
    let (mut world, first, buffer, view) = opened();
    world.peer(first).is_held = true;
    world.type_text(first, view, "abc");
    let second = world.take_over();
    assert!(!world.node(first).leads(Shard::Buffer(buffer)), "released");
    assert!(world.client(first).unsynced_count() >= 3);
    world.wake(first);
    assert_eq!(world.client(first).unsynced_count(), 0);
    assert_eq!(world.text(buffer), "abc");
    assert!(world.is_leading(second));
    world.check();
}

#[test]
fn a_snapshot_from_before_a_resync_request_is_ignored() {
    let (mut world, ui, buffer, view) = opened();
    let (other, _) = world.open(ui, "/tmp/y");
    // The daemon sends a snapshot because the UI reads slowly, while the typing is in transit.
    world.peer(ui).is_asleep = true;
    world.type_text(ui, view, "abc");
    world.push_snapshot(ui);
    // A rejected append makes the UI ask for one, too.
    world.refuse(ui, Shard::Buffer(other));
    world.type_text(ui, view, "def");
    world.wake(ui);
    assert_eq!(world.text(buffer), "abcdef");
    assert!(!world.client(ui).is_recovering());
    assert_eq!(world.snapshot_count(ui), 2, "the first and the requested");
    world.check();
}

#[test]
fn a_release_counts_only_from_the_holder_and_at_the_head_of_the_log() {
    for is_from_holder in [false, true] {
        let (mut world, holder, buffer, view) = opened();
        let other = world.tool();
        let shard = Shard::Buffer(buffer);
        // These entries have not reached the daemon.
        world.type_text(holder, view, "abc");
        let before = world.log().lease(shard);
        let sender = if is_from_holder { holder } else { other };
        let seq = world.node(sender).log().mark(shard).unwrap().seq;
        world.receive(sender, ClientMessage::LeaseRelease { shard, seq });
        let after = world.log().lease(shard);
        assert_eq!(after, before, "from the holder: {is_from_holder}");
        world.run();
        world.check_text(buffer, "abc");
    }
}
