//! Paints a text field, and finds the character under the pointer.

use std::cell::Cell;
use std::ops::Range;

use unicode_segmentation::UnicodeSegmentation as _;

use super::{tail, width_of, write};
use crate::layout::Rect;
use crate::theme::Role;
use crate::view::grid::Grid;

/// A text field as it is shown. Positions are byte offsets.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FieldView<'a> {
    pub(crate) text: &'a str,
    pub(crate) anchor: usize,
    pub(crate) cursor: usize,
    /// Painting leaves the field's place here, for the mouse and for the next frame.
    pub(crate) viewport: Option<&'a Cell<FieldViewport>>,
}

/// The cells of a field, and how far its text is scrolled in them.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct FieldViewport {
    pub(crate) area: Rect,
    first_offset: usize,
}

impl<'a> FieldView<'a> {
    /// Returns a field that has no selection and takes no clicks.
    pub(crate) const fn fixed(text: &'a str, cursor: usize) -> Self {
        Self {
            text,
            anchor: cursor,
            cursor,
            viewport: None,
        }
    }

    pub(crate) fn selection(&self) -> Range<usize> {
        self.anchor.min(self.cursor)..self.anchor.max(self.cursor)
    }

    /// Paints the text, with its cursor and selection if it has the keyboard. Returns the cells
    /// that are left after it.
    pub(crate) fn paint(&self, grid: &mut Grid, area: Rect, role: Role, is_active: bool) -> Rect {
        let first_offset = self.first_visible(area.width);
        if let Some(viewport) = self.viewport {
            viewport.set(FieldViewport { area, first_offset });
        }
        let rest = write(grid, area, &self.text[first_offset..], role, &[]);
        if !is_active {
            return rest;
        }

        let column = |offset: usize| {
            let before = &self.text[first_offset..offset.max(first_offset)];
            area.x + width_of(before).min(area.width)
        };
        let selection = self.selection();
        for x in column(selection.start)..column(selection.end) {
            if area.contains(x, area.y) {
                grid.add_style(x, area.y, "ui.popup.selected");
            }
        }

        let x = column(self.cursor);
        grid.cursor = area.contains(x, area.y).then_some((x, area.y));
        grid.cursor_shape = 0;
        rest
    }

    /// Scrolls as little as shows the cursor, so that the text stays put under a click.
    fn first_visible(&self, width: u16) -> usize {
        let to_show = |end: usize| end - tail(&self.text[..end], width.saturating_sub(1)).len();
        let previous = self.viewport.map_or(0, |last| last.get().first_offset);
        let furthest = self.cursor.min(to_show(self.text.len()));
        let kept = self.text.floor_char_boundary(previous.min(furthest));
        kept.max(to_show(self.cursor))
    }
}

impl FieldViewport {
    /// Returns the offset of the character in a column. Left of the field, that is the last hidden
    /// character, so a drag scrolls.
    pub(crate) fn offset_at(self, text: &str, x: u16) -> usize {
        let (hidden, visible) = text.split_at(text.floor_char_boundary(self.first_offset));
        if x < self.area.x {
            let last = hidden.grapheme_indices(true).next_back();
            return last.map_or(0, |(offset, _)| offset);
        }

        let mut right = self.area.x;
        for (offset, cluster) in visible.grapheme_indices(true) {
            right = right.saturating_add(width_of(cluster));
            if x < right {
                return hidden.len() + offset;
            }
        }
        text.len()
    }
}
