//! Writes a text that may be too long for its row, and keeps the parts that tell the most: the end
//! of a path, and the first match in a line.

use unicode_segmentation::UnicodeSegmentation as _;

use super::{tail, width_of, write};
use crate::layout::Rect;
use crate::theme::Role;
use crate::view::grid::Grid;

/// A match that starts closer than this to the end of its row counts as hidden.
const MATCH_WIDTH_MIN: u16 = 12;

/// Writes one line, and returns the rest of the row. A first word with a slash is taken for a path,
/// as in `src/cart.py` and in `src/cart.py:12: text`.
pub(super) fn write_shortened(
    grid: &mut Grid,
    area: Rect,
    text: &str,
    role: Role,
    matches: &[u32],
) -> Rect {
    if width_of(text) <= area.width {
        return write(grid, area, text, role, matches);
    }

    let whole = Part {
        text,
        matches: matches.into(),
    };
    let (first_word, rest) = whole.split_at(text.find(' ').map_or(text.len(), |space| space + 1));

    let spare_width = area.width.saturating_sub(width_of(rest.text));
    let path_start = match first_word.text.contains('/') {
        true => start_of_path(first_word.text, spare_width.max(area.width / 3)),
        false => 0,
    };
    let area = first_word.write_from(path_start, grid, area, role);
    rest.write_from(rest.start_to_show_match(area.width), grid, area, role)
}

/// Returns a path whole if it fits in a width, and otherwise its end.
pub(super) fn end_of_path(path: &str, width: u16) -> String {
    match start_of_path(path, width) {
        0 => path.into(),
        start => format!("…{}", &path[start..]),
    }
}

/// Like [`start_to_fit`], but leaves out the whole of a folder's name that would be cut.
fn start_of_path(path: &str, width: u16) -> usize {
    match start_to_fit(path, width) {
        0 => 0,
        start => start + path[start..].trim_end_matches('/').find('/').unwrap_or(0),
    }
}

/// Returns the offset from which a text fits in a width, together with the mark of the cut.
fn start_to_fit(text: &str, width: u16) -> usize {
    if width_of(text) <= width {
        return 0;
    }
    text.len() - tail(text, width.saturating_sub(1)).len()
}

struct Part<'a> {
    text: &'a str,
    /// The grapheme clusters to highlight.
    matches: Vec<u32>,
}

impl Part<'_> {
    fn split_at(&self, offset: usize) -> (Self, Self) {
        let (before, after) = self.text.split_at(offset);
        let count = u32::try_from(before.graphemes(true).count()).unwrap_or(u32::MAX);
        let shifted = self.matches.iter().filter_map(|at| at.checked_sub(count));
        let first = Self {
            text: before,
            matches: self.matches.clone(),
        };
        let second = Self {
            text: after,
            matches: shifted.collect(),
        };
        (first, second)
    }

    /// Returns the offset from which the first match is in view, with some text before it.
    fn start_to_show_match(&self, width: u16) -> usize {
        let first = self.matches.iter().min();
        let found = first.and_then(|index| self.text.grapheme_indices(true).nth(*index as usize));
        let Some((offset, _)) = found else { return 0 };

        let before = &self.text[..offset];
        if width_of(before).saturating_add(MATCH_WIDTH_MIN) <= width {
            return 0;
        }
        start_to_fit(before, width / 3).min(start_to_fit(self.text, width))
    }

    fn write_from(&self, offset: usize, grid: &mut Grid, mut area: Rect, role: Role) -> Rect {
        if offset > 0 {
            area = write(grid, area, "…", role, &[]);
        }
        let (_, shown) = self.split_at(offset);
        write(grid, area, shown.text, role, &shown.matches)
    }
}
