//! Project trust as clients see it: the daemon's open questions and the user's answers.

use alloc::format;
use alloc::string::String;

use serde::{Deserialize, Serialize};

/// Prefix of the session settings that hold open questions.
pub const QUESTION_PREFIX: &str = "trust.question.";

/// A change to the trust of a project. Encoded by index: add variants at the end only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Action {
    /// Lets tools run the project's code.
    Trust,
    /// Refuses, and stops further questions.
    Deny,
    /// Forgets the decision, so that the daemon asks again.
    Revoke,
}

/// An open question: may tools run this project's code?
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Question<'a> {
    /// The project root.
    pub root: &'a str,
    /// One line that names the tool and the program.
    pub reason: &'a str,
}

impl<'a> Question<'a> {
    /// Returns the question stored in a session setting, if it holds one.
    #[must_use]
    pub fn from_setting(key: &str, value: &'a str) -> Option<Self> {
        key.strip_prefix(QUESTION_PREFIX)?;
        let (reason, root) = value.split_once('\t')?;
        Some(Self { root, reason })
    }

    /// Returns the key under which a tool's question about a root is stored.
    #[must_use]
    pub fn key(tool: &str, root: &str) -> String {
        let hash = blake3::hash(root.as_bytes()).to_hex();
        format!("{QUESTION_PREFIX}{}.{tool}", &hash[..16])
    }

    /// Returns the setting's value.
    #[must_use]
    pub fn value(&self) -> String {
        format!("{}\t{}", self.reason.replace('\t', " "), self.root)
    }
}
