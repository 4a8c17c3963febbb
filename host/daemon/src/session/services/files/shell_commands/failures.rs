//! The projects whose last snapshot has failed.
//!
//! The next command tries again, unless the project was too large. Reading all of that again is
//! worth it only once the user has changed what is ignored.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use apex_history::error::HistoryError;

const RULE_FILES: [&str; 2] = [".ignore", ".gitignore"];

/// The modification time and the length of each of those files in a project's root.
type Rules = [Option<(SystemTime, u64)>; RULE_FILES.len()];

#[derive(Default)]
pub(super) struct Failures(BTreeMap<PathBuf, Failure>);

struct Failure {
    message: String,
    /// The rules under which the project had too many files, if that was the cause.
    too_large_under: Option<Rules>,
}

impl Failures {
    /// Returns whether it differs from the previous one, so that the user should be told.
    pub(super) fn add(&mut self, root: PathBuf, error: &HistoryError) -> bool {
        let message = error.to_string();
        let is_repeated = self.0.get(&root).is_some_and(|old| old.message == message);

        let is_too_large = matches!(error, HistoryError::TooLarge(_));
        let failure = Failure {
            message,
            too_large_under: is_too_large.then(|| rules(&root)),
        };
        self.0.insert(root, failure);
        !is_repeated
    }

    pub(super) fn clear(&mut self, root: &Path) {
        self.0.remove(root);
    }

    pub(super) fn is_too_large(&self, root: &Path) -> bool {
        let known = self.0.get(root).and_then(|failure| failure.too_large_under);
        known.is_some_and(|known| known == rules(root))
    }
}

fn rules(root: &Path) -> Rules {
    RULE_FILES.map(|name| {
        let metadata = root.join(name).metadata().ok()?;
        Some((metadata.modified().ok()?, metadata.len()))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::disk::testing::TempDir;

    #[test]
    fn a_passing_failure_is_tried_again_and_reported_once() {
        let root = Path::new("/project");
        let error = HistoryError::Failed("the disk is full".into());
        let mut failures = Failures::default();

        assert!(failures.add(root.into(), &error));
        assert!(!failures.is_too_large(root));
        assert!(!failures.add(root.into(), &error));

        failures.clear(root);
        assert!(failures.add(root.into(), &error));
    }

    #[test]
    fn a_project_is_too_large_until_its_rules_change() {
        let dir = TempDir::new();
        let mut failures = Failures::default();
        failures.add(dir.path().into(), &HistoryError::TooLarge("many".into()));
        assert!(failures.is_too_large(dir.path()));

        std::fs::write(dir.join(".ignore"), "data/\n").unwrap();
        assert!(!failures.is_too_large(dir.path()));
    }
}
