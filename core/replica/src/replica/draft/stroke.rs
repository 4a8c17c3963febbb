//! Strokes: one author's consecutive edits of a buffer, each with its undo group.

use alloc::vec::Vec;

use crate::ids::{BufferId, GroupId, Version};
use crate::limits;
use crate::model::proposal::Change;
use crate::model::proposal::Joining;
use crate::text::edit::hunks::{Hunks, index_before};
use crate::text::edit::{self, Composition, Splice};

/// How many changes are searched for the author of a character.
const AUTHOR_SEARCH_COUNT_MAX: usize = 256;
/// The group of an edit that has none, such as an Undo. It gets a real one before it is delivered.
pub(in crate::replica) const NO_GROUP: GroupId = GroupId::new(0);

/// One edit, in positions of the text after the strokes before it.
#[derive(Clone, Debug)]
pub(in crate::replica) struct Stroke {
    pub(in crate::replica) splices: Vec<Splice>,
    pub(in crate::replica) joining: Joining,
    /// How many steps of its draft it stands for.
    pub(in crate::replica) step_count: usize,
}

impl Stroke {
    pub(in crate::replica) const fn new(splices: Vec<Splice>, joining: Joining) -> Self {
        Self {
            splices,
            joining,
            step_count: 1,
        }
    }

    /// Returns the bytes that its entry takes, or a little more.
    pub(in crate::replica) fn weight(&self) -> usize {
        const ENTRY_LEN: usize = 128;
        let weights = self.splices.iter().map(|it| edit::weight(&it.text));
        ENTRY_LEN + weights.sum::<usize>()
    }

    /// Returns one stroke that does this and the next one, if they are of one group and small.
    pub(in crate::replica) fn joined(&self, next: &Self) -> Option<Self> {
        if self.joining.group != next.joining.group
            || self.weight() + next.weight() > limits::PIECE_LEN_MAX
        {
            return None;
        }
        let splices = edit::compose(&self.splices, &next.splices);
        (!splices.is_empty()).then_some(Self {
            splices,
            joining: self.joining,
            step_count: self.step_count + next.step_count,
        })
    }

    /// Returns the changes that propose it. `base` is the version before the first stroke.
    pub(in crate::replica) fn changes(&self, buffer: BufferId, base: Version) -> [Change; 2] {
        let edit = Change::Edit {
            buffer,
            base,
            splices: self.splices.clone(),
        };
        [edit, Change::JoinGroup(buffer, self.joining)]
    }
}

pub(in crate::replica) fn hunks(strokes: &[Stroke]) -> Hunks {
    let mut hunks = Hunks::default();
    for stroke in strokes {
        hunks.add(&stroke.splices, stroke.joining.is_continued);
    }
    hunks
}

/// Moves strokes to where their hunks were carried.
pub(in crate::replica) fn place(strokes: &mut [Stroke], hunks: &Hunks) {
    hunks.place(strokes.iter_mut().map(|it| it.splices.as_mut_slice()));
}

/// Returns one edit that does what all the strokes do.
pub(in crate::replica) fn composed(strokes: &[Stroke]) -> Vec<Splice> {
    let mut whole = Composition::default();
    strokes.iter().for_each(|it| whole.push(it.splices.clone()));
    whole.finish()
}

/// Returns whether an edit starts right after its author's own text. `earlier` are the changes
/// before it, the newest first, each with whether it is the author's.
pub(in crate::replica) fn is_continued<'a, I>(splices: &[Splice], earlier: I) -> bool
where
    I: Iterator<Item = (&'a [Splice], bool)>,
{
    let Some(mut index) = splices.first().and_then(|it| it.at.q0.checked_sub(1)) else {
        return false;
    };
    for (change, is_own) in earlier.take(AUTHOR_SEARCH_COUNT_MAX) {
        match index_before(change, index) {
            Some(before) => index = before,
            None => return is_own,
        }
    }
    false
}
