//! Brackets and quotes: closing them automatically, and surrounding text with them.

use alloc::vec::Vec;

use apex_replica::model::entry::BufferKind;
use apex_replica::model::switch::truth;
use apex_replica::plan::Plan;
use apex_replica::selection::Selection;
use apex_replica::settings::language::Property;
use apex_replica::sort::Sort;
use apex_replica::text::edit::Splice;
use apex_replica::text::reader::Reader;
use apex_replica::text::{Span, Text};
use apex_replica::word::is_word;
use ecow::EcoString;

use super::cells::{margin, skip_blanks};
use super::code::Class;
use super::context::Context;
use super::delimiters::{Pair, Pairs, QUOTES, Quotes, closer_of, is_closer};
use super::planning::{self, Builder, PlanError};
use super::syntax::Syntax;

/// The setting that turns automatic pairs `on` or `off`.
const SETTING: &str = "pairs";
/// Besides whitespace, the characters in front of which a pair is closed. The list is VS Code's.
const CLOSE_BEFORE: &str = ";:.,=}])>";
/// In a sentence, a quote after one of these ends a quotation, perhaps from an earlier line.
const CLAUSE_ENDS: &str = ".,;!?)";
/// A cursor that moves further than this has left its automatic pairs.
const REACH_COUNT_MAX: u64 = 256;

/// Types one character at each selection, as far as it concerns pairs.
pub(super) struct AutoPairs<'a> {
    cx: &'a Context<'a>,
    typed: char,
    reader: Reader<'a>,
    quotes: Quotes<'a>,
    /// The end of the line on which the previous cursor has typed a quote without a closer.
    quotation_end: Option<u64>,
}

impl<'a> AutoPairs<'a> {
    /// Returns `None` if pairs are off or `typed` is not part of one.
    pub(super) fn new(cx: &'a Context<'a>, typed: char) -> Option<Self> {
        let is_on = || match cx.settings.get(SETTING) {
            Some(value) => truth(value) == Some(true) && cx.buffer.kind() == BufferKind::File,
            None => cx.is_source(),
        };
        ((closer_of(typed).is_some() || is_closer(typed)) && is_on()).then(|| Self {
            cx,
            typed,
            reader: Reader::new(&cx.text),
            quotes: Quotes::new(cx, 0),
            quotation_end: None,
        })
    }

    /// Types an opener with its closer. Returns `None` if it is to be typed like any other.
    pub(super) fn open(&mut self, out: &mut Builder, at: Selection) -> Option<Selection> {
        let close = closer_of(self.typed)?;
        if !at.is_empty() {
            return self.surrounds(at.span()).then(|| {
                let start = out.replace(Span::at(at.span().q0), self.typed).q1;
                let end = out.replace(Span::at(at.span().q1), close).q0;
                let inside = at.with_span(Span::new(start, end)).with_goal(None);
                inside.with_closers(at.closers().saturating_add(1))
            });
        }
        if self.quotation_end.take().is_some_and(|end| at.head <= end) {
            return None;
        }
        if !self.closes(at.head, close) {
            let is_quote = close == self.typed;
            self.quotation_end = is_quote.then(|| self.reader.line_content(at.head).q1);
            return None;
        }
        let pair = out.replace(at.span(), EcoString::from_iter([self.typed, close]));
        Some(Selection::cursor(pair.q0 + 1).with_closers(at.closers().saturating_add(1)))
    }

    /// Steps over a closer that was inserted automatically. If Enter has moved it to the next line,
    /// typing it on the blank line above pulls it back, so that no block is closed twice.
    pub(super) fn type_over(&mut self, out: &mut Builder, at: Selection) -> Option<Selection> {
        let (text, q) = (&self.cx.text, at.head);
        let closers = at.closers().checked_sub(1)?;
        if !at.is_empty() {
            // Another quote surrounds the selection again, as for a docstring.
            let is_bracket = is_closer(self.typed) && !QUOTES.contains(&self.typed);
            let Span { q0, q1 } = at.span();
            return (is_bracket && text.char_at(q1) == Some(self.typed)).then(|| {
                out.replace(Span::new(q0, q1), "");
                Selection::cursor(out.replace(Span::at(q1 + 1), "").q1).with_closers(closers)
            });
        }
        if !is_closer(self.typed) || self.is_escaped_quote(q) {
            return None;
        }
        let mut closer = q;
        if text.char_at(q) != Some(self.typed) {
            let (line, below) = (text.line_content(q), text.line_start(text.line_of(q) + 1));
            closer = skip_blanks(text, below);
            let is_alone = margin(text, q).q1 == line.q1 && !out.has_passed(line.q0);
            if !is_alone || text.char_at(closer) != Some(self.typed) {
                return None;
            }
            out.replace(Span::new(line.q0, below), "");
        }
        let after = out.replace(Span::at(closer + 1), "").q1;
        Some(Selection::cursor(after).with_closers(closers))
    }

    /// A backslash escapes nothing in prose, comments and raw strings.
    fn is_escaped_quote(&mut self, q: u64) -> bool {
        QUOTES.contains(&self.typed)
            && is_escaped(&self.cx.text, q)
            && self.quotes.class(q) == Some(Class::String)
            && self.quotes.around(q).is_some_and(|it| it.inside.q1 != q)
    }

    /// Typing replaces selected whitespace, and one quote with another.
    fn surrounds(&self, span: Span) -> bool {
        let selected = || self.cx.text.chunks_of(span).flat_map(str::chars);
        let is_quote = |c| QUOTES.contains(&c);
        let swaps_quote = span.len() == 1 && is_quote(self.typed) && selected().all(is_quote);
        !swaps_quote && !selected().all(char::is_whitespace)
    }

