//! Finds what a press has hit in the last frame, and gives the press to it.

use std::collections::VecDeque;

use apex_core::ids::{Millis, ViewId};
use apex_core::model::buffer::Buffer;

use super::bindings::Bindings;
use super::browser::menu::{ContextMenu, Subject};
use super::comparison;
use super::contents::Contents;
use super::editor::mouse::Pointer;
use super::failure::Result;
use super::intent::{Intent, Outcome};
use super::screen::file_row;
use super::screen::hotspots::{Hotspot, Hotspots};
use super::tools::rows;
use super::windows::DOUBLE_CLICK_MS;
use super::workspace::Workspace;
use super::workspace::kind::WindowKind;
use crate::input::{Button, Input, Mouse, MouseKind};
use crate::layout::Target;

/// The most presses whose targets are remembered while they wait.
const HIT_COUNT_MAX: usize = 64;

#[derive(Debug, Default)]
pub(super) struct Clicks {
    pub(super) hotspots: Hotspots,
    pub(super) menu: ContextMenu,
    /// The presses that have yet to be routed. The screen can change meanwhile.
    arrived: VecDeque<(Mouse, Hit)>,
    /// A second press there would hit whatever has taken the place of the closed window.
    last_close: Option<(Mouse, Millis)>,
}

#[derive(Debug)]
pub(super) enum Hit {
    Spot(Hotspot),
    Row(rows::Click),
    /// The pointer is on the frame of a column, or nothing has been painted.
    Layout,
}

impl Hit {
    /// Returns whether the window that was clicked is no longer under the pointer.
    pub(super) fn is_gone(&self, ws: &Workspace, mouse: Mouse) -> bool {
        let Self::Spot(Hotspot::Window(id)) = self else {
            return false;
        };
        let window = ws.geometry.visible.window(*id);
        window.is_none_or(|(_, _, window)| !mouse.is_in(window.area))
    }
}

impl Clicks {
    /// Notes the target of a press. `is_first` is whether no earlier input is still held.
    pub(super) fn on_arrival(&mut self, ws: &Workspace, input: &Input, is_first: bool) {
        if is_first {
            self.arrived.clear();
        }
        if let Input::Mouse(mouse) = *input
            && mouse.is_press()
            && ws.session.is_attached()
            && self.arrived.len() < HIT_COUNT_MAX
        {
            let hit = match self.hotspots.at(mouse) {
                Some(Hotspot::Window(_)) | None if let Some(row) = rows::Click::at(ws, mouse) => {
                    Hit::Row(row)
                }
                spot => spot.cloned().map_or(Hit::Layout, Hit::Spot),
            };
            self.arrived.push_back((mouse, hit));
        }
    }

    /// Returns the target of a press whose turn has come.
    pub(super) fn take(&mut self, mouse: Mouse) -> Hit {
        let index = self.arrived.iter().position(|(press, _)| *press == mouse);
        match index.and_then(|index| self.arrived.drain(..=index).next_back()) {
            Some((_, hit)) => hit,
            None => self
                .hotspots
                .at(mouse)
                .cloned()
                .map_or(Hit::Layout, Hit::Spot),
        }
    }

    /// Gives a press to its target. What is left is the start of one of the pointer's gestures.
    pub(super) fn press(
        &mut self,
        ws: &mut Workspace,
        contents: &mut Contents,
        bindings: &Bindings,
        hit: Hit,
        mouse: Mouse,
    ) -> Result<Outcome<()>> {
        let is_repeat =
            |(last, time): (Mouse, Millis)| last == mouse && ws.now < time.after(DOUBLE_CLICK_MS);
        if self.last_close.is_some_and(is_repeat) {
            return Ok(Outcome::Used(None));
        }
        let opens_menu = ws.geometry.is_browser
            && !ws.session.is_acme()
            && !mouse.is_marked
            && mouse.kind == MouseKind::Down(Button::Third);
        let subject = match hit {
            Hit::Spot(Hotspot::Window(_)) | Hit::Layout => {
                comparison::actions::aim(ws, mouse);
                match ws.geometry.target(mouse.x, mouse.y) {
                    Target::Text(view @ ViewId::Body(_)) if opens_menu => {
                        place_cursor(ws, view, mouse)?;
                    }
                    Target::Text(view) => return Ok(Contents::click(ws, view, mouse)),
                    _ => return Ok(Outcome::Left(())),
                }
                Subject::Contents
            }
            Hit::Row(click) => {
                let intent = contents.rows.click(ws, click, mouse);
                if !opens_menu {
                    return Ok(Outcome::Used(intent));
                }
                Subject::Contents
            }
            Hit::Spot(Hotspot::Tab(window)) if opens_menu => {
                file_row::show(ws, window);
                Subject::Window
            }
            // With `Del`, a second click would discard the changes.
            Hit::Spot(Hotspot::CloseWindow(window))
                if ws
                    .buffer(ViewId::Body(window))
                    .is_some_and(Buffer::is_unsaved)
                    && !ws.state().is_side(window) =>
            {
                ws.set_focus(ViewId::Body(window));
                Subject::Unsaved
            }
            Hit::Spot(spot) => return Ok(Outcome::Used(self.activate(ws, spot, mouse))),
        };
        self.menu
            .open(ws, bindings, subject, Some((mouse.x, mouse.y)))?;
        Ok(Outcome::Used(None))
    }

    fn activate(&mut self, ws: &mut Workspace, spot: Hotspot, mouse: Mouse) -> Option<Intent> {
        let is_second_button = mouse.kind == MouseKind::Down(Button::Second);
        match spot {
            Hotspot::Input(input) => Some(Intent::Input(input)),
            Hotspot::Tool { view, tool, line } => Some(Intent::tool(ws, view, &tool, &line)),
            Hotspot::Running(name) if is_second_button && !ws.session.is_offline() => {
                Some(Intent::command(ViewId::Top, format!("Kill {name}")))
            }
            Hotspot::Tab(window) if is_second_button => {
                Some(Intent::command(ViewId::Body(window), "Del"))
            }
            Hotspot::Tab(window) => {
                file_row::show(ws, window);
                None
            }
            Hotspot::CloseWindow(window) => {
                self.last_close = Some((mouse, ws.now));
                Some(Intent::command(ViewId::Body(window), "Del"))
            }
            Hotspot::ClosePane(window) => {
                self.last_close = Some((mouse, ws.now));
                ws.text(ViewId::Body(window))?;
                ws.set_focus(ViewId::Body(window));
                Some(Intent::Input(Input::action("close-pane")))
            }
            Hotspot::Blank | Hotspot::Window(_) | Hotspot::Running(_) => None,
        }
    }
}

/// Acts like the first button, but keeps the selections if it hits one.
fn place_cursor(ws: &mut Workspace, view: ViewId, mouse: Mouse) -> Result {
    if ws.kind(view) == WindowKind::List {
        ws.set_focus(view);
        return Ok(());
    }
    let old = ws.selections(view);
    let first = Mouse {
        kind: MouseKind::Down(Button::First),
        is_shifted: false,
        ..mouse
    };
    Pointer::default().handle(ws, first)?;
    let at = ws.dot(view).q0;
    if old.spans().any(|span| (span.q0..=span.q1).contains(&at)) {
        ws.set_selections(view, old);
    }
    Ok(())
}
