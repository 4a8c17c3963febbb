//! Requests about environments, projects and builds. None of them is journaled.
//!
//! These types are encoded by position: add variants at the end, and never change fields.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use serde::{Deserialize, Serialize};

use crate::message::Run;

/// The name of the window in a project root that shows the latest build.
pub const BUILD_WINDOW: &str = "+Build";

/// The environment of a client process on the daemon's machine.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Login {
    /// Names and values, with invalid UTF-8 escaped as in file names.
    pub variables: Vec<(String, String)>,
    /// The file mode creation mask, if it is known.
    pub umask: Option<u32>,
}

/// Omits the variables, which may hold secrets.
impl fmt::Debug for Login {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Login").finish_non_exhaustive()
    }
}

/// The possible readings of one file name in a program's output.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mention {
    /// The names, the likeliest first.
    pub names: Vec<String>,
    /// Whether a line number follows. Then only a file matches, anywhere in the project.
    pub has_line: bool,
}

/// A request to the daemon.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ShellRequest {
    /// Before `Hello`: the connection's environment. There is no reply.
    Login(Login),
    /// Before `Hello`: the client is a UI that the user started in this directory, so programs
    /// should get its environment. There is no reply.
    Interactive(String),
    /// Replies with the project root of a directory, then the name of that project's session.
    /// Needs no session.
    Project(String),
    /// Finds the first mention that names something. Replies with its index and then the
    /// matching paths, or with no lines.
    Locate {
        /// The directory of the window that contains the mentions.
        directory: String,
        /// The mentions.
        mentions: Vec<Mention>,
    },
    /// Starts a build in a project root, and replies like `Run`. An empty command repeats the last.
    Build(Run),
    /// Evaluates shell assignments, and keeps the results for the session's later programs.
    SetVariables {
        /// The assignments, or an `unset` command.
        run: Run,
        /// The variables that they change.
        names: Vec<String>,
    },
    /// Undoes every [`Self::SetVariables`].
    ResetVariables,
}
