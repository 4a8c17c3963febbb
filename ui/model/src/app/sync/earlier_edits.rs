//! Asks whether to keep the unsaved edits that `apex --wait` has found in its file.

use std::collections::BTreeSet;

use apex_replica::ids::BufferId;
use apex_replica::model::records::UNSAVED_BEFORE_WAIT;

use super::awaited;
use crate::app::overlay::protected::question::Question;
use crate::app::workspace::Workspace;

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
        Some(Question::about_earlier_edits(
            &ws.relative(buffer.name()),
            ws.command_view(),
        ))
    }
}
