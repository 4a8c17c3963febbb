//! The files that `apex --wait` waits for, and lists in a record. It is either this UI, which exits
//! once their windows are closed, or another process.

use apex_replica::ids::{AttachmentId, BufferId, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::records::{AWAITED, UNSAVED_BEFORE_WAIT};
use apex_replica::protocol::comparison::name_for;

use crate::app::bindings::Bindings;
use crate::app::events::{Exit, Opening};
use crate::app::failure::{Result, miss};
use crate::app::screen::advice::Advisor;
use crate::app::workspace::{Workspace, caller};
use crate::input::Input;
use crate::input::keymap::{Binding, Scope};

const ABORTED: &str = "the edit was aborted";

#[derive(Debug, Default)]
pub(crate) struct Awaited {
    /// The focus before the first file was shown.
    pub(crate) previous: Option<ViewId>,
    /// The number of the files' windows at the last update.
    open_count: Option<usize>,
    /// The attachment whose record was requested, and the one whose record has arrived. It can
    /// change when the UI reconnects.
    requested: Option<AttachmentId>,
    listed: Option<AttachmentId>,
    /// The name of the comparison or the list that this UI was started for.
    comparison: Option<String>,
    has_compared: bool,
    is_done: bool,
}

impl Awaited {
    pub(crate) fn new(opening: &Opening) -> Self {
        let paths = opening.comparison.as_ref();
        Self {
            comparison: paths.map(|[before, after]| name_for(before, after)),
            ..Self::default()
        }
    }

    /// Shows the next file when one is closed, and exits after the last. `error` says why no
    /// file was opened, in case none was.
    pub(crate) fn update(&mut self, ws: &mut Workspace, error: &str) {
        if self.is_done {
            return;
        }
        if let Some(name) = &self.comparison
            && !ws.state().windows_of_comparison(name).is_empty()
        {
            // An unsaved file outlives the comparison, and is then awaited like any other.
            let buffers = ws.state().buffers_of_comparison(name);
            ws.awaited.extend(buffers);
            self.has_compared = true;
            return;
        }
        self.keep_listed(ws);
        let windows = |buffer: &BufferId| ws.state().windows_of(*buffer);
        let open: Vec<_> = ws.awaited.iter().flat_map(windows).collect();
        let has_closed_file = ws.awaited.iter().any(|id| windows(id).next().is_none());
        if open.is_empty() || ws.is_aborted && has_closed_file {
            return self.exit(ws, error);
        }
        let before = self.open_count.replace(open.len());
        if before.is_none_or(|count| open.len() < count) {
            if focused(ws).is_none() {
                ws.set_focus(ViewId::Body(open[0]));
            }
            ws.arrange();
            ws.geometry.panes.isolate(&open);
            ws.arrange();
        }
    }

    /// Writes the record, and notices when another UI removes it to abort the edit.
    fn keep_listed(&mut self, ws: &mut Workspace) {
        let own = ws.node().attachment();
        let record = AWAITED.at(own);
        if record.get(ws.state().meta()).is_some() {
            self.listed = Some(own);
        } else if self.listed == Some(own) {
            fail(ws);
        } else if self.requested != Some(own) && !ws.awaited.is_empty() {
            self.requested = Some(own);
            let listing = record.set(ws.awaited.iter().copied().collect());
            ws.session.change_meta(listing.into());
        }
    }

    fn exit(&mut self, ws: &mut Workspace, error: &str) {
        self.is_done = true;
        if let Some(view) = self.previous.filter(|view| ws.text(*view).is_some()) {
            ws.set_focus(view);
        }
        let exit = if ws.awaited.is_empty() && !self.has_compared {
            Exit::Fail(error.into())
        } else {
            Exit::Leave(String::new())
        };
        ws.exit = Some(exit);
    }
}

/// Returns whether a program waits for the windows of a buffer to be closed.
pub(crate) fn is_awaited(ws: &Workspace, buffer: BufferId) -> bool {
    ws.awaited.contains(&buffer) || waiters(ws, buffer).next().is_some()
}

/// Returns the unsaved files among those that this UI was started for.
pub(crate) fn unsaved(ws: &Workspace) -> impl Iterator<Item = (BufferId, &Buffer)> {
    let buffers = ws
        .awaited
        .iter()
        .filter_map(|id| Some((*id, ws.state().buffer(*id)?)));
    buffers.filter(|(_, buffer)| buffer.is_unsaved())
}

/// Returns why this UI's caller must not use the files. Call it after the last edit and save have
/// been confirmed.
pub(crate) fn failure(ws: &Workspace) -> Option<String> {
    (ws.is_aborted || unsaved(ws).next().is_some()).then(|| ABORTED.into())
}

/// Makes the programs that wait for a buffer fail.
pub(crate) fn abort(ws: &mut Workspace, buffer: BufferId) {
    ws.is_aborted |= ws.awaited.contains(&buffer);
    for waiter in waiters(ws, buffer).collect::<Vec<_>>() {
        ws.session.change_meta(AWAITED.at(waiter).clear().into());
    }
}

/// Performs `abort-wait`, which discards nothing.
pub(crate) fn abort_focused(ws: &mut Workspace) -> Result {
    if !ws.awaited.is_empty() {
        fail(ws);
        return Ok(());
    }
    let Some(buffer) = focused(ws) else {
        return miss("no program is waiting for this file");
    };
    ws.require_full_ui()?;
    ws.require_connection()?;
    abort(ws, buffer);
    ws.info(ABORTED);
    Ok(())
}

/// Returns whether a buffer has unsaved edits from before a program asked for it.
pub(crate) fn has_earlier_edits(ws: &Workspace, id: BufferId) -> bool {
    UNSAVED_BEFORE_WAIT.at(id).get(ws.state().meta()).is_some()
        && ws.state().buffer(id).is_some_and(Buffer::is_modified)
}

/// Says how to finish or abort, if a program waits for the focused file.
pub(crate) fn hint(
    ws: &Workspace,
    bindings: &Bindings,
    advisor: &mut Advisor<'_>,
) -> Option<String> {
    focused(ws)?;
    if ws.geometry.is_phone() {
        return Some(advisor.with_step("save and close to finish", "", "abort-wait"));
    }
    if ws.has_vim_keys() {
        return Some(":wq finishes; :cq aborts".into());
    }
    let key = |name: &'static str, input: fn(&'static str) -> Input| {
        let key = bindings.key_for(ws, &input(name));
        key.unwrap_or_else(|| name.into())
    };
    let save = bindings
        .keymap
        .first_binding(Scope::Editor(None), &Input::command("Put"));
    let save = save.map_or_else(|| key("Put", Input::command), Binding::label);
    let close = key("Del", Input::command);
    let abort = key("abort-wait", Input::action);
    Some(format!("{save} then {close} finishes; {abort} aborts"))
}

/// Returns the focused window's buffer, if a program waits for it.
pub(crate) fn focused(ws: &Workspace) -> Option<BufferId> {
    let body = ViewId::Body(ws.focused_window()?);
    ws.state().buffer_of(body).filter(|id| is_awaited(ws, *id))
}

/// Ends this UI with a failure.
pub(crate) fn fail(ws: &mut Workspace) {
    ws.is_aborted = true;
    ws.leave("");
}

fn waiters(ws: &Workspace, buffer: BufferId) -> impl Iterator<Item = AttachmentId> {
    let waits = caller::waits(ws.state());
    waits.filter_map(move |(waiter, awaited)| (awaited == buffer).then_some(waiter))
}
