//! Automatic indentation: of a new line, and of a line that a typed character shows to end a block.

use alloc::string::String;

use super::cells::{self, is_blank, is_blank_line, margin, skip_blanks};
use super::context::Context;
use super::delimiters::{BRACKETS, Brackets};
use super::plan::Builder;
use super::selection::Selection;
use super::word::is_word;
use crate::text::reader::Reader;
use crate::text::{Span, Text};

/// Python's statements after which a block cannot continue.
const EXITS: [&str; 5] = ["return", "pass", "break", "continue", "raise"];
/// Python's clauses, each with the keywords that it can follow.
const CLAUSES: [(&str, &[&str]); 4] = [
    ("else", &["if", "elif", "for", "while", "except"]),
    ("elif", &["if", "elif"]),
    ("except", &["try", "except"]),
    ("finally", &["try", "except", "else"]),
];
const KEYWORD_COUNT_MAX: usize = 10;
/// How many lines are searched for the statement that a clause belongs to.
const SEARCH_COUNT_MAX: usize = 1000;

/// Replaces a selection with an indented line break.
pub(super) fn break_line(
    cx: &Context<'_>,
    reader: &Reader<'_>,
    out: &mut Builder,
    selection: Selection,
) -> Selection {
    let mut at = selection.span();
    let start = reader.line_content(at.q0).q0;
    let (mut new, mut margin) = (
        String::from(cx.ending_in(reader, at.q0).as_str()),
        Span::at(start),
    );
    let head = (start..at.q0).zip(reader.chars_from(start));
    for (q, blank) in head.take_while(|(_, c)| is_blank(*c)) {
        new.push(blank);
        margin.q1 = q + 1;
    }
    let mut closer_line = String::new();
    if cx.is_source() {
        let last = reader.chars_before(at.q0).find(|c| !is_blank(*c));
        let next = at.q1
            + reader
                .chars_from(at.q1)
                .take_while(|c| is_blank(*c))
                .count() as u64;
        if last
            .zip(reader.chars_from(next).next())
            .is_some_and(|pair| BRACKETS.contains(&pair))
        {
            closer_line.clone_from(&new);
            new += &cx.indent().text();
            at.q1 = next;
        } else if opens_block(cx, last, margin) {
            new += &cx.indent().text();
        } else if ends_block(cx, reader, Span::new(margin.q1, at.q0), next) {
            let level = new.chars().rev().take(cx.indent_width().into());
            let spaces = level.take_while(|c| *c == ' ').count();
            new.truncate(new.len() - spaces.max(new.ends_with('\t').into()));
        } else if margin.q1 == at.q0 {
            // Leave no line of only whitespace behind.
            at.q0 = margin.q0;
        }
    }
    let cursor = out.replace(at, new + &closer_line).q1 - closer_line.len() as u64;
    Selection::cursor(cursor).with_closers(selection.closers)
}

/// Returns whether a line that has this margin and ends with `last` starts a block.
fn opens_block(cx: &Context<'_>, last: Option<char>, margin: Span) -> bool {
    match last {
        Some('(' | '[' | '{') => cx.language_name().is_some(),
        Some(':') => {
            matches!(cx.language_name(), Some("python" | "yaml"))
                && cx.text.char_at(margin.q1) != Some('#')
        }
        _ => false,
    }
}

/// Returns whether `statement` is a complete `return` or the like, with nothing at `next` after it.
fn ends_block(cx: &Context<'_>, reader: &Reader<'_>, statement: Span, next: u64) -> bool {
    let text = &cx.text;
    if cx.language_name() != Some("python")
        || next != reader.line_content(next).q1
        || !EXITS.contains(&keyword(text, statement.q0).as_str())
    {
        return false;
    }
    let statement = text.slice(statement);
    let count = |c| statement.matches(c).count();
    !statement.is_empty()
        && !statement.ends_with('\\')
        && statement.matches("\"\"\"").count().is_multiple_of(2)
        && BRACKETS.iter().all(|pair| count(pair.0) == count(pair.1))
}

fn keyword(text: &Text, q: u64) -> String {
    let word = text.chars_from(q).take_while(|c| is_word(*c));
    word.take(KEYWORD_COUNT_MAX).collect()
}

/// Aligns a line with the start of its block when a closing bracket or a colon is typed.
pub(super) struct Aligner<'a> {
    text: &'a Text,
    typed: char,
    brackets: Brackets<'a>,
}

impl<'a> Aligner<'a> {
    /// Returns `None` if typing this character never changes the indentation.
    pub(super) fn new(cx: &'a Context<'a>, typed: char) -> Option<Self> {
        let is_trigger = match typed {
            ')' | ']' | '}' => cx.language_name().is_some(),
            ':' => cx.language_name() == Some("python"),
            _ => false,
        };
        (is_trigger && cx.is_source() && cx.has_auto_indent()).then(|| Self {
            text: &cx.text,
            typed,
            brackets: Brackets::new(&cx.text, cx.selections.spans().map(|span| span.q0)),
        })
    }

    /// Corrects the indentation of the line on which the character is about to replace `at`.
    pub(super) fn align(&self, out: &mut Builder, at: Span) {
        let (text, own) = (self.text, margin(self.text, at.q0));
        let start = match self.typed {
            ':' if at.q1 == text.line_content(at.q1).q1 => statement_of_clause(text, own),
            ':' => None,
            close if own.q1 == at.q0 => self.brackets.opener(close, at.q0),
            _ => None,
        };
        if let Some(wanted) = start.map(|start| text.slice(margin(text, start)))
            && wanted != text.slice(own)
            && own.q1 <= at.q0
            && !out.has_passed(own.q0)
        {
            out.replace(own, wanted);
        }
    }
}

/// If the line with this margin is a clause such as `else`, returns the start of the nearest
/// enclosing statement that it can belong to.
fn statement_of_clause(text: &Text, own: Span) -> Option<u64> {
    let clause = keyword(text, own.q1);
    let (_, heads) = CLAUSES.into_iter().find(|(name, _)| *name == clause)?;
    // A conditional expression can also have `else` at the start of a line.
    if clause == "else" && !is_blank_line(text, Span::new(own.q1 + 4, text.line_content(own.q1).q1))
    {
        return None;
    }
    let mut depth_max = own.len();
    for number in (0..text.line_of(own.q0)).rev().take(SEARCH_COUNT_MAX) {
        let line = cells::line(text, number);
        let start = skip_blanks(text, line.q0);
        // The last line of a statement that spans several says nothing about its block.
        let is_statement = !matches!(text.char_at(start), Some('#' | ')' | ']' | '}'));
        if start < line.q1 && is_statement && start - line.q0 <= depth_max {
            // An asynchronous loop has `for` as its second word.
            let first = keyword(text, start);
            let second = keyword(text, start + first.len() as u64 + 1);
            if heads.contains(&first.as_str()) || second == "for" {
                return Some(start);
            }
            depth_max = (start - line.q0).checked_sub(1)?;
        }
    }
    None
}
