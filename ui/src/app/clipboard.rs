//! What is snarfed, and what other programs of the desktop copy: both are what Paste takes.
//!
//! The clipboard is asked for when the user comes back from another program, so that Paste never
//! waits for it.

use apex_core::ids::ViewId;

use super::{App, Effect};

/// The setting that lets apex ask a terminal for the clipboard: many ask their user each time.
const ASK_TERMINAL: &str = "clipboard.ask";
/// Longest text that is offered to the desktop, in bytes.
const LEN_MAX: usize = 100_000;

/// The clipboard, as far as it is known.
#[derive(Clone, Debug, Default)]
pub(super) struct Clipboard {
    /// What Cut and Snarf took last, or another program copied since.
    pub(super) snarf: String,
    /// What the desktop had last: only something else is news.
    known: String,
}

impl App {
    /// Snarfs a text, and lets the desktop have it.
    pub(super) fn snarf(&mut self, text: String) {
        if text.len() <= LEN_MAX {
            self.clipboard.known.clone_from(&text);
            self.effects.push(Effect::Copy(text.clone()));
        }
        self.clipboard.snarf = text;
    }

    /// Lets the desktop have what the mouse selected.
    pub(super) fn offer_selection(&mut self, view: ViewId) {
        let dot = self.dot(view);
        // Never more bytes than that, so that no long text is copied for nothing.
        let is_short = dot.q1 - dot.q0 <= LEN_MAX as u64;
        // Clipboard managers store selections, so private text needs an explicit Snarf.
        if !dot.is_empty() && is_short && !self.node().state().is_private_view(view) {
            let text = self
                .text(view)
                .map(|(_, buffer, _)| buffer.text().slice(dot));
            self.effects.extend(text.map(Effect::Select));
        }
    }

    /// Asks what is on the clipboard of the desktop.
    pub(super) fn ask_clipboard(&mut self) {
        let settings = &self.node().state().meta().settings;
        let may_ask_terminal = settings.get(ASK_TERMINAL).is_some_and(|yes| yes == "yes");
        self.effects.push(Effect::AskClipboard { may_ask_terminal });
    }

    /// Takes what is on the clipboard, if that is new.
    pub(super) fn take_clipboard(&mut self, text: String) {
        if !text.is_empty() && text != self.clipboard.known {
            self.clipboard.known.clone_from(&text);
            self.clipboard.snarf = text;
        }
    }
}
