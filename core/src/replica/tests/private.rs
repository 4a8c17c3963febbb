//! Private text in checkpoints, chain hashes and recovery.

use super::recovering::Scene;
use super::*;

const SECRET: &str = "dummy-4711";
const NAME: &str = "/tmp/pass.X/site";

fn scene_with_secret() -> (Scene, BufferId, ViewId) {
    let mut scene = Scene::new();
    let (buffer, view) = scene.world.open(scene.ui, NAME);
    scene.world.type_text(scene.ui, view, SECRET);
    scene.world.run();
    scene.world.keep(usize::MAX);
    scene.world.run();
    (scene, buffer, view)
}

#[test]
fn a_checkpoint_has_neither_the_body_nor_the_tag() {
    let (mut scene, buffer, view) = scene_with_secret();
    scene
        .world
        .type_text(scene.ui, ViewId::Tag(view.window().unwrap()), SECRET);
    scene.world.run();
    assert_eq!(scene.world.text(buffer), SECRET);
    let checkpoint = scene.world.authority.checkpoint();
    assert!(!String::from_utf8_lossy(&checkpoint.state.to_snapshot()).contains(SECRET));
    let kept = crate::journal::Kept {
        checkpoint,
        items: Vec::new(),
    };
    let run = Incarnation(uuid::Uuid::from_u128(99));
    let restarted = Authority::recover(kept, run, Millis::new(0)).unwrap();
    assert_eq!(restarted.node().state().buffer_named(NAME), None);
}

#[test]
fn edits_that_lose_their_buffer_are_recovered_privately() {
    let (mut scene, _, view) = scene_with_secret();
    scene.world.cut(scene.ui, true);
    scene.world.type_text(scene.ui, view, SECRET);
    let second = scene.world.join(AttachmentKind::Ui, Takeover::Steal);
    let peer = scene.world.peer(second);
    peer.node().close_window(view.window().unwrap()).unwrap();
    peer.flush();
    scene.world.run();
    scene.world.rejoin(scene.ui);
    scene.world.keep(usize::MAX);
    scene.world.run();
    let state = scene.world.authority.node().state();
    let recovered = state
        .buffer_named("/tmp/pass.X/+Private+Recovered")
        .unwrap();
    assert!(state.is_private(recovered));
    assert!(scene.world.text(recovered).contains(SECRET));
}

#[test]
fn the_chain_hash_depends_on_a_secret_that_is_not_journaled() {
    let [one, other] = [1, 2].map(|secret| {
        let mut node = Node::authority();
        node.salt.mix(Secret(uuid::Uuid::from_u128(secret)));
        let buffer = node.new_buffer(BufferKind::File, NAME).unwrap();
        node.log().mark(Shard::Buffer(buffer)).unwrap().chain
    });
    assert_ne!(one, other);
}
