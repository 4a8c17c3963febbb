//! Saving and reloading files, and the diff that is shown when a file has changed on disk.

use alloc::borrow::ToOwned as _;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::shell;
use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose};
use crate::exec::error::{Error, Result};
use crate::exec::path::resolve;
use crate::ids::{BufferId, Shard, ViewId};
use crate::model::entry::{BufferKind, SaveCause};
use crate::model::format::charset_of;
use crate::protocol::v2::{ClientMessage, ErrorCode, PipeInput};
use crate::replica::node::NodeError;
use crate::replica::rewriting;
use crate::replica::windows::{self, Placement};
use crate::text::Span;
use crate::text::name::{quote, unquote};

pub(crate) fn put(cx: &mut Context<'_>, call: &Call) -> Result {
    put_window(cx, call.view, &unquote(&call.argument), false)
}

pub(crate) fn force_put(cx: &mut Context<'_>, call: &Call) -> Result {
    put_window(cx, call.view, &unquote(&call.argument), true)
}

/// Writes a window to its own file, or to `name` if that is not empty.
pub(super) fn put_window(
    cx: &mut Context<'_>,
    view: ViewId,
    name: &str,
    is_forced: bool,
) -> Result {
    let body = cx.env.body(view)?;
    let (id, buffer) = cx.env.buffer(body)?;
    if name.is_empty() && buffer.kind() != BufferKind::File {
        return Err(Error::alert(
            "this is not a file; `Put NAME` writes it to one",
        ));
    }
    if name.is_empty() && buffer.name().is_empty() {
        return Err(Error::alert(
            "no file name: press F4, type one before Del, then Put",
        ));
    }
    let path = (!name.is_empty()).then(|| resolve(cx.env.state(), &cx.env.directory(body), name));
    cx.with_lease(body, move |cx| {
        save(cx, id, path, is_forced, SaveCause::Put)
    })
}

pub(crate) fn put_all(cx: &mut Context<'_>, _: &Call) -> Result {
    cx.env.require_lead()?;
    let modified = cx
        .env
        .state()
        .buffers()
        .filter(|(_, it)| it.is_modified() && !it.name().is_empty());
    let files: Vec<BufferId> = modified.map(|(id, _)| id).collect();
    cx.status(format!("saving {} files", files.len()));
    for id in files {
        let save = move |cx: &mut Context<'_>| save(cx, id, None, false, SaveCause::PutAll);
        cx.attempt(|cx| match windows::window_of_buffer(cx.env.node(), id) {
            Some(window) => cx.with_lease(ViewId::Body(window), save),
            None => save(cx),
        });
    }
    Ok(())
}

pub(crate) fn save(
    cx: &mut Context<'_>,
    buffer: BufferId,
    path: Option<String>,
    is_forced: bool,
    cause: SaveCause,
) -> Result {
    let found = cx.env.state().buffer(buffer);
    let version = found.ok_or(NodeError::Missing("the buffer"))?.version();
    let epoch = cx.env.node().log().epoch(Shard::Buffer(buffer));
    let is_own = path.is_none();
    let message = |request| ClientMessage::FilePut {
        request,
        buffer,
        version,
        epoch,
        path,
        is_forced,
        cause,
    };
    cx.ask(Purpose::Put(buffer, version), message, move |cx, reply| {
        let mut error = match reply.answer {
            Ok(_) if is_own => return close_diff(cx, buffer),
            Ok(_) => return Ok(()),
            Err(error) => error,
        };
        report_beside(cx, buffer);
        if error.code == ErrorCode::ChangedOnDisk {
            error.advise_overwrite();
            if is_own {
                cx.attempt(|cx| show_diff(cx, buffer));
            }
        }
        Err(error.into())
    })
}

/// Reloads a window's file, after one warning if it is modified and not `is_forced`.
pub(crate) fn get(cx: &mut Context<'_>, view: ViewId, is_forced: bool) -> Result {
    let body = cx.env.body(view)?;
    cx.with_lease(body, move |cx| {
        let (id, buffer) = cx.env.buffer(body)?;
        if buffer.name().is_empty() {
            return Err(Error::alert(
                "no file name: press F4, type one before Del, then Get",
            ));
        }
        if !is_forced && buffer.is_unsaved() && cx.runtime.warn_once(id, buffer.version()) {
            return Err(Error::logged(format!(
                "{} modified; Get again to discard your edits",
                buffer.name()
            )));
        }
        reload(cx, id)
    })
}

pub(crate) fn reload(cx: &mut Context<'_>, buffer: BufferId) -> Result {
    let message = |request| ClientMessage::FileGet { request, buffer };
    cx.ask(Purpose::Get(buffer), message, move |cx, reply| {
        reply.answer.inspect_err(|_| report_beside(cx, buffer))?;
        close_diff(cx, buffer)
    })
}

/// Sends the task's errors to the error window of a file's directory.
fn report_beside(cx: &mut Context<'_>, buffer: BufferId) {
    if !cx.env.name(buffer).is_empty() {
        cx.task().directory = cx.env.state().directory_for(cx.env.name(buffer)).into();
    }
}

fn show_diff(cx: &mut Context<'_>, buffer: BufferId) -> Result {
    let Some(text) = cx.env.state().buffer(buffer) else {
        return Ok(());
    };
    let input = PipeInput {
        buffer,
        version: text.version(),
        at: Span::new(0, text.text().len()),
    };
    let file = quote(text.name());
    let diff = "diff -u --label 'on disk' --label 'here' --";
    let command = match charset_of(text).setting() {
        None => format!("{diff} {file} -"),
        // The buffer arrives on standard input as UTF-8.
        Some(from) => {
            format!("{{ iconv -c -f {from} -t UTF-8 <{file} | {diff} - /dev/fd/3; }} 3<&0")
        }
    };
    shell::capture(cx, &command, Some(input), Vec::new(), move |cx, reply| {
        reply.answer?;
        let file = cx.env.name(buffer).to_owned();
        if reply.text.is_empty() || file.is_empty() || !cx.env.is_leading() {
            return Ok(());
        }
        let advice = "In its window, Merge keeps both, Put! overwrites and Get reloads.";
        let text = format!("{file} changed on disk. {advice}\n{}", reply.text);
        let node = cx.env.node_mut();
        let (diff, _) =
            windows::scratch_window(node, &format!("{file}+Diff"), Placement::LastColumn)?;
        Ok(rewriting::set_scratch_text(node, diff, &text)?)
    })
}

pub(super) fn close_diff(cx: &mut Context<'_>, buffer: BufferId) -> Result {
    let name = format!("{}+Diff", cx.env.name(buffer));
    let diff = cx.env.state().buffer_named(&name);
    if cx.env.is_leading()
        && let Some(window) = diff.and_then(|id| windows::window_of_buffer(cx.env.node(), id))
    {
        windows::close_window(cx.env.node_mut(), window)?;
    }
    Ok(())
}
