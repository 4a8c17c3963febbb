//! Requests that one part returns and the dispatcher passes to another.

use apex_commands::exec::{self, Invocation};
use apex_replica::ids::ViewId;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::labels;
use apex_replica::text::Span;

use super::workspace::kind::WindowKind;
use crate::app::failure::Result;
use crate::app::workspace::Workspace;
use crate::input::{Edit, Input};

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Intent {
    Edit(ViewId, Edit),
    Run(Invocation),
    /// Like `Run`, but a request for quick fixes goes straight to its tool.
    RunAsIs(Invocation),
    /// Runs a step that the user has chosen in a question, which may discard what that warned of.
    Confirmed(Invocation),
    /// Runs the only command, or else asks which one.
    Choose(Vec<Invocation>),
    /// Performs what the user has chosen in the palette.
    Input(Input),
    /// Runs a line from the prompt and adds it to the history.
    Submit(String),
    /// Runs a line from the command line of vim keys.
    Ex(String),
    /// Goes on with a command of vim keys, whose search has been accepted or cancelled.
    Searched(bool),
    /// Completes the last word of the prompt, given the text before its cursor.
    Complete(String),
    /// The same for the command line of vim keys.
    CompleteEx(String),
    /// Offers completions of `typed` to the overlays.
    Suggest {
        typed: String,
        candidates: Vec<String>,
    },
}

/// The result of offering an input to a part.
#[derive(Debug)]
pub(crate) enum Outcome<T> {
    Used(Option<Intent>),
    /// This is left for the next part.
    Left(T),
}

impl Intent {
    pub(crate) fn command(view: ViewId, text: impl Into<String>) -> Self {
        Self::Run(Invocation::Command {
            view,
            text: text.into(),
        })
    }

    pub(crate) const fn open(path: String, address: String) -> Self {
        Self::Run(opening(path, address))
    }

    /// Runs a command line that a tool has supplied. In a panel it applies to the row that is
    /// current now, however long it waits.
    pub(crate) fn tool(ws: &Workspace, view: ViewId, tool: &str, line: &str) -> Self {
        let panel = ws.state().dock_of(view).and_then(|_| ws.text(view));
        Self::Run(Invocation::Tool {
            view,
            place: panel.map(|(_, buffer, shown)| (buffer.version(), shown.dot)),
            tool: tool.into(),
            text: line.into(),
        })
    }
}

/// Directs an edit from a key to the focused view.
///
/// Unlike the commands of the same name, the clipboard keys act on the focused view only. If
/// nothing is selected there, they take a body's line, or with the acme preset run the command.
pub(crate) fn focused_edit(ws: &mut Workspace, edit: Edit) -> Result<Option<Intent>> {
    let view = ws.command_view();
    let is_acme = ws.session.is_acme();
    let lacks_selection = ws.selections(view).spans().all(Span::is_empty);
    let has_lines =
        !is_acme && matches!(view, ViewId::Body(_)) && ws.kind(view) != WindowKind::Terminal;
    let edit = match edit {
        Edit::Cut if has_lines => Edit::CopyOrLine { cuts: true },
        Edit::Copy if has_lines => Edit::CopyOrLine { cuts: false },
        Edit::Cut if is_acme && lacks_selection => return Ok(Some(Intent::command(view, "Cut"))),
        Edit::Copy if is_acme && lacks_selection => {
            return Ok(Some(Intent::command(view, "Snarf")));
        }
        Edit::Cut | Edit::Copy if lacks_selection => {
            // The edit is still passed on, because queued keys may yet make a selection.
            ws.info("nothing is selected");
            edit
        }
        Edit::Paste { .. } if is_acme && ws.focus.is_none() => {
            return Ok(Some(Intent::command(view, "Paste")));
        }
        Edit::Paste { .. } if is_acme => Edit::ACME_PASTE,
        Edit::Newline if !is_acme && (is_listing(ws, view) || is_on_listed_place(ws, view)) => {
            return Ok(Some(open_entry(ws, view)));
        }
        Edit::Tab if is_acme || !matches!(view, ViewId::Body(_)) => Edit::Type("\t".into()),
        edit => edit,
    };
    Ok(Some(Intent::Edit(ws.require_focus()?, edit)))
}

/// Runs a command on the selection of the focused view.
pub(crate) fn on_selection(
    ws: &mut Workspace,
    command: impl FnOnce(ViewId, Span) -> Invocation,
) -> Result<Option<Intent>> {
    let view = ws.require_focus()?;
    Ok(Some(Intent::Run(command(view, ws.aligned_dot(view)))))
}

pub(crate) fn is_listing(ws: &Workspace, view: ViewId) -> bool {
    ws.buffer(view)
        .is_some_and(|buffer| buffer.kind() == BufferKind::Directory)
}

/// Returns whether the cursor is on the location that starts a line in the bottom panel.
fn is_on_listed_place(ws: &Workspace, view: ViewId) -> bool {
    let is_in_panel = ws.geometry.panes.shown.panel.map(ViewId::Body) == Some(view);
    if !is_in_panel || ws.kind(view) != WindowKind::File {
        return false;
    }

    let Some((_, buffer, shown)) = ws.text(view) else {
        return false;
    };
    // Labelled lines are there to be edited.
    if buffer.kind() != BufferKind::Scratch || labels::are_in(buffer) {
        return false;
    }

    // In prose, such as a commit's message, Enter must still break the line before a link.
    let text = buffer.text();
    exec::link_at(ws.state(), text, shown.dot.q0).is_some_and(|link| {
        link.q0 == text.line_content(link.q0).q0 && !text.slice(link).contains("://")
    })
}

/// Looks up the cursor's line in a directory listing, or its location in output.
pub(crate) fn open_entry(ws: &mut Workspace, view: ViewId) -> Intent {
    let at = Span::at(ws.aligned_dot(view).q0);
    // Look would prefer a selection, which may be only a part of the name.
    ws.set_dot(view, at);
    Intent::Run(Invocation::Look { view, at })
}

/// Returns the invocation that shows a file.
pub(crate) const fn opening(path: String, address: String) -> Invocation {
    Invocation::Open {
        path,
        address,
        placement: None,
        is_private: false,
    }
}

/// Returns the invocation of a built-in command, even if a tool offers one of the same name.
pub(crate) fn built_in(view: ViewId, line: &str) -> Invocation {
    Invocation::Tool {
        view,
        place: None,
        tool: String::new(),
        text: line.into(),
    }
}
