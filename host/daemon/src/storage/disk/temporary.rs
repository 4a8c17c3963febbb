//! Temporary files named `.apex-PID-COUNTER-NAME`, and their removal after a crash.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};

use apex_sys::process::Process;

use super::umask::Umask;

const PREFIX: &str = ".apex-";

/// A file that is locked while in use.
pub(super) struct Temporary {
    pub(super) file: File,
    pub(super) path: TemporaryPath,
}

/// Its file is removed when this is dropped, unless it was renamed.
pub(super) struct TemporaryPath(PathBuf);

impl Temporary {
    /// Creates an empty file in the directory of `target`.
    pub(super) fn beside(target: &Path, mode: u32, umask: Umask) -> io::Result<Self> {
        static COUNTER: AtomicU64 = AtomicU64::new(0);
        loop {
            let (pid, counter) = (std::process::id(), COUNTER.fetch_add(1, Ordering::Relaxed));
            let name = format!("{PREFIX}{pid}-{counter}-{}", short_name(target));
            let path = target.with_file_name(name);
            match umask.create_file(&path, mode) {
                Ok(file) => {
                    // On a file system without locks, the process id alone protects the file.
                    drop(file.try_lock());
                    let path = TemporaryPath(path);
                    return Ok(Self { file, path });
                }
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
                Err(error) => return Err(error),
            }
        }
    }
}

impl AsRef<Path> for TemporaryPath {
    fn as_ref(&self) -> &Path {
        &self.0
    }
}

impl Drop for TemporaryPath {
    fn drop(&mut self) {
        drop(fs::remove_file(&self.0));
    }
}

/// Removes what interrupted saves of these files left beside them. Reads each directory once.
pub(crate) fn remove_abandoned(targets: &[PathBuf]) {
    let mut directories: BTreeMap<&Path, BTreeSet<String>> = BTreeMap::new();
    for target in targets {
        let directory = target.parent().unwrap_or(target);
        directories
            .entry(directory)
            .or_default()
            .insert(short_name(target));
    }
    for (directory, names) in directories {
        for entry in fs::read_dir(directory).into_iter().flatten().flatten() {
            if let Some((pid, name)) = entry.file_name().to_str().and_then(parse)
                && names.contains(name)
                && entry.file_type().is_ok_and(|kind| kind.is_file())
                && !Process::from(pid).is_running()
                && !is_locked(&entry.path())
            {
                drop(fs::remove_file(entry.path()));
            }
        }
    }
}

/// Returns whether a save holds the file, possibly on another machine or in a container.
pub(super) fn is_locked(path: &Path) -> bool {
    File::open(path)
        .is_ok_and(|file| matches!(file.try_lock_shared(), Err(TryLockError::WouldBlock)))
}

/// Returns the process id and the target's short name.
fn parse(name: &str) -> Option<(u32, &str)> {
    let (pid, rest) = name.strip_prefix(PREFIX)?.split_once('-')?;
    let (counter, target) = rest.split_once('-')?;
    counter.parse::<u64>().ok()?;
    Some((pid.parse().ok()?, target))
}

/// Returns enough of a file's name to recognise it. A long name would not fit with a prefix.
pub(super) fn short_name(target: &Path) -> String {
    let name = target.file_name().unwrap_or_default().to_string_lossy();
    name.chars().take(32).collect()
}
