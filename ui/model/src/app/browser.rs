//! The controls that only a browser has.

pub(super) mod buttons;
pub(super) mod menu;
pub(super) mod transfer;

use apex_core::ids::ViewId;
use apex_core::model::buffer::Buffer;

use self::buttons::{CloseButtons, Closes};
use self::menu::{ContextMenu, Subject};
use super::bindings::Bindings;
use super::editor::mouse::Pointer;
use super::failure::Result;
use super::intent::{Intent, Outcome};
use super::screen::file_row;
use super::tools::rows::Rows;
use super::workspace::Workspace;
use crate::input::{Button, Input, Mouse, MouseKind};
use crate::layout::Target;

#[derive(Debug, Default)]
pub(super) struct Controls {
    pub(super) menu: ContextMenu,
    close_buttons: CloseButtons,
}

impl Controls {
    /// Uses a press that closes something or opens a menu.
    pub(super) fn click(
        &mut self,
        ws: &mut Workspace,
        rows: &mut Rows,
        mouse: Mouse,
        bindings: &Bindings,
    ) -> Result<Outcome<()>> {
        let applies = ws.geometry.is_browser && !ws.session.is_acme() && !mouse.is_marked;
        match mouse.kind {
            MouseKind::Down(Button::First) if applies => self.click_to_close(ws, mouse, bindings),
            MouseKind::Down(Button::Third) if applies => {
                self.click_for_menu(ws, rows, mouse, bindings)
            }
            _ => Ok(Outcome::Left(())),
        }
    }

    fn click_to_close(
        &mut self,
        ws: &mut Workspace,
        mouse: Mouse,
        bindings: &Bindings,
    ) -> Result<Outcome<()>> {
        if self.close_buttons.is_repeat(mouse, ws.now) {
            return Ok(Outcome::Used(None));
        }
        let intent = match buttons::at(ws, mouse) {
            None => return Ok(Outcome::Left(())),
            Some(Closes::Pane(window)) => {
                ws.set_focus(ViewId::Body(window));
                Intent::Input(Input::action("close-pane"))
            }
            Some(Closes::Window(window)) => {
                let view = ViewId::Body(window);
                // With `Del`, a second click would discard the changes.
                if ws.buffer(view).is_some_and(Buffer::is_unsaved) && !ws.state().is_side(window) {
                    ws.set_focus(view);
                    return self.open_menu_at(ws, bindings, Subject::Unsaved, mouse);
                }
                Intent::command(view, "Del")
            }
        };
        self.close_buttons.note(mouse, ws.now);
        Ok(Outcome::Used(Some(intent)))
    }

    fn click_for_menu(
        &mut self,
        ws: &mut Workspace,
        rows: &mut Rows,
        mouse: Mouse,
        bindings: &Bindings,
    ) -> Result<Outcome<()>> {
        if buttons::file_at(ws, mouse).is_some() {
            file_row::click(ws, mouse);
            return self.open_menu_at(ws, bindings, Subject::Window, mouse);
        }
        let Target::Text(view @ ViewId::Body(_)) = ws.geometry.target(mouse.x, mouse.y) else {
            return Ok(Outcome::Left(()));
        };
        if let Outcome::Left(()) = rows.on_mouse(ws, mouse) {
            // It acts like the left button, but keeps the selections if it hits one.
            let old = ws.selections(view);
            let left = Mouse {
                kind: MouseKind::Down(Button::First),
                is_shifted: false,
                ..mouse
            };

            Pointer::default().handle(ws, left)?;
            let at = ws.dot(view).q0;
            if old
                .iter()
                .any(|it| (it.span().q0..=it.span().q1).contains(&at))
            {
                ws.set_selections(view, old);
            }
        }
        self.open_menu_at(ws, bindings, Subject::Contents, mouse)
    }

    fn open_menu_at(
        &mut self,
        ws: &mut Workspace,
        bindings: &Bindings,
        subject: Subject,
        mouse: Mouse,
    ) -> Result<Outcome<()>> {
        self.menu
            .open(ws, bindings, subject, Some((mouse.x, mouse.y)))?;
        Ok(Outcome::Used(None))
    }
}
