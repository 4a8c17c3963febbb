//! Reports failed loads and saves.
//!
//! `apex put` only proposes a save. The buffer's leader requests it and gets the reply, so the
//! command subscribes to [`Topic::FileError`] to receive the error too. Success needs no event: it
//! is the `Saved` entry in the buffer's log.

use apex_replica::ids::BufferId;
use apex_replica::model::buffer::Buffer;
use apex_replica::protocol::ErrorMessage;
use apex_replica::protocol::event::{Event, Topic};

use crate::channels::reply::Reply;
use crate::session::context::Context;

/// Sends an error to a buffer's subscribers, and ends their subscriptions. Call it last: a
/// subscriber exits at once, and its script may then read `+Errors`.
pub(super) fn publish(ctx: &mut Context, id: BufferId, error: &ErrorMessage) {
    let subscribers = ctx
        .subscriptions
        .remove(|topic, _| matches!(topic, Topic::FileError { buffer, .. } if *buffer == id));
    for (_, subscriber) in subscribers {
        send(ctx, &subscriber, error);
    }
}

pub(super) fn send(ctx: &mut Context, subscriber: &Reply, error: &ErrorMessage) {
    ctx.emit(subscriber, Event::FileFailed(error.clone()));
}

/// Shows an error that no client waits for, in the error window of a buffer's directory.
pub(super) fn show(ctx: &mut Context, id: BufferId, error: &ErrorMessage) {
    let state = ctx.state();
    let name = state.buffer(id).map_or("", Buffer::name);
    let directory = state.directory_for(name.trim_end_matches('/')).to_owned();
    ctx.report_error(&directory, &error.message);
}
