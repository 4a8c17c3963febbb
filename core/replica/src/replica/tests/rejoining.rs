//! A client that reconnects loses nothing, and does nothing twice.

use super::*;

#[test]
fn typing_before_and_during_a_disconnection_is_applied_once_without_a_snapshot() {
    // Either the append or its acknowledgement is lost. The daemon notices the cut, or not yet.
    for (is_delivered, is_noticed) in [(false, false), (false, true), (true, false), (true, true)] {
        let (mut world, ui, buffer, view) = with_text("abc");
        let tool = world.tool();
        world.peer(ui).is_asleep = true;
        world.peer(ui).is_held = !is_delivered;
        world.type_and_run(ui, view, "12");
        if is_noticed {
            world.cut(ui);
        } else {
            world.cut_unnoticed(ui);
        }
        world.type_text(ui, view, "34");
        world.wake_and_rejoin(ui);
        assert_eq!(world.text(buffer), "abc1234");
        assert_eq!(world.snapshot_count(ui), 1, "it keeps its replica");
        assert_eq!(world.client(ui).unsynced_count(), 0);
        assert!(world.is_leading(ui) && world.peers.contains_key(&tool));
        world.check();
        world.type_and_run(ui, view, "5");
        world.check();
        world.pass(GRACE_UI_MS);
        assert!(world.is_leading(ui));
    }
}

#[test]
fn a_resuming_client_gets_the_entries_that_it_missed() {
    let (mut world, ui, buffer, view) = with_text("abc");
    let watcher = world.watcher();
    world.cut(watcher);
    world.type_text(ui, view, "def");
    let (other, _) = world.open(ui, "/tmp/y");
    world.run();
    world.rejoin(watcher);
    assert_eq!(world.snapshot_count(watcher), 1);
    let state = world.node(watcher).state().clone();
    assert_eq!(state.buffer(buffer).unwrap().text().len(), 6);
    assert!(state.buffer(other).is_some());
    world.check();
}

#[test]
fn a_client_that_has_missed_more_than_is_retained_gets_a_snapshot() {
    let (mut world, ui, buffer, view) = with_text("abc");
    world.authority.set_retention(20, 1 << 20);
    let floor = |world: &World| {
        let log = world.log();
        let head = log.mark(Shard::Buffer(buffer)).unwrap().seq.raw();
        head + 1 - log.floor(Shard::Buffer(buffer)).unwrap().raw()
    };
    let watcher = world.watcher();
    for (count, snapshots) in [(5, 1), (100, 2)] {
        world.cut(watcher);
        world.cut(ui);
        world.type_text(ui, view, "offline");
        world.rejoin(ui);
        for _ in 0..count {
            world.type_and_run(ui, view, "x");
        }
        world.rejoin(watcher);
        assert_eq!(world.snapshot_count(watcher), snapshots);
        assert_eq!(world.snapshot_count(ui), 1, "it keeps its replica");
        world.check();
    }
    assert_eq!(floor(&world), 20);
    let text = format!("abcoffline{}offline{}", "x".repeat(5), "x".repeat(100));
    assert_eq!(world.text(buffer), text);
    world.authority.set_retention(20, 1);
    world.type_and_run(ui, view, "!");
    assert_eq!(floor(&world), 1);
    world.check();
}

#[test]
fn a_missed_grant_takes_effect_after_the_entries_before_it() {
    let (mut world, ui, ..) = with_text("abc");
    let tool = world.tool();
    let big = world.new_file("/tmp/big");
    world.pass(1);
    world.propose(tool, [edit(big, 0, (0, 0), "#")]);
    world.cut(ui);
    world.load(big, "one\n");
    world.authority.grant_to_leading_ui(Shard::Buffer(big));
    // The buffer's leader removes the tool's data when the metalog, which comes first, says so.
    world.disconnect(tool);
    world.pass(GRACE_TOOL_MS);
    world.rejoin(ui);
    assert!(world.node(ui).leads(Shard::Buffer(big)));
    assert_eq!(world.snapshot_count(ui), 1, "it keeps its replica");
    world.check_text(big, "#one\n");
}

#[test]
fn windows_opened_and_closed_offline_reach_the_daemon() {
    for is_sent in [false, true] {
        let (mut world, ui, buffer, view) = with_text("abc");
        if is_sent {
            world.peer(ui).is_held = true;
        } else {
            world.cut(ui);
        }
        let (fresh, fresh_view) = world.open(ui, "/tmp/new");
        world.type_text(ui, fresh_view, "new");
        world.close(ui, view);
        if is_sent {
            world.cut(ui);
            world.peer(ui).is_held = false;
        }
        world.rejoin(ui);
        let state = world.state();
        assert!(state.buffer(buffer).is_none());
        assert_eq!(world.text(fresh), "new");
        assert_eq!(world.snapshot_count(ui), 1);
        world.check();
    }
}

