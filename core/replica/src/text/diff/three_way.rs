//! Compares two versions of a text with their base, by whole lines.
//!
//! As in git, changes of the same or adjacent lines conflict unless they are equal. Unlike git, it
//! never takes half of a move, or adds a line to a block that the other version has indented.

pub(crate) mod indentation;
mod moves;
mod variant;

use alloc::vec;
use alloc::vec::Vec;
use core::ops::Range;

pub(crate) use self::variant::Variant;
use crate::sort::Sort;

/// Lines that either version has changed, as byte ranges. Unchanged lines separate the chunks.
#[derive(Debug)]
pub struct Chunk {
    /// The lines in the base.
    pub base: Range<usize>,
    /// Their place in our version.
    pub ours: Range<usize>,
    /// Their place in the other version.
    pub theirs: Range<usize>,
    /// Which of them the merged text gets.
    pub resolution: Resolution,
    /// Whether it has moved lines, or new ones in a block that the other version has indented.
    pub(crate) is_rearranged: bool,
}

/// The treatment of a chunk in a merge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Resolution {
    /// Our changes apply.
    Ours,
    /// We have not changed it.
    Theirs,
    /// Both have made the same change.
    Same,
    /// The user has to choose.
    Conflict,
}

/// Returns the chunks in order.
#[must_use]
pub fn chunks(base: &str, ours: &str, theirs: &str) -> Vec<Chunk> {
    let mut alignment = Alignment::new(&Variant::new(base, ours), &Variant::new(base, theirs));
    alignment.spread_conflicts();
    alignment.chunks
}

pub(crate) struct Alignment {
    pub(crate) chunks: Vec<Chunk>,
    /// The indexes of two chunks that apply together or not at all.
    pub(crate) ties: Vec<[usize; 2]>,
}

impl Alignment {
    /// Resolves each chunk by itself. [`Self::spread_conflicts`] completes the result.
    pub(crate) fn new(ours: &Variant<'_>, theirs: &Variant<'_>) -> Self {
        let mut blocks = indentation::shifted_blocks(ours, theirs);
        blocks.extend(indentation::shifted_blocks(theirs, ours));

        let changes = ours.changes.iter().chain(&theirs.changes);
        let mut ranges = Vec::from_iter(changes.map(|change| change.old.clone()));
        ranges.extend_from_slice(&blocks);
        ranges.order_by_key(|range| range.start);
        ranges.dedup_by(|next, last| {
            let is_touching = next.start <= last.end;
            if is_touching {
                last.end = last.end.max(next.end);
            }
            is_touching
        });

        let chunks = ranges.into_iter().map(|base| resolve(base, ours, theirs));
        let mut alignment = Self {
            chunks: chunks.collect(),
            ties: Vec::new(),
        };
        for block in blocks {
            let index = alignment.index_at(block.start);
            alignment.chunks[index].is_rearranged = true;
        }
        for moved in [ours, theirs].into_iter().flat_map(moves::find) {
            alignment.add_move(moved.from, moved.to);
        }
        alignment
    }

    /// Returns the index of the chunk that has a change at an offset of the base.
    pub(crate) fn index_at(&self, offset: usize) -> usize {
        self.chunks.partition_point(|chunk| chunk.base.end < offset)
    }

    /// Ties the two ends of a move, which are offsets of the base.
    pub(crate) fn add_move(&mut self, from: usize, to: usize) {
        let source = self.index_at(from);
        let target = self.index_at(to);
        self.ties.push([source, target]);
        self.chunks[source].is_rearranged = true;
        self.chunks[target].is_rearranged = true;

        // Both have taken the text away, but they disagree about where it goes.
        let is_same = |index: usize| self.chunks[index].resolution == Resolution::Same;
        if is_same(source) && !is_same(target) {
            self.chunks[target].resolution = Resolution::Conflict;
        }
    }

    pub(crate) fn is_conflict(&self, index: usize) -> bool {
        self.chunks[index].resolution == Resolution::Conflict
    }

    /// Makes a conflict of every chunk that is tied to one, unless both versions agree on it.
    pub(crate) fn spread_conflicts(&mut self) {
        let mut partners = vec![Vec::new(); self.chunks.len()];
        for &[one, other] in &self.ties {
            partners[one].push(other);
            partners[other].push(one);
        }

        let conflicts = (0..self.chunks.len()).filter(|index| self.is_conflict(*index));
        let mut pending = Vec::from_iter(conflicts);
        while let Some(index) = pending.pop() {
            let resolution = &mut self.chunks[index].resolution;
            if *resolution != Resolution::Same {
                *resolution = Resolution::Conflict;
            }
            pending.append(&mut partners[index]);
        }
    }
}

fn resolve(base: Range<usize>, ours: &Variant<'_>, theirs: &Variant<'_>) -> Chunk {
    let old = &ours.base[base.clone()];
    let our_text = &ours.text[ours.map(&base)];
    let their_text = &theirs.text[theirs.map(&base)];
    let resolution = if our_text == old {
        Resolution::Theirs
    } else if their_text == old {
        Resolution::Ours
    } else if our_text == their_text {
        Resolution::Same
    } else {
        Resolution::Conflict
    };

    Chunk {
        ours: ours.map(&base),
        theirs: theirs.map(&base),
        base,
        resolution,
        is_rearranged: false,
    }
}
