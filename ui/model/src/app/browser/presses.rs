//! Gives a press on one of the page's controls to its target, when its turn has come.

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::buffer::Buffer;

use super::menu::{self, Opener, Subject};
use crate::app::bindings::Bindings;
use crate::app::dragging::{self, Drag, Handle};
use crate::app::failure::{Result, miss};
use crate::app::input::queue::Queue;
use crate::app::intent::Intent;
use crate::app::screen::file_row;
use crate::app::tools::rows::{self, Aim, Rows};
use crate::app::windows::{panes, scroll};
use crate::app::workspace::Workspace;
use crate::browser::parts::WHOLE;
use crate::input::control::{Control, Gesture, Place};
use crate::layout::tree::Axis;

pub(crate) const CLOSED: &str = "nothing was done, because what you clicked has closed";

pub(crate) fn handle(
    ws: &mut Workspace,
    bindings: &Bindings,
    queue: &mut Queue,
    list: &mut Rows,
    (control, gesture): (&Control, Gesture),
) -> Result<Option<Intent>> {
    let open_menu =
        |ws: &mut Workspace, subject| menu::open(ws, bindings, subject, Opener::Pointer);
    match (control, gesture) {
        (Control::Run(place, commands), _) => {
            let inputs = commands.iter().map(|it| it.input(&bindings.keymap));
            let Some(inputs) = inputs.collect() else {
                return miss(CLOSED);
            };
            place.map_or(Ok(()), |place| go_to(ws, place))?;
            queue.cause(inputs);
        }
        (_, Gesture::Enter) => list.focus.on_second_click(ws),
        (Control::Place(place), Gesture::Menu) => {
            go_to(ws, *place)?;
            open_menu(ws, Subject::Contents)?;
        }
        (&Control::Place(Place::Row(window, version, start)), _) => {
            let view = body(ws, window)?;
            let row = rows::find(ws, view, version, start)?;
            return list.act(ws, view, row, aim(gesture));
        }
        (Control::Place(place), _) => go_to(ws, *place)?,
        (Control::Close(window), _) | (Control::Tab(window), Gesture::Close) => {
            let view = body(ws, *window)?;
            // The question about unsaved changes should have them behind it.
            if ws.buffer(view).is_some_and(Buffer::is_unsaved) {
                file_row::show(ws, *window);
            }
            return Ok(Some(Intent::command(view, "Del")));
        }
        (Control::Tab(window), _) => {
            body(ws, *window)?;
            file_row::show(ws, *window);
            if gesture == Gesture::Menu {
                open_menu(ws, Subject::Window)?;
            }
        }
        (Control::File(path), _) => return Ok(Some(Intent::open(path.clone(), String::new()))),
        (Control::ScrollBar(window), Gesture::To(part)) => {
            let view = ViewId::Body(*window);
            scroll::scroll_to_part(ws, view, part.into(), WHOLE.into());
            scroll::fill_last_page(ws, view);
        }
        (Control::ScrollBar(window), Gesture::Page(is_down)) => {
            scroll::scroll_page(ws, ViewId::Body(*window), is_down);
        }
        (Control::LeftEdge(window), Gesture::To(x)) => {
            panes::move_edge(ws, *window, Axis::Right, x);
        }
        (Control::TopEdge(window), Gesture::To(y)) => panes::move_edge(ws, *window, Axis::Down, y),
        // The rest belongs to overlays, which have seen the press if they are still open.
        _ => return miss(CLOSED),
    }
    Ok(None)
}

/// Takes either end of a drag.
pub(crate) fn drag(
    ws: &mut Workspace,
    drag: &mut Drag,
    lists: &mut Rows,
    control: &Control,
    gesture: Gesture,
) -> Result<Option<Intent>> {
    let held = std::mem::take(drag);
    let handle = match *control {
        Control::Tab(window) => Handle::Tab(window),
        Control::Place(Place::Window(window)) if dragging::takes_drops(ws, window) => {
            Handle::Pane(window)
        }
        Control::Place(Place::Row(window, version, start)) => {
            let view = body(ws, window)?;
            Handle::Row(view, rows::find(ws, view, version, start)?)
        }
        _ => return miss(CLOSED),
    };

    if gesture == Gesture::Drop {
        return held.drop_on(ws, lists, handle);
    }
    *drag = Drag::of(ws, handle);
    Ok(None)
}

const fn aim(gesture: Gesture) -> Aim {
    match gesture {
        Gesture::Toggle => Aim::Toggle,
        Gesture::Check => Aim::Check,
        Gesture::Mark => Aim::Mark,
        Gesture::Extend => Aim::Extend,
        _ => Aim::Activate,
    }
}

fn go_to(ws: &mut Workspace, place: Place) -> Result {
    let view = body(ws, place.window())?;
    match place {
        Place::Row(_, version, start) => {
            let row = rows::find(ws, view, version, start)?;
            rows::select(ws, view, row);
        }
        Place::Window(_) => ws.set_focus(view),
    }
    Ok(())
}

fn body(ws: &Workspace, window: WindowId) -> Result<ViewId> {
    let view = ViewId::Body(window);
    ws.text(view).map_or_else(|| miss(CLOSED), |_| Ok(view))
}
