//! What parties and the daemon know of each other over several ends of the daemon: what arrived,
//! what landed, which numbers were used.

use alloc::vec;

use super::recovering::Scene;
use super::*;
use crate::ids::SERVER;
use crate::limits::{GRACE_UI_MS, PROPOSAL_DECIDE_MS};
use crate::model::entry::AttachmentKind::Ui;
use crate::model::proposal::{Change, Refusal};
use crate::text::Span;
use crate::text::edit::Splice;

/// Returns how often a text is in all buffers but tags.
fn count_of(scene: &Scene, text: &str) -> usize {
    let buffers = scene.world.authority.node().state().buffers();
    let texts = buffers.filter(|(_, buffer)| buffer.kind() != BufferKind::Tag);
    texts
        .map(|(_, buffer)| buffer.text().to_string().matches(text).count())
        .sum()
}

fn has_recovered(scene: &Scene) -> bool {
    let state = scene.world.authority.node().state();
    state.buffer_named("/tmp/+Recovered").is_some()
}

/// Lets everything that is under way be kept and heard.
fn settle(scene: &mut Scene) {
    for _ in 0..4 {
        scene.world.keep(usize::MAX);
        scene.world.run();
    }
}

/// Has parties come back, one after another, and returns how often a text is there once all that
/// leads to is settled.
fn count_after(scene: &mut Scene, back: &[usize], text: &str) -> usize {
    back.iter().for_each(|party| scene.world.rejoin(*party));
    settle(scene);
    count_of(scene, text)
}

#[test]
fn what_arrived_two_runs_ago_is_no_tail() {
    let mut scene = Scene::new();
    let ui = scene.ui;
    // Its acknowledgement does not come, and somebody appends behind it.
    scene.world.peer(ui).is_asleep = true;
    scene.type_text("cd");
    scene.world.keep(usize::MAX);
    scene.world.crash(None);
    let second = scene.world.join(Ui, Takeover::Steal);
    let view = scene.view;
    scene.world.type_text(second, view, "X");
    settle(&mut scene);
    scene.world.crash(Some(0));
    scene.world.peer(ui).is_asleep = false;
    let count = count_after(&mut scene, &[ui, second], "cd");
    assert_eq!(count, 1, "{}", scene.text());
    assert!(!has_recovered(&scene));
}

#[test]
fn who_gave_a_text_back_keeps_what_it_typed_until_it_is_synced() {
    let mut scene = Scene::new();
    scene.type_text("cd");
    assert_eq!(scene.world.peer(scene.ui).client.unsynced_count(), 2);
    let second = scene.world.join(Ui, Takeover::Transfer);
    assert!(scene.world.is_leading(second));
    let unkept = scene.world.peer(scene.ui).client.unsynced_count();
    assert_eq!(unkept, 2, "also of what it does not lead any more");
    let view = scene.view;
    scene.world.type_text(second, view, "X");
    scene.world.run();
    scene.world.crash(Some(0));
    assert_eq!(scene.text(), "ab");
    let all = [second, scene.tool, scene.watcher, scene.ui];
    let count = count_after(&mut scene, &all, "cd");
    assert_eq!(count, 1, "{}", scene.text());
    assert_eq!(count_of(&scene, "X"), 1);
    scene.world.check();
}

#[test]
fn a_fresh_snapshot_waits_for_entries_of_the_client_that_others_appended_behind() {
    let mut scene = Scene::new();
    let ui = scene.ui;
    scene.type_text("cd");
    let second = scene.world.join(Ui, Takeover::Transfer);
    let view = scene.view;
    scene.world.type_text(second, view, "X");
    scene.world.run();
    let welcomes = |scene: &Scene| {
        let events = scene.world.peers[&ui].events.iter();
        let is_welcome = |event: &&ClientEvent| matches!(event, ClientEvent::Welcome);
        events.filter(is_welcome).count()
    };
    let before = welcomes(&scene);
    scene.world.peer(ui).say(ClientMessage::Resync);
    scene.world.run();
    assert_eq!(welcomes(&scene), before);
    settle(&mut scene);
    assert_eq!(welcomes(&scene), before + 1);
    scene.world.check();
}

