//! Across a takeover, each proposal is applied at most once and no typing is lost.

use super::*;
use crate::replica::draft::stored::{Stored, Writer};

/// Adds a UI that replaces the one whose messages are held.
fn takeover(world: &mut World, is_steal: bool) -> usize {
    for peer in world.peers.values_mut() {
        peer.is_asleep |= peer.is_held;
    }
    if is_steal {
        return world.steal();
    }
    let second = world.ui();
    world.pass(TRANSFER_MS);
    second
}

/// Delivers at most `count` of a peer's queued messages that match. Returns how many it delivered.
fn let_through(
    world: &mut World,
    index: usize,
    count: usize,
    matches: fn(&ClientMessage) -> bool,
) -> usize {
    let queued = world.peer(index).to_daemon.iter().filter(|it| matches(it));
    let messages: Vec<_> = queued.take(count).cloned().collect();
    let count = messages.len();
    messages.into_iter().for_each(|it| world.receive(index, it));
    count
}

fn has_empty_shard(world: &World) -> bool {
    world.state().marks().any(|(_, seq)| seq == Seq::default())
}

#[test]
fn a_proposal_in_a_tail_is_applied_once_and_the_typing_around_it_is_kept() {
    for is_steal in [false, true] {
        let (mut world, first, tool, buffer, view) = with_tool();
        world.peer(first).is_held = true;
        world.type_text(first, view, "1");
        let id = world.propose(tool, [edit(buffer, 6, (0, 0), "#")]);
        assert_eq!(world.text_in(first, buffer).len(), 8, "decided");
        world.type_text(first, view, "2");
        let second = takeover(&mut world, is_steal);
        assert!(world.is_leading(second));
        world.assert_accepted(tool, id);
        assert_eq!(world.text(buffer), "#abcdef");
        world.wake(first);
        assert_eq!(world.text(buffer), "#abcdef12", "{is_steal}");
        assert!(!world.client(first).is_recovering());
        world.check();
    }
}

#[test]
fn undone_typing_does_not_change_the_new_leaders_text() {
    let (mut world, first, _, buffer, view) = with_tool();
    world.peer(first).is_held = true;
    world.type_text(first, view, "1");
    world.undo(first, view);
    let second = takeover(&mut world, true);
    assert_eq!(world.node(second).view(view).unwrap().dot, Span::at(6));
    world.type_and_run(second, view, "#");
    takeover(&mut world, true);
    world.wake(first);
    world.check_text(buffer, "abcdef#");
}

#[test]
fn typing_between_a_reclaim_and_its_snapshot_is_kept() {
    let (mut world, first, _, buffer, view) = with_tool();
    world.peer(first).is_held = true;
    world.type_text(first, view, "1");
    let second = takeover(&mut world, true);
    world.receive(first, Client::take_over(true));
    let shard = Shard::Buffer(buffer);
    world.peer(first).is_asleep = false;
    while world.step_client(first) {}
    assert!(world.node(first).leads(shard), "again, over a fork");
    world.receive(second, Client::take_over(true));
    world.type_text(first, view, "2");
    world.wake(first);
    world.check_text(buffer, "abcdef12");
}

#[test]
fn typing_inside_a_rejected_proposal_is_merged_once_that_is_back() {
    let (mut world, first, tool, buffer, view) = with_tool();
    world.peer(first).is_held = true;
    world.type_at(first, view, Span::at(0), "1");
    world.propose(tool, [edit(buffer, 6, (3, 3), "##")]);
    world.type_at(first, view, Span::at(5), "2");
    takeover(&mut world, true);
    world.wake(first);
    assert_eq!(world.text(buffer), "1abc#2#def");
    assert_eq!(world.recovered(), None);
    assert!(!world.client(first).is_recovering());
    world.check();
}

