//! Changes lines of closed files for a tool, as one job in each of their projects. It all blocks.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use apex_history::error::HistoryError;
use apex_history::timeline::{self, FileEdits, Scope};
use apex_replica::protocol::ErrorMessage;
use apex_replica::stored::history::LineEdit;
use apex_sys::case;

use super::history_host::{KnownChanges, with_root};
use super::operations::PROTECTED;
use super::worker::Session;
use crate::project::is_vcs_metadata;
use crate::project::protection::Protections;
use crate::session::services::history_errors::to_wire;
use crate::storage::files::{name_of, path_of};

/// Returns the errors of the files that were not changed, by their index.
pub(super) fn perform(
    session: &Session,
    files: Vec<(String, Vec<LineEdit>)>,
) -> Result<BTreeMap<usize, ErrorMessage>, ErrorMessage> {
    let protections = Protections::of(&session.state()?);
    let mut failures = BTreeMap::new();
    let mut fail = |index: usize, path: &Path, error: HistoryError| {
        let mut error = to_wire(error);
        error.message = format!("cannot edit {}: {}", path.display(), error.message);
        failures.insert(index, error);
    };

    let mut roots = BTreeMap::new();
    let mut by_root = BTreeMap::<PathBuf, (Vec<usize>, Vec<FileEdits>)>::new();
    for (index, (name, edits)) in files.into_iter().enumerate() {
        let path = case::stored(path_of(&name));
        let directory = name_of(path.parent().unwrap_or(&path));
        let root = roots
            .entry(directory)
            .or_insert_with_key(|directory| Scope::Project(directory.clone()).root());

        match root.clone() {
            _ if protections.is_private(&path) || is_vcs_metadata(&path) => {
                fail(index, &path, HistoryError::Denied(PROTECTED.into()));
            }
            Err(error) => fail(index, &path, error),
            Ok(root) => {
                let (indexes, files) = by_root.entry(root).or_default();
                indexes.push(index);
                files.push((path, edits));
            }
        }
    }

    for (root, (indexes, files)) in by_root {
        let results = with_root(session, root, KnownChanges::None, |project| {
            Ok(timeline::edit_lines(project, &files))
        });
        let results = results.map_err(to_wire)?.into_iter();
        for ((index, (path, _)), result) in indexes.into_iter().zip(&files).zip(results) {
            result.unwrap_or_else(|error| fail(index, path, error));
        }
    }
    Ok(failures)
}
