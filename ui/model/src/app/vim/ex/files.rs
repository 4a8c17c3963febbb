//! The commands for files and windows. Names are relative to the directory that the UI started in.

use apex_core::editing::vi::lines;
use apex_core::exec::{Invocation, path};
use apex_core::ids::{BufferId, ViewId};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::BufferKind;
use apex_core::replica::anchor::Gravity;
use apex_core::replica::undo::discarding::{OwnEdits, has_others_edits};
use apex_core::replica::windows::window_of_buffer;
use apex_core::text::{Span, name};

use super::call::{Call, apex, play};
use crate::app::failure::Result;
use crate::app::input::intent::opening;
use crate::app::input::queue::Step;
use crate::app::sync::awaited;
use crate::app::vim::scene::{Next, Scene, is_panel};
use crate::app::windows;
use crate::input::vim::command::{Act, Command, Verb};
use crate::input::{Edit, Input};

const UNSAVED: &str = "the file has unsaved changes; save with :w, or add ! to discard them";
const UNSAVED_OFFLINE: &str = "offline, so not saved yet; a :w is carried out after reconnecting";

fn buffer<'a>(scene: &'a Scene<'_>) -> Option<(BufferId, &'a Buffer)> {
    let (id, buffer, _) = scene.ws.text(ViewId::Body(scene.view.window()?))?;
    Some((id, buffer))
}

/// Returns whether closing the window would lose changes.
fn is_last_copy(scene: &Scene<'_>) -> bool {
    buffer(scene).is_some_and(|(id, it)| {
        it.is_unsaved() && scene.ws.state().own_windows_of(id).eq(scene.view.window())
    })
}

pub(super) fn ex(line: &str) -> Step {
    Command::from(Verb::Ex(line.into())).into()
}

/// Returns the part of the current file's name that `%` and the modifiers at the start of a text
/// stand for, and the rest of that text.
fn own_name<'a>(scene: &Scene<'_>, mut rest: &'a str) -> Result<(String, &'a str)> {
    let name = buffer(scene)
        .map(|(_, it)| it.name())
        .filter(|it| !it.is_empty());
    let mut name = name.ok_or("% stands for the file's name, but it has none")?;
    while let [b':', modifier @ (b'p' | b'h' | b't' | b'r'), ..] = rest.as_bytes() {
        let (directory, file) = name.rsplit_once('/').unwrap_or((".", name));
        name = match modifier {
            b'h' => directory,
            b't' => file,
            b'r' => &name[..name.len() - file.rfind('.').map_or(0, |dot| file.len() - dot)],
            _ => name,
        };
        rest = &rest[2..];
    }
    Ok((name.into(), rest))
}

/// Returns the absolute path that an argument names.
pub(super) fn file(scene: &Scene<'_>, argument: &str) -> Result<String> {
    let name = match argument.strip_prefix('%') {
        Some(rest) => own_name(scene, rest).map(|(name, rest)| name + rest)?,
        None => name::unquote(argument).replace(r"\ ", " "),
    };
    Ok(path::resolve(
        scene.ws.state(),
        &scene.ws.start_directory(),
        &name,
    ))
}

/// Returns a shell command in which `%` is the file's name, quoted to suit its place.
fn shell_line(scene: &Scene<'_>, mut line: &str) -> Result<String> {
    let mut out = String::new();
    let mut quote = None;
    while let Some(c) = line.chars().next() {
        line = &line[c.len_utf8()..];
        match (c, line.chars().next()) {
            ('\\', Some(next)) if next == '%' || quote != Some('\'') => {
                out.extend((next != '%').then_some(c).into_iter().chain([next]));
                line = &line[next.len_utf8()..];
            }
            ('%', _) => {
                let (name, rest) = own_name(scene, line)?;
                let around = String::from_iter(quote);
                out += &format!("{around}{}{around}", name::quote(&name));
                line = rest;
            }
            _ => {
                if matches!(c, '"' | '\'') && quote.is_none_or(|open| open == c) {
                    quote = quote.xor(Some(c));
                }
                out.push(c);
            }
        }
    }
    Ok(out)
}

/// Runs a shell command. A leading `|`, `<` or `>` connects it to the selection.
fn shell(scene: &Scene<'_>, sign: &str, line: &str) -> Result<Step> {
    let line = Some(line.trim())
        .filter(|line| !line.is_empty())
        .ok_or("name a shell command after the !")?;
    let text = format!("{sign} {}", shell_line(scene, line)?);
    Ok(match sign {
        "|" | "<" => read_lines(scene, text),
        _ => Step::Run(Invocation::Shell {
            view: scene.view,
            directory: scene.ws.start_directory(),
            text,
        }),
    })
}

