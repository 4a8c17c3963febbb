//! A session with one leading UI and its followers.

use super::*;
use crate::dice::Dice;

#[test]
fn a_new_session_is_laid_out_before_any_ui_exists() {
    let world = World::new();
    world.check();
    let state = world.state();
    let layout = state.layout().unwrap();
    let window = layout.windows().next().unwrap();
    let tag = tags::text(world.authority.node(), window).unwrap();
    assert_eq!(tag, "/home/ Del Snarf Get | Look ");
    assert_eq!(layout.focus, Some(ViewId::Body(window)));
    assert_eq!(state.meta().label, "main");
}

#[test]
fn a_ui_types_without_waiting_and_followers_end_equal() {
    let mut world = World::new();
    let (ui, _follower) = (world.ui(), world.tool());
    let (buffer, view) = world.open(ui, "/tmp/x");
    world.peer(ui).is_held = true;
    world.type_text(ui, view, "héllo");
    let node = world.node(ui);
    assert_eq!(text(node, buffer), "héllo");
    assert_eq!(node.view(view).unwrap().dot, Span::at(5));
    assert_eq!(world.text(buffer), "");
    world.wake(ui);
    assert_eq!(world.text(buffer), "héllo");
    assert_eq!(world.client(ui).unsynced_count(), 0);
    world.check();
}

#[test]
fn tags_show_the_available_commands() {
    let (mut world, ui, _, view) = opened();
    let window = view.window().unwrap();
    let tag = |world: &mut World| tags::text(world.node(ui), window).unwrap();
    assert_eq!(tag(&mut world), "/tmp/x Del Snarf | Look ");
    world.type_text(ui, view, "a");
    assert_eq!(tag(&mut world), "/tmp/x Del Snarf Undo Put | Look ");
    undo::step(world.node(ui), view, Direction::Back).unwrap();
    tags::refresh(world.node(ui)).unwrap();
    assert_eq!(tag(&mut world), "/tmp/x Del Snarf Redo | Look ");
    world.flush(ui);
    world.check();
}

#[test]
fn a_tag_is_right_after_every_step() {
    let (mut world, ui, buffer, view) = opened();
    let node = world.node(ui);
    let tag = Shard::Buffer(node.state().window(view.window().unwrap()).unwrap().tag);
    let mut dice = Dice(7);
    for step in 0..400 {
        let group = node.new_group();
        match dice.below(6) {
            0 => drop(undo::step(node, view, Direction::Back)),
            1 => drop(undo::step(node, view, Direction::Forth)),
            2 => drop(node.append_buffer(buffer, saved(node.state().buffer(buffer).unwrap()))),
            _ => buffers::type_text(node, view, "a", group).unwrap(),
        }
        tags::refresh(node).unwrap();
        let mark = node.log().mark(tag);
        node.trackers.stale_tags.mark(buffer);
        tags::refresh(node).unwrap();
        assert_eq!(node.log().mark(tag), mark, "step {step}");
    }
}

#[test]
fn editing_the_name_in_a_tag_renames_the_buffer_and_undo_takes_it_back() {
    let (mut world, ui, buffer, view) = opened();
    let window = view.window().unwrap();
    let tag = ViewId::Tag(window);
    let node = world.node(ui);
    let group = node.new_group();
    buffers::select(node, tag, Span::at(6)).unwrap();
    buffers::type_text(node, tag, "yz w", group).unwrap();
    tags::refresh(node).unwrap();
    let typed = tags::text(node, window).unwrap();
    assert!(typed.starts_with("/tmp/xyz w Del"));
    tags::commit_rename(node).unwrap();
    tags::refresh(node).unwrap();
    assert_eq!(node.state().buffer(buffer).unwrap().name(), "/tmp/xyz w");
    assert!(node.state().buffer(buffer).unwrap().is_modified());
    undo::step(node, view, Direction::Back).unwrap();
    tags::refresh(node).unwrap();
    let undone = tags::text(node, window).unwrap();
    assert_eq!(undone, "/tmp/x Del Snarf Redo | Look ");
    world.flush(ui);
    world.check();
}

#[test]
fn a_follower_retains_nothing_of_a_closed_buffer() {
    let mut world = World::new();
    let (ui, tool) = (world.ui(), world.tool());
    let (buffer, view) = world.open(ui, "/tmp/x");
    world.type_and_run(ui, view, "some text");
    for index in [ui, tool] {
        assert!(world.node(index).recent.contains_key(&buffer));
    }
    world.close(ui, view);
    world.run();
    assert!(!world.authority.node().recent.contains_key(&buffer));
    for index in [ui, tool] {
        let node = world.node(index);
        assert!(!node.recent.contains_key(&buffer), "{index}");
        assert!(!node.trackers.stale_tags.clone().take().contains(&buffer));
        assert!(!node.hashes.latest.contains_key(&Shard::Buffer(buffer)));
    }
    world.check();
}

