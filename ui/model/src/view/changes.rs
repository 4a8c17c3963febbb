//! The decorations that mark the changed lines and words in the visible part of a comparison.

use apex_replica::ids::Version;
use apex_replica::model::decoration::{Item, Kind, Layer};
use apex_replica::text::lines::LineEnding;
use apex_replica::text::{Span, Text, diff};
use apex_replica::word::is_word;

use crate::layout::differences::{AFTER, BEFORE, Differences, Lines, SIDES, count, other};
use crate::layout::wrap::Compared;
use crate::theme::scheme::CHANGED_WORD;

pub(crate) const SIGNS: [&str; 2] = ["-", "+"];
pub(crate) const STYLES: [&str; 2] = ["diff.minus", "diff.plus"];

/// The most code points of a side that are compared word by word at once.
const WORDS_COUNT_MAX: u64 = 4096;
/// If more of both texts differs, it was rewritten, and the words in common are an accident.
const CHANGED_PERCENT_MAX: u64 = 70;

pub(super) fn layer(compared: Compared<'_>, visible: Span, version: Version) -> Layer {
    let Compared {
        differences, side, ..
    } = compared;
    let text = &differences.texts[side];
    let shown = text.line_of(visible.q0)..text.line_of(visible.q1) + 1;
    let mut items = Vec::new();
    let mut add = |at, kind, text: &str| {
        let style = usize::from(kind == Kind::Style);
        items.push(Item {
            at,
            kind,
            style,
            text: text.into(),
        });
    };
    for change in &differences.changes[differences.touching(side, shown.clone())] {
        let own = differences.filled(side, &change[side]);
        let lines = own.start.max(shown.start)..own.end.min(shown.end);
        if lines.is_empty() {
            continue;
        }
        add(differences.span(side, &lines), Kind::RowStyle, "");
        add(differences.span(side, &lines), Kind::Sign, SIGNS[side]);
        if change[other(side)].is_empty() {
            continue;
        }
        let is_paired = count(&change[BEFORE]) == count(&change[AFTER]);
        let mut units = Vec::from_iter((!is_paired).then(|| change.clone()));
        for line in lines {
            let index = line - own.start;
            units.extend(is_paired.then(|| {
                change
                    .clone()
                    .map(|it| it.start + index..it.start + index + 1)
            }));
            for note in notes(differences, side, line) {
                add(
                    Span::at(text.line_end(text.line_start(line))),
                    Kind::LineEnd,
                    note,
                );
            }
        }
        for at in units.iter().flat_map(|it| words(differences, side, it)) {
            add(at, Kind::Style, "");
        }
    }
    Layer::new(
        version,
        vec![STYLES[side].into(), CHANGED_WORD.into()],
        items,
    )
}

/// Names the differences of a changed line that have no glyph.
fn notes(differences: &Differences, side: usize, line: u64) -> impl Iterator<Item = &'static str> {
    let text = &differences.texts[side];
    let others = &differences.texts[other(side)];
    let ending_of = |text: &Text, line: u64| {
        text.line_ending_at(text.line_start(line))
            .filter(|_| line + 1 < text.line_count())
    };
    let partner = ending_of(others, differences.counterpart(side, line));
    let ending = match (ending_of(text, line), partner) {
        (None, _) if others.chars_before(others.len()).next() == Some('\n') => {
            Some("no final newline")
        }
        (Some(LineEnding::Crlf), Some(LineEnding::Lf)) => Some("CRLF"),
        (Some(LineEnding::Lf), Some(LineEnding::Crlf)) => Some("LF"),
        _ => None,
    };
    let has_bom = line == 0 && text.content_start() > others.content_start();
    has_bom.then_some("BOM").into_iter().chain(ending)
}

/// Returns a side's words that differ in some corresponding lines.
fn words(differences: &Differences, side: usize, lines: &Lines) -> Vec<Span> {
    let spans = SIDES.map(|it| differences.span(it, &lines[it]));
    if spans.iter().any(|it| it.len() > WORDS_COUNT_MAX) {
        return Vec::new();
    }
    let texts = SIDES.map(|it| Text::from(differences.texts[it].slice(spans[it]).as_str()));
    let mut found = [Vec::new(), Vec::new()];
    let mut ends = [0, 0];
    for splice in diff::splices(&texts[BEFORE], &texts[AFTER]) {
        let start = ends[AFTER] + splice.at.q0 - ends[BEFORE];
        let hunk = [splice.at, Span::new(start, start + splice.count())];
        ends = hunk.map(|it| it.q1);
        for it in SIDES {
            add_words(&mut found[it], &texts[it], hunk[it]);
        }
    }
    let is_rewritten = SIDES.into_iter().all(|it| {
        let changed: u64 = found[it].iter().map(|at| at.len()).sum();
        changed * 100 > spans[it].len() * CHANGED_PERCENT_MAX
    });
    let start = spans[side].q0;
    let marked = found[side].iter().filter(|_| !is_rewritten);
    marked
        .map(|at| Span::new(start + at.q0, start + at.q1))
        .collect()
}

/// Widens a span to whole words, and joins it to the last one if only a space is between them.
fn add_words(found: &mut Vec<Span>, text: &Text, mut at: Span) {
    if at.is_empty() {
        return;
    }
    // East Asian scripts may have no spaces.
    let joins = |c: &char| is_word(*c) && *c < '\u{2E80}';
    at.q0 -= text
        .chars_before(at.q0 + 1)
        .take_while(joins)
        .skip(1)
        .count() as u64;
    at.q1 += text.chars_from(at.q1 - 1).take_while(joins).skip(1).count() as u64;
    match found.last_mut() {
        Some(last) if at.q0 <= last.q1 + u64::from(text.char_at(last.q1) == Some(' ')) => {
            last.q1 = at.q1;
        }
        _ => found.push(at),
    }
}
