//! What a party had goes when it leaves, and the log says so.

use super::*;
use crate::ids::RequestId;
use crate::limits::{GRACE_TOOL_MS, GRACE_UI_MS};

/// Has a party set a setting.
fn set(world: &mut World, index: usize, key: &str, value: &str) {
    let (key, value) = (key.to_string(), Some(value.to_string()));
    world.peer(index).say(ClientMessage::MetaRequest {
        request: RequestId::new(1),
        op: MetaOp::Setting { key, value },
    });
    world.run();
}

/// Returns the settings as "key=value", in order.
fn settings(world: &World) -> Vec<String> {
    let settings = &world.authority.node().state().meta().settings;
    let lines = settings
        .iter()
        .map(|(key, value)| alloc::format!("{key}={value}"));
    lines.collect()
}

fn command(world: &mut World) -> usize {
    let name = SessionName::Label("main".into());
    let mut hello = ui_hello(name, "apex set".into(), Takeover::Watch);
    hello.kind = AttachmentKind::Tool;
    world.join_as(hello)
}

#[test]
fn what_a_tool_set_goes_with_it_and_what_the_user_set_stays() {
    for is_ended in [false, true] {
        let mut world = World::new();
        let (ui, command) = (world.ui(), command(&mut world));
        let tool = world.join(AttachmentKind::Tool, Takeover::Watch);
        set(&mut world, ui, "a", "of a screen");
        set(&mut world, command, "b", "of a command");
        for key in ["c", "d", "e"] {
            set(&mut world, tool, key, "of a tool");
        }
        // Who sets it last owns it, also to the same value.
        set(&mut world, ui, "d", "of a tool");
        world.disconnect(command);
        if is_ended {
            // The next run of the daemon knows whose they are, and the tool does not come back.
            world.crash(Some(0));
            world.rejoin(ui);
            world.peers.remove(&tool);
        } else {
            world.disconnect(tool);
        }
        assert_eq!(settings(&world).len(), 5, "it may come back");
        world.pass(GRACE_TOOL_MS);
        let left = ["a=of a screen", "b=of a command", "d=of a tool"];
        assert_eq!(settings(&world), left);
        world.pass(GRACE_UI_MS);
        assert_eq!(settings(&world), left);
        world.check();
    }
}

#[test]
fn a_value_that_was_lost_with_the_power_is_not_what_a_tool_takes_back() {
    let mut world = World::new();
    let ui = world.ui();
    let tool = world.join(AttachmentKind::Tool, Takeover::Watch);
    set(&mut world, ui, "a", "of a screen");
    world.is_slow = true;
    set(&mut world, tool, "a", "of a tool");
    // Whose it is comes to the disk first.
    world.keep(1);
    world.crash(Some(0));
    assert_eq!(settings(&world), ["a=of a screen"]);
    world.pass(GRACE_TOOL_MS);
    assert_eq!(settings(&world), ["a=of a screen"]);
}

/// Returns the shards for which somebody waits, as each replica that is awake knows them.
fn waits(world: &World) -> Vec<Vec<Shard>> {
    let clients = world.peers.values().filter(|peer| !peer.is_asleep);
    let nodes = clients.filter_map(|peer| peer.client.node());
    let nodes = nodes.chain([world.authority.node()]);
    let waits = nodes.map(|node| {
        let leases = node.state().meta().leases();
        let waits = leases.filter(|(_, lease)| lease.pending.is_some());
        waits.map(|(shard, _)| shard).collect()
    });
    waits.collect()
}

#[test]
fn nobody_waits_for_a_lease_who_left() {
    for is_told in [true, false] {
        let mut world = World::new();
        let ui = world.ui();
        let (buffer, _) = world.open(ui, "/tmp/x");
        // A tool asks for a text that the user is in.
        let tool = world.join(AttachmentKind::Tool, Takeover::Watch);
        let (now, id) = (world.now, world.peer(tool).node().attachment());
        world.authority.allow_leases(now, id, Some(10_000));
        world.peer(ui).client.reserve_buffer(Some(buffer));
        world.peer(tool).say(ClientMessage::LeaseRequest {
            shards: Vec::from([Shard::Buffer(buffer)]),
            steal: false,
        });
        world.run();
        let all = waits(&world);
        assert!(all.iter().all(|waits| *waits == [Shard::Buffer(buffer)]));
        if is_told {
            world.peer(tool).say(ClientMessage::Detach);
            world.run();
            world.peers.remove(&tool);
        } else {
            // The daemon ends, and with it the deadline.
            world.crash(None);
            world.rejoin(ui);
            world.peers.remove(&tool);
            world.pass(GRACE_TOOL_MS);
        }
        assert!(waits(&world).iter().all(Vec::is_empty));
        world.check();
    }
}

#[test]
fn a_ui_that_leaves_before_it_got_the_session_leaves_it_to_the_one_that_has_it() {
    let mut world = World::new();
    let ui = world.ui();
    world.peer(ui).is_asleep = true;
    let second = world.ui();
    assert!(waits(&world).iter().all(|waits| !waits.is_empty()));
    world.peer(second).say(ClientMessage::Detach);
    world.run();
    world.peers.remove(&second);
    assert!(waits(&world).iter().all(Vec::is_empty));
    world.peer(ui).is_asleep = false;
    world.run();
    let me = world.peer(ui).node().attachment();
    assert_eq!(world.authority.leading_ui(), Some(me));
    // It makes what only a leader makes.
    let (buffer, view) = world.open(ui, "/tmp/x");
    world.type_text(ui, view, "abc");
    world.run();
    assert_eq!(world.text(buffer), "abc");
    world.check();
}
