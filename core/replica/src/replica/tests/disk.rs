//! A journal in memory. The test decides when it is written and synced, and when the power fails.

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::vec::Vec;

use crate::ids::Place;
use crate::journal::{Checkpoint, Item, Kept, Marks};

#[derive(Clone, Debug)]
enum Line {
    Checkpoint(Box<Checkpoint>),
    Item(Place, Item),
}

impl Line {
    fn place(&self) -> Place {
        match self {
            Self::Checkpoint(checkpoint) => checkpoint.upto,
            Self::Item(place, _) => *place,
        }
    }
}

/// A line is first queued, then written, then synced.
#[derive(Clone, Debug, Default)]
pub(super) struct Disk {
    lines: VecDeque<Line>,
    /// How many of the lines are written, and how many synced.
    written: usize,
    synced: usize,
    marks: Marks,
}

impl Disk {
    /// Returns the number of queued lines.
    pub(super) fn unwritten_count(&self) -> usize {
        self.lines.len() - self.written
    }

    /// Writes the next `count` lines, or as many as there are.
    pub(super) fn write(&mut self, count: usize) {
        self.written = self.lines.len().min(self.written.saturating_add(count));
        self.note_marks();
    }

    /// Syncs the written lines, and drops those that a synced checkpoint replaces.
    pub(super) fn sync(&mut self) {
        self.synced = self.written;
        self.note_marks();
        let is_checkpoint = |line: &Line| matches!(line, Line::Checkpoint(_));
        let synced = self.lines.iter().take(self.synced);
        let newest = synced.clone().rposition(is_checkpoint).unwrap_or(0);
        self.lines.drain(..newest);
        self.written -= newest;
        self.synced -= newest;
    }

    /// Kills the daemon. The written lines remain.
    pub(super) fn kill(&mut self) {
        self.lines.truncate(self.written);
    }

    /// Cuts the power. The synced lines remain, and the first `lucky` unsynced ones.
    pub(super) fn cut_power(&mut self, lucky: usize) {
        let kept = self.written.min(self.synced.saturating_add(lucky));
        self.lines.truncate(kept);
        (self.written, self.synced) = (kept, kept);
        self.note_marks();
    }

    /// After a crash, removes the newest checkpoint as if it had still been written in parallel
    /// with the later items. A synced one stays, and so does a run's first, which replaces nothing.
    pub(super) fn lose_checkpoint(&mut self) {
        let is_checkpoint = |line: &Line| matches!(line, Line::Checkpoint(_));
        let newest = self.lines.iter().rposition(is_checkpoint);
        let is_beside = |at: &usize| {
            let before = at.checked_sub(1).map(|before| self.lines[before].place());
            *at >= self.synced && before == Some(self.lines[*at].place())
        };
        if let Some(at) = newest.filter(is_beside) {
            self.lines.remove(at);
            self.written = self.lines.len();
        }
    }

    fn note_marks(&mut self) {
        let place = |count: usize| count.checked_sub(1).map(|last| self.lines[last].place());
        let (written, synced) = (place(self.written), place(self.synced));
        self.marks = Marks {
            written: written.unwrap_or_default(),
            synced: synced.unwrap_or_default(),
        };
    }

    pub(super) fn checkpoint(&mut self, checkpoint: Checkpoint) {
        self.lines.push_back(Line::Checkpoint(Box::new(checkpoint)));
    }

    pub(super) fn put(&mut self, place: Place, item: Item) {
        self.lines.push_back(Line::Item(place, item));
    }

    pub(super) const fn marks(&self) -> Marks {
        self.marks
    }

    /// Returns what a restart would find, or none before the first checkpoint is written.
    pub(super) fn kept(&self) -> Option<Kept> {
        let written = || self.lines.iter().take(self.written);
        let checkpoint = written().rev().find_map(|line| match line {
            Line::Checkpoint(checkpoint) => Some(Checkpoint::clone(checkpoint)),
            Line::Item(..) => None,
        })?;
        let behind = |line: &Line| match line {
            Line::Item(place, item) if *place > checkpoint.upto => Some((*place, item.clone())),
            Line::Item(..) | Line::Checkpoint(_) => None,
        };
        let items: Vec<_> = written().filter_map(behind).collect();
        Some(Kept { checkpoint, items })
    }
}
