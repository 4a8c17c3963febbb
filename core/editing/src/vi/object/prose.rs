//! Words, sentences and paragraphs.
//!
//! Each divides the text into runs, which alternate with runs of blanks. The inner object counts
//! both kinds. The outer one takes the blanks after each run, or else those before the first.

use apex_replica::text::Span;

use super::scope::Scope;
use crate::cells;
use crate::vi::region::Reach;
use crate::vi::walk::Walk;
use crate::vi::words::{Size, Words};
use crate::vi::{lines, sentences};

pub(super) fn word(scope: &mut Scope<'_>, size: Size) -> Option<()> {
    let mut words = Words::new(scope.walk(scope.extent.ends.head), size);
    let done = take_words(scope, &mut words);
    scope.extent.ends.head = words.walk.q;
    done
}

fn take_words(scope: &mut Scope<'_>, words: &mut Words<'_>) -> Option<()> {
    let (ends, is_around) = (scope.extent.ends, scope.request.is_around);
    let (mut anchor, mut reach, mut wants_blanks) = (ends.anchor, Reach::Inclusive, false);
    if ends.is_empty() {
        words.run_start();
        anchor = words.walk.q;
        if words.is_blank() == is_around {
            words.own_end()?;
        } else {
            words.next_start(true);
            words.walk.previous_character();
            wants_blanks = is_around;
        }
    }
    for left in (u64::from(ends.is_empty())..scope.request.count).rev() {
        reach = Reach::Inclusive;
        if scope.is_visual() && words.walk.q < anchor {
            extend_back(words, is_around)?;
            continue;
        }
        words.walk.next_character()?;
        if words.is_blank() == is_around {
            words.own_end()?;
            continue;
        }
        let is_last = left == u64::from(ends.is_empty());
        words.next_start(true).or(is_last.then_some(()))?;
        if words.walk.left().is_none() && !scope.is_visual() {
            reach = Reach::Exclusive;
        }
    }
    if wants_blanks && (!words.is_blank() || reach == Reach::Exclusive) {
        let text = &scope.cx.text;
        let start = cells::skip_blanks_back(text, anchor);
        // The indentation belongs to the line, not to its first word.
        if start > lines::around(text, anchor).q0 {
            anchor = start;
        }
    }
    scope.set(anchor, words.walk.q, reach);
    Some(())
}

fn extend_back(words: &mut Words<'_>, is_around: bool) -> Option<()> {
    words.walk.previous_character()?;
    if words.is_blank() != is_around {
        words.previous_end(true)?;
        words.walk.next_character();
    } else if words.is_blank() {
        words.previous_start()?;
    } else {
        words.run_start();
    }
    Some(())
}

pub(super) fn sentence(scope: &mut Scope<'_>) -> Option<()> {
    let (ends, request) = (scope.extent.ends, scope.request);
    let mut walk = scope.walk(ends.head);
    if ends.is_backward() {
        (0..request.count).try_for_each(|_| sentences::previous(&mut walk));
        scope.set(ends.anchor, walk.q, Reach::Inclusive);
        return Some(());
    }
    if !ends.is_empty() {
        walk.forward()?;
    }
    let first = sentence_run(&mut walk);
    let (mut start, mut last) = (first.0.q0, first);
    let count = request
        .count
        .saturating_mul(1 + u64::from(request.is_around));
    for _ in 1..count {
        walk.q = last.0.q1;
        if walk.is_text_end() {
            break;
        }
        let next = sentence_run(&mut walk);
        // The line ending before an empty line is not a run.
        let is_break = next.1 && scope.walk(next.0.q1).is_empty_line();
        if is_break && request.is_around && request.count == 1 && next.0.len() <= 2 {
            break;
        }
        last = next;
    }
    if request.is_around && !first.1 && !last.1 {
        start = cells::skip_blanks_back(&scope.cx.text, start);
    }
    let start = if ends.is_empty() { start } else { ends.anchor };
    let ends_line = last.0.q1 > start && scope.walk(last.0.q1).is_line_end();
    if ends_line && !scope.is_visual() && !scope.walk(last.0.q1).is_text_end() {
        scope.cover(Span::new(start, cells::next(scope.cx, last.0.q1)));
    } else {
        scope.cover(Span::new(
            start,
            last.0.q1.max(start + 1).min(scope.cx.text.len()),
        ));
    }
    Some(())
}

/// Returns the sentence or the gap between two that the walk is in, and whether it is a gap.
fn sentence_run(walk: &mut Walk<'_>) -> (Span, bool) {
    let here = walk.q;
    if !sentences::is_start(walk) {
        sentences::previous(walk);
    }
    let start = walk.q;
    sentences::next(walk);
    let (next, mut end) = (walk.q, walk.q);
    while walk.q > start && walk.back().is_some() && sentences::is_space(walk) {
        end = walk.q;
    }
    match here < end {
        true => (Span::new(start, end), false),
        false => (Span::new(end, next), true),
    }
}

pub(super) fn paragraph(scope: &mut Scope<'_>) -> Option<()> {
    let (text, ends, request) = (&scope.cx.text, scope.extent.ends, scope.request);
    let is_blank = |line| cells::is_blank_line(text, lines::content(text, line));
    let step = |line: u64, is_down| match is_down {
        true => (line < lines::last(text)).then(|| line + 1),
        false => line.checked_sub(1),
    };
    let run_end = |mut line, is_down| {
        while let Some(next) = step(line, is_down).filter(|it| is_blank(*it) == is_blank(line)) {
            line = next;
        }
        line
    };
    let with_next_run = |line, is_down| Some(run_end(step(line, is_down)?, is_down));
    let (line, anchor_line) = (
        lines::number(text, ends.head),
        lines::number(text, ends.anchor),
    );
    let (mut first, mut last) = (run_end(line, false), line);
    if line != anchor_line
        || request.visual == Some(Reach::Lines)
            && first == line
            && run_end(line, true) == line
            && !request.is_around
    {
        let is_down = line >= anchor_line;
        let done = (0..request.count).try_for_each(|_| {
            last = with_next_run(last, is_down)?;
            last = with_next_run(last, is_down)
                .filter(|_| request.is_around)
                .unwrap_or(last);
            Some(())
        });
        scope.extent.ends.head = lines::content(text, last).q0;
        return done;
    }
    for index in 0..request.count {
        last = if index == 0 {
            run_end(line, true)
        } else {
            with_next_run(last, true)?
        };
        if request.is_around {
            last = with_next_run(last, true).or((!is_blank(last)).then_some(last))?;
        }
    }
    if request.is_around && !is_blank(first) && !is_blank(last) {
        first = with_next_run(first, false).unwrap_or(first);
    }
    let keeps_anchor = scope.is_visual() && first == anchor_line;
    let anchor = if keeps_anchor {
        ends.anchor
    } else {
        lines::content(text, first).q0
    };
    scope.set(anchor, lines::content(text, last).q0, Reach::Lines);
    Some(())
}