#[test]
fn a_takeover_during_a_disconnection_holds_and_the_tail_is_applied() {
    let (mut world, ui, buffer, view) = with_text("a b c");
    world.cut(ui);
    world.type_text(ui, view, "12");
    let second = world.ui();
    world.prepend(second, view, "X");
    world.rejoin(ui);
    assert!(world.is_leading(second) && !world.is_leading(ui));
    assert_eq!(world.text(buffer), "Xa b c12");
    assert!(!world.client(ui).is_recovering());
    world.check();
}

#[test]
fn a_proposal_is_answered_once_over_a_new_connection_of_its_author() {
    // The proposal was lost, or its outcome was.
    for is_delivered in [false, true] {
        let (mut world, _, buffer, _) = with_text("abc");
        let tool = world.tool();
        world.peer(tool).is_asleep = true;
        world.peer(tool).is_held = !is_delivered;
        let id = world.propose(tool, [edit(buffer, 3, (0, 0), "#")]);
        world.cut(tool);
        world.wake_and_rejoin(tool);
        world.assert_accepted(tool, id);
        world.check_text(buffer, "#abc");
    }
}

#[test]
fn a_resumed_leader_decides_a_proposal_once() {
    // Either the proposal is lost, or the decision with its entries.
    for is_delivered in [false, true] {
        let (mut world, ui, buffer, _) = with_text("abc");
        let tool = world.tool();
        world.peer(ui).is_asleep = !is_delivered;
        world.peer(ui).is_held = true;
        let id = world.propose(tool, [edit(buffer, 3, (0, 0), "#")]);
        world.cut(ui);
        world.wake_and_rejoin(ui);
        world.assert_accepted(tool, id);
        assert_eq!(world.text(buffer), "#abc");
        assert_eq!(world.snapshot_count(ui), 1);
        world.check();
    }
}

#[test]
fn an_expired_client_joins_again_and_its_tail_is_applied() {
    let (mut world, ui, buffer, view) = with_text("abc");
    let old = world.id(ui);
    world.cut(ui);
    world.type_text(ui, view, "12");
    let (_, lost) = world.open(ui, "/tmp/new");
    world.type_text(ui, lost, "new text");
    world.pass(GRACE_UI_MS);
    world.rejoin(ui);
    assert_ne!(world.id(ui), old);
    assert!(world.is_leading(ui));
    assert_eq!(world.text(buffer), "abc12");
    assert!(world.recovered().unwrap().contains("new text"));
    assert!(!world.client(ui).is_recovering());
    world.check();
}

#[test]
fn a_session_that_lost_what_it_acknowledged_gets_the_tail_as_recovered() {
    let (mut world, ui, _, view) = with_text("abc");
    world.cut(ui);
    world.type_text(ui, view, "12");
    // Another daemon takes its place, with different buffers.
    let other = World::new();
    (world.authority, world.disk) = (other.authority, other.disk);
    world.rejoin(ui);
    assert!(world.recovered().unwrap().contains("12"));
    assert!(world.is_leading(ui));
    world.check();
}

#[test]
fn a_missed_lease_request_is_honoured_after_resuming() {
    let (mut world, ui, buffer, view) = with_text("abc");
    world.peer(ui).is_asleep = true;
    let second = world.ui();
    assert!(!world.is_leading(second));
    // The old connection ends, and the daemon has not noticed.
    world.cut_unnoticed(ui);
    world.type_text(ui, view, "12");
    world.wake_and_rejoin(ui);
    assert!(world.is_leading(second), "before the deadline");
    world.check_text(buffer, "abc12");
}

#[test]
fn a_process_that_comes_back_without_its_replica_uses_no_id_twice() {
    let (mut world, ui, ..) = with_text("abc");
    let (id, counter) = (world.id(ui), world.node(ui).counter());
    let hello = world.resuming_hello(ui, Takeover::Transfer);
    world.disconnect(ui);
    let back = world.join_as(hello);
    assert_eq!(world.id(back), id);
    assert!(world.node(back).counter() > counter);
    assert!(world.is_leading(back));
    world.open(back, "/tmp/z");
    world.check();
}

#[test]
fn a_rejected_deletion_causes_one_resync() {
    let (mut world, ui, buffer, view) = with_text("abc");
    // Another UI takes the buffer, and the first closes its window before it learns of that.
    let second = world.watcher();
    world.peer(ui).is_asleep = true;
    world.request_lease(second, Shard::Buffer(buffer), true);
    world.close(ui, view);
    world.run();
    world.wake(ui);
    assert_eq!(world.text(buffer), "abc");
    assert_eq!(world.snapshot_count(ui), 2);
    assert!(world.node(ui).state().buffer(buffer).is_some());
    world.type_text(second, ViewId::Body(view.window().unwrap()), "");
    world.check();
}

