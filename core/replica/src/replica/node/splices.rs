//! The bounded list of one buffer's recent splices.

use alloc::collections::VecDeque;
use alloc::collections::vec_deque::Iter;
use alloc::vec::Vec;

use crate::ids::{Seq, Version};
use crate::limits;
use crate::text::edit::{Splice, Splices};

/// Estimates the bytes that a change occupies in memory.
fn len(change: &[Splice]) -> usize {
    let texts = change.iter().map(|splice| splice.text.len());
    size_of::<Applied>() + size_of_val(change) + texts.sum::<usize>()
}

/// The splices that made one version, and their entry.
#[derive(Clone, Debug)]
pub(super) struct Applied {
    pub(super) seq: Seq,
    pub(super) splices: Splices,
    /// Whether this node's attachment typed or proposed them.
    pub(super) is_own: bool,
}

/// The changes of one buffer since `floor`, bounded in bytes.
#[derive(Clone, Debug, Default)]
pub struct Recent {
    pub(super) floor: Version,
    /// The highest sequence number of a dropped change.
    pub(super) dropped: Seq,
    /// One change for each version after `floor`.
    pub(super) changes: VecDeque<Applied>,
    len: usize,
}

impl Recent {
    /// Returns an empty list that starts at a version.
    pub(super) fn at(floor: Version) -> Self {
        Self {
            floor,
            ..Self::default()
        }
    }

    /// Returns the version that the changes end at.
    pub(super) fn version(&self) -> Version {
        Version::new(self.floor.raw() + self.changes.len() as u64)
    }

    /// Returns the changes after a version, if that is one of the kept ones.
    pub(super) fn since(&self, base: Version) -> Option<Iter<'_, Applied>> {
        let passed = usize::try_from(base.raw().checked_sub(self.floor.raw())?).ok()?;
        (passed <= self.changes.len()).then(|| self.changes.range(passed..))
    }

    /// Returns the changes up to a version, the newest first, each with whether it is this node's.
    pub(in crate::replica) fn authorship(
        &self,
        version: Version,
    ) -> impl Iterator<Item = (&[Splice], bool)> {
        let changes = self.until(version).rev();
        changes.map(|it| (it.splices.as_slice(), it.is_own))
    }

    /// Returns the changes up to a version.
    pub(super) fn until(&self, version: Version) -> Iter<'_, Applied> {
        let later = self
            .since(version)
            .map_or(self.changes.len(), |it| it.len());
        self.changes.range(..self.changes.len() - later)
    }

    /// Returns whether every change of entries after `after` is still here.
    pub(super) fn is_whole_after(&self, after: Seq) -> bool {
        self.dropped <= after
    }

    /// Adds the changes before `floor`, from a list that has the same history up to there.
    pub(super) fn extend_back(&mut self, earlier: &Self) {
        if earlier.since(self.floor).is_none() {
            return;
        }
        let mut whole = Self::at(earlier.floor);
        whole.dropped = earlier.dropped;
        for change in earlier.until(self.floor).chain(&self.changes) {
            whole.push(change.clone());
        }
        *self = whole;
    }

    /// Forgets the last change.
    pub(super) fn take_back(&mut self) {
        if let Some(change) = self.changes.pop_back() {
            self.len -= len(&change.splices);
        }
    }

    pub(super) fn push(&mut self, change: Applied) {
        self.len += len(&change.splices);
        // Evict first, or the list would double its capacity on reaching the limit.
        while (self.len > limits::RECENT_LEN_MAX || self.changes.len() >= limits::RECENT_COUNT_MAX)
            && let Some(old) = self.changes.pop_front()
        {
            self.note_dropped(&old);
        }
        self.changes.push_back(change);
    }

    /// Drops the changes of the entries up to and including `upto`.
    pub(super) fn drop_upto(&mut self, upto: Seq) {
        while let Some(old) = self.changes.pop_front_if(|change| change.seq <= upto) {
            self.note_dropped(&old);
        }
    }

    fn note_dropped(&mut self, old: &Applied) {
        self.len -= len(&old.splices);
        self.dropped = old.seq;
        self.floor = self.floor.next();
    }
}

/// Returns the changes from `base` to a buffer's current `version`, if all are retained.
pub(super) fn between(
    recent: Option<&Recent>,
    base: Version,
    version: Version,
) -> Option<Vec<&[Splice]>> {
    if base == version {
        return Some(Vec::new());
    }
    let changes = recent?.since(base)?;
    (base < version).then(|| changes.map(|change| change.splices.as_slice()).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::Span;

    fn insertion(number: u64, text_len: usize) -> Applied {
        Applied {
            seq: Seq::new(number),
            splices: Splice::new(Span::at(0), "x".repeat(text_len)).into(),
            is_own: false,
        }
    }

    /// Pushes a change of `text_len` bytes and checks the list's invariants.
    fn check(recent: &mut Recent, number: u64, text_len: usize) {
        recent.push(insertion(number, text_len));
        let lens = recent.changes.iter().map(|change| len(&change.splices));
        assert_eq!(recent.len, lens.sum());
        let count = recent.changes.len() as u64;
        assert_eq!(recent.floor.raw() + count, number);
        assert_eq!(recent.dropped.raw() + count, number);
        assert!(!recent.is_whole_after(Seq::new(number - count - 1)) || count == number);
        assert!(recent.is_whole_after(Seq::new(number - count)));
    }

    #[test]
    fn old_changes_go_when_there_are_too_many_or_too_long_ones() {
        let mut recent = Recent::default();
        let most = limits::RECENT_COUNT_MAX as u64;
        for number in 1..=most {
            recent.push(insertion(number, 1));
        }
        assert_eq!(
            recent.floor,
            Version::default(),
            "at the limit all are kept"
        );
        check(&mut recent, most + 1, 1);
        assert_eq!(recent.changes.len() as u64, most, "past it the oldest goes");
        for number in most + 2..most + 9 {
            check(&mut recent, number, limits::RECENT_LEN_MAX / 3);
        }
        assert_eq!(recent.changes.len(), 2);
        check(&mut recent, most + 9, limits::RECENT_LEN_MAX);
        assert_eq!(recent.changes.len(), 1, "the newest stays, however long");
        check(&mut recent, most + 10, 1);
        assert_eq!(recent.changes.len(), 1);
    }
}
