//! Remembers what some directories contain, and finds what has changed in one of them.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{SystemTime, UNIX_EPOCH};

use apex_sdk::{FileChange, directories, files};

use crate::document::parent;
use crate::protocol::uri;

/// The kinds of a [`FileChange`].
const CREATED: u32 = 1;
const CHANGED: u32 = 2;
const DELETED: u32 = 3;
/// The kind of an entry that is a directory.
const DIRECTORY: u32 = 2;
/// Modification times come from a coarse clock, which can be this far behind.
const CLOCK_LAG_MS: u64 = 20;

#[derive(Default)]
pub struct Listings(BTreeMap<String, Listing>);

#[derive(Default)]
struct Listing {
    /// Links count as files, because they may lead anywhere.
    directories: BTreeSet<String>,
    /// With the modification times that have been needed so far. Most never are.
    files: BTreeMap<String, Option<u64>>,
    read_at_ms: u64,
}

impl Listings {
    pub fn has(&self, directory: &str) -> bool {
        self.0.contains_key(directory)
    }

    /// Returns the names of the directories in one that has been read.
    pub fn directories(&self, directory: &str) -> impl Iterator<Item = &String> {
        let listing = self.0.get(directory);
        listing.into_iter().flat_map(|listing| &listing.directories)
    }

    pub fn file_count(&self, directory: &str) -> usize {
        let listing = self.0.get(directory);
        listing.map_or(0, |listing| listing.files.len())
    }

    /// Reads a directory for the first time. Returns false if that is not possible.
    pub fn add(&mut self, directory: &str) -> bool {
        let listing = Listing::read(directory).map(|listing| (directory.into(), listing));
        self.0.extend(listing);
        self.has(directory)
    }

    /// Records that a directory was empty, so that [`Self::refresh`] finds all of it new.
    pub fn add_empty(&mut self, directory: &str) {
        self.0.entry(directory.into()).or_default();
    }

    pub fn keep_only(&mut self, kept: &BTreeSet<String>) {
        self.0.retain(|directory, _| kept.contains(directory));
    }

    /// Takes a change to a file that has been reported in another way, so as not to find it again.
    pub fn note(&mut self, change: &FileChange) {
        let directory = parent(&change.path);
        let name = change.path.rsplit('/').next();
        let (Some(listing), Some(name)) = (self.0.get_mut(directory), name) else {
            return;
        };
        match files::modified(&change.path) {
            Ok(time) if change.kind != DELETED => listing.files.insert(name.into(), Some(time)),
            _ => listing.files.remove(name),
        };
    }

    /// Reads a directory again, and adds its changes. Only wanted files are checked for new
    /// contents. Returns the directories that have appeared in it.
    pub fn refresh(
        &mut self,
        directory: &str,
        is_wanted: impl Fn(&str) -> bool,
        changes: &mut Vec<FileChange>,
    ) -> Vec<String> {
        // If it is gone, its parent reports that.
        let (Some(old), Some(mut new)) = (self.0.get(directory), Listing::read(directory)) else {
            return Vec::new();
        };
        let path_of = |name: &String| format!("{directory}/{name}");
        let mut report = |path: String, kind| changes.push(FileChange { path, kind });

        for (name, time) in &mut new.files {
            let path = path_of(name);
            *time = is_wanted(&path)
                .then(|| files::modified(&path).ok())
                .flatten();
            match (old.files.get(name), *time) {
                (None, _) => report(path, CREATED),
                (Some(Some(before)), Some(now)) if now != *before => report(path, CHANGED),
                (Some(None), Some(now)) if now + CLOCK_LAG_MS >= old.read_at_ms => {
                    report(path, CHANGED);
                }
                _ => {}
            }
        }
        for name in old
            .files
            .keys()
            .filter(|name| !new.files.contains_key(*name))
        {
            report(path_of(name), DELETED);
        }

        let added = Vec::from_iter(new.directories.difference(&old.directories).map(path_of));
        let removed = Vec::from_iter(old.directories.difference(&new.directories).map(path_of));
        for path in &added {
            report(path.clone(), CREATED);
        }
        for path in removed {
            let is_inside = |inner: &String, _: &mut Listing| uri::relative(inner, &path).is_some();
            for (inner, listing) in self.0.extract_if(.., is_inside) {
                for name in listing.files.keys() {
                    report(format!("{inner}/{name}"), DELETED);
                }
            }
            report(path, DELETED);
        }

        self.0.insert(directory.into(), new);
        added
    }
}

impl Listing {
    fn read(directory: &str) -> Option<Self> {
        let now = SystemTime::now().duration_since(UNIX_EPOCH);
        let mut listing = Self {
            read_at_ms: now.unwrap_or_default().as_millis() as u64,
            ..Self::default()
        };
        for entry in directories::read_directory(directory).ok()?.entries {
            if entry.kind == DIRECTORY && !entry.is_link {
                listing.directories.insert(entry.name);
            } else {
                listing.files.insert(entry.name, None);
            }
        }
        Some(listing)
    }
}
