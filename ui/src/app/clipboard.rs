//! The snarf buffer and the desktop clipboard.
//!
//! The desktop clipboard is read when the UI gains focus, so Paste never waits for it.

use apex_core::ids::{TermId, ViewId};
use apex_core::term::Term;

use super::events::Effect;
use super::workspace::Workspace;

/// The longest text that is sent to the desktop, in bytes.
const LEN_MAX: usize = 100_000;

#[derive(Debug, Default)]
pub(super) struct Clipboard {
    text: String,
    /// The last known contents of the desktop clipboard.
    desktop: String,
    /// Text that a program wants to copy, until the user allows it.
    offered: Option<String>,
}

impl Clipboard {
    pub(super) fn text(&self) -> &str {
        &self.text
    }

    pub(super) fn copy(&mut self, text: String, effects: &mut Vec<Effect>) {
        if text.len() <= LEN_MAX {
            self.desktop.clone_from(&text);
            effects.push(Effect::Copy(text.clone()));
        }
        self.text = text;
    }

    /// Adopts the desktop clipboard if it has changed.
    pub(super) fn receive(&mut self, text: String) {
        if !text.is_empty() && text != self.desktop {
            self.desktop.clone_from(&text);
            self.text = text;
        }
    }

    /// Handles a program's request to set the clipboard.
    pub(super) fn offer(&mut self, ws: &mut Workspace, term: TermId, text: String) {
        match ws.session.setting("terminal.copy") {
            Some("no") => {}
            Some("yes") => self.copy(text, &mut ws.effects),
            _ => {
                let program = ws.state().term(term).map_or("a program", Term::program);
                let count = text.chars().count();
                ws.info(format!(
                    "{program} wants to copy {count} characters; press Shift-F9 to allow it"
                ));
                self.offered = Some(text);
            }
        }
    }

    pub(super) fn accept_offer(&mut self, ws: &mut Workspace) {
        match self.offered.take() {
            Some(text) => self.copy(text, &mut ws.effects),
            None => ws.info("no program has asked to set the clipboard"),
        }
    }
}

/// Asks the front end for the desktop clipboard.
pub(super) fn request(ws: &mut Workspace) {
    // Many terminals prompt on every query, so that is opt-in.
    let may_ask_terminal = ws.session.setting("clipboard.ask") == Some("yes");
    ws.effects.push(Effect::AskClipboard { may_ask_terminal });
}

/// Makes a view's selection the desktop's primary selection.
pub(super) fn set_primary(ws: &mut Workspace, view: ViewId) {
    // Clipboard managers store selections, so private text needs an explicit Snarf.
    if (1..=LEN_MAX as u64).contains(&ws.dot(view).len()) && !ws.state().is_private_view(view) {
        ws.effects.push(Effect::Select(ws.selection_text(view)));
    }
}
