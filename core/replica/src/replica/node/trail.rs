//! The text that a buffer shows while its log lacks steps of its draft, and the path that positions
//! take into that text and out of it.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use triomphe::Arc;

use super::bridge::Move;
use super::revision::Revision;
use crate::ids::{Seq, Version};
use crate::model::buffer::Buffer;
use crate::replica::draft::patch::Patch;

/// The first version of a projection. A log would take centuries to reach it.
pub(super) const VERSION_MIN: Version = Version::new(1 << 62);
const MOVE_COUNT_MAX: usize = 4096;

/// The history of the text that a buffer has shown since its first projection.
#[derive(Clone, Debug)]
pub(in crate::replica) struct Trail {
    /// The logged text under the projection, or where the moves end if there is none.
    pub(in crate::replica) base: Revision,
    /// The version before the first move.
    floor: Version,
    moves: VecDeque<Move>,
    pub(super) entrance: Option<Entrance>,
    pub(in crate::replica) projection: Option<Projection>,
}

/// Leads into the trail from a log whose end a snapshot has removed.
#[derive(Clone, Debug)]
pub(super) struct Entrance {
    pub(super) from: Revision,
    pub(super) moves: Vec<Move>,
    pub(super) to: Version,
}

/// The unlogged steps of a draft, placed in a logged text.
#[derive(Clone, Debug)]
pub(in crate::replica) struct Projection {
    pub(in crate::replica) patch: Patch,
    /// A copy of the buffer with the patch applied.
    pub(in crate::replica) shown: Arc<Buffer>,
    /// The last entry that `shown` reflects, or `None` after a disconnection or a snapshot.
    pub(in crate::replica) seq: Option<Seq>,
}

impl Trail {
    pub(in crate::replica) const fn new(base: Revision) -> Self {
        Self {
            base,
            floor: VERSION_MIN,
            moves: VecDeque::new(),
            entrance: None,
            projection: None,
        }
    }

    pub(in crate::replica) fn version(&self) -> Version {
        Version::new(self.floor.raw() + self.moves.len() as u64)
    }

    pub(in crate::replica) fn extend(&mut self, moves: impl IntoIterator<Item = Move>) {
        for step in moves {
            if self.moves.len() == MOVE_COUNT_MAX {
                self.moves.pop_front();
                self.floor = self.floor.next();
            }
            self.moves.push_back(step);
        }
    }

    /// Notes unknown moves, which no position can follow.
    pub(in crate::replica) fn interrupt(&mut self) {
        self.floor = self.version().next();
        self.moves.clear();
    }

    pub(super) fn moves_since(&self, version: Version) -> Option<Vec<Move>> {
        let passed = usize::try_from(version.raw().checked_sub(self.floor.raw())?).ok()?;
        (passed <= self.moves.len()).then(|| self.moves.range(passed..).cloned().collect())
    }

    /// Explains the same shown text by a patch of another base, because the old one is gone.
    pub(in crate::replica) fn transplant(&mut self, base: Revision, patch: Patch) {
        let to = self.version();
        if let Some(projection) = &mut self.projection {
            self.entrance = Some(Entrance {
                from: core::mem::replace(&mut self.base, base),
                moves: projection.applications().collect(),
                to,
            });
            projection.patch = patch;
        }
    }
}

impl Projection {
    /// Returns the moves from the logged text to the shown one.
    pub(super) fn applications(&self) -> impl Iterator<Item = Move> {
        self.patch.strokes.iter().map(|stroke| Move::Apply {
            splices: stroke.splices.clone().into(),
            is_own: true,
        })
    }

    /// Returns the moves from the shown text back to the logged one.
    pub(in crate::replica) fn retractions(&self) -> impl Iterator<Item = Move> {
        self.patch.strokes.iter().rev().map(|stroke| Move::Retract {
            splices: stroke.splices.clone().into(),
            is_own: true,
        })
    }
}
