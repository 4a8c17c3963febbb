//! Grapheme clusters, columns and margins of unwrapped lines.

use alloc::string::String;
use core::iter::from_fn;

use apex_replica::settings::indent;
use apex_replica::text::reader::Reader;
use apex_replica::text::{Span, Text, cluster, escaped_byte};
use unicode_width::UnicodeWidthChar as _;

use super::context::Context;

/// How far back a certain cluster boundary is searched for. It is even, to keep flags in pairs.
const LOOKBACK_COUNT_MAX: usize = 1024;

pub(super) const fn is_blank(c: char) -> bool {
    matches!(c, ' ' | '\t')
}

/// Returns the end of the spaces and tabs at `q`.
pub(super) fn skip_blanks(text: &Text, q: u64) -> u64 {
    q + text.chars_from(q).take_while(|c| is_blank(*c)).count() as u64
}

/// Returns the start of the spaces and tabs before `q`.
pub(super) fn skip_blanks_back(text: &Text, q: u64) -> u64 {
    q - text.chars_before(q).take_while(|c| is_blank(*c)).count() as u64
}

/// Returns the spaces and tabs at the start of the line that contains `q`.
pub(super) fn margin(text: &Text, q: u64) -> Span {
    let start = text.align(text.line_start(text.line_of(q)));
    Span::new(start, skip_blanks(text, start))
}

/// Returns a line, given its number from 0, without its ending.
pub(super) fn line(text: &Text, number: u64) -> Span {
    text.line_content(text.line_start(number))
}

/// Returns whether a line, given without its ending, holds only spaces and tabs.
pub(super) fn is_blank_line(text: &Text, line: Span) -> bool {
    skip_blanks(text, line.q0) >= line.q1
}

/// Returns the end of the cluster at `q`.
pub(super) fn next(cx: &Context<'_>, q: u64) -> u64 {
    clusters(cx, q).next().map_or(q, |cluster| cluster.end)
}

/// Returns the start of the cluster before `q`.
pub(super) fn previous(cx: &Context<'_>, q: u64) -> u64 {
    let mut before = cx.text.chars_before(q).take(LOOKBACK_COUNT_MAX);
    let (Some(mut right), mut start) = (before.next(), q.saturating_sub(1)) else {
        return q;
    };
    for left in before {
        // Two printable ASCII characters are two clusters.
        if start + 1 == q && matches!((left, right), (' '..='~', ' '..='~')) {
            return start;
        }
        if !cluster::may_extend(left, right) {
            break;
        }
        (right, start) = (left, start - 1);
    }
    let start = cx.text.align(start);
    let ends = clusters(cx, start).map(|cluster| cluster.end);
    ends.take_while(|end| *end < q).last().unwrap_or(start)
}

/// Like [`next`], for one of many nearby positions.
pub(super) fn next_in(cx: &Context<'_>, reader: &Reader<'_>, q: u64) -> u64 {
    match starts_plainly(reader.chars_from(q)) {
        true => q + 1,
        false => next(cx, q),
    }
}

/// Like [`previous`], for one of many nearby positions.
pub(super) fn previous_in(cx: &Context<'_>, reader: &Reader<'_>, q: u64) -> u64 {
    match starts_plainly(reader.chars_before(q)) {
        true => q - 1,
        false => previous(cx, q),
    }
}

/// Returns whether the first character is certain to be a cluster of its own, in either direction.
fn starts_plainly(chars: impl Iterator<Item = char>) -> bool {
    chars.take(2).filter(|c| c.is_ascii() && *c != '\r').count() == 2
}

struct Cluster {
    end: u64,
    /// `None` for a tab.
    width: Option<u16>,
}

/// Returns the clusters from `q` on, divided as the UI draws them.
fn clusters<'a>(cx: &'a Context<'_>, mut q: u64) -> impl Iterator<Item = Cluster> + 'a {
    let extends = if cx.is_terminal {
        cluster::extends_cell
    } else {
        cluster::extends
    };
    let is_byte = |c: char| escaped_byte(c).is_some() && !cx.is_terminal;
    let (mut chars, mut text) = (cx.text.chars_from(q).peekable(), String::new());
    from_fn(move || {
        let first = chars.next()?;
        let is_plain = |c: &char| matches!(c, ' '..='~');
        if is_plain(&first) && chars.peek().is_some_and(is_plain) {
            q += 1;
            return Some(Cluster {
                end: q,
                width: Some(1),
            });
        }

        text.clear();
        text.push(first);
        let is_spelled_out = first.is_control() || first.width() == Some(0) || is_byte(first);
        if first == '\r' {
            text.extend(chars.next_if_eq(&'\n'));
        } else if !is_spelled_out {
            while let Some(c) = chars.next_if(|c| !is_byte(*c) && extends(&text, *c)) {
                text.push(c);
            }
        }
        q += text.chars().count() as u64;
        Some(Cluster {
            end: q,
            width: (first != '\t').then(|| cluster::width(&text)),
        })
    })
}

/// Converts between positions and columns. It continues from its last answer, so that any number
/// of ascending questions about one line read that line once.
pub(super) struct Ruler<'a> {
    cx: &'a Context<'a>,
    tab_width: u64,
    line: Span,
    q: u64,
    column: u64,
}

impl<'a> Ruler<'a> {
    pub(super) fn new(cx: &'a Context<'a>) -> Self {
        let line = line(&cx.text, 0);
        Self {
            cx,
            tab_width: indent::tab_stop(&cx.settings).into(),
            line,
            q: line.q0,
            column: 0,
        }
    }

    pub(super) fn column_of(&mut self, q: u64) -> u64 {
        if !(self.q..=self.line.q1).contains(&q) {
            self.start(self.cx.text.line_content(q));
        }
        self.advance(|end, _| end <= q);
        self.column
    }

    /// Returns the last position in a line that is not to the right of `column`.
    pub(super) fn position(&mut self, number: u64, column: u64) -> u64 {
        let line = line(&self.cx.text, number);
        if line != self.line || column < self.column {
            self.start(line);
        }
        self.advance(|_, end_column| end_column <= column);
        self.q
    }

    const fn start(&mut self, line: Span) {
        (self.line, self.q, self.column) = (line, line.q0, 0);
    }

    /// Passes clusters for as long as `may_pass` accepts the position and column after them.
    fn advance(&mut self, may_pass: impl Fn(u64, u64) -> bool) {
        for Cluster { end, width } in clusters(self.cx, self.q) {
            let to_tab_stop = self.tab_width - self.column % self.tab_width;
            let column = self.column + width.map_or(to_tab_stop, u64::from);
            if end > self.line.q1 || !may_pass(end, column) {
                break;
            }
            (self.q, self.column) = (end, column);
        }
    }
}
