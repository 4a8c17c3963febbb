//! The stretches of a text that have changed since some earlier time.

use std::iter;
use std::ops::Range;

use tree_sitter::InputEdit;

/// More stretches than this are joined into one.
const COUNT_MAX: usize = 32;

/// Ranges of bytes in the current text, in order and apart. A deletion leaves an empty one.
#[derive(Clone, Default)]
pub struct Changes(Vec<Range<usize>>);

impl Changes {
    /// Moves the stretches through an edit, and adds its own.
    pub fn edit(&mut self, edit: &InputEdit) {
        let moved = |byte: usize| {
            if byte <= edit.start_byte {
                return byte;
            }
            byte.max(edit.old_end_byte) - edit.old_end_byte + edit.new_end_byte
        };
        for stretch in &mut self.0 {
            *stretch = moved(stretch.start)..moved(stretch.end);
        }

        self.add(iter::once(edit.start_byte..edit.new_end_byte));
    }

    pub fn add(&mut self, stretches: impl IntoIterator<Item = Range<usize>>) {
        self.0.extend(stretches);
        self.0.sort_by_key(|stretch| stretch.start);
        self.0.dedup_by(|next, previous| {
            let touches = next.start <= previous.end;
            if touches {
                previous.end = previous.end.max(next.end);
            }
            touches
        });

        if self.0.len() > COUNT_MAX {
            self.0 = Vec::from_iter(self.extent());
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = Range<usize>> {
        self.0.iter().cloned()
    }

    /// Returns the bytes from the first change to the last.
    pub fn extent(&self) -> Option<Range<usize>> {
        Some(self.0.first()?.start..self.0.last()?.end)
    }

    /// Returns them with a margin on each side, within a text of `len` bytes.
    pub fn widened(&self, margin_len: usize, len: usize) -> Self {
        let widen = |stretch: Range<usize>| {
            stretch.start.saturating_sub(margin_len)..len.min(stretch.end + margin_len)
        };
        let mut wider = Self::default();
        wider.add(self.iter().map(widen));
        wider
    }

    pub fn contains(&self, bytes: &Range<usize>) -> bool {
        self.iter()
            .any(|stretch| stretch.start <= bytes.start && bytes.end <= stretch.end)
    }

    pub fn touches(&self, bytes: &Range<usize>) -> bool {
        self.iter()
            .any(|stretch| stretch.start <= bytes.end && bytes.start <= stretch.end)
    }
}
