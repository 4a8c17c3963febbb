//! Tells a session's tools where users are typing, so that formatters skip those lines.

use std::sync::{Arc, Mutex};

use apex_replica::ids::BufferId;

use crate::lock::lock;

/// The lines in which users are typing, counted from 0. Clones share their state.
#[derive(Clone, Debug, Default)]
pub struct Typing(Arc<Mutex<Vec<(BufferId, u64)>>>);

impl Typing {
    pub(crate) fn set(&self, lines: Vec<(BufferId, u64)>) {
        *lock(&self.0) = lines;
    }

    pub fn lines_in(&self, buffer: BufferId) -> Vec<u64> {
        let lines = lock(&self.0);
        let found = lines.iter().filter(|(id, _)| *id == buffer);
        found.map(|(_, line)| *line).collect()
    }
}
