//! The old contents that an undo writes. They are read a slice at a time, and kept from the plan
//! until its steps as far as they fit in memory.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use crate::error::Result;
use crate::model::hash::Hash;
use crate::model::tree::Entry;
use crate::plan::archive::Archive;

const KEPT_LEN_MAX: u64 = 64 << 20;

pub(super) struct Sources<'a> {
    archive: &'a dyn Archive,
    kept: RefCell<BTreeMap<Hash, Vec<u8>>>,
    kept_len: Cell<u64>,
}

impl<'a> Sources<'a> {
    pub(super) fn new(archive: &'a dyn Archive) -> Self {
        Self {
            archive,
            kept: RefCell::default(),
            kept_len: Cell::new(0),
        }
    }

    /// Reads the contents that will be needed next.
    pub(super) fn load(&self, entries: &[&Entry]) {
        let mut kept = self.kept.borrow_mut();
        if self.kept_len.get() > KEPT_LEN_MAX {
            kept.clear();
            self.kept_len.set(0);
        }

        let stored = entries
            .iter()
            .filter_map(|entry| entry.hash().zip(entry.source()));
        let missing = BTreeMap::from_iter(stored.filter(|(hash, _)| !kept.contains_key(hash)));
        let results = self
            .archive
            .sources(&Vec::from_iter(missing.values().copied()));

        // A failure is repeated, and then reported, when its file is asked for.
        for (hash, result) in missing.into_keys().zip(results) {
            if let Ok(bytes) = result {
                self.kept_len.update(|len| len + bytes.len() as u64);
                kept.insert(hash, bytes);
            }
        }
    }

    pub(super) fn read(&self, entry: Option<&Entry>) -> Result<Option<Vec<u8>>> {
        let kept = self.kept.borrow();
        match entry.and_then(|entry| kept.get(&entry.hash()?)) {
            Some(bytes) => Ok(Some(bytes.clone())),
            None => self.archive.entry(entry),
        }
    }
}