/// Returns the step that runs a shell command, and keeps its output for the next one.
pub(super) fn capture(scene: &Scene<'_>, line: &str) -> Result<Step> {
    let shell = if line.contains("**") {
        "bash -O globstar"
    } else {
        "sh"
    };
    let line = format!("{shell} -c {}", name::quote(&shell_line(scene, line)?));
    Ok(Command::from(Verb::Capture(line)).into())
}

fn read_lines(scene: &Scene<'_>, source: String) -> Step {
    Step::Run(Invocation::ReadLines {
        view: scene.view,
        directory: scene.ws.start_directory(),
        source,
    })
}

pub(super) fn select(scene: &mut Scene<'_>, call: &Call<'_>) -> Result {
    let span = call.span(&scene.cx()?);
    scene.go(span.into());
    Ok(())
}

pub(super) fn bang(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    if call.range.is_none() {
        return play([shell(scene, "", call.argument)?]);
    }
    scene.check_writable()?;
    let filter = shell(scene, "|", call.argument)?;
    if let Some(operator) = scene.memory.filter.take() {
        let typed = [Edit::Insert(call.argument.into()), Edit::Newline];
        let typed = typed.map(|edit| Step::Input(Input::Edit(edit)));
        scene.memory.last_change = [operator.into()].into_iter().chain(typed).collect();
    }
    select(scene, call)?;
    play([filter, ex(&(call.ends().0 + 1).to_string())])
}

pub(super) fn read(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    scene.check_writable()?;
    let cx = scene.cx()?;
    let above = call.range.map_or(call.ends().1 + 1, |range| range.1);
    let below = lines::last(cx.text()) + 1 - above;
    let command = call.argument.strip_prefix('!');
    // The cursor goes to the last line of a program's output, but to the first line of a file.
    let steps = match command.or(call.is_forced.then_some(call.argument)) {
        Some(line) => [shell(scene, "<", line)?, ex(&format!("$-{below}"))],
        None if call.argument.is_empty() => {
            return Err("name a file, or a shell command after a !".into());
        }
        None => [
            read_lines(scene, file(scene, call.argument)?),
            ex(&format!("{above}+1")),
        ],
    };
    let at = cx.text().line_start(above).max(cx.text().content_start());
    keep_cursor(scene)?;
    scene.go(Span::at(at).into());
    play(steps)
}

/// Has the cursor return when the steps end, unless one of them is a command of vim keys.
fn keep_cursor(scene: &mut Scene<'_>) -> Result {
    let cursor = scene.ws.anchor(scene.view, scene.cursor()?, Gravity::Right);
    scene.memory.before_read = cursor.map(|it| (scene.view, it));
    Ok(())
}

