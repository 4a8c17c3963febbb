//! The tables of programs, and the programs themselves, that granted packages supply to tools.
//!
//! These decide what may run, so tools get them from here and never from a session's records.

use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use apex_daemon::lock::lock;

use super::built_in;
use super::data::{Data, Job};
use super::depot::Depot;

/// The start of the keys under which tools read these as settings.
const KEY_PREFIX: &str = "package.";
/// TOML cannot contain this.
const SEPARATOR: &str = "\0";

#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Supplied {
    /// Each is a TOML document with one table, so that a mistake costs only that one.
    pub(crate) tables: Vec<(Job, String)>,
    /// The directories in which programs are looked for after `PATH`.
    pub(crate) bins: Vec<PathBuf>,
}

/// Clones share the value.
#[derive(Clone, Debug, Default)]
pub(crate) struct Supplies(Arc<Mutex<Arc<Supplied>>>);

impl Supplies {
    pub(crate) fn get(&self) -> Arc<Supplied> {
        Arc::clone(&lock(&self.0))
    }

    pub(crate) fn set(&self, supplied: Supplied) {
        *lock(&self.0) = Arc::new(supplied);
    }

    pub(crate) fn has_key(key: &str) -> bool {
        key.starts_with(KEY_PREFIX)
    }

    /// Returns the value of a setting such as `package.servers` or `package.with.gopls`.
    pub(crate) fn setting(&self, key: &str) -> Option<String> {
        let key = key.strip_prefix(KEY_PREFIX)?;
        if let Some(program) = key.strip_prefix("with.") {
            return built_in::with_program(program).map(String::from);
        }

        let job = Job::ALL
            .into_iter()
            .find(|job| key.strip_suffix('s') == Some(job.key()))?;
        let supplied = self.get();
        let tables = Vec::from_iter(supplied.tables_for(job));
        (!tables.is_empty()).then(|| tables.join(SEPARATOR))
    }
}

impl Supplied {
    /// Adds what a package supplies, which takes precedence over the earlier ones.
    pub(crate) fn add(&mut self, data: &Data, depot: &Depot) {
        for ((job, name), definition) in &data.definitions {
            let table = format!("{}.{} = {}\n", job.key(), name.0, definition.text);
            self.tables.push((*job, table));
        }
        if !data.installs.is_empty() {
            self.bins.insert(0, depot.bin());
        }
    }

    pub(crate) fn tables_for(&self, job: Job) -> impl Iterator<Item = &str> {
        let own = self.tables.iter().filter(move |(own, _)| *own == job);
        own.map(|(_, text)| text.as_str())
    }
}
