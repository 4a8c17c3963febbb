//! `Exit`, which waits for the saves before it and fails if one of them does.

use alloc::collections::BTreeSet;
use alloc::format;

use apex_replica::ids::{BufferId, Version, ViewId};
use apex_replica::replica::{buffers, sharing};
use apex_replica::sort::Gather;

use crate::exec::call::Call;
use crate::exec::context::{Context, Then};
use crate::exec::effect::UiCommand;
use crate::exec::error::{Error, Result};
use crate::exec::kind::Kind;

pub(crate) fn exit(cx: &mut Context<'_>, call: &Call) -> Result {
    let view = call.view;
    let kinds = || cx.runtime.tasks.values().map(|task| task.kind);
    let is_repeated = kinds().filter(|kind| *kind == Kind::Exit).count() > 1;
    if is_repeated || cx.env.is_offline() || !kinds().any(Kind::saves) {
        return cx.in_ui(view, UiCommand::Exit);
    }
    cx.status("exiting after the save; `Exit` again to leave without waiting");
    let earlier = saved_versions(cx);
    cx.after_saves(move |cx| match cx.task().report.error.take() {
        Some(error) => Err(Error::alert(format!("not exiting: {}", error.message))),
        None => {
            excuse_other_typists(cx, &earlier);
            cx.in_ui(view, UiCommand::Exit)
        }
    })
}

/// Makes the current task a save of all files, and exits once that has succeeded.
pub(super) fn exit_after_saving(cx: &mut Context<'_>, view: ViewId) {
    let earlier = saved_versions(cx);
    save_first(cx, Kind::SaveAll, move |cx| {
        excuse_other_typists(cx, &earlier);
        cx.in_ui(view, UiCommand::Exit)
    });
}

/// Makes the current task a save, and continues once that has succeeded.
pub(super) fn save_first(cx: &mut Context<'_>, kind: Kind, then: impl Then) {
    cx.task().kind = kind;
    cx.join(move |cx| {
        note_save(cx);
        cx.task().kind = Kind::Focus;

        let is_saved = cx.task().report.error.is_none() && cx.runtime.deferred_saves.is_empty();
        if is_saved { then(cx) } else { Ok(()) }
    });
}

fn saved_versions(cx: &Context<'_>) -> BTreeSet<(BufferId, Version)> {
    let buffers = cx.env.state().buffers();
    buffers
        .filter_map(|(id, it)| Some((id, it.saved()?.version)))
        .gather()
}

/// Spares the user a warning about what other UIs have typed into a file during its save.
fn excuse_other_typists(cx: &mut Context<'_>, earlier: &BTreeSet<(BufferId, Version)>) {
    if sharing::uis(cx.env.state()).count() < 2 {
        return;
    }
    for &(id, saved) in saved_versions(cx).difference(earlier) {
        if buffers::is_untouched_since(cx.env.node(), id, saved)
            && let Some(buffer) = cx.env.state().buffer(id)
        {
            cx.runtime.warn_once(id, buffer.version());
        }
    }
}

/// Calls [`note_save`] when the current task ends.
pub(super) fn guard(cx: &mut Context<'_>) {
    cx.join(|cx| {
        note_save(cx);
        Ok(())
    });
}

/// Passes the failure of the current task to an `Exit` that waits for it.
pub(super) fn note_save(cx: &mut Context<'_>) {
    let Some(error) = cx.task().report.error.clone() else {
        return;
    };
    for task in cx.runtime.tasks.values_mut() {
        if task.kind == Kind::Exit {
            task.report.error = Some(error.clone());
        }
    }
}
