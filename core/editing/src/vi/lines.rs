//! Lines, numbered from 0, and the columns in them.

use apex_replica::text::{Span, Text};

use crate::cells::{self, Ruler};
use crate::context::Context;

/// Returns the number of the last line.
#[must_use]
pub fn last(text: &Text) -> u64 {
    text.line_of(text.len().saturating_sub(1))
}

/// Returns the number of the line that contains `q`.
#[must_use]
pub fn number(text: &Text, q: u64) -> u64 {
    text.line_of(q.min(text.len().saturating_sub(1)))
}

/// Returns a line without its ending, or the last line if there are fewer.
#[must_use]
pub fn content(text: &Text, line: u64) -> Span {
    around(text, text.line_start(line))
}

/// Returns the line that contains `q`, without its ending.
#[must_use]
pub fn around(text: &Text, q: u64) -> Span {
    text.line_content(q.min(text.len().saturating_sub(1)))
}

/// Returns the lines from `first` to `last` with their endings.
#[must_use]
pub fn span(text: &Text, first: u64, last: u64) -> Span {
    Span::new(content(text, first).q0, text.line_start(last + 1))
}

/// Returns the end of a line's indentation.
#[must_use]
pub fn indent_end(text: &Text, line: u64) -> u64 {
    cells::skip_blanks(text, content(text, line).q0)
}

/// Returns a line's first character that is not blank, or else its last one.
#[must_use]
pub fn first_non_blank(cx: &Context<'_>, line: u64) -> u64 {
    on_character(cx, indent_end(&cx.text, line))
}

/// Returns `q`, or the line's last character if `q` is at its end.
#[must_use]
pub fn on_character(cx: &Context<'_>, q: u64) -> u64 {
    let line = around(&cx.text, q);
    if q < line.q1 || line.is_empty() {
        q.clamp(line.q0, line.q1)
    } else {
        cells::previous(cx, line.q1)
    }
}

/// Returns the end of the character at `q`, or `q` at the end of a line.
#[must_use]
pub fn after_character(cx: &Context<'_>, q: u64) -> u64 {
    cells::next(cx, q).min(around(&cx.text, q).q1.max(q))
}

/// Returns the start of the character or line ending before `q`.
#[must_use]
pub fn before(cx: &Context<'_>, q: u64) -> u64 {
    cells::previous(cx, q).max(cx.text.content_start())
}

/// Returns the column of `q`, in cells.
#[must_use]
pub fn column(cx: &Context<'_>, q: u64) -> u64 {
    Ruler::new(cx).column_of(q)
}

/// Returns the character that covers a column, or the end of a shorter line.
#[must_use]
pub fn at_column(cx: &Context<'_>, line: u64, column: u64) -> u64 {
    match column {
        u64::MAX => content(&cx.text, line).q1,
        _ => Ruler::new(cx).position(line.min(last(&cx.text)), column),
    }
}
