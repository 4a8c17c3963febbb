//! What requests say about environments, projects and builds. None of it is journaled.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use serde::{Deserialize, Serialize};

/// The name of the window in a project root that shows the latest build.
pub const BUILD_WINDOW: &str = "+Build";

/// Among the variables of a command, this one has the user's `$SHELL` run it.
pub const USER_SHELL: &str = "APEX_USER_SHELL";

/// The project that a directory is in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Project {
    /// Its directory, spelled with the same symbolic links if possible.
    pub root: String,
    /// The same with its links resolved.
    pub real_root: String,
    /// The label that its own session has.
    pub session: String,
}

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

/// What a program's output tells about the files that one of its lines names.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    /// Where the program may have run, in groups of equally likely directories, the likeliest
    /// first. Each is absolute, starts with `~/`, or is relative to the window's directory.
    pub directories: Vec<Vec<String>>,
    /// Where else the file may be.
    pub reach: Reach,
    /// How the program writes paths.
    pub convention: Convention,
}

impl Origin {
    /// Returns the origin with these parts.
    #[must_use]
    pub const fn new(directories: Vec<Vec<String>>, reach: Reach, convention: Convention) -> Self {
        Self {
            directories,
            reach,
            convention,
        }
    }
}

/// Where a file may be if it is not in a directory of its [`Origin`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reach {
    /// Nowhere.
    Directories,
    /// Below the first group, or anywhere in the project if that group is empty.
    Below,
    /// In the window's directory, in its parents, or anywhere in the project.
    #[default]
    Project,
}

/// What a program's paths are relative to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Convention {
    /// Its working directory.
    #[default]
    Plain,
    /// The root of the Cargo workspace. These are the directories of the packages compiled so far.
    Cargo(Vec<String>),
    /// The directory of the Go package with this import path.
    GoTest(String),
    /// The directory of this package of a JVM language.
    Java(String),
}
