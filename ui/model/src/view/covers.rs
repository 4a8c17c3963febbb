//! Paints covers and labels over a row's cells.

use apex_replica::model::decoration::Kind;
use apex_replica::text::{Span, Text};

use super::glyphs;
use super::grid::{Content, Grid};
use crate::layout::Rect;
use crate::layout::wrap::{DecoratedRow, Flow, Glyph, Shown, Virtual, virtual_glyphs};
use crate::theme::Role;

/// The most covers, and the most labels, in one row.
const ITEM_COUNT_MAX: usize = 512;
/// How many code points left of the view a cover can start and still be shown.
const REACH_COUNT: u64 = 256;

/// Paints over a row that has been painted at `place`.
pub(super) fn paint(
    grid: &mut Grid,
    place: Rect,
    text: &Text,
    row: &DecoratedRow<'_>,
    flow: Flow<'_>,
) {
    let decor = flow.decor;
    if decor.active.is_none() {
        return;
    }
    let Span { q0, q1 } = row.visible();
    let end = if q1 == row.end { row.limit() } else { q1 };
    let within = Span::new(q0.saturating_sub(REACH_COUNT).max(row.start), end);
    let covers = decor.texts(&[Kind::Cover], within).take(ITEM_COUNT_MAX);
    let labels = decor.texts(&[Kind::Label], within).take(ITEM_COUNT_MAX);
    for (item, content) in covers.chain(labels.filter(|_| decor.shows_labels)) {
        let q = item.at.q0;
        let mut x = if flow.left == 0 || q > q0 {
            i64::from(row.column_of(q))
        } else {
            flow.column_of(text, q).cast_signed() - flow.left.cast_signed()
        };
        if item.kind == Kind::Label {
            // Half a label cannot be typed.
            let width = virtual_glyphs(content.text, flow.shape.tab)
                .last()
                .map_or(0, |it| it.column + it.width);
            x = x.min(place.width.saturating_sub(width).into());
        }
        let spares_text = item.kind == Kind::Cover && decor.is_active(q);
        write(grid, (place, x), content, flow.shape.tab, spares_text);
    }
    // A cover at a line's start is repeated in the indentation of its further rows.
    let width = row.glyphs.first().map_or(0, |glyph| glyph.column);
    if flow.keeps_indent && width > 0 && row.inlays.iter().all(|it| it.column >= width) {
        let start = text.line_start(text.line_of(row.start));
        let first = decor
            .texts(&[Kind::Cover], Span::new(start, start + 1))
            .next();
        if let Some((_, content)) = first {
            write(
                grid,
                (Rect { width, ..place }, 0),
                content,
                flow.shape.tab,
                true,
            );
        }
    }
}

/// Paints a text from column `x` of a row, which may be left of it.
fn write(
    grid: &mut Grid,
    (place, x): (Rect, i64),
    content: Virtual<'_>,
    tab: u16,
    spares_text: bool,
) {
    let fits = |it: &Glyph| x + i64::from(it.column + it.width) <= i64::from(place.width);
    for glyph in virtual_glyphs(content.text, tab).take_while(fits) {
        if let Ok(column) = u16::try_from(x + i64::from(glyph.column))
            && !matches!(glyph.shown, Shown::Char(' ') | Shown::Tab)
        {
            let at = Rect::row(place.x + column, place.y, glyph.width);
            put(grid, at, &glyph, content, spares_text);
        }
    }
}

fn put(
    grid: &mut Grid,
    at: Rect,
    glyph: &Glyph,
    content: Virtual<'_>,
    spares_text: bool,
) -> Option<()> {
    let below = grid
        .row(at.y)
        .get(usize::from(at.x)..usize::from(at.right()))?;
    if spares_text
        && below
            .iter()
            .any(|it| grid.content(*it) != Content::Char(' '))
    {
        return None;
    }
    let first = *below.first()?;
    let last = *below.last()?;
    // A terminal cannot show half of a wide character.
    if grid.content(first) == Content::Half {
        grid.fill(Rect::cell(at.x - 1, at.y), first.role);
    }
    if last.is_wide {
        grid.fill(Rect::cell(at.right(), at.y), last.role);
    }
    let base = if content.kind == Kind::Label {
        Role::default()
    } else {
        first.role
    };
    let role = grid.looks.over(base, content.style);
    glyphs::put(grid, at, glyph, role);
    Some(())
}
