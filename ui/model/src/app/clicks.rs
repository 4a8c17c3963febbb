//! Finds what a press has hit in the last frame, and gives the press to it.

use std::collections::VecDeque;
use std::rc::Rc;

use apex_replica::ids::{ViewId, WindowId};

use super::bindings::Bindings;
use super::browser::menu::{self, Opener, Subject};
use super::comparison;
use super::contents::Contents;
use super::dragging::{self, Drag, Handle};
use super::editor::mouse::Pointer;
use super::failure::Result;
use super::intent::{Intent, Outcome};
use super::screen::file_row;
use super::screen::hotspots::{Hotspot, Hotspots};
use super::target;
use super::tools::buttons::ToolButton;
use super::tools::rows;
use super::workspace::Workspace;
use super::workspace::kind::WindowKind;
use crate::input::{Button, Input, Mouse, MouseKind};
use crate::layout::Target;
use crate::view::grid::Grid;

/// The most presses whose targets are remembered while they wait.
const HIT_COUNT_MAX: usize = 64;

#[derive(Debug, Default)]
pub(super) struct Clicks {
    pub(super) hotspots: Hotspots,
    /// The presses that have yet to be routed. The screen can change meanwhile.
    arrived: VecDeque<(Mouse, Hit)>,
    /// The last press.
    pressed: Option<Mouse>,
    /// The pane that would take what is being dragged, if it were dropped now.
    aimed_pane: Option<WindowId>,
}

#[derive(Debug)]
pub(super) enum Hit {
    Spot(Hotspot),
    /// A window, with the first visible character if it shows a file.
    Window(WindowId, Option<u64>),
    Row(rows::Click),
    Button(ToolButton),
    /// The pointer is on the frame of a column, or nothing has been painted.
    Layout,
}

impl Hit {
    fn handle(&self, ws: &Workspace) -> Option<Handle> {
        match self {
            Self::Row(click) => Some(Handle::Row(click.view(), click.row(ws)?)),
            Self::Spot(Hotspot::Tab(window)) => Some(Handle::Tab(*window)),
            _ => None,
        }
    }

