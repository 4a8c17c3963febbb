//! Lets the daemon list a session that it has not restored yet. Every function here blocks.
//!
//! A project's session leaves this file beside its journal when it stops with nothing running and
//! nothing to recover, and deletes it before it runs again. Without a readable one the session is
//! restored at once, so the format can change freely.

use std::fs;
use std::path::Path;

use apex_replica::ids::SessionId;
use serde::{Deserialize, Serialize};

const NAME: &str = "summary.json";
const LEN_MAX: u64 = 1 << 20;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Summary {
    pub(crate) id: SessionId,
    pub(crate) label: String,
    pub(crate) window_count: u64,
    /// The names of its unsaved buffers.
    pub(crate) modified: Vec<String>,
    /// The folders that the user has added to its project.
    pub(crate) folders: Vec<String>,
    pub(crate) journal_len: u64,
}

impl Summary {
    /// Reads the summary in a journal's directory.
    pub(crate) fn read(dir: &Path) -> Option<Self> {
        let json = apex_sys::private::read(&dir.join(NAME), LEN_MAX).ok()?;
        let summary: Self = serde_json::from_slice(&json).ok()?;
        dir.ends_with(summary.id.to_string()).then_some(summary)
    }

    pub(crate) fn write(&self, dir: &Path) {
        let json = serde_json::to_vec(self).expect("names and numbers are valid JSON");
        if let Err(error) = apex_sys::private::replace(&dir.join(NAME), &[&json]) {
            tracing::warn!("cannot write the summary in {}: {error}", dir.display());
        }
    }

    pub(crate) fn remove(dir: &Path) {
        // Most sessions have none.
        drop(fs::remove_file(dir.join(NAME)));
    }
}
