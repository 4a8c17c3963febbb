//! Dispatches keys, clicks and edits on the kind of their window.

use apex_replica::ids::ViewId;

use super::dragging::Drag;
use super::editor::folding;
use super::failure::Result;
use super::intent::{Intent, Outcome};
use super::terminal::TerminalInput;
use super::tools::consoles::{self, Consoles};
use super::tools::rows::{self, Rows};
use super::tools::{gutter, pins};
use super::workspace::Workspace;
use super::workspace::kind::WindowKind;
use crate::input::{Edit, Input, Mouse};

/// The state of the kinds of window that have any.
#[derive(Debug, Default)]
pub(super) struct Contents {
    pub(super) terminal: TerminalInput,
    pub(super) rows: Rows,
    pub(super) drag: Drag,
    consoles: Consoles,
}

impl Contents {
    /// Returns what an input means in the focused window, if that overrides the keymap.
    pub(super) fn translate(ws: &Workspace, input: &Input) -> Option<Input> {
        match ws.kind(ws.focus?) {
            WindowKind::Console { is_field: true } => consoles::line_break(input),
            _ => None,
        }
    }

    /// Sees a press on the text of a view, or beside it, before the pointer does.
    pub(super) fn click(ws: &mut Workspace, view: ViewId, mouse: Mouse) -> Outcome<()> {
        match ws.kind(view) {
            // No button selects or executes the text of a list.
            WindowKind::List => ws.set_focus(view),
            WindowKind::Terminal => return Outcome::Left(()),
            WindowKind::File | WindowKind::Side | WindowKind::Console { .. } => {
                if let Some(intent) = consoles::click(ws, view, mouse) {
                    return Outcome::Used(Some(intent));
                }
                if pins::click(ws, view, mouse).is_none() && !folding::click(ws, view, mouse) {
                    let commands = gutter::click(ws, view, mouse).map(Intent::Choose);
                    return commands.map_or(Outcome::Left(()), |all| Outcome::Used(Some(all)));
                }
            }
        }
        Outcome::Used(None)
    }

    /// Sees an edit before it is queued. What is left of it is for the text of some view.
    pub(super) fn admit(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        edit: Edit,
        clipboard: &str,
    ) -> Result<Outcome<(ViewId, Edit)>> {
        Ok(match ws.kind(view) {
            WindowKind::List => rows::on_edit(ws, view, edit)?,
            WindowKind::Console { .. } => match consoles::activation(ws, view, &edit) {
                Some(intent) => Outcome::Used(Some(intent)),
                None => Outcome::Left((consoles::aim(ws, view, &edit), edit)),
            },
            // A program in `win` reads the lines of an ordinary text.
            WindowKind::Terminal | WindowKind::File => {
                let left = self.terminal.filter(ws, view, edit, clipboard)?;
                left.map_or(Outcome::Used(None), |edit| Outcome::Left((view, edit)))
            }
            WindowKind::Side => Outcome::Left((view, edit)),
        })
    }

    /// Sees an edit in its turn, which may depend on those before it. Returns whether it is used.
    pub(super) fn apply(&mut self, ws: &mut Workspace, view: ViewId, edit: &Edit) -> Result<bool> {
        match ws.kind(view) {
            WindowKind::Console { .. } => self.consoles.on_edit(ws, view, edit),
            _ => Ok(false),
        }
    }
}
