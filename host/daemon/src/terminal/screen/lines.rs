//! Converts the emulator's rows to the session's lines.

use std::borrow::Cow;

use alacritty_terminal::grid::Row;
use alacritty_terminal::term::cell::{Cell, Flags, Hyperlink};
use apex_replica::model::entry::{TermLine, TermRun};
use apex_replica::model::term::{Colour, Style, attribute};
use vte::ansi::{Color, NamedColor};

use super::cells;

/// Most characters of a link's address.
const ADDRESS_COUNT_MAX: usize = 2048;
/// The columns between tab stops. With stops of a program's own, its tabs count as blanks.
const TAB_WIDTH: usize = 8;

/// Returns a row of the emulator as a line: runs of one look, without what is blank at its end.
pub(super) fn line_of(row: &Row<Cell>) -> TermLine {
    let mut cells = Cow::Borrowed(&row[..]);
    if cells::has_fragments(&cells) {
        cells::erase_fragments(cells.to_mut());
    }
    let is_wrapped = cells
        .last()
        .is_some_and(|cell| cell.flags.contains(Flags::WRAPLINE));
    let shown = if is_wrapped {
        cells.len()
    } else {
        cells
            .iter()
            .rposition(|cell| !is_blank(cell))
            .map_or(0, |last| last + 1)
    };
    let mut runs: Vec<TermRun> = Vec::new();
    let mut under = Colour::Default;
    let mut rest = &cells[..shown];
    while let Some(first) = rest.first() {
        let column = shown - rest.len();
        if let Some(width) = tab_width(&cells, column) {
            runs.push(TermRun::tab(width));
            rest = &rest[width..];
            continue;
        }

        let is_alike = |cell: &&Cell| {
            let differs = (cell.flags ^ first.flags).intersects(LOOKS);
            let has_more = cell.extra.is_some() || first.extra.is_some();
            cell.fg == first.fg
                && cell.bg == first.bg
                && !differs
                && (!has_more
                    || (cell.hyperlink(), cell.underline_color())
                        == (first.hyperlink(), first.underline_color()))
        };
        let columns = rest.iter().take_while(is_alike).zip(column..);
        let alike_count = columns
            .take_while(|(_, column)| tab_width(&cells, *column).is_none())
            .count();
        let (text, count) = text_of(&rest[..alike_count]);
        rest = &rest[count..];
        let mut style = style_of(first);
        if style.line != under {
            under = style.line;
            runs.push(line_colour(under));
        }
        if let Some(link) = first.hyperlink() {
            style.attributes |= attribute::LINK;
            runs.push(address_of(&link));
        }
        let style = style.pack();
        match runs.last_mut() {
            Some(run) if run.style == style && first.c.is_ascii() => run.text.push_str(&text),
            _ => runs.push(TermRun { text, style }),
        }
    }
    TermLine { runs, is_wrapped }
}

/// Returns how many cells the tab at a column has skipped, unless something is written in them.
/// The emulator puts a tab into the first of them.
fn tab_width(row: &[Cell], column: usize) -> Option<usize> {
    if row[column].c != '\t' {
        return None;
    }

    // The last column is a stop too.
    let stop = (column + 1).next_multiple_of(TAB_WIDTH).min(row.len() - 1);
    let skipped = &row[column..stop];
    let is_untouched = !skipped.is_empty() && skipped.iter().all(is_blank);
    is_untouched.then_some(skipped.len())
}

/// Returns the run that has the address of a link.
fn address_of(link: &Hyperlink) -> TermRun {
    let style = Style {
        attributes: attribute::ADDRESS,
        ..Style::default()
    };
    TermRun {
        text: link.uri().chars().take(ADDRESS_COUNT_MAX).collect(),
        style: style.pack(),
    }
}

/// Returns the run that has the colour of lines under the runs behind it.
fn line_colour(ink: Colour) -> TermRun {
    let style = Style {
        ink,
        attributes: attribute::LINE,
        ..Style::default()
    };
    TermRun {
        text: String::new(),
        style: style.pack(),
    }
}

