//! Breaks the crash loop that a component causes if it kills the daemon while starting.
//!
//! Each start has a marker file while it lasts. A component whose marker is left behind by two
//! daemons in a row is held. One crash is not enough, since the daemon can be killed at any time.
//! The directory does not survive a reboot, so a power failure does not count.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

use apex_daemon::lock::lock;

/// Follows the hash in a marker if the previous daemon had left one for the same component.
const AGAIN: &str = " again";

#[derive(Debug)]
pub(super) struct Starts {
    dir: PathBuf,
    /// The contents of the markers that the previous daemon left.
    suspects: BTreeSet<String>,
    /// The hashes of the held components.
    held: Mutex<BTreeSet<String>>,
    count: AtomicU64,
}

/// A marker file. Dropping it ends the start.
#[derive(Debug)]
pub(super) struct Start(PathBuf);

impl Starts {
    /// Reads and removes the markers of the previous daemon.
    pub(super) fn new(dir: &Path) -> Self {
        let suspects = read_markers(dir).unwrap_or_default();
        let held = suspects.iter().filter_map(|it| it.strip_suffix(AGAIN));
        // Without the directory, nothing is held.
        drop(fs::remove_dir_all(dir));
        drop(apex_sys::private::create_dir(dir));
        Self {
            dir: dir.into(),
            held: Mutex::new(held.map(str::to_owned).collect()),
            suspects,
            count: AtomicU64::new(0),
        }
    }

    pub(super) fn begin(&self, sha256: &str) -> Start {
        let number = self.count.fetch_add(1, Ordering::Relaxed);
        let file = self.dir.join(number.to_string());
        let is_suspect = self.suspects.contains(sha256);
        let again = if is_suspect { AGAIN } else { "" };
        // Without the marker, a crash is only not attributed to this tool.
        drop(fs::write(&file, format!("{sha256}{again}")));
        Start(file)
    }

    pub(super) fn is_held(&self, sha256: &str) -> bool {
        lock(&self.held).contains(sha256)
    }

    /// Lets a component start again. Returns whether it was held.
    pub(super) fn release(&self, sha256: &str) -> bool {
        lock(&self.held).remove(sha256)
    }

    /// Removes all markers, at an orderly exit.
    pub(super) fn end(&self) {
        drop(fs::remove_dir_all(&self.dir));
    }
}

impl Drop for Start {
    fn drop(&mut self) {
        // `Starts::end` may have removed it.
        drop(fs::remove_file(&self.0));
    }
}

fn read_markers(dir: &Path) -> io::Result<BTreeSet<String>> {
    fs::read_dir(dir)?
        .map(|entry| fs::read_to_string(entry?.path()))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_component_that_was_starting_during_two_crashes_in_a_row_is_held_once() {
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
