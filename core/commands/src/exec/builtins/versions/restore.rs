//! Gives buffers the text of stored versions, as one undo step.
//!
//! The edit is computed on the text that the user saw and then rebased, so it never removes what
//! someone has typed since.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use apex_replica::ids::{BufferId, Shard, ViewId};
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::timeline::TimelineRequest;
use apex_replica::protocol::versions::{Contents, VersionRequest};
use apex_replica::replica::windows::{self, Placement};
use apex_replica::sort::Sort;
use apex_replica::text::{Span, name};

use super::requests::{ask, ask_timeline, counted};
use crate::exec::builtins::{comparisons, files, lists, open};
use crate::exec::context::{Context, Then, ThenWith};
use crate::exec::error::{Error, Result};
use crate::exec::restoration::{self, Restoration, UnopenedVersion};

/// The most versions or files that are requested at once.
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
///
/// Opening a file stores a version of it, which can push the wanted one out of a full history. So
/// every version is read before any file is opened.
pub(super) fn files(cx: &mut Context<'_>, targets: Vec<Target>, options: Options) -> Result {
    in_batches(cx, targets, fetch, |cx| {
        let unopened = mem::take(&mut cx.task().unopened_versions);
        in_batches(cx, unopened, open_for, |cx| {
            let mut all = mem::take(&mut cx.task().restorations);
            // The first file gets the focus, and Undo needs an edit there.
            all.order_by_key(|it| (it.first_change().is_none(), cx.env.name(it.buffer)));
            apply(cx, all, |cx, all| conclude(cx, all, options))
        })
    })
}

/// Starts work on each item, and continues if all of it succeeds.
fn in_batches<T: Send + 'static>(
    cx: &mut Context<'_>,
    mut items: Vec<T>,
    start: fn(&mut Context<'_>, T) -> Result,
    then: impl Then,
) -> Result {
    for item in items.drain(..items.len().min(BATCH_COUNT_MAX)) {
        start(cx, item)?;
    }
    cx.join(move |cx| {
        if cx.task().report.error.is_some() {
            Ok(())
        } else if items.is_empty() {
            then(cx)
        } else {
            in_batches(cx, items, start, then)
        }
    });
    Ok(())
}

/// Reads a version. If its file has a window, this also computes the edit.
fn fetch(cx: &mut Context<'_>, Target { id, path }: Target) -> Result {
    let request = VersionRequest::read(path.clone(), id);
    match shown_buffer(cx, &path) {
        Some(buffer) => begin(cx, buffer, move |cx, start| {
            ask(cx, request, move |cx, contents| {
                compute(cx, start, id, contents);
                Ok(())
            })
        }),
        None => ask(cx, request, move |cx, contents| {
            let version = UnopenedVersion { id, path, contents };
            cx.task().unopened_versions.push(version);
            Ok(())
        }),
    }
}

/// Opens a version's file, and computes the edit.
fn open_for(cx: &mut Context<'_>, version: UnopenedVersion) -> Result {
    let UnopenedVersion { id, path, contents } = version;
    with_buffer(cx, &path, move |cx, buffer| {
        begin(cx, buffer, move |cx, start| {
            compute(cx, start, id, contents);
            Ok(())
        })
    })
}

/// Continues with a restoration that starts from a buffer's loaded text.
fn begin(cx: &mut Context<'_>, buffer: BufferId, then: impl ThenWith<Restoration>) -> Result {
    let view = own_body(cx, buffer)?;
    cx.after_load(buffer, move |cx| {
        let start = Restoration::new(&cx.env, view)?;
        then(cx, start)
    })
}

/// Computes an edit, and adds it to those of the task.
fn compute(cx: &mut Context<'_>, start: Restoration, id: u64, contents: Contents) {
    cx.job(
        move |_| start.towards(id, contents),
        |cx, edit| {
            cx.task().restorations.push(edit);
            Ok(())
        },
    );
}

/// Continues with a file's buffer, which may have no window yet.
pub(super) fn with_buffer(
    cx: &mut Context<'_>,
    path: &str,
    then: impl ThenWith<BufferId>,
) -> Result {
    match shown_buffer(cx, path) {
        Some(buffer) => then(cx, buffer),
        None => comparisons::with_file(cx, path, then),
    }
}

fn shown_buffer(cx: &Context<'_>, path: &str) -> Option<BufferId> {
    let state = cx.env.state();
    let is_shown = |id: &BufferId| state.own_windows_of(*id).next().is_some();
    state.buffer_named(path).filter(is_shown)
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
    ask(cx, VersionRequest::read(path, id), move |cx, contents| {
        cx.job(move |_| restoration.towards(id, contents), then);
        Ok(())
    })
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
        // A deleted file's window still has the text that is now saved again.
        None if saves => "",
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
            if is_missing {
                // Saving keeps the permissions with which this creates the file.
                let path = String::from(cx.env.name(done.buffer));
                let request = TimelineRequest::recreate(path.clone(), done.version);
                cx.attempt(|cx| ask_timeline(cx, &path, request, move |cx, ()| put(cx)));
            } else if saves_all {
                cx.attempt(put);
            }
        }
        Ok(())
    })
}