#[test]
fn a_window_that_a_displaced_leader_made_for_a_proposal_is_made_once() {
    let (mut world, first, tool, ..) = with_tool();
    world.peer(first).is_held = true;
    let id = world.propose(tool, [append("/tmp/+Errors", "oops\n")]);
    takeover(&mut world, true);
    world.wake(first);
    world.assert_accepted(tool, id);
    let state = world.state();
    let named = |name: &str| state.buffers().filter(|(_, b)| b.name() == name).count();
    assert_eq!(named("/tmp/+Errors"), 1);
    assert_eq!(named("/tmp/+Recovered"), 0);
    assert_eq!(world.text_named("/tmp/+Errors").unwrap(), "oops\n");
    assert!(!has_empty_shard(&world));
    world.check();
}

#[test]
fn an_empty_shard_is_deleted_when_it_is_reclaimed() {
    let mut world = World::new();
    let first = world.ui();
    world.peer(first).is_held = true;
    let (_, view) = world.open(first, "/tmp/new");
    world.type_text(first, view, "fresh");
    let is_creation = |it: &ClientMessage| matches!(it, ClientMessage::CreateShard(_));
    let count = let_through(&mut world, first, usize::MAX, is_creation);
    assert_eq!(count, 3, "a buffer, a tag and a window");
    world.peer(first).to_daemon.retain(|it| !is_creation(it));
    takeover(&mut world, true);
    assert!(!has_empty_shard(&world));
    world.wake(first);
    assert!(world.recovered().unwrap().contains("fresh"));
    world.check();
}

#[test]
fn the_layouts_leader_places_a_window_without_a_column() {
    let mut world = World::new();
    let first = world.ui();
    let second = world.watcher();
    world.peer(first).is_asleep = true;
    // Only the layout is taken, while the first UI opens a file.
    world.request_lease(second, Shard::Layout, true);
    let (buffer, view) = world.open(first, "/tmp/x");
    world.type_text(first, view, "abc");
    world.wake(first);
    let (state, layout) = (world.state(), world.state().layout().unwrap());
    assert!(layout.place(view.window().unwrap()).is_some());
    assert!(state.windows().all(|(id, _)| layout.place(id).is_some()));
    world.check_text(buffer, "abc");
}

#[test]
fn an_authors_data_leaves_with_it_whenever_its_proposal_is_decided() {
    // The leader decides before it learns that the tool has left, after that, or never learns.
    for case in 0..3 {
        let (mut world, first, tool, buffer, _) = with_tool();
        world.peer(first).is_asleep = case == 1;
        world.peer(first).is_held = case == 2;
        world.propose(tool, [annotate(buffer, Span::new(2, 4))]);
        world.peer(first).is_asleep = true;
        world.detach(tool);
        if case == 2 {
            world.peer(first).is_held = false;
            world.run();
            takeover(&mut world, true);
        }
        world.wake(first);
        assert_eq!(world.buffer(buffer).owners().next(), None, "{case}");
        world.check();
    }
}

#[test]
fn a_proposal_is_one_append_and_too_large_a_one_is_refused() {
    let (mut world, first, tool, buffer, view) = with_tool();
    let buffers = [0, 1, 2, 3].map(|i| world.open(first, &format!("/tmp/{i}")).0);
    let text = "x".repeat(900 << 10);
    let changes = buffers.map(|buffer| edit(buffer, 0, (0, 0), &text));
    let before = world.state().hash();
    let refusal = world.decide(tool, changes.clone()).unwrap_err();
    assert!(refusal.to_string().contains("3 MiB"), "{refusal}");
    assert_eq!(world.state().hash(), before);
    world.check();
    // Typing that was not sent yet gets an append of its own.
    world.peer(first).is_held = true;
    let node = world.node(first);
    let group = node.new_group();
    buffers::type_text(node, view, &text, group).unwrap();
    buffers::type_text(node, view, &text, group).unwrap();
    let id = world.propose(tool, &changes[..3]);
    let appends = world
        .peer(first)
        .to_daemon
        .iter()
        .filter_map(|it| match it {
            ClientMessage::Append(appends) => {
                Some(appends.iter().map(|(shard, _)| *shard).collect())
            }
            _ => None,
        });
    let shards = buffers.map(Shard::Buffer);
    let appends: Vec<Vec<_>> = appends
        .filter(|it: &Vec<_>| it.contains(&shards[0]))
        .collect();
    assert_eq!(appends.len(), 1);
    assert!(shards[..3].iter().all(|shard| appends[0].contains(shard)));
    assert!(!appends[0].contains(&Shard::Buffer(buffer)));
    world.wake(first);
    world.assert_accepted(tool, id);
    world.check();
}