#[test]
fn who_joins_a_daemon_with_a_journal_knows_it_before_its_first_entry_is_written() {
    let mut scene = Scene::new();
    let second = scene.world.join(Ui, Takeover::Steal);
    let view = scene.view;
    scene.world.type_text(second, view, "cd");
    scene.world.run();
    // It comes back on another connection, and hears that all of it arrived.
    scene.world.cut(second, true);
    scene.world.rejoin(second);
    scene.world.crash(Some(0));
    assert_eq!(scene.text(), "ab");
    let all = [second, scene.tool, scene.watcher, scene.ui];
    let count = count_after(&mut scene, &all, "cd");
    assert_eq!(count, 1, "{}", scene.text());
}

#[test]
fn an_author_that_asks_another_run_of_the_daemon_hears_what_landed_without_its_leader() {
    let mut scene = Scene::new();
    let tool = scene.tool;
    scene.world.peer(tool).is_asleep = true;
    let (one, two) = (scene.insert("1"), scene.insert("2"));
    let ids = [scene.propose(one), scene.propose(two)];
    settle(&mut scene);
    assert_eq!(count_of(&scene, "1") + count_of(&scene, "2"), 2);
    scene.world.crash(Some(0));
    scene.world.peers.remove(&scene.ui);
    scene.world.peer(tool).is_asleep = false;
    scene.world.rejoin(tool);
    settle(&mut scene);
    for id in ids {
        let outcomes = scene.outcomes(id);
        assert!(matches!(outcomes[..], [Ok(_)]), "{outcomes:?}");
    }
}

#[test]
fn an_epoch_that_was_lost_is_not_given_again_for_a_text_of_the_daemon() {
    let mut scene = Scene::new();
    let node = scene.world.authority.node_mut();
    let buffer = node.new_buffer(BufferKind::File, "/tmp/z").unwrap();
    let shard = Shard::Buffer(buffer);
    let now = scene.world.now;
    scene.world.authority.settle(now, &mut Vec::new());
    settle(&mut scene);
    let lease = |scene: &Scene| scene.world.authority.node().log().lease(shard).unwrap();
    assert_eq!(lease(&scene).holder, SERVER);
    scene.world.authority.grant_to_leading_ui(shard);
    scene.world.authority.settle(now, &mut Vec::new());
    let lost = lease(&scene);
    scene.world.crash(None);
    assert_ne!(lost.holder, SERVER);
    assert!(lease(&scene).epoch > lost.epoch);
}

#[test]
fn the_next_run_publishes_only_what_is_new() {
    let mut scene = Scene::new();
    for gone in [scene.ui, scene.watcher] {
        scene.world.disconnect(gone);
    }
    scene.world.pass(GRACE_UI_MS);
    settle(&mut scene);
    scene.world.crash(Some(0));
    let node = scene.world.authority.node_mut();
    let text = String::from("c");
    let id = scene.buffer;
    node.append_buffer(id, BufferOp::Load { text }).unwrap();
    let mut out = Vec::new();
    scene.world.authority.settle(scene.world.now, &mut out);
    let published = out.iter().filter_map(|output| match output {
        Output::Publish { records, .. } => Some(records),
        _ => None,
    });
    let of_text = published
        .flatten()
        .filter(|record| record.shard == Shard::Buffer(id));
    assert_eq!(of_text.count(), 1);
}

#[test]
fn of_a_text_that_was_lost_whole_only_what_was_typed_is_recovered() {
    let mut scene = Scene::new();
    let node = scene.world.authority.node_mut();
    let buffer = node.new_buffer(BufferKind::File, "/tmp/z").unwrap();
    let text = String::from("of the file");
    node.append_buffer(buffer, BufferOp::Load { text }).unwrap();
    scene
        .world
        .authority
        .grant_to_leading_ui(Shard::Buffer(buffer));
    scene.world.pass(0);
    let node = scene.world.peer(scene.ui).node();
    let window = node.new_window(buffer, Placement::Active).unwrap();
    scene.world.peer(scene.ui).flush();
    scene.world.run();
    scene
        .world
        .type_text(scene.ui, ViewId::Body(window), "typed");
    scene.world.run();
    scene.world.crash(Some(0));
    scene.world.join(Ui, Takeover::Steal);
    let all = [scene.tool, scene.watcher, scene.ui];
    let count = count_after(&mut scene, &all, "typed");
    assert_eq!(count, 1 + 1, "once in the words around it");
    assert_eq!(count_of(&scene, "of the file"), 0);
    scene.world.check();
}

