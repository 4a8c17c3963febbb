//! Undo over several buffers: the cases of edwood#383, and who leads what.

use super::*;
use crate::replica::undo::Undone;

/// What the user does in one step of a case.
#[derive(Clone, Copy, Debug)]
enum Do {
    /// One command appends to both texts.
    Both(&'static str),
    /// Appends to the first text alone.
    A(&'static str),
    /// Renames the first text.
    Name(&'static str),
    /// Undo in the first text, and in the second.
    UndoA,
    UndoB,
    /// Redo in the first text, and in the second.
    RedoA,
    RedoB,
}

/// The step, the name of the first text, both texts, and whose names are reported.
type Row = (
    Do,
    &'static str,
    (&'static str, &'static str),
    &'static [&'static str],
);

/// `a` and `b` are edited together (1), then `a` alone (2).
const BRANCHED: [Row; 2] = [
    (Do::Both("1"), "a", ("1", "1"), &[]),
    (Do::A("2"), "a", ("12", "1"), &[]),
];

/// Undo in `b` goes alone, then `a` twice.
const REJOINED: [Row; 4] = [
    (Do::UndoB, "a", ("12", ""), &["a"]),
    (Do::UndoA, "a", ("1", ""), &[]),
    (Do::UndoB, "a", ("1", ""), &[]),
    (Do::UndoA, "a", ("", ""), &[]),
];

#[rustfmt::skip]
fn cases() -> Vec<(&'static str, Vec<Row>)> {
    let rejoined = [&BRANCHED[..], &REJOINED[..]].concat();
    let with = |rows: &[Row], more: &[Row]| [rows, more].concat();
    vec![
        ("from either of both", vec![
            (Do::Both("1"), "a", ("1", "1"), &[]),
            (Do::UndoA, "a", ("", ""), &[]),
            (Do::RedoB, "a", ("1", "1"), &[]),
            (Do::UndoB, "a", ("", ""), &[]),
            (Do::RedoA, "a", ("1", "1"), &[]),
        ]),
        ("branched, undo in a", with(&BRANCHED, &[
            (Do::UndoA, "a", ("1", "1"), &[]),
            (Do::UndoA, "a", ("", ""), &[]),
        ])),
        ("rejoined, redo in a", with(&rejoined, &[
            (Do::RedoA, "a", ("1", "1"), &[]),
            (Do::RedoA, "a", ("12", "1"), &[]),
        ])),
        ("rejoined, redo in b", with(&rejoined, &[
            (Do::RedoB, "a", ("1", "1"), &[]),
            (Do::RedoB, "a", ("1", "1"), &[]),
            (Do::RedoA, "a", ("12", "1"), &[]),
        ])),
        ("redo before it is joined again", with(&BRANCHED, &[
            (Do::UndoB, "a", ("12", ""), &["a"]),
            (Do::RedoB, "a", ("12", "1"), &[]),
        ])),
        ("redo after another edit", vec![
            (Do::Both("1"), "a", ("1", "1"), &[]),
            (Do::UndoA, "a", ("", ""), &[]),
            (Do::A("2"), "a", ("2", ""), &[]),
            (Do::RedoB, "a", ("2", "1"), &["a"]),
        ]),
        ("a rename is one step", vec![
            (Do::Name("c"), "c", ("", ""), &[]),
            (Do::Both("2"), "c", ("2", "2"), &[]),
            (Do::UndoB, "c", ("", ""), &[]),
            (Do::UndoA, "a", ("", ""), &[]),
            (Do::RedoA, "c", ("", ""), &[]),
            (Do::UndoA, "a", ("", ""), &[]),
            (Do::RedoA, "c", ("", ""), &[]),
            (Do::RedoB, "c", ("2", "2"), &[]),
        ]),
    ]
}

#[test]
fn undo_across_buffers_follows_edwood_383_and_names_the_diverged_ones() {
    for (case, rows) in cases() {
        let mut world = World::new();
        let ui = world.ui();
        let (a, view_a) = world.open(ui, "a");
        let (b, view_b) = world.open(ui, "b");
        for (row, (act, name, texts, reported)) in rows.into_iter().enumerate() {
            let node = world.node(ui);
            let group = node.new_group();
            let undone = match act {
                Do::Both(text) => {
                    buffers::type_text(node, view_a, text, group).unwrap();
                    buffers::type_text(node, view_b, text, group).unwrap();
                    Undone::default()
                }
                Do::A(text) => {
                    buffers::select(node, view_a, Span::at(u64::MAX)).unwrap();
                    buffers::type_text(node, view_a, text, group).unwrap();
                    Undone::default()
                }
                Do::Name(name) => {
                    let (name, group) = (name.into(), Some(group));
                    node.append_buffer(a, BufferOp::Name { name, group })
                        .unwrap();
                    Undone::default()
                }
                Do::UndoA => undo::step(node, view_a, Direction::Back).unwrap(),
                Do::UndoB => undo::step(node, view_b, Direction::Back).unwrap(),
                Do::RedoA => undo::step(node, view_a, Direction::Forth).unwrap(),
                Do::RedoB => undo::step(node, view_b, Direction::Forth).unwrap(),
            };
            world.flush(ui);
            let at = format!("{case}, row {row}: {act:?}");
            assert_eq!((&*world.text(a), &*world.text(b)), texts, "{at}");
            let state = world.state();
            assert_eq!(state.buffer(a).unwrap().name(), name, "{at}");
            let diverged: Vec<_> = undone.diverged.iter().map(|d| d.name.as_str()).collect();
            assert_eq!(diverged, reported, "{at}");
            world.check();
        }
    }
}

/// Two UIs: the first leads all but the buffer `b`, and both texts have a step in common.
fn shared() -> (World, [usize; 2], [BufferId; 2], [ViewId; 2]) {
    let mut world = World::new();
    let first = world.ui();
    let (a, view_a) = world.open(first, "a");
    let (b, view_b) = world.open(first, "b");
    let node = world.node(first);
    let group = node.new_group();
    buffers::type_text(node, view_a, "1", group).unwrap();
    buffers::type_text(node, view_b, "1", group).unwrap();
    world.peer(first).flush();
    let second = world.watcher();
    world.request_lease(second, Shard::Buffer(b), false);
    assert!(world.node(second).leads(Shard::Buffer(b)));
    (world, [first, second], [a, b], [view_a, view_b])
}

fn step(world: &mut World, ui: usize, view: ViewId, direction: Direction) -> Undone {
    let peer = world.peer(ui);
    let mut out = Vec::new();
    let undone = peer.client.step(view, direction, &mut out).unwrap();
    peer.to_daemon.extend(out);
    undone
}

#[test]
fn a_buffer_with_another_leader_is_undone_by_a_proposal() {
    let (mut world, [first, _], [a, b], [view, _]) = shared();
    for (direction, text) in [(Direction::Back, ""), (Direction::Forth, "1")] {
        let undone = step(&mut world, first, view, direction);
        assert_eq!(undone.buffers, [a]);
        assert_eq!(undone.elsewhere, [b]);
        world.run();
        assert_eq!((&*world.text(a), &*world.text(b)), (text, text));
        world.assert_accepted(first, undone.proposed[0].0);
        world.check();
    }
}

#[test]
fn a_changed_buffer_with_another_leader_is_refused_by_name() {
    let (mut world, [first, other_ui], [a, b], [view_a, view_b]) = shared();
    // Undo passes over another UI's edit, but not over a tool's.
    world.detach(other_ui);
    let second = world.tool();
    world.allow_leases(second, Some(10_000));
    world.request_lease(second, Shard::Buffer(b), false);
    world.peer(second).is_held = true;
    world.type_text(second, view_b, "2");
    let undone = step(&mut world, first, view_a, Direction::Back);
    assert_eq!(undone.proposed.len(), 1);
    world.run();
    world.wake(second);
    let refusal = world.refusal(first, undone.proposed[0].0);
    assert!(matches!(refusal, Refusal::Diverged { buffer, .. } if buffer == b));
    assert_eq!(world.text(a), "");
    assert!(world.text(b).contains('2') && world.text(b).contains('1'));
    // The edit has arrived by now, so the divergence is reported at once.
    step(&mut world, first, view_a, Direction::Forth);
    let undone = step(&mut world, first, view_a, Direction::Back);
    assert_eq!(undone.diverged[0].name, "b");
    world.run();
    world.check();
}

#[test]
fn undo_is_kept_over_put_get_rename_takeover_and_a_fresh_replica() {
    let (mut world, first, buffer, view) = opened();
    world.type_text(first, view, "one ");
    let node = world.node(first);
    // Put, rename, and the edit of a Get.
    let saved = saved(node.state().buffer(buffer).unwrap());
    let group = Some(node.new_group());
    let name = "/tmp/y".into();
    node.append_buffer(buffer, saved).unwrap();
    node.append_buffer(buffer, BufferOp::Name { name, group })
        .unwrap();
    world.flush(first);
    let base = world.buffer(buffer).version().raw();
    world.propose_as_server(edit(buffer, base, (0, 3), "ONE"));
    world.run();
    assert_eq!(world.text(buffer), "ONE ");
    // Another UI starts from a snapshot and takes over.
    let second = world.take_over();
    assert!(world.is_leading(second));
    // The edits of a UI that has left belong to every other one.
    world.detach(first);
    let known = |world: &World| {
        let buffer = world.buffer(buffer);
        let name = String::from(buffer.name());
        (buffer.text().to_string(), name, buffer.is_modified())
    };
    let rows = [
        ("one ", "/tmp/y", true),
        ("one ", "/tmp/x", false),
        ("", "/tmp/x", true),
    ];
    for (text, name, is_modified) in rows {
        step(&mut world, second, view, Direction::Back);
        world.run();
        assert_eq!(known(&world), (text.into(), name.into(), is_modified));
    }
    for (text, name, is_modified) in [rows[1], rows[0], ("ONE ", "/tmp/y", true)] {
        step(&mut world, second, view, Direction::Forth);
        world.run();
        assert_eq!(known(&world), (text.into(), name.into(), is_modified));
    }
    world.check();
}
