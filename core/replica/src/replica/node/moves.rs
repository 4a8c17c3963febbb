//! The moves between an earlier revision of a buffer and the current one, which anchors follow.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::bridge::{Bridge, Move};
pub use super::revision::Revision;
use super::splices::{Applied, Recent};
use super::trail::{Projection, VERSION_MIN};
use super::{Node, gaps};
use crate::ids::{BufferId, Version};
use crate::model::buffer::Buffer;
use crate::model::state::{Bookmark, State};
use crate::replica::trackers::reverted;
use crate::text::edit::Splices;

impl Node {
    /// Returns a buffer as its user sees it, with the edits that are not in its log yet.
    #[must_use]
    pub fn shown(&self, id: BufferId) -> Option<&Buffer> {
        let logged = self.state.buffer(id)?;
        Some(self.drafts.projection(id).map_or(logged, |it| &*it.shown))
    }

    /// Returns a copy of the state whose buffers are as [`Self::shown`] returns them.
    #[must_use]
    pub fn shown_state(&self) -> State {
        let mut state = self.state.clone();
        for (id, projection) in self.drafts.projections() {
            state.overlay(id, projection.shown.clone());
        }
        state
    }

    /// Like [`State::changed_buffers`], with the buffers that have a draft. The anchors
    /// in all other buffers need no update.
    pub fn changed_buffers(
        &self,
        bookmark: &mut Bookmark,
        known: impl IntoIterator<Item = BufferId>,
    ) -> BTreeSet<BufferId> {
        let mut changed = self.state.changed_buffers(bookmark, known);
        changed.extend(self.drafts.projections().map(|(id, _)| id));
        changed
    }

    /// Returns whether a buffer shows edits that are not in its log yet.
    #[must_use]
    pub fn has_draft(&self, id: BufferId) -> bool {
        self.drafts.projection(id).is_some()
    }

    /// Returns the edits that have made the shown text of a revision, if all of them are known.
    #[must_use]
    pub fn edits_since(&self, from: Revision) -> Option<Vec<Splices>> {
        let edit = |step| match step {
            Move::Apply { splices, .. } => Some(splices),
            Move::Retract { .. } | Move::Gap { .. } => None,
        };
        self.moves_since(from)?.into_iter().map(edit).collect()
    }

    /// Returns the moves from a revision to [`Self::latest`], or `None` if some are unknown.
    pub(in crate::replica) fn moves_since(&self, from: Revision) -> Option<Vec<Move>> {
        let Some(trail) = self.drafts.trails.get(&from.buffer) else {
            return self.logged_moves_since(from);
        };
        if from.version >= VERSION_MIN {
            let mut moves = trail.moves_since(from.version)?;
            if from.is_logged || trail.projection.is_none() {
                moves.extend(trail.projection.iter().flat_map(Projection::retractions));
                moves.extend(self.logged_moves_since(trail.base)?);
            }
            return Some(moves);
        }
        if from.is_logged {
            return self.logged_moves_since(from);
        }
        if let Some(entrance) = &trail.entrance
            && entrance.from.generation == from.generation
        {
            let count = entrance
                .from
                .version
                .raw()
                .checked_sub(from.version.raw())?;
            let changes = self.bridge(from)?.recent.since(from.version)?.zip(0..count);
            let mut moves: Vec<Move> = changes.map(|(change, _)| change.to_move()).collect();
            moves.extend_from_slice(&entrance.moves);
            moves.extend(self.moves_since(from.with_version(entrance.to))?);
            return Some(moves);
        }
        let mut moves = self.logged_moves_since(from)?;
        if let Some(projection) = &trail.projection {
            let unfollowed = self.logged_moves_since(trail.base)?.len();
            moves.truncate(moves.len().checked_sub(unfollowed)?);
            moves.extend(projection.applications());
        }
        Some(moves)
    }

    /// Returns the way here from a revision of the node that this one has replaced.
    fn bridge(&self, from: Revision) -> Option<&Bridge> {
        (from.generation + 1 == self.generation).then(|| self.bridges.get(&from.buffer))?
    }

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

    pub(in crate::replica) fn revision_of_log(&self, buffer: BufferId) -> Revision {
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
    pub(in crate::replica) fn logged_moves_since(&self, from: Revision) -> Option<Vec<Move>> {
        let (mut moves, mut version) = (Vec::new(), from.version);
        if from.generation != self.generation {
            let bridge = self.bridge(from)?;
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
    pub(in crate::replica) fn bridge_from(
        &mut self,
        old: &mut Self,
        forks: &BTreeMap<BufferId, Version>,
        has_restarted: bool,
    ) {
        self.generation = old.generation + 1;
        self.trackers.reverted = reverted::find(old.attachment, &old.log, &old.state, &self.state);
        self.drafts = core::mem::take(&mut old.drafts);
        self.drafts.interrupt();
        for (id, before) in old.state.buffers() {
            let Some(after) = self.state.buffer(id) else {
                continue;
            };
            let recent = old.recent.remove(&id);
            let recent = recent.unwrap_or_else(|| Recent::at(before.version()));
            let (mut moves, shared) = match forks.get(&id) {
                Some(fork) => retract_since(&recent, *fork),
                None => (Vec::new(), Some(before.version())),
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