#[test]
fn rejected_creations_are_not_repeated_forever() {
    let (mut world, ui, ..) = with_text("abc");
    world.peer(ui).is_held = true;
    let (_, view) = world.open(ui, "/tmp/new");
    world.type_text(ui, view, "fresh");
    let peer = world.peer(ui);
    let mut refused = Vec::new();
    peer.to_daemon.retain(|message| match message {
        ClientMessage::CreateShard(shard) => {
            refused.push(*shard);
            false
        }
        _ => true,
    });
    assert_eq!(refused.len(), 3);
    for shard in refused {
        let error = ErrorMessage::new(ErrorCode::NotLeader, "for the test");
        let shards = vec![shard];
        peer.to_client
            .push_back(ServerMessage::Error { error, shards });
    }
    world.wake(ui);
    assert_eq!(world.snapshot_count(ui), 2);
    assert!(world.recovered().unwrap().contains("fresh"));
    assert!(world.is_leading(ui));
    world.check();
}

#[test]
fn a_lost_release_is_sent_again() {
    let (mut world, ui, buffer, view) = with_text("abc");
    world.peer(ui).is_held = true;
    let second = world.take_over();
    // The release is in transit.
    assert!(!world.is_leading(ui) && !world.is_leading(second));
    world.cut(ui);
    world.wake_and_rejoin(ui);
    assert!(world.is_leading(second), "before the deadline");
    world.prepend(second, view, "X");
    world.check_text(buffer, "Xabc");
}

#[test]
fn a_window_closed_by_an_expired_ui_stays_if_it_was_edited_since() {
    for is_typed in [false, true] {
        let (mut world, ui, buffer, view) = with_text("abc");
        world.cut(ui);
        let window = view.window().unwrap();
        windows::close_window(world.node(ui), window).unwrap();
        world.pass(GRACE_UI_MS);
        let second = world.ui();
        if is_typed {
            world.prepend(second, view, "X");
        }
        world.detach(second);
        world.rejoin(ui);
        let state = world.state();
        assert_eq!(state.window(window).is_some(), is_typed);
        assert_eq!(state.buffer(buffer).is_some(), is_typed);
        if is_typed {
            assert_eq!(world.text(buffer), "Xabc");
        }
        world.check();
    }
}

#[test]
fn a_proposal_made_while_resuming_is_sent_once() {
    let (mut world, ui, buffer, _) = with_text("abc");
    let tool = world.tool();
    world.peer(ui).is_asleep = true;
    world.cut(tool);
    world.peer(tool).is_asleep = true;
    world.rejoin(tool);
    let id = world.propose(tool, [edit(buffer, 3, (0, 0), "#")]);
    // If it were resent, it would be applied after its author got `Retry`.
    world.pass(PROPOSAL_DECIDE_MS);
    world.wake(tool);
    world.wake(ui);
    assert!(matches!(world.refusal(tool, id), Refusal::Retry(_)));
    world.check_text(buffer, "abc");
}

#[test]
fn a_proposal_based_on_rejected_entries_is_stale() {
    // The UI learns of the takeover when it reconnects, or else after it has proposed.
    for is_cut in [false, true] {
        let (mut world, ui, buffer, view) = with_text("a b c");
        world.freeze(ui);
        if is_cut {
            world.cut(ui);
        }
        world.type_text(ui, view, "12");
        // Version 7 is "a b c12" for this UI, and "XYa b c" for everyone else.
        let (id, message) = world.prepare(ui, edit(buffer, 7, (7, 7), "#"));
        if !is_cut {
            world.peer(ui).queue(message);
        }
        let second = world.steal();
        world.prepend(second, view, "XY");
        if is_cut {
            world.wake_and_rejoin(ui);
        } else {
            world.wake(ui);
        }
        assert!(matches!(world.refusal(ui, id), Refusal::Stale { .. }));
        assert_eq!(world.text(buffer), "XYa b c12");
        // Its versions are the daemon's again.
        let version = world.node(ui).state().buffer(buffer).unwrap().version();
        let change = edit(buffer, version.raw(), (9, 9), "#");
        world.decide(ui, [change]).unwrap();
        world.check_text(buffer, "XYa b c12#");
    }
}

#[test]
fn entries_of_another_leader_do_not_confirm_own_entries_with_the_same_numbers() {
    let (mut world, ui, buffer, view) = with_text("a b c");
    world.cut(ui);
    world.type_text(ui, view, "123456789");
    let other = world.steal();
    // Fewer entries than the first UI has: confirming them would drop the start of its text.
    world.prepend(other, view, "XYZ");
    world.rejoin(ui);
    world.check_text(buffer, "XYZa b c123456789");
}
