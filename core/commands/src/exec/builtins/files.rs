//! Saving and reloading files.

pub(super) mod disk;
mod exit;
mod refusal;
pub(crate) mod sudo;
pub(super) mod unsaved;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, Shard, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, BufferOp, SaveCause};
use apex_replica::model::preset;
use apex_replica::protocol::ErrorCode;
use apex_replica::protocol::request::{self, FileRequest};
use apex_replica::replica::node::NodeError;
use apex_replica::replica::{undo, windows};
use apex_replica::text::name::{list, unquote};

pub(crate) use self::exit::exit;
use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose, Then};
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};
use crate::exec::kind::Kind;
use crate::exec::obstacle;
use crate::exec::path::resolve;
use crate::exec::resolution::Saving;
use crate::exec::save::Save;

/// How often a save is repeated that has reached the daemon after its lease was taken away.
const FENCED_COUNT_MAX: u8 = 3;

pub(crate) fn put(cx: &mut Context<'_>, call: &Call) -> Result {
    exit::guard(cx);
    put_window(cx, call.view, &unquote(&call.argument), false)
}

pub(crate) fn force_put(cx: &mut Context<'_>, call: &Call) -> Result {
    exit::guard(cx);
    put_window(cx, call.view, &unquote(&call.argument), true)
}

/// Writes a window to its own file, or to `name` if that is not empty.
pub(super) fn put_window(
    cx: &mut Context<'_>,
    view: ViewId,
    name: &str,
    is_forced: bool,
) -> Result {
    let body = if name.is_empty() {
        disk::file_body(&cx.env, view)?
    } else {
        cx.env.body(view)?
    };
    let (id, buffer) = cx.env.buffer(body)?;
    if name.is_empty() && buffer.kind() != BufferKind::File {
        return Err(Error::alert(
            "this is not a file; `Put NAME` writes it to one",
        ));
    }
    if name.is_empty() && buffer.name().is_empty() {
        return Err(Error::alert(
            "no file name; use `Put NAME`, or `:w NAME` with vim keys",
        ));
    }
    let mut save = Save::new(cx.env.state(), id, SaveCause::Put);
    save.path = (!name.is_empty()).then(|| resolve(cx.env.state(), &cx.env.directory(body), name));
    save.former_name =
        (buffer.kind() == BufferKind::File && buffer.name().is_empty()).then(String::new);
    save.is_forced = is_forced;
    write_with_lease(cx, Some(body), save)
}

/// Writes a window to another file, whose name it takes if that succeeds.
pub(crate) fn save_as(cx: &mut Context<'_>, view: ViewId, path: String, is_forced: bool) -> Result {
    exit::guard(cx);
    cx.task().kind = Kind::Save;
    let body = disk::file_body(&cx.env, view)?;
    let (id, buffer) = cx.env.buffer(body)?;
    if buffer.kind() != BufferKind::File {
        return Err(Error::alert("this is not a file; :w NAME writes it to one"));
    }
    let mut save = Save::new(cx.env.state(), id, SaveCause::Put);
    save.former_name = Some(save.name.clone());
    save.path = Some(path);
    save.is_forced = is_forced;
    write_with_lease(cx, Some(body), save)
}

/// Saves some windows, and continues once all have been saved.
pub(crate) fn save_each(cx: &mut Context<'_>, saves: Vec<Saving>, then: impl Then) -> Result {
    if saves.is_empty() {
        return then(cx);
    }

    exit::save_first(cx, Kind::Save, then);
    let buffer_of = |save: &Saving| cx.env.state().buffer_of(save.view);
    let shards = saves.iter().filter_map(buffer_of).map(Shard::Buffer);
    cx.with_lead(shards.collect(), move |cx| {
        for save in saves {
            cx.attempt(|cx| {
                // A window has its new name already if only another one's save was refused.
                let own = cx.env.buffer(save.view)?.1.name();
                let path = save.path.filter(|path| path != own).unwrap_or_default();
                put_window(cx, save.view, &path, save.is_forced)
            });
        }
        Ok(())
    })
}

/// Saves some buffers as `Putall` does, and continues once all have been saved.
pub(super) fn save_buffers(cx: &mut Context<'_>, files: Vec<BufferId>, then: impl Then) -> Result {
    if files.is_empty() {
        return then(cx);
    }

    exit::save_first(cx, Kind::SaveAll, then);
    let shards = files.iter().copied().map(Shard::Buffer).collect();
    cx.with_lead(shards, |cx| {
        write_each(cx, files);
        Ok(())
    })
}

pub(crate) fn put_all(cx: &mut Context<'_>, _: &Call) -> Result {
    exit::guard(cx);
    write_all(cx)
}

pub(crate) fn save_and_exit(cx: &mut Context<'_>, view: ViewId) -> Result {
    exit::exit_after_saving(cx, view);
    cx.with_lead(Vec::new(), write_all)
}