#[test]
fn a_proposal_that_got_retry_is_not_applied_and_can_be_resent() {
    for is_decided in [false, true] {
        let (mut world, first, tool, buffer, view) = with_tool();
        world.peer(first).is_held = true;
        world.peer(first).is_asleep = !is_decided;
        let id = world.propose(tool, [edit(buffer, 6, (0, 0), "#")]);
        world.peer(first).is_asleep = true;
        world.type_text(first, view, "1");
        world.pass(PROPOSAL_DECIDE_MS);
        assert!(matches!(world.refusal(tool, id), Refusal::Retry(_)));
        world.wake(first);
        assert_eq!(world.text(buffer), "abcdef1", "not applied");
        assert!(world.is_leading(first));
        world.check();
        // The leader has resynced, so it knows no older version.
        let change = edit(buffer, 7, (0, 0), "#");
        world.resend(tool, id, change.clone()).unwrap();
        assert_eq!(world.text(buffer), "#abcdef1");
        // Resent once more, as after a lost outcome, it succeeds but is not applied again.
        world.resend(tool, id, change).unwrap();
        world.check_text(buffer, "#abcdef1");
    }
}

#[test]
fn a_superseded_proposal_is_not_reported_as_applied() {
    let (mut world, first, tool, buffer, _) = with_tool();
    world.peer(first).is_asleep = true;
    let id = world.propose(tool, [edit(buffer, 6, (0, 0), "1")]);
    world.pass(PROPOSAL_DECIDE_MS);
    world.wake(first);
    world.decide(tool, [edit(buffer, 6, (0, 0), "2")]).unwrap();
    let outcome = world.resend(tool, id, edit(buffer, 6, (0, 0), "1"));
    assert!(outcome.is_err());
    world.check_text(buffer, "2abcdef");
}

#[test]
fn a_proposal_in_the_log_succeeds_without_its_leaders_decision() {
    let (mut world, first, tool, ..) = with_tool();
    let (_, view) = world.open(first, "/tmp/y");
    let window = view.window().unwrap();
    world.peer(first).is_held = true;
    let id = world.propose(tool, [Change::Close(window)]);
    let is_append = |message: &ClientMessage| matches!(message, ClientMessage::Append(_));
    let_through(&mut world, first, usize::MAX, is_append);
    takeover(&mut world, true);
    world.assert_accepted(tool, id);
    world.check();
}

#[test]
fn a_proposal_that_loses_one_of_its_buffers_to_a_steal_is_applied_once() {
    let (mut world, first, tool, buffer, _) = with_tool();
    let (other, _) = world.open(first, "/tmp/y");
    let second = world.watcher();
    world.peer(first).is_held = true;
    let changes = vec![edit(buffer, 6, (0, 0), "#"), edit(other, 0, (0, 0), "#")];
    world.propose(tool, changes);
    world.peer(first).is_asleep = true;
    world.request_lease(second, Shard::Buffer(other), true);
    world.wake(first);
    assert_eq!([world.text(buffer), world.text(other)], ["#abcdef", "#"]);
    assert!(!world.client(first).is_recovering());
    world.check();
}

#[test]
fn the_daemon_defers_its_own_proposal_after_a_retry() {
    let (mut world, first, _, buffer, _) = with_tool();
    world.peer(first).is_asleep = true;
    let id = world.propose_as_server(edit(buffer, 6, (6, 6), "!"));
    let is_proposal = |it: &&ServerMessage| matches!(it, ServerMessage::Propose(_));
    let asked = |world: &mut World| {
        world
            .peer(first)
            .to_client
            .iter()
            .filter(is_proposal)
            .count()
    };
    let author = SERVER;
    for count in 1..4 {
        assert_eq!(asked(&mut world), count);
        let outcome = Err(Refusal::Retry("not now".into()));
        let decision = ClientMessage::Decided {
            author,
            id,
            outcome,
        };
        world.receive(first, decision);
        assert_eq!(asked(&mut world), count, "it is not asked at once");
        let next = world.authority.next_deadline().unwrap();
        assert!(next <= world.now.after(limits::PROPOSAL_AGAIN_MS));
        world.pass(limits::PROPOSAL_AGAIN_MS);
    }
    world.wake(first);
    world.check_text(buffer, "abcdef!");
}

