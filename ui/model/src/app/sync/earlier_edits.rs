//! Asks whether to keep the unsaved edits that `apex --wait` has found in its file.

use std::collections::BTreeSet;

use apex_commands::exec::Invocation;
use apex_replica::ids::{BufferId, ViewId};
use apex_replica::model::records::UNSAVED_BEFORE_WAIT;

use super::awaited;
use crate::app::intent::Intent;
use crate::app::overlay::canvas::Canvas;
use crate::app::overlay::{Context, Overlay, Response};
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::view::floating::question::Contents;

const KEEP: &str = "Enter";
const RELOAD: &str = "Ctrl-R";

#[derive(Debug, Default)]
pub(crate) struct EarlierEdits {
    /// The awaited buffers that the user has been asked about.
    asked: BTreeSet<BufferId>,
}

impl EarlierEdits {
    /// Returns the question about the focused file, once. Only the UI that shows the file for the
    /// waiting program asks.
    pub(crate) fn next_question(&mut self, ws: &Workspace) -> Option<Question> {
        self.asked.retain(|id| awaited::is_awaited(ws, *id));
        let id = awaited::focused(ws)?;
        let version = UNSAVED_BEFORE_WAIT.at(id).get(ws.state().meta())?;
        let buffer = ws.state().buffer(id)?;
        let is_due = buffer.version() == version && ws.session.is_leading();
        if !is_due || self.asked.contains(&id) {
            return None;
        }
        self.asked.insert(id);
        Some(Question {
            view: ws.command_view(),
            name: ws.relative(buffer.name()),
        })
    }
}

#[derive(Debug)]
pub(crate) struct Question {
    view: ViewId,
    name: String,
}

impl Overlay for Question {
    fn handle(&mut self, _cx: &mut Context<'_>, raw: &Input, bound: Option<&Input>) -> Response {
        let ways_out = [Input::command("Exit"), Input::action("abort-wait")];
        if raw.is_key(RELOAD) {
            Response::Close(Some(Intent::Run(Invocation::Reload { view: self.view })))
        } else if raw.is_key(KEEP) || raw.is_key("Esc") {
            Response::Close(None)
        } else if bound.is_some_and(|input| ways_out.contains(input)) {
            Response::Dismiss
        } else {
            Response::Keep(None)
        }
    }

    fn paint(&self, _ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        let contents = Contents {
            title: "Keep the unsaved edits?",
            answers: &[(KEEP, "keep"), (RELOAD, "reload from disk")],
            subject: &self.name,
            detail: "was edited before this program asked for it",
            detail_width_min: 0,
        };
        canvas.question(&contents);
    }
}
