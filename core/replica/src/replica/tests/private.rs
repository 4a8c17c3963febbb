//! Private text in checkpoints, chain hashes and recovery.

use super::recovering::{UI, paused};
use super::*;

const SECRET: &str = "dummy-4711";
const NAME: &str = "/tmp/pass.X/site";

fn with_secret() -> (World, BufferId, ViewId) {
    let (mut world, ..) = paused();
    let (buffer, view) = world.open(UI, NAME);
    world.type_and_run(UI, view, SECRET);
    world.sync();
    (world, buffer, view)
}

#[test]
fn a_checkpoint_has_neither_the_body_nor_the_tag() {
    let (mut world, buffer, view) = with_secret();
    world.type_and_run(UI, ViewId::Tag(view.window().unwrap()), SECRET);
    assert_eq!(world.text(buffer), SECRET);
    let checkpoint = world.authority.checkpoint();
    assert!(!String::from_utf8_lossy(&checkpoint.state.to_snapshot()).contains(SECRET));
    let items = Vec::new();
    let kept = crate::journal::Kept { checkpoint, items };
    let run = incarnation(99);
    let restarted = Authority::recover(kept, run, Millis::new(0)).unwrap();
    assert_eq!(restarted.node().state().buffer_named(NAME), None);
}

#[test]
fn edits_that_lose_their_buffer_are_recovered_privately() {
    let (mut world, _, view) = with_secret();
    world.cut(UI);
    world.type_text(UI, view, SECRET);
    let second = world.steal();
    world.close(second, view);
    world.run();
    world.rejoin(UI);
    world.sync();
    let state = world.state();
    let name = "/tmp/pass.X/+Private+Recovered";
    let recovered = state.buffer_named(name).unwrap();
    assert!(state.is_private(recovered));
    assert!(world.text(recovered).contains(SECRET));
}

#[test]
fn the_chain_hash_depends_on_a_secret_that_is_not_journaled() {
    let [one, other] = [1, 2].map(|secret| {
        let mut node = Node::authority();
        node.salt.mix(Secret(Uuid::from_u128(secret)));
        let buffer = node.new_buffer(BufferKind::File, NAME).unwrap();
        node.log().mark(Shard::Buffer(buffer)).unwrap().chain
    });
    assert_ne!(one, other);
}
