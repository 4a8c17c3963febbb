//! Keeps the open lists up to date. The leading UI runs the command of each that is out of date.

use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, ViewId};
use apex_replica::model::records::LIST_SOURCE;
use apex_replica::replica::windows;

use super::{catalogue, changes, compare, lists, versions};
use crate::exec::context::Context;
use crate::exec::error::Result;

pub(crate) fn keep_current(cx: &mut Context<'_>) {
    if !cx.env.has_ui() || !cx.env.is_leading() || cx.env.is_offline() {
        return;
    }
    let state = cx.env.state();
    let tools = state.buffer_named(catalogue::LIST);
    cx.runtime.lists.note_changes(state, cx.env.focus, tools);

    // One that is being made waits for that, because its answer may be too old.
    let tasks = &cx.runtime.tasks;
    let is_due = |id: &BufferId| tasks.values().all(|task| task.refreshes != Some(*id));
    let due = Vec::from_iter(cx.runtime.lists.outdated.extract_if(.., is_due));

    for list in due {
        let buffer = cx.env.state().buffer(list);
        let source = buffer.and_then(|buffer| LIST_SOURCE.get(buffer));
        let window = windows::window_of_buffer(cx.env.node(), list);
        let Some((source, window)) = source.map(String::from).zip(window) else {
            continue;
        };

        let view = ViewId::Body(window);
        cx.spawn_unwatched(view, |cx| {
            cx.task().refreshes = Some(list);
            // Nobody has asked for this, so only the list itself tells of a failure.
            cx.join(move |cx| match cx.task().report.error.take() {
                Some(error) => lists::mark_outdated(cx, list, &error.message),
                None => Ok(()),
            });
            make_again(cx, view, &source)
        });
    }
}

fn make_again(cx: &mut Context<'_>, view: ViewId, source: &str) -> Result {
    match source.split_once(' ').unwrap_or((source, "")) {
        ("History", argument) => versions::dispatch(cx, view, argument),
        ("Changes", author) => changes::open_list(cx, author.into()),
        ("Tools", words) => catalogue::list(cx, words.into(), None, |_| Ok(())),
        ("Compare", paths) => compare::list_again(cx, paths),
        _ => Ok(()),
    }
}
