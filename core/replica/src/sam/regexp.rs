//! Regular expressions over a rope.
//!
//! [`Dialect::Standard`] is the search bar's syntax and engine, in [`standard`]. The other dialects
//! follow sam's rules, which no library offers, and have the engine in `longest`.

mod class;
mod dfa;
mod dialect;
#[cfg(test)]
mod dialect_tests;
mod error;
mod longest;
mod parse;
mod program;
pub mod standard;
mod submatch;
#[cfg(test)]
mod tests;

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use crate::text::{Span, Text};
pub use dialect::{Dialect, EscapeWarning};
pub use error::RegexpError;
use longest::Longest;
pub(crate) use parse::Summary;
pub use program::Submatches;
use standard::Searcher;

/// A compiled regular expression, with what its searches have cached so far.
#[derive(Debug)]
pub struct Regexp(Engine);

#[derive(Debug)]
enum Engine {
    Sam(Box<Longest>),
    Standard(Box<Searcher>),
}

impl Regexp {
    /// Compiles a pattern; see regexp(7) of Plan 9 for what it may hold.
    ///
    /// # Errors
    /// What is wrong with the pattern.
    pub fn new(pattern: &str) -> Result<Self, RegexpError> {
        Self::with_dialect(pattern, Dialect::Raw)
    }

    /// Compiles a pattern written in a dialect.
    ///
    /// # Errors
    /// The pattern is malformed.
    pub fn with_dialect(pattern: &str, dialect: Dialect) -> Result<Self, RegexpError> {
        Ok(Self(match dialect {
            Dialect::Standard => Engine::Standard(Box::new(Searcher::new(pattern)?)),
            Dialect::Raw | Dialect::Sam | Dialect::Extended => {
                Engine::Sam(Box::new(Longest::new(pattern, dialect)?))
            }
        }))
    }

    /// Returns the matcher of a pattern in [`Dialect::Standard`], and none for sam's rules.
    #[must_use]
    pub fn standard(&self) -> Option<&standard::Matcher> {
        match &self.0 {
            Engine::Sam(_) => None,
            Engine::Standard(searcher) => Some(&searcher.matcher),
        }
    }

    /// Finds the first match inside `range`; `^` and `$` look at the text around it.
    pub fn find(&mut self, text: &Text, range: Span) -> Option<Span> {
        self.find_from(text, range, range.q0)
    }

    /// Continues a search of `range` at `q`.
    pub fn find_from(&mut self, text: &Text, range: Span, q: u64) -> Option<Span> {
        match &mut self.0 {
            Engine::Sam(longest) => longest.find(text, Span::new(q, range.q1)),
            Engine::Standard(searcher) => searcher.find_from(text, range, q),
        }
    }

    /// Returns the first position from `q` on where a match may start.
    pub(crate) fn search_start(&self, text: &Text, q: u64) -> u64 {
        match &self.0 {
            Engine::Sam(longest) => longest.search_start(text, q),
            Engine::Standard(searcher) => searcher.matcher.search_start(text, q),
        }
    }

    /// Returns the last position up to `q` where a match may end, but never one before the BOM.
    pub(crate) fn search_end(&self, text: &Text, q: u64) -> u64 {
        match &self.0 {
            Engine::Sam(longest) => longest.search_end(text, q),
            Engine::Standard(searcher) => searcher.matcher.search_end(text, q),
        }
    }

    /// Returns the first `count_max` matches in a range, none overlapping another. An empty match
    /// right behind another one is none.
    #[must_use]
    pub fn find_all(&mut self, text: &Text, range: Span, count_max: usize) -> Vec<Span> {
        let mut all: Vec<Span> = Vec::new();
        let mut q = range.q0;
        while all.len() < count_max
            && q <= range.q1
            && let Some(found) = self.find_from(text, range, q)
        {
            if found.is_empty() && all.last().is_some_and(|last| last.q1 == found.q0) {
                q = found.q0 + 1;
                continue;
            }
            q = found.q1 + u64::from(found.is_empty());
            all.push(found);
        }
        all
    }

    /// Finds the last match that ends at or before `to`.
    pub fn find_back(&mut self, text: &Text, to: u64) -> Option<Span> {
        match &mut self.0 {
            Engine::Sam(longest) => longest.find_back(text, to),
            Engine::Standard(searcher) => searcher.find_back(text, to),
        }
    }

    /// Returns what the groups of a match stand for. `found` is what [`Regexp::find`] returned.
    #[must_use]
    pub fn submatches(&self, text: &Text, found: Span) -> Submatches {
        match &self.0 {
            Engine::Sam(longest) => longest.submatches(text, found),
            Engine::Standard(searcher) => searcher.matcher.submatches(text, found),
        }
    }
}

/// Returns the summary of a pattern. It is empty if the pattern is malformed.
pub(crate) fn summarize(pattern: &str, dialect: Dialect) -> Summary {
    parse::parse(pattern, dialect)
        .map(|parsed| parsed.summary)
        .unwrap_or_default()
}

/// Returns whether a pattern has a repeat such as `*?`, which is lazy in other engines.
#[must_use]
pub fn looks_lazy(pattern: &str) -> bool {
    summarize(pattern, Dialect::Extended)
        .plain_escapes
        .contains(&'?')
}

/// Returns a pattern that matches exactly `text`.
#[must_use]
pub fn escape(text: &str) -> String {
    let mut pattern = String::with_capacity(text.len());
    for c in text.chars() {
        if ".*+?[]()|\\^$".contains(c) {
            pattern.push('\\');
        }
        pattern.push(c);
    }
    pattern
}
