//! Finds one match at a time, for `Edit` and addresses.
//!
//! A loop of `Edit` searches again after each match, and often has other searches inside it. The
//! copy that the engine needs is therefore kept, or every match would cost a whole block.

use core::convert::Infallible;

use super::haystack::Haystack;
use super::matcher::{BLOCK_COUNT, Matcher, last_before};
use super::syntax::{Options, parse};
use crate::sam::regexp::error::RegexpError;
use crate::text::{Span, Text};

#[derive(Debug)]
pub(crate) struct Searcher {
    pub(crate) matcher: Matcher,
    /// The block that was searched last. It ends at the end of a line.
    block: Option<Block>,
}

#[derive(Debug)]
struct Block {
    text: Text,
    haystack: Haystack,
}

impl Searcher {
    pub(crate) fn new(pattern: &str) -> Result<Self, RegexpError> {
        Ok(Self {
            matcher: Matcher::new(&parse(pattern, Options::default())?)?,
            block: None,
        })
    }

    /// Finds the first match in `range` that starts at or after `q`.
    pub(crate) fn find_from(&mut self, text: &Text, range: Span, q: u64) -> Option<Span> {
        let range = range.clamped(text.len());
        let end = self.matcher.search_end(text, range.q1);
        let mut start = self.matcher.search_start(text, q);

        while start <= end {
            let block = self.take_block(text, Span::new(start, end));
            let haystack = &self.block.insert(block).haystack;
            let stop = end.min(haystack.span.q1);
            let bytes = haystack.offset_of(text, start)..haystack.offset_of(text, stop);
            let mut position = haystack.positions_from(bytes.start, start);

            if let Some(found) = self.matcher.first(haystack, bytes) {
                let found = Span::new(position(found.start), position(found.end));
                // An empty range, such as a cursor or an empty line, has only this one position.
                let is_inside = range.is_empty() || !self.matcher.is_past_lines(text, range, found);
                return is_inside.then_some(found);
            }
            start = stop + 1;
        }
        None
    }

    /// Returns a block in which a search of `rest` can begin: the last one, if that will do.
    fn take_block(&mut self, text: &Text, rest: Span) -> Block {
        let needed = if self.matcher.is_multiline() {
            rest
        } else {
            Span::at(rest.q0)
        };
        let has_needed = |block: &mut Block| {
            let span = block.haystack.span;
            block.text.is_clone_of(text) && span.q0 <= needed.q0 && needed.q1 <= span.q1
        };

        self.block.take_if(has_needed).unwrap_or_else(|| {
            let end = text.line_end(needed.q1.max(needed.q0 + BLOCK_COUNT));
            let span = Span::new(needed.q0, end);
            Block {
                text: text.clone(),
                haystack: Haystack::new(text, span, self.matcher.keeps_cr()),
            }
        })
    }

    pub(crate) fn find_back(&self, text: &Text, to: u64) -> Option<Span> {
        let last_in = |range| {
            let all =
                (self.matcher).find_all::<Infallible>(text, range, usize::MAX, &|_, _| Ok(()));
            all.map(|mut all| all.pop())
        };
        let Ok(last) = last_before(
            text,
            to.min(text.len()),
            self.matcher.first_reach(),
            &last_in,
        );
        last
    }
}
