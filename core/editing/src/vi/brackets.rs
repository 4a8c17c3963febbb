//! Finds brackets by counting them, whatever the buffer's language.

use alloc::vec::Vec;

use apex_replica::text::{Span, Text};

use super::lines;

/// An opening bracket and its closing one.
pub(super) type Pair = [char; 2];

pub(super) const PARENTHESES: Pair = ['(', ')'];
pub(super) const BRACKETS: Pair = ['[', ']'];
pub(super) const BRACES: Pair = ['{', '}'];

/// A search for a bracket that has no partner between it and the starting point.
#[derive(Clone, Copy, Debug)]
pub(super) struct Search {
    pub(super) wanted: char,
    pub(super) partner: char,
    pub(super) is_forward: bool,
    /// Whether brackets in strings and character literals are passed over. From inside a string,
    /// the rest of its line is.
    pub(super) skips_literals: bool,
}

impl Search {
    pub(super) const fn opening([open, close]: Pair) -> Self {
        Self {
            wanted: open,
            partner: close,
            is_forward: false,
            skips_literals: true,
        }
    }

    pub(super) const fn closing([open, close]: Pair) -> Self {
        Self {
            is_forward: true,
            ..Self::opening([close, open])
        }
    }

    /// Searches from the character after or before `from`.
    pub(super) fn find(self, text: &Text, from: u64) -> Option<u64> {
        let (mut line, mut depth) = (lines::around(text, from), 0_u64);
        let is_escaped = is_escaped(text, from) && self.is_bracket(text.char_at(from));
        loop {
            let mut found = self.in_line(text, line, from);
            found.retain(|(q, _)| self::is_escaped(text, *q) == is_escaped);
            if !self.is_forward {
                found.reverse();
            }
            for (q, c) in found {
                match depth {
                    0 if c == self.wanted => return Some(q),
                    _ if c == self.wanted => depth -= 1,
                    _ => depth += 1,
                }
            }
            line = if self.is_forward {
                let next = text.line_end(line.q1) + 1;
                (next < text.len()).then(|| text.line_content(next))?
            } else {
                (line.q0 > text.content_start()).then(|| text.line_content(line.q0 - 1))?
            };
        }
    }

    fn is_bracket(self, c: Option<char>) -> bool {
        c == Some(self.wanted) || c == Some(self.partner)
    }

    /// Returns the brackets of a line that count, in order.
    fn in_line(self, text: &Text, line: Span, from: u64) -> Vec<(u64, char)> {
        let chars: Vec<char> = text.chunks_of(line).flat_map(str::chars).collect();
        let at = |index: usize, offset| chars.get(index.checked_add_signed(offset)?).copied();
        let is_literal = |index| at(index, -1) == Some('\'') && at(index, 1) == Some('\'');
        let (mut found, mut is_in_string, mut starts_in_string) = (Vec::new(), false, false);
        let mut is_escaped = false;
        for (index, (q, c)) in (line.q0..).zip(chars.iter().copied()).enumerate() {
            starts_in_string |= q == from && is_in_string;
            is_in_string ^= c == '"' && !is_escaped && !is_literal(index);
            is_escaped = c == '\\' && !is_escaped;
            let is_ahead = q != from && (q > from) == self.is_forward;
            if is_ahead && self.is_bracket(Some(c)) && !(self.skips_literals && is_literal(index)) {
                found.push((q, c, is_in_string));
            }
        }
        // A line with an odd number of quotes gives no clue to where its strings are.
        let has_strings = self.skips_literals && !is_in_string;
        found.retain(|(.., is_in_string)| !has_strings || *is_in_string == starts_in_string);
        found.into_iter().map(|(q, c, _)| (q, c)).collect()
    }
}

/// Returns whether an odd number of backslashes precede `q`.
pub(super) fn is_escaped(text: &Text, q: u64) -> bool {
    text.chars_before(q).take_while(|c| *c == '\\').count() % 2 == 1
}

/// Returns the partner of the first bracket that is at or after `q` in its line.
pub(super) fn partner(text: &Text, q: u64) -> Option<u64> {
    let mut rest = (q..lines::around(text, q).q1).zip(text.chars_from(q));
    let (at, search) = rest.find_map(|(at, c)| {
        let mut pairs = [PARENTHESES, BRACKETS, BRACES].into_iter();
        let pair = pairs.find(|pair| pair.contains(&c))?;
        let is_opening = c == pair[0];
        Some((
            at,
            if is_opening {
                Search::closing(pair)
            } else {
                Search::opening(pair)
            },
        ))
    })?;
    search.find(text, at)
}
