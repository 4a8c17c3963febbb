//! Commenting and uncommenting lines.
//!
//! Comments that need a closing mark do not nest. Marks inside such a comment therefore get a
//! backslash, as in `/\* a *\/`, which uncommenting removes again.

mod place;

use alloc::format;
use alloc::vec::Vec;

use apex_replica::plan::Plan;
use apex_replica::selection::Selection;
use apex_replica::sort::Sort;
use apex_replica::text::edit::Splice;
use apex_replica::text::{Span, Text};

use self::place::{PHP_MARKS, Place};
use super::cells::{margin, skip_blanks, skip_blanks_back};
use super::code::{Class, Code, LOOKAHEAD_COUNT, Region};
use super::context::Context;
use super::lines;
use super::planning::PlanError;
use super::syntax::{JSX_MARKS, Marks};

/// How many times the language is looked up, since each reads the text before its line. With more
/// blocks than this, neighbours count as one selection.
const LOOKUP_COUNT_MAX: usize = 256;

/// Uncomments each block of adjacent lines if all are comments, and otherwise comments them at
/// their common margin. The marks are those of the language in which the block starts.
///
/// # Errors
/// - [`PlanError::NoCommentSyntax`] in an unknown language.
/// - [`PlanError::PartOfComment`] if the lines have only one end of a block comment.
/// - [`PlanError::MixedLanguages`] if they have only one end of some embedded code.
/// - [`PlanError::InsideTag`] if they start or end within a tag that cannot contain a comment.
pub fn toggle(cx: &Context<'_>) -> Result<Plan, PlanError> {
    let blocks = lines::with_text(cx);
    if blocks.is_empty() {
        return Ok(cx.selections.clone().into());
    }

    let mut places = Vec::new();
    for neighbours in blocks.chunks(blocks.len().div_ceil(LOOKUP_COUNT_MAX)) {
        places.push(Place::new(cx, neighbours)?);
    }

    let mut splices = Vec::new();
    for alike in places.chunk_by(Place::has_same_syntax) {
        let code = Code::at_selections(cx, alike[0].syntax, LOOKAHEAD_COUNT);
        for place in alike {
            for lines in place.blocks {
                splices.extend(toggle_block(&cx.text, &code, lines, place)?);
            }
        }
    }

    splices.order_by_key(|splice| splice.at);
    // Several cursors can be in one comment.
    splices.dedup_by(|next, last| next.at.q0 < last.at.q1);
    let line_ends: Vec<_> = blocks.iter().flatten().map(|line| line.q1).collect();
    Ok(before_closing_marks(cx, &line_ends, splices))
}

fn toggle_block(
    text: &Text,
    code: &Code,
    lines: &[Span],
    place: &Place<'_>,
) -> Result<Vec<Splice>, PlanError> {
    let marks = place.marks(text, code, lines);
    let all = Span::new(lines[0].q0, lines[lines.len() - 1].q1);
    let around = |q| code.region_around(code.index(q)?).filter(is_block);
    let [first, last] = [all.q0, all.q1].map(|q| around(q).map(|it| it.start));
    let is_cut = first.or(last).is_some();
    // Line comments are safe between the marks of a block comment.
    let is_nested = is_cut && first == last && marks[1].is_empty();
    if !is_nested {
        if let Some(splices) = unwrap_all(text, code, all, marks) {
            return Ok(splices);
        }
        if is_cut {
            return Err(PlanError::PartOfComment);
        }
    }

    // A comment can be removed even from where it should not be.
    let found = lines.iter().map(|line| uncomment(text, *line, marks));
    if let Some(found) = found.collect::<Option<Vec<_>>>() {
        return Ok(found.concat());
    }

    place.check(marks)?;
    Ok(comment(text, lines, marks))
}

fn is_block(region: &Region) -> bool {
    region.class == Class::Comment && region.spans_lines
}

/// Removes the marks of the block comments in some lines, if those contain nothing else.
fn unwrap_all(text: &Text, code: &Code, lines: Span, marks: Marks<'_>) -> Option<Vec<Splice>> {
    let mut splices = Vec::new();
    let mut q = skip_blanks(text, lines.q0);
    // In MDX, the braces are part of the comment.
    let braces = usize::from(marks == JSX_MARKS && code.region_of(code.index(q)?).is_none());
    loop {
        let comment = code.region_of(code.index(q)? + braces).filter(is_block)?;
        let start = code.position(comment.start.checked_sub(braces)?);
        let span = Span::new(start, code.position(comment.end + braces));
        let source = text.slice(span);
        // Like `///`, a doc comment is commented out along with its code.
        let is_doc = marks[1].is_empty() && source.starts_with("/**");
        let lacks_braces = braces > 0 && !(source.starts_with('{') && source.ends_with('}'));
        if is_doc || lacks_braces || comment.mark_lens[1] == 0 {
            return None;
        }
        let is_usual = !marks[1].is_empty() && !source.contains('\n');
        let usual = uncomment(text, span, marks).filter(|_| is_usual);
        let mark_lens = comment.mark_lens.map(|len| (len + braces) as u64);
        splices.extend(usual.unwrap_or_else(|| unwrap(text, span, mark_lens)));
        let gap = text.chars_from(span.q1).take_while(|c| c.is_whitespace());
        q = span.q1 + gap.count() as u64;
        if q >= lines.q1 {
            return Some(splices);
        }
    }
}

