//! A host or a folder that a running tool asks for, beyond those in its manifest.

use alloc::format;
use alloc::string::String;
use core::fmt;

use serde::{Deserialize, Serialize};

use crate::text::name::quote;

/// Encoded by index: add variants at the end only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum AccessKind {
    Connect,
    Read,
    /// Includes reading.
    Change,
    /// One secret file, where the tool's permissions cover it. Only the user can bring that up.
    Secret,
}

impl AccessKind {
    /// Returns its word in records, in files and, after `--`, in commands.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Connect => "connect",
            Self::Read => "read",
            Self::Change => "change",
            Self::Secret => "secret",
        }
    }

    #[must_use]
    pub fn named(word: &str) -> Option<Self> {
        let mut all = [Self::Connect, Self::Read, Self::Change, Self::Secret].into_iter();
        all.find(|kind| kind.name() == word)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Access {
    pub kind: AccessKind,
    /// `HOST:PORT`, or the absolute path of a folder or a secret file.
    pub target: String,
}

impl Access {
    /// Reads the form in which it is displayed, such as `read /srv/notes`.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let (word, target) = text.split_once(' ')?;
        Some(Self {
            kind: AccessKind::named(word)?,
            target: target.into(),
        })
    }

    /// Returns the words that complete "it wants to".
    #[must_use]
    pub fn phrase(&self) -> String {
        let verb = match self.kind {
            AccessKind::Connect => "connect to",
            AccessKind::Read => "read everything under",
            AccessKind::Change => "read, change and delete everything under",
            AccessKind::Secret => "use the secret file",
        };
        format!("{verb} {}", self.target)
    }

    /// Returns the arguments with which `Trust` and `apex trust` decide about it.
    #[must_use]
    pub fn arguments(&self, tool: &str) -> String {
        format!(
            "--{} {} {}",
            self.kind.name(),
            quote(tool),
            quote(&self.target)
        )
    }
}

impl fmt::Display for Access {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind.name(), self.target)
    }
}
