//! Tools that lease a buffer for a limited time. They can ask, but never take.

use super::*;
use crate::limits::TOOL_LEASE_MS_MAX;

/// How long the tool of these tests may lead, in milliseconds.
const LEASE_MS: u64 = 10_000;

fn ask(world: &mut World, index: usize, buffer: BufferId) {
    world.request_lease(index, Shard::Buffer(buffer), true);
}

fn holder(world: &World, buffer: BufferId) -> AttachmentId {
    world.lease(Shard::Buffer(buffer)).holder
}

/// A tool that may lead.
fn tool(world: &mut World) -> usize {
    let tool = world.tool();
    world.allow_leases(tool, Some(LEASE_MS));
    tool
}

/// A UI has typed "abc", and a tool now leads the buffer.
fn led() -> (World, usize, usize, BufferId, ViewId) {
    let (mut world, ui, buffer, view) = with_text("abc");
    let tool = tool(&mut world);
    ask(&mut world, tool, buffer);
    assert_eq!(holder(&world, buffer), world.id(tool));
    (world, ui, tool, buffer, view)
}

fn is_refused(world: &World, by: AttachmentId) -> bool {
    let log = world.log();
    log.after(Shard::Meta, Seq::default()).any(|record| {
        matches!(&record.entry.op, Op::Meta(MetaOp::LeaseRefuse { by: of, .. }) if *of == by)
    })
}

#[test]
fn a_tool_without_permission_cannot_lead() {
    let (mut world, ui, buffer, _) = opened();
    let tool = world.join_as(tool_hello("test", Takeover::Steal));
    world.peer(tool).queue(Client::take_over(true));
    ask(&mut world, tool, buffer);
    assert_eq!(holder(&world, buffer), world.id(ui));
    assert!(!world.is_leading(tool));
    // Only an error that names no shard is reported to the owner.
    let is_denied = |it: &ClientEvent| is_error(it, ErrorCode::Denied);
    assert_eq!(world.count_events(tool, is_denied), 1);
}

#[test]
fn a_tool_leads_a_released_buffer_until_the_user_takes_it_back() {
    let (mut world, ui, tool, buffer, view) = led();
    world.type_and_run(tool, view, "output ");
    assert_eq!(world.text(buffer).len(), 10);
    world.check();
    assert!(world.is_leading(ui), "the session is the user's");
    // The user's first key press there sends this.
    ask(&mut world, ui, buffer);
    assert_eq!(holder(&world, buffer), world.id(ui));
    world.type_and_run(ui, view, "!");
    assert_eq!(world.text(buffer).len(), 11);
    world.check();
}

#[test]
fn an_unresponsive_tool_delays_the_user_only_until_the_deadline() {
    let (mut world, ui, tool, buffer, view) = led();
    world.peer(tool).is_held = true;
    world.type_text(tool, view, "late");
    world.peer(tool).is_asleep = true;
    ask(&mut world, ui, buffer);
    world.pass(TRANSFER_MS);
    assert_eq!(holder(&world, buffer), world.id(ui));
    world.type_and_run(ui, view, "!");
    world.wake(tool);
    assert!(world.text(buffer).contains("late"), "the tool's tail");
    world.check();
}

#[test]
fn a_tools_request_fails_at_the_deadline_and_never_displaces_a_ui() {
    let (mut world, ui, buffer, view) = opened();
    let tool = tool(&mut world);
    let (user, me) = (world.id(ui), world.id(tool));
    world.peer(ui).client.reserve_buffer(Some(buffer));
    ask(&mut world, tool, buffer);
    world.type_and_run(ui, view, "typed meanwhile");
    world.pass(TRANSFER_MS - 1);
    assert!(!is_refused(&world, me));
    world.pass(1);
    assert!(is_refused(&world, me));
    let lease = world.lease(Shard::Buffer(buffer));
    assert_eq!((lease.holder, lease.pending), (user, None));
    world.pass(limits::MARK_QUIET_MS);
    assert_eq!(world.authority.next_deadline(), None);
    world.check();
    // Nor is it taken from a disconnected UI, which is still attached.
    world.disconnect(ui);
    ask(&mut world, tool, buffer);
    world.pass(TRANSFER_MS);
    assert_eq!(holder(&world, buffer), user);
    world.check();
}

#[test]
fn proposals_reach_the_leader_while_a_tool_waits_for_its_answer() {
    let (mut world, ui, buffer, _) = opened();
    let tool = tool(&mut world);
    world.peer(ui).client.reserve_buffer(Some(buffer));
    ask(&mut world, tool, buffer);
    world.propose(tool, [edit(buffer, 0, (0, 0), "proposed")]);
    world.check_text(buffer, "proposed");
}

#[test]
fn a_takeover_has_priority_over_a_waiting_tool() {
    let (mut world, ui, buffer, _) = opened();
    let tool = tool(&mut world);
    world.peer(ui).is_asleep = true;
    ask(&mut world, tool, buffer);
    let second = world.take_over();
    let (other, me) = (world.id(second), world.id(tool));
    assert!(is_refused(&world, me));
    ask(&mut world, tool, buffer);
    world.pass(TRANSFER_MS);
    assert_eq!(holder(&world, buffer), other);
    world.wake(ui);
    world.check();
}

#[test]
fn a_tools_lease_returns_to_the_ui_on_expiry_departure_or_revocation() {
    for end in 0..4 {
        let (mut world, ui, tool, buffer, _) = led();
        let (user, me) = (world.id(ui), world.id(tool));
        match end {
            0 => {
                world.pass(LEASE_MS / 2);
                ask(&mut world, tool, buffer);
                world.pass(LEASE_MS - 1);
                assert_eq!(holder(&world, buffer), me, "renewed");
                world.pass(1);
            }
            1 => world.detach(tool),
            2 => {
                world.disconnect(tool);
                assert_eq!(holder(&world, buffer), me, "it may come back");
                world.pass(GRACE_TOOL_MS);
            }
            _ => {
                world.allow_leases(tool, None);
                world.pass(0);
            }
        }
        assert_eq!(holder(&world, buffer), user, "{end}");
        world.check();
    }
}

#[test]
fn a_takeover_leaves_a_tool_its_lease() {
    let (mut world, _, tool, buffer, view) = led();
    let second = world.steal();
    assert!(world.is_leading(second));
    assert_eq!(holder(&world, buffer), world.id(tool));
    world.type_and_run(tool, view, "on and on");
    world.pass(LEASE_MS);
    assert_eq!(holder(&world, buffer), world.id(second));
    world.check();
}

#[test]
fn a_tool_gets_the_daemons_buffers_at_once_but_no_tags_and_for_a_limited_time() {
    let mut world = World::new();
    let tool = tool(&mut world);
    let me = world.id(tool);
    let state = world.state();
    let window = state.layout().unwrap().windows().next().unwrap();
    let tag = state.window(window).unwrap().tag;
    let body = state.buffer_of(ViewId::Body(window)).unwrap();
    ask(&mut world, tool, tag);
    world.send(tool, Client::take_over(true));
    assert_eq!(holder(&world, tag), SERVER);
    assert!(!world.is_leading(tool));
    let expiry = world.now.after(TOOL_LEASE_MS_MAX);
    world.allow_leases(tool, Some(u64::MAX));
    ask(&mut world, tool, body);
    assert_eq!(holder(&world, body), me);
    world.pass(limits::MARK_QUIET_MS);
    assert_eq!(world.authority.next_deadline(), Some(expiry));
    world.pass(TOOL_LEASE_MS_MAX);
    assert_eq!(holder(&world, body), SERVER);
    world.check();
}
