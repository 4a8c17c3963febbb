//! Refills paragraphs and comments to a width.
//!
//! Only the gaps between words are replaced, so cursors and other positions stay at their words.

mod forms;

mod line;

mod paragraphs;

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use apex_replica::model::records::EDITORCONFIG;
use apex_replica::plan::Plan;
use apex_replica::settings::indent;
use apex_replica::settings::language::Property;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;
use unicode_width::UnicodeWidthStr as _;

use self::line::{Kind, Line, LineReader};
use super::cells::{self, is_blank_line};
use super::context::Context;
use super::lines;
use super::planning::{self, PlanError};

const SETTING: &str = Property::ReflowWidth.key();
const WIDTH_DEFAULT: usize = 80;

/// Refills the paragraph at each cursor, and the lines of each selection. In code, it refills only
/// comments, unless the selected lines contain none.
///
/// # Errors
/// [`PlanError::NoParagraph`] if there is nothing to refill.
pub fn reflow(cx: &Context<'_>) -> Result<Plan, PlanError> {
    let reader = LineReader::new(cx);
    let filler = Filler {
        cx,
        width: width(cx),
        tab_width: indent::tab_stop(&cx.settings).into(),
    };
    let mut splices = Vec::new();
    let mut has_paragraph = false;
    for region in regions(cx, reader.kind) {
        let mut lines: Vec<_> = region.map(|number| reader.read(number)).collect();
        let has_comment = lines
            .iter()
            .any(|it| it.is_selected && it.kind == Kind::Comment);
        let is_code = |line: &Line| matches!(line.kind, Kind::Code | Kind::String);
        let is_wanted = |line: &Line| !is_code(line) || line.is_selected && !has_comment;
        let is_alike = |a: &Line, b: &Line| {
            a.kind == b.kind && a.token() == b.token() && is_wanted(a) == is_wanted(b)
        };
        let blocks = lines.chunk_by_mut(is_alike).filter(|it| is_wanted(&it[0]));
        let paragraphs = blocks.flat_map(|block| paragraphs::find(block, cx.markdown));
        for part in paragraphs.flat_map(|paragraph| selected_parts(cx, paragraph)) {
            has_paragraph = true;
            filler.fill(part, &mut splices);
        }
    }
    let plan = has_paragraph.then(|| planning::in_place(splices, &cx.selections));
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

/// Returns the sorted, disjoint lines that decide the meaning of the selected ones: a whole
/// document, or those around each selection up to the nearest blank lines.
fn regions(cx: &Context<'_>, kind: Kind) -> Vec<Range<u64>> {
    let text = &cx.text;
    let is_document = matches!(kind, Kind::Markdown | Kind::Commit);
    let matters = |number: &u64| is_document || !is_blank_line(text, cells::line(text, *number));
    let mut regions: Vec<Range<u64>> = Vec::new();
    for span in cx.selections.spans().filter(|_| !cx.is_tag()) {
        let floor = regions.last().map_or(0, |last| last.end);
        let Range { mut start, mut end } = lines::touched(text, span);
        if end > floor {
            start -= (floor..start).rev().take_while(matters).count() as u64;
            end += (end..text.line_count()).take_while(matters).count() as u64;
            regions.push(start.max(floor)..end);
        }
    }
    regions
}

/// Returns a whole paragraph if it has a cursor, and otherwise its runs of selected lines.
fn selected_parts<'a>(cx: &Context<'_>, paragraph: &'a [Line]) -> Vec<&'a [Line]> {
    let span = Span::new(paragraph[0].at.q0, paragraph[paragraph.len() - 1].at.q1);
    if cx.selections.touching(span).iter().any(|at| at.is_empty()) {
        return Vec::from([paragraph]);
    }
    let runs = paragraph.chunk_by(|a, b| a.is_selected == b.is_selected);
    runs.filter(|run| run[0].is_selected).collect()
}

struct Filler<'a> {
    cx: &'a Context<'a>,
    width: usize,
    tab_width: usize,
}

impl Filler<'_> {
    fn fill(&self, paragraph: &[Line], splices: &mut Vec<Splice>) {
        let first = &paragraph[0];
        let hanging = paragraph.get(1).filter(|second| second.hangs_from(first));
        let continuation = hanging.unwrap_or(first).continuation();
        let line_break = String::from(self.cx.ending(first.at.q0).as_str()) + &continuation;
        let words: Vec<_> = paragraph.iter().flat_map(Line::words).collect();
        let mut column = self.columns(first.prefix());
        let mut end = None;
        for unit in words.chunk_by(|(_, word), (_, next)| forms::is_glued(word, next)) {
            let width: usize = unit.iter().map(|(_, word)| 1 + word.width()).sum();
            let mut gap = " ";
            if end.is_none() {
                column += width - 1;
            } else if column + width > self.width {
                gap = &line_break;
                column = self.columns(&continuation) + width - 1;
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

    /// Returns the width of a prefix.
    fn columns(&self, prefix: &str) -> usize {
        prefix.chars().fold(0, |column, c| match c {
            '\t' => column + self.tab_width - column % self.tab_width,
            _ => column + 1,
        })
    }
}
