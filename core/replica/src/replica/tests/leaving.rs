//! An attachment's settings and lease requests are removed when it detaches.

use super::*;
use crate::model::records::SHARING_UI;

fn set(world: &mut World, index: usize, key: &str, value: &str) {
    let (key, value) = (key.to_string(), Some(value.to_string()));
    world.request_meta(index, MetaOp::Setting { key, value });
}

/// Returns the settings as "key=value", in order.
fn settings(world: &World) -> Vec<String> {
    let settings = &world.state().meta().settings;
    let own = settings
        .iter()
        .filter(|(key, _)| SHARING_UI.parameter(key).is_none());
    let lines = own.map(|(key, value)| format!("{key}={value}"));
    lines.collect()
}

#[test]
fn a_tools_settings_leave_with_it_and_the_users_stay() {
    for is_restarted in [false, true] {
        let mut world = World::new();
        let ui = world.ui();
        let command = world.join_as(tool_hello("apex set", Takeover::Watch));
        let tool = world.tool();
        set(&mut world, ui, "a", "ui");
        set(&mut world, command, "b", "script");
        for key in ["c", "d", "e"] {
            set(&mut world, tool, key, "tool");
        }
        // The last to set it owns it, even with the same value.
        set(&mut world, ui, "d", "tool");
        world.disconnect(command);
        if is_restarted {
            // The restarted daemon knows their owners. The tool does not resume.
            world.crash(Some(0));
            world.rejoin(ui);
            world.peers.remove(&tool);
        } else {
            world.disconnect(tool);
        }
        assert_eq!(settings(&world).len(), 5, "it may come back");
        world.pass(GRACE_TOOL_MS);
        let left = ["a=ui", "b=script", "d=tool"];
        assert_eq!(settings(&world), left);
        world.pass(GRACE_UI_MS);
        assert_eq!(settings(&world), left);
        world.check();
    }
}

#[test]
fn a_tool_does_not_remove_a_setting_whose_value_a_power_failure_has_reverted() {
    let mut world = World::new();
    let ui = world.ui();
    let tool = world.tool();
    set(&mut world, ui, "a", "ui");
    world.is_disk_paused = true;
    set(&mut world, tool, "a", "tool");
    // The owner is journaled before the value.
    world.sync_items(1);
    world.crash(Some(0));
    assert_eq!(settings(&world), ["a=ui"]);
    world.pass(GRACE_TOOL_MS);
    assert_eq!(settings(&world), ["a=ui"]);
}

/// Returns the shards with a pending request, according to each replica that is awake.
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
fn a_lease_request_leaves_with_its_requester() {
    for is_detached in [true, false] {
        let (mut world, ui, buffer, _) = opened();
        // A tool asks for the buffer that the user is in.
        let tool = world.tool();
        world.allow_leases(tool, Some(10_000));
        world.peer(ui).client.reserve_buffer(Some(buffer));
        world.request_lease(tool, Shard::Buffer(buffer), false);
        let all = waits(&world);
        assert!(all.iter().all(|waits| *waits == [Shard::Buffer(buffer)]));
        if is_detached {
            world.detach(tool);
        } else {
            // The restart loses the deadline.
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
fn the_leader_continues_if_a_ui_leaves_during_its_takeover() {
    let mut world = World::new();
    let ui = world.ui();
    world.peer(ui).is_asleep = true;
    let second = world.ui();
    assert!(waits(&world).iter().all(|waits| !waits.is_empty()));
    world.detach(second);
    assert!(waits(&world).iter().all(Vec::is_empty));
    world.wake(ui);
    let me = world.id(ui);
    assert_eq!(world.authority.leading_ui(), Some(me));
    // Only the leader can open a window.
    let (buffer, view) = world.open(ui, "/tmp/x");
    world.type_and_run(ui, view, "abc");
    world.check_text(buffer, "abc");
}
