//! The daemon keeps what clients may still ask for, and no more in an old session than in a new.

use super::*;
use crate::model::panel::{Dock, Side};
use crate::model::records::DOCK;

/// The bytes of entries that one shard may keep in these tests.
const SHARD_LEN_MAX: usize = 4000;
const TEXT_LEN: usize = 100;

/// Replaces the text of a buffer that the daemon leads, as a tool's output would.
fn rewrite(world: &mut World, buffer: BufferId) {
    let all = Span::new(0, world.buffer(buffer).text().len());
    let edit = Op::Buffer(edit_op(all, &"x".repeat(TEXT_LEN), None));
    let node = world.authority.node_mut();
    node.append(Shard::Buffer(buffer), edit).unwrap();
    world.settle();
}

fn retained_len(world: &World) -> usize {
    let log = world.log();
    let shards = log.shards().filter(|shard| *shard != Shard::Meta);
    let records = shards.flat_map(|shard| log.after(shard, Seq::default()));
    records.map(|record| record.bytes.len()).sum()
}

#[test]
fn many_busy_buffers_retain_no_more_than_two_would() {
    let mut world = World::new();
    world.authority.set_retention(usize::MAX, SHARD_LEN_MAX);
    let buffers = Vec::from_iter((0..8).map(|number| world.new_file(&format!("/tmp/{number}"))));
    let watcher = world.watcher();

    for _ in 0..30 {
        // It resumes even if a generation ends while it is away.
        world.cut(watcher);
        for buffer in &buffers {
            rewrite(&mut world, *buffer);
        }
        world.rejoin(watcher);
        assert!(retained_len(&world) <= 2 * SHARD_LEN_MAX);
    }
    assert_eq!(world.snapshot_count(watcher), 1);
    assert_eq!(world.log().floor(Shard::Meta), Some(Seq::new(1)));

    world.cut(watcher);
    for _ in 0..10 {
        for buffer in &buffers {
            rewrite(&mut world, *buffer);
        }
    }
    world.rejoin(watcher);
    assert_eq!(world.snapshot_count(watcher), 2);
    world.check();
}

#[test]
fn the_old_changes_of_a_panel_expire_and_those_of_a_file_stay() {
    let mut world = World::new();
    world.authority.set_retention(usize::MAX, SHARD_LEN_MAX);
    let file = world.new_file("/tmp/file");
    let node = world.authority.node_mut();
    let (panel, _) = windows::scratch_window(node, "/tmp/+Rows", Placement::LastColumn).unwrap();
    let dock = DOCK.set(Dock::new("tool", Side::Left));
    node.append_buffer(panel, dock.into()).unwrap();

    for _ in 0..100 {
        let previous = world.buffer(panel).version();
        rewrite(&mut world, file);
        rewrite(&mut world, panel);
        let node = world.authority.node();
        assert!(node.changes_since(panel, previous).is_some());
    }

    let node = world.authority.node();
    assert!(node.changes_since(file, Version::default()).is_some());
    assert!(node.changes_since(panel, Version::default()).is_none());
    world.check();
}
