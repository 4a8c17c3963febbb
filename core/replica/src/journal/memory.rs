//! A folder in memory, with a power switch and faults: for tests and for the simulator.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{RefCell, RefMut};

use super::folder::{Folder, Source};
use super::frame::SECTOR_LEN;

/// A file: its bytes, and how many of them survive a loss of power for sure.
#[derive(Clone, Debug, Default)]
struct File {
    bytes: Vec<u8>,
    synced_len: usize,
}

/// What was done to the names and is not synced.
#[derive(Clone, Debug)]
enum Change {
    /// The file has this name now.
    Add(String, u64),
    /// No file has it.
    Remove(String),
}

/// What went wrong, as it was asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// There is no room for all the bytes.
    Full,
    /// The next sync fails, and what it was to sync may be lost.
    Sync,
}

/// Why a folder in memory did not do something.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MemoryError {
    /// No file has this name.
    #[error("no such file")]
    NotFound,
    /// As it was asked for.
    #[error("{}", match .0 {
        Fault::Full => "no room on the disk",
        Fault::Sync => "the disk failed to sync",
    })]
    Fault(Fault),
}

#[derive(Clone, Debug, Default)]
struct Files {
    files: BTreeMap<u64, File>,
    names: BTreeMap<String, u64>,
    /// The names that survive a loss of power, and what was done to them since.
    synced_names: BTreeMap<String, u64>,
    changes: VecDeque<Change>,
    last_file: u64,
    /// How many bytes there is room for; none is no limit.
    room: Option<usize>,
    is_sync_failing: bool,
}

impl Files {
    fn change(&mut self, change: Change) {
        apply(&mut self.names, change.clone());
        self.changes.push_back(change);
    }

    fn file(&mut self, name: &str) -> Result<&mut File, MemoryError> {
        let file = self.names.get(name).ok_or(MemoryError::NotFound)?;
        self.files.get_mut(file).ok_or(MemoryError::NotFound)
    }
}

fn apply(names: &mut BTreeMap<String, u64>, change: Change) {
    match change {
        Change::Add(name, file) => names.insert(name, file),
        Change::Remove(name) => names.remove(&name),
    };
}

/// A folder in memory. A clone is another hand on the same files.
#[derive(Clone, Debug, Default)]
pub struct MemoryFolder(Rc<RefCell<Files>>);

impl MemoryFolder {
    /// Returns an empty folder.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    fn files(&self) -> RefMut<'_, Files> {
        self.0.borrow_mut()
    }

    /// Power fails. Of each file what is synced stays, and of the sectors behind that those for
    /// which `luck` returns 1, a number below its argument; the others are zero, and the file may
    /// end anywhere behind. Names are as they were after some change since they were synced.
    pub fn cut_power(&self, mut luck: impl FnMut(usize) -> usize) {
        let files = &mut *self.files();
        let kept_count = luck(files.changes.len() + 1);
        for change in files.changes.drain(..).take(kept_count) {
            apply(&mut files.synced_names, change);
        }
        files.names.clone_from(&files.synced_names);
        for file in files.files.values_mut() {
            let unsynced_len = file.bytes.len() - file.synced_len;
            file.bytes
                .truncate(file.synced_len + luck(unsynced_len + 1));
            let mut start = file.synced_len;
            while start < file.bytes.len() {
                let end = (start + 1).next_multiple_of(SECTOR_LEN);
                let end = end.min(file.bytes.len());
                if luck(2) == 0 {
                    file.bytes[start..end].fill(0);
                }
                start = end;
            }
            file.synced_len = file.bytes.len();
        }
    }

    /// Changes a bit of a file, as an old disk does.
    pub fn flip(&self, name: &str, offset: usize) {
        let mut files = self.files();
        let file = files.file(name).ok();
        if let Some(byte) = file.and_then(|file| file.bytes.get_mut(offset)) {
            *byte ^= 1 << (offset % 8);
        }
    }

    /// Lets the disk have room for so many bytes more; none is no limit.
    pub fn set_room(&self, room: Option<usize>) {
        self.files().room = room;
    }

    /// Lets the next sync of a file fail: what it was to sync may be lost with the power.
    pub fn fail_sync(&self) {
        self.files().is_sync_failing = true;
    }

    /// Returns the length of a file, in bytes; 0 when there is none of that name.
    #[must_use]
    pub fn file_len(&self, name: &str) -> usize {
        self.files().file(name).map_or(0, |file| file.bytes.len())
    }
}

impl Source for MemoryFolder {
    type Error = MemoryError;

    fn names(&self) -> Result<Vec<String>, MemoryError> {
        Ok(self.files().names.keys().cloned().collect())
    }

    fn len(&self, name: &str) -> Result<u64, MemoryError> {
        Ok(self.files().file(name)?.bytes.len() as u64)
    }

    fn read(&self, name: &str, offset: u64, len: usize) -> Result<Vec<u8>, MemoryError> {
        let mut files = self.files();
        let bytes = &files.file(name)?.bytes;
        let offset = usize::try_from(offset)
            .unwrap_or(usize::MAX)
            .min(bytes.len());
        let end = offset.saturating_add(len).min(bytes.len());
        Ok(bytes[offset..end].into())
    }
}

impl Folder for MemoryFolder {
    fn create(&mut self, name: &str) -> Result<(), MemoryError> {
        let files = &mut *self.files();
        files.last_file += 1;
        files.files.insert(files.last_file, File::default());
        files.change(Change::Add(name.into(), files.last_file));
        Ok(())
    }

    fn append(&mut self, name: &str, bytes: &[u8]) -> Result<(), MemoryError> {
        let files = &mut *self.files();
        let room = files.room.unwrap_or(usize::MAX);
        let written = &bytes[..bytes.len().min(room)];
        files.file(name)?.bytes.extend_from_slice(written);
        files.room = files.room.map(|room| room - written.len());
        if written.len() < bytes.len() {
            return Err(MemoryError::Fault(Fault::Full));
        }
        Ok(())
    }

    fn sync(&mut self, name: &str) -> Result<(), MemoryError> {
        let files = &mut *self.files();
        let is_failing = core::mem::take(&mut files.is_sync_failing);
        let file = files.file(name)?;
        if is_failing {
            return Err(MemoryError::Fault(Fault::Sync));
        }
        file.synced_len = file.bytes.len();
        Ok(())
    }

    fn rename(&mut self, from: &str, to: &str) -> Result<(), MemoryError> {
        let files = &mut *self.files();
        let file = *files.names.get(from).ok_or(MemoryError::NotFound)?;
        // In this order, so that after a loss of power one of the names is there.
        files.change(Change::Add(to.into(), file));
        files.change(Change::Remove(from.into()));
        Ok(())
    }

    fn remove(&mut self, name: &str) -> Result<(), MemoryError> {
        let files = &mut *self.files();
        files.file(name)?;
        files.change(Change::Remove(name.into()));
        Ok(())
    }

    fn sync_names(&mut self) -> Result<(), MemoryError> {
        let files = &mut *self.files();
        files.synced_names.clone_from(&files.names);
        files.changes.clear();
        Ok(())
    }
}
