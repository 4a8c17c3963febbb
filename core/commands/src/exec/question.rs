//! The question with which a command ends when only the user can decide how to go on.

use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::ViewId;

use super::invocation::Invocation;

/// A question of apex's own. The UI adds a way to cancel, and lets no key that types answer it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Question {
    pub title: String,
    pub detail: String,
    /// Whether the user consents to exactly these words, so that a UI must not shorten their paths.
    pub is_literal: bool,
    pub steps: Vec<Step>,
}

/// An answer, and what it starts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    pub label: String,
    pub invocation: Invocation,
}

impl Question {
    #[must_use]
    pub const fn new(title: String, detail: String, steps: Vec<Step>) -> Self {
        Self {
            title,
            detail,
            is_literal: false,
            steps,
        }
    }

    /// Returns a question whose only step is to agree.
    pub(super) fn yes_or_no(title: &str, detail: String, yes: Step) -> Self {
        Self {
            is_literal: true,
            ..Self::new(title.into(), detail, Vec::from([yes]))
        }
    }
}

impl Step {
    #[must_use]
    pub fn new(label: &str, invocation: Invocation) -> Self {
        let label = label.into();
        Self { label, invocation }
    }

    /// Returns the step that runs a command line in a view.
    #[must_use]
    pub fn command(label: &str, view: ViewId, line: impl Into<String>) -> Self {
        let text = line.into();
        Self::new(label, Invocation::Command { view, text })
    }

    /// The same for a built-in command whose name a tool could take.
    pub(crate) fn built_in(label: &str, view: ViewId, text: String) -> Self {
        let (place, tool) = (None, String::new());
        Self::new(
            label,
            Invocation::Tool {
                view,
                place,
                tool,
                text,
            },
        )
    }
}