/// Removes the marks of a block comment and the stars that decorate it, each with a space.
fn unwrap(text: &Text, span: Span, [open, close]: [u64; 2]) -> Vec<Splice> {
    let past_space = |q| q + u64::from(text.char_at(q) == Some(' '));
    let inside = Span::new(span.q0 + open, span.q1 - close);
    let has_stars = text.char_at(inside.q1) == Some('*');
    let leading = text
        .chars_from(inside.q0)
        .take_while(|c| has_stars && "*!".contains(*c));
    let start = past_space(inside.q0 + leading.count() as u64).min(inside.q1);
    let trailing = text
        .chars_before(inside.q1)
        .take_while(|c| has_stars && *c == '*');
    let end = inside.q1 - trailing.count() as u64;
    let end = skip_blanks_back(text, end)
        .max(end.saturating_sub(1))
        .max(start);

    // Stars are decoration if every line has one, right below that of the opening mark.
    let column = margin(text, span.q0).len() + 1;
    let star = |margin: Span| {
        let is_star = has_stars && margin.len() == column && text.char_at(margin.q1) == Some('*');
        is_star.then(|| Span::new(margin.q1 - 1, past_space(margin.q1 + 1).min(end)))
    };
    let numbers = text.line_of(start) + 1..=text.line_of(end);
    let margins = numbers.map(|number| margin(text, text.line_start(number)));
    let stars: Option<Vec<_>> = margins.filter(|it| it.q1 < end).map(star).collect();
    let mut removed = stars.unwrap_or_default();
    removed.extend([Span::new(span.q0, start), Span::new(end, span.q1)]);
    removed.into_iter().map(|at| Splice::new(at, "")).collect()
}

fn comment(text: &Text, lines: &[Span], marks @ [open, close]: Marks<'_>) -> Vec<Splice> {
    let margins = lines
        .iter()
        .map(|line| skip_blanks(text, line.q0) - line.q0);
    let margin = margins.min().unwrap_or(0);
    let mut splices = Vec::new();
    for line in lines {
        splices.push(Splice::new(Span::at(line.q0 + margin), format!("{open} ")));
        if !close.is_empty() {
            let inner = nested_marks(&text.slice(*line), marks).into_iter();
            splices.extend(inner.map(|(at, _)| Splice::new(Span::at(line.q0 + at), "\\")));
            splices.push(Splice::new(Span::at(line.q1), format!(" {close}")));
        }
    }
    splices
}

/// Returns the splices that uncomment a line, if it is one comment.
fn uncomment(text: &Text, line: Span, marks @ [open, close]: Marks<'_>) -> Option<Vec<Splice>> {
    let start = skip_blanks(text, line.q0);
    let whole = text.slice(Span::new(start, line.q1));
    let rest = whole.strip_prefix(open)?;
    // Removing the token from `///`, `//!`, `#!` or `/**` would leave a stray character.
    if rest.starts_with(['/', '!']) || open.ends_with('*') && rest.starts_with('*') {
        return None;
    }
    let rest = rest.strip_prefix(' ').unwrap_or(rest);
    let inner_start = line.q1 - rest.chars().count() as u64;
    let mut removed = Vec::from([Span::new(start, inner_start)]);
    if !close.is_empty() {
        let inner = rest.trim_ascii_end().strip_suffix(close)?;
        let inner = inner.strip_suffix(' ').unwrap_or(inner);
        for (at, is_escaped) in nested_marks(inner, marks) {
            removed.push(is_escaped.then(|| Span::new(inner_start + at, inner_start + at + 1))?);
        }
        removed.push(Span::new(
            inner_start + inner.chars().count() as u64,
            line.q1,
        ));
    }
    Some(removed.into_iter().map(|at| Splice::new(at, "")).collect())
}

/// Returns the places where the marks in a text are broken by backslashes, or would be, in
/// characters. Each comes with whether it has one.
fn nested_marks(text: &str, marks: Marks<'_>) -> Vec<(u64, bool)> {
    let [open, close] = if marks == JSX_MARKS || marks == PHP_MARKS {
        ["/*", "*/"]
    } else {
        marks
    };
    let last = open.char_indices().next_back().map_or(0, |(at, _)| at);
    let first = close.chars().next().map_or(0, char::len_utf8);
    let halves = [open.split_at(last), close.split_at(first)];
    let is_inside_mark = |at: usize| {
        let (before, after) = (&text[..at], text[at..].trim_start_matches('\\'));
        let fits = |(head, tail): &(&str, &str)| before.ends_with(head) && after.starts_with(tail);
        halves
            .iter()
            .any(|half| !half.0.is_empty() && !half.1.is_empty() && fits(half))
    };
    let places = (0..).zip(text.char_indices());
    let places = places.filter(|(_, (at, _))| is_inside_mark(*at));
    places.map(|(index, (_, c))| (index, c == '\\')).collect()
}

/// Returns the plan in which a cursor at the end of a line stays inside a new comment.
fn before_closing_marks(cx: &Context<'_>, line_ends: &[u64], splices: Vec<Splice>) -> Plan {
    let closing_len = |selection: Selection| {
        let last = splices
            .partition_point(|it| it.at.q0 <= selection.head)
            .checked_sub(1)?;
        let (splice, at_end) = (
            &splices[last],
            line_ends.binary_search(&selection.head).is_ok(),
        );
        let is_closing = splice.at == selection.span() && splice.text.starts_with(' ');
        (at_end && is_closing).then(|| splice.count())
    };
    let lens: Vec<_> = cx.selections.iter().copied().map(closing_len).collect();
    let mut lens = lens.into_iter();

    let mut plan = lines::growing(cx, splices);
    let selections = plan
        .selections
        .transform(|selection| match lens.next().flatten() {
            Some(len) if selection.is_empty() => {
                Selection::cursor(selection.head.saturating_sub(len))
            }
            _ => selection,
        });
    plan.selections = selections;
    plan
}
