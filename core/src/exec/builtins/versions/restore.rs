//! Gives buffers the text of stored versions, as one undo step.
//!
//! The edit is computed on the text that the user saw and then rebased, so it never removes what
//! someone has typed since.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use super::requests::{ask, counted, has_timeline, send_any};
use crate::exec::builtins::{comparisons, files, lists, open};
use crate::exec::context::{Context, ThenWith};
use crate::exec::error::{Error, Result};
use crate::exec::restoration::{self, Restoration};
use crate::ids::{BufferId, Shard, ViewId};
use crate::model::entry::BufferKind;
use crate::protocol::v2::extension::Request;
use crate::protocol::v2::extension::timeline::TimelineRequest;
use crate::protocol::v2::extension::versions::{Contents, VersionRequest};
use crate::sort::Sort;

use crate::replica::windows::{self, Placement};
use crate::text::{Span, name};

/// The most versions that are requested at once.
const BATCH_COUNT_MAX: usize = 16;

pub(super) struct Target {
    pub(super) id: u64,
    pub(super) path: String,
}

#[derive(Default)]
pub(super) struct Options {
    /// The list to close afterwards, if any.
    pub(super) list: String,
    /// How many of the chosen files are left alone, because they did not exist.
    pub(super) new_count: usize,
    /// The files that have changed too, but have no version to restore.
    pub(super) missed: Vec<String>,
    /// Whether to save all files, and not only those that are missing on disk.
    pub(super) saves: bool,
}

/// Restores files, open or not. If one cannot be restored, none is.
pub(super) fn files(cx: &mut Context<'_>, mut targets: Vec<Target>, options: Options) -> Result {
    for target in targets.drain(..targets.len().min(BATCH_COUNT_MAX)) {
        with_buffer(cx, &target.path.clone(), |cx, buffer| {
            let view = own_body(cx, buffer)?;
            cx.after_load(buffer, move |cx| {
                let restoration = Restoration::new(&cx.env, view)?;
                read(cx, target, restoration, |cx, restoration| {
                    cx.task().restorations.push(restoration);
                    Ok(())
                })
            })
        })?;
    }
    cx.join(|cx| {
        if cx.task().report.error.is_some() {
            return Ok(());
        }
        if !targets.is_empty() {
            return files(cx, targets, options);
        }
        let mut all = mem::take(&mut cx.task().restorations);
        // The first file gets the focus, and Undo needs an edit there.
        all.order_by_key(|it| (it.first_change().is_none(), cx.env.name(it.buffer)));
        apply(cx, all, |cx, all| conclude(cx, all, options))
    });
    Ok(())
}

/// Continues with a file's buffer, which may have no window yet.
pub(super) fn with_buffer(
    cx: &mut Context<'_>,
    path: &str,
    then: impl ThenWith<BufferId>,
) -> Result {
    let state = cx.env.state();
    let is_shown = |id: &BufferId| state.own_windows_of(*id).next().is_some();
    match state.buffer_named(path).filter(is_shown) {
        Some(buffer) => then(cx, buffer),
        None => comparisons::with_file(cx, path, then),
    }
}

fn own_body(cx: &mut Context<'_>, id: BufferId) -> Result<ViewId> {
    if cx
        .env
        .state()
        .buffer(id)
        .is_some_and(|it| it.kind() != BufferKind::File)
    {
        let name = cx.env.name(id);
        return Err(Error::alert(format!(
            "cannot restore {name}: it is not a file; move it away"
        )));
    }
    let window = match windows::own_window(cx.env.node(), id) {
        Some(window) => window,
        None => windows::new_window(cx.env.node_mut(), id, Placement::default())?,
    };
    Ok(ViewId::Body(window))
}

/// Continues with the edit that leads to a version.
pub(super) fn read(
    cx: &mut Context<'_>,
    Target { id, path }: Target,
    restoration: Restoration,
    then: impl ThenWith<Restoration>,
) -> Result {
    ask(
        cx,
        VersionRequest::Read { path, id },
        move |cx, contents: Contents| {
            cx.job(move |_| restoration.towards(id, contents), then);
            Ok(())
        },
    )
}

/// Makes the edits once their leases have arrived.
pub(super) fn apply(
    cx: &mut Context<'_>,
    all: Vec<Restoration>,
    then: impl ThenWith<Vec<Restoration>>,
) -> Result {
    let Some(view) = all.first().map(|it| it.view) else {
        return Ok(());
    };
    let shards = all.iter().map(|it| Shard::Buffer(it.buffer)).collect();
    cx.with_lead(shards, move |cx| {
        cx.with_lease(view, |cx| {
            restoration::apply(cx.env.node_mut(), &all)?;
            then(cx, all)
        })
    })
}

/// Puts the user's cursor on the first change.
pub(super) fn show(cx: &mut Context<'_>, done: &Restoration) -> Result {
    if cx.task().script.is_some() {
        return Ok(());
    }
    cx.focus(done.view, open::ROWS_MIN)?;
    let text = cx.env.buffer(done.view)?.1.text();
    let start = done.first_change().map(|q| text.align(q.min(text.len())));
    start.map_or(Ok(()), |q| open::reveal(cx, done.view, Span::at(q)))
}

fn conclude(cx: &mut Context<'_>, all: Vec<Restoration>, options: Options) -> Result {
    let Options {
        list,
        new_count,
        missed,
        saves,
    } = options;
    let mut message = format!("restored {}", counted(all.len(), "file"));
    if new_count > 0 {
        message += &format!(" and kept {}", counted(new_count, "new file"));
    }
    message += match all[0].first_change() {
        Some(_) => "; Undo takes it back",
        None => "; the text was the same",
    };
    cx.join(move |cx| {
        if cx.task().report.error.is_none() && !missed.is_empty() {
            return Err(Error::alert(format!(
                "could not restore {}, but {message}",
                name::list(&missed)
            )));
        } else if cx.task().report.error.is_none() {
            cx.status(message);
        }
        Ok(())
    });
    lists::close(cx, &list, move |cx| {
        show(cx, &all[0])?;
        save(cx, all, saves)
    })
}

/// Writes the files that are missing on disk, with their directories, or all files.
fn save(cx: &mut Context<'_>, all: Vec<Restoration>, saves_all: bool) -> Result {
    let paths = all.iter().map(|it| cx.env.name(it.buffer).into()).collect();
    cx.probe(paths, move |cx, existing| {
        for done in all {
            let is_missing = existing.iter().all(|it| it != cx.env.name(done.buffer));
            let put = move |cx: &mut Context<'_>| files::put_window(cx, done.view, "", is_missing);
            if is_missing && has_timeline(&cx.env) {
                // Saving keeps the permissions with which this creates the file.
                let path = String::from(cx.env.name(done.buffer));
                let request = TimelineRequest::Recreate(path.clone(), done.version);
                cx.attempt(|cx| {
                    send_any(cx, Request::Timeline(path, request), move |cx, _| put(cx))
                });
            } else if saves_all || is_missing {
                cx.attempt(put);
            }
        }
        Ok(())
    })
}
