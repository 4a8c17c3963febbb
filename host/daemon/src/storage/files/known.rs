//! The files that a session has last read or written.
//!
//! The log records this only later, through the buffer's leader, which may be remote. Until then,
//! apex's own write must not be mistaken for another program's.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};

use apex_replica::ids::BufferId;

use super::Known;
use crate::lock::lock;

/// The table that a session shares with its tools. Clones share their state.
#[derive(Clone, Debug, Default)]
pub struct KnownFiles(Arc<Mutex<Files>>);

#[derive(Debug, Default)]
struct Files {
    /// The path and contents of each buffer's file.
    known: BTreeMap<BufferId, (String, Known)>,
    being_written: BTreeSet<BufferId>,
    growing: BTreeSet<BufferId>,
}

impl KnownFiles {
    /// Returns the record for a buffer, if it is about this path.
    #[must_use]
    pub fn get(&self, buffer: BufferId, path: &str) -> Option<Known> {
        let files = lock(&self.0);
        let (of, known) = files.known.get(&buffer)?;
        (of == path).then_some(*known)
    }

    /// Records a read or a write.
    pub fn insert(&self, buffer: BufferId, path: String, known: Known) {
        lock(&self.0).known.insert(buffer, (path, known));
    }

    /// Lets the next reload assume that a file has only grown. The caller must check
    /// that later.
    pub fn assume_growth(&self, buffer: BufferId) {
        lock(&self.0).growing.insert(buffer);
    }

    pub(crate) fn take_assumed_growth(&self, buffer: BufferId) -> bool {
        lock(&self.0).growing.remove(&buffer)
    }

    /// Marks a buffer's file as being written.
    pub fn begin_write(&self, buffer: BufferId) {
        lock(&self.0).being_written.insert(buffer);
    }

    /// Clears that mark.
    pub fn end_write(&self, buffer: BufferId) {
        lock(&self.0).being_written.remove(&buffer);
    }

    /// Returns whether a buffer's file is being written, so that its contents mean nothing yet.
    #[must_use]
    pub fn is_being_written(&self, buffer: BufferId) -> bool {
        lock(&self.0).being_written.contains(&buffer)
    }
}
