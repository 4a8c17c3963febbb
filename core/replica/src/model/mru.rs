//! A persistent map that has its most recently used entry at hand.
//!
//! 1. Typing changes one shard again and again: a key must cost the same in a session of ten shards
//!    and in one of ten thousand.
//! 2. A clone shares everything, as that of the map below does.
//! 3. The entry at hand leaves its place in the map empty, so that order and size are the map's.

use core::ops::Bound;

use rpds::RedBlackTreeMapSync;
use serde::ser::SerializeMap;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// A map in order of its keys. Finding the entry that was changed last costs a comparison, any
/// other one the logarithm of the size.
#[derive(Clone, Debug)]
pub struct MruMap<K: Ord, V> {
    /// All keys; the value at hand is missing.
    all: RedBlackTreeMapSync<K, Option<V>>,
    last: Option<(K, V)>,
}

impl<K: Copy + Ord, V: Clone> MruMap<K, V> {
    /// Returns an empty map.
    #[must_use]
    pub fn new() -> Self {
        Self {
            all: RedBlackTreeMapSync::new_sync(),
            last: None,
        }
    }

    /// Returns how many entries there are.
    #[must_use]
    pub fn len(&self) -> usize {
        self.all.size()
    }

    /// Returns whether there are none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Returns whether there is an entry of this key.
    #[must_use]
    pub fn contains_key(&self, key: &K) -> bool {
        self.get(key).is_some()
    }

    /// Returns a value.
    #[must_use]
    #[inline]
    pub fn get(&self, key: &K) -> Option<&V> {
        match &self.last {
            Some((last, value)) if last == key => Some(value),
            _ => self.all.get(key)?.as_ref(),
        }
    }

    /// Returns a value to change, which lies at hand from now on.
    #[inline]
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        if self.last.as_ref().is_none_or(|(last, _)| last != key) {
            let value = self.all.get_mut(key)?.take()?;
            self.put_last(*key, value);
        }
        self.last.as_mut().map(|(_, value)| value)
    }

    /// Lays an entry at hand whose place in the map is empty, and the one before it back.
    #[inline(never)]
    fn put_last(&mut self, key: K, value: V) {
        if let Some((old, value)) = self.last.replace((key, value))
            && let Some(place) = self.all.get_mut(&old)
        {
            *place = Some(value);
        }
    }

    /// Sets a value, which lies at hand from now on.
    pub fn insert(&mut self, key: K, value: V) {
        if let Some(old) = self.get_mut(&key) {
            *old = value;
            return;
        }
        self.all.insert_mut(key, None);
        self.put_last(key, value);
    }

    /// Returns a value to change, which lies at hand from now on; a new one if there is none.
    ///
    /// # Panics
    /// Never: it is there by then.
    pub fn get_or_insert_with(&mut self, key: K, new: impl FnOnce() -> V) -> &mut V {
        if self.get_mut(&key).is_none() {
            let value = new();
            self.all.insert_mut(key, None);
            self.put_last(key, value);
        }
        let last = self.last.as_mut().map(|(_, value)| value);
        last.expect("it is there by now")
    }

    /// Takes an entry out.
    pub fn remove(&mut self, key: &K) -> Option<V> {
        self.get_mut(key)?;
        let (_, value) = self.last.take()?;
        self.all.remove_mut(key);
        Some(value)
    }

    /// Takes all entries out.
    pub fn clear(&mut self) {
        *self = Self::new();
    }

    /// Keeps only the entries that a test is true of.
    pub fn retain(&mut self, mut is_kept: impl FnMut(&K, &V) -> bool) {
        let kept = self.iter().filter(|(key, value)| is_kept(key, value));
        *self = kept.map(|(key, value)| (*key, value.clone())).collect();
    }

    /// Returns the entries in order.
    pub fn iter(&self) -> impl Iterator<Item = (&K, &V)> {
        self.range(Bound::Unbounded)
    }

    /// Returns the entries from a key on, in order.
    pub fn range(&self, from: Bound<K>) -> impl Iterator<Item = (&K, &V)> {
        let last = self.last.as_ref().map(|(_, value)| value);
        let all = self.all.range((from, Bound::Unbounded));
        all.filter_map(move |(key, value)| Some((key, value.as_ref().or(last)?)))
    }

    /// Returns the keys in order.
    pub fn keys(&self) -> impl Iterator<Item = &K> {
        self.all.keys()
    }
}

impl<K: Copy + Ord, V: Clone> Default for MruMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: Copy + Ord, V: Clone> FromIterator<(K, V)> for MruMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let entries = entries.into_iter().map(|(key, value)| (key, Some(value)));
        Self {
            all: entries.collect(),
            last: None,
        }
    }
}

impl<K: Copy + Ord + Serialize, V: Clone + Serialize> Serialize for MruMap<K, V> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(self.len()))?;
        for (key, value) in self.iter() {
            map.serialize_entry(key, value)?;
        }
        map.end()
    }
}

impl<'de, K, V> Deserialize<'de> for MruMap<K, V>
where
    K: Copy + Ord + Deserialize<'de>,
    V: Clone + Deserialize<'de>,
{
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        // An entry is read as one of a map whose values are all there.
        let all = RedBlackTreeMapSync::<K, V>::deserialize(deserializer)?;
        Ok(all
            .iter()
            .map(|(key, value)| (*key, value.clone()))
            .collect())
    }
}

#[cfg(test)]
mod tests {
    use alloc::collections::BTreeMap;
    use alloc::vec::Vec;

    use super::*;
    use crate::dice::Dice;

    #[test]
    fn it_is_the_map_that_it_stands_for() {
        let mut dice = Dice(1);
        let mut plain = BTreeMap::new();
        let mut map = MruMap::new();
        for number in 0..5000 {
            let key = dice.below(12);
            match dice.below(6) {
                0 => assert_eq!(map.remove(&key), plain.remove(&key)),
                1 => assert_eq!(map.get_mut(&key), plain.get_mut(&key)),
                2 => {
                    let value = map.get_or_insert_with(key, || number);
                    assert_eq!(value, plain.entry(key).or_insert(number));
                }
                3 => {
                    map.retain(|known, _| *known != key);
                    plain.retain(|known, _| *known != key);
                }
                _ => {
                    map.insert(key, number);
                    plain.insert(key, number);
                }
            }
            assert_eq!(map.get(&key), plain.get(&key));
            assert_eq!(map.len(), plain.len());
            assert!(map.iter().eq(&plain) && map.keys().eq(plain.keys()));
            let behind = plain.range((Bound::Excluded(key), Bound::Unbounded));
            assert!(map.range(Bound::Excluded(key)).eq(behind));
            let bytes = postcard::to_vec(&map).unwrap();
            assert_eq!(bytes, postcard::to_vec(&plain).unwrap());
            let read: MruMap<u64, i32> = postcard::from_bytes(&bytes).unwrap();
            assert_eq!(
                read.iter().collect::<Vec<_>>(),
                plain.iter().collect::<Vec<_>>()
            );
        }
    }

    #[test]
    fn a_clone_keeps_what_it_was() {
        let mut map: MruMap<u64, u64> = (0..100).map(|key| (key, 0)).collect();
        let old = map.clone();
        for key in [3, 3, 70, 3] {
            *map.get_mut(&key).unwrap() += 1;
        }
        assert!(old.iter().all(|(_, value)| *value == 0));
        assert_eq!((map.get(&3), map.get(&70)), (Some(&3), Some(&1)));
    }
}
