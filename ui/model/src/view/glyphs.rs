//! Paints single glyphs, and the virtual text that is made of them.

use apex_replica::model::decoration::Kind;
use unicode_width::UnicodeWidthChar as _;

use super::grid::Grid;
use crate::layout::Rect;
use crate::layout::buttons::PlacedButton;
use crate::layout::wrap::{Flow, Glyph, Inlay, Shown, Virtual, virtual_glyphs};
use crate::theme::Role;
use crate::theme::scheme::SHADED_ROW;

/// The style below that of all virtual text.
const VIRTUAL: &str = "ui.virtual";

pub(super) fn put(grid: &mut Grid, at: Rect, glyph: &Glyph, role: Role) {
    match &glyph.shown {
        // A wide character in a column of one cell would push the next column aside.
        Shown::Char(c) if !c.is_ascii() && c.width().unwrap_or(1) > usize::from(glyph.width) => {
            grid.words(at, "?", role);
        }
        Shown::Char(c) => grid.set(at, *c, role),
        Shown::Cluster(cluster) => grid.set_cluster(at, cluster.clone(), role),
        Shown::Tab => grid.fill(at, role),
        Shown::Newline => {}
        Shown::Spelled(text) => grid.words(at, text, role),
        Shown::Byte(byte) => grid.words(at, &format!("\\x{byte:02X}"), role),
    }
}

/// Returns the role of virtual text in a style, on a row of the role `below`.
pub(super) fn virtual_role(grid: &Grid, below: Role, style: &str) -> Role {
    grid.looks.over(grid.looks.over(below, VIRTUAL), style)
}

/// Paints inline text into the row at `place`.
pub(super) fn inlay(grid: &mut Grid, place: Rect, inlay: &Inlay<'_>, flow: Flow<'_>, below: Role) {
    let role = match inlay.content.kind {
        Kind::Conceal => grid.looks.over(below, inlay.content.style),
        _ => virtual_role(grid, below, inlay.content.style),
    };
    let mut at = place.indented(inlay.column);
    at.width = at.width.min(inlay.width);
    let has_mark = flow.left > 0 && inlay.column == 0;
    let cut = Cut {
        skipped: inlay.skipped.into(),
        has_mark,
        tab: inlay.content.tab(flow.shape.tab),
    };
    text(grid, at, inlay.content.text, cut, role);
}

/// Paints a virtual line across a row.
pub(super) fn line(grid: &mut Grid, place: Rect, line: Virtual<'_>, flow: Flow<'_>) {
    let mut role = virtual_role(grid, Role::default(), line.style);
    if line.style != VIRTUAL && line.kind != Kind::Ghost {
        role = grid.looks.over(role, SHADED_ROW);
    }
    let cut = Cut {
        skipped: flow.left,
        has_mark: flow.left > 0 && !line.text.is_empty(),
        tab: flow.shape.tab,
    };
    grid.fill(place, role);
    text(grid, place, line.text, cut, role);
}

/// Paints buttons into the free cells of a row, and returns the cells after them.
pub(super) fn buttons(grid: &mut Grid, all: &[PlacedButton<'_>], free: Rect, below: Role) -> Rect {
    for button in all {
        // The style of other virtual text would make it look like a comment.
        let role = grid.looks.over(below, button.style);
        note(grid, button.area, &button.text, role);
    }
    let end = all.last().map_or(free.x, |button| button.area.right());
    free.indented(end.saturating_sub(free.x))
}

/// Paints text from the start of `at`, and returns the cells that it takes.
pub(super) fn note(grid: &mut Grid, at: Rect, note: &str, role: Role) -> u16 {
    let cut = Cut {
        skipped: 0,
        has_mark: false,
        tab: 1,
    };
    text(grid, at, note, cut, role)
}

/// The part of a virtual text that is left of the view.
#[derive(Clone, Copy)]
struct Cut {
    skipped: u64,
    /// Whether the first visible cell says so.
    has_mark: bool,
    /// The cells between tab stops, which count from the text's start.
    tab: u16,
}

/// Paints as much of a text as fits, with an ellipsis if there is more. Returns the cells taken.
fn text(grid: &mut Grid, at: Rect, text: &str, cut: Cut, role: Role) -> u16 {
    if at.width == 0 {
        return 0;
    }
    let cell = |column: u16| u16::try_from(u64::from(column).saturating_sub(cut.skipped));
    let (mut last, mut end) = (0, 0);
    for glyph in virtual_glyphs(text, cut.tab) {
        let (Ok(from), Ok(to)) = (cell(glyph.column), cell(glyph.column + glyph.width)) else {
            break;
        };
        if to > at.width {
            let from = if from < at.width { from } else { last };
            grid.fill(at.indented(from), role);
            grid.set(Rect::cell(at.x + from, at.y), '…', role);
            end = at.width;
            break;
        }
        let mut cells = at.indented(from);
        cells.width = to - from;
        if cells.width == glyph.width && !(cut.has_mark && from == 0) {
            put(grid, cells, &glyph, role);
        } else {
            grid.fill(cells, role);
        }
        (last, end) = (from, to);
    }
    if cut.has_mark {
        grid.set(at.first_column(), '‹', role);
    }
    end
}