#[test]
fn a_client_that_is_cut_off_while_it_comes_back_is_told_again_what_was_lost() {
    let mut scene = Scene::new();
    let (ui, view) = (scene.ui, scene.view);
    let lost = scene.world.join(Ui, Takeover::Steal);
    scene.world.type_text(lost, view, "cd");
    scene.world.run();
    // It takes back what another one typed, and then the daemon has neither.
    scene.world.peer(ui).say(Client::take_over(true));
    scene.world.run();
    scene.world.peer(ui).is_held = true;
    let node = scene.world.peer(ui).node();
    let group = node.new_group();
    node.delete(view, Span::new(3, 4), group).unwrap();
    scene.world.peers.remove(&lost);
    scene.world.crash(Some(0));
    scene.world.peer(ui).is_held = false;
    // Something else is typed in its place.
    let third = scene.world.join(Ui, Takeover::Steal);
    scene.world.type_text(third, view, "XY");
    settle(&mut scene);
    let hello = scene.world.peer(ui).client.rejoin();
    scene.world.peer(ui).say(hello);
    while !scene.world.peer(ui).client.is_recovering() {
        assert!(scene.world.step_daemon(ui) | scene.world.step_client(ui));
    }
    scene.world.cut(ui, true);
    let count = count_after(&mut scene, &[ui], "XY");
    assert_eq!(count, 1, "{}", scene.text());
}

#[test]
fn a_checkpoint_that_was_still_made_is_not_missed() {
    let mut scene = Scene::new();
    scene.type_text("cd");
    scene.world.keep(usize::MAX);
    let checkpoint = scene.world.authority.checkpoint();
    scene.world.disk.checkpoint(checkpoint);
    scene.type_text("ef");
    scene.world.disk.write(usize::MAX);
    let before = scene.world.disk.kept().unwrap();
    scene.world.disk.kill();
    scene.world.disk.lose_checkpoint();
    let after = scene.world.disk.kept().unwrap();
    assert!(after.checkpoint.upto < before.checkpoint.upto);
    assert!(after.items.len() > before.items.len());
    scene.world.disk.lose_checkpoint();
    assert_eq!(
        scene.world.disk.kept().unwrap().items.len(),
        after.items.len()
    );
    scene.world.crash(None);
    assert_eq!(scene.text(), "abcdef");
    scene.come_back();
    scene.world.check();
}

#[test]
fn a_view_of_a_window_that_is_gone_goes_with_the_lease() {
    let mut scene = Scene::new();
    let lost = ViewId::Body(WindowId::new(77));
    let node = scene.world.peer(scene.ui).node();
    node.append_buffer(scene.buffer, BufferOp::ViewAdd(lost))
        .unwrap();
    scene.world.peer(scene.ui).flush();
    scene.world.run();
    scene.world.join(Ui, Takeover::Steal);
    let state = scene.world.authority.node().state();
    assert!(state.buffer(scene.buffer).unwrap().view(lost).is_none());
}

#[test]
fn a_leader_whose_refused_entries_are_gone_with_a_snapshot_is_asked_again() {
    let mut scene = Scene::new();
    let ui = scene.ui;
    scene.world.is_slow = false;
    // It accepts a proposal, and what it appends with it stays on its stream.
    scene.world.peer(ui).is_held = true;
    let first = scene.propose(scene.insert("1"));
    // Meanwhile its lease goes and comes back, and it has read so little that it gets a snapshot.
    scene.world.peer(ui).is_asleep = true;
    scene.world.join(Ui, Takeover::Steal);
    let (shards, steal) = (Vec::new(), true);
    scene
        .world
        .receive(ui, ClientMessage::LeaseRequest { shards, steal });
    scene.world.peer(ui).to_client.clear();
    let (now, connection) = (scene.world.now, scene.world.peer(ui).connection);
    let mut out = Vec::new();
    scene.world.authority.resync(now, connection, &mut out);
    scene.world.deliver(out);
    scene.world.peer(ui).is_held = false;
    scene.world.peer(ui).is_asleep = false;
    scene.world.run();
    let second = scene.propose(scene.insert("2"));
    for id in [first, second] {
        let outcomes = scene.outcomes(id);
        assert!(matches!(outcomes.last(), Some(Ok(_))), "{outcomes:?}");
    }
    assert_eq!(scene.text(), "21ab");
    scene.world.check();
}

