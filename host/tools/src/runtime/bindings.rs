//! The Rust bindings of `wit/`, its error codes, and conversions from and to the model's types.

#[expect(unreachable_pub, reason = "the generated bindings export it again")]
pub mod resources;

use std::sync::Arc;

use apex_replica::ids::{AttachmentId, SERVER, Seq, Shard};
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;
use wasmtime::component::{ComponentType, Lower};

mod generated {
    wasmtime::component::bindgen!({
        path: "../../wit",
        world: "full-tool",
        // Generated code would copy a block instead of naming its place.
        with: { "apex:tool/resources": crate::runtime::bindings::resources },
        // Imports never wait. Slow work starts after the call has returned.
        exports: { default: async },
    });
}

pub(super) use generated::FullTool;
pub(super) use generated::apex::tool as wit;
pub(super) use generated::exports::apex::tool as exports;
pub(super) use wit::types::{Error, Event};

use crate::permissions::live::Denial;

/// The result of an import.
pub(super) type Result<T = ()> = std::result::Result<T, Error>;

/// The error codes that `wit/types.wit` documents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Code {
    NotGranted = 1,
    PendingGrant = 2,
    NotFound = 3,
    OutOfRange = 4,
    Stale = 5,
    Limit = 6,
    Unsupported = 7,
    Conflict = 8,
    Split = 9,
    Refused = 10,
    Failed = 11,
    Retry = 12,
}

impl Code {
    pub(super) fn error(self, message: impl Into<String>) -> Error {
        Error {
            code: self as u32,
            message: message.into(),
            retry: matches!(self, Self::Retry | Self::PendingGrant),
        }
    }
}

impl Error {
    pub(super) const fn is(&self, code: Code) -> bool {
        self.code == code as u32
    }

    /// Tells the tool that the same call may succeed later.
    pub(super) const fn retryable(mut self) -> Self {
        self.retry = true;
        self
    }
}

impl From<Denial> for Error {
    fn from(denial: Denial) -> Self {
        match denial.is_pending {
            true => Code::PendingGrant.error(denial.why),
            false => Code::NotGranted.error(denial.why),
        }
    }
}

/// Returns the error for an id that does not exist, such as "no buffer 7".
pub(super) fn missing(kind: &str, id: u64) -> Error {
    Code::NotFound.error(format!("no {kind} {id}"))
}

pub(super) fn check_limit(count: usize, most: usize, what: &str) -> Result {
    if count > most {
        return Err(Code::Limit.error(format!("the limit is {most} {what}")));
    }
    Ok(())
}

/// Checks a time in milliseconds.
pub(super) fn duration(ms: u32, most: u32) -> Result<u64> {
    if !(1..=most).contains(&ms) {
        return Err(Code::Limit.error(format!("the time must be 1 to {most} ms")));
    }
    Ok(ms.into())
}

/// The interface's `entry`. Unlike in the generated type, entries can share a shard's name.
#[derive(Clone, Debug, ComponentType, Lower)]
#[component(record)]
pub(super) struct Entry {
    pub(super) shard: Arc<str>,
    pub(super) seq: u64,
    pub(super) author: u64,
    pub(super) event: Event,
}

impl Entry {
    pub(super) fn new(shard: Arc<str>, seq: Seq, author: AttachmentId, event: Event) -> Arc<Self> {
        Arc::new(Self {
            shard,
            seq: seq.raw(),
            author: author.raw(),
            event,
        })
    }

    /// Returns an entry for an event that is not in any log.
    pub(super) fn unlogged(shard: Shard, event: Event) -> Arc<Self> {
        Self::new(shard.to_string().into(), Seq::default(), SERVER, event)
    }
}

impl From<Span> for wit::types::Span {
    fn from(Span { q0, q1 }: Span) -> Self {
        Self { q0, q1 }
    }
}

impl From<wit::types::Span> for Span {
    fn from(at: wit::types::Span) -> Self {
        Self::new(at.q0, at.q1)
    }
}

impl From<wit::types::Splice> for Splice {
    fn from(splice: wit::types::Splice) -> Self {
        Self::new(splice.at.into(), splice.text)
    }
}

/// Returns the directory of a buffer's name as tools see it: without a final slash, or `/`.
pub(super) fn directory(name: &str) -> &str {
    match apex_commands::exec::path::directory_of(name).trim_end_matches('/') {
        "" => "/",
        directory => directory,
    }
}
