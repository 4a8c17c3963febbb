//! The author of a version or an operation, which decides whose edits survive an undo.

use std::collections::BTreeSet;
use std::fmt;

use apex_replica::model::entry::AttachmentKind;
use apex_replica::model::role::Role;
use serde::{Deserialize, Serialize};

/// It is stored as it is displayed. Any text parses to an author that displays as that text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
pub enum Author {
    /// The user, in a UI.
    User,
    /// An `apex` subcommand, which the user or any program may have run.
    Script(String),
    Agent(String),
    Tool(String),
    /// A command that the daemon has run, such as a pipe or `Merge`.
    Command,
    /// A program that the user has run in a terminal or as a command.
    Shell,
    /// The contents were found in the file.
    Disk,
    /// The text was there before the history followed its buffer.
    Unknown,
    /// A list of authors, or a kind that this release does not know.
    Other(String),
}

impl Author {
    #[must_use]
    pub fn of_attachment(kind: AttachmentKind, name: &str) -> Self {
        let name = name.replace(char::is_control, " ");
        match Role::of(kind, &name) {
            Role::Editor => Self::User,
            Role::Command => Self::Script(name),
            // An agent's attachment is named "agent NAME".
            Role::Agent => Self::from(name),
            Role::Tool => Self::Tool(name),
        }
    }

    /// Lists several authors, for display only: the stored text cannot be split reliably.
    pub(crate) fn list(authors: &[Self]) -> Self {
        let names = BTreeSet::from_iter(authors.iter().map(Self::to_string));
        Self::Other(Vec::from_iter(names).join(", "))
    }

    pub(crate) const fn is_agent(&self) -> bool {
        matches!(self, Self::Agent(_))
    }
}

impl From<String> for Author {
    fn from(text: String) -> Self {
        if let Some(name) = text.strip_prefix("agent ") {
            return Self::Agent(name.into());
        }
        if let Some(name) = text.strip_prefix("tool ") {
            return Self::Tool(name.into());
        }
        if let Some(rest) = text.strip_prefix("user (")
            && let Some(name) = rest.strip_suffix(')')
        {
            return Self::Script(name.into());
        }

        match text.as_str() {
            "user" => Self::User,
            "command" => Self::Command,
            "shell" => Self::Shell,
            "disk" => Self::Disk,
            "unknown" => Self::Unknown,
            _ => Self::Other(text),
        }
    }
}

impl From<Author> for String {
    fn from(author: Author) -> Self {
        author.to_string()
    }
}

impl fmt::Display for Author {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::User => f.write_str("user"),
            Self::Script(name) => write!(f, "user ({name})"),
            Self::Agent(name) => write!(f, "agent {name}"),
            Self::Tool(name) => write!(f, "tool {name}"),
            Self::Command => f.write_str("command"),
            Self::Shell => f.write_str("shell"),
            Self::Disk => f.write_str("disk"),
            Self::Unknown => f.write_str("unknown"),
            Self::Other(text) => f.write_str(text),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_author_keeps_its_stored_text() {
        for (text, author) in [
            ("user", Author::User),
            ("user (apex edit)", Author::Script("apex edit".into())),
            ("agent tool x", Author::Agent("tool x".into())),
            ("tool user", Author::Tool("user".into())),
            ("command", Author::Command),
            ("shell", Author::Shell),
            ("disk", Author::Disk),
            ("unknown", Author::Unknown),
            ("disk, user", Author::list(&[Author::User, Author::Disk])),
            ("user (", Author::Other("user (".into())),
        ] {
            assert_eq!(Author::from(text.to_owned()), author);
            assert_eq!(author.to_string(), text);
        }
    }
}
