//! The plan of a take-back, as the user and scripts see it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::text::name;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Preview {
    /// Such as `Take back "rm"`.
    pub title: String,
    /// The first steps, in the order of their actions.
    pub steps: Vec<PlannedStep>,
    /// The number of steps of each action that has any, including those that are not listed.
    pub counts: Vec<(Action, u64)>,
    /// Why the changes may be someone else's.
    pub doubt: Option<String>,
    /// Identifies all the steps.
    pub digest: u64,
}

/// The field names are also its JSON form.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlannedStep {
    pub action: Action,
    /// The file's present name, or `.git` for git's state.
    pub path: String,
    pub detail: String,
}

/// The ones that deserve the most attention come first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Action {
    /// Changes git's state.
    Git,
    Delete,
    /// A later change is in the way.
    Conflict,
    /// The file cannot be brought back.
    Lost,
    Move,
    Restore,
    /// Makes an edit that an interrupted operation has left undone.
    Edit,
    /// Leaves the file in place on purpose.
    Keep,
}

impl Action {
    #[must_use]
    pub const fn is_change(self) -> bool {
        !matches!(self, Self::Conflict | Self::Lost | Self::Keep)
    }

    #[must_use]
    pub const fn label(self) -> &'static str {
        match self {
            Self::Git => "git",
            Self::Delete => "delete",
            Self::Conflict => "in the way",
            Self::Lost => "cannot restore",
            Self::Move => "move",
            Self::Restore => "restore",
            Self::Edit => "edit",
            Self::Keep => "keep",
        }
    }
}

impl PlannedStep {
    #[must_use]
    pub fn new(action: Action, path: impl Into<String>, detail: impl Into<String>) -> Self {
        Self {
            action,
            path: path.into(),
            detail: detail.into(),
        }
    }

    /// Returns a line such as "keep a.log: it is ignored".
    #[must_use]
    pub fn line(&self) -> String {
        let (label, path) = (self.action.label(), name::one_line(&self.path));
        match (self.action, self.detail.as_str()) {
            (Action::Git, detail) => format!("{label}: {detail}"),
            (_, "") => format!("{label} {path}"),
            (_, detail) => format!("{label} {path}: {detail}"),
        }
    }
}

impl Preview {
    #[must_use]
    pub fn has_changes(&self) -> bool {
        self.counts.iter().any(|(action, _)| action.is_change())
    }

    #[must_use]
    pub fn has(&self, wanted: Action) -> bool {
        self.counts.iter().any(|(action, _)| *action == wanted)
    }

    /// Returns a line for each of the first steps, and one that counts the others.
    #[must_use]
    pub fn lines(&self, count_max: usize) -> Vec<String> {
        let mut lines = Vec::from_iter(self.steps.iter().take(count_max).map(PlannedStep::line));

        let total: u64 = self.counts.iter().map(|(_, count)| count).sum();
        let rest = total.saturating_sub(lines.len() as u64);
        if rest > 0 {
            let counts = self.counts.iter();
            let counts = counts.map(|(action, count)| format!("{} {count}", action.label()));
            let counts = Vec::from_iter(counts).join(", ");
            lines.push(format!("and {rest} more (in all: {counts})"));
        }
        lines
    }
}
