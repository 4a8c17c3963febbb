//! The part of a terminal's screen that a smaller window shows. The screen has the size that
//! another UI has given it, and the window keeps the cursor in view.

use apex_replica::model::term::{Term, mode};

/// Returns the first row of the screen that a window of this height shows.
pub(crate) fn top(term: &Term, height: u16) -> u16 {
    match cursor(term) {
        Some((row, _)) if height > 0 => row.saturating_sub(height - 1),
        _ => 0,
    }
}

/// Returns the first column that a window of this width shows. It moves by half a window, so that
/// typing does not shift the text with every key.
pub(crate) fn left(term: &Term, column: u16, width: u16) -> u16 {
    if width == 0 || column < width {
        return 0;
    }
    let beyond = column - width;
    let step = width.div_ceil(2);
    (beyond / step * step + step).min(term.columns.saturating_sub(width))
}

/// Returns the cursor's row and column, unless a full-screen program has hidden it.
pub(crate) const fn cursor(term: &Term) -> Option<(u16, u16)> {
    let (row, column, is_visible) = term.cursor;
    if is_visible || !term.has(mode::ALTERNATE) {
        Some((row, column))
    } else {
        None
    }
}
