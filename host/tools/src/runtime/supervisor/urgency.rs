//! How soon the user will miss a tool that has not been compiled.

use apex_replica::model::tool::ToolRole;

use crate::packages::manifest::Manifest;

/// The most urgent comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Urgency {
    /// A command is waiting for it.
    Awaited,
    /// It draws a part of the first screen.
    OnScreen,
    /// It opens files, which is the first step in a session without any.
    OpensFiles,
    /// It starts without being asked.
    Resident,
    /// It will sleep until something wakes it.
    Asleep,
}

impl Urgency {
    /// Judges a tool for which no command is waiting. One that serves only some languages is not
    /// queued until a session has shown one of them.
    pub(super) fn of(manifest: &Manifest) -> Self {
        let has_role = |role| manifest.roles.contains_key(&role);
        if has_role(ToolRole::Highlight) || has_role(ToolRole::Tree) {
            Self::OnScreen
        } else if has_role(ToolRole::Files) {
            Self::OpensFiles
        } else if manifest.start.is_none() {
            Self::Resident
        } else {
            Self::Asleep
        }
    }
}
