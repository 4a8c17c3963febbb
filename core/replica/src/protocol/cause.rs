//! Tells UIs which command has caused something. See `docs/internals/causes.md`.

use alloc::string::String;

use serde::{Deserialize, Serialize};

use crate::ids::{AttachmentId, NoticeId, RequestId};
use crate::model::entry::Origin;
use crate::model::proposal::Change;

/// The identity of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cause {
    /// The UI that ran it.
    pub ui: AttachmentId,
    /// That UI's request which carried it, or 0 if it was typed into a terminal.
    pub request: RequestId,
    /// Whether a tool is answering the command. Otherwise something that the command has started
    /// is acting, perhaps much later.
    pub is_answer: bool,
}

impl Cause {
    /// Returns the cause of what a request starts.
    #[must_use]
    pub const fn new(ui: AttachmentId, request: RequestId) -> Self {
        Self {
            ui,
            request,
            is_answer: false,
        }
    }
}

/// Something that a command has caused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Subject {
    /// The next proposal, or command of a script, that this UI receives.
    Next,
    /// A notice.
    Notice(NoticeId),
    /// The text that a proposal appends to the named window.
    Append(String, Origin),
    /// The new text of the named window.
    Rewrite(String),
    /// A change that moves the focus, on which another leader had to decide.
    Missed(Change),
}

/// A message to a UI that precedes its subject.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attribution(pub Cause, pub Subject);

/// Returns whether a change may move the focus or the focused cursor.
pub fn needs_right(change: &Change) -> bool {
    moves_focus(change) || matches!(change, Change::Select { .. })
}

/// Returns whether a change asks for the keyboard.
pub(crate) fn moves_focus(change: &Change) -> bool {
    matches!(
        change,
        Change::Open { .. } | Change::Show { .. } | Change::Look { .. }
    ) || change.takes_focus()
}