fn put(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Step> {
    if let Some(line) = call.argument.strip_prefix('!') {
        call.or_whole(&scene.cx()?);
        keep_cursor(scene)?;
        select(scene, call)?;
        return shell(scene, ">", line);
    }
    if call.argument.starts_with(['>', '+']) {
        return Err(":w takes a file's name; to append, use :w !cat >>FILE".into());
    }
    let path = (!call.argument.is_empty())
        .then(|| file(scene, call.argument))
        .transpose()?;
    let path = path.map(|path| name::quote(&path).into_owned());
    Ok(apex(match (call.range, path) {
        (Some(_), None) => return Err("name a new file to write those lines to".into()),
        (Some((first, last)), Some(path)) => format!("Edit {first},{last}w {path}"),
        (None, path) => format!(
            "Put{} {}",
            if call.is_forced { "!" } else { "" },
            path.unwrap_or_default()
        ),
    }))
}

/// Returns the step that finishes a tool's form, such as a commit message. The tool closes it.
fn submit(scene: &Scene<'_>, call: &Call<'_>) -> Option<Step> {
    let is_form = buffer(scene)?.1.kind() == BufferKind::Scratch;
    (is_form && call.argument.is_empty()).then_some(())?;
    let input = scene.tools.in_place_of_saving(scene.ws, scene.view)?;
    Some(Step::Input(input))
}

pub(super) fn write(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    play([submit(scene, call).map_or_else(|| put(scene, call), Ok)?])
}

pub(super) fn write_and_quit(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    match submit(scene, call) {
        Some(step) => play([step]),
        None => play([put(scene, call)?, ex("quit")]),
    }
}

fn needs_writing(scene: &Scene<'_>, call: &Call<'_>) -> bool {
    buffer(scene).is_some_and(|(_, it)| it.is_unsaved()) || submit(scene, call).is_some()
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

/// Closes a pane, or a file that another program waits for. Otherwise it ends the UI.
pub(super) fn quit(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let ws = &*scene.ws;
    let window = scene.view.window();
    let is_awaited = buffer(scene).is_some_and(|(id, _)| awaited::is_awaited(ws, id));
    let shown = &ws.geometry.panes.shown;
    let is_one_of_several = match ws.has_panes() {
        true => shown.panes().len() > 1 || window.is_some_and(|it| !shown.panes().contains(&it)),
        false => ws.state().windows().count() > 1,
    };
    if buffer(scene).is_some_and(|(id, _)| ws.state().is_fixed(id)) {
        return play([apex("Del")]);
    }
    if is_panel(ws, scene.view) {
        return play([Step::Input(Input::Edit(Edit::Escape))]);
    }
    let is_changed = is_last_copy(scene) && ws.session.client.can_lead();
    let shared = buffer(scene).filter(|(_, it)| has_others_edits(ws.node(), it));
    if let Some((id, _)) = shared.filter(|_| is_changed && call.is_forced && !is_awaited) {
        let close = match is_one_of_several {
            true => Step::Input(Input::action("close-pane")),
            false => leave_anyway(),
        };
        return play([discard(scene, [id]), close]);
    }
    let close = match (is_changed, call.is_forced) {
        (true, true) => Some(apex("Delete")),
        (true, false) if is_awaited || !is_one_of_several || !ws.has_panes() => {
            let is_offline = ws.session.is_offline();
            return Err(if is_offline { UNSAVED_OFFLINE } else { UNSAVED }.into());
        }
        _ if is_awaited || is_one_of_several && !ws.has_panes() => Some(apex("Del")),
        _ => is_one_of_several.then(|| Step::Input(Input::action("close-pane"))),
    };
    let leave = (!is_awaited && !is_one_of_several).then(|| apex("Exit"));
    Ok(Next::Play(close.into_iter().chain(leave).collect()))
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

/// Spares the files of other projects, whose changes the user cannot see.
fn discard_all(scene: &Scene<'_>) -> Step {
    let state = scene.ws.state();
    let is_here = |id: &BufferId| state.windows_of(*id).any(|it| !scene.ws.is_elsewhere(it));
    discard(scene, state.buffers().map(|(id, _)| id).filter(is_here))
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
    match buffer(scene)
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
            let delete = |view| {
                Step::Run(Invocation::Command {
                    view,
                    text: "Delete".into(),
                })
            };
            Ok(Next::Play(windows.map(delete).collect()))
        }
        None => play([discard_all(scene), Command::from(Act::Abort).into()]),
    }
}

pub(super) fn close(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    match (call.is_forced, is_last_copy(scene)) {
        _ if call.range.is_some() || !call.argument.is_empty() => {
            Err(":bd closes only the current file; Space C closes the others".into())
        }
        (false, true) => Err(UNSAVED.into()),
        (true, true) => play([apex("Delete")]),
        (_, false) => play([apex("Del")]),
    }
}

pub(super) fn edit(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let is_unsaved = buffer(scene).is_some_and(|(_, it)| it.is_unsaved());
    match call.argument {
        "" if is_unsaved && !call.is_forced => Err(UNSAVED.into()),
        "" if call.is_forced => play([Step::Run(Invocation::Reload { view: scene.view })]),
        "" => play([apex("Get")]),
        "#" => play([Step::Input(Input::action("previous-file"))]),
        name => play([Step::Run(opening(file(scene, name)?, String::new()))]),
    }
}

/// Performs the action that splits the pane, and opens the named file in the new one.
pub(super) fn split(scene: &Scene<'_>, call: &Call<'_>, action: &'static str) -> Result<Next> {
    let split = Step::Input(Input::action(action));
    match call.argument {
        "" => play([split]),
        name => play([split, Step::Run(opening(file(scene, name)?, String::new()))]),
    }
}

/// Shows the open file whose name contains the argument, or among several, ends with it or is it.
pub(super) fn switch(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let ws = &*scene.ws;
    let part = call.argument;
    match part {
        "" => return play([apex("Windows")]),
        "#" => return edit(scene, call),
        _ => {}
    }
    let files = ws
        .state()
        .buffers()
        .filter(|(_, it)| it.kind() == BufferKind::File);
    let mut found: Vec<_> = files
        .filter(|(_, it)| ws.relative(it.name()).contains(part))
        .collect();
    for ending in [part.to_owned(), format!("/{part}")] {
        if found.len() > 1 {
            found.retain(|(_, it)| it.name().ends_with(&ending));
        }
    }
    let window = match found[..] {
        [(id, _)] => window_of_buffer(ws.node(), id),
        _ => None,
    };
    let window =
        window.ok_or_else(|| format!("{part} does not name one open file; :ls lists them"))?;
    windows::show(scene.ws, window);
    Ok(Next::Nothing)
}
