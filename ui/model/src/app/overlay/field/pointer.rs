//! Selecting in a text field with the mouse. A page does that itself, and reports the result.

use std::cell::Cell;

use apex_replica::ids::Millis;
use apex_replica::text::Text;
use apex_replica::word::word_at;
use unicode_segmentation::UnicodeSegmentation as _;

use super::undo::FieldState;
use crate::app::workspace::double_clicks::DOUBLE_CLICK_MS;
use crate::input::control::{Control, Gesture};
use crate::input::{Input, Mouse, MouseKind};
use crate::layout::wrap::spelled;
use crate::view::floating::field::FieldViewport;

#[derive(Debug, Default)]
pub(super) struct FieldPointer {
    pub(super) viewport: Cell<FieldViewport>,
    last_click: Option<FieldClick>,
    is_dragging: bool,
}

#[derive(Clone, Copy, Debug)]
struct FieldClick {
    x: u16,
    time: Millis,
    /// Two for a double click, and so on.
    count: u8,
}

impl FieldPointer {
    pub(super) fn is_pressed(&self, input: &Input) -> bool {
        let area = self.viewport.get().area;
        matches!(input, Input::Mouse(mouse) if mouse.is_press() && mouse.is_in(area))
    }

    /// Returns the anchor and the cursor after an input, if it is aimed at the field.
    pub(super) fn select(
        &mut self,
        state: &FieldState,
        input: &Input,
        now: Millis,
    ) -> Option<(usize, usize)> {
        if let Some((Control::Field(_), Gesture::Select(anchor, head))) = input.control() {
            let text = &state.text;
            return Some((offset_of_shown(text, anchor), offset_of_shown(text, head)));
        }
        let &Input::Mouse(mouse) = input else {
            return None;
        };

        let offset = self.viewport.get().offset_at(&state.text, mouse.x);
        match mouse.kind {
            MouseKind::Down(_) if self.is_pressed(input) => {
                self.is_dragging = true;
                Some(self.click(state, mouse, offset, now))
            }
            MouseKind::Drag if self.is_dragging => Some((state.anchor, offset)),
            MouseKind::Up(_) if self.is_dragging => {
                self.is_dragging = false;
                Some((state.anchor, state.cursor))
            }
            _ => None,
        }
    }

    fn click(
        &mut self,
        state: &FieldState,
        mouse: Mouse,
        offset: usize,
        now: Millis,
    ) -> (usize, usize) {
        let is_repeated =
            |last: &FieldClick| last.x == mouse.x && now < last.time.after(DOUBLE_CLICK_MS);
        let repeated = self.last_click.filter(is_repeated);
        let count = repeated.map_or(1, |last| last.count.saturating_add(1));
        self.last_click = Some(FieldClick {
            x: mouse.x,
            time: now,
            count,
        });

        match count {
            1 if mouse.is_shifted => (state.anchor, offset),
            1 => (offset, offset),
            2 => {
                let word = word_at(&Text::from(state.text.as_str()), state.position_of(offset));
                (state.offset_of(word.q0), state.offset_of(word.q1))
            }
            _ => (0, state.text.len()),
        }
    }
}

/// Returns the offset of the grapheme cluster that is shown after a number of code points.
fn offset_of_shown(text: &str, count: usize) -> usize {
    let mut shown = 0;
    let next = text.grapheme_indices(true).find(|(_, cluster)| {
        shown += spelled(cluster).chars().count();
        shown > count
    });
    next.map_or(text.len(), |(offset, _)| offset)
}