#[test]
fn a_buffer_closes_with_its_last_window() {
    let (mut world, ui, buffer, view) = opened();
    world.type_text(ui, view, "abc");
    let node = world.node(ui);
    let second = windows::zerox(node, view.window().unwrap()).unwrap();
    buffers::select(node, ViewId::Body(second), Span::new(0, 1)).unwrap();
    assert_eq!(node.view(view).unwrap().dot, Span::at(3), "its own dot");
    windows::close_window(node, view.window().unwrap()).unwrap();
    assert!(node.state().buffer(buffer).is_some());
    windows::close_window(node, second).unwrap();
    assert!(node.state().buffer(buffer).is_none());
    world.flush(ui);
    world.check();
}

#[test]
fn columns_come_and_go_with_their_windows() {
    let mut world = World::new();
    let ui = world.ui();
    let node = world.node(ui);
    let column = windows::new_column(node).unwrap();
    let buffer = node.new_buffer(BufferKind::File, "").unwrap();
    windows::new_window(node, buffer, Placement::Column(column)).unwrap();
    windows::append_scratch(node, "/tmp/+Errors", "one\n").unwrap();
    windows::append_scratch(node, "/tmp/+Errors", "two\n").unwrap();
    let errors = node.state().buffer_named("/tmp/+Errors").unwrap();
    assert_eq!(text(node, errors), "one\ntwo\n");
    windows::close_column(node, column).unwrap();
    assert_eq!(node.state().layout().unwrap().columns.len(), 1);
    world.flush(ui);
    world.check();
}

#[test]
fn one_undo_covers_the_buffers_of_one_command_and_reports_what_cannot_follow() {
    let mut world = World::new();
    let ui = world.ui();
    let (a, view_a) = world.open(ui, "/tmp/a");
    let (b, view_b) = world.open(ui, "/tmp/b");
    let node = world.node(ui);
    let group = node.new_group();
    buffers::type_text(node, view_a, "1", group).unwrap();
    buffers::type_text(node, view_b, "1", group).unwrap();
    let group = node.new_group();
    buffers::type_text(node, view_a, "2", group).unwrap();
    assert_eq!(
        undo::step(node, view_b, Direction::Back).unwrap().buffers,
        [b],
        "a has changed"
    );
    assert_eq!(
        undo::step(node, view_a, Direction::Back).unwrap().buffers,
        [a]
    );
    assert_eq!(
        undo::step(node, view_a, Direction::Back).unwrap().buffers,
        [a]
    );
    assert_eq!(
        undo::step(node, view_b, Direction::Forth).unwrap().buffers,
        [a, b]
    );
    world.flush(ui);
    assert_eq!([world.text(a), world.text(b)], ["1", "1"]);
    world.check();
}

#[test]
fn bad_appends_are_rejected_with_their_code_and_change_nothing() {
    let (mut world, ui, buffer, view) = opened();
    let shard = Shard::Buffer(buffer);
    let select = |at| Op::Buffer(BufferOp::Select(Dot { view, at }));
    let good = next_entry(world.log(), shard, select(Span::at(0)));
    let with = |damage: &dyn Fn(&mut Entry)| {
        let mut entry = good.clone();
        damage(&mut entry);
        stored::encode_entry(&entry)
    };
    let unfocus = || Op::Layout(LayoutOp::Focus(None));
    let before = world.state().hash();
    for (bytes, code) in [
        (with(&|it| it.epoch = it.epoch.next()), ErrorCode::Fenced),
        (with(&|it| it.epoch = Epoch::new(0)), ErrorCode::Fenced),
        (with(&|it| it.seq = it.seq.next()), ErrorCode::WrongSeq),
        (with(&|it| it.seq = Seq::new(0)), ErrorCode::WrongSeq),
        (with(&|it| it.op = select(Span::at(99))), ErrorCode::BadOp),
        (with(&|it| it.op = unfocus()), ErrorCode::BadOp),
        (with(&|it| it.attachment = SERVER), ErrorCode::NotLeader),
        (Bytes::from([0xFF; 9].as_slice()), ErrorCode::Protocol),
    ] {
        let out = world.outputs_of(ui, ClientMessage::Append(vec![(shard, vec![bytes])]));
        let is_rejected = matches!(&out[..], [Output::Send(_, it)] if is_rejection(it, code));
        assert!(is_rejected, "{code:?}: {out:?}");
        assert_eq!(world.state().hash(), before);
    }
    world.check();
}