    /// Returns the window that was clicked, if it has moved or scrolled from under the pointer.
    pub(super) fn missed_target(&self, ws: &Workspace, mouse: Mouse) -> Option<target::Target> {
        let Self::Window(id, origin) = self else {
            return None;
        };
        let window = ws.geometry.visible.window(*id);
        let is_in_place = window.is_some_and(|(_, _, window)| mouse.is_in(window.area));
        if is_in_place && *origin == origin_of_file(ws, *id) {
            return None;
        }

        Some(match ws.state().window(*id) {
            Some(_) => ws.target_in(ViewId::Body(*id)),
            // It may have been a terminal.
            None => target::Target::file("a window that was clicked", true),
        })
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
                // A page draws the rows elsewhere, and reports them as controls.
                Some(Hotspot::Window(_)) | None
                    if !ws.geometry.is_browser
                        && let Some(row) = rows::Click::at(ws, mouse) =>
                {
                    Hit::Row(row)
                }
                Some(Hotspot::Window(_)) if let Some(button) = ToolButton::at(ws, mouse) => {
                    Hit::Button(button)
                }
                Some(&Hotspot::Window(id)) => Hit::Window(id, origin_of_file(ws, id)),
                spot => spot.cloned().map_or(Hit::Layout, Hit::Spot),
            };
            self.arrived.push_back((mouse, hit));
        }
    }

    /// Returns the target of a press whose turn has come.
    pub(super) fn take(&mut self, mouse: Mouse) -> Hit {
        self.pressed = Some(mouse);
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

    /// Follows a drag over the panes.
    pub(super) fn aim(&mut self, ws: &Workspace, drag: &Drag, mouse: Mouse) {
        self.aimed_pane = match mouse.kind {
            MouseKind::Drag => pane_for(ws, drag, mouse),
            _ => None,
        };
    }

    /// Tints the pane that would take a drop.
    pub(super) fn paint_aim(&self, ws: &Workspace, grid: &mut Rc<Grid>) {
        let body = self.aimed_pane.map(ViewId::Body);
        let Some(area) = body.and_then(|body| ws.geometry.text_area(body)) else {
            return;
        };

        let grid = Rc::make_mut(grid);
        for y in area.y..area.bottom() {
            for x in area.x..area.right() {
                grid.add_style(x, y, "ui.selection");
            }
        }
    }

    /// Returns the pane, the row or the tab on which the first button is released after a drag.
    pub(super) fn drop_target(&self, ws: &Workspace, drag: &Drag, mouse: Mouse) -> Option<Handle> {
        if let Some(pane) = pane_for(ws, drag, mouse) {
            return Some(Handle::Pane(pane));
        }

        // The press may have put something else under a pointer that has not moved.
        let pressed = self.pressed?;
        match self.hotspots.at(mouse) {
            Some(&Hotspot::Tab(window)) => (mouse.x != pressed.x).then_some(Handle::Tab(window)),
            Some(Hotspot::Window(_)) | None if mouse.y != pressed.y => {
                Hit::Row(rows::Click::at(ws, mouse)?).handle(ws)
            }
            _ => None,
        }
    }

    /// Gives a press to its target. What is left is the start of one of the pointer's gestures.
    pub(super) fn press(
        ws: &mut Workspace,
        contents: &mut Contents,
        bindings: &Bindings,
        hit: Hit,
        mouse: Mouse,
    ) -> Result<Outcome<()>> {
        let opens_menu = ws.geometry.is_browser
            && !ws.session.is_acme()
            && !mouse.is_marked
            && mouse.kind == MouseKind::Down(Button::Third);
        let handle = hit
            .handle(ws)
            .filter(|_| mouse.kind == MouseKind::Down(Button::First));
        contents.drag = handle.map_or(Drag::Nothing, |handle| Drag::of(ws, handle));

        match hit {
            Hit::Window(..) | Hit::Spot(Hotspot::Window(_)) | Hit::Layout => {
                comparison::actions::aim(ws, mouse);
                match ws.geometry.target(mouse.x, mouse.y) {
                    Target::Text(view @ ViewId::Body(_)) if opens_menu => {
                        place_cursor(ws, view, mouse)?;
                        menu::open(ws, bindings, Subject::Contents, Opener::Pointer)?;
                        Ok(Outcome::Used(None))
                    }
                    Target::Text(view) => Ok(Contents::click(ws, view, mouse)),
                    _ => Ok(Outcome::Left(())),
                }
            }
            Hit::Row(click) => Ok(Outcome::Used(contents.rows.click(ws, click, mouse)?)),
            Hit::Button(button) => Ok(Outcome::Used(Some(Intent::RunAsIs(button.press(ws)?)))),
            Hit::Spot(spot) => Ok(Outcome::Used(activate(ws, spot, mouse))),
        }
    }
}

/// Returns the pane under the pointer, if it can show what is being dragged.
fn pane_for(ws: &Workspace, drag: &Drag, mouse: Mouse) -> Option<WindowId> {
    let Target::Text(ViewId::Body(window)) = ws.geometry.target(mouse.x, mouse.y) else {
        return None;
    };
    (drag.fits_pane(ws) && dragging::takes_drops(ws, window)).then_some(window)
}

/// Output scrolls all the time, so only the position in a file counts.
fn origin_of_file(ws: &Workspace, window: WindowId) -> Option<u64> {
    let body = ViewId::Body(window);
    let (_, _, view) = ws.text(body)?;
    (ws.kind(body) == WindowKind::File).then_some(view.origin)
}

fn activate(ws: &mut Workspace, spot: Hotspot, mouse: Mouse) -> Option<Intent> {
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
        Hotspot::Blank | Hotspot::Window(_) | Hotspot::Running(_) => None,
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
