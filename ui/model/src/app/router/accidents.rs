//! Keeps typing and repeated clicks from running commands.

use super::Router;
use crate::app::bindings::Keyboard;
use crate::app::bindings::tool_keymaps::is_typing_key;
use crate::app::tools::rows;
use crate::app::workspace::Workspace;
use crate::app::workspace::double_clicks::Receiver;
use crate::app::workspace::typing_guard::TypingGuard;
use crate::input::key::Code;
use crate::input::{Action, Button, Edit, Input, Mouse, MouseKind};
use crate::layout::Target;

impl Router {
    /// Sees an input as it arrives. Returns whether it is a repeated press that has no use.
    pub(super) fn is_spare_press(&self, ws: &mut Workspace, input: &Input) -> bool {
        let is_first = self.gate.is_empty();
        let repeated = ws.double_clicks.on_arrival(input, ws.now, is_first);
        repeated.is_some_and(|receiver| !self.takes_repeats(receiver))
    }

    /// Sees a typed input in its turn. Returns whether it may act.
    pub(super) fn is_deliberate(&mut self, ws: &mut Workspace, input: &Input) -> bool {
        match ws.double_clicks.on_turn(input) {
            Some(receiver) if !self.takes_repeats(receiver) => return false,
            Some(Receiver::Row) => {
                self.contents.rows.focus.on_second_click(ws);
                return false;
            }
            _ => {}
        }

        if input.is_click() {
            ws.typing_guard = TypingGuard::CLICKED;
        }
        input.is_pointer() || self.admits_key(ws, input)
    }

    /// A question that the first click has led to must not get the second.
    fn takes_repeats(&self, receiver: Receiver) -> bool {
        match receiver {
            Receiver::Button => false,
            Receiver::Window | Receiver::Row => !self.overlays.is_asking(),
            Receiver::Overlay => true,
        }
    }

    fn admits_key(&self, ws: &mut Workspace, input: &Input) -> bool {
        if ws.typing_guard == TypingGuard::Off {
            return true;
        }

        let bindings = &self.bindings;
        let is_choosing = bindings.is_in_sequence()
            || bindings.expects_menu_key
            || bindings.tools.mode_label(ws).is_some()
            || self.overlays.lists_keys();
        let is_for_window = !is_choosing && self.keyboard(ws, input) != Keyboard::Overlay;
        let usual = bindings.keymap.resolve(input.clone());
        let is_typing = match *input {
            // A click and Delete remove a row, as in any file manager.
            Input::Key(key) => is_typing_key(key) && key.code != Code::Delete,
            _ => input.is_typing(),
        };

        let focus = ws.guarded_focus();
        if !(is_for_window && is_typing) {
            let in_window = if is_for_window { usual.as_ref() } else { None };
            return ws.typing_guard.on_other_key(focus, in_window);
        }

        let is_enter = usual == Some(Input::Edit(Edit::Newline));
        let Some(refusal) = ws.typing_guard.on_typing(focus, is_enter) else {
            return true;
        };
        ws.info(refusal);
        false
    }
}

/// Returns what a press that starts one of the pointer's gestures has hit.
pub(super) fn receiver_of(ws: &Workspace, mouse: Mouse) -> Receiver {
    let is_button = match ws.geometry.target(mouse.x, mouse.y) {
        Target::Text(_) => mouse.kind == MouseKind::Down(Button::Second),
        Target::WindowBox(_) | Target::ColumnBox(_) | Target::Nothing => true,
        Target::Scroll(_) => false,
    };
    // In acme, quick clicks on `Undo` or on a box are the way to repeat it.
    if is_button && !ws.session.is_acme() {
        Receiver::Button
    } else {
        Receiver::Window
    }
}

/// Settles whether an action means a list that was only clicked, or the text beside it.
pub(super) fn aim(ws: &mut Workspace, action: Action) {
    // It goes to a panel by key, even if a click has already put the focus there.
    if action == Action("next-panel") {
        ws.typing_guard = TypingGuard::Off;
    }

    let is_for_text = [Action::FIND, Action::REPLACE, Action::GO_TO_LINE].contains(&action);
    if is_for_text && ws.is_in_clicked_list() {
        // Without a text, the action is for the list after all.
        rows::leave(ws).ok();
    }
}