#[test]
fn who_is_asked_about_its_own_proposal_hears_of_a_refusal_when_its_text_is_without_it() {
    let mut scene = Scene::new();
    scene.world.is_slow = false;
    let second = scene.world.join(Ui, Takeover::Transfer);
    scene.world.peer(scene.ui).say(Client::take_over(true));
    scene.world.run();
    // The leader does not answer, so the author takes over, and is asked itself.
    scene.world.peer(scene.ui).is_asleep = true;
    let change = scene.insert("1");
    let peer = scene.world.peer(second);
    let (id, message) = peer.client.propose(vec![change]).unwrap();
    peer.say(message);
    peer.say(Client::take_over(true));
    peer.is_asleep = true;
    scene.world.run();
    scene.world.peer(second).is_asleep = false;
    scene.world.peer(second).is_held = true;
    scene.world.run();
    let text = |scene: &Scene| {
        let node = scene.world.peers[&second].client.node().unwrap();
        node.state()
            .buffer(scene.buffer)
            .unwrap()
            .text()
            .to_string()
    };
    assert_eq!(text(&scene), "1ab", "it accepted, and nobody knows yet");
    scene.world.pass(PROPOSAL_DECIDE_MS);
    let refused = |scene: &Scene| {
        let events = scene.world.peers[&second].events.iter();
        let is_refusal = |event: &&ClientEvent| match event {
            ClientEvent::Decided { id: of, outcome } => {
                *of == id && matches!(outcome, Err(Refusal::Retry(_)))
            }
            _ => false,
        };
        events.filter(is_refusal).count()
    };
    assert_eq!((refused(&scene), text(&scene).as_str()), (0, "1ab"));
    scene.world.peer(second).is_held = false;
    scene.world.run();
    assert_eq!((refused(&scene), text(&scene).as_str()), (1, "ab"));
}

#[test]
fn who_asked_for_the_session_has_it_when_the_daemon_ended_before_its_holder_gave_it() {
    let mut scene = Scene::new();
    scene.world.peer(scene.ui).is_asleep = true;
    let second = scene.world.join(Ui, Takeover::Transfer);
    assert!(!scene.world.is_leading(second));
    scene.world.keep(usize::MAX);
    scene.world.crash(None);
    let asker = scene.world.peer(second).node().attachment();
    let leases = scene.world.authority.node().state().meta().leases();
    let leases = leases.filter(|(shard, _)| !shard.is_pinned());
    let others: Vec<Shard> = leases
        .filter(|(_, lease)| lease.holder != asker)
        .map(|(shard, _)| shard)
        .collect();
    assert_eq!(others, [], "none is led by who was asked");
}

#[test]
fn what_was_proposed_on_a_version_that_the_daemon_lost_is_refused() {
    let mut scene = Scene::new();
    let view = scene.view;
    let lost = scene.world.join(Ui, Takeover::Steal);
    scene.world.type_text(lost, view, "cd");
    scene.world.run();
    // The tool proposes to replace what it saw there, and is not heard.
    let mut change = scene.insert("1");
    if let Change::Edit { splices, .. } = &mut change {
        *splices = vec![Splice::new(Span::new(3, 4), "1")];
    }
    scene.world.peer(scene.tool).is_held = true;
    let id = scene.propose(change);
    for gone in [lost, scene.ui] {
        scene.world.peers.remove(&gone);
    }
    scene.world.crash(Some(0));
    scene.world.peer(scene.tool).is_held = false;
    // Something else is of that version by now.
    let other = scene.world.join(Ui, Takeover::Steal);
    scene.world.type_text(other, view, "XY");
    settle(&mut scene);
    let text = scene.text();
    scene.world.rejoin(scene.tool);
    settle(&mut scene);
    let outcomes = scene.outcomes(id);
    assert!(
        matches!(outcomes[..], [Err(Refusal::Stale { .. })]),
        "{outcomes:?}"
    );
    assert_eq!(scene.text(), text);
}

#[test]
fn a_party_outlives_the_daemon_however_often_that_ends() {
    let mut scene = Scene::new();
    let (ui, view) = (scene.ui, scene.view);
    for _ in 0..300 {
        scene.world.crash(None);
        scene.world.rejoin(ui);
    }
    scene.world.type_text(ui, view, "Z");
    settle(&mut scene);
    assert_eq!(scene.text().matches('Z').count(), 1, "{}", scene.text());
    // Ids of another process of it are of no use before that is kept.
    let counter = scene.world.peer(ui).node().counter();
    assert!(counter < limits::COUNTER_STRIDE, "{counter}");
}
