//! The path that positions take from a replaced node to the snapshot that replaced it.

use alloc::vec::Vec;

use super::splices::Recent;
use crate::ids::Version;
use crate::text::Span;
use crate::text::edit::Splices;

/// One step in the history of a buffer, as this replica has experienced it.
#[derive(Clone, Debug)]
pub(in crate::replica) enum Move {
    /// An edit was applied.
    Apply { splices: Splices, is_own: bool },
    /// A snapshot lacks an edit that had been applied. It may be applied again later.
    Retract { splices: Splices, is_own: bool },
    /// Changes that this replica never saw have turned the text `at` into `count` code points.
    Gap { at: Span, count: u64 },
}

/// Leads from a buffer in the previous node to the same buffer in the current one.
#[derive(Clone, Debug)]
pub(super) struct Bridge {
    /// The previous node's changes.
    pub(super) recent: Recent,
    /// From the last of those changes to `version`.
    pub(super) moves: Vec<Move>,
    /// A version in the current node.
    pub(super) version: Version,
}
