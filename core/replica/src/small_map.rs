//! An ordered map for a few entries, which generates far less code than a `BTreeMap`.
//!
//! Inserting and removing take linear time. Use it for what is counted in connections, attachments
//! or commands in progress, and never for what grows with the user's data.

use alloc::vec::{self, Vec};
use core::{fmt, mem, ops, slice};

/// A vector sorted by key. Its methods behave as those of `BTreeMap` do.
#[derive(Clone, PartialEq, Eq)]
pub struct SmallMap<K, V>(Vec<(K, V)>);

impl<K, V> SmallMap<K, V> {
    /// Creates an empty map.
    #[must_use]
    pub const fn new() -> Self {
        Self(Vec::new())
    }

    /// Returns the number of entries.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns whether there are no entries.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Removes all entries.
    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// Returns the entries in the order of their keys.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (&K, &V)> + Clone {
        self.0.iter().map(|(key, value)| (key, value))
    }

    /// Returns the entries in the order of their keys, with mutable values.
    pub fn iter_mut(&mut self) -> impl Iterator<Item = (&K, &mut V)> {
        self.0.iter_mut().map(|(key, value)| (&*key, value))
    }

    /// Returns the keys in order.
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + Clone {
        self.0.iter().map(|(key, _)| key)
    }

    /// Returns the values in the order of their keys.
    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + Clone {
        self.0.iter().map(|(_, value)| value)
    }

    /// Returns the mutable values in the order of their keys.
    pub fn values_mut(&mut self) -> impl Iterator<Item = &mut V> {
        self.0.iter_mut().map(|(_, value)| value)
    }

    /// Removes and returns the entry with the least key.
    pub fn pop_first(&mut self) -> Option<(K, V)> {
        (!self.is_empty()).then(|| self.0.remove(0))
    }

    /// Removes and returns the entries that `is_chosen` accepts.
    pub fn remove_if(&mut self, mut is_chosen: impl FnMut(&K, &mut V) -> bool) -> Vec<(K, V)> {
        let chosen = self.0.extract_if(.., |(key, value)| is_chosen(key, value));
        chosen.collect()
    }

    /// Removes the entries that `keep` rejects.
    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.0.retain_mut(|(key, value)| keep(key, value));
    }
}

impl<K: Ord, V> SmallMap<K, V> {
    /// Returns whether `key` has a value.
    pub fn contains_key(&self, key: &K) -> bool {
        self.find(key).is_ok()
    }

    /// Returns the value of `key`.
    pub fn get(&self, key: &K) -> Option<&V> {
        Some(&self.0[self.find(key).ok()?].1)
    }

    /// Returns the entries whose keys are not less than `first`, in order.
    pub fn iter_from(&self, first: &K) -> slice::Iter<'_, (K, V)> {
        let (Ok(start) | Err(start)) = self.find(first);
        self.0[start..].iter()
    }

    /// Returns the mutable value of `key`.
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        let index = self.find(key).ok()?;
        Some(&mut self.0[index].1)
    }

    /// Returns the mutable value of `key`, which `make` supplies if there is none.
    pub fn get_or_insert_with(&mut self, key: K, make: impl FnOnce() -> V) -> &mut V {
        let (found @ Ok(index) | found @ Err(index)) = self.find(&key);
        if found.is_err() {
            self.0.insert(index, (key, make()));
        }
        &mut self.0[index].1
    }

    /// Returns the mutable value of `key`, which is the default if there was none.
    pub fn get_or_default(&mut self, key: K) -> &mut V
    where
        V: Default,
    {
        self.get_or_insert_with(key, V::default)
    }

    /// Sets the value of `key`, and returns the previous one.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.find(&key) {
            Ok(index) => Some(mem::replace(&mut self.0[index].1, value)),
            Err(index) => {
                self.0.insert(index, (key, value));
                None
            }
        }
    }

    /// Removes `key`, and returns its value.
    pub fn remove(&mut self, key: &K) -> Option<V> {
        Some(self.0.remove(self.find(key).ok()?).1)
    }

    fn find(&self, key: &K) -> Result<usize, usize> {
        self.0.binary_search_by(|entry| entry.0.cmp(key))
    }
}

impl<K, V> Default for SmallMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for SmallMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

impl<K: Ord, V> ops::Index<&K> for SmallMap<K, V> {
    type Output = V;

    fn index(&self, key: &K) -> &V {
        self.get(key).expect("the key is in the map")
    }
}

impl<K: Ord, V> Extend<(K, V)> for SmallMap<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
    }
}

impl<K, V> IntoIterator for SmallMap<K, V> {
    type Item = (K, V);
    type IntoIter = vec::IntoIter<(K, V)>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

#[cfg(test)]
mod tests {
    use alloc::collections::BTreeMap;
    use alloc::format;

    use super::SmallMap;
    use crate::dice::Dice;

    #[test]
    fn it_behaves_as_a_btree_map() {
        let mut dice = Dice(1);
        let (mut small, mut tree) = (SmallMap::new(), BTreeMap::new());
        for value in 0..2000_u64 {
            let key = dice.below(20);
            match dice.below(7) {
                0 => assert_eq!(small.insert(key, value), tree.insert(key, value)),
                1 => assert_eq!(small.remove(&key), tree.remove(&key)),
                2 => assert_eq!(small.get_or_default(key), tree.entry(key).or_default()),
                3 => assert_eq!(small.get_mut(&key), tree.get_mut(&key)),
                4 => assert_eq!(small.pop_first(), tree.pop_first()),
                5 => {
                    let removed = small.remove_if(|it, _| it % 9 == key).into_iter();
                    assert!(removed.eq(tree.extract_if(.., |it, _| it % 9 == key)));
                }
                _ => {
                    small.retain(|_, value| *value % 20 != key);
                    tree.retain(|_, value| *value % 20 != key);
                }
            }
            assert_eq!(small.get(&key), tree.get(&key));
            let rest = small.iter_from(&key).map(|(key, value)| (key, value));
            assert!(rest.eq(tree.range(key..)));
            assert_eq!(format!("{small:?}"), format!("{tree:?}"));
        }
        assert!(small.into_iter().eq(tree));
    }
}
