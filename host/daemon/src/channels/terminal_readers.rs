//! Tells a session whether any of its tools can see what terminals print.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// Counts the tools that may follow or read a terminal. Clones share their state.
#[derive(Clone, Debug, Default)]
pub struct TerminalReaders(Arc<AtomicUsize>);

/// Counts as a reader until it is dropped.
#[derive(Debug)]
pub struct TerminalReader(Arc<AtomicUsize>);

impl TerminalReaders {
    /// Call this before the tool attaches. The entry for that brings it the output so far.
    #[must_use]
    pub fn add(&self) -> TerminalReader {
        self.0.fetch_add(1, Ordering::SeqCst);
        TerminalReader(Arc::clone(&self.0))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.load(Ordering::SeqCst) == 0
    }
}

impl Drop for TerminalReader {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::SeqCst);
    }
}
