//! Digests of layers of annotations, at the cost of what changed since the last ones.
//!
//! 1. What annotations say never changes, so it is hashed once, and some of it at a time.
//! 2. Where they are changes with each edit. All their ends, in the order in which they were set,
//!    are the coefficients of a polynomial, as the bytes of a text are of its digest.
//! 3. An end is the sum of the gaps up to its rank. So the polynomial is a sum over the gaps too,
//!    each with a weight that follows from the ranks and stays: gaps that edits changed are taken
//!    out of it and put in again.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use serde::Serialize;

use crate::ids::AttachmentId;
use crate::model::buffer::layer::Layer;
use crate::model::encoding::hash_of;
use crate::small_map::SmallMap;
use crate::text::digest::{BASE, PRIME, reduce, times};

/// Bytes that an annotation is taken for.
const NOTE_LEN: u64 = 64;
/// Bytes of a gap.
const GAP_LEN: u64 = 8;
/// Annotations that are hashed at once.
const BLOCK_COUNT: usize = 64;

type Key = (AttachmentId, String);

/// What is kept of the layers of one buffer between two hashes.
#[derive(Clone, Debug, Default)]
pub(super) struct Layers(SmallMap<Key, Known>);

/// What is kept of one layer.
#[derive(Clone, Debug)]
struct Known {
    /// The layer as it was. It shares its memory with the present one, but for what changed.
    layer: Layer,
    /// Of each gap: the sum of the powers of all ends that it moves.
    weights: Vec<u64>,
    /// The polynomial of the ends.
    ends: u64,
    /// How many annotations were read, and the hash over them.
    read: usize,
    said: [u8; 32],
}

/// What is hashed of a layer.
#[derive(Serialize)]
pub(super) struct Digested<'a> {
    key: &'a Key,
    count: usize,
    ends: u64,
    said: [u8; 32],
}

impl Layers {
    /// Returns about how many bytes the next digests read.
    pub(super) fn unread_len(&self, layers: &BTreeMap<Key, Layer>) -> u64 {
        let unread_len = |(key, layer): (&Key, &Layer)| match self.0.get(key) {
            Some(known) if known.layer.is_moved(layer) => known.unread_len(layer),
            _ => layer.count() as u64 * NOTE_LEN,
        };
        layers.iter().map(unread_len).sum()
    }

    /// Reads about `len` bytes of layers ahead of their digests. Returns whether that is all.
    pub(super) fn read(&mut self, layers: &BTreeMap<Key, Layer>, len: u64) -> bool {
        self.0.retain(|key, _| layers.contains_key(key));
        let (mut left, mut is_all) = (len, true);
        for (key, layer) in layers {
            if !self.0.get(key).is_some_and(|it| it.layer.is_moved(layer)) {
                self.0.insert(key.clone(), Known::new(layer));
            }
            if let Some(known) = self.0.get_mut(key) {
                known.follow(layer);
                is_all &= known.read(&mut left);
            }
        }
        is_all
    }

    /// Returns what is hashed of layers, in their order.
    pub(super) fn digest(&mut self, layers: &BTreeMap<Key, Layer>) -> Vec<Digested<'_>> {
        self.read(layers, u64::MAX);
        let digested = |(key, known): (_, &Known)| Digested {
            key,
            count: known.read,
            ends: known.ends,
            said: known.said,
        };
        self.0.iter().map(digested).collect()
    }
}

impl Known {
    /// Returns what is known of a layer of which nothing was read.
    fn new(layer: &Layer) -> Self {
        let mut weights = alloc::vec![0; 2 * layer.count()];
        let mut power = 1;
        for rank in layer.end_ranks() {
            weights[rank] = power;
            power = times(power, BASE);
        }
        // The gap before an end moves it and all behind it.
        let mut sum = 0;
        for weight in weights.iter_mut().rev() {
            sum = (sum + *weight) % PRIME;
            *weight = sum;
        }
        Self {
            layer: layer.at_zero(),
            weights,
            ends: 0,
            read: 0,
            said: [0; 32],
        }
    }

    /// Takes over where the annotations are by now.
    fn follow(&mut self, layer: &Layer) {
        let (mut gone, mut come) = (0, 0);
        layer.changes(&self.layer, |rank, new, old| {
            let weights = &self.weights[rank..];
            (gone, come) = (weigh(gone, old, weights), weigh(come, new, weights));
        });
        self.ends = (self.ends + come + (PRIME - gone)) % PRIME;
        self.layer = layer.clone();
    }

    /// Reads what annotations say, about `left` bytes of it. Returns whether none is left.
    fn read(&mut self, left: &mut u64) -> bool {
        let notes = self.layer.notes();
        for block in notes[self.read..].chunks(BLOCK_COUNT) {
            if *left == 0 {
                return false;
            }
            *left = left.saturating_sub(block.len() as u64 * NOTE_LEN);
            self.said = hash_of(&(self.said, block));
            self.read += block.len();
        }
        true
    }

    fn unread_len(&self, layer: &Layer) -> u64 {
        let mut len = (layer.count() - self.read) as u64 * NOTE_LEN;
        layer.changes(&self.layer, |_, gaps, _| len += gaps.len() as u64 * GAP_LEN);
        len
    }
}

/// Adds gaps to a sum, each as often as its weight says.
fn weigh(sum: u64, gaps: &[u64], weights: &[u64]) -> u64 {
    gaps.iter().zip(weights).fold(sum, |sum, (gap, weight)| {
        reduce(u128::from(*gap) * u128::from(*weight) + u128::from(sum))
    })
}