fn write_all(cx: &mut Context<'_>) -> Result {
    if !must_defer(cx) {
        cx.env.require_lead()?;
    }
    let is_wanted = |it: &Buffer| it.is_modified() && !it.name().is_empty();
    let all = cx.env.state().buffers().map(|(id, _)| id);
    let files: Vec<BufferId> = all
        .filter(|id| cx.env.node().shown(*id).is_some_and(is_wanted))
        .collect();
    if unsaved::has_unnamed(&cx.env) && !preset::is_acme(cx.env.state()) {
        cx.warn(Error::alert(
            "an unnamed window was not saved; save it by itself to give it a name",
        ));
    } else if files.is_empty() {
        cx.status("no file needs saving");
    }
    write_each(cx, files);
    Ok(())
}

fn write_each(cx: &mut Context<'_>, files: Vec<BufferId>) {
    for id in files {
        let save = Save::new(cx.env.state(), id, SaveCause::PutAll);
        let body = windows::window_of_buffer(cx.env.node(), id).map(ViewId::Body);
        cx.attempt(|cx| write_with_lease(cx, body, save));
    }
}

/// Returns whether a save waits for the connection. A script is told that its save has failed.
fn must_defer(cx: &mut Context<'_>) -> bool {
    cx.env.is_offline() && cx.env.can_lead() && cx.task().script.is_none()
}

fn defer(cx: &mut Context<'_>, mut save: Save) {
    let saves = &mut cx.runtime.deferred_saves;
    let is_same = |it: &mut Save| it.buffer == save.buffer && it.path == save.path;
    if let Some(earlier) = saves.extract_if(.., is_same).next() {
        save.is_forced |= earlier.is_forced;
    }
    save.is_deferred = true;
    saves.push(save);
    let names = targets(saves);
    cx.status(format!("offline; will save after reconnecting: {names}"));
}

/// Carries out the deferred saves, once the edits before them have reached their buffers.
pub(crate) fn resume_saves(cx: &mut Context<'_>) {
    let saves = &cx.runtime.deferred_saves;
    if saves.is_empty() || saves.iter().any(|it| cx.env.lacks_edits(it.buffer)) {
        return;
    }
    let saves = core::mem::take(&mut cx.runtime.deferred_saves);
    let names = targets(&saves);
    cx.spawn(ViewId::Top, |cx| {
        cx.task().kind = Kind::SaveAll;
        cx.join(move |cx| {
            exit::note_save(cx);
            report_resumed(cx, &names);
            Ok(())
        });
        cx.with_lead(Vec::new(), |cx| {
            for save in saves {
                cx.attempt(|cx| resume(cx, save));
            }
            Ok(())
        })
    });
}

fn resume(cx: &mut Context<'_>, mut save: Save) -> Result {
    let not_saved = |why| Error::logged(format!("not saved, because {why}: {}", save.target()));
    let found = save.find(cx.env.state());
    save.buffer = found.ok_or_else(|| not_saved("its window was closed"))?;
    let window = windows::window_of_buffer(cx.env.node(), save.buffer);
    write_with_lease(cx, window.map(ViewId::Body), save)
}

fn report_resumed(cx: &mut Context<'_>, names: &str) {
    if cx.task().report.error.is_some() || !cx.runtime.deferred_saves.is_empty() {
        return;
    }
    // This message replaces the one about conflicts.
    let is_recovered = |it: &Buffer| it.is_unsaved() && it.kind() != BufferKind::File;
    if cx.env.state().buffers().any(|(_, it)| is_recovered(it)) {
        cx.status(format!("saved without the edits in +Recovered: {names}"));
    } else {
        cx.status(format!("reconnected and saved {names}"));
    }
}

fn targets(saves: &[Save]) -> String {
    list(&saves.iter().map(Save::target).collect::<Vec<_>>())
}

fn write_with_lease(cx: &mut Context<'_>, body: Option<ViewId>, save: Save) -> Result {
    match body {
        Some(body) if !must_defer(cx) => cx.with_lease(body, |cx| write(cx, save)),
        _ => write(cx, save),
    }
}

