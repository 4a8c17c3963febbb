//! Internal: rewrites the blanks at the starts or the ends of all lines of a text.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::plan::Plan;
use apex_replica::settings::indent::{self, Indent};
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;

use super::context::Context;

/// Gives each line as many levels of `unit` as it has now. Columns beyond the last whole level are
/// alignment, and stay spaces.
#[must_use]
pub fn reindent(cx: &Context<'_>, unit: Indent) -> Plan {
    let text = cx.text();
    // The settings may already name the new style, so only the text tells the old one.
    let level_width = usize::from(match indent::detect(text) {
        Some(Indent::Spaces(width)) => width,
        Some(Indent::Tab) | None => cx.indent_width(),
    });

    let mut splices = Vec::new();
    for line in (0..=text.line_of(text.len())).filter(|_| !cx.is_tag()) {
        let start = text.line_start(line).max(text.content_start());
        let old = String::from_iter(text.chars_from(start).take_while(|c| " \t".contains(*c)));

        // Spaces after the last tab align, however many there are.
        let (levels, alignment) = match old.rsplit_once('\t') {
            Some((before, spaces)) => {
                (columns(before, level_width) / level_width + 1, spaces.len())
            }
            None => (old.len() / level_width, old.len() % level_width),
        };
        let new = format!("{}{}", unit.text().repeat(levels), " ".repeat(alignment));
        if new != old {
            splices.push(Splice::new(Span::new(start, start + old.len() as u64), new));
        }
    }
    Plan::following(splices, cx.selections())
}

/// Removes the spaces and tabs at the end of each line.
#[must_use]
pub fn trim(cx: &Context<'_>) -> Plan {
    let text = cx.text();
    let trailing = |line: u64| {
        let end = text.align(text.line_end(text.line_start(line)));
        let count = text
            .chars_before(end)
            .take_while(|c| " \t".contains(*c))
            .count() as u64;
        (count > 0).then(|| Splice::new(Span::new(end - count, end), ""))
    };

    let lines = (0..=text.line_of(text.len())).filter(|_| !cx.is_tag());
    Plan::following(lines.filter_map(trailing).collect(), cx.selections())
}

fn columns(blanks: &str, tab_width: usize) -> usize {
    blanks.chars().fold(0, |column, c| match c {
        '\t' => (column / tab_width + 1) * tab_width,
        _ => column + 1,
    })
}
