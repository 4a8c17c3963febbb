//! Typing in tags, and renames, survive a takeover.

use super::*;

/// A UI that leads "abcdef" as `/tmp/x`, and whose messages are held.
fn scene() -> (World, usize, BufferId, WindowId) {
    let (mut world, first, _, buffer, view) = with_tool();
    world.peer(first).is_held = true;
    (world, first, buffer, view.window().unwrap())
}

fn tag(world: &World, window: WindowId) -> String {
    tags::text(world.authority.node(), window).unwrap()
}

fn type_at_end(world: &mut World, index: usize, view: ViewId, text: &str) {
    world.type_at(index, view, Span::at(u64::MAX), text);
}

/// Replaces the name in a tag, without committing the rename.
fn retype_name(world: &mut World, index: usize, window: WindowId, name: &str) {
    let tag = ViewId::Tag(window);
    let node = world.node(index);
    let text = tags::text(node, window).unwrap();
    let old = crate::replica::tag_text::tag_name(&text).chars().count() as u64;
    world.type_at(index, tag, Span::new(0, old), name);
}

#[track_caller]
fn check_renamed(world: &World, buffer: BufferId, window: WindowId) {
    assert_eq!(world.buffer(buffer).name(), "/tmp/new");
    assert!(tag(world, window).starts_with("/tmp/new Del"));
    assert_eq!(world.recovered(), None);
    world.check();
}

#[test]
fn a_tail_in_a_tag_is_applied_to_the_tag() {
    let (mut world, first, _, window) = scene();
    type_at_end(&mut world, first, ViewId::Tag(window), "one");
    // The editor's part changes on both sides.
    let body = ViewId::Body(window);
    type_at_end(&mut world, first, body, "1");
    undo::step(world.node(first), body, Direction::Back).unwrap();
    tags::refresh(world.node(first)).unwrap();
    type_at_end(&mut world, first, ViewId::Tag(window), "two");
    type_at_end(&mut world, first, ViewId::Top, "three");
    let second = world.steal();
    type_at_end(&mut world, second, body, "#");
    world.wake(first);
    let want = "/tmp/x Del Snarf Undo Put | Look onetwo";
    assert_eq!(tag(&world, window), want);
    let top = world.state().layout().unwrap().top;
    assert!(world.text(top).ends_with("three"));
    assert_eq!(world.recovered(), None);
    world.check();
}

#[test]
fn a_tail_in_the_tag_of_a_closed_window_goes_to_recovered() {
    let (mut world, first, _, window) = scene();
    type_at_end(&mut world, first, ViewId::Tag(window), "one");
    let second = world.steal();
    windows::close_window(world.node(second), window).unwrap();
    world.peer(second).flush();
    world.wake(first);
    let want = "typed in /tmp/x and overtaken:\none\n";
    assert_eq!(world.recovered().as_deref(), Some(want));
    world.check();
}

#[test]
fn the_editors_part_of_a_tag_is_not_recovered() {
    let (mut world, first, buffer, window) = scene();
    type_at_end(&mut world, first, ViewId::Body(window), "1");
    world.steal();
    world.wake(first);
    assert_eq!(world.text(buffer), "abcdef1");
    assert_eq!(world.recovered(), None);
    world.check();
}

#[test]
fn an_overtaken_rename_is_applied() {
    let (mut world, first, buffer, window) = scene();
    retype_name(&mut world, first, window, "/tmp/new");
    tags::commit_rename(world.node(first)).unwrap();
    world.peer(first).flush();
    let second = world.steal();
    type_at_end(&mut world, second, ViewId::Body(window), "#");
    world.wake(first);
    check_renamed(&world, buffer, window);
}

#[test]
fn a_name_being_typed_during_a_takeover_is_applied() {
    // The typing has arrived or not, and the other UI asks or steals.
    for (is_held, join) in [
        (true, World::steal as fn(&mut World) -> usize),
        (false, World::steal),
        (false, World::take_over),
    ] {
        let (mut world, first, buffer, window) = scene();
        world.peer(first).is_held = is_held;
        retype_name(&mut world, first, window, "/tmp/new");
        world.run();
        assert_eq!(world.buffer(buffer).name(), "/tmp/x", "not given yet");
        let second = join(&mut world);
        type_at_end(&mut world, second, ViewId::Body(window), "#");
        world.wake(first);
        tags::commit_rename(world.node(first)).unwrap();
        check_renamed(&world, buffer, window);
    }
}

#[test]
fn a_name_being_typed_survives_a_snapshot() {
    let (mut world, first, buffer, window) = scene();
    world.peer(first).is_held = false;
    retype_name(&mut world, first, window, "/tmp/new");
    world.run();
    world.receive(first, ClientMessage::Resync);
    world.run();
    type_at_end(&mut world, first, ViewId::Body(window), "1");
    assert!(tag(&world, window).starts_with("/tmp/new Del"));
    tags::commit_rename(world.node(first)).unwrap();
    world.flush(first);
    assert_eq!(world.buffer(buffer).name(), "/tmp/new");
    world.check();
}

#[test]
fn a_rename_after_a_release_goes_to_the_next_leader() {
    let (mut world, first, buffer, window) = scene();
    retype_name(&mut world, first, window, "/tmp/new");
    let second = world.take_over();
    let node = world.node(first);
    assert!(!node.leads(Shard::Buffer(buffer)), "nobody has it yet");
    tags::commit_rename(node).unwrap();
    assert!(world.client(first).is_recovering(), "it must not exit yet");
    world.peer(first).flush();
    assert!(
        !world.node(first).trackers.renaming.has_queued(),
        "proposed at once"
    );
    world.wake(first);
    assert!(world.is_leading(second));
    assert_eq!(world.buffer(buffer).name(), "/tmp/new");
    assert_eq!(world.recovered(), None);
    world.check();
}

#[test]
fn typing_in_a_tag_that_still_has_the_old_name_does_not_rename_again() {
    let (mut world, first, buffer, window) = scene();
    let other = Placement::Active;
    let other = windows::new_window(world.node(first), buffer, other).unwrap();
    retype_name(&mut world, first, window, "/tmp/new");
    let node = world.node(first);
    tags::commit_rename(node).unwrap();
    // The tags are rewritten with the next entries that go out.
    let group = node.new_group();
    let end = tags::text(node, other).unwrap().chars().count() as u64;
    let splice = Splice::new(Span::at(end), "w");
    buffers::replace(node, ViewId::Tag(other), splice, Span::at(end + 1), group).unwrap();
    tags::commit_rename(node).unwrap();
    tags::refresh(node).unwrap();
    world.peer(first).flush();
    world.wake(first);
    assert_eq!(world.buffer(buffer).name(), "/tmp/new");
    assert!(tag(&world, other).starts_with("/tmp/new Del"));
    world.check();
}
