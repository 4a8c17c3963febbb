//! Two rows of apex's own words, for a question that appears by itself or for sudo's password. They
//! have no frame and replace the row of messages, which no tool can cover.

use super::{tail, width_of, write};
use crate::layout::{Rect, Size};
use crate::theme::{Role, Surface};
use crate::view::grid::Grid;

const HEIGHT: u16 = 2;
const GAP: u16 = 2;

/// The row of messages has only apex's own words.
#[derive(Debug)]
pub(crate) struct Contents<'a> {
    pub(crate) title: &'a str,
    /// Keys and their meanings. Those that do not fit are left out.
    pub(crate) answers: &'a [(&'a str, &'a str)],
    /// What the question is about. It is clipped last, and at its start.
    pub(crate) subject: &'a str,
    pub(crate) detail: &'a str,
    /// The columns that the subject must leave for the detail.
    pub(crate) detail_width_min: u16,
}

pub(crate) fn paint(grid: &mut Grid, contents: &Contents<'_>) {
    let [own, other] = [0, 1].map(|distance| grid.message_row(distance));
    let plain = grid
        .looks
        .over(Role::plain(Surface::TagFocused), "ui.question");
    let strong = grid.looks.over(plain, "markup.bold");
    grid.fill(own, plain);
    grid.fill(other, plain);

    let mut rest = write(grid, own.indented(1), contents.title, strong, &[]);
    for (key, meaning) in contents.answers {
        if GAP + width_of(key) + 1 + width_of(meaning) > rest.width {
            break;
        }
        rest = write(grid, rest.indented(GAP), key, strong, &[]);
        rest = write(grid, rest.indented(1), meaning, plain, &[]);
    }

    let mut rest = other.indented(1);
    let room = |rest: Rect| rest.width.saturating_sub(contents.detail_width_min);
    if width_of(contents.subject) > room(rest) {
        rest = write(grid, rest, "…", strong, &[]);
    }
    rest = write(grid, rest, tail(contents.subject, room(rest)), strong, &[]);
    write(grid, rest.indented(GAP), contents.detail, plain, &[]);
    grid.cursor = grid.cursor.filter(|(_, y)| ![own.y, other.y].contains(y));
}

/// Returns whether a banner covers a row of a screen.
pub(crate) fn covers(size: Size, has_status_row: bool, y: u16) -> bool {
    if has_status_row {
        y.saturating_add(HEIGHT) >= size.height
    } else {
        y < HEIGHT
    }
}
