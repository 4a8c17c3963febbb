//! The close buttons in the row of files and in tags.

use apex_core::ids::{Millis, WindowId};
use unicode_width::UnicodeWidthStr as _;

use crate::app::windows::DOUBLE_CLICK_MS;
use crate::app::workspace::Workspace;
use crate::input::Mouse;
use crate::view::file_row::Part;
use crate::view::metrics::{CLOSE_BUTTON, close_button};

#[derive(Clone, Copy, Debug)]
pub(crate) enum Closes {
    Window(WindowId),
    Pane(WindowId),
}

#[derive(Debug, Default)]
pub(crate) struct CloseButtons {
    last_click: Option<(Mouse, Millis)>,
}

impl CloseButtons {
    /// Notes a click that closes something.
    pub(crate) const fn note(&mut self, mouse: Mouse, now: Millis) {
        self.last_click = Some((mouse, now));
    }

    /// Returns whether a press is the second half of a double click on a button. It would hit
    /// whatever has taken the place of the closed window.
    pub(crate) fn is_repeat(&self, mouse: Mouse, now: Millis) -> bool {
        self.last_click
            .is_some_and(|(last, time)| last == mouse && now < time.after(DOUBLE_CLICK_MS))
    }
}

/// Returns the button under the pointer.
pub(crate) fn at(ws: &Workspace, mouse: Mouse) -> Option<Closes> {
    if !ws.geometry.options.has_buttons {
        return None;
    }
    if let Some((window, rest)) = file_at(ws, mouse) {
        return (rest <= CLOSE_BUTTON.width()).then_some(Closes::Window(window));
    }
    let mut windows = ws.geometry.visible.windows();
    let window = windows.find(|it| mouse.is_in(close_button(it.tag)))?.id;
    if ws.has_panes() && ws.geometry.panes.shown.panes() != [window] {
        return Some(Closes::Pane(window));
    }
    Some(Closes::Window(window))
}

/// Returns the window under the pointer in the row of files, and the cells to the end of its label.
pub(crate) fn file_at(ws: &Workspace, mouse: Mouse) -> Option<(WindowId, usize)> {
    let x = usize::from(mouse.x);
    let mut end = 0;
    let segment = ws.geometry.file_row.iter().find(|segment| {
        end += segment.text.width();
        x < end
    })?;
    match segment.part {
        Part::Window { window, .. } if mouse.y == 0 => Some((window, end - x)),
        _ => None,
    }
}
