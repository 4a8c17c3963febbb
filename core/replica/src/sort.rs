//! Stable sorts that share one copy of the algorithm.
//!
//! The compiler generates a slice's own `sort` once for each type and closure. These methods give
//! the same order with a fraction of the code, but allocate and make an indirect call for each
//! comparison. Very long slices are therefore better left to their own methods.

use alloc::vec::Vec;
use core::cmp::Ordering;

/// Sorts that keep equal items in their order.
pub trait Sort<T> {
    /// Sorts as [`slice::sort_by`] does.
    fn order_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    /// Sorts as [`slice::sort_by_key`] does.
    fn order_by_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K);

    /// Sorts as [`slice::sort_by_cached_key`] does.
    fn order_by_cached_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K);

    /// Sorts as [`slice::sort`] does.
    fn order(&mut self)
    where
        T: Ord,
    {
        self.order_by(T::cmp);
    }
}

impl<T> Sort<T> for [T] {
    fn order_by(&mut self, mut compare: impl FnMut(&T, &T) -> Ordering) {
        let swaps = plan_swaps(self.len(), &mut |a, b| compare(&self[a], &self[b]));
        apply_swaps(self, swaps);
    }

    fn order_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.order_by(|a, b| key(a).cmp(&key(b)));
    }

    fn order_by_cached_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K) {
        let keys: Vec<K> = self.iter().map(key).collect();
        let swaps = plan_swaps(keys.len(), &mut |a, b| keys[a].cmp(&keys[b]));
        apply_swaps(self, swaps);
    }
}

/// Collecting into a `BTreeMap` or `BTreeSet` without a sort.
pub trait Gather: Iterator + Sized {
    /// Inserts the items one by one. [`Iterator::collect`] gives the same result, but generates a
    /// sort and a builder of trees for each use.
    fn gather<C: Default + Extend<Self::Item>>(self) -> C {
        let mut all = C::default();
        all.extend(self);
        all
    }
}

impl<I: Iterator> Gather for I {}

fn apply_swaps<T>(items: &mut [T], swaps: Vec<(usize, usize)>) {
    for (a, b) in swaps {
        items.swap(a, b);
    }
}

/// Returns the swaps that sort `len` items. Items that are in order already cost no allocation.
#[inline(never)]
fn plan_swaps(
    len: usize,
    compare: &mut dyn FnMut(usize, usize) -> Ordering,
) -> Vec<(usize, usize)> {
    if (1..len).all(|index| compare(index - 1, index).is_le()) {
        return Vec::new();
    }
    let mut sources: Vec<usize> = (0..len).collect();
    sources.sort_by(|a, b| compare(*a, *b));
    let mut swaps = Vec::with_capacity(len);
    for start in 0..len {
        // Each swap along the permutation's cycle brings one item to its place.
        let mut place = start;
        loop {
            let source = core::mem::replace(&mut sources[place], place);
            if source == start {
                break;
            }
            swaps.push((place, source));
            place = source;
        }
    }
    swaps
}

#[cfg(test)]
mod tests {
    use super::{Sort, Vec};
    use crate::dice::Dice;

    #[test]
    fn the_order_is_that_of_a_stable_sort() {
        let mut dice = Dice(1);
        for len in (0..200).chain(0..6).chain(0..6) {
            let items: Vec<_> = (0..len).map(|index| (dice.below(9), index)).collect();
            let mut expected = items.clone();
            expected.sort_by_key(|item| item.0);
            let mut results = [items.clone(), items.clone(), items, expected.clone()];
            results[0].order();
            results[1].order_by_key(|item| item.0);
            results[2].order_by_cached_key(|item| item.0);
            results[3].order_by(|a, b| a.0.cmp(&b.0));
            for result in results {
                assert_eq!(result, expected);
            }
        }
    }
}
