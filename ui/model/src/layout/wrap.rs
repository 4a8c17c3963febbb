//! Texts in cells: rows that are wrapped or cut, cell widths, and positions to cells both ways.
//!
//! 1. A row break depends only on the text from the start of its line, so that scrolling down and
//!    up again by the same rows is an exact inverse.
//! 2. A line longer than [`rows::SEGMENT_COUNT`] code points is broken at each multiple of it, so
//!    that a line of a gigabyte costs no more than a page.
//! 3. What a terminal cannot show as it is (controls, raw bytes, lone marks) is spelled out.
//! 4. A CRLF is one newline glyph, and a leading BOM has no glyph.
//! 5. Inline text stays in the row of the cluster after it, and is cut if the two do not fit. Every
//!    row therefore starts at a position of its own.
//! 6. Concealed clusters are glyphs without cells, and their replacement is inline text.

mod aligned;
mod decor;
mod decorated;
mod flow;
mod ghost;
mod page;
mod pins;
mod rows;
mod screen;
mod unwrapped;

use apex_replica::text::Text;

pub(crate) use self::decor::{BUTTONS_ABOVE, Compared, Decor, Inlay, Virtual};
pub(crate) use self::decorated::DecoratedRow;
pub(crate) use self::flow::{Flow, Wrap};
pub(crate) use self::page::Top;
pub(crate) use self::pins::Pin;
pub use self::rows::{Glyph, Row, Shape, Shown};
pub(crate) use self::rows::{spelled, virtual_glyphs};

/// Lays out the rows from `from`, which must begin a row; at most `count`, at least one.
#[must_use]
pub fn rows(text: &Text, from: u64, shape: Shape, count: usize) -> Vec<Row> {
    Flow::from(shape).rows(text, from, count)
}

/// Returns whether a position is in one of the `count` rows from `from`, and where they end.
#[must_use]
pub fn sight(text: &Text, from: u64, q: u64, shape: Shape, count: usize) -> (bool, u64) {
    Flow::from(shape).sight(text, from, q, count)
}

/// Returns where the row `delta` rows below (or above, if negative) begins; stops at both ends.
#[must_use]
pub fn scroll(text: &Text, from: u64, delta: i64, shape: Shape) -> u64 {
    Flow::from(shape).scroll(text, from, delta)
}

#[cfg(test)]
mod tests;