#[test]
fn a_selection_is_decided_by_the_buffers_leader() {
    let (mut world, ui, tool, buffer, view) = with_tool();
    let leader = world.tool();
    world.allow_leases(leader, Some(60_000));
    world.request_lease(leader, Shard::Buffer(buffer), false);
    assert!(world.node(leader).leads(Shard::Buffer(buffer)) && world.is_leading(ui));
    let at = Span::new(1, 3);
    let select = Change::Select { view, at };
    let both = vec![select.clone(), edit(buffer, 6, (6, 6), "!")];
    for changes in [vec![select], both] {
        world.decide(tool, changes).unwrap();
    }
    assert_eq!(world.node(ui).view(view).unwrap().dot, at);
    world.check_text(buffer, "abcdef!");
}

#[test]
fn a_watcher_may_only_append_to_recovered() {
    let (mut world, ..) = with_tool();
    let watcher = world.watcher();
    for (name, may) in [("/tmp/+Recovered", true), ("/tmp/+Errors", false)] {
        let outcome = world.decide(watcher, [append(name, "typed")]);
        assert_eq!(outcome.is_ok(), may, "{outcome:?}");
    }
    world.check();
}

#[test]
fn the_layouts_leader_repairs_a_half_closed_window() {
    fn is_deletion(message: &ClientMessage) -> bool {
        matches!(message, ClientMessage::DeleteShard(..))
    }
    // The daemon gets only some of the deletions, with or without the layout's entries.
    for (has_layout, deletions) in [(true, 1), (true, 2), (false, 1), (false, 2), (false, 3)] {
        let (mut world, first, _, buffer, view) = with_tool();
        world.peer(first).is_held = true;
        world.close(first, view);
        if has_layout {
            let_through(&mut world, first, usize::MAX, |it| !is_deletion(it));
        }
        let_through(&mut world, first, deletions, is_deletion);
        takeover(&mut world, true);
        world.wake(first);
        let state = world.state();
        let layout = state.layout().unwrap();
        assert!(state.buffer(buffer).is_none());
        assert_eq!(state.windows().count(), 1, "{has_layout} {deletions}");
        assert!(layout.windows().all(|id| state.window(id).is_some()));
        let tags = state.buffers().filter(|(_, b)| b.kind() == BufferKind::Tag);
        assert_eq!(tags.count(), 3, "of the top row, a column and a window");
        world.check();
    }
}

#[test]
fn a_window_without_a_tag_is_replaced_if_its_buffer_exists() {
    for has_text in [false, true] {
        let (mut world, first, _, buffer, view) = with_tool();
        let tag = world.state().window(view.window().unwrap()).unwrap().tag;
        world.peer(first).is_held = true;
        world.receive_deletion(first, Shard::Buffer(tag));
        if !has_text {
            world.receive_deletion(first, Shard::Buffer(buffer));
        }
        takeover(&mut world, true);
        world.wake(first);
        let state = world.state();
        assert_eq!(state.windows().count(), 1 + usize::from(has_text));
        let mut tags = state.windows().map(|(_, window)| window.tag);
        assert!(tags.all(|tag| state.buffer(tag).is_some()));
        assert_eq!(state.windows_of(buffer).count(), usize::from(has_text));
        world.check();
    }
}

