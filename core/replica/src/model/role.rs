//! The role of an attachment. Protocol 2 has only two kinds, so the name tells the others apart.

use alloc::format;
use alloc::string::String;

use crate::model::entry::AttachmentKind;

pub(crate) const COMMAND_PREFIX: &str = "apex ";
pub(crate) const AGENT_PREFIX: &str = "agent ";

/// On whose behalf an attachment acts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// The user's UI, or the daemon.
    Editor,
    /// An `apex` subcommand, which the user or their script runs.
    Command,
    /// A client of `apex mcp`.
    Agent,
    /// Any other tool.
    Tool,
}

impl Role {
    /// Returns the role of an attachment with this kind and name.
    #[must_use]
    pub fn of(kind: AttachmentKind, name: &str) -> Self {
        if kind != AttachmentKind::Tool {
            Self::Editor
        } else if name.starts_with(COMMAND_PREFIX) {
            Self::Command
        } else if name.starts_with(AGENT_PREFIX) {
            Self::Agent
        } else {
            Self::Tool
        }
    }

    /// Returns the name under which a client in this role attaches.
    #[must_use]
    pub fn attachment_name(self, name: &str) -> String {
        match self {
            Self::Command => format!("{COMMAND_PREFIX}{name}"),
            Self::Agent => format!("{AGENT_PREFIX}{name}"),
            Self::Editor | Self::Tool => name.into(),
        }
    }
}
