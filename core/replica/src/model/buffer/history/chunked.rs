//! A list whose clones share all but its end. The daemon clones the state for each batch, and a
//! macro can put a million steps into one undo group.

use alloc::boxed::Box;
use alloc::vec::Vec;

use once_cell::race::OnceBox;
use rpds::VectorSync;
use serde::ser::SerializeSeq;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

const TAIL_COUNT_MAX: usize = 64;

/// It is encoded like a `Vec`.
#[derive(Clone, Debug)]
pub(super) struct Chunked<T> {
    /// Most lists are short, and have none.
    shared: Option<Box<Shared<T>>>,
    /// Empty only if the list is.
    tail: Vec<T>,
}

#[derive(Clone, Debug)]
struct Shared<T> {
    chunks: VectorSync<Vec<T>>,
    /// A copy of the whole list, if one was needed since the last change.
    flat: OnceBox<Vec<T>>,
}

impl<T: Clone> Chunked<T> {
    pub(super) fn iter(&self) -> impl DoubleEndedIterator<Item = &T> {
        let chunks = self.shared.iter().flat_map(|it| it.chunks.iter());
        chunks.flatten().chain(&self.tail)
    }

    /// Copies a long list.
    pub(super) fn as_slice(&self) -> &[T] {
        let copy = || Box::new(self.iter().cloned().collect::<Vec<T>>());
        match &self.shared {
            Some(shared) => shared.flat.get_or_init(copy).as_slice(),
            None => &self.tail,
        }
    }

    pub(super) fn last_mut(&mut self) -> Option<&mut T> {
        self.tail_mut().last_mut()
    }

    pub(super) fn push(&mut self, item: T) {
        if self.tail.len() >= TAIL_COUNT_MAX {
            let shared = self.shared.get_or_insert_with(|| {
                Box::new(Shared {
                    chunks: VectorSync::new_sync(),
                    flat: OnceBox::new(),
                })
            });
            shared.chunks.push_back_mut(core::mem::take(&mut self.tail));
        }
        self.tail_mut().push(item);
    }

    fn tail_mut(&mut self) -> &mut Vec<T> {
        if let Some(shared) = &mut self.shared {
            shared.flat = OnceBox::new();
        }
        &mut self.tail
    }
}

impl<T> From<Vec<T>> for Chunked<T> {
    fn from(tail: Vec<T>) -> Self {
        Self { shared: None, tail }
    }
}

impl<T: Clone + Serialize> Serialize for Chunked<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut items = serializer.serialize_seq(Some(self.iter().count()))?;
        self.iter().try_for_each(|it| items.serialize_element(it))?;
        items.end()
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Chunked<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Vec::<T>::deserialize(deserializer).map(Self::from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_equals_a_vector_and_a_clone_copies_only_its_end() {
        let mut plain = Vec::new();
        let mut list = Chunked::from(Vec::new());
        for item in 0..300_u32 {
            plain.push(item + 1);
            list.push(item);
            assert_eq!(list.as_slice().last(), Some(&item));
            *list.last_mut().unwrap() += 1;
            assert_eq!(list.as_slice(), plain);
            assert!(list.iter().rev().eq(plain.iter().rev()));
            assert_eq!(postcard::to_vec(&list), postcard::to_vec(&plain));
        }
        let clone = list.clone();
        let pairs = list.iter().zip(clone.iter());
        assert!(pairs.filter(|(a, b)| !core::ptr::eq(*a, *b)).count() <= TAIL_COUNT_MAX);
    }
}
