//! Several buffers are changed atomically, in one undo step.

use super::*;
use crate::replica::rewriting;
use crate::replica::rewriting::Rewrite;

/// A UI that leads two texts with a window each.
fn two_texts() -> (World, usize, [(BufferId, ViewId); 2]) {
    let mut world = World::new();
    let ui = world.ui();
    world.run();
    let node = world.node(ui);
    let texts = ["one", "two"].map(|text| {
        let buffer = node.new_buffer(BufferKind::File, text).unwrap();
        let window = windows::new_window(node, buffer, Placement::Active).unwrap();
        let view = ViewId::Body(window);
        let group = node.new_group();
        buffers::type_text(node, view, text, group).unwrap();
        (buffer, view)
    });
    world.run();
    (world, ui, texts)
}

fn part(node: &Node, buffer: BufferId, splices: Vec<Splice>) -> Rewrite {
    let base = node.state().buffer(buffer).unwrap().version();
    Rewrite {
        buffer,
        base,
        splices,
        dot: None,
    }
}

#[test]
fn buffers_change_together_and_one_undo_reverts_them() {
    let (mut world, ui, [(a, view), (b, _)]) = two_texts();
    let node = world.node(ui);
    let mut first = part(node, a, vec![Splice::new(Span::new(0, 1), "O")]);
    let at = Span::new(0, 3);
    first.dot = Some(Dot { view, at });
    let second = part(node, b, vec![Splice::new(Span::at(3), "!")]);
    let group = node.new_group();
    rewriting::rewrite(node, vec![first, second], group).unwrap();
    assert_eq!(node.view(view).unwrap().dot, at);
    assert_eq!([text(node, a), text(node, b)], ["One", "two!"]);
    undo::step(node, view, Direction::Back).unwrap();
    assert_eq!([text(node, a), text(node, b)], ["one", "two"]);
    world.flush(ui);
    world.check();
}

#[test]
fn a_conflict_in_one_buffer_leaves_all_unchanged() {
    let (mut world, ui, [(a, view), (b, _)]) = two_texts();
    let node = world.node(ui);
    let first = part(node, a, vec![Splice::new(Span::new(0, 3), "ONE")]);
    let second = part(node, b, vec![Splice::new(Span::at(0), "x")]);
    let group = node.new_group();
    buffers::replace(
        node,
        view,
        Splice::new(Span::at(1), "-"),
        Span::at(2),
        group,
    )
    .unwrap();
    let group = node.new_group();
    let refused = rewriting::rewrite(node, vec![first, second.clone()], group).unwrap_err();
    assert!(matches!(refused, Refusal::Conflict { buffer, .. } if buffer == a));
    assert_eq!([text(node, a), text(node, b)], ["o-ne", "two"]);
    // Typing elsewhere in the buffer does not conflict.
    let mut third = second;
    third.buffer = a;
    third.dot = Some(Dot {
        view,
        at: Span::at(0),
    });
    third.base = node.state().buffer(a).unwrap().version();
    buffers::replace(
        node,
        view,
        Splice::new(Span::at(4), "."),
        Span::at(5),
        group,
    )
    .unwrap();
    let group = node.new_group();
    rewriting::rewrite(node, vec![third], group).unwrap();
    assert_eq!(text(node, a), "xo-ne.");
    assert_eq!(node.view(view).unwrap().dot, Span::at(6));
    world.flush(ui);
    world.check();
}

#[test]
fn a_change_of_any_length_goes_in_entries_that_fit_and_is_one_step() {
    let (mut world, ui, [(a, view), _]) = two_texts();
    let long = "0123456\n".repeat(limits::APPEND_LEN_MAX / 4);
    let node = world.node(ui);
    let change = part(node, a, vec![Splice::new(Span::at(1), long.as_str())]);
    let group = node.new_group();
    rewriting::rewrite(node, vec![change], group).unwrap();
    world.flush(ui);
    assert_eq!(text(world.node(ui), a), format!("o{long}ne"));
    let node = world.node(ui);
    undo::step(node, view, Direction::Back).unwrap();
    assert_eq!(text(node, a), "one");
    world.flush(ui);
    world.check();
}
