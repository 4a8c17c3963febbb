//! The folds that a document's nodes have given, so that only changed nodes are examined again.

use std::ops::RangeInclusive;

use apex_sdk::Rope;
use tree_sitter::InputEdit;

use crate::changes::Changes;

pub type Lines = RangeInclusive<usize>;

/// A fold, before those that share a line are reconciled.
pub struct Fold {
    pub lines: Lines,
    /// The lines of the node that gave it. It depends on no others.
    pub source: Lines,
}

#[derive(Default)]
pub struct KnownFolds {
    pub folds: Vec<Fold>,
    /// The bytes whose text or nodes have changed since the folds were found.
    pub changes: Changes,
}

impl KnownFolds {
    pub fn edit(&mut self, edit: &InputEdit) {
        self.changes.edit(edit);

        let old_end = edit.old_end_position.row;
        let new_end = edit.new_end_position.row;
        if old_end == new_end {
            return;
        }

        let moved = |line: usize| {
            if line <= edit.start_position.row {
                return line;
            }
            line.max(old_end) - old_end + new_end
        };
        for fold in &mut self.folds {
            for lines in [&mut fold.lines, &mut fold.source] {
                *lines = moved(*lines.start())..=moved(*lines.end());
            }
        }
    }

    /// Discards the folds of the nodes that touch a changed line, and returns those lines.
    pub fn discard_changed(&mut self, text: &Rope) -> Vec<Lines> {
        let line = |byte: usize| text.byte_to_line(byte.min(text.len_bytes()));
        let changes = std::mem::take(&mut self.changes);
        let changed = Vec::from_iter(changes.iter().map(|at| line(at.start)..=line(at.end)));

        self.folds.retain(|fold| !touches(&changed, &fold.source));
        changed
    }
}

pub fn touches(changed: &[Lines], lines: &Lines) -> bool {
    let overlaps = |other: &Lines| other.start() <= lines.end() && lines.start() <= other.end();
    changed.iter().any(overlaps)
}
