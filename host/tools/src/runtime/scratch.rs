//! An instance's directory for temporary files, and its quota.
//!
//! Every growth is charged before it happens. Nothing is credited: when the charges reach the
//! quota, the directory is measured.

use std::fs::{self, File, Metadata};
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, Weak};

use apex_daemon::lock::lock;
use apex_sys::private;
use rustix::io::Errno;

/// The bytes that a file or link counts besides its contents.
const ENTRY_LEN: u64 = 4096;
/// Also bounds the depth, and so the stack and the descriptors that removing them takes.
const DIRECTORY_COUNT_MAX: u64 = 512;

/// Where an instance may create its directory.
#[derive(Debug)]
pub(super) struct Allowance {
    pub(super) root: PathBuf,
    pub(super) quota_len: u64,
}

/// Dropping it removes the directory.
#[derive(Debug)]
pub(super) struct Scratch {
    path: PathBuf,
    quota_len: u64,
    usage: Mutex<Usage>,
    /// The directory, whose lock shows that its daemon is alive.
    _claim: File,
}

#[derive(Debug, Default)]
struct Usage {
    /// At least the bytes in use.
    charged_len: u64,
    /// These take space even after they are deleted.
    open_files: Vec<Weak<File>>,
}

impl Scratch {
    /// Also removes the directories that a killed daemon has left.
    pub(super) fn create(Allowance { root, quota_len }: &Allowance) -> io::Result<Self> {
        private::create_dir(root)?;
        // Otherwise another instance could find the new directory before it is claimed.
        let turn = File::open(root)?;
        turn.lock()?;
        for entry in fs::read_dir(root)?.flatten() {
            if File::open(entry.path()).is_ok_and(|other| other.try_lock().is_ok()) {
                remove(&entry.path());
            }
        }

        let path = root.join(uuid::Uuid::new_v4().to_string());
        private::create_dir(&path)?;
        let claim = File::open(&path)?;
        claim.lock()?;
        turn.unlock()?;
        Ok(Self {
            path,
            quota_len: *quota_len,
            usage: Mutex::default(),
            _claim: claim,
        })
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    pub(super) fn note_open(&self, file: &Arc<File>) {
        let files = &mut lock(&self.usage).open_files;
        files.retain(|file| file.strong_count() > 0);
        files.push(Arc::downgrade(file));
    }

    pub(super) fn charge_entry(&self) -> io::Result<()> {
        self.charge(ENTRY_LEN)
    }

    pub(super) fn charge_directory(&self) -> io::Result<()> {
        self.charge(self.directory_len())
    }

    /// Charges for making a file at least this long.
    pub(super) fn charge_growth(&self, file: &File, len: u64) -> io::Result<()> {
        self.charge(len.saturating_sub(file.metadata()?.len()))
    }

    fn charge(&self, len: u64) -> io::Result<()> {
        let mut usage = lock(&self.usage);
        let fits = |used: u64| len <= self.quota_len.saturating_sub(used);
        if !fits(usage.charged_len) {
            usage.charged_len = self.measure(&usage.open_files)?;
        }
        if !fits(usage.charged_len) {
            return Err(Errno::NOSPC.into());
        }
        usage.charged_len += len;
        Ok(())
    }

    fn measure(&self, open_files: &[Weak<File>]) -> io::Result<u64> {
        let mut len = 0;
        for file in open_files.iter().filter_map(Weak::upgrade) {
            let metadata = file.metadata()?;
            if metadata.nlink() == 0 {
                len += self.cost(&metadata);
            }
        }

        let mut directories = vec![self.path.clone()];
        while let Some(directory) = directories.pop() {
            for entry in fs::read_dir(directory)? {
                let path = entry?.path();
                let metadata = path.symlink_metadata()?;
                len += self.cost(&metadata);
                if metadata.is_dir() {
                    directories.push(path);
                }
            }
        }
        Ok(len)
    }

    fn cost(&self, metadata: &Metadata) -> u64 {
        if metadata.is_dir() {
            metadata.len().max(self.directory_len())
        } else {
            metadata.len() + ENTRY_LEN
        }
    }

    const fn directory_len(&self) -> u64 {
        self.quota_len / DIRECTORY_COUNT_MAX
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        remove(&self.path);
    }
}

fn remove(directory: &Path) {
    if let Err(error) = fs::remove_dir_all(directory) {
        tracing::warn!("cannot remove {}: {error}", directory.display());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::TempDir;

    #[test]
    fn only_abandoned_directories_are_removed() {
        let dir = TempDir::new();
        let allowance = Allowance {
            root: dir.path().join("scratch"),
            quota_len: 1 << 20,
        };
        let first = Scratch::create(&allowance).unwrap();
        let abandoned = allowance.root.join("abandoned");
        fs::create_dir_all(abandoned.join("inner")).unwrap();

        let second = Scratch::create(&allowance).unwrap();
        assert!(first.path().exists() && !abandoned.exists());
        drop([first, second]);
        assert_eq!(fs::read_dir(allowance.root).unwrap().count(), 0);
    }
}
