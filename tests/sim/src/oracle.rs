//! Who watches a world: what passes on the streams, what is published, what the users did.
//!
//! No oracle calls `apply`, `map`, the log or the authority: texts are plain strings to it, and it
//! keeps its own books of logs and leases.

pub(crate) mod desk;
pub(crate) mod ends;
mod failure;
pub(crate) mod kept;
pub(crate) mod logs;
pub(crate) mod named;
pub(crate) mod placed;
pub(crate) mod sections;
pub(crate) mod told;
pub(crate) mod turns;
pub(crate) mod typed;
pub(crate) mod views;

use self::desk::Desk;
pub use self::failure::Failure;
pub(crate) use self::failure::hold;
use self::kept::Disk;
use self::logs::Logs;
use self::named::Named;
use self::told::Told;
use self::turns::Turns;
use self::typed::Typed;

/// All oracles of a world, and what the first of them found.
#[derive(Debug, Default)]
pub(crate) struct Oracles {
    pub(crate) desk: Desk,
    pub(crate) kept: Disk,
    pub(crate) logs: Logs,
    pub(crate) named: Named,
    pub(crate) told: Told,
    pub(crate) turns: Turns,
    pub(crate) sections: sections::Sections,
    pub(crate) typed: Typed,
    pub(crate) failure: Option<Failure>,
}

impl Oracles {
    /// Keeps what an oracle found, if it is the first.
    pub(crate) fn take(&mut self, found: Result<(), Failure>) {
        if let Err(failure) = found
            && self.failure.is_none()
        {
            self.failure = Some(failure);
        }
    }
}
