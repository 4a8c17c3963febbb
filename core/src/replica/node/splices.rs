//! The bounded list of one buffer's recent splices.

use alloc::collections::VecDeque;

use crate::ids::{Seq, Version};
use crate::limits;
use crate::text::edit::{Splice, Splices};

/// Returns about how many bytes the splices that made one version of the next take.
fn len(change: &[Splice]) -> usize {
    let texts = change.iter().map(|splice| splice.text.len());
    size_of::<(Seq, Splices)>() + size_of_val(change) + texts.sum::<usize>()
}

/// The changes of one buffer since `floor`, bounded in bytes.
#[derive(Clone, Debug, Default)]
pub struct Recent {
    pub(super) floor: Version,
    /// Highest seq of a change that was dropped.
    pub(super) dropped: Seq,
    /// The splices that made each version of the one before it.
    pub(super) changes: VecDeque<(Seq, Splices)>,
    len: usize,
    /// What the tags say of the buffer besides its name, after the last edit of its text.
    pub(super) standing: Option<Standing>,
}

/// Whether a buffer can be undone and redone, and whether it is modified.
type Standing = (bool, bool, bool);

impl Recent {
    /// Returns that nothing is known of what came before a version.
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

    /// Returns whether every change of entries after `after` is still here.
    pub(super) fn is_whole_after(&self, after: Seq) -> bool {
        self.dropped <= after
    }

    /// Forgets the last change.
    pub(super) fn take_back(&mut self) {
        if let Some((_, change)) = self.changes.pop_back() {
            self.len -= len(&change);
        }
    }

    pub(super) fn push(&mut self, seq: Seq, change: Splices) {
        self.len += len(&change);
        // Before the new one comes, so that the list, which grows by doubling, ends at the limit.
        while (self.len > limits::RECENT_LEN_MAX || self.changes.len() >= limits::RECENT_COUNT_MAX)
            && let Some((seq, old)) = self.changes.pop_front()
        {
            self.len -= len(&old);
            self.dropped = seq;
            self.floor = self.floor.next();
        }
        self.changes.push_back((seq, change));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::Span;

    /// Pushes a change of so many bytes and checks what is known of all.
    fn check(recent: &mut Recent, number: u64, text_len: usize) {
        let splice = Splice::new(Span::at(0), "x".repeat(text_len));
        recent.push(Seq::new(number), splice.into());
        let lens = recent.changes.iter().map(|(_, change)| len(change));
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
            recent.push(Seq::new(number), Splice::new(Span::at(0), "x").into());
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
