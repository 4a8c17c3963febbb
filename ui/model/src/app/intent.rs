//! Requests that one part returns and the dispatcher passes to another.

use apex_core::exec::Invocation;
use apex_core::ids::ViewId;

use crate::input::{Erase, Motion};

/// An operation at a view's selection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Edit {
    /// Typed text, which continues the current undo step.
    Type(String),
    /// A line break, with automatic indentation.
    Newline,
    /// Indents at the cursor, or indents the selected lines.
    Tab,
    Lines(LineEdit),
    /// Text that is an undo step of its own.
    Insert(String),
    Erase(Erase),
    Cut,
    Copy,
    /// Inserts the clipboard. The new text is selected, or else the cursor follows it.
    Paste {
        selects: bool,
    },
    Move(Motion),
    Extend(Motion),
    SelectAll,
    SelectNext,
    MatchingBracket,
    /// Deselects. With the acme preset, selects the text just typed or cuts the selection.
    Escape,
}

/// An operation on the lines that the selection touches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LineEdit {
    Indent,
    Outdent,
    Comment,
    MoveUp,
    MoveDown,
    Duplicate,
}

impl Edit {
    /// The paste of mouse chords, of the `Paste` command and of the acme preset.
    pub(super) const ACME_PASTE: Self = Self::Paste { selects: true };

    /// Returns the text that would be lost if the edit were dropped.
    pub(super) fn text(&self) -> Option<&str> {
        match self {
            Self::Type(text) | Self::Insert(text) => Some(text),
            Self::Tab => Some("\t"),
            Self::Newline => Some("\n"),
            _ => None,
        }
    }

    pub(super) const fn changes_text(&self) -> bool {
        !matches!(
            self,
            Self::Copy
                | Self::Move(_)
                | Self::Extend(_)
                | Self::SelectAll
                | Self::Escape
                | Self::SelectNext
                | Self::MatchingBracket
        )
    }

    pub(super) const fn uses_clipboard(&self) -> bool {
        matches!(self, Self::Cut | Self::Copy | Self::Paste { .. })
    }
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Intent {
    Edit(ViewId, Edit),
    Run(Invocation),
    /// Runs a line from the prompt and adds it to the history.
    Submit(String),
    /// Completes the last word of the prompt, given the text before its cursor.
    Complete(String),
    /// Offers completions of `typed` to the overlays.
    Suggest {
        typed: String,
        candidates: Vec<String>,
    },
}

impl Intent {
    pub(super) fn command(view: ViewId, text: impl Into<String>) -> Self {
        Self::Run(Invocation::Command {
            view,
            text: text.into(),
        })
    }
}