pub(crate) fn write(cx: &mut Context<'_>, mut save: Save) -> Result {
    if must_defer(cx) {
        defer(cx, save);
        return Ok(());
    }
    let Save {
        buffer,
        is_forced,
        cause,
        ..
    } = save;
    if save.former_name.as_deref() == Some(cx.env.name(buffer))
        && let Some(path) = save.path.take()
    {
        let before = cx.env.state().buffer(buffer);
        let was_modified = before.is_none_or(Buffer::is_modified);
        rename(cx, buffer, &path)?;
        let renamed = cx.env.state().buffer(buffer);
        save.clean_version = renamed.filter(|_| !was_modified).map(Buffer::version);
        save.name = path;
    }
    let found = cx.env.state().buffer(buffer);
    let found = found.ok_or(NodeError::Missing("the buffer"))?;
    if save.is_outdated(found) {
        report_beside(cx, buffer);
        return Err(Error::logged(format!(
            "not saved: {} changed on disk meanwhile; check the text and save again",
            save.name
        )));
    }
    let version = found.version();
    let text = found.text().clone();
    let epoch = cx.env.node().log().epoch(Shard::Buffer(buffer));
    let path = save.path.clone();
    let is_own = path.is_none();
    let message = FileRequest::Save(request::Save {
        path,
        is_forced,
        ..request::Save::new(buffer, version, epoch, cause)
    });
    cx.ask(Purpose::Put(buffer, version), message, move |cx, reply| {
        let error = match reply.answer {
            Ok(_) if is_own => {
                if save.fenced_text.as_ref().is_some_and(|it| *it != text) {
                    let note = format!("saved late, together with later edits: {}", save.name);
                    cx.print_after_stall(&note);
                }
                return disk::close(cx, buffer);
            }
            Ok(_) => {
                // Nothing else on the screen changes.
                if cause == SaveCause::Put && obstacle::can_ask(cx) {
                    cx.status(format!("saved a copy as {}", save.target()));
                }
                return Ok(());
            }
            // A tool asks for one version only.
            Err(_) if must_defer(cx) && cause != SaveCause::Tool => {
                defer(cx, save);
                return Ok(());
            }
            Err(error) if error.code == ErrorCode::Fenced && may_repeat(&cx.env, &save) => {
                save.fenced_count += 1;
                save.fenced_text.get_or_insert(text);
                return cx.after_edits(buffer, |cx| resume(cx, save));
            }
            Err(error) => error,
        };
        restore_name(cx, &save)?;
        report_beside(cx, buffer);
        if error.code == ErrorCode::ChangedOnDisk && is_own && save.former_name.is_none() {
            cx.attempt(|cx| disk::show_conflict(cx, buffer, cause));
        }
        let error = sudo::offer(cx, &save, error.into());
        refusal::report(cx, save, error)
    })
}

/// Takes back the name of a file that was refused, so that no later save goes to it.
fn restore_name(cx: &mut Context<'_>, save: &Save) -> Result {
    let Some(former) = &save.former_name else {
        return Ok(());
    };
    if cx.env.name(save.buffer) != save.name || !cx.env.leads(save.buffer) {
        return Ok(());
    }

    // A new name counts as a change, so the buffer would otherwise stay modified.
    let buffer = cx.env.state().buffer(save.buffer);
    let stays_clean = buffer.is_some_and(|it| save.clean_version == Some(it.version()));
    rename(cx, save.buffer, former)?;
    if stays_clean {
        undo::mark_as_saved(cx.env.node_mut(), save.buffer)?;
    }
    Ok(())
}

/// Gives a window's buffer the name under which it is saved from now on.
pub(crate) fn set_name(cx: &mut Context<'_>, view: ViewId, path: String) -> Result {
    let body = disk::file_body(&cx.env, view)?;
    let (id, buffer) = cx.env.buffer(body)?;
    if buffer.kind() != BufferKind::File {
        return Err(Error::alert("this is not a file; :w NAME writes it to one"));
    }

    cx.with_lead(Vec::new(), move |cx| {
        cx.with_lease(body, move |cx| rename(cx, id, &path))
    })
}

/// Names a buffer in a way that Undo does not take back.
fn rename(cx: &mut Context<'_>, buffer: BufferId, name: &str) -> Result {
    let op = BufferOp::Name {
        name: name.into(),
        group: None,
    };
    cx.env.node_mut().append_buffer(buffer, op)?;
    Ok(())
}

fn may_repeat(env: &Env<'_>, save: &Save) -> bool {
    env.has_ui()
        && env.can_lead()
        && save.cause != SaveCause::Tool
        && save.fenced_count < FENCED_COUNT_MAX
}

/// Reloads a window's file, and asks or warns first if it is modified and not `is_forced`.
pub(crate) fn get(cx: &mut Context<'_>, view: ViewId, is_forced: bool) -> Result {
    let body = disk::file_body(&cx.env, view)?;
    cx.with_lease(body, move |cx| {
        let (id, buffer) = cx.env.buffer(body)?;
        if buffer.name().is_empty() {
            return Err(Error::alert(match preset::is_acme(cx.env.state()) {
                true => "no file name: press F4, type one before Del, then Get",
                false => "no file name, so nothing to reload; `Put NAME` gives it one",
            }));
        }
        if !is_forced {
            unsaved::check_replaceable(cx, body, "Get".into())?;
        }
        reload(cx, id)
    })
}

pub(crate) fn reload(cx: &mut Context<'_>, buffer: BufferId) -> Result {
    let message = FileRequest::Reload(buffer);
    cx.ask(Purpose::Get(buffer), message, move |cx, reply| {
        reply.answer.inspect_err(|_| report_beside(cx, buffer))?;
        disk::close(cx, buffer)
    })
}

/// Sends the task's errors to the error window of a file's directory.
fn report_beside(cx: &mut Context<'_>, buffer: BufferId) {
    if !cx.env.name(buffer).is_empty() {
        cx.task().directory = cx.env.state().directory_for(cx.env.name(buffer)).into();
    }
}
