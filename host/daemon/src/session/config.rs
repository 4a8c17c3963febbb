//! The inputs with which a session starts.

use std::path::{Path, PathBuf};

use apex_replica::journal::Kept;

use crate::channels::daemon::DaemonHandle;
use crate::channels::tool_host::ToolHandle;
use crate::clock::Clock;

/// Where a session's state comes from.
#[derive(Debug)]
pub(crate) enum Origin {
    New,
    /// A journal, which continues with the file of this number.
    Restored(u64, Box<Kept>),
    /// An export, which gets this label.
    Imported(String),
}

#[derive(Debug)]
pub(crate) struct Config {
    /// The user's home directory.
    pub(crate) home: String,
    /// The directory that a new session's first window lists.
    pub(crate) directory: String,
    /// Whether it is a project's session.
    pub(crate) is_assigned: bool,
    /// Whether its tools start only with its first client.
    pub(crate) defers_tools: bool,
    pub(crate) settings_path: PathBuf,
    pub(crate) plumbing_path: PathBuf,
    /// Where unsaved text goes if the session stops without a journal: the first that has room.
    pub(crate) rescue_dirs: [PathBuf; 2],
    pub(crate) filters_dir: PathBuf,
    /// Where diagnostic dumps go when a leader's state differs from the daemon's.
    pub(crate) diverged_dir: PathBuf,
    pub(crate) journals_dir: PathBuf,
    /// Warnings to show from the start.
    pub(crate) notices: Vec<String>,
    pub(crate) clock: Clock,
    pub(crate) daemon: DaemonHandle,
    pub(crate) tools: ToolHandle,
}

impl Config {
    pub(super) fn runtime_dir(&self) -> &Path {
        self.filters_dir.parent().unwrap_or(&self.filters_dir)
    }
}
