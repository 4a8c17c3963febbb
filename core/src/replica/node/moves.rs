//! The moves between an earlier revision of a buffer and the current one, which anchors follow.

use alloc::collections::BTreeMap;
use alloc::vec;
use alloc::vec::Vec;

use super::bridge::{Bridge, Move};
pub use super::revision::Revision;
use super::splices::{Applied, Recent};
use super::{Node, gaps};
use crate::ids::{BufferId, Version};
use crate::model::buffer::Buffer;
use crate::text::edit::Splice;

/// Typing that a snapshot lacks, and that will be proposed again.
#[derive(Clone, Copy, Debug)]
pub(in crate::replica) struct Overtaken<'a> {
    pub(in crate::replica) base: Version,
    pub(in crate::replica) typed: &'a [Splice],
    /// Removes the other changes that were applied since `base`.
    pub(in crate::replica) without_others: &'a [Splice],
}

impl Node {
    /// Returns the state of a buffer as it is [shown](Self::shown), for anchoring positions in it.
    #[must_use]
    pub fn revision(&self, buffer: BufferId) -> Revision {
        let version = self.shown(buffer).map(Buffer::version);
        Revision {
            buffer,
            generation: self.generation,
            version: version.unwrap_or_default(),
            is_logged: false,
        }
    }

    pub(super) fn revision_of_log(&self, buffer: BufferId) -> Revision {
        let revision = self.revision(buffer).logged();
        revision.with_version(self.version_of(buffer))
    }

    /// Returns the revision that positions in `from` lead to now, and its buffer.
    pub(in crate::replica) fn latest(&self, from: Revision) -> (Revision, Option<&Buffer>) {
        let id = from.buffer;
        match from.is_logged {
            true => (self.revision_of_log(id), self.state.buffer(id)),
            false => (self.revision(id), self.shown(id)),
        }
    }

    /// Returns the moves of the logged text since a revision, or `None` if some are unknown.
    pub(super) fn logged_moves_since(&self, from: Revision) -> Option<Vec<Move>> {
        let (mut moves, mut version) = (Vec::new(), from.version);
        if from.generation != self.generation {
            let bridge = self.bridges.get(&from.buffer);
            let bridge = bridge.filter(|_| from.generation + 1 == self.generation)?;
            moves.extend(bridge.recent.since(version)?.map(Applied::to_move));
            moves.extend_from_slice(&bridge.moves);
            version = bridge.version;
        }
        if self.state.buffer(from.buffer)?.version() != version {
            let changes = self.recent.get(&from.buffer)?.since(version)?;
            moves.extend(changes.map(Applied::to_move));
        }
        Some(moves)
    }

    /// Lets positions in `old`, which this node replaces, continue here. `forks` has the last
    /// shared version of each buffer whose history differs, or the first one if that is unknown.
    pub(in crate::replica) fn bridge_from<'a>(
        &mut self,
        old: &mut Self,
        forks: &BTreeMap<BufferId, Version>,
        has_restarted: bool,
        overtaken: impl Fn(BufferId) -> Option<Overtaken<'a>>,
    ) {
        self.generation = old.generation + 1;
        self.trails = core::mem::take(&mut old.trails);
        for (id, before) in old.state.buffers() {
            let Some(after) = self.state.buffer(id) else {
                continue;
            };
            let recent = old.recent.remove(&id);
            let recent = recent.unwrap_or_else(|| Recent::at(before.version()));
            let (mut moves, shared) = match (overtaken(id), forks.get(&id)) {
                (Some(typing), _) => (typing.retract(), Some(typing.base)),
                (None, Some(fork)) => retract_since(&recent, *fork),
                (None, None) => (Vec::new(), Some(before.version())),
            };
            let shared = shared.filter(|version| self.changes_since(id, *version).is_some());
            // A terminal's text changes without edits, and its views are moved separately.
            if shared.is_none() && self.state.term(id.term()).is_none() {
                moves = gaps::complete(moves, before.text(), after.text());
            }
            let version = shared.unwrap_or(after.version());
            // As a leader, this node must still carry proposals from before the snapshot. A
            // restarted daemon may have given their bases' numbers to other texts.
            if shared.is_some() && !has_restarted {
                let own = self.recent.get_or_insert_with(id, || Recent::at(version));
                own.extend_back(&recent);
            }
            let bridge = Bridge {
                recent,
                moves,
                version,
            };
            self.bridges.insert(id, bridge);
        }
    }
}

impl Applied {
    fn to_move(&self) -> Move {
        Move::Apply {
            splices: self.splices.clone(),
            is_own: self.is_own,
        }
    }
}

impl Overtaken<'_> {
    fn retract(self) -> Vec<Move> {
        vec![
            Move::Apply {
                splices: self.without_others.to_vec().into(),
                is_own: false,
            },
            Move::Retract {
                splices: self.typed.to_vec().into(),
                is_own: true,
            },
        ]
    }
}

/// Returns the moves back to a fork, and the fork, if the way is known.
fn retract_since(recent: &Recent, fork: Version) -> (Vec<Move>, Option<Version>) {
    let Some(changes) = recent.since(fork).filter(|_| fork != Version::default()) else {
        return (Vec::new(), None);
    };
    let retract = |change: &Applied| Move::Retract {
        splices: change.splices.clone(),
        is_own: change.is_own,
    };
    (changes.rev().map(retract).collect(), Some(fork))
}
