//! The values that several kinds of request carry.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ids::{BufferId, SessionId, Version};
use crate::model::card::{GrantAnswer, Terms};
use crate::text::Span;

/// Which session a connection means.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SessionName {
    /// By label.
    Label(String),
    /// By identity.
    Id(SessionId),
}

/// An action on a tool.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToolOrder {
    /// Grants what the manifest of a tool, by name, asks for, bound to its hash.
    Grant(String),
    /// Grants whatever component stands at a path, shown as such.
    GrantDev(String),
    /// Takes the grants of a tool back.
    Revoke(String),
    /// Starts a tool again, also one that gave up.
    Reload(String),
    /// Copies a component with its manifest, by its absolute path, to the user's tools.
    Install(String),
    /// Removes a tool that was installed, by its name.
    Remove(String),
    /// Lists what the manifest of a tool, by name, asks for, and why.
    Wants(String),
    /// Grants what a tool, by name, cannot work without; the rest stays asked.
    GrantNeeded(String),
    /// Denies a tool, by name, what it asks for and does not have.
    Deny(String),
    /// Lists what tools ask for, and what was said to it.
    Grants,
    /// Answers a request that the user has seen. It fails with `ChangedOnDisk` if the tool now has
    /// other terms.
    Answer {
        tool: String,
        terms: Terms,
        answer: GrantAnswer,
    },
    /// Grants the tools that format or tidy a file when it is saved, or takes that back.
    FormatOnSave(bool),
}

/// A command to run outside the editor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Run {
    /// Its working directory.
    pub directory: String,
    /// The command line, for the shell.
    pub command: String,
    /// Its standard input.
    pub input: String,
    /// Further environment.
    pub environment: Vec<(String, String)>,
}

/// A command to run for an edit, on a part of a text that the daemon holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pipe {
    /// Its working directory.
    pub directory: String,
    /// The command line, for the shell.
    pub command: String,
    /// Further environment.
    pub environment: Vec<(String, String)>,
    /// Its standard input; none is an empty one.
    pub input: Option<PipeInput>,
    /// Where what it prints goes. Its errors go to `DIR/+Errors`.
    pub output: PipeOutput,
}

/// A part of a text, as the input of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PipeInput {
    /// Of which buffer.
    pub buffer: BufferId,
    /// The version that the positions are of. The daemon may have a newer one in which this part
    /// is untouched; else it refuses with [`super::ErrorCode::Retry`].
    pub version: Version,
    /// Which part.
    pub at: Span,
}

/// The destination of a command's output.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PipeOutput {
    /// The replies `Started`, `Text` and `Exited`. A command that prints more than
    /// [`crate::limits::YIELD_LEN_MAX`] is killed.
    Answer,
    /// To `DIR/+Errors`, between its errors; the answer is [`super::Answer::Started`].
    Errors,
}
