//! Recent changes of each buffer, so that edits of an older version are carried forward.

use alloc::collections::BTreeMap;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::Node;
use super::refusals::refused;
pub use super::splices::Recent;
use super::splices::{self, Applied};
use crate::canary::{self, Canary};
use crate::ids::{BufferId, Seq, Shard, Version};
use crate::log::SharedRecord;
use crate::model::buffer::{Buffer, Effect};
use crate::model::entry::{BufferOp, Entry, Op};
use crate::model::proposal::Refusal;
use crate::protocol::v2::Mark;
use crate::text::edit::{self, EditError, Overlap, Splice, Splices};

/// The entry that a change is of, and what it did.
pub type ChangeOf<'a> = (Seq, &'a [Splice]);

/// Why an edit cannot be carried to the newest version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CarryError {
    /// The base is not kept any more, or does not exist yet.
    Stale,
    /// It is no edit of that version of the text.
    Unfit(EditError),
    /// It overlaps a later change.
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

    /// Begins to remember the changes of a shard's text, before one of them is applied: those that
    /// are applied together are noted when the text has the last of them.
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

    /// Learns what entries changed that the state has already, in order and without gaps up to the
    /// last entry of each shard: of a node that continues at a snapshot. What an undo did, they do
    /// not say; what came before that stays unknown.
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

    /// Keeps the changes of a text up to a mark that another node remembers, whose log goes the
    /// same way there.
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
            // What it remembers begins behind the mark.
            recent = Recent::at(version);
            recent.dropped = mark.seq;
        }
        self.recent.insert(id, recent);
    }

    /// Forgets the changes that an entry made: it was taken back.
    pub(in crate::replica) fn forget_change(&mut self, id: BufferId, seq: Seq) {
        let Some(recent) = self.recent.get_mut(&id) else {
            return;
        };
        while recent.changes.back().is_some_and(|it| it.seq == seq) {
            recent.take_back();
        }
    }

    /// Returns what the entries after `after` did to a buffer's text, in order, each with the seq
    /// of its entry, and the version before them. None when not all of it is kept.
    #[must_use]
    pub fn changes_after(&self, id: BufferId, after: Seq) -> Option<(Version, Vec<ChangeOf<'_>>)> {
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

    /// Returns the changes that made the newest version of `base`, in order; none when the base is
    /// not kept or does not exist.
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

    /// Carries splices from version `base` to the newest one.
    ///
    /// # Errors
    /// The base is not kept, the splices are no edit of it, or a later change overlaps.
    pub fn carry(
        &self,
        id: BufferId,
        base: Version,
        splices: Vec<Splice>,
    ) -> Result<Vec<Splice>, CarryError> {
        let changes = self.changes_since(id, base).ok_or(CarryError::Stale)?;
        let buffer = self.state.buffer(id).ok_or(CarryError::Stale)?;
        // Before it is carried: a position behind the end would come round at the largest number.
        let len = edit::len_before(buffer.text().len(), &changes);
        edit::check_spans(&splices, len).map_err(CarryError::Unfit)?;
        let mut changes = changes.into_iter();
        changes
            .try_fold(splices, edit::carry)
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
            self.check_writable(id).map_err(refused)?;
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

/// Returns whether an operation makes versions and does not say of itself what changes in them.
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
