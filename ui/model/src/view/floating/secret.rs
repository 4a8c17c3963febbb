//! A question of a tool or its program, which can have several lines, above the user's answer.

use super::cursor::wrap_plain;
use super::field::FieldView;
use super::{frame, key_footer, line, sign, write};
use crate::layout::Rect;
use crate::view::grid::Grid;

const WIDTH_MAX: u16 = 88;
/// The columns of the frame and its padding.
const BORDER_WIDTH: u16 = 4;

#[derive(Debug)]
pub(crate) struct Contents<'a> {
    pub(crate) title: &'a str,
    pub(crate) origin: &'a str,
    pub(crate) text: &'a str,
    pub(crate) answer: FieldView<'a>,
    /// Keys and their meanings.
    pub(crate) answers: &'a [(&'a str, &'a str)],
}

/// Paints the box below the top row, which may show the program's progress.
pub(crate) fn paint(grid: &mut Grid, contents: &Contents<'_>) {
    let size = grid.size;
    let width = size.width.min(WIDTH_MAX);
    let lines = wrap_plain(contents.text, width.saturating_sub(BORDER_WIDTH).max(1));
    let height = u16::try_from(lines.len() + 3).unwrap_or(u16::MAX);
    let area = Rect {
        x: (size.width - width) / 2,
        y: 1,
        width,
        height: height.min(size.height.saturating_sub(1)),
    };
    let footer = key_footer(contents.answers, ": ");
    let inside = frame(grid, area, contents.title, &footer);
    sign(grid, area, contents.origin);
    grid.cursor = None;
    let Some(last) = inside.height.checked_sub(1) else {
        return;
    };
    let plain = grid.looks.role("ui.popup");
    for (y, text) in (0..last).zip(&lines) {
        write(grid, line(inside, y), text, plain, &[]);
    }
    let rest = write(grid, line(inside, last), "> ", plain, &[]);
    contents.answer.paint(grid, rest, plain, true);
}
