//! A binary search that starts near its previous result, because cursors are handled in order.

use core::sync::atomic::{AtomicUsize, Ordering::Relaxed};

/// How many items on each side of the previous result are searched first.
const REACH: usize = 8;

/// The previous result of searching one sorted list.
#[derive(Debug, Default)]
pub(super) struct Finger(AtomicUsize);

impl Clone for Finger {
    fn clone(&self) -> Self {
        Self(self.0.load(Relaxed).into())
    }
}

impl Finger {
    /// Returns the same as [`slice::partition_point`].
    pub(super) fn partition_point<T>(&self, items: &[T], is_before: impl Fn(&T) -> bool) -> usize {
        let end = items.len().min(self.0.load(Relaxed) + REACH);
        let start = end.saturating_sub(2 * REACH);
        let is_near =
            items[..start].last().is_none_or(&is_before) && !items.get(end).is_some_and(&is_before);
        let (start, end) = if is_near {
            (start, end)
        } else {
            (0, items.len())
        };
        let found = start + items[start..end].partition_point(is_before);
        self.0.store(found, Relaxed);
        found
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_previous_search_does_not_change_the_result() {
        let items: [usize; 40] = core::array::from_fn(|index| index);
        for (previous, wanted) in (0..=40).flat_map(|one| (0..=40).map(move |other| (one, other))) {
            let finger = Finger(previous.into());
            assert_eq!(finger.partition_point(&items, |it| *it < wanted), wanted);
        }
    }
}
