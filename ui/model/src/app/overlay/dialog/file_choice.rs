//! The picker with which the user opens files. It also asks for a command's file.

use super::picker::{Completion, Picker};
use super::{Dialog, Dialogs, Owner};
use crate::app::bindings::Bindings;
use crate::app::intent::Intent;
use crate::app::screen::advice::Advisor;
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

/// Gives that picker the ways to a file of another project.
pub(super) fn lead_outside(ws: &Workspace, bindings: &Bindings, picker: &mut Picker) {
    if ws.session.is_acme() {
        return;
    }
    picker.completion = Completion::Outside;

    let advisor = Advisor::new(ws, bindings);
    let label = |action| Some(advisor.label(bindings.table(ws).named(action)?));
    if let Some(adding) = label("add-folder")
        && let Some(switching) = label("projects")
    {
        // The menu does not open from a picker.
        picker.advice = format!("Esc, then {adding} / {switching}");
    }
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
    pub(super) fn expects_files(&self) -> bool {
        matches!(&self.owner, Owner::Expected { command, .. } if command.name() == FILES)
    }

    pub(super) fn lend_to(&mut self, prompt: Box<ArgumentPrompt>) {
        self.picker.options.title.clone_from(&prompt.title);
        self.picker.options.alternate.clear();
        self.picker.advice.clear();
        self.borrower = Some(prompt);
    }
}
