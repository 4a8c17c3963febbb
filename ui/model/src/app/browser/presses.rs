//! Gives a press on one of the page's controls to its target, when its turn has come.

use apex_core::ids::{ViewId, WindowId};
use apex_core::model::buffer::Buffer;

use super::menu::{self, Opener, Subject};
use crate::app::bindings::Bindings;
use crate::app::failure::{Result, miss};
use crate::app::input::queue::Queue;
use crate::app::intent::Intent;
use crate::app::screen::file_row;
use crate::app::tools::row_focus::RowFocus;
use crate::app::tools::rows;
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
    row_focus: &mut RowFocus,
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
        (_, Gesture::Enter) => row_focus.on_second_click(ws),
        (Control::Place(place), _) => {
            go_to(ws, *place)?;
            if gesture == Gesture::Menu {
                open_menu(ws, Subject::Contents)?;
            } else if matches!(place, Place::Row(..)) && !ws.session.is_viewer() {
                let list = ViewId::Body(place.window());
                row_focus.on_click(ws, list);
                return Ok(rows::run(ws, list, gesture == Gesture::Toggle));
            }
        }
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
