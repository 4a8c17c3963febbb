//! Tools that are starting: one that was each time when two apexd in a row died is held back by the
//! next one, so that a component on which apexd itself dies does not end it for ever.
//!
//! One death accuses nobody: who kills apexd at any moment has all tools back afterwards.
//!
//! Each start is a file of its own while it lasts. The directory goes with the machine, so that a
//! loss of power accuses nobody.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

use crate::lock::lock;

/// What is starting, and what was when apexd died.
#[derive(Debug)]
pub(super) struct Starts {
    dir: PathBuf,
    /// What was starting when the last apexd died: the sha256 of components, in hex.
    suspects: BTreeSet<String>,
    /// Those that were when the one before it died, too.
    held: Mutex<BTreeSet<String>>,
    count: AtomicU64,
}

/// What stands behind the sha256 of a component that was starting when the apexd before died, too.
const AGAIN: &str = " again";

/// A start that lasts until this is dropped.
#[derive(Debug)]
pub(super) struct Start(PathBuf);

impl Starts {
    /// Returns what the last apexd left in a directory, which is made anew.
    pub(super) fn new(dir: &Path) -> Self {
        let left = left(dir).unwrap_or_default();
        let is_again = |line: &&String| line.ends_with(AGAIN);
        let held = left.iter().filter(is_again);
        let held = held.map(|line| line.trim_end_matches(AGAIN).into());
        // Where it cannot be made nothing is held back.
        drop(fs::remove_dir_all(dir));
        drop(apex_sys::private::create_dir(dir));
        Self {
            dir: dir.into(),
            held: Mutex::new(held.collect()),
            suspects: left,
            count: AtomicU64::new(0),
        }
    }

    /// Begins the start of a component.
    pub(super) fn begin(&self, sha256: &str) -> Start {
        let number = self.count.fetch_add(1, Ordering::Relaxed);
        let file = self.dir.join(number.to_string());
        let is_suspect = self.suspects.contains(sha256);
        let again = if is_suspect { AGAIN } else { "" };
        // Without it a crash is not put down to this tool, and nothing else is lost.
        drop(fs::write(&file, format!("{sha256}{again}")));
        Start(file)
    }

    /// Returns whether a component is held back.
    pub(super) fn is_held(&self, sha256: &str) -> bool {
        lock(&self.held).contains(sha256)
    }

    /// Lets a component start again. Returns whether it was held back.
    pub(super) fn release(&self, sha256: &str) -> bool {
        lock(&self.held).remove(sha256)
    }

    /// Takes note that apexd ends, and does not die.
    pub(super) fn end(&self) {
        drop(fs::remove_dir_all(&self.dir));
    }
}

impl Drop for Start {
    fn drop(&mut self) {
        // It is gone already when apexd ends.
        drop(fs::remove_file(&self.0));
    }
}

fn left(dir: &Path) -> io::Result<BTreeSet<String>> {
    fs::read_dir(dir)?
        .map(|entry| fs::read_to_string(entry?.path()))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_starting_when_two_apexd_in_a_row_died_is_held_back_once() {
        let dir = std::env::temp_dir().join(format!("apex-starts-{}", uuid::Uuid::new_v4()));
        let starts = Starts::new(&dir);
        drop(starts.begin("done"));
        std::mem::forget(starts.begin("dying"));
        let next = Starts::new(&dir);
        assert!(!next.is_held("dying") && !next.is_held("done"));
        std::mem::forget(next.begin("dying"));
        std::mem::forget(next.begin("done"));
        let next = Starts::new(&dir);
        assert!(next.is_held("dying") && !next.is_held("done"));
        assert!(next.release("dying") && !next.is_held("dying"));
        std::mem::forget(next.begin("ending"));
        next.end();
        assert!(!Starts::new(&dir).is_held("ending"));
        fs::remove_dir_all(dir).unwrap();
    }
}
