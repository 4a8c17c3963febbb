//! Puts signs back when the edit that displaced them is undone.
//!
//! A sign in deleted text moves to the end of the splice, where Undo's insertion would push it
//! ahead. Layers see only splices, so Undo is recognized by its shape: a splice that ends at the
//! sign and has the opposite lengths. Pasting a line where it was cut has the same effect.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::layer::Layer;
use super::mapping::Mapping;
use crate::text::edit::Splice;

/// The most deletions that the signs of one layer remember together.
const DELETION_COUNT_MAX: usize = 1 << 16;

#[derive(Debug)]
struct Deletion {
    deleted: u64,
    inserted: u64,
    /// Where the sign was in the deleted text.
    offset: u64,
}

/// The deletions at each of [`Layer::sign_ends`], oldest first. Edits neither drop signs nor
/// reorder them, so an index identifies one.
#[derive(Debug, Default)]
pub(crate) struct Displaced(BTreeMap<usize, Vec<Deletion>>);

impl Displaced {
    /// Like [`Layer::apply`]. Returns whether a sign was put back.
    pub(crate) fn apply(&mut self, layer: &mut Layer, change: &[Splice]) -> bool {
        let restored = self.record(layer, change);
        layer.apply(change);
        if restored.is_empty() {
            return false;
        }
        for (index, q) in layer.sign_ends().enumerate() {
            *q = restored.get(&index).copied().unwrap_or(*q);
        }
        layer.sort();
        true
    }

    /// Notes an edit's deletions. Returns the new positions of the ends that it puts back.
    fn record(&mut self, layer: &mut Layer, change: &[Splice]) -> BTreeMap<usize, u64> {
        let mut restored = BTreeMap::new();
        if self.0.is_empty() && change.iter().all(|splice| splice.at.is_empty()) {
            return restored;
        }
        let mapping = Mapping::new(change).joined();
        let depth = DELETION_COUNT_MAX / (2 * layer.items().len()).max(1);
        for (index, &mut q) in layer.sign_ends().enumerate() {
            let Some((old, new)) = mapping.splice_at(q) else {
                continue;
            };
            let earlier = self.0.entry(index).or_default();
            let is_undone =
                |it: &Deletion| q == old.q1 && (it.inserted, it.deleted) == (old.len(), new.len());
            if let Some(undone) = earlier.iter().rposition(is_undone) {
                let back = new.q0 + earlier[undone].offset;
                restored.extend((back != new.q1).then_some((index, back)));
                earlier.truncate(undone);
            } else if !old.is_empty() {
                earlier.push(Deletion {
                    deleted: old.len(),
                    inserted: new.len(),
                    offset: q - old.q0,
                });
                if earlier.len() > depth {
                    earlier.remove(0);
                }
            }
        }
        restored
    }
}
