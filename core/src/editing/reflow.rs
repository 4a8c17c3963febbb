//! Refills paragraphs and comments to a width.
//!
//! Only the gaps between words are replaced, so cursors and other positions stay at their words.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use unicode_width::UnicodeWidthStr as _;

use super::cells::{self, is_blank, is_blank_line};
use super::context::Context;
use super::language::Property;
use super::plan::{Plan, PlanError};
use super::syntax::Syntax;
use super::{indent, lines};
use crate::model::records::EDITORCONFIG;
use crate::text::edit::Splice;
use crate::text::{self, Span};

const SETTING: &str = Property::ReflowWidth.key();
const WIDTH_DEFAULT: usize = 80;
/// The starts of lines that keep their form: headings, tables and the ends of block comments.
const VERBATIM: [&str; 7] = ["#", "|", "/*", "*/", "<!--", "-->", "\"\"\""];
const FENCES: [&str; 2] = ["```", "~~~"];

/// Refills the paragraph at each cursor, and the lines of each selection. In code, it refills only
/// comments, unless the selected lines contain none.
///
/// # Errors
/// [`PlanError::NoParagraph`] if there is nothing to refill.
pub fn reflow(cx: &Context<'_>) -> Result<Plan, PlanError> {
    let syntax = Syntax::of(cx);
    let has_stars = |it: Syntax<'_>| {
        let marks = [Property::Comment, Property::BlockComment].map(|mark| it.get(mark));
        marks.iter().any(|mark| mark.starts_with("/*"))
    };
    let token = syntax
        .and_then(Syntax::comment_marks)
        .filter(|[_, end]| end.is_empty());
    let filler = Filler {
        cx,
        token: token.map(|[start, _]| start),
        has_stars: syntax.is_some_and(has_stars),
        width: width(cx),
        tab_width: indent::tab_stop(&cx.settings).into(),
    };
    let (mut splices, mut has_paragraph) = (Vec::new(), false);
    for region in regions(cx) {
        let lines: Vec<_> = region.map(|number| filler.parse(number)).collect();
        let has_comment = lines.iter().any(|line| !line.marker().is_empty());
        for paragraph in filler.paragraphs(&lines) {
            let span = Span::new(paragraph[0].at.q0, paragraph[paragraph.len() - 1].at.q1);
            let touching = cx.selections.touching(span);
            let is_selected = !has_comment && touching.iter().any(|at| !at.is_empty());
            let is_text = cx.is_prose() || !paragraph[0].marker().is_empty() || is_selected;
            if is_text && !touching.is_empty() {
                has_paragraph = true;
                filler.fill(paragraph, &mut splices);
            }
        }
    }
    let plan = has_paragraph.then(|| Plan::in_place(splices, &cx.selections));
    plan.ok_or(PlanError::NoParagraph)
}

fn width(cx: &Context<'_>) -> usize {
    let values = [
        cx.buffer.setting(SETTING),
        EDITORCONFIG.at("max_line_length").get(cx.buffer),
        cx.settings.get(SETTING),
        cx.settings.property(Property::ReflowWidth),
    ];
    let mut widths = values.into_iter().filter_map(|value| value?.parse().ok());
    widths.find(|width| *width > 0).unwrap_or(WIDTH_DEFAULT)
}

/// Returns the sorted, disjoint lines to examine: those selected, and those around each cursor up
/// to the nearest blank lines.
fn regions(cx: &Context<'_>) -> Vec<Range<u64>> {
    let text = &cx.text;
    let has_text = |number: &u64| !is_blank_line(text, cells::line(text, *number));
    let mut regions: Vec<Range<u64>> = Vec::new();
    for span in cx.selections.spans().filter(|_| !cx.is_tag()) {
        let floor = regions.last().map_or(0, |last| last.end);
        let Range { mut start, mut end } = lines::touched(text, span);
        if span.is_empty() && start >= floor {
            start -= (floor..start).rev().take_while(has_text).count() as u64;
            end += (end..text.line_count()).take_while(has_text).count() as u64;
        }
        if end > floor {
            regions.push(start.max(floor)..end);
        }
    }
    regions
}

struct Line {
    at: Span,
    text: String,
    /// The length in bytes of the indentation and the comment or quotation marks, with padding.
    prefix_len: usize,
}

impl Line {
    fn prefix(&self) -> &str {
        &self.text[..self.prefix_len]
    }

    fn marker(&self) -> &str {
        self.prefix().trim_matches(is_blank)
    }

    fn body(&self) -> &str {
        &self.text[self.prefix_len..]
    }

    /// Returns the prefix of the lines that continue this one. They align with a list item's text.
    fn continuation(&self) -> String {
        String::from(self.prefix()) + &" ".repeat(bullet_len(self.body()))
    }

    fn is_fence(&self) -> bool {
        FENCES.iter().any(|fence| self.body().starts_with(fence))
    }

    /// Returns whether the line has no words to move, as in a blank line or a rule.
    fn is_verbatim(&self) -> bool {
        let body = self.body();
        VERBATIM.iter().any(|start| body.starts_with(start))
            || body.chars().all(|c| is_blank(c) || "-=*_/".contains(c))
    }

    /// Returns whether the line ends with one of Markdown's forced line breaks.
    fn has_hard_break(&self) -> bool {
        self.text.ends_with("  ") || self.text.ends_with('\\')
    }

