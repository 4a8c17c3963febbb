//! The commands that write files and quit. Names are relative to the directory that the UI started
//! in.

use apex_commands::exec::Invocation;
use apex_editing::vi::lines;
use apex_replica::ids::{BufferId, ViewId};
use apex_replica::model::entry::BufferKind;
use apex_replica::model::records::ENCODING;
use apex_replica::replica::undo::discarding::{OwnEdits, has_others_edits};
use apex_replica::replica::windows::{close_window, window_of_buffer};
use apex_replica::text::lines::LineEnding;
use apex_replica::text::name;

use super::call::{Call, apex, ex, play};
use super::{panes, shell};
use crate::app::failure::{Failure, Result};
use crate::app::input::queue::Step;
use crate::app::sync::awaited;
use crate::app::vim::scene::{Next, Scene, is_panel};
use crate::input::vim::command::{Act, Arrival, Command};
use crate::input::{Edit, Input};

pub(super) const UNSAVED: &str =
    "the file has unsaved changes; save with :w, or add ! to discard them";
const UNSAVED_OFFLINE: &str = "offline, so not saved yet; a :w is carried out after reconnecting";

/// Returns whether closing the window would lose changes.
fn is_last_copy(scene: &Scene<'_>) -> bool {
    scene.body().is_some_and(|(id, it)| {
        it.is_unsaved() && scene.ws.state().own_windows_of(id).eq(scene.view.window())
    })
}

/// Returns the file that a command names, unless it is the window's own. As in vim, no other open
/// file is written over.
fn other_file(scene: &Scene<'_>, call: &mut Call<'_>) -> Result<Option<String>> {
    let own = scene.body().map(|(_, it)| it.name());
    match call.files.pop().filter(|path| Some(path.as_str()) != own) {
        Some(path) if scene.ws.state().buffer_named(&path).is_some() => {
            let name = scene.relative(&path);
            Err(format!("{name} is open, so it was not written; close it first").into())
        }
        path => Ok(path),
    }
}