/// Returns the text of the first cells, and their number. It stops between cells that would read as
/// one cluster, because only the end of a run keeps them apart in a UI.
fn text_of(cells: &[Cell]) -> (String, usize) {
    let spacers = Flags::WIDE_CHAR_SPACER | Flags::LEADING_WIDE_CHAR_SPACER;
    let plain = |cell: &Cell| match cell.c {
        ' '..='~' if cell.extra.is_none() && !cell.flags.intersects(spacers) => Some(cell.c as u8),
        _ => None,
    };
    // Mostly it is nothing else, and then it is fastest by bytes.
    let bytes: Option<Vec<u8>> = cells.iter().map(plain).collect();
    if let Some(text) = bytes.and_then(|bytes| String::from_utf8(bytes).ok()) {
        return (text, cells.len());
    }
    let (mut text, mut previous) = (String::with_capacity(cells.len()), None);
    for (index, cell) in cells.iter().enumerate() {
        if cell.flags.intersects(spacers) {
            continue;
        }
        if previous.is_some_and(|previous| cells::is_extended_by(previous, cell.c)) {
            return (text, index);
        }
        previous = Some(cell);
        text.extend(cells::chars(cell));
    }
    (text, cells.len())
}

/// The flags that are to be seen.
pub(super) const LOOKS: Flags = Flags::from_bits_truncate(
    Flags::INVERSE.bits()
        | Flags::BOLD.bits()
        | Flags::ITALIC.bits()
        | Flags::DIM.bits()
        | Flags::HIDDEN.bits()
        | Flags::STRIKEOUT.bits()
        | Flags::ALL_UNDERLINES.bits(),
);

/// Returns whether a cell looks like one that nothing was written to.
fn is_blank(cell: &Cell) -> bool {
    let lines = Flags::INVERSE | Flags::STRIKEOUT | Flags::ALL_UNDERLINES;
    matches!(cell.c, ' ' | '\t')
        && cell.bg == Color::Named(NamedColor::Background)
        && !cell.flags.intersects(lines | Flags::WIDE_CHAR_SPACER)
        && cell.zerowidth().is_none_or(<[char]>::is_empty)
}

fn style_of(cell: &Cell) -> Style {
    let bits = [
        (Flags::BOLD, attribute::BOLD),
        (Flags::DIM, attribute::DIM),
        (Flags::ITALIC, attribute::ITALIC),
        (Flags::INVERSE, attribute::INVERSE),
        (Flags::HIDDEN, attribute::HIDDEN),
        (Flags::STRIKEOUT, attribute::STRUCK),
        (Flags::UNDERLINE, attribute::UNDERLINED),
        (Flags::DOUBLE_UNDERLINE, attribute::DOUBLE),
        (
            Flags::UNDERCURL | Flags::DOTTED_UNDERLINE | Flags::DASHED_UNDERLINE,
            attribute::WAVE,
        ),
    ];
    let bits = bits
        .into_iter()
        .filter(|(flag, _)| cell.flags.intersects(*flag));
    let line = cell.underline_color();
    let line = line.filter(|_| cell.flags.intersects(Flags::ALL_UNDERLINES));
    Style {
        ink: colour_of(cell.fg),
        ground: colour_of(cell.bg),
        attributes: bits.fold(0, |all, (_, bit)| all | bit),
        line: line.map_or(Colour::Default, colour_of),
    }
}

pub(super) fn colour_of(colour: Color) -> Colour {
    match colour {
        Color::Named(name) => match u8::try_from(name as usize) {
            Ok(index) => Colour::Indexed(index),
            Err(_) => Colour::Default,
        },
        Color::Indexed(index) => Colour::Indexed(index),
        Color::Spec(vte::ansi::Rgb { r, g, b }) => Colour::Rgb(r, g, b),
    }
}
