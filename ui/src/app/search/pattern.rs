//! A search query: literal text or a regular expression, with smart case.

use std::cell::RefCell;

use apex_core::regexp::{self, Dialect, Regexp, RegexpError};
use apex_core::text::{Span, Text};

/// How many characters a search reads for each key typed. Larger buffers are not counted.
pub(super) const SCAN_COUNT_MAX: u64 = 8_000_000;
const COUNTED_MAX: usize = 10_000;

#[derive(Debug)]
pub(super) struct Pattern {
    pub(super) query: String,
    is_regex: bool,
    /// Searching extends the automaton's cache, also while painting.
    regexp: RefCell<Regexp>,
}

impl Pattern {
    /// Compiles a query, as literal text if there is no dialect.
    pub(super) fn new(query: &str, dialect: Option<Dialect>) -> Result<Self, RegexpError> {
        let is_regex = dialect.is_some();
        let dialect = dialect.unwrap_or(Dialect::Extended);
        let mut source = if is_regex {
            query.into()
        } else {
            regexp::escape(query)
        };
        if dialect == Dialect::Extended && !has_capital(&source) && !source.starts_with("(?i)") {
            source.insert_str(0, "(?i)");
        }
        let regexp = RefCell::new(Regexp::with_dialect(&source, dialect)?);
        Ok(Self {
            query: query.into(),
            is_regex,
            regexp,
        })
    }

    pub(super) fn find(&self, text: &Text, range: Span) -> Option<Span> {
        self.regexp.borrow_mut().find(text, range)
    }

    pub(super) fn all(&self, text: &Text, range: Span, count_max: usize) -> Vec<Span> {
        self.regexp
            .borrow_mut()
            .find_all(text, range.clamped(text.len()), count_max)
    }

    /// Finds the match after or before the selection, wrapping around.
    pub(super) fn beside(&self, text: &Text, dot: Span, is_forward: bool) -> Option<Span> {
        let mut regexp = self.regexp.borrow_mut();
        // The second start steps over an empty match at the cursor.
        let starts = if is_forward {
            [dot.q1, text.len().min(dot.q1 + 1), 0]
        } else {
            [dot.q0, dot.q0.saturating_sub(1), text.len()]
        };
        let mut find = |q| {
            if is_forward {
                regexp.find(text, Span::new(q, text.len()))
            } else {
                regexp.find_back(text, q)
            }
        };
        let found = match find(starts[0]) {
            Some(found) if found == dot => find(starts[1]).filter(|found| *found != dot),
            found => found,
        };
        found.or_else(|| find(starts[2]))
    }

    /// Describes a match's place among all matches, as in `3 of 17`.
    pub(super) fn position(&self, text: &Text, found: Span) -> String {
        if text.len() > SCAN_COUNT_MAX {
            return "found (too large to count)".into();
        }
        let all = self.all(text, Span::new(0, text.len()), COUNTED_MAX + 1);
        if all.len() > COUNTED_MAX {
            return format!("over {COUNTED_MAX} matches");
        }
        format!(
            "{} of {}",
            all.partition_point(|at| at.q0 <= found.q0),
            all.len()
        )
    }

    /// Returns a match's replacement. After a regular expression, the template may have escapes.
    pub(super) fn expand(&self, text: &Text, found: Span, template: &str) -> String {
        if !self.is_regex || !template.contains('\\') {
            return template.into();
        }
        let groups = self.regexp.borrow().submatches(text, found);
        let (mut result, mut chars) = (String::new(), template.chars());
        while let Some(c) = chars.next() {
            match if c == '\\' { chars.next() } else { None } {
                None | Some('\\') => result.push(c),
                Some('n') => result.push('\n'),
                Some('t') => result.push('\t'),
                Some('0') => result += &text.slice(found),
                Some(digit @ '1'..='9') => {
                    result.extend(groups[digit as usize - '1' as usize].map(|at| text.slice(at)));
                }
                Some(other) => result.extend([c, other]),
            }
        }
        result
    }
}

/// Returns whether a regular expression has an upper-case letter outside escapes such as `\S`.
fn has_capital(source: &str) -> bool {
    let mut is_escaped = false;
    source.chars().any(|c| {
        let is_capital = !is_escaped && c.is_uppercase();
        is_escaped = !is_escaped && c == '\\';
        is_capital
    })
}
