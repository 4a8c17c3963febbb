//! The recent changes of each buffer, over which edits of an older version are rebased.

use alloc::collections::BTreeMap;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::Node;
pub use super::splices::Recent;
use super::splices::{self, Applied};
use crate::canary::{self, Canary};
use crate::ids::{BufferId, Seq, Shard, Version};
use crate::log::SharedRecord;
use crate::model::buffer::{Buffer, Effect};
use crate::model::entry::{BufferOp, Entry, Op};
use crate::model::proposal::Refusal;
use crate::stored::Mark;
use crate::text::edit::{self, EditError, Overlap, Splice, Splices};

/// An entry's sequence number and the splices that it applied.
pub(crate) type ChangeOf<'a> = (Seq, &'a [Splice]);

/// The reason why an edit cannot be rebased onto the current version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CarryError {
    /// The base version is no longer retained, or does not exist yet.
    Stale,
    /// The edit is not valid for the base version.
    Unfit(EditError),
    /// The edit overlaps a later change.
    Conflict(Overlap),
}

impl Node {
    /// Remembers the changes that an entry has made to a buffer's text.
    pub(super) fn note_effect(&mut self, id: BufferId, entry: &Entry, effect: Effect) {
        match effect {
            Effect::None => {}
            Effect::Edited => {
                if let Op::Buffer(BufferOp::Edit { splices, .. }) = &entry.op {
                    self.remember(id, entry, 1, splices.clone());
                }
            }
            // Text that is loaded at the end moves no position, so it counts as an empty change.
            Effect::Loaded(count) => {
                self.hashes.note_load(&self.state, &self.recent, id, count);
                self.remember(id, entry, 1, Vec::new().into());
            }
            Effect::Steps(steps) => {
                let mut left = steps.len() as u64;
                for splices in steps {
                    self.remember(id, entry, left, splices.into());
                    left -= 1;
                }
            }
        }
    }

    /// Starts a buffer's list of changes at its current version, unless it has one.
    pub(in crate::replica) fn begin_recent(&mut self, shard: Shard) {
        let Shard::Buffer(id) = shard else { return };
        let floor = self.version_of(id);
        self.recent.get_or_insert_with(id, || Recent::at(floor));
    }

    /// Remembers one change; `left` counts it and those of the same entry that follow.
    fn remember(&mut self, id: BufferId, entry: &Entry, left: u64, splices: Splices) {
        let author = entry.origin.map_or(entry.attachment, |it| it.author);
        let change = Applied {
            seq: entry.seq,
            splices,
            is_own: author == self.attachment,
        };
        if let Some(recent) = self.recent.get_mut(&id) {
            return recent.push(change);
        }
        let floor = Version::new(self.version_of(id).raw().saturating_sub(left));
        let recent = self.recent.get_or_insert_with(id, || Recent::at(floor));
        recent.push(change);
    }

    /// Fills in the recent changes from records that a snapshot already includes. They must be
    /// consecutive and reach each shard's last entry. An entry such as `Undo` does not contain its
    /// splices, so the changes up to it remain unknown.
    pub(in crate::replica) fn learn(&mut self, records: &[SharedRecord]) {
        let mut edits: BTreeMap<BufferId, (Seq, Vec<&SharedRecord>)> = BTreeMap::new();
        let mut unknown: BTreeMap<BufferId, Seq> = BTreeMap::new();
        for record in records {
            let (Shard::Buffer(id), Op::Buffer(op)) = (record.shard, &record.entry.op) else {
                continue;
            };
            let (last, edits) = edits.entry(id).or_default();
            if record.entry.seq != last.next() || is_opaque(op) {
                edits.clear();
                let before = Seq::new(record.entry.seq.raw() - u64::from(!is_opaque(op)));
                unknown.insert(id, before);
            }
            *last = record.entry.seq;
            if matches!(op, BufferOp::Edit { .. } | BufferOp::Load { .. }) {
                edits.push(record);
            }
        }
        for (id, (last, edits)) in edits {
            if self.state.applied(Shard::Buffer(id)) != Some(last) {
                unknown.insert(id, last);
                continue;
            }
            for (index, record) in edits.iter().enumerate() {
                let left = (edits.len() - index) as u64;
                let splices = match &record.entry.op {
                    Op::Buffer(BufferOp::Edit { splices, .. }) => splices.clone(),
                    _ => Vec::new().into(),
                };
                self.remember(id, &record.entry, left, splices);
            }
        }
        for (id, seq) in unknown {
            let floor = self.version_of(id);
            let recent = self.recent.get_or_insert_with(id, || Recent::at(floor));
            recent.dropped = recent.dropped.max(seq);
        }
    }

    /// Copies a buffer's changes up to a mark from a node whose log is the same up to that mark.
    pub(in crate::replica) fn keep_changes(&mut self, other: &Self, mark: &Mark) {
        let Shard::Buffer(id) = mark.shard else {
            return;
        };
        let Some(mut recent) = other.recent.get(&id).cloned() else {
            return;
        };
        while recent.changes.back().is_some_and(|it| it.seq > mark.seq) {
            recent.take_back();
        }
        let version = self.version_of(id);
        if recent.version() != version {
            // The other node's changes start after the mark.
            recent = Recent::at(version);
            recent.dropped = mark.seq;
        }
        self.recent.insert(id, recent);
    }

