//! Recognizes the messages that only confirm the progress of a tool's command.
//!
//! They arrive while the tool works. Letting the parts settle and building a frame for each of them
//! would change nothing, and would delay the tool's result.

use apex_replica::ids::Shard;
use apex_replica::model::entry::{MetaOp, Op};
use apex_replica::protocol::ServerMessage;
use apex_replica::protocol::channel::ToUi;
use apex_replica::replica::client::ClientEvent;

use super::router::Router;
use super::tools::channel::Received;
use super::workspace::Workspace;

/// Returns whether a message has no effect apart from its events.
pub(super) fn has_only_events(message: &ServerMessage) -> bool {
    match message {
        ServerMessage::Entries(records) => records.iter().all(|(shard, _)| *shard == Shard::Meta),
        ServerMessage::Reply { .. } => true,
        _ => false,
    }
}

/// Returns whether an event, which has yet to be routed, changes nothing that the user can see and
/// ends no wait. `received` is the channel's share of it.
pub(super) fn is_inert(
    ws: &Workspace,
    router: &Router,
    event: &ClientEvent,
    received: Option<&Received>,
) -> bool {
    match (event, received) {
        (_, Some(Received::Message(ToUi::Decided(..)))) => {
            let mut calls = router.running.calls.iter();
            !calls.any(|row| row.command.has_steps())
        }
        (ClientEvent::Entries(records), None) => records.iter().all(|record| {
            matches!(&record.entry.op, Op::Meta(MetaOp::Exec(exec))
                if !exec.is_look && exec.asked_by == ws.node().attachment())
        }),
        // Keys go on waiting for the command's last step, but later commands only for this reply.
        (ClientEvent::Reply { request, answer }, None) => {
            let call = router.running.call();
            answer.is_ok()
                && call.is_some_and(|call| call.request == *request)
                && router.running.tasks.len() == 1
                && ws.pending.is_applied()
        }
        _ => false,
    }
}
