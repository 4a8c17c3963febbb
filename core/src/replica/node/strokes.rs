//! Strokes: one author's consecutive edits of a buffer, which travel in one proposal.
//!
//! Each keeps its undo group. A stroke that continues its author's text stays next to that text,
//! even if someone else has inserted there meanwhile, so two people's words never interleave.

use alloc::string::ToString as _;
use alloc::vec::Vec;

use super::Node;
use super::refusals::refused;
use super::trail::Stroke;
use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, BufferId, GroupId, Version};
use crate::model::buffer::Buffer;
use crate::model::buffer::history::Standing;
use crate::model::proposal::{Change, Proposal, Refusal};
use crate::model::state::State;
use crate::protocol::v2::change::Operation;
use crate::replica::rewriting;
use crate::replica::undo::authors::Author;
use crate::text::edit;
use crate::text::edit::hunks::Hunks;

/// The contents of a proposal that consists of strokes.
struct Proposed {
    buffer: BufferId,
    base: Version,
    strokes: Vec<Stroke>,
}

impl Stroke {
    /// Returns its own undo group, unless that has ended in the buffer.
    pub(super) fn group_in(&self, state: &State, buffer: &Buffer) -> Option<GroupId> {
        let group = self.joining.group;
        let author = Author::new(state, AttachmentId::issuer_of(group.raw()));
        (author.was_last_in(buffer, group) || buffer.undo_standing(group) == Standing::Apart)
            .then_some(group)
    }

    /// Returns the bytes that its entry takes, or a little more.
    pub(super) fn weight(&self) -> usize {
        const ENTRY_LEN: usize = 128;
        let weights = self.splices.iter().map(|it| edit::weight(&it.text));
        ENTRY_LEN + weights.sum::<usize>()
    }

    /// Returns the changes that propose it. `base` is the version before the first stroke.
    pub(super) fn changes(&self, buffer: BufferId, base: Version) -> [Change; 2] {
        let splices = self.splices.clone();
        let edit = Change::Edit {
            buffer,
            base,
            splices,
        };
        [edit, Change::join_group(buffer, base, self.joining)]
    }
}

impl Proposed {
    /// Returns `None` for a proposal that has anything but strokes of one buffer.
    fn decode(proposal: &Proposal) -> Option<Self> {
        let &Change::Edit { buffer, base, .. } = proposal.changes.first()? else {
            return None;
        };
        let stroke = |pair: &[Change]| {
            let [edit, marker] = pair else { return None };
            match (edit, Operation::decode(proposal.author, marker)) {
                (
                    Change::Edit {
                        buffer: id,
                        base: version,
                        splices,
                    },
                    Operation::JoinGroup(_, joining),
                ) if (*id, *version) == (buffer, base) => Some(Stroke {
                    splices: splices.clone(),
                    joining,
                    typed_len: 0,
                }),
                _ => None,
            }
        };
        let strokes = proposal.changes.chunks(2).map(stroke);
        Some(Self {
            buffer,
            base,
            strokes: strokes.collect::<Option<_>>()?,
        })
    }
}

impl Node {
    /// Carries a proposal's strokes to the newest version and appends them. Those whose undo group
    /// has ended go into `group`. Returns false for a proposal of another kind.
    pub(in crate::replica) fn apply_strokes(
        &mut self,
        proposal: &Proposal,
        group: GroupId,
    ) -> Result<bool, Refusal> {
        let Some(mut proposed) = Proposed::decode(proposal) else {
            return Ok(false);
        };
        if !canary::is_on(Canary::StaleApplied) {
            self.carry_strokes(&mut proposed)?;
        }
        let mut strokes = proposed.strokes.into_iter();
        strokes.try_for_each(|stroke| self.append_stroke(proposed.buffer, stroke, group))?;
        Ok(true)
    }

    fn carry_strokes(&self, proposed: &mut Proposed) -> Result<(), Refusal> {
        let id = proposed.buffer;
        let buffer = self.target(id)?;
        self.check_writable(id).map_err(refused)?;
        let changes = self.changes_since(id, proposed.base);
        let changes = changes.ok_or_else(|| self.stale(id))?;
        let mut len = edit::len_before(buffer.text().len(), &changes);
        for Stroke { splices, .. } in &proposed.strokes {
            edit::check(splices, len).map_err(|error| Refusal::OutOfRange(error.to_string()))?;
            len = (splices.iter()).fold(len, |len, it| len - it.at.len() + it.count());
        }
        let mut hunks = hunks(&proposed.strokes);
        for change in changes {
            hunks.carry(change).map_err(|overlap| Refusal::Conflict {
                buffer: id,
                version: buffer.version(),
                at: overlap.at,
            })?;
        }
        place(&mut proposed.strokes, &hunks);
        Ok(())
    }

    /// Appends a stroke to its own undo group, or to `group` if that has ended.
    pub(super) fn append_stroke(
        &mut self,
        id: BufferId,
        stroke: Stroke,
        group: GroupId,
    ) -> Result<(), Refusal> {
        let group = stroke
            .group_in(&self.state, self.target(id)?)
            .unwrap_or(group);
        rewriting::append_proposed(self, id, stroke.splices, group)
    }
}

pub(super) fn hunks(strokes: &[Stroke]) -> Hunks {
    let mut hunks = Hunks::default();
    for stroke in strokes {
        hunks.add(&stroke.splices, stroke.joining.is_continued);
    }
    hunks
}

/// Moves strokes to where their hunks were carried.
pub(super) fn place(strokes: &mut [Stroke], hunks: &Hunks) {
    hunks.place(strokes.iter_mut().map(|it| it.splices.as_mut_slice()));
}
