//! Windows and columns are created and closed atomically, and modified buffers stay visible.

use super::*;
use crate::model::layout::Column;

/// Returns the daemon's columns with their windows, and checks that each has a tag.
fn columns(world: &World) -> Vec<(ColumnId, Vec<WindowId>)> {
    let state = world.state();
    let columns = &state.layout().unwrap().columns;
    assert!(columns.iter().all(|it| state.buffer(it.tag).is_some()));
    let windows = |column: &Column| column.windows.iter().map(|slot| slot.window).collect();
    columns.iter().map(|c| (c.id, windows(c))).collect()
}

fn is_shown(world: &World, buffer: BufferId) -> bool {
    world.state().windows_of(buffer).next().is_some()
}

#[test]
fn only_a_partly_closed_window_causes_a_scan_for_repairs() {
    let (mut world, ui, ..) = with_tool();
    let node = world.node(ui);
    let windows = ["/tmp/a", "/tmp/b"].map(|name| {
        let buffer = node.new_buffer(BufferKind::File, name).unwrap();
        windows::new_window(node, buffer, Placement::Active).unwrap()
    });
    let needs_scan = |node: &mut Node| {
        let damage = &mut node.trackers.layout;
        damage.needs_repair = false;
        damage.has_deletions = true;
        damage.check_deletions(&node.state);
        damage.needs_repair
    };
    windows::close_window(node, windows[0]).unwrap();
    assert!(!needs_scan(node));
    node.append_layout(LayoutOp::WindowDel(windows[1])).unwrap();
    node.delete_shard(Shard::Window(windows[1])).unwrap();
    assert!(needs_scan(node), "its tag is left");
}

#[test]
fn opening_a_file_does_not_scan_other_windows_for_repairs() {
    let (mut world, ui, _, _, view) = with_tool();
    let node = world.node(ui);
    let other = node.state().buffer_of(view).unwrap();
    // A scan would add this view back.
    node.append_buffer(other, BufferOp::ViewDel(view)).unwrap();
    node.trackers.layout.needs_repair = false;
    let new = node.new_buffer(BufferKind::File, "/tmp/new").unwrap();
    windows::new_window(node, new, Placement::Active).unwrap();
    assert!(!node.trackers.layout.needs_repair);
    world.flush(ui);
    assert!(is_shown(&world, new));
    let state = world.node(ui).state();
    assert_eq!(state.buffer(other).unwrap().view(view), None);
}

#[test]
fn a_window_can_be_created_while_nothing_has_the_focus() {
    let (mut world, ui, ..) = with_tool();
    windows::focus(world.node(ui), None).unwrap();
    let (buffer, _) = world.open(ui, "/tmp/new");
    assert!(is_shown(&world, buffer));
    world.check();
}

#[test]
fn a_window_or_column_with_two_leaders_cannot_be_closed() {
    let (mut world, first, _, _, view) = with_tool();
    let window = view.window().unwrap();
    let second = world.watcher();
    let before = columns(&world);
    world.request_lease(second, Shard::Window(window), false);
    let node = world.node(first);
    assert!(windows::close_window(node, window).is_err());
    assert!(windows::close_column(node, before[0].0).is_err());
    world.flush(first);
    assert_eq!(columns(&world), before);
    world.check();
}

#[test]
fn a_column_closed_by_an_expired_ui_stays_only_if_it_has_a_new_window() {
    for is_used in [false, true] {
        let (mut world, first, _, buffer, _) = with_tool();
        let column = columns(&world)[0].0;
        let beside = windows::new_column(world.node(first)).unwrap();
        world.flush(first);
        world.cut(first);
        windows::close_column(world.node(first), column).unwrap();
        world.pass(GRACE_UI_MS);
        let second = world.ui();
        if is_used {
            let node = world.node(second);
            let fresh = node.new_buffer(BufferKind::File, "/tmp/y").unwrap();
            windows::new_window(node, fresh, Placement::Column(column)).unwrap();
            world.flush(second);
        }
        world.detach(second);
        world.rejoin(first);
        let left = columns(&world);
        assert!(world.state().buffer(buffer).is_none());
        assert_eq!(left.len(), 1 + usize::from(is_used), "{left:?}");
        assert_eq!(left.last().unwrap().0, beside);
        assert_eq!(left[0].1.len(), usize::from(is_used));
        world.check();
    }
}

#[test]
fn a_buffer_keeps_its_window_if_the_replacement_was_never_created() {
    let (mut world, ui, _, buffer, view) = with_tool();
    world.cut(ui);
    let node = world.node(ui);
    let second = windows::zerox(node, view.window().unwrap()).unwrap();
    windows::close_window(node, view.window().unwrap()).unwrap();
    world.type_text(ui, ViewId::Body(second), "!");
    world.pass(GRACE_UI_MS);
    world.rejoin(ui);
    assert_eq!(world.text(buffer), "abcdef!");
    assert!(is_shown(&world, buffer));
    world.check();
}

#[test]
fn a_modified_buffer_that_lost_its_windows_is_shown_again() {
    let (mut world, ui, _, buffer, view) = with_tool();
    let window = Shard::Window(view.window().unwrap());
    world.receive_deletion(ui, window);
    world.disconnect(ui);
    world.pass(GRACE_UI_MS);
    assert!(is_shown(&world, buffer));
    world.check();
}

#[test]
fn edits_in_a_window_that_was_never_created_are_shown() {
    let (mut world, first, ..) = with_tool();
    let opened = world.new_file("/tmp/opened");
    world.authority.grant_to_leading_ui(Shard::Buffer(opened));
    world.settle();
    assert!(!is_shown(&world, opened));
    world.freeze(first);
    let window = windows::new_window(world.node(first), opened, Placement::Active).unwrap();
    world.type_text(first, ViewId::Body(window), "typed");
    let second = world.steal();
    world.wake(first);
    assert!(world.is_leading(second));
    assert_eq!(world.text(opened), "typed");
    assert!(is_shown(&world, opened));
    world.check();
}

#[test]
fn a_proposal_for_a_buffer_without_a_window_opens_one() {
    let (mut world, ui, tool, ..) = with_tool();
    let buffer = world
        .node(ui)
        .new_buffer(BufferKind::File, "/tmp/y")
        .unwrap();
    world.flush(ui);
    world.propose(tool, [edit(buffer, 0, (0, 0), "#")]);
    assert!(is_shown(&world, buffer));
    world.check_text(buffer, "#");
}

#[test]
fn a_ui_cannot_close_a_buffer_with_edits_that_it_has_not_seen() {
    let (mut world, first, buffer, view) = opened();
    world.peer(first).is_asleep = true;
    let second = world.steal();
    world.type_and_run(second, view, "new words");
    // The first UI leads again, and does not know that it ever lost the lease.
    world.receive(first, Client::take_over(true));
    world.close(first, view);
    world.run();
    world.wake(first);
    world.check_text(buffer, "new words");
}