#[test]
fn an_author_that_applied_its_own_proposal_gets_retry_after_the_rollback() {
    let (mut world, first, _, buffer, _) = with_tool();
    let second = world.ui();
    world.peer(second).is_held = true;
    world.peer(first).is_held = true;
    // The first UI proposes, takes over and gets its own proposal, but decides too late.
    let (id, message) = world.prepare(first, edit(buffer, 6, (0, 0), "!"));
    world.receive(first, message);
    world.receive(first, Client::take_over(true));
    world.run();
    world.pass(PROPOSAL_DECIDE_MS);
    assert_eq!(world.text_in(first, buffer), "!abcdef");
    assert_eq!(world.outcome(first, id), None, "withheld");
    world.wake(first);
    world.wake(second);
    assert_eq!(world.text_in(first, buffer), "abcdef");
    assert!(matches!(world.refusal(first, id), Refusal::Retry(_)));
    world.check();
}

#[test]
fn a_proposal_is_refused_if_its_buffer_is_closed_before_its_entries_arrive() {
    let (mut world, first, tool, buffer, view) = with_tool();
    world.peer(first).is_held = true;
    let id = world.propose(tool, [edit(buffer, 6, (0, 0), "#")]);
    let window = view.window().unwrap();
    windows::close_window(world.node(first), window).unwrap();
    world.cut(first);
    world.wake_and_rejoin(first);
    assert!(world.state().buffer(buffer).is_none());
    assert!(matches!(world.refusal(tool, id), Refusal::NotFound(_)));
    world.check();
}

#[test]
fn a_leader_whose_entries_are_rejected_after_a_snapshot_is_asked_again() {
    let (mut world, first, tool, buffer, _) = with_tool();
    let second = world.watcher();
    world.peer(first).is_asleep = true;
    world.peer(second).is_asleep = true;
    let id = world.propose(tool, [edit(buffer, 6, (0, 0), "#")]);
    // The first UI loses and regains the session. It has fallen behind, so it gets a snapshot.
    world.receive(second, Client::take_over(true));
    world.receive(first, Client::take_over(true));
    world.peer(first).drop_entries();
    world.push_snapshot(first);
    world.wake(first);
    world.assert_accepted(tool, id);
    assert_eq!(world.text(buffer), "#abcdef");
    world.wake(second);
    world.check();
}

#[test]
fn undoing_and_redoing_a_proposal_does_not_make_it_typing() {
    let (mut world, first, tool, buffer, view) = with_tool();
    world.peer(first).is_held = true;
    let id = world.propose(tool, [edit(buffer, 6, (0, 0), "#")]);
    world.type_text(first, view, "1");
    let node = world.node(first);
    for direction in [
        Direction::Back,
        Direction::Back,
        Direction::Forth,
        Direction::Forth,
    ] {
        undo::step(node, view, direction).unwrap();
    }
    world.peer(first).flush();
    world.pass(PROPOSAL_DECIDE_MS);
    assert!(world.outcome(tool, id).unwrap().is_err());
    world.wake(first);
    assert_eq!(world.text(buffer), "abcdef1");
    assert_eq!(world.recovered(), None);
    world.check();
}

#[test]
fn a_spool_finds_its_places_among_identical_lines_after_a_part_has_arrived() {
    let lines = |count| "same\n".repeat(count);
    let (mut world, first, buffer, view) = with_text(&(lines(2000) + "end"));
    world.peer(first).is_held = true;
    world.type_at(first, view, Span::at(5 * 2000), &lines(10));
    let is_append = |it: &ClientMessage| matches!(it, ClientMessage::Append(_));
    assert_eq!(let_through(&mut world, first, 1, is_append), 1);
    for line in [1990, 500] {
        world.type_at(first, view, Span::at(5 * line), "#");
    }
    let spool = world.client(first).store_drafts(&mut Writer::new(), true);
    let stored = Stored::collect(spool).pop().unwrap();
    world.disconnect(first);
    assert_eq!(world.text(buffer), lines(2010) + "end");

    let second = world.steal();
    let session = world.authority.session();
    let peer = world.peer(second);
    let mut out = Vec::new();
    peer.client.inherit(session, stored, &mut out);
    peer.to_daemon.extend(out);
    world.flush(second);
    world.check_text(buffer, &([500, 1490, 20].map(lines).join("#") + "end"));
    assert_eq!(world.recovered(), None);
}
