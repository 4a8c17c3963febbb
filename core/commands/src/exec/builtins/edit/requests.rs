//! The Edit commands that act on files and windows: `b`, `B`, `D`, `e`, `f`, `u` and `w`.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;
use core::mem::discriminant;

use apex_replica::ids::{Shard, ViewId, WindowId};
use apex_replica::model::entry::BufferOp;
use apex_replica::model::entry::SaveCause;
use apex_replica::model::proposal::Change;
use apex_replica::protocol::Answer;
use apex_replica::protocol::request::{FileRequest, Save};
use apex_replica::replica::undo::Direction;
use apex_replica::replica::windows::Placement;
use apex_replica::text::Span;
use apex_replica::text::name::quote;

use super::commit::undo_group;
use super::script::Script;
use crate::exec::builtins::{files, history, open, shell, windows};
use crate::exec::context::{Applied, Context};
use crate::exec::error::{Error, Result};
use crate::exec::path::resolve;
use crate::sam::{Command, Request};

/// Starts the script's next request and those of the same kind that follow it. So `X/./ w` tries
/// every file, while a `D` after a `w` waits until the file is written.
pub(super) fn serve_next(cx: &mut Context<'_>, script: &mut Script) {
    cx.task().applied = Applied::Irreversible;
    let kind = script.requests.front().map(discriminant);
    let is_same_kind = |next: &mut Request| Some(discriminant(&*next)) == kind;
    let mut closing = Vec::new();
    while let Some(request) = script.requests.pop_front_if(is_same_kind) {
        cx.attempt(|cx| {
            let served = serve(cx, script, request, &mut closing);
            served.map_err(|error| error.titled(&cx.task().title))
        });
    }

    // One question covers all of them.
    if let Some(&first) = closing.first() {
        cx.attempt(|cx| windows::close_all(cx, ViewId::Body(first), closing));
    }
}

/// Starts a request, or adds its window to `closing`.
fn serve(
    cx: &mut Context<'_>,
    script: &mut Script,
    request: Request,
    closing: &mut Vec<WindowId>,
) -> Result {
    match request {
        Request::Undo { file, count } => {
            script.group = None;
            let direction = if count > 0 {
                Direction::Back
            } else {
                Direction::Forth
            };
            let view = script.staged[file].view;
            history::step(cx, view, direction, count.unsigned_abs())
        }
        Request::Open { names } => open_names(cx, script, &names),
        Request::Switch { file } => cx.focus(script.staged[file].view, 1),
        Request::Close { file } => {
            check_discardable(script, file)?;
            closing.push(cx.env.window(script.staged[file].view)?);
            Ok(())
        }
        Request::Reload { file, name } => reload(cx, script, file, &name),
        Request::Write { file, at, name } => write(cx, script, file, at, &name),
        Request::Name { file, name } => rename(cx, script, file, &name),
    }
}

/// Repeats the check for unsaved changes, because the user may have typed while the job ran.
fn check_discardable(script: &Script, file: usize) -> Result {
    let file = &script.files[file];
    if file.is_modified && !file.is_warned {
        let message = format!("{} has new changes; save it first", file.name);
        return Err(Error::logged(message));
    }
    Ok(())
}

fn open_names(cx: &mut Context<'_>, script: &Script, names: &str) -> Result {
    cx.env.require_lead()?;
    let view = script.current.map(|file| script.staged[file].view);
    let placement = view.and_then(ViewId::window).map(Placement::Below);
    let Some(command) = names.strip_prefix('<') else {
        return open::open_each(cx, names, placement);
    };
    let variables = script.variables.clone();
    shell::capture(cx, command, None, variables, move |cx, reply| {
        reply.answer?;
        open::open_each(cx, &reply.text, placement)
    })
}

fn reload(cx: &mut Context<'_>, script: &mut Script, file: usize, name: &str) -> Result {
    check_discardable(script, file)?;
    let own = &script.files[file].name;
    let path = absolute(cx, name);
    let view = script.staged[file].view;
    if !name.is_empty() && path != *own {
        files::unsaved::check_replaceable(cx, view, format!("Get {}", quote(&path)))?;
        script.current = Some(file);
        script.commands.push_front(Command::read_file(name));
        return Ok(());
    }
    if own.is_empty() {
        return Err(Error::logged("the buffer has no file name; use e FILE"));
    }
    files::unsaved::check_replaceable(cx, view, "Get".into())?;
    files::reload(cx, script.staged[file].buffer)
}

fn write(cx: &mut Context<'_>, script: &Script, index: usize, at: Span, name: &str) -> Result {
    let (file, staged) = (&script.files[index], &script.staged[index]);
    let path = absolute(cx, name);
    let is_own = name.is_empty() || path == file.name;
    if !is_own && cx.env.terminal(staged.view).is_some() {
        // Put needs a lease, and a terminal has none.
        let command = format!("set -C; cat >{}", quote(&path));
        let input = Some(staged.input(at));
        return shell::capture(
            cx,
            &command,
            input,
            Vec::new(),
            move |_, reply| match reply.answer? {
                Answer::Exited(0) => Ok(()),
                _ => Err(Error::logged(format!("Edit: cannot create {path}"))),
            },
        );
    }
    if at.q0 <= file.text.content_start() && at.q1 == file.text.len() {
        return files::put_window(cx, staged.view, if is_own { "" } else { &path }, false);
    }
    if script.is_rebased {
        return Err(Error::logged(
            "the buffer changed while Edit ran; nothing was written",
        ));
    }
    if is_own {
        return Err(Error::logged(format!(
            "w would overwrite {} with only part of the buffer; use w FILE instead",
            file.name
        )));
    }
    let (buffer, version) = (staged.buffer, staged.base);
    let epoch = cx.env.node().log().epoch(Shard::Buffer(buffer));
    cx.request(FileRequest::Save(Save {
        path: Some(path),
        part: Some(at),
        ..Save::new(buffer, version, epoch, SaveCause::Put)
    }))
}

fn rename(cx: &mut Context<'_>, script: &mut Script, file: usize, name: &str) -> Result {
    let buffer = script.staged[file].buffer;
    let name = absolute(cx, name);
    if cx.env.terminal(script.staged[file].view).is_some() {
        return Err(Error::read_only());
    }
    if cx.env.name(buffer) == name {
        return Ok(());
    }
    if cx.env.leads(buffer) {
        let group = Some(undo_group(cx, script));
        let op = BufferOp::Name { name, group };
        cx.env.node_mut().append_buffer(buffer, op)?;
        script.changed.push(buffer);
    } else {
        let id = cx.propose(vec![Change::Name { buffer, name }]);
        cx.on_decision(id, |_, outcome| {
            outcome
                .map(drop)
                .map_err(|refusal| Error::alert(refusal.to_string()))
        });
    }
    Ok(())
}

fn absolute(cx: &mut Context<'_>, name: &str) -> String {
    let directory = cx.task().directory.clone();
    resolve(cx.env.state(), &directory, name)
}