    fn closes(&mut self, q: u64, close: char) -> bool {
        let typed = self.typed;
        let is_quote = QUOTES.contains(&typed);
        let has_room = self.reader.chars_from(q).next().is_none_or(|next| {
            next.is_whitespace()
                || CLOSE_BEFORE.contains(next)
                || !is_quote && QUOTES.contains(&next)
        });
        let syntax = self.quotes.syntax;
        let listed = syntax.map_or("", |it| it.get(Property::AutoClose));
        let is_wanted = has_room && (listed.is_empty() || listed.contains(typed));
        let previous = self.reader.chars_before(q).next();
        let has_characters = syntax.is_some_and(|it| it.has(Property::CharLiterals));
        if !is_wanted || previous == Some('\\') || has_characters && previous == Some('\'') {
            return false;
        }
        if !is_quote {
            return self.quotes.class(q).is_none() && !self.quotes.is_unmatched(q, close);
        }
        let is_lone = |it: Syntax<'_>| it.has(Property::Prose) || it.has(Property::CharLiterals);
        let is_apostrophe = typed == '\''
            && (syntax.is_none_or(is_lone) || self.quotes.class(q) == Some(Class::Comment));
        let is_sentence = self.cx.is_prose() || self.quotes.class(q) == Some(Class::Comment);
        // The third quote of `"""` must not open a fourth.
        let continues_text = previous.is_some_and(|previous| {
            previous == typed
                || is_sentence && CLAUSE_ENDS.contains(previous)
                || is_word(previous) && !self.quotes.follows_prefix(q)
        });
        !is_apostrophe && !continues_text && self.quotes.around(q).is_none()
    }
}

fn is_escaped(text: &Text, q: u64) -> bool {
    text.chars_before(q).take_while(|c| *c == '\\').count() % 2 == 1
}

/// Returns whether a cursor is inside an empty pair whose closer was inserted automatically.
pub(super) fn is_in_empty_pair(text: &Text, cursor: Selection) -> bool {
    let expected = || closer_of(text.chars_before(cursor.head).next()?);
    cursor.closers() > 0
        && expected().is_some_and(|close| text.char_at(cursor.head) == Some(close))
        && !is_escaped(text, cursor.head - 1)
}

/// Returns how many automatic closers remain after a cursor moves to `to`, or erases up to it.
pub(super) fn closers_after(text: &Text, from: Selection, to: u64) -> u8 {
    let passed = Selection::new(from.head, to).span();
    if from.closers() == 0 || passed.len() > REACH_COUNT_MAX {
        return 0;
    }
    let leaves_pair = |c: &char| {
        if to > from.head {
            is_closer(*c)
        } else {
            closer_of(*c).is_some()
        }
    };
    let left = text.slice(passed).chars().filter(leaves_pair).count();
    u8::try_from(left).map_or(0, |left| from.closers().saturating_sub(left))
}

/// Puts each selection between `open` and its closer. At a cursor, it changes the pair there.
///
/// # Errors
/// [`PlanError::NoPair`] if nothing is selected or enclosed.
pub fn surround(cx: &Context<'_>, open: char) -> Result<Plan, PlanError> {
    let close = closer_of(open).unwrap_or(open);
    let mut splices = replace_enclosing(cx, [open, close].map(Some), Selection::is_empty);
    for span in cx.selections.spans().filter(|span| !span.is_empty()) {
        splices.push(Splice::new(Span::at(span.q0), open));
        splices.push(Splice::new(Span::at(span.q1), close));
    }
    sorted_plan(cx, splices)
}

/// Removes the innermost brackets or quotes at or around each selection.
///
/// # Errors
/// [`PlanError::NoPair`] if there are none.
pub fn unwrap(cx: &Context<'_>) -> Result<Plan, PlanError> {
    sorted_plan(cx, replace_enclosing(cx, [None; 2], |_| true))
}

/// Returns unsorted splices that replace the pair at each wanted selection.
fn replace_enclosing(
    cx: &Context<'_>,
    [open, close]: [Option<char>; 2],
    is_wanted: fn(Selection) -> bool,
) -> Vec<Splice> {
    let mut pairs = Pairs::new(cx);
    let wanted = cx.selections.iter().filter(|at| is_wanted(**at));
    let replace = |at: Span, new: Option<char>| {
        let is_quote = |c| QUOTES.contains(&c);
        // Triple quotes stay triple, because their text can span lines.
        let is_triple = at.len() == 3 && cx.text.slice(at).chars().chain(new).all(is_quote);
        let count = if is_triple { 3 } else { 1 };
        Splice::new(at, EcoString::from_iter(new).repeat(count))
    };
    let both = |Pair { inside, whole }| {
        [
            replace(Span::new(whole.q0, inside.q0), open),
            replace(Span::new(inside.q1, whole.q1), close),
        ]
    };
    wanted
        .filter_map(|at| pairs.at(at.span()))
        .flat_map(both)
        .collect()
}

fn sorted_plan(cx: &Context<'_>, mut splices: Vec<Splice>) -> Result<Plan, PlanError> {
    if splices.is_empty() {
        return Err(PlanError::NoPair);
    }
    splices.order_by_key(|splice| splice.at);
    // Several cursors can mean one pair.
    splices.dedup_by(|next, last| next.at.q0 < last.at.q1);
    Ok(planning::in_place(splices, &cx.selections))
}
