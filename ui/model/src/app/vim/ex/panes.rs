//! vim's rules for the pane in which a file appears, and for the cursor there.

use apex_commands::exec::Invocation;
use apex_editing::vi::lines;
use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::entry::BufferKind;
use apex_replica::replica::windows::{Placement, new_window};
use apex_replica::text::Span;

use super::call::play;
use crate::app::failure::Result;
use crate::app::input::queue::Step;
use crate::app::vim::scene::{Next, Scene};
use crate::app::windows;
use crate::app::windows::placeholders;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::input::vim::command::{Act, Arrival, Command, Verb};
use crate::layout::tree::Axis;
use crate::view;

/// Returns the step that runs [`open`].
pub(super) fn opening(path: String, arrival: Arrival) -> Step {
    Command::from(Verb::Open(path, arrival)).into()
}

/// Shows a file in the current pane, even if another one shows it too.
pub(crate) fn open(scene: &mut Scene<'_>, path: &str, arrival: Arrival) -> Result<Next> {
    let is_current = scene.body().is_some_and(|(_, own)| own.name() == path);
    let ws = &mut *scene.ws;
    let buffers = &mut scene.memory.buffers;
    match arrival {
        Arrival::Buffer if is_current => return Ok(Next::Nothing),
        Arrival::Location(..) if is_current => {}
        _ => buffers.before_opening(ws, path, arrival != Arrival::Buffer),
    }
    let arrive = Command::from(Act::Arrive(arrival)).into();
    let is_location = matches!(arrival, Arrival::Location(..));
    if let Some(window) = window_for(ws, path)? {
        windows::show(ws, window);
        let has_text = placeholders::awaited_in(ws, ViewId::Body(window)).is_none();
        let needs_daemon = !is_location && !ws.session.is_offline();
        if !needs_daemon && has_text && !placeholders::is_reading(ws) {
            return play([arrive]);
        }
    }
    let arguments = &scene.memory.arguments;
    let open = Invocation::Open {
        path: path.into(),
        // With an address, the next step waits for the whole file.
        address: if is_location { "." } else { "" }.into(),
        placement: None,
        is_private: arguments.is_private && arguments.paths.iter().any(|known| known == path),
    };
    play([Step::Run(open), arrive])
}

/// Returns a window on a file that is in no other pane, if the file is open.
fn window_for(ws: &mut Workspace, path: &str) -> Result<Option<WindowId>> {
    let panes = &ws.geometry.panes;
    let current = if ws.has_panes() {
        panes.active()
    } else {
        ws.focused_window()
    };
    let Some(buffer) = ws.state().buffer_named(path) else {
        return Ok(None);
    };
    let all = ws.state().own_windows_of(buffer);
    let best = all.min_by_key(|window| (Some(*window) != current, panes.shown.in_pane(*window)));
    let Some((other, current)) = best.zip(current) else {
        return Ok(best);
    };
    if other == current || !ws.has_panes() || !panes.shown.in_pane(other) {
        return Ok(best);
    }
    let mut tree = panes.shown.tree.clone();
    ws.require_lead()?;
    // The copy starts as a split of the other pane, so that it is closed when no pane shows it.
    windows::show(ws, other);
    ws.arrange();
    ws.geometry.panes.next_split = Some(Axis::Down);
    let copy = new_window(ws.node_mut(), buffer, Placement::Active)?;
    ws.set_focus(ViewId::Body(copy));
    ws.refresh();
    if let Some(tree) = &mut tree {
        tree.swap(current, copy);
    }
    ws.geometry.panes.shown.tree = tree;
    Ok(Some(copy))
}

/// Places the cursor in the file that [`open`] has shown.
pub(crate) fn arrive(scene: &mut Scene<'_>, arrival: Arrival) -> Result {
    let Some((id, _)) = scene
        .body()
        .filter(|(_, own)| own.kind() == BufferKind::File)
    else {
        return Ok(());
    };
    if arrival == Arrival::Split {
        scene.memory.buffers.forget_visits();
    }
    let (line, column) = match arrival {
        Arrival::Edit | Arrival::Split => (scene.memory.buffers.last_line(true), None),
        Arrival::Buffer => (scene.memory.buffers.last_line(false), Some(0)),
        Arrival::Location(line, column) => {
            let list = scene.memory.quickfix.as_mut();
            (list.map(|list| list.line_now(id, line)), column)
        }
    };
    let cx = scene.cx()?;
    let cursor = scene.cursor()?;
    let line = line.unwrap_or_else(|| lines::number(cx.text(), cursor));
    let content = lines::content(cx.text(), line);
    let q = match column {
        Some(column) => lines::on_character(&cx, (content.q0 + column).min(content.q1)),
        None => lines::first_non_blank(&cx, line),
    };
    if q != cursor {
        scene.go(Span::at(q).into());
        reveal(scene.ws, scene.view, q, Reveal::Quarter);
    }
    Ok(())
}

/// Returns the step that closes the focused pane, and goes to the one that vim would.
pub(super) fn closing(ws: &Workspace) -> Step {
    let close = Step::Input(Input::action("close-pane"));
    match heir(ws) {
        Some(window) => Step::Repeat([close, Command::from(Act::Focus(window)).into()].into(), 1),
        None => close,
    }
}

/// Returns the pane before the focused one in its row or column, or else the next.
fn heir(ws: &Workspace) -> Option<WindowId> {
    ws.has_panes().then_some(())?;
    let tree = ws.geometry.panes.shown.tree.as_ref()?;
    let areas = tree.areas(view::below_top_row(ws.geometry.inner_size()));
    let index = areas
        .iter()
        .position(|(window, _)| Some(*window) == ws.focused_window())?;
    let previous = [Axis::Right, Axis::Down].into_iter().find_map(|axis| {
        let (start, len) = axis.extent(areas[index].1);
        let earlier = areas[..index]
            .iter()
            .rev()
            .map(|(window, area)| (*window, axis.extent(*area)));
        let mut in_line =
            earlier.take_while(|(_, (at, size))| start <= *at && at + size <= start + len);
        in_line.find_map(|(window, (at, _))| (at == start).then_some(window))
    });
    previous.or_else(|| Some(areas.get(index + 1)?.0))
}
