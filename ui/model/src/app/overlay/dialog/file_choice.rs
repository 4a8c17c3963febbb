//! Asks for a command's file in the picker with which the user opens files.

use super::{Dialog, Dialogs, Owner};
use crate::app::intent::Intent;
use crate::app::table::ArgumentPrompt;
use crate::app::tools::ToolCommand;
use crate::app::workspace::Workspace;

/// The command that lists the project's files, whichever tool has that role.
const FILES: &str = "Files";

/// Returns the intent that opens that picker, if there is one.
pub(crate) fn file_picker(ws: &Workspace) -> Option<Intent> {
    let view = ws.command_view();
    let command = ToolCommand::of_line(ws, view, FILES)?;
    let has_picker = command.is_offered(ws) && command.opens_dialog(ws) && !ws.session.is_acme();
    has_picker.then(|| Intent::command(view, FILES))
}

impl Dialogs {
    /// Makes the file that is chosen in the expected picker the answer to a prompt, so that it is
    /// not opened. Without a picker, the user types a path.
    pub(crate) fn ask_for_file(&mut self, ws: &mut Workspace, prompt: ArgumentPrompt) {
        match &mut self.open {
            Some(dialog) if matches!(dialog.owner, Owner::Expected { .. }) => {
                dialog.lend_to(prompt.into());
            }
            _ => self.ask_for_argument(ws, prompt),
        }
    }
}

impl Dialog {
    pub(super) fn lend_to(&mut self, prompt: Box<ArgumentPrompt>) {
        self.picker.options.title.clone_from(&prompt.title);
        self.picker.options.alternate.clear();
        self.borrower = Some(prompt);
    }
}
