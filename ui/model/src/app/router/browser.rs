//! Routes the clicks and events of a browser's own controls.

use apex_core::ids::ViewId;
use apex_core::model::buffer::Buffer;

use super::Router;
use crate::app::browser::buttons::{self, Closes};
use crate::app::browser::menu::Subject;
use crate::app::browser::transfer;
use crate::app::editor::mouse::Pointer;
use crate::app::failure::{Result, fail};
use crate::app::input::intent::{Intent, Outcome};
use crate::app::screen::file_row;
use crate::app::tools::rows;
use crate::app::workspace::Workspace;
use crate::browser::BrowserEvent;
use crate::input::{Button, Input, Mouse, MouseKind};
use crate::layout::Target;

impl Router {
    pub(crate) fn on_browser_event(&mut self, ws: &mut Workspace, event: BrowserEvent) {
        let result = match event {
            BrowserEvent::Dropped(x, y, serial) => transfer::drop_at(ws, x, y, serial),
            BrowserEvent::Chose(id) => self.choose_from_menu(ws, id),
        };
        self.gate.conclude(ws, result, false);
    }

    /// A choice never waits: it would overtake held keys, and the focus could move meanwhile.
    fn choose_from_menu(&mut self, ws: &mut Workspace, id: usize) -> Result {
        let is_behind =
            !self.gate.is_empty() || self.gate.queue.has_steps() || self.macros.is_playing();
        if is_behind || self.wait(ws, None).is_some() {
            return fail("nothing was done: an earlier command has not finished; try again");
        }
        let inputs = self.context_menu.choice(ws, id)?;
        self.lead.note_input();
        ws.unseen = None;
        self.gate.queue.cause(inputs);
        Ok(())
    }

    pub(crate) fn open_context_menu(&mut self, ws: &mut Workspace) -> Result {
        self.context_menu
            .open(ws, &self.bindings, Subject::Contents, None)
    }

    /// Handles a press that closes something or opens a menu. Returns whether it was one.
    pub(super) fn click_in_browser(&mut self, ws: &mut Workspace, mouse: Mouse) -> Result<bool> {
        let is_plain = !mouse.is_marked && self.pointer.is_idle();
        if !ws.geometry.is_browser || ws.session.is_acme() || !is_plain {
            return Ok(false);
        }
        match mouse.kind {
            MouseKind::Down(Button::First) => self.click_to_close(ws, mouse),
            MouseKind::Down(Button::Third) => self.click_for_menu(ws, mouse),
            _ => Ok(false),
        }
    }

    fn click_to_close(&mut self, ws: &mut Workspace, mouse: Mouse) -> Result<bool> {
        if self.close_buttons.is_repeat(mouse, ws.now) {
            return Ok(true);
        }
        let intent = match buttons::at(ws, mouse) {
            None => return Ok(false),
            Some(Closes::Pane(window)) => {
                ws.set_focus(ViewId::Body(window));
                Intent::Input(Input::action("close-pane"))
            }
            Some(Closes::Window(window)) => {
                let view = ViewId::Body(window);
                // With `Del`, a second click would discard the changes.
                if ws.buffer(view).is_some_and(Buffer::is_unsaved) && !ws.state().is_side(window) {
                    ws.set_focus(view);
                    return self.open_menu_at(ws, Subject::Unsaved, mouse);
                }
                Intent::command(view, "Del")
            }
        };
        self.close_buttons.note(mouse, ws.now);
        self.route(ws, Some(intent)).map(|()| true)
    }

    fn click_for_menu(&mut self, ws: &mut Workspace, mouse: Mouse) -> Result<bool> {
        if buttons::file_at(ws, mouse).is_some() {
            file_row::click(ws, mouse);
            return self.open_menu_at(ws, Subject::Window, mouse);
        }
        let Target::Text(view @ ViewId::Body(_)) = ws.geometry.target(mouse.x, mouse.y) else {
            return Ok(false);
        };
        if let Outcome::Left(()) = self.contents.rows.on_mouse(ws, mouse) {
            // It acts like the left button, but keeps the selections if it hits one.
            let old = ws.selections(view);
            let left = Mouse {
                kind: MouseKind::Down(Button::First),
                is_shifted: false,
                ..mouse
            };
            self.editor.reset();
            Pointer::default().handle(ws, left)?;
            let at = ws.dot(view).q0;
            if old
                .iter()
                .any(|it| (it.span().q0..=it.span().q1).contains(&at))
            {
                ws.set_selections(view, old);
            }
        }
        self.open_menu_at(ws, Subject::Contents, mouse)
    }

    fn open_menu_at(&mut self, ws: &mut Workspace, subject: Subject, mouse: Mouse) -> Result<bool> {
        let cell = Some((mouse.x, mouse.y));
        self.context_menu.open(ws, &self.bindings, subject, cell)?;
        Ok(true)
    }
}
