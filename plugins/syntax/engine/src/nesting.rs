//! Bounds the depth of Markdown and YAML blocks before they are parsed.
//!
//! The scanners of these grammars overflow a fixed buffer at about 250 open blocks, which would
//! abort the tool. At most two open blocks start in the same column, so counting columns suffices.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use apex_sdk::Rope;

const COLUMN_COUNT_MAX: usize = 120;

/// The columns in which a block may have started.
#[derive(Default)]
pub struct Nesting(BTreeSet<usize>);

impl Nesting {
    /// Adds the column of each list or quote marker that starts a line, and of the text after them.
    pub fn scan(&mut self, text: &Rope, lines: RangeInclusive<usize>) {
        for line in text.lines_at(*lines.start()).take(lines.count()) {
            let (mut column, mut previous) = (0, ' ');
            for next in line.chars() {
                match (previous, next) {
                    (' ' | '\t' | '>' | '-' | '+' | '*' | '?' | ':' | '.' | ')', ' ' | '\t') => {}
                    ('0'..='9', '0'..='9' | '.' | ')') => {}
                    (' ' | '\t' | '>' | '\u{feff}', _) if !self.is_too_deep() => {
                        self.0.insert(column);
                    }
                    _ => break,
                }
                column += if next == '\t' { 4 - column % 4 } else { 1 };
                previous = next;
            }
        }
    }

    pub fn is_too_deep(&self) -> bool {
        self.0.len() > COLUMN_COUNT_MAX
    }
}
