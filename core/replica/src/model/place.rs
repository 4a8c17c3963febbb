//! Internal: where the user was in a file, so that it reopens there.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::records::{FILE_PLACE, PathDigest};
use super::state::State;
use crate::ids::ViewId;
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
    /// Returns the place that the session has for a path.
    #[must_use]
    pub fn stored(state: &State, path: &str) -> Option<Self> {
        let top = state.buffer(state.buffer_of(ViewId::Top)?)?;
        Self::decode(FILE_PLACE.at(PathDigest::of(path)).get(top)?)
    }

    fn decode(text: &str) -> Option<Self> {
        let numbers = text.split_whitespace().map(|word| word.parse().ok());
        let numbers: Vec<u64> = numbers.collect::<Option<_>>()?;
        let (&[line, column, len], folds) = numbers.split_first_chunk()?;
        Some(Self {
            line,
            column,
            len,
            folds: folds.as_chunks().0.into(),
        })
    }

    /// Returns the text to store, or none if a file opens like this anyway.
    #[must_use]
    pub fn encode(&self) -> Option<String> {
        let is_start = (self.line, self.column) == (0, 0) && self.folds.is_empty();
        let folds = self
            .folds
            .iter()
            .map(|[header, last]| format!(" {header} {last}"));
        let folds = String::from_iter(folds);
        (!is_start).then(|| format!("{} {} {}{folds}", self.line, self.column, self.len))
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

    /// Sessions store this text, so it must keep its meaning.
    #[test]
    fn the_stored_form_is_read_and_written() {
        let stored = include_str!("../../../../tests/data/file-place-1.txt").trim_end();
        let place = Place::decode(stored).unwrap();
        assert_eq!((place.line, place.column, place.len), (199, 4, 2592));
        assert_eq!(place.folds, [[3, 9], [20, 31]]);
        assert_eq!(place.encode().as_deref(), Some(stored));

        assert_eq!(Place::default().encode(), None);
        assert_eq!(Place::decode("1 x 3"), None);
    }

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
