//! Where the user was in a file, so that it reopens there.

use alloc::vec::Vec;

use crate::text::Text;

/// Lines and columns count from 0. They suit a file that has changed better than offsets do.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Place {
    pub line: u64,
    pub column: u64,
    /// The length of the text. The folds apply only to a text of this length.
    pub len: u64,
    /// The header and the last line of each closed fold.
    pub folds: Vec<[u64; 2]>,
}

impl Place {
    /// Returns whether a file opens like this anyway, so that it need not be stored.
    #[must_use]
    pub const fn is_start(&self) -> bool {
        self.line == 0 && self.column == 0 && self.folds.is_empty()
    }

    /// Returns the nearest position that a text has.
    #[must_use]
    pub fn position_in(&self, text: &Text) -> u64 {
        let start = text.line_start(self.line.min(text.line_of(text.len())));
        let q = start.saturating_add(self.column).min(text.line_end(start));
        text.align(q)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_place_beyond_a_shorter_text_is_at_its_end() {
        let text = Text::from("ab\r\ncd");
        for (line, column, q) in [(0, 1, 1), (0, 9, 2), (1, 1, 5), (7, u64::MAX, 6)] {
            let place = Place {
                line,
                column,
                ..Place::default()
            };
            assert_eq!(place.position_in(&text), q, "{line}:{column}");
        }
    }
}