    /// Returns the words from a byte offset on, with their spans.
    fn words(&self, from: usize) -> impl Iterator<Item = (Span, &str)> {
        let mut q = self.at.q0 + text::count(&self.text[..from]);
        let pieces = self.text[from..].split(is_blank).map(move |word| {
            let at = Span::new(q, q + text::count(word));
            q = at.q1 + 1;
            (at, word)
        });
        pieces.filter(|(at, _)| !at.is_empty())
    }
}

/// Returns whether a word is a list item's bullet or number.
fn is_bullet(word: &str) -> bool {
    let is_number = |digits: &str| digits.len() <= 3 && digits.parse::<u16>().is_ok();
    matches!(word, "-" | "*" | "+") || word.strip_suffix(['.', ')']).is_some_and(is_number)
}

/// Returns the length of the bullet that starts a line's body, with its padding, or else 0.
fn bullet_len(body: &str) -> usize {
    let item = body.split_once(' ').filter(|(word, _)| is_bullet(word));
    item.map_or(0, |(_, rest)| {
        body.len() - rest.trim_start_matches(' ').len()
    })
}

struct Filler<'a> {
    cx: &'a Context<'a>,
    /// The token that starts the language's line comments.
    token: Option<&'a str>,
    /// Whether the lines of a block comment can start with `*`.
    has_stars: bool,
    width: usize,
    tab_width: usize,
}

impl Filler<'_> {
    fn parse(&self, number: u64) -> Line {
        let at = cells::line(&self.cx.text, number);
        let text = self.cx.text.slice(at);
        let mut body = self.strip_comment(text.trim_start_matches(is_blank));
        if self.cx.is_prose() {
            body = body.trim_start_matches(['>', ' ']);
        }
        let prefix_len = text.len() - body.trim_start_matches(is_blank).len();
        Line {
            at,
            text,
            prefix_len,
        }
    }

    /// Removes a comment's token, with the repetitions or `!` that make it a doc comment, or the
    /// `*` inside a block comment.
    fn strip_comment<'t>(&self, line: &'t str) -> &'t str {
        let is_unknown = self.cx.language_name().is_none();
        let guesses = ["//", "#"].into_iter().filter(|_| is_unknown);
        let mut tokens = self.token.into_iter().chain(guesses);
        if let Some(token) = tokens.find(|token| line.starts_with(token) && !line.starts_with("#!"))
        {
            return line.trim_start_matches(|c| token.contains(c) || c == '!');
        }
        let inner = line.strip_prefix('*').filter(|_| self.has_stars);
        inner
            .filter(|rest| rest.is_empty() || rest.starts_with(' '))
            .unwrap_or(line)
    }

    /// Groups lines into paragraphs, leaving out those that must keep their form.
    fn paragraphs<'l>(&self, mut lines: &'l [Line]) -> Vec<&'l [Line]> {
        let (mut paragraphs, mut is_fenced) = (Vec::new(), false);
        while let Some(first) = lines.first() {
            let mut count = 1;
            if first.is_fence() {
                is_fenced = !is_fenced;
            } else if !is_fenced && !first.is_verbatim() {
                let columns = [first.prefix(), &first.continuation()].map(|at| self.columns(at));
                let continues = |pair: &&[Line]| {
                    let line = &pair[1];
                    let starts_item = bullet_len(line.body()) > 0 || line.body().starts_with('@');
                    !(pair[0].has_hard_break()
                        || line.is_verbatim()
                        || line.is_fence()
                        || starts_item)
                        && line.marker() == first.marker()
                        && columns.contains(&self.columns(line.prefix()))
                };
                count += lines.windows(2).take_while(continues).count();
                paragraphs.push(&lines[..count]);
            }
            lines = &lines[count..];
        }
        paragraphs
    }

    fn fill(&self, paragraph: &[Line], splices: &mut Vec<Splice>) {
        let first = &paragraph[0];
        let continuation = first.continuation();
        let line_break = String::from(self.cx.ending(first.at.q0).as_str()) + &continuation;
        let rest = paragraph[1..]
            .iter()
            .flat_map(|line| line.words(line.prefix_len));
        let words: Vec<_> = first.words(continuation.len()).chain(rest).collect();
        let margin = self.columns(&continuation);
        let (mut column, mut end) = (margin, None);
        // At the start of a line, these words would turn into markup.
        let is_glued = |word: &str| is_bullet(word) || word.starts_with(['#', '>', '|', '@']);
        for unit in words.chunk_by(|_, (_, next)| is_glued(next)) {
            let width: usize = unit.iter().map(|(_, word)| 1 + word.width()).sum();
            let mut gap = " ";
            if end.is_none() || column + width > self.width {
                (gap, column) = (&line_break, margin + width - 1);
            } else {
                column += width;
            }
            for (at, _) in unit {
                let old = end.replace(at.q1).map(|end| Span::new(end, at.q0));
                if let Some(old) = old.filter(|old| self.cx.text.slice(*old) != gap) {
                    splices.push(Splice::new(old, gap));
                }
                gap = " ";
            }
        }
    }

    /// Returns the width of a prefix, which is ASCII.
    fn columns(&self, prefix: &str) -> usize {
        prefix.bytes().fold(0, |column, byte| match byte {
            b'\t' => column + self.tab_width - column % self.tab_width,
            _ => column + 1,
        })
    }
}
