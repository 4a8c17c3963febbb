//! Finds the parts of a whole text whose blanks are data, which a change of layout must spare.

use alloc::vec::Vec;
use core::ops::Range;

use apex_replica::settings::language::Property;
use apex_replica::text::Span;

use super::entries;
use crate::code::{self, Class, Reading};
use crate::context::Context;
use crate::planning::PlanError;
use crate::syntax::Syntax;
use crate::tags;

/// The languages, besides those that need tabs, in which any blank can be data.
const DATA_LANGUAGES: [&str; 2] = ["csv", "diff"];

/// The strings, here-documents, block scalars, fenced code and preformatted text of a buffer.
#[derive(Debug, Default)]
pub struct Literals {
    /// Sorted and disjoint.
    spans: Vec<Span>,
}

impl Literals {
    /// Reads the whole text.
    ///
    /// # Errors
    /// Fails if all blanks are data, or if a string does not end, so that any text may be in one.
    pub fn of(cx: &Context<'_>) -> Result<Self, PlanError> {
        let Some(syntax) = Syntax::of_buffer(cx) else {
            return Ok(Self::default());
        };
        let is_data = syntax.lineage().any(|name| DATA_LANGUAGES.contains(&name));
        if is_data || syntax.has(Property::NeedsTabs) {
            return Err(PlanError::BlanksAreData);
        }

        let bytes = || code::narrowed(&cx.text, Span::new(syntax.start, cx.text.len()));
        let ranges = if syntax.has(Property::Fences) {
            apex_lexer::fenced_code(&bytes())
        } else if syntax.has(Property::Tags) {
            tags::verbatim(&bytes())
        } else if entries::is_language(syntax) {
            entries::block_scalars(&bytes())
        } else {
            strings(cx, syntax)?
        };

        let position = |index: usize| syntax.start + index as u64;
        let spans = ranges.into_iter();
        let spans = spans.map(|range| Span::new(position(range.start), position(range.end)));
        Ok(Self {
            spans: spans.collect(),
        })
    }

    /// Returns whether the character at a position is part of a literal.
    #[must_use]
    pub fn contains(&self, q: u64) -> bool {
        let next = self.spans.partition_point(|span| span.q1 <= q);
        self.spans.get(next).is_some_and(|span| span.q0 <= q)
    }

    /// Returns whether the line that starts at a position continues a literal.
    pub(crate) fn continue_at(&self, line_start: u64) -> bool {
        line_start > 0 && self.contains(line_start - 1) && self.contains(line_start)
    }
}

fn strings(cx: &Context<'_>, syntax: Syntax<'_>) -> Result<Vec<Range<usize>>, PlanError> {
    let read = |reading| {
        let mut regions = code::all_regions(cx, syntax, reading);
        regions.retain(|region| region.class == Class::String);

        match regions.last() {
            Some(last) if last.spans_lines && !last.is_closed() => {
                let line = cx.text.line_of(syntax.start + last.start as u64);
                Err(PlanError::UnclosedString(line + 1))
            }
            _ => Ok(Vec::from_iter(
                regions.iter().map(|region| region.start..region.end),
            )),
        }
    };

    // A quote without a partner shows that the guess was wrong.
    read(Reading::WholeWithLongQuotes).or_else(|_| read(Reading::Whole))
}
