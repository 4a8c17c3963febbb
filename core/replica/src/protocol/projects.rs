//! Each project has a session of its own. These messages find it, and describe the others.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::typed::Payload;

/// The label of the session that the first project takes, and that is used outside any project.
pub const MAIN_SESSION: &str = "main";

/// Asks which session is meant, if the user has named none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionQuery {
    /// The absolute path of the file or folder that the user has named.
    pub path: Option<String>,
    /// The working directory.
    pub directory: String,
    pub usage: SessionUsage,
}

/// The way in which a client is about to use a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SessionUsage {
    /// It works with what is there, so a project without a session does not get one.
    Existing,
    /// It opens a window.
    Open,
    /// It opens a file for a UI to show, and is no UI itself.
    Show,
    /// It opens the directory as a project, even if that is inside another one.
    OpenFolder,
}

/// The answer to a [`SessionQuery`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChosenSession {
    pub label: String,
    /// The root of its project, unless the working directory has decided.
    pub root: Option<String>,
    /// The directory to work in: the client's own, unless that is in another project.
    pub directory: String,
    /// The sessions of the other projects and `main`, which a script's numbers and lists cover too.
    pub others: Vec<String>,
}

impl Payload for ChosenSession {}

/// The unsaved buffers of another session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnsavedElsewhere {
    pub label: String,
    /// The root of its project, if it was chosen for one.
    pub project: Option<String>,
    /// Whether a UI is attached, whose user can see these buffers.
    pub has_ui: bool,
    pub names: Vec<String>,
}
