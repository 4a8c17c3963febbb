//! The cells of tools' buttons. Painting and clicks both ask here, so they cannot disagree.

use apex_replica::model::decoration::{ButtonPlace, Item, Kind};
use apex_replica::text::Text;

use super::Rect;
use super::folds::line_at;
use super::wrap::{BUTTONS_ABOVE, Decor, DecoratedRow, Shown, Virtual, virtual_glyphs};

const LINE_END: &[Kind] = &[Kind::Button(ButtonPlace::LineEnd)];
/// The blank cells between a line's text and its first button.
const GAP_WIDTH: u16 = 2;
/// A button is left out if fewer cells remain, because nobody could tell what it does.
const WIDTH_MIN: u16 = 6;

/// A button on the screen.
pub(crate) struct PlacedButton<'a> {
    pub(crate) item: &'a Item,
    pub(crate) text: String,
    pub(crate) style: &'a str,
    pub(crate) area: Rect,
}

/// Returns the buttons in a screen row with these cells, which shows `row` or a `line` next to it.
pub(crate) fn in_row<'a>(
    decor: Decor<'a>,
    text: &Text,
    (row, line): (&DecoratedRow<'_>, Option<Virtual<'_>>),
    cells: Rect,
) -> Vec<PlacedButton<'a>> {
    let (kinds, start) = match line {
        Some(line) if BUTTONS_ABOVE.contains(&line.kind) => {
            (BUTTONS_ABOVE, indentation(row).min(cells.width / 2))
        }
        // The placeholder of a closed fold has that place.
        None if row.ends_line && row.hidden.is_none() => {
            (LINE_END, row.width().saturating_add(GAP_WIDTH))
        }
        _ => return Vec::new(),
    };
    let (buttons, start) = match decor.compared {
        // An indentation would be that of a line below the old ones.
        Some(compared) if line.is_some() => (compared.buttons_at(row.start).unwrap_or_default(), 0),
        _ if decor.layers(kinds).next().is_none() => return Vec::new(),
        _ => (
            Vec::from_iter(decor.texts(kinds, line_at(text, row.start))),
            start,
        ),
    };

    let (mut placed, mut rest) = (Vec::new(), cells.indented(start));
    for (item, content) in buttons {
        let text = format!("[{}]", content.text);
        let last = virtual_glyphs(&text, 1).last();
        let whole_width = last.map_or(0, |glyph| glyph.column + glyph.width);
        if rest.width < whole_width.min(WIDTH_MIN) {
            break;
        }

        let width = whole_width.min(rest.width);
        placed.push(PlacedButton {
            item,
            text,
            style: content.style,
            area: Rect { width, ..rest },
        });
        rest = rest.indented(width + 1);
    }
    placed
}

fn indentation(row: &DecoratedRow<'_>) -> u16 {
    let mut glyphs = row.glyphs.iter();
    let first = glyphs.find(|glyph| !matches!(glyph.shown, Shown::Char(' ') | Shown::Tab));
    first.map_or(0, |glyph| glyph.column)
}
