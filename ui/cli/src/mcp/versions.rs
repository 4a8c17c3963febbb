//! The texts that an agent has seen.
//!
//! A version is a hash of the text, so it keeps its meaning for a file that is not open, and after
//! a buffer is reopened or either program restarts.

use std::collections::VecDeque;
use std::hash::{DefaultHasher, Hasher as _};

use apex_replica::ids::{BufferId, Version};
use apex_replica::text::edit::Splice;
use apex_replica::text::{Span, Text};

const SNAPSHOT_COUNT_MAX: usize = 256;

#[derive(Clone)]
pub(super) struct Snapshot {
    pub(super) path: String,
    pub(super) version: String,
    pub(super) text: Text,
    /// The buffer that it was taken from, if the file was open.
    pub(super) base: Option<(BufferId, Version)>,
    /// The spans that the agent has already replaced in it.
    edited: Vec<Span>,
}

impl Snapshot {
    pub(super) fn new(path: String, text: Text, base: Option<(BufferId, Version)>) -> Self {
        let mut hasher = DefaultHasher::new();
        text.chunks()
            .for_each(|chunk| hasher.write(chunk.as_bytes()));
        Self {
            path,
            version: format!("v{:016x}", hasher.finish()),
            text,
            base,
            edited: Vec::new(),
        }
    }

    /// Detects a retried edit. Two insertions at one place would not conflict otherwise.
    pub(super) fn is_repeat(&self, splices: &[Splice]) -> bool {
        splices
            .iter()
            .any(|splice| self.edited.contains(&splice.at))
    }
}

#[derive(Default)]
pub(super) struct Versions(VecDeque<Snapshot>);

impl Versions {
    /// Remembers a snapshot and returns its version.
    pub(super) fn keep(&mut self, snapshot: Snapshot) -> String {
        let version = snapshot.version.clone();
        self.0
            .retain(|old| old.path != snapshot.path || old.version != version);
        self.0.push_front(snapshot);
        self.0.truncate(SNAPSHOT_COUNT_MAX);
        version
    }

    pub(super) fn keep_edited(&mut self, mut snapshot: Snapshot, splices: &[Splice]) {
        snapshot
            .edited
            .extend(splices.iter().map(|splice| splice.at));
        self.keep(snapshot);
    }

    /// Returns a version of the file whose newest text is `current`.
    pub(super) fn find(&self, current: &Snapshot, version: &str) -> Option<Snapshot> {
        let mut all = std::iter::once(current).chain(&self.0);
        all.find(|it| it.path == current.path && it.version == version)
            .cloned()
    }
}