fn put(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Vec<Step>> {
    if let Some(line) = call.argument.strip_prefix('!') {
        return Ok(vec![shell::write(scene, call, line)?]);
    }
    let path = other_file(scene, call)?;
    let (id, buffer) = scene.body().ok_or(Failure::Evident)?;
    let own = buffer.name().to_owned();
    if path.is_none() && scene.memory.read_only.contains(&id) {
        if !call.is_forced {
            return Err(read_only(scene, &own));
        }
        scene.memory.read_only.remove(&id);
    }

    let is_appending = call.argument.starts_with(">>");
    let cx = scene.cx()?;
    call.or_whole(&cx);
    let (first, last) = call.ends();
    let is_whole = (first, last) == (0, lines::last(cx.text()));
    let quoted = path.as_deref().map(name::quote).unwrap_or_default();
    let steps = match &path {
        None if is_appending => return Err("name another file after the >>".into()),
        Some(path) if is_appending => write_lines(scene, call, path, ">>")?,
        _ if is_whole && call.is_forced => vec![apex(format!("Put! {quoted}"))],
        _ if is_whole => vec![apex(format!("Put {quoted}"))],
        None => return Err("name a new file to write those lines to".into()),
        Some(path) if call.is_forced => write_lines(scene, call, path, ">")?,
        Some(_) => vec![apex(format!("Edit {},{}w {quoted}", first + 1, last + 1))],
    };
    if let Some(path) = path.filter(|_| !own.is_empty()) {
        scene.memory.buffers.set_alternate(&path);
    }
    Ok(steps)
}

/// Returns the steps that write lines through a redirection of the shell.
fn write_lines(scene: &Scene<'_>, call: &Call<'_>, path: &str, sign: &str) -> Result<Vec<Step>> {
    let (_, buffer) = scene.body().ok_or(Failure::Evident)?;
    if let Some(encoding) = ENCODING.get(buffer).filter(|it| *it != "utf-8") {
        return Err(format!("lines in {encoding} can be written only to a new file").into());
    }
    let cx = scene.cx()?;
    let span = call.span(&cx);
    let path = name::quote(path);
    let mut script = format!("exec 2>&1; cat {sign}{path}");
    if !span.is_empty() && cx.text().chars_before(span.q1).next() != Some('\n') {
        let is_crlf = cx.text().line_ending_at(span.q1) == Some(LineEnding::Crlf);
        let ending = if is_crlf { r"\r\n" } else { r"\n" };
        script += &format!(" && printf '{ending}' >>{path}");
    }
    if !call.is_forced {
        let error = "echo \"$f does not exist; add ! to create it\"; exit 1";
        script = format!("f={path}; if [ ! -e \"$f\" ]; then {error}; fi; {script}");
    }
    // Later keys wait only while a step is left.
    Ok(vec![shell::capture(&script, Some(span)), ex("")])
}

fn read_only(scene: &Scene<'_>, path: &str) -> Failure {
    format!(
        "{} was opened read-only; save it with :w!",
        scene.relative(path)
    )
    .into()
}

/// Returns the step of `:wall`.
pub(super) fn write_all(scene: &Scene<'_>) -> Result<Step> {
    let protected = scene.memory.read_only.iter();
    let mut protected = protected.filter_map(|id| scene.ws.node().shown(*id));
    match protected.find(|buffer| buffer.is_modified()) {
        Some(buffer) => Err(read_only(scene, buffer.name())),
        None => Ok(apex("Putall")),
    }
}

/// Runs `:file`. The file of the old name stays as it is.
pub(super) fn rename(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let describe = Command::from(Act::Describe).into();
    let Some(path) = other_file(scene, call)? else {
        return play([describe]);
    };

    let view = scene.view;
    play([Step::Run(Invocation::Rename { view, path }), describe])
}

pub(super) fn save_as(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    if call.files.is_empty() {
        return Err("name the file, as in :saveas new.txt".into());
    }
    let Some(path) = other_file(scene, call)? else {
        return write(scene, call);
    };
    let save = Invocation::SaveAs {
        view: scene.view,
        path,
        is_forced: call.is_forced,
    };
    // The old file stays in the list.
    let has_name = scene.body().is_some_and(|(_, own)| !own.name().is_empty());
    play([
        Step::Run(save),
        ex("set noreadonly"),
        ex(if has_name { "badd #" } else { "" }),
    ])
}

/// Returns the step that finishes a tool's form, such as a commit message. The tool closes it.
fn submit(scene: &Scene<'_>, call: &Call<'_>) -> Option<Step> {
    let is_form = scene.body()?.1.kind() == BufferKind::Scratch;
    (is_form && call.argument.is_empty()).then_some(())?;
    let input = scene.tools.in_place_of_saving(scene.ws, scene.view)?;
    Some(Step::Input(input))
}

pub(super) fn write(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    match submit(scene, call) {
        Some(step) => play([step]),
        None => put(scene, call).map(Next::Play),
    }
}

pub(super) fn write_and_quit(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    match submit(scene, call) {
        Some(step) => play([step]),
        None => Ok(Next::Play([put(scene, call)?, vec![ex("quit")]].concat())),
    }
}

pub(super) fn write_and_go_on(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let next = ex(&format!("{}next", call.count.unwrap_or(1)));
    Ok(Next::Play([put(scene, call)?, vec![next]].concat()))
}

fn needs_writing(scene: &Scene<'_>, call: &Call<'_>) -> bool {
    scene.body().is_some_and(|(_, it)| it.is_unsaved()) || submit(scene, call).is_some()
}

pub(super) fn update(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    match needs_writing(scene, call) {
        true => write(scene, call),
        false => Ok(Next::Nothing),
    }
}

pub(super) fn exit(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    match needs_writing(scene, call) {
        true => write_and_quit(scene, call),
        false => play([ex("quit")]),
    }
}

/// Closes a pane, a file of `:tabedit`, or one that another program waits for. Otherwise it ends
/// the UI.
pub(super) fn quit(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let ws = &*scene.ws;
    let is_awaited = scene
        .body()
        .is_some_and(|(id, _)| awaited::is_awaited(ws, id));
    if scene.body().is_some_and(|(id, _)| ws.state().is_fixed(id)) {
        return play([apex("Del")]);
    }
    if is_panel(ws, scene.view) {
        return play([Step::Input(Input::Edit(Edit::Escape))]);
    }
    let is_changed = is_last_copy(scene) && ws.session.client.can_lead();
    let has_panes = ws.has_panes();
    let is_offline = ws.session.is_offline();
    let shared = scene
        .body()
        .filter(|(_, it)| has_others_edits(ws.node(), it));
    let shared = shared.map(|(id, _)| id);
    let is_blank = scene
        .body()
        .is_some_and(|(_, it)| it.name().is_empty() && it.text().is_empty());
    let leave = (!is_awaited).then(|| leave_window(scene)).flatten();
    if let Some(id) = shared.filter(|_| is_changed && call.is_forced && !is_awaited) {
        return play([discard(scene, [id]), leave.unwrap_or_else(leave_anyway)]);
    }
    if is_changed && !call.is_forced && (leave.is_none() || !has_panes) {
        return Err(if is_offline { UNSAVED_OFFLINE } else { UNSAVED }.into());
    }
    let close = if is_changed && call.is_forced {
        Some(run_in(scene.view, "Delete"))
    } else {
        let is_spare = leave.is_some() && (!has_panes || is_blank);
        (is_awaited || is_spare).then(|| run_in(scene.view, "Del"))
    };
    Ok(Next::Play(match leave {
        Some(leave) => has_panes
            .then_some(leave)
            .into_iter()
            .chain(close)
            .collect(),
        None if is_awaited => Vec::from_iter(close),
        None => close.into_iter().chain([apex("Exit")]).collect(),
    }))
}

/// Returns the step that takes the window off the screen, unless it is the last one.
fn leave_window(scene: &mut Scene<'_>) -> Option<Step> {
    let ws = &*scene.ws;
    let window = scene.view.window();
    let panes = ws.geometry.panes.shown.panes();
    let is_one_of_several = match ws.has_panes() {
        true => panes.len() > 1 || window.is_some_and(|it| !panes.contains(&it)),
        false => ws.state().windows().count() > 1,
    };
    if is_one_of_several {
        return Some(panes::closing(ws));
    }
    let origin = scene.memory.tabs.close()?;
    Some(
        if Some(origin) != window || scene.memory.buffers.alternate(ws, scene.view).is_none() {
            Command::from(Act::Focus(origin)).into()
        } else {
            Step::Input(Input::action("previous-file"))
        },
    )
}

pub(super) fn quit_all(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    match call.is_forced {
        true => play([discard_all(scene), leave_anyway()]),
        false => play([apex("Exit")]),
    }
}

/// Ends the UI. The second `Exit` confirms the warning about unsaved files.
fn leave_anyway() -> Step {
    Step::Repeat([apex("Exit"), Step::Barrier, apex("Exit")].into(), 1)
}

fn discard_all(scene: &Scene<'_>) -> Step {
    let state = scene.ws.state();
    let has_window = |id: &BufferId| state.windows_of(*id).next().is_some();
    discard(scene, state.buffers().map(|(id, _)| id).filter(has_window))
}

/// Returns the step that takes back this UI's unsaved edits in some buffers.
fn discard(scene: &Scene<'_>, buffers: impl IntoIterator<Item = BufferId>) -> Step {
    let node = scene.ws.node();
    let own = OwnEdits {
        attachments: scene.ws.session.attachments.clone(),
        stepped: scene.memory.stepped.clone(),
    };
    let views = buffers
        .into_iter()
        .filter(|id| node.shown(*id).is_some_and(|it| own.are_in(it)))
        .filter_map(|id| window_of_buffer(node, id))
        .map(ViewId::Body)
        .collect();
    Step::Run(Invocation::Discard { views, own })
}

/// Discards the file that a program waits for, and tells that program. Otherwise the UI fails.
pub(super) fn abort(scene: &mut Scene<'_>, _: &mut Call<'_>) -> Result<Next> {
    match scene
        .body()
        .map(|(id, _)| id)
        .filter(|id| awaited::is_awaited(scene.ws, *id))
    {
        Some(id) if awaited::has_earlier_edits(scene.ws, id) => {
            awaited::abort_focused(scene.ws)?;
            Ok(Next::Nothing)
        }
        Some(id) => {
            scene.ws.require_connection()?;
            awaited::abort(scene.ws, id);
            let windows = scene.ws.state().windows_of(id).map(ViewId::Body);
            Ok(Next::Play(
                windows.map(|view| run_in(view, "Delete")).collect(),
            ))
        }
        None => play([discard_all(scene), Command::from(Act::Abort).into()]),
    }
}

fn run_in(view: ViewId, command: &str) -> Step {
    let text = command.into();
    Step::Run(Invocation::Command { view, text })
}

/// Runs `:bdelete`, which closes each pane that shows the file, unless it is the last.
pub(super) fn close(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    if call.range.is_some() || !call.argument.is_empty() {
        return Err(":bd closes only the current file; Space C closes the others".into());
    }
    let (id, buffer) = scene.body().ok_or(Failure::Evident)?;
    let is_file = buffer.kind() == BufferKind::File && scene.ws.comparisons.shown().is_none();
    if buffer.is_unsaved() && !call.is_forced {
        return Err(UNSAVED.into());
    }

    // A saved file may have been deleted on disk, so that only force closes it.
    let may_discard = call.is_forced && (is_file || buffer.is_unsaved());
    let command = if may_discard { "Delete" } else { "Del" };
    let ws = &mut *scene.ws;
    if !is_file || !ws.has_panes() || awaited::is_awaited(ws, id) {
        return play([apex(command)]);
    }
    ws.require_lead()?;
    let mut others = Vec::from_iter(ws.state().own_windows_of(id));
    others.retain(|window| Some(*window) != scene.view.window() && !ws.is_shown_elsewhere(*window));
    for window in others {
        close_window(ws.node_mut(), window)?;
        if let Some(tree) = &mut ws.geometry.panes.shown.tree {
            tree.remove(window);
        }
    }
    let leave = if ws.geometry.panes.shown.panes().len() > 1 {
        Some(panes::closing(ws))
    } else {
        let next = scene.memory.buffers.successor(ws);
        next.map(|path| panes::opening(path, Arrival::Buffer))
    };
    Ok(Next::Play(
        leave
            .into_iter()
            .chain([run_in(scene.view, command)])
            .collect(),
    ))
}

pub(super) fn close_tab(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    if scene.memory.tabs.count() == 1 {
        return close(scene, call);
    }
    call.is_forced = false;
    quit(scene, call)
}