    /// Drops a buffer's changes up to and including an entry. Edits of the versions before them
    /// can no longer be rebased.
    pub(in crate::replica) fn forget_changes_upto(&mut self, id: BufferId, upto: Seq) {
        if let Some(recent) = self.recent.get_mut(&id) {
            recent.drop_upto(upto);
        }
    }

    /// Drops the changes of an entry that was rolled back.
    pub(in crate::replica) fn forget_change(&mut self, id: BufferId, seq: Seq) {
        let Some(recent) = self.recent.get_mut(&id) else {
            return;
        };
        while recent.changes.back().is_some_and(|it| it.seq == seq) {
            recent.take_back();
            self.drafts.take_back(id);
        }
    }

    /// Returns a buffer's version at entry `after` and all later changes, in order. Returns `None`
    /// if some are no longer retained.
    #[must_use]
    pub(crate) fn changes_after(
        &self,
        id: BufferId,
        after: Seq,
    ) -> Option<(Version, Vec<ChangeOf<'_>>)> {
        let version = self.state.buffer(id)?.version();
        let Some(recent) = self.recent.get(&id) else {
            return Some((version, Vec::new()));
        };
        if !recent.is_whole_after(after) {
            return None;
        }
        let tail: Vec<ChangeOf<'_>> = recent
            .changes
            .iter()
            .filter(|change| change.seq > after)
            .map(|change| (change.seq, change.splices.as_slice()))
            .collect();
        Some((Version::new(version.raw() - tail.len() as u64), tail))
    }

    /// Returns the changes from `base` to the current version, in order. Returns `None` if `base`
    /// is not retained or does not exist.
    #[must_use]
    pub fn changes_since(&self, id: BufferId, base: Version) -> Option<Vec<&[Splice]>> {
        let version = self.state.buffer(id)?.version();
        splices::between(self.recent.get(&id), base, version)
    }

    /// Returns the splices that a recent entry, such as an Undo, applied to a buffer.
    #[must_use]
    pub fn change_of(&self, id: BufferId, seq: Seq) -> Option<&[Splice]> {
        let changes = &self.recent.get(&id)?.changes;
        let change = changes.iter().rfind(|change| change.seq == seq)?;
        Some(change.splices.as_slice())
    }

    /// Rebases splices from version `base` onto the current one.
    ///
    /// # Errors
    /// The base is not retained, the splices are not valid for it, or a later change overlaps them.
    pub fn carry(
        &self,
        id: BufferId,
        base: Version,
        splices: Vec<Splice>,
    ) -> Result<Vec<Splice>, CarryError> {
        let changes = self.changes_since(id, base).ok_or(CarryError::Stale)?;
        let buffer = self.state.buffer(id).ok_or(CarryError::Stale)?;
        // Check first, because rebasing a position beyond the end could overflow.
        let len = edit::len_before(buffer.text().len(), &changes);
        edit::check_spans(&splices, len).map_err(CarryError::Unfit)?;
        let mut changes = changes.into_iter();
        changes
            .try_fold(splices, edit::carry_proposed)
            .map_err(CarryError::Conflict)
    }

    pub(in crate::replica) fn rebase(
        &self,
        id: BufferId,
        base: Version,
        splices: Vec<Splice>,
    ) -> Result<Vec<Splice>, Refusal> {
        let buffer = self.target(id)?;
        if !splices.is_empty() {
            self.check_writable(id)?;
        }
        if canary::is_on(Canary::StaleApplied) {
            return Ok(splices);
        }
        self.carry(id, base, splices).map_err(|error| match error {
            CarryError::Stale => self.stale(id),
            CarryError::Unfit(error) => Refusal::OutOfRange(error.to_string()),
            CarryError::Conflict(overlap) => Refusal::Conflict {
                buffer: id,
                version: buffer.version(),
                at: overlap.at,
            },
        })
    }

    pub(in crate::replica) fn target(&self, id: BufferId) -> Result<&Buffer, Refusal> {
        let missing = || Refusal::NotFound(alloc::format!("buffer {id}"));
        self.state.buffer(id).ok_or_else(missing)
    }

    /// Returns the refusal for a base that is not a known version of the buffer.
    pub(in crate::replica) fn stale(&self, buffer: BufferId) -> Refusal {
        let version = self.version_of(buffer);
        Refusal::Stale { buffer, version }
    }
}

/// Returns whether an operation creates versions without containing their splices.
const fn is_opaque(op: &BufferOp) -> bool {
    match op {
        BufferOp::Create { .. }
        | BufferOp::Undo { .. }
        | BufferOp::Redo { .. }
        | BufferOp::Name { .. } => true,
        BufferOp::Edit { .. }
        | BufferOp::Load { .. }
        | BufferOp::Select(_)
        | BufferOp::Origin { .. }
        | BufferOp::ViewAdd(_)
        | BufferOp::ViewDel(_)
        | BufferOp::Saved(_)
        | BufferOp::Annotate { .. }
        | BufferOp::Setting { .. }
        | BufferOp::Forget(_) => false,
    }
}
