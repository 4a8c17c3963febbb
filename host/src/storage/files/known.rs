//! What a session has read of its files and written to them last.
//!
//! Its log says the same later: it is the leader of a text who notes that there, and he may be far
//! away. Until then nobody is to take for another program's what apex did itself.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};

use apex_core::ids::BufferId;

use super::Known;
use crate::lock::lock;

/// That knowledge, shared between the session and its tools. Cloning shares it.
#[derive(Clone, Debug, Default)]
pub struct KnownFiles(Arc<Mutex<Files>>);

#[derive(Debug, Default)]
struct Files {
    /// The path of each buffer's file, and what it is.
    known: BTreeMap<BufferId, (String, Known)>,
    /// The buffers whose files are being written.
    under_way: BTreeSet<BufferId>,
}

impl KnownFiles {
    /// Returns what is known of a buffer's file, if it is this one.
    #[must_use]
    pub fn get(&self, buffer: BufferId, path: &str) -> Option<Known> {
        let files = lock(&self.0);
        let (of, known) = files.known.get(&buffer)?;
        (of == path).then_some(*known)
    }

    /// Notes what was read or written.
    pub fn insert(&self, buffer: BufferId, path: String, known: Known) {
        lock(&self.0).known.insert(buffer, (path, known));
    }

    /// Notes that a buffer's file begins to be written.
    pub fn begin_write(&self, buffer: BufferId) {
        lock(&self.0).under_way.insert(buffer);
    }

    /// Notes that nobody writes it any more.
    pub fn end_write(&self, buffer: BufferId) {
        lock(&self.0).under_way.remove(&buffer);
    }

    /// Returns whether a buffer's file is being written: what it holds now says nothing.
    #[must_use]
    pub fn is_being_written(&self, buffer: BufferId) -> bool {
        lock(&self.0).under_way.contains(&buffer)
    }
}
