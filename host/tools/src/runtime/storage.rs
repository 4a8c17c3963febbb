//! One instance's view of its tool's stored values, or of its secrets.
//!
//! The file is all that instances share. A call's changes stay here until it has returned, so one
//! that traps stores nothing. They are then merged into the file key by key.

mod file;
mod seal;

use std::collections::BTreeSet;
use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use apex_daemon::tasks;

use self::file::{Changes, Kind, Name, Snapshot};
use super::bindings::{Code, Result, check_limit};
use crate::packages::owner::Owner;

/// The most bytes that a tool can store, for all projects together.
const QUOTA_LEN: usize = 8 << 20;
/// The bytes that each value counts besides its project, key and contents.
const OVERHEAD_LEN: usize = 64;

#[derive(Debug)]
pub(super) struct Storage {
    kind: Kind,
    /// `None` in a dry run, whose values stay in memory.
    owner: Option<Arc<Owner>>,
    /// Found on first use.
    directory: Option<PathBuf>,
    /// Includes the unsaved changes.
    snapshot: Snapshot,
    len: usize,
    unsaved: BTreeSet<Name>,
    unsaved_names_len: usize,
    warnings: Vec<String>,
}

impl Storage {
    pub(super) fn new(owner: Option<Arc<Owner>>) -> Self {
        Self {
            kind: Kind::Values,
            owner,
            directory: None,
            snapshot: Snapshot::default(),
            len: 0,
            unsaved: BTreeSet::new(),
            unsaved_names_len: 0,
            warnings: Vec::new(),
        }
    }

    pub(super) fn for_secrets(owner: Option<Arc<Owner>>) -> Self {
        Self {
            kind: Kind::Secrets,
            ..Self::new(owner)
        }
    }

    pub(super) fn load(&mut self, name: &Name) -> Result<Option<Vec<u8>>> {
        self.refresh()?;
        Ok(self.snapshot.values.get(name).cloned())
    }

    /// Returns a project's keys that start with the key in `prefix`.
    pub(super) fn keys(&mut self, prefix: &Name) -> Result<Vec<String>> {
        self.refresh()?;
        let values = self.snapshot.values.range::<Name, _>(prefix..);
        let names = values.map(|(name, _)| name);
        let names = names.take_while(|name| name.0 == prefix.0 && name.1.starts_with(&prefix.1));
        Ok(names.map(|(_, key)| key.clone()).collect())
    }

    pub(super) fn store(&mut self, name: Name, value: Option<Vec<u8>>) -> Result {
        self.refresh()?;
        let old = self.snapshot.values.get(&name);
        if old == value.as_ref() {
            return Ok(());
        }
        let [old_len, new_len] =
            [old, value.as_ref()].map(|value| value.map_or(0, |value| cost(&name, value)));
        let len = self.len - old_len + new_len;
        if new_len > old_len {
            check_limit(len, QUOTA_LEN, "bytes of storage; remove some values")?;
        }
        if !self.unsaved.contains(&name) {
            let names_len = self.unsaved_names_len + cost(&name, &[]);
            check_limit(names_len, 2 * QUOTA_LEN, "bytes of changed keys in a call")?;
            self.unsaved_names_len = names_len;
            self.unsaved.insert(name.clone());
        }
        self.len = len;
        self.snapshot.apply(vec![(name, value)]);
        Ok(())
    }

    /// Writes the changes to the disk. Returns warnings for the user, also from earlier reads.
    pub(super) async fn save(&mut self) -> Vec<String> {
        let changes = self.changes();
        self.unsaved.clear();
        self.unsaved_names_len = 0;
        if !changes.is_empty()
            && let Some(directory) = self.directory.clone()
        {
            let kind = self.kind;
            let shown = directory.display().to_string();
            let write = tasks::run_blocking(move || Snapshot::write(&directory, kind, changes));
            let written = write.await.unwrap_or_else(|why| Err(io::Error::other(why)));
            let snapshot = written.unwrap_or_else(|why| {
                let warning = format!("cannot save its {} in {shown}: {why}", kind.name());
                self.warnings.push(warning);
                Snapshot::default()
            });
            self.replace(snapshot);
        }
        std::mem::take(&mut self.warnings)
    }

    /// Reads what other instances have saved.
    fn refresh(&mut self) -> Result {
        let Some(owner) = &self.owner else {
            return Ok(());
        };
        let directory = self.directory.get_or_insert_with(|| owner.directory());
        if self.snapshot.is_current(directory, self.kind) {
            return Ok(());
        }
        let failed = |why| Code::Failed.error(format!("cannot read the stored values: {why}"));
        let mut snapshot = Snapshot::read(directory, self.kind).map_err(failed)?;
        snapshot.apply(self.changes());
        self.replace(snapshot);
        Ok(())
    }

    fn replace(&mut self, mut snapshot: Snapshot) {
        self.warnings.extend(snapshot.set_aside.take().map(|path| {
            format!(
                "its stored {} were damaged, and are now in {}",
                self.kind.name(),
                path.display()
            )
        }));
        let values = snapshot.values.iter();
        self.len = values.map(|(name, value)| cost(name, value)).sum();
        self.snapshot = snapshot;
    }

    fn changes(&self) -> Changes {
        let change = |name: &Name| (name.clone(), self.snapshot.values.get(name).cloned());
        self.unsaved.iter().map(change).collect()
    }
}

/// Returns the projects for which a tool has stored a key with this prefix. A damaged file has
/// none, and is left for an instance to report.
pub(super) fn projects_with(owner: &Owner, prefix: &str) -> Vec<String> {
    let snapshot = Snapshot::try_read(&owner.directory(), Kind::Values);
    let names = snapshot
        .ok()
        .flatten()
        .unwrap_or_default()
        .values
        .into_keys();
    let found = names.filter(|(_, key)| key.starts_with(prefix));
    found.map(|(project, _)| project).collect()
}

const fn cost((project, key): &Name, value: &[u8]) -> usize {
    project.len() + key.len() + value.len() + OVERHEAD_LEN
}

#[cfg(test)]
mod tests;
