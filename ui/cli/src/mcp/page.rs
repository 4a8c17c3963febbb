//! Lines, columns and pages of text.

use std::num::{NonZeroU32, NonZeroUsize};

use apex_replica::text::{Span, Text};
use serde_json::{Value, json};

use super::calls::{Failure, Read};

const LINE_COUNT_DEFAULT: u32 = 2000;
const RESULT_COUNT_DEFAULT: usize = 100;
const RESULT_COUNT_MAX: usize = 1000;
/// The most code points that one call returns.
pub(super) const PAGE_LEN_MAX: u64 = 32_000;

/// Returns how many results a call may return.
pub(super) fn result_count(limit: Option<NonZeroUsize>) -> usize {
    limit
        .map_or(RESULT_COUNT_DEFAULT, NonZeroUsize::get)
        .min(RESULT_COUNT_MAX)
}

/// Puts a number and a tab before each line.
pub(super) fn numbered(text: &str, first: u64) -> String {
    let lines = (first..).zip(text.split_inclusive('\n'));
    lines
        .flat_map(|(number, line)| [format!("{number}\t"), line.into()])
        .collect()
}

pub(super) fn position(
    text: &Text,
    line: Option<NonZeroU32>,
    column: Option<NonZeroU32>,
) -> Result<u64, Failure> {
    let [line, column] = [line, column].map(|it| u64::from(it.map_or(1, NonZeroU32::get)));
    let last = text.line_count();
    if line > last {
        return Err(Failure::Invalid(format!(
            "there is no line {line}; give one from 1 to {last}"
        )));
    }
    let start = text.align(text.line_start(line - 1));
    Ok((start + column - 1).min(text.line_content(start).q1))
}

pub(super) fn line_and_column(text: &Text, at: u64) -> Value {
    let column = at.saturating_sub(text.line_content(at).q0) + 1;
    json!({ "line": text.line_of(at) + 1, "column": column })
}

/// Returns the page that a call asks for. It ends inside a line only if that line is too long.
pub(super) fn span(text: &Text, read: &Read) -> Result<Span, Failure> {
    let start = position(text, read.line, read.column)?;
    let count = u64::from(read.limit.map_or(LINE_COUNT_DEFAULT, NonZeroU32::get));
    let (wanted, limit) = (
        text.line_start(text.line_of(start) + count),
        start + PAGE_LEN_MAX,
    );
    if wanted <= limit {
        return Ok(Span::new(start, wanted));
    }
    let line = text.line_start(text.line_of(limit));
    Ok(Span::new(
        start,
        if line > start {
            line
        } else {
            text.align(limit)
        },
    ))
}