/// A lease can arrive during a resync, and views are added only after that.
#[test]
fn a_window_without_a_view_can_be_typed_and_selected_in() {
    let (mut world, ui, buffer, view) = opened();
    type Act = fn(&mut Node, ViewId) -> Result<(), NodeError>;
    let type_text: Act = |node, view| buffers::type_text(node, view, "ab", GroupId::new(1));
    let select: Act = |node, view| buffers::select(node, view, Span::new(1, 2));
    let scroll: Act = |node, view| buffers::set_origin(node, view, 1);
    for (act, dot) in [
        (type_text, Span::at(2)),
        (select, Span::new(1, 2)),
        (scroll, Span::at(0)),
    ] {
        let node = world.node(ui);
        node.append_buffer(buffer, BufferOp::ViewDel(view)).unwrap();
        act(node, view).unwrap();
        assert_eq!(node.view(view).unwrap().dot, dot);
        world.flush(ui);
    }
    world.check_text(buffer, "ab");
}

#[test]
fn a_batch_with_one_bad_entry_is_refused_whole_and_a_retry_is_not_applied_twice() {
    let (mut world, ui, buffer, view) = opened();
    world.peer(ui).is_held = true;
    world.type_text(ui, view, "ab");
    let held: Vec<ClientMessage> = world.peer(ui).to_daemon.iter().cloned().collect();
    let [ClientMessage::Append(appends)] = &held[..] else {
        panic!("one append: {held:?}")
    };
    let mut broken = appends.clone();
    let last = broken.last_mut().unwrap().1.last_mut().unwrap();
    let mut entry = stored::decode_entry(last).unwrap();
    entry.op = Op::Buffer(BufferOp::ViewDel(ViewId::Top));
    *last = stored::encode_entry(&entry);
    let before = world.state().hash();
    world.outputs_of(ui, ClientMessage::Append(broken));
    assert_eq!(world.state().hash(), before);
    for _ in 0..3 {
        world.outputs_of(ui, held[0].clone());
        assert_eq!(world.text(buffer), "ab");
    }
    world.wake(ui);
    world.check();
}

#[test]
fn a_window_on_a_loading_buffer_gets_its_view_with_the_lease() {
    // If the daemon drops the queue, the lease arrives in a snapshot.
    for is_dropped in [false, true] {
        let mut world = World::new();
        let ui = world.ui();
        let buffer = world.new_file("/tmp/big");
        world.load(buffer, "one\n");
        world.pass(1);
        let node = world.node(ui);
        assert!(!node.leads(Shard::Buffer(buffer)));
        let window = windows::new_window(node, buffer, Placement::Active).unwrap();
        world.flush(ui);
        world.peer(ui).is_asleep = is_dropped;
        world.authority.grant_to_leading_ui(Shard::Buffer(buffer));
        world.pass(1);
        if is_dropped {
            world.peer(ui).to_client.clear();
            world.peer(ui).is_asleep = false;
            send_snapshot(&mut world, ui);
        }
        let view = ViewId::Body(window);
        let state = world.node(ui).state();
        assert!(state.buffer(buffer).unwrap().view(view).is_some());
        world.type_and_run(ui, view, "xy");
        world.check_text(buffer, "xyone\n");
    }
}

/// Sends a UI a snapshot that it has not asked for.
fn send_snapshot(world: &mut World, index: usize) {
    world.receive(index, ClientMessage::Resync);
    world.run();
}

#[test]
fn an_older_snapshot_does_not_remove_a_new_window() {
    let mut world = World::new();
    let first = world.ui();
    world.peer(first).is_held = true;
    let (buffer, view) = world.open(first, "/tmp/new");
    world.type_text(first, view, "on its way");
    send_snapshot(&mut world, first);
    let node = world.node(first);
    assert_eq!(text(node, buffer), "on its way");
    assert!(node.leads(Shard::Buffer(buffer)) && node.buffer_of(view) == Ok(buffer));
    world.type_text(first, view, ", and more");
    world.wake(first);
    assert_eq!(world.text(buffer), "on its way, and more");
    assert_eq!(world.client(first).unsynced_count(), 0);
    let is_error = |event: &ClientEvent| matches!(event, ClientEvent::Error(_));
    assert_eq!(world.count_events(first, is_error), 0);
    world.check();
}

#[test]
fn windows_opened_and_closed_during_a_resync_are_sent_afterwards() {
    let mut world = World::new();
    let first = world.ui();
    let (old, old_view) = world.open(first, "/tmp/old");
    world.peer(first).is_asleep = true;
    world.refuse(first, Shard::Buffer(old));
    let (buffer, view) = world.open(first, "/tmp/new");
    world.type_text(first, view, "made meanwhile");
    world.close(first, old_view);
    world.wake(first);
    assert_eq!(world.text(buffer), "made meanwhile");
    let state = world.state();
    assert!(state.buffer(old).is_none());
    assert!(state.window(old_view.window().unwrap()).is_none());
    world.check();
}
