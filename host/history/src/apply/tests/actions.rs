//! Random changes to a project. There are few names, so that the changes collide.

use std::io;
use std::ops::RangeInclusive;

use apex_replica::ids::BufferId;
use rand::prelude::*;

use super::world::{Body, FakeBuffer, LARGE, World};
use crate::model::paths::{is_inside, parents};

pub(super) fn after_random(
    start: &World,
    counts: RangeInclusive<usize>,
    rng: &mut StdRng,
) -> World {
    let mut world = start.clone();
    for _ in 0..rng.random_range(counts) {
        while act(&mut world, rng).is_err() {}
    }
    world
}

fn act(world: &mut World, rng: &mut StdRng) -> io::Result<()> {
    let old = &world.nodes.keys().choose(rng).cloned().unwrap_or_default();
    let number = world.tick();
    let word = if rng.random_ratio(1, 10) {
        LARGE
    } else {
        "line"
    };
    let line = format!("{word} {number}\n");

    match rng.random_range(0..14) {
        0..=2 => {
            let text = format!("{line}middle {number}\nend {number}\n");
            let new = new_name(world, rng)?;
            world.create(&new, Body::File(text), 0o644)?;
        }
        3 => {
            let new = new_name(world, rng)?;
            world.create(&new, Body::Link(format!("/outside/{number}")), 0o777)?;
        }
        4..=6 => {
            let new = new_name(world, rng)?;
            world.rename(old, &new)?;
        }
        7 | 8 => world.write(old, line + &world.read(old)?)?,
        9 => world.replace(old, world.read(old)? + &line)?,
        10 => world
            .nodes
            .retain(|name, _| name != old && !is_inside(name, old)),
        11 => {
            let node = world.node(old)?;
            if !matches!(node.body, Body::Link(_)) {
                node.mode ^= 0o044;
            }
        }
        _ => {
            let base = world.read(old)?;
            let opened = FakeBuffer {
                id: BufferId::new(number.into()),
                text: base.clone(),
                base,
            };
            let buffer = world.buffers.entry(old.clone()).or_insert(opened);
            if rng.random() {
                buffer.text += &format!("typed {number}\n");
            }
        }
    }
    Ok(())
}

/// Chooses a name, and creates its directory.
fn new_name(world: &mut World, rng: &mut StdRng) -> io::Result<String> {
    let depth = rng.random_range(1..=3);
    let parts = (0..depth).map(|_| ["a", "b", "c"][rng.random_range(0..3)]);
    let name = Vec::from_iter(parts).join("/");

    world.create_directories(parents(&name).next_back().unwrap_or_default())?;
    Ok(name)
}
