//! Recognizes the typing that cannot change a file's hunks, so that it needs no comparison.
//!
//! Comparing only the surroundings of an edit could give other hunks than git's, because those
//! depend on how often each line occurs in the whole file. But the text of a line matters to a
//! comparison in only two ways:
//!
//! 1. It can equal a staged line. A line that equals none is in a hunk, whatever else it says.
//! 2. Its indentation, or its being blank, helps to place the hunks around it.
//!
//! An edit after the first visible character of a line that equals no staged one, neither before
//! nor afterwards, therefore leaves all hunks on their lines.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use apex_sdk::Splice;

/// The lines of a staged text, as sorted hashes. A collision only causes a needless comparison.
pub struct StagedLines(Vec<u64>);

impl StagedLines {
    pub fn new(staged: &str) -> Self {
        let mut hashes = Vec::from_iter(staged.split_inclusive('\n').map(hash));
        hashes.sort_unstable();
        Self(hashes)
    }

    fn may_contain(&self, line: &str) -> bool {
        self.0.binary_search(&hash(line)).is_ok()
    }
}

/// A line of a buffer that equals no staged line, and cannot become the marker of a conflict.
pub struct ChangedLine {
    /// The position of its start.
    start: usize,
    /// Its text, which has a visible character and ends with a line feed.
    text: String,
}

impl ChangedLine {
    /// Returns the line at a position of a buffer's text, if it is such a line.
    pub fn at(buffer: &str, position: usize, staged: &StagedLines) -> Option<Self> {
        let (offset, _) = buffer.char_indices().nth(position)?;
        let start_offset = buffer[..offset].rfind('\n').map_or(0, |end| end + 1);
        let end_offset = offset + buffer[offset..].find('\n')? + 1;
        let text = &buffer[start_offset..end_offset];

        let may_be_marker = text.starts_with(['<', '|', '=', '>']);
        if may_be_marker || text.trim().is_empty() || staged.may_contain(text) {
            return None;
        }

        Some(Self {
            start: position - buffer[start_offset..offset].chars().count(),
            text: text.into(),
        })
    }

    /// Returns the line after an edit of the buffer, or `None` if the hunks may have changed.
    pub fn edited(mut self, splices: &[Splice], staged: &StagedLines) -> Option<Self> {
        for splice in splices.iter().rev() {
            let at = splice.at.range();
            let start = self.offset_of(at.start)?;
            let end = self.offset_of(at.end)?;

            let is_in_indentation = self.text[..start].trim().is_empty();
            // A carriage return can make git convert the line endings of the whole file.
            if is_in_indentation || splice.text.contains(['\n', '\r']) {
                return None;
            }
            self.text.replace_range(start..end, &splice.text);
        }

        if staged.may_contain(&self.text) {
            return None;
        }
        Some(self)
    }

    /// Converts a position of the buffer, unless it is before the line or after its line feed.
    fn offset_of(&self, position: usize) -> Option<usize> {
        let column = position.checked_sub(self.start)?;
        let (offset, _) = self.text.char_indices().nth(column)?;
        Some(offset)
    }
}

fn hash(line: &str) -> u64 {
    let mut hasher = DefaultHasher::new();
    line.hash(&mut hasher);
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use std::ops::Range;

    use super::*;
    use crate::conflict;
    use crate::text::hunks::Ranges;
    use crate::text::lines::Lines;

    /// Few and similar lines, so that hunks are ambiguous and an edit often restores a line.
    const LINES: [&str; 12] = [
        "a\n",
        "aa\n",
        "aé\n",
        "  a\n",
        "  aa\n",
        "\té\n",
        "}\n",
        "\n",
        "  \n",
        "<<<<<<<\n",
        "=======\n",
        ">>>>>>>\n",
    ];
    const TYPED: [&str; 8] = ["", "a", "é", "x", " ", "\t", "\n", "="];

    struct Random(u64);

    impl Random {
        fn below(&mut self, bound: usize) -> usize {
            self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005);
            self.0 = self.0.wrapping_add(1);
            (self.0 >> 33) as usize % bound
        }
    }

    fn splice(at: Range<usize>, text: &str) -> Splice {
        Splice {
            at: at.into(),
            text: text.into(),
        }
    }

    fn hunks_and_conflict_count(staged: &str, buffer: &str) -> (Vec<Ranges>, usize) {
        let hunks = Lines::new(staged, buffer).hunks;
        (hunks, conflict::find(buffer).len())
    }

    /// Edits a random text, and returns how many of the edits needed no comparison.
    fn check_random_edits(seed: u64, line_count: usize, edit_count: usize) -> usize {
        let mut random = Random(seed);
        let staged = String::from_iter((0..line_count).map(|_| LINES[random.below(LINES.len())]));
        let staged_lines = StagedLines::new(&staged);

        let mut buffer = Vec::from_iter(staged.chars());
        let mut expected = hunks_and_conflict_count(&staged, &staged);
        let mut line: Option<ChangedLine> = None;
        let mut cursor = 0;
        let mut skipped_count = 0;
        for _ in 0..edit_count {
            if random.below(6) == 0 {
                cursor = random.below(buffer.len() + 1);
            }
            let start = cursor.saturating_sub(random.below(2));
            let end = buffer.len().min(cursor + random.below(4) / 3);
            let typed = TYPED[random.below(TYPED.len())];
            buffer.splice(start..end, typed.chars());
            cursor = start + typed.chars().count();

            let text = String::from_iter(&buffer);
            let found = hunks_and_conflict_count(&staged, &text);
            line = line.and_then(|line| line.edited(&[splice(start..end, typed)], &staged_lines));
            if line.is_some() {
                assert_eq!(found, expected, "seed {seed}");
                skipped_count += 1;
            } else {
                expected = found;
                line = ChangedLine::at(&text, cursor, &staged_lines);
            }
        }
        skipped_count
    }

    #[test]
    fn an_edit_that_is_not_compared_changes_no_hunk() {
        let skipped_count: usize = (0..200).map(|seed| check_random_edits(seed, 30, 60)).sum();
        assert!(skipped_count > 1000, "{skipped_count}");

        // A text of this length is compared in pieces.
        assert!(check_random_edits(2, 5100, 120) > 0);
    }

    #[test]
    fn a_new_line_is_compared_only_at_its_start_and_where_it_equals_a_staged_one() {
        let staged = StagedLines::new("é\n\tlet\n");
        let mut typed = String::new();
        let mut line: Option<ChangedLine> = None;
        let mut compared = String::new();
        for (position, letter) in (3..).zip("letter = f(1);".chars()) {
            typed.push(letter);
            let key = splice(position..position, &letter.to_string());
            line = line.and_then(|line| line.edited(&[key], &staged));
            if line.is_none() {
                compared.push(letter);
                line = ChangedLine::at(&format!("é\n\t{typed}\n\tlet\n"), position + 1, &staged);
            }
        }
        assert_eq!(compared, "ltt");
    }
}
