//! Routes keys from a UI to the client that runs a window's program. They are never logged.

use apex_replica::bytes::Bytes;
use apex_replica::ids::WindowId;
use apex_replica::protocol::event::{Event, Topic, TypedTopic};
use apex_replica::protocol::request::TypedTerminalRequest;
use apex_replica::protocol::{ErrorCode, ErrorMessage};

use super::access::{is_ui, may_type};
use crate::channels::reply::{Reply, Response};
use crate::session::context::Context;

/// Makes a client the only receiver of a window's keys, and answers it.
pub(in crate::session) fn subscribe(ctx: &mut Context, reply: &Reply, window: WindowId) {
    let state = ctx.authority.node().state();
    ctx.subscriptions
        .remove(|topic, _| matches!(topic, Topic::WindowInput(id) if state.window(*id).is_none()));
    let topic = Topic::WindowInput(window);
    let answer = if state.window(window).is_none() || ctx.subscriptions.to(topic).next().is_some() {
        let message = format!("window {window} is closed or already has a program");
        Err(ErrorMessage::new(ErrorCode::Denied, message))
    } else {
        ctx.subscriptions.add(topic, reply.clone());
        TypedTopic::window_input().encode(&None)
    };
    ctx.answer(reply, answer);
}

pub(super) fn forward(
    ctx: &mut Context,
    sender: &Reply,
    window: WindowId,
    keys: Bytes,
) -> Response {
    if !is_ui(ctx, sender.attachment) || !may_type(ctx, sender.attachment) {
        let message = "input not sent: another UI leads the session; press F2 to take over";
        return Err(ErrorMessage::new(ErrorCode::NotLeader, message));
    }
    let subscriber = ctx.subscriptions.to(Topic::WindowInput(window)).next();
    let Some(subscriber) = subscriber.cloned() else {
        let message = "input not sent: the program has exited";
        return Err(ErrorMessage::new(ErrorCode::NotFound, message));
    };
    ctx.emit(&subscriber, Event::WindowInput(keys));
    TypedTerminalRequest::window_input().encode(&())
}
