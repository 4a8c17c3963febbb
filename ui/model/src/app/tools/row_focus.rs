//! Keeps the focus in a list whose row was clicked.
//!
//! The row's command may show a file, often with a match selected. The next keys are still meant
//! for the list, and would replace that match. Enter or a double click goes to the file.

use apex_core::ids::ViewId;

use crate::app::workspace::Workspace;
use crate::app::workspace::kind::WindowKind;

#[derive(Clone, Copy, Debug, Default)]
pub(crate) enum RowFocus {
    #[default]
    Free,
    /// The command of a row in this list is running.
    Clicked(ViewId),
    /// It has shown this view, and the list has taken the focus back.
    Showed(ViewId),
}

impl RowFocus {
    pub(crate) fn on_click(&mut self, ws: &Workspace, list: ViewId) {
        if !ws.session.is_acme() {
            *self = Self::Clicked(list);
        }
    }

    /// Goes to what the first click has shown, or lets its command do so.
    pub(crate) fn on_second_click(&mut self, ws: &mut Workspace) {
        if let Self::Showed(view) = std::mem::take(self)
            && ws.text(view).is_some()
        {
            ws.set_focus(view);
        }
    }

    /// Call this when other input takes effect, which may move the focus itself.
    pub(crate) const fn on_input(&mut self) {
        if self.is_clicked() {
            *self = Self::Free;
        }
    }

    pub(crate) const fn is_clicked(self) -> bool {
        matches!(self, Self::Clicked(_))
    }

    /// Call this when the row's command has ended. Returns whether it has moved the focus back.
    pub(crate) fn restore(&mut self, ws: &mut Workspace) -> bool {
        let Self::Clicked(list) = std::mem::take(self) else {
            return false;
        };

        // On a small screen, the file takes the list's place.
        let is_list_visible = ws.geometry.visible_bodies().any(|view| view == list);
        let shown = ws.command_view();
        let is_text = matches!(ws.kind(shown), WindowKind::File | WindowKind::Side);
        if !is_list_visible || !is_text {
            return false;
        }
        *self = Self::Showed(shown);
        ws.set_focus(list);
        true
    }
}
