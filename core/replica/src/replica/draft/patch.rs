//! Patches: one author's strokes, with the text that they apply to.

use alloc::string::String;
use alloc::vec::Vec;

use ecow::EcoString;

use super::stroke::{self, Stroke};
use crate::model::proposal::Joining;
use crate::text::Text;
use crate::text::edit::{self, Splice};

#[derive(Clone, Debug, Default)]
pub(in crate::replica) struct Patch {
    pub(in crate::replica) base: Text,
    pub(in crate::replica) strokes: Vec<Stroke>,
}

impl Patch {
    /// Returns the text after the strokes.
    pub(in crate::replica) fn edited(&self) -> Text {
        let mut text = self.base.clone();
        for stroke in &self.strokes {
            edit::apply(&mut text, &stroke.splices);
        }
        text
    }

    /// Returns the inserted text, with a line for each place.
    pub(in crate::replica) fn typed(&self) -> String {
        let splices = stroke::composed(&self.strokes);
        let texts = splices.iter().map(|it| it.text.as_str());
        Vec::from_iter(texts.filter(|it| !it.is_empty())).join("\n")
    }

    /// Returns the text of each splice.
    pub(in crate::replica) fn texts(&self) -> impl Iterator<Item = &EcoString> {
        self.strokes
            .iter()
            .flat_map(|it| &it.splices)
            .map(|it| &it.text)
    }

    /// Makes the first `count` strokes part of the base, and returns them.
    pub(in crate::replica) fn advance(&mut self, count: usize) -> Self {
        let passed = Self {
            base: self.base.clone(),
            strokes: self.strokes.drain(..count).collect(),
        };
        self.base = passed.edited();
        passed
    }

    /// Joins and divides the strokes, so that there are few and each fits into an entry.
    pub(in crate::replica) fn repack(&mut self) {
        for whole in core::mem::take(&mut self.strokes) {
            let parts = edit::steps(whole.splices).into_iter();
            for (index, splices) in parts.filter(|it| !it.is_empty()).enumerate() {
                let joining = Joining {
                    is_continued: whole.joining.is_continued || index > 0,
                    ..whole.joining
                };
                self.push(Stroke::new(splices, joining), 0);
            }
        }
    }

    /// Adds a stroke, and leaves the first `fixed_count` as they are.
    pub(in crate::replica) fn push(&mut self, stroke: Stroke, fixed_count: usize) {
        if let Some(last) = self.strokes[fixed_count..].last_mut()
            && let Some(joined) = last.joined(&stroke)
        {
            *last = joined;
        } else {
            self.strokes.push(stroke);
        }
    }

    /// Returns the patch with only some of its hunks.
    pub(super) fn with_hunks(&self, is_kept: &[bool]) -> Self {
        let mut part = self.clone();
        let edits = part.strokes.iter_mut().map(|it| &mut it.splices);
        stroke::hunks(&self.strokes).retain(edits, is_kept);
        part
    }

    /// Changes the base where no stroke does. Returns `None` if the edit overlaps one.
    pub(super) fn rebased(mut self, change: &[Splice]) -> Option<Self> {
        let mut hunks = stroke::hunks(&self.strokes);
        hunks.carry(change).ok()?;
        stroke::place(&mut self.strokes, &hunks);
        for splice in change.iter().rev() {
            self.base.replace(splice.at, &splice.text);
        }
        Some(self)
    }
}
