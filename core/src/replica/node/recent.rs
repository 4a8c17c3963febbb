//! Recent changes of each buffer, so that edits of an older version are carried forward.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::Node;
use super::splices::Applied;
pub use super::splices::Recent;
use crate::ids::{BufferId, Seq, Shard, Version};
use crate::log::{Record, SharedRecord};
use crate::model::buffer::Effect;
use crate::model::entry::{BufferKind, BufferOp, Entry, MetaOp, Op, TermOp, WindowOp};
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
    /// Keeps what a record did to a text, and which tags it concerns.
    pub(in crate::replica) fn note(&mut self, record: &Record, effect: Effect) {
        let op = match &record.entry.op {
            Op::Buffer(op) => op,
            Op::Window(WindowOp::Create { .. }) => {
                self.is_unmended = true;
                return;
            }
            // The name or a tool's part of the tag may have changed.
            Op::Window(WindowOp::Setting { .. } | WindowOp::Body(_)) => {
                return self.touch_shown(record);
            }
            // What its tag says.
            Op::Term(TermOp::Create { .. } | TermOp::Cwd(_) | TermOp::Exit { .. }) => {
                return self.touch_shown(record);
            }
            Op::Meta(MetaOp::ShardDel(shard)) => {
                self.is_unmended = true;
                return self.forget_shard(*shard);
            }
            Op::Meta(MetaOp::LeaseGrant { shard, .. }) => {
                self.is_unmended |= !self.is_new_and_intact(*shard);
                return self.leave_name(*shard);
            }
            Op::Meta(MetaOp::LeaseReclaim { shard, .. }) => return self.leave_name(*shard),
            _ => return,
        };
        let Shard::Buffer(id) = record.shard else {
            return;
        };
        // What others change is shown, and what was typed in a window that was never made: its view
        // comes and goes. All else is typed in windows, and not worth a look at each key.
        let is_unseen = match op {
            BufferOp::ViewAdd(_) | BufferOp::ViewDel(_) => true,
            _ => record.entry.origin.is_some() && effect != Effect::None,
        };
        if is_unseen && self.state.windows_with(id).next().is_none() {
            self.is_unmended = true;
        }
        match effect {
            Effect::None => {}
            Effect::Edited => {
                if let BufferOp::Edit { splices, .. } = op {
                    self.remember(id, &record.entry, 1, splices.clone());
                }
                return self.touch_if_new(id);
            }
            // What comes at the end moves nothing: an edit of an earlier version is one of a text
            // that ends where this one does.
            Effect::Loaded(count) => {
                self.note_load(id, count);
                self.remember(id, &record.entry, 1, Vec::new().into());
            }
            Effect::Steps(steps) => {
                if let BufferOp::Undo { group, .. } | BufferOp::Redo { group, .. } = op {
                    self.note_branch(id, *group);
                }
                let mut left = steps.len() as u64;
                for splices in steps {
                    self.remember(id, &record.entry, left, splices.into());
                    left -= 1;
                }
            }
        }
        if !matches!(op, BufferOp::Select(_) | BufferOp::Origin { .. }) {
            if let Some(recent) = self.recent.get_mut(&id) {
                recent.standing = None;
            }
            self.touched.insert(id);
        }
    }

    /// Has the tags refreshed that are about a window or a terminal.
    fn touch_shown(&mut self, record: &Record) {
        let shown = match record.shard {
            Shard::Window(window) => self.body_buffer(window).map(|(body, _)| body),
            Shard::Term(term) => Some(term.text()),
            Shard::Meta | Shard::Layout | Shard::Buffer(_) => None,
        };
        self.touched.extend(shown);
    }

    /// Has the tags of an edited text refreshed if they are to say something else than after the
    /// edit before: at most keys they are not.
    fn touch_if_new(&mut self, id: BufferId) {
        let Some(buffer) = self.state.buffer(id) else {
            return;
        };
        let can_undo = buffer.undo_group().is_some();
        let can_redo = buffer.redo_group().is_some();
        let standing = Some((can_undo, can_redo, buffer.is_modified()));
        let is_tag = buffer.kind() == BufferKind::Tag;
        let recent = self.recent.get_mut(&id);
        let old = recent.and_then(|recent| core::mem::replace(&mut recent.standing, standing));
        if is_tag || old != standing {
            self.touched.insert(id);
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
        recent.standing = None;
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
        recent.standing = None;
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
        if base == version {
            return Some(Vec::new());
        }
        let changes = self.recent.get(&id)?.since(base)?;
        (base < version).then(|| changes.map(|change| change.splices.as_slice()).collect())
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
