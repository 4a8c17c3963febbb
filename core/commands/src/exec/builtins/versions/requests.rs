//! Requests to the daemon's history.

use alloc::format;
use alloc::string::String;

use apex_replica::ids::ViewId;
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::features::Feature;
use apex_replica::protocol::v2::Answer;
use apex_replica::protocol::v2::extension::timeline::TimelineRequest;
use apex_replica::protocol::v2::extension::versions::VersionRequest;
use apex_replica::protocol::v2::extension::{self, Request, payload};
use serde::de::DeserializeOwned;

use crate::exec::context::{Context, Purpose, ThenWith};
use crate::exec::env::Env;
use crate::exec::error::{Error, Result, Severity};

/// Continues with the payload of the answer.
pub(super) fn ask<T: DeserializeOwned>(
    cx: &mut Context<'_>,
    request: VersionRequest,
    then: impl ThenWith<T>,
) -> Result {
    send(cx, request, |cx, answer| {
        then(cx, payload::decode(&answer)?)
    })
}

pub(super) fn send(
    cx: &mut Context<'_>,
    request: VersionRequest,
    then: impl ThenWith<Answer>,
) -> Result {
    send_any(cx, Request::Versions(request), then)
}

/// Asks the timeline of the project that contains a directory.
pub(super) fn ask_timeline<T: DeserializeOwned>(
    cx: &mut Context<'_>,
    directory: &str,
    request: TimelineRequest,
    then: impl ThenWith<T>,
) -> Result {
    send_any(
        cx,
        Request::Timeline(directory.into(), request),
        |cx, answer| then(cx, payload::decode(&answer)?),
    )
}

pub(super) fn has_timeline(env: &Env<'_>) -> bool {
    env.node().daemon_features().has(Feature::Timeline)
}

pub(super) fn send_any(
    cx: &mut Context<'_>,
    request: Request,
    then: impl ThenWith<Answer>,
) -> Result {
    if !cx.env.has_extensions || !cx.env.node().daemon_features().has(request.feature()) {
        return Err(extension::unsupported().into());
    }
    cx.ask_extension(Purpose::Query, request, |cx, reply| {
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
