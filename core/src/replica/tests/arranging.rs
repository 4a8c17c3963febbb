//! Windows and columns that are made, closed and lost: whole or not at all, and texts in sight.

use super::asked::{edit, started, wake};
use super::*;
use crate::limits::GRACE_UI_MS;

/// Returns the columns with their windows as the daemon has them, each with its tag.
fn columns(world: &World) -> Vec<(ColumnId, Vec<WindowId>)> {
    let state = world.authority.node().state();
    let columns = &state.layout().unwrap().columns;
    assert!(
        columns
            .iter()
            .all(|column| state.buffer(column.tag).is_some())
    );
    let windows = |column: &crate::model::layout::Column| {
        let slots = column.windows.iter();
        slots.map(|slot| slot.window).collect()
    };
    columns.iter().map(|c| (c.id, windows(c))).collect()
}

fn is_seen(world: &World, buffer: BufferId) -> bool {
    let state = world.authority.node().state();
    state.windows_of(buffer).next().is_some()
}

/// The daemon ends a party's attachment: it was away for too long.
fn end_grace(world: &mut World, index: usize) {
    world.cut(index, true);
    world.pass(GRACE_UI_MS);
}

#[test]
fn opening_a_file_does_not_scan_other_windows_for_repairs() {
    let (mut world, ui, _, _, view) = started();
    let node = world.peer(ui).node();
    let other = node.state().buffer_of(view).unwrap();
    // A scan would add this view back.
    node.append_buffer(other, BufferOp::ViewDel(view)).unwrap();
    node.is_unmended = false;
    let new = node.new_buffer(BufferKind::File, "/tmp/new").unwrap();
    node.new_window(new, Placement::Active).unwrap();
    assert!(!node.is_unmended);
    world.peer(ui).flush();
    world.run();
    assert!(is_seen(&world, new));
    let state = world.peer(ui).node().state();
    assert_eq!(state.buffer(other).unwrap().view(view), None);
}

#[test]
fn a_window_is_made_also_where_nothing_has_the_focus() {
    let (mut world, ui, _, _, _) = started();
    world.peer(ui).node().focus(None).unwrap();
    let (buffer, _) = world.open(ui, "/tmp/new");
    assert!(is_seen(&world, buffer));
    world.check();
}

#[test]
fn a_window_or_column_of_which_another_party_leads_some_stays_whole() {
    let (mut world, first, _, _, view) = started();
    let window = view.window().unwrap();
    let second = world.join(AttachmentKind::Ui, Takeover::Watch);
    let before = columns(&world);
    world.peer(second).say(ClientMessage::LeaseRequest {
        shards: Vec::from([Shard::Window(window)]),
        steal: false,
    });
    world.run();
    let node = world.peer(first).node();
    assert!(node.close_window(window).is_err());
    assert!(node.close_column(before[0].0).is_err());
    world.peer(first).flush();
    world.run();
    assert_eq!(columns(&world), before);
    world.check();
}

#[test]
fn a_column_that_was_closed_for_too_long_goes_unless_somebody_opened_a_window_there() {
    for is_used in [false, true] {
        let (mut world, first, _, buffer, _) = started();
        let column = columns(&world)[0].0;
        let node = world.peer(first).node();
        let beside = node.new_column().unwrap();
        world.peer(first).flush();
        world.run();
        world.cut(first, true);
        world.peer(first).node().close_column(column).unwrap();
        end_grace(&mut world, first);
        let second = world.ui();
        if is_used {
            let node = world.peer(second).node();
            let fresh = node.new_buffer(BufferKind::File, "/tmp/y").unwrap();
            node.new_window(fresh, Placement::Column(column)).unwrap();
            world.peer(second).flush();
            world.run();
        }
        world.peer(second).say(ClientMessage::Detach);
        world.run();
        world.peers.remove(&second);
        world.rejoin(first);
        let left = columns(&world);
        assert!(world.authority.node().state().buffer(buffer).is_none());
        assert_eq!(left.len(), 1 + usize::from(is_used), "{left:?}");
        assert_eq!(left.last().unwrap().0, beside);
        assert_eq!(left[0].1.len(), usize::from(is_used));
        world.check();
    }
}

#[test]
fn a_text_keeps_its_window_if_the_one_that_was_to_show_it_instead_was_never_made() {
    let (mut world, ui, _, buffer, view) = started();
    world.cut(ui, true);
    let node = world.peer(ui).node();
    let second = node.zerox(view.window().unwrap()).unwrap();
    node.close_window(view.window().unwrap()).unwrap();
    world.type_text(ui, ViewId::Body(second), "!");
    end_grace(&mut world, ui);
    world.rejoin(ui);
    assert_eq!(world.text(buffer), "abcdef!");
    assert!(is_seen(&world, buffer));
    world.check();
}

#[test]
fn a_text_whose_windows_went_without_it_is_shown_again() {
    let (mut world, ui, _, buffer, view) = started();
    let window = Shard::Window(view.window().unwrap());
    world.receive(ui, ClientMessage::DeleteShard(window));
    world.disconnect(ui);
    world.pass(GRACE_UI_MS);
    assert!(is_seen(&world, buffer));
    world.check();
}

#[test]
fn what_is_changed_in_a_window_that_was_never_made_is_shown() {
    let (mut world, first, _, _, _) = started();
    let node = world.authority.node_mut();
    let opened = node.new_buffer(BufferKind::File, "/tmp/opened").unwrap();
    let mut out = Vec::new();
    world.authority.grant_to_leading_ui(Shard::Buffer(opened));
    world.authority.settle(world.now, &mut out);
    world.deliver(out);
    world.run();
    assert!(!is_seen(&world, opened));
    world.peer(first).is_held = true;
    world.peer(first).is_asleep = true;
    let node = world.peer(first).node();
    let window = node.new_window(opened, Placement::Active).unwrap();
    world.type_text(first, ViewId::Body(window), "typed");
    let second = world.join(AttachmentKind::Ui, Takeover::Steal);
    wake(&mut world, first);
    assert!(world.is_leading(second));
    assert_eq!(world.text(opened), "typed");
    assert!(is_seen(&world, opened));
    world.check();
}

#[test]
fn a_proposal_for_a_text_that_no_window_shows_opens_one() {
    let (mut world, ui, tool, _, _) = started();
    let node = world.peer(ui).node();
    let buffer = node.new_buffer(BufferKind::File, "/tmp/y").unwrap();
    world.peer(ui).flush();
    world.run();
    let peer = world.peer(tool);
    let (_, message) = peer
        .client
        .propose(Vec::from([edit(buffer, 0, (0, 0), "#")]))
        .unwrap();
    peer.say(message);
    world.run();
    assert!(is_seen(&world, buffer));
    assert_eq!(world.text(buffer), "#");
    world.check();
}

#[test]
fn a_text_is_not_closed_by_who_has_not_heard_what_others_typed_there() {
    let mut world = World::new();
    let first = world.ui();
    let (buffer, view) = world.open(first, "/tmp/x");
    let window = view.window().unwrap();
    world.run();
    world.peer(first).is_asleep = true;
    let second = world.join(AttachmentKind::Ui, Takeover::Steal);
    world.type_text(second, view, "new words");
    world.run();
    // It leads again, and does not know that it did not in between.
    let (shards, steal) = (Vec::new(), true);
    world.receive(first, ClientMessage::LeaseRequest { shards, steal });
    world.peer(first).node().close_window(window).unwrap();
    world.peer(first).flush();
    world.run();
    world.peer(first).is_asleep = false;
    world.run();
    assert_eq!(world.text(buffer), "new words");
    world.check();
}
