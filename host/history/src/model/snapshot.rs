//! A project at one moment.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::hash::Hash;
use super::ids::{OperationId, SnapshotId, VersionId, zero_as_none};
use super::repository::GitState;
use super::tree::{Entry, Tree};

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Snapshot {
    /// None until it is saved, and for a mark of format 2.
    #[serde(skip)]
    pub(crate) id: Option<SnapshotId>,
    pub(crate) disk: Tree,
    /// The versions of the modified buffers, by relative name.
    pub(crate) unsaved: BTreeMap<String, VersionId>,
    pub(crate) extent: Extent,
    /// When the listing of the whole tree started.
    pub(crate) started_ms: u64,
    /// The newest version of any file when the snapshot started.
    #[serde(with = "zero_as_none")]
    pub(crate) last_version: Option<VersionId>,
    /// Identifies the settings that decided which files are stored.
    pub(crate) policy: Hash,
    /// None if the project had no repository that could be read, and before format 4.
    #[serde(skip)]
    pub(crate) repository: Option<GitState>,
    /// The newest operation when it was saved.
    #[serde(skip)]
    pub(crate) last_operation: Option<OperationId>,
}

/// A snapshot that has yet to be saved, and the one with which it shares unchanged directories.
#[derive(Debug)]
pub(crate) struct Captured {
    pub(crate) previous: Snapshot,
    pub(crate) new: Snapshot,
}

/// How much of the project was read. Stored by index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Extent {
    /// Some paths. Nothing is known of the others.
    #[default]
    Paths,
    /// Some paths. The others are as in the last whole snapshot.
    Patched,
    Whole,
}

impl Snapshot {
    pub(crate) fn entry(&self, name: &str) -> Option<&Entry> {
        self.disk.get(name)
    }

    /// Returns the id above which a file's versions are later than the snapshot.
    pub(crate) fn boundary(&self, name: &str) -> Option<VersionId> {
        let own = self.entry(name).and_then(Entry::version);
        let own = own.max(self.unsaved.get(name).copied());
        self.last_version.max(own)
    }
}
