//! Anchors across edits, takeovers and snapshots.

use super::*;
use crate::replica::anchor::{Anchor, Gravity};

fn replace(node: &mut Node, view: ViewId, at: Span, text: &str) {
    let group = node.new_group();
    let splice = Splice::new(at, text);
    buffers::replace(node, view, splice, Span::at(0), group).unwrap();
}

#[test]
fn gravity_decides_about_insertions_at_the_ends_and_undo_reverses_them() {
    for (gravity, expected) in [
        (Gravity::Left, Span::new(2, 5)),
        (Gravity::Right, Span::new(3, 6)),
        (Gravity::Outward, Span::new(2, 6)),
        (Gravity::Inward, Span::new(3, 5)),
    ] {
        let (mut world, ui, _, buffer, view) = with_tool();
        let node = world.node(ui);
        let anchor = Anchor::new(node.revision(buffer), Span::new(2, 4), gravity);
        replace(node, view, Span::at(4), ">");
        replace(node, view, Span::at(2), "<");
        assert_eq!(anchor.exact(node), Some(expected), "{gravity:?}");
        undo::step(node, view, Direction::Back).unwrap();
        undo::step(node, view, Direction::Back).unwrap();
        assert_eq!(anchor.exact(node), Some(Span::new(2, 4)), "{gravity:?}");
    }
}

#[test]
fn an_anchor_older_than_the_history_is_lost_unless_it_is_updated() {
    let (mut world, ui, _, buffer, view) = with_tool();
    let node = world.node(ui);
    let old = Anchor::new(node.revision(buffer), 6, Gravity::Left);
    let mut updated = old.clone();
    let long = "x".repeat(limits::PIECE_LEN_MAX);
    for _ in 0..=limits::RECENT_LEN_MAX / long.len() {
        replace(node, view, Span::at(0), &long);
        replace(node, view, Span::new(0, long.len() as u64), "");
        updated.update(node);
    }
    replace(node, view, Span::new(0, 2), "");
    assert_eq!((old.exact(node), old.get(node)), (None, 4));
    assert_eq!(updated.exact(node), Some(4));
}

#[test]
fn every_position_returns_to_its_character_after_a_takeover() {
    let (mut world, first, _, buffer, view) = with_tool();
    world.freeze(first);
    let node = world.node(first);
    replace(node, view, Span::new(4, 5), "XY");
    replace(node, view, Span::at(2), "123");
    let each: Vec<Span> = (0..10).map(|q| Span::new(q, q + 1)).collect();
    let shown = node.revision(buffer);
    let anchors = [shown, shown.logged()].map(|it| Anchor::new(it, each.clone(), Gravity::Inward));
    let second = world.steal();
    replace(world.node(second), view, Span::at(0), "--");
    world.peer(second).flush();
    world.run();
    world.wake(first);
    assert_eq!(world.text(buffer), "--ab123cdXYf");
    for anchor in anchors {
        let moved = (2..12).map(|q| Span::new(q, q + 1)).collect();
        assert_eq!(anchor.exact(world.node(first)), Some(moved));
    }
}

#[test]
fn unseen_changes_lose_only_the_positions_between_them() {
    let (mut world, first, _, buffer, view) = with_tool();
    let revision = world.node(first).revision(buffer);
    world.freeze(first);
    let second = world.steal();
    let node = world.node(second);
    replace(node, view, Span::at(4), "+");
    replace(node, view, Span::at(2), "+");
    world.peer(second).flush();
    world.run();
    world.peer(first).drop_entries();
    world.receive(first, ClientMessage::Resync);
    world.wake(first);
    let node = &*world.node(first);
    let found = [1, 3, 5].map(|q| Anchor::new(revision, q, Gravity::Left).exact(node));
    assert_eq!(found.to_vec(), vec![Some(1), None, Some(7)]);
}
