//! The snarf buffer and the desktop clipboard.
//!
//! The desktop clipboard is read before each paste, because tmux and some terminals do not
//! report focus changes. Later input waits until the paste is done.

use apex_core::editing::clip::Clip;
use apex_core::exec;
use apex_core::ids::{Millis, TermId, ViewId};
use apex_core::model::term::Term;

use super::events::Effect;
use super::intent::Intent;
use super::workspace::Workspace;
use crate::input::Input;

/// The longest text, in bytes, for the primary selection or for a copy through the terminal.
pub const LEN_MAX: usize = 100_000;
const READ_WAIT_MS: u64 = 2000;

/// A paste that waits for the desktop clipboard.
#[derive(Debug)]
pub(super) enum Paste {
    Key(Input),
    Chord(Intent),
    Command(Box<exec::Effect>),
}

/// Whether the last read got no answer in time. Asking such a terminal again is pointless.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Silence {
    #[default]
    None,
    Unreported,
    Reported,
}

#[derive(Debug, Default)]
pub(super) struct Clipboard {
    /// It keeps its pieces for as long as the desktop clipboard holds the same text.
    clip: Clip,
    /// The last known contents of the desktop clipboard.
    desktop: String,
    /// Text that a program wants to copy, until the user allows it.
    offered: Option<String>,
    /// Whether the front end has a program that reads and writes the desktop clipboard.
    pub(super) has_program: bool,
    /// Set while a paste that has waited is carried out.
    pub(super) is_fresh: bool,
    silence: Silence,
    waiting: Option<Paste>,
    deadline: Option<Millis>,
}

impl Clipboard {
    pub(super) fn text(&self) -> &str {
        self.clip.text()
    }

    pub(super) const fn clip(&self) -> &Clip {
        &self.clip
    }

    pub(super) fn copy(&mut self, clip: impl Into<Clip>, effects: &mut Vec<Effect>) {
        self.clip = clip.into();
        let text = self.clip.text().to_owned();
        if self.has_program || text.len() <= LEN_MAX {
            self.desktop.clone_from(&text);
        }
        effects.push(Effect::Copy(text));
    }

    /// Returns whether a paste must wait for [`Self::read_for`].
    pub(super) fn is_stale(&self, ws: &Workspace) -> bool {
        let is_readable = self.has_program || may_ask_terminal(ws) && self.silence == Silence::None;
        is_readable && !self.is_fresh && self.waiting.is_none()
    }

    pub(super) fn read_for(&mut self, ws: &mut Workspace, paste: Paste) {
        self.waiting = Some(paste);
        self.deadline = Some(ws.now.after(READ_WAIT_MS));
        request(ws);
    }

    pub(super) const fn deadline(&self) -> Option<Millis> {
        self.deadline
    }

    /// Takes the waiting paste once the desktop has answered or the time is up.
    pub(super) fn take_ready(&mut self, now: Millis) -> Option<Paste> {
        if self.deadline.take_if(|end| *end <= now).is_some() {
            self.silence = Silence::Unreported;
        }
        self.waiting.take_if(|_| self.deadline.is_none())
    }

    /// Reports a paste that got no answer. Call it after the input that waited for that paste,
    /// which would clear the message.
    pub(super) fn report_timeout(&mut self, ws: &mut Workspace) {
        if self.silence != Silence::Unreported {
            return;
        }
        self.silence = Silence::Reported;
        if ws.last_error().is_none() {
            ws.error(&match self.text() {
                "" => "the clipboard did not answer; nothing was pasted",
                _ => "the clipboard did not answer; pasted the last text that apex saw there",
            });
        }
    }

    /// Adopts the desktop clipboard if it has changed.
    pub(super) fn receive(&mut self, text: String) {
        self.deadline = None;
        self.silence = Silence::None;
        if !text.is_empty() && text != self.desktop {
            self.desktop.clone_from(&text);
            self.clip = text.into();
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

/// Many terminals prompt on every query, so that is opt-in.
fn may_ask_terminal(ws: &Workspace) -> bool {
    ws.session.setting("clipboard.ask") == Some("yes")
}

/// Asks the front end for the desktop clipboard.
pub(super) fn request(ws: &mut Workspace) {
    let may_ask_terminal = may_ask_terminal(ws);
    ws.effects.push(Effect::AskClipboard { may_ask_terminal });
}

/// Makes a view's selection the desktop's primary selection.
pub(super) fn set_primary(ws: &mut Workspace, view: ViewId) {
    // Clipboard managers store selections, so private text needs an explicit Snarf.
    if (1..=LEN_MAX as u64).contains(&ws.dot(view).len()) && !ws.state().is_private_view(view) {
        ws.effects.push(Effect::Select(ws.selection_text(view)));
    }
}
