//! Finds the paragraphs in a document or in one comment.
//!
//! Every line starts as prose, and each rule can only exclude it. Comments and commit messages
//! follow Markdown's conventions for code, tables and lists, so its parser reads them too.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::forms;
use super::line::{Kind, Line, Role};
use crate::cells::is_blank;
use crate::markdown::Parser;

/// git ignores everything from this mark on, which is usually a diff.
const SCISSORS: &str = "-- >8 --";

/// Returns the paragraphs in adjacent lines of one kind and with one comment token.
pub(super) fn find(lines: &mut [Line], parser: Option<Parser>) -> Vec<&[Line]> {
    let kind = lines[0].kind;
    let margin = common_margin(lines);
    if let Some(parser) = parser.filter(|_| kind != Kind::Plain) {
        parse(lines, margin, parser);
    }
    exclude_markup(lines);
    if kind == Kind::Commit {
        exclude_git_lines(lines);
    }
    let is_document = matches!(kind, Kind::Markdown | Kind::Plain);
    let mut paragraphs = Vec::new();
    let mut item_margin = None;
    let mut rest = &*lines;
    while let Some(first) = rest.first() {
        let pairs = rest.windows(2);
        let count = 1 + pairs
            .take_while(|it| continues(first, &it[0], &it[1]))
            .count();
        let indentation = first.indentation();
        let is_indented = indentation
            .get(margin..)
            .is_some_and(|it| !matches!(it, "" | " "));
        if first.has_bullet() {
            item_margin = Some(first.marks().len());
        } else if !is_indented && !first.content().is_empty() {
            item_margin = None;
        }
        // Outside a list, indentation sets off an example.
        let is_example = !is_document && is_indented && item_margin != Some(first.marks().len());
        if first.role != Role::Verbatim && !is_example {
            paragraphs.push(&rest[..count]);
        }
        rest = &rest[count..];
    }
    paragraphs
}

/// Returns the length of the indentation that a comment's lines share, ignoring any rules.
fn common_margin(lines: &[Line]) -> usize {
    let is_document = matches!(lines[0].kind, Kind::Markdown | Kind::Commit);
    let counts = |it: &&Line| !is_document && it.body().contains(char::is_alphanumeric);
    let lens = lines.iter().filter(counts).map(|it| it.indentation().len());
    lens.min().unwrap_or(0)
}

/// Excludes the lines outside Markdown's paragraphs, and makes each literal a single word.
fn parse(lines: &mut [Line], margin: usize, parser: Parser) {
    let mut source = String::new();
    let mut ranges = Vec::new();
    for line in &*lines {
        let start = source.len();
        let text = &line.text[line.token_len + margin.min(line.indentation().len())..];
        if line.kind == Kind::Comment && forms::is_doc_tag(text) {
            // The parser would take the rest of the comment for HTML.
            source += &text.replacen('<', "x", 1);
        } else {
            source += text;
        }
        ranges.push(start..source.len());
        source.push('\n');
    }
    let prose = parser(&source);
    let mut quote_count = 0;
    for (line, at) in lines.iter_mut().zip(ranges) {
        let skipped = line.text.len() - at.len();
        let offset = |in_source: usize| in_source.clamp(at.start, at.end) - at.start + skipped;
        match overlapping(&prose.paragraphs, &at).first() {
            Some(paragraph) if paragraph.start >= at.start => {
                line.role = Role::First;
                line.prefix_len = line.prefix_len.max(offset(paragraph.start));
                quote_count = line.quote_count();
            }
            // A further `>` is part of the text.
            Some(_) if line.quote_count() <= quote_count => {}
            _ => line.role = Role::Verbatim,
        }
        for literal in overlapping(&prose.literals, &at) {
            if literal.start < at.start || literal.end > at.end {
                line.role = Role::Verbatim;
            } else if let Some(text) = source.get(literal.clone()) {
                let range = offset(literal.start)..offset(literal.end);
                line.text.replace_range(range, &text.replace(is_blank, "_"));
            }
        }
    }
}

fn overlapping<'a>(sorted: &'a [Range<usize>], at: &Range<usize>) -> &'a [Range<usize>] {
    let rest = &sorted[sorted.partition_point(|it| it.end <= at.start)..];
    &rest[..rest.partition_point(|it| it.start < at.end)]
}

fn exclude_markup(lines: &mut [Line]) {
    let mut fence = None;
    for line in lines {
        let was_fenced = fence.is_some();
        fence = match fence {
            Some("") => fence.filter(|_| !line.content().is_empty()),
            Some(end) => fence.filter(|_| !line.content().contains(end)),
            None if line.role == Role::Verbatim => None,
            None => forms::fence_end(line.content()).or_else(|| forms::fence_end(line.body())),
        };
        let is_code = match line.kind {
            Kind::Markdown => line.body().starts_with("$$"),
            Kind::Plain => line.body().starts_with('#'),
            Kind::Commit | Kind::Comment | Kind::String | Kind::Code => forms::is_code(line.body()),
        };
        if was_fenced || fence.is_some() || is_code || forms::is_markup(line.body()) {
            line.role = Role::Verbatim;
        }
    }
}

/// Excludes a commit message's subject, its trailers and the diff below it.
fn exclude_git_lines(lines: &mut [Line]) {
    let end = lines
        .iter()
        .position(|it| it.text.contains(SCISSORS))
        .unwrap_or(lines.len());
    let has_text = |it: &Line| !it.content().is_empty() && !it.text.starts_with('#');
    let subject = lines.iter().position(has_text);
    let is_body =
        |it: &Line| has_text(it) && it.indentation().is_empty() && !forms::is_trailer(&it.text);
    let body_end = lines[..end].iter().rposition(is_body);
    for (index, line) in lines.iter_mut().enumerate() {
        // A squash has several messages, each with its own signatures.
        let may_be_trailer = Some(index) > body_end || line.text.contains("-by: ");
        if Some(index) == subject || index >= end || may_be_trailer && forms::is_trailer(&line.text)
        {
            line.role = Role::Verbatim;
        }
    }
}

/// Returns whether a line continues the paragraph from `first` to `last`.
fn continues(first: &Line, last: &Line, line: &Line) -> bool {
    let is_open = last.role != Role::Verbatim && !forms::has_hard_break(&last.text);
    if !is_open || line.role != Role::Any || line.has_bullet() {
        return false;
    }
    let prefix = line.prefix();
    if line.kind == Kind::Markdown {
        // The text of an admonition ends with its indentation.
        return first.role == Role::First || prefix == first.continuation();
    }
    let is_aligned = prefix == first.continuation() || line.marks() == first.indentation();
    let is_field = match line.kind {
        Kind::Plain => line.body().starts_with('@'),
        _ => forms::is_field(line.body()),
    };
    (is_aligned || line.hangs_from(first)) && line.quote_count() == first.quote_count() && !is_field
}
