//! The snarf buffer and the desktop clipboard.
//!
//! The desktop clipboard is read before each paste, because tmux and some terminals do not
//! report focus changes. Later input waits until the paste is done. A read that yields no text
//! empties the snarf buffer, so that the paste cannot insert an older copy.

use apex_editing::clip::Clip;
use apex_replica::ids::{Millis, TermId, ViewId};
use apex_replica::model::term::Term;

use crate::app::events::Effect;
use crate::app::failure::{Result, fail, miss};
use crate::app::input::queue::{Paste, Queue};
use crate::app::part::Part;
use crate::app::workspace::Workspace;

/// The longest text, in bytes, for the primary selection or for a copy through the terminal.
pub const LEN_MAX: usize = 100_000;
/// How long to wait for a terminal that may not support reading the clipboard.
const READ_WAIT_MS: u64 = 2000;
const NO_TEXT: &str = "nothing was pasted: the clipboard has no text, or cannot be read";
const NO_ANSWER: &str = "nothing was pasted: the terminal did not answer; use its own paste key";

/// How the user's terminal responds to a query for the clipboard.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum TerminalSupport {
    #[default]
    Unknown,
    /// It has answered before, so a delay means that it is asking the user.
    Answers,
    /// Asking it again is pointless.
    Silent,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Read {
    #[default]
    Idle,
    Awaited {
        deadline: Option<Millis>,
    },
    /// It yielded no text, and the user has not seen this message yet.
    Failed(&'static str),
}

#[derive(Debug, Default)]
pub(crate) struct Clipboard {
    /// It keeps its pieces for as long as the desktop clipboard holds the same text.
    clip: Clip,
    /// The last known contents of the desktop clipboard.
    desktop: String,
    /// Text that a program wants to copy, until the user allows it.
    offered: Option<String>,
    /// Whether the front end has a program that reads and writes the desktop clipboard.
    has_program: bool,
    /// Set while a paste that has waited is carried out.
    pub(crate) is_fresh: bool,
    terminal: TerminalSupport,
    read: Read,
}

impl Clipboard {
    pub(crate) fn text(&self) -> &str {
        self.clip.text()
    }

    pub(crate) const fn clip(&self) -> &Clip {
        &self.clip
    }

    pub(crate) fn copy(&mut self, clip: impl Into<Clip>, effects: &mut Vec<Effect>) {
        self.clip = clip.into();
        // This is newer than whatever a read would find.
        self.read = Read::Idle;
        let text = self.clip.text().to_owned();
        if self.has_program || text.len() <= LEN_MAX {
            self.desktop.clone_from(&text);
        }
        effects.push(Effect::Copy(text));
    }

    /// A paste that waits for a program that has failed gets the snarf buffer.
    pub(crate) const fn set_program(&mut self, is_present: bool) {
        self.has_program = is_present;
        self.read = Read::Idle;
    }

    /// Returns whether a paste must wait for [`Self::read`].
    pub(crate) fn is_stale(&self, ws: &Workspace) -> bool {
        let asks_terminal = may_ask_terminal(ws) && self.terminal != TerminalSupport::Silent;
        (self.has_program || asks_terminal) && !self.is_fresh
    }

    /// Makes a paste wait for the desktop clipboard.
    pub(crate) fn read(&mut self, ws: &mut Workspace, queue: &mut Queue, paste: Paste) {
        queue.push_paste(paste);
        self.request(ws);
        let will_answer = self.has_program || self.terminal == TerminalSupport::Answers;
        let deadline = (!will_answer).then(|| ws.now.after(READ_WAIT_MS));
        self.read = Read::Awaited { deadline };
    }

    /// Asks the front end for the desktop clipboard, unless that could prompt the user twice.
    pub(crate) fn request(&self, ws: &mut Workspace) {
        if !self.is_awaited() {
            let may_ask_terminal = may_ask_terminal(ws);
            ws.effects.push(Effect::AskClipboard { may_ask_terminal });
        }
    }

    pub(crate) const fn is_awaited(&self) -> bool {
        matches!(self.read, Read::Awaited { .. })
    }

    /// Gives up on a terminal that has not answered in time.
    pub(crate) fn expire(&mut self, now: Millis) {
        if self.deadline(now).is_some_and(|end| end <= now) {
            self.terminal = TerminalSupport::Silent;
            self.fail(NO_ANSWER);
        }
    }

    /// Stops waiting for the desktop, and leaves the waiting pastes nothing to insert.
    pub(crate) fn cancel(&mut self) {
        if self.is_awaited() {
            self.terminal = TerminalSupport::Unknown;
            self.adopt(String::new());
        }
    }

    /// Fails once after a paste that got no text.
    pub(crate) fn take_result(&mut self, ws: &Workspace) -> Result {
        // A cut that is queued before the paste would still give it a text.
        if let Read::Failed(message) = self.read
            && ws.pending.is_shown()
        {
            self.read = Read::Idle;
            if self.text().is_empty() {
                return fail(message);
            }
        }
        Ok(())
    }

    /// Handles the contents of the desktop clipboard.
    pub(crate) fn receive(&mut self, text: String) {
        if !text.is_empty() {
            if !self.has_program {
                self.terminal = TerminalSupport::Answers;
            }
            self.adopt(text);
        } else if self.is_awaited() {
            self.fail(NO_TEXT);
        }
    }

    fn fail(&mut self, message: &'static str) {
        self.adopt(String::new());
        self.read = Read::Failed(message);
    }

    /// Ends a read, and replaces the snarf buffer if the desktop clipboard has changed.
    fn adopt(&mut self, text: String) {
        self.read = Read::Idle;
        if text != self.desktop {
            self.desktop.clone_from(&text);
            self.clip = text.into();
        }
    }

    /// Handles a program's request to set the clipboard.
    pub(crate) fn offer(&mut self, ws: &mut Workspace, term: TermId, text: String) {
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

    pub(crate) fn accept_offer(&mut self, ws: &mut Workspace) -> Result {
        match self.offered.take() {
            Some(text) => self.copy(text, &mut ws.effects),
            None => return miss("no program has asked to set the clipboard"),
        }
        Ok(())
    }
}

impl Part for Clipboard {
    fn deadline(&self, _now: Millis) -> Option<Millis> {
        match self.read {
            Read::Awaited { deadline } => deadline,
            Read::Idle | Read::Failed(_) => None,
        }
    }
}

/// Many terminals prompt on every query, so that is opt-in.
fn may_ask_terminal(ws: &Workspace) -> bool {
    ws.session.setting("clipboard.ask") == Some("yes")
}

/// Makes a view's selection the desktop's primary selection.
pub(crate) fn set_primary(ws: &mut Workspace, view: ViewId) {
    // Clipboard managers store selections, so private or secret text needs an explicit Snarf.
    if (1..=LEN_MAX as u64).contains(&ws.dot(view).len()) && !ws.state().is_confidential_view(view)
    {
        ws.effects.push(Effect::Select(ws.selection_text(view)));
    }
}
