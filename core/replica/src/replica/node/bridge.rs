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

/// Removes each pair of neighbouring moves in which one applies an edit and the other retracts it.
pub(in crate::replica) fn without_detours(moves: Vec<Move>) -> Vec<Move> {
    let mut direct: Vec<Move> = Vec::with_capacity(moves.len());
    for step in moves {
        if direct
            .pop_if(|last| last.retracts(&step) || step.retracts(last))
            .is_none()
        {
            direct.push(step);
        }
    }
    direct
}

impl Move {
    fn retracts(&self, other: &Self) -> bool {
        let (
            Self::Retract { splices, is_own },
            Self::Apply {
                splices: applied,
                is_own: was_own,
            },
        ) = (self, other)
        else {
            return false;
        };
        (splices, is_own) == (applied, was_own)
    }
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
