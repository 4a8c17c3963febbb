//! Requests to the daemon's history.

use alloc::format;
use alloc::string::String;

use apex_replica::ids::ViewId;
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::Answer;
use apex_replica::protocol::request::{FileRequest, Request};
use apex_replica::protocol::timeline::TimelineRequest;
use apex_replica::protocol::typed::{Payload, Typed};
use apex_replica::protocol::versions::VersionRequest;

use crate::exec::context::{Context, Purpose, ThenWith};
use crate::exec::env::Env;
use crate::exec::error::{Error, Result, Severity};

pub(super) fn ask<T: Payload>(
    cx: &mut Context<'_>,
    Typed { request, codec }: Typed<VersionRequest, T>,
    then: impl ThenWith<T>,
) -> Result {
    send(cx, Request::Versions(request), move |cx, answer| {
        then(cx, codec.decode(&answer)?)
    })
}

/// Asks the timeline of the project that contains a directory.
pub(super) fn ask_timeline<T: Payload>(
    cx: &mut Context<'_>,
    directory: &str,
    Typed { request, codec }: Typed<TimelineRequest, T>,
    then: impl ThenWith<T>,
) -> Result {
    let request = Request::File(FileRequest::Timeline(directory.into(), request));
    send(cx, request, move |cx, answer| {
        then(cx, codec.decode(&answer)?)
    })
}

pub(super) fn send(cx: &mut Context<'_>, request: Request, then: impl ThenWith<Answer>) -> Result {
    cx.ask(Purpose::Query, request, |cx, reply| {
        // Tools and viewers can read `+Errors`, so the error is only a message.
        let answer = reply.answer.map_err(|error| Error {
            severity: Severity::Alert,
            ..error.into()
        })?;
        then(cx, answer)
    })
}

/// Returns the path under which a body's versions are stored.
pub(super) fn path_of(env: &Env<'_>, body: ViewId) -> Result<String> {
    let (_, buffer) = env.buffer(body)?;
    if buffer.kind() != BufferKind::File || buffer.name().is_empty() {
        return Err(Error::alert(
            "only named files have versions; `History since` covers the project",
        ));
    }
    Ok(buffer.name().into())
}

pub(super) fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
