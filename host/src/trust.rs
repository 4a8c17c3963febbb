//! The projects whose code tools may run, stored in `trust.toml`.
//!
//! A decision applies to exactly one canonical project root. A repository cloned into a trusted
//! directory is a different project and inherits nothing.

use std::collections::BTreeSet;
use std::io;
use std::path::{Component, Path, PathBuf};
use std::sync::Mutex;

use apex_core::protocol::v2::extension::trust::Action;
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use apex_core::text::name::one_line;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;

use crate::lock::lock;
use crate::project::{self, ProjectError};
use crate::storage::files::{name_of, path_of, paths};

const HEADER: &str = "# Projects whose code tools may or may not run. See `apex trust --help`.\n\n";

/// Serializes updates, each of which reads and rewrites the file.
static UPDATING: Mutex<()> = Mutex::new(());

/// The user's trust decisions. Every method reads the file, so manual edits take effect.
#[derive(Clone, Debug)]
pub(crate) struct TrustStore {
    path: PathBuf,
    changes: watch::Sender<()>,
}

/// What the user decided about a project.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TrustStatus {
    Trusted,
    Denied,
    Undecided,
}

/// Why a decision could not be read or recorded.
#[derive(Debug, thiserror::Error)]
pub(crate) enum TrustError {
    #[error(transparent)]
    Read(#[from] ProjectError),
    #[error("invalid trust file {0}: {1}; no project is trusted until you fix or remove it")]
    Invalid(PathBuf, String),
    #[error("cannot write {0}: {1}")]
    Write(PathBuf, #[source] io::Error),
    #[error("{0} is not a directory; name a directory of the project")]
    NotDirectory(PathBuf),
    #[error("{0} is not a project; name it explicitly to decide for the files directly in it")]
    NotProject(PathBuf),
    #[error("{0} is neither trusted nor denied; see `apex trust --list`")]
    NotListed(String),
}

impl From<TrustError> for ErrorMessage {
    fn from(error: TrustError) -> Self {
        let code = match error {
            TrustError::NotDirectory(_) | TrustError::NotListed(_) => ErrorCode::NotFound,
            TrustError::NotProject(_) => ErrorCode::Denied,
            TrustError::Read(_) | TrustError::Invalid(..) | TrustError::Write(..) => {
                ErrorCode::System
            }
        };
        Self::new(code, error.to_string())
    }
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Decisions {
    trusted: BTreeSet<String>,
    denied: BTreeSet<String>,
}

impl TrustStore {
    /// Returns the store beside a grants file. Updates are announced on `changes`.
    pub(crate) fn beside(grants_path: &Path, changes: watch::Sender<()>) -> Self {
        Self {
            path: grants_path.with_file_name("trust.toml"),
            changes,
        }
    }

    /// Returns the file, which is in the user's configuration directory.
    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// Returns a receiver that wakes after every update.
    pub(crate) fn subscribe(&self) -> watch::Receiver<()> {
        self.changes.subscribe()
    }

    /// Returns the decision for a project root.
    pub(crate) fn status(&self, root: &Path) -> Result<TrustStatus, TrustError> {
        let (decisions, root) = (self.read()?, name_of(root));
        Ok(if decisions.denied.contains(&root) {
            TrustStatus::Denied
        } else if decisions.trusted.contains(&root) {
            TrustStatus::Trusted
        } else {
            TrustStatus::Undecided
        })
    }

    /// Returns one line for each decision.
    pub(crate) fn list(&self) -> Result<Vec<String>, TrustError> {
        let Decisions { trusted, denied } = self.read()?;
        let trusted = trusted.difference(&denied).map(|root| ("trusted", root));
        let all = trusted.chain(denied.iter().map(|root| ("denied", root)));
        Ok(all.map(|(verb, root)| describe(verb, root)).collect())
    }

    /// Records a decision for the project that contains a directory, and returns a confirmation.
    /// The home directory and `/` are accepted only if the user named them (`is_explicit`).
    pub(crate) fn update(
        &self,
        action: Action,
        directory: &str,
        is_explicit: bool,
    ) -> Result<String, TrustError> {
        let _updating = lock(&UPDATING);
        let mut decisions = self.read()?;
        let mut forget =
            |root: &str| decisions.trusted.remove(root) | decisions.denied.remove(root);
        let named = normalize(directory);
        let directory = project::resolve(&path_of(directory));
        let project = project::root(&directory);
        let mut root = name_of(project.unwrap_or(&directory));
        let verb = match action {
            Action::Revoke => {
                // A listed directory may have been deleted, be a link, or be in a larger project.
                if forget(&named) {
                    root = named;
                } else if forget(&name_of(&directory)) {
                    root = name_of(&directory);
                } else if !forget(&root) {
                    return Err(TrustError::NotListed(root));
                }
                "revoked"
            }
            _ if !directory.is_dir() => return Err(TrustError::NotDirectory(directory)),
            _ if project.is_none() && !is_explicit => {
                return Err(TrustError::NotProject(directory));
            }
            Action::Trust => {
                forget(&root);
                decisions.trusted.insert(root.clone());
                "trusted"
            }
            _ => {
                forget(&root);
                decisions.denied.insert(root.clone());
                "denied"
            }
        };
        toml::to_string_pretty(&decisions)
            .map_err(io::Error::other)
            .and_then(|text| {
                apex_sys::private::replace(&self.path, &[HEADER.as_bytes(), text.as_bytes()])
            })
            .map_err(|error| TrustError::Write(self.path.clone(), error))?;
        self.changes.send_replace(());
        Ok(format!("{verb} {}", one_line(&root)))
    }

    fn read(&self) -> Result<Decisions, TrustError> {
        let text = project::read_config(&self.path)?.unwrap_or_default();
        let Decisions { trusted, denied } = toml::from_str(&text)
            .map_err(|error| TrustError::Invalid(self.path.clone(), error.message().to_owned()))?;
        Ok(Decisions {
            trusted: trusted.iter().map(|root| normalize(root)).collect(),
            denied: denied.iter().map(|root| normalize(root)).collect(),
        })
    }
}

/// Removes `.`, `..` and extra slashes. Links stay, so that changing one cannot move a decision.
fn normalize(root: &str) -> String {
    let path = path_of(root);
    // Only `..` needs the disk, where an unrelated entry could block every check.
    if path.is_absolute() && path.components().any(|part| part == Component::ParentDir) {
        return paths::normalize(root).unwrap_or_else(|_| root.into());
    }
    name_of(&path.components().collect::<PathBuf>())
}

/// Returns the line that lists an entry, which has no effect unless it is a canonical path.
fn describe(verb: &str, root: &str) -> String {
    let (path, root) = (path_of(root), one_line(root));
    if !path.is_absolute() {
        return format!("ignored {root}: the path must be absolute");
    }
    match project::resolve(&path) {
        real if real == path => format!("{verb} {root}"),
        real => format!(
            "ignored {root}: use its real path, {}",
            one_line(&name_of(&real))
        ),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::storage::disk::testing::TempDir;

    fn store(temp: &TempDir, text: &str) -> TrustStore {
        let store = TrustStore::beside(&temp.path().join("grants.toml"), watch::Sender::new(()));
        fs::write(&store.path, text).unwrap();
        store
    }

    #[test]
    fn the_first_file_format_stays_readable_and_deleted_projects_can_be_revoked() {
        let temp = TempDir::new();
        let store = store(&temp, include_str!("../../tests/data/trust.toml"));
        let status = |root| store.status(Path::new(root)).unwrap();
        assert_eq!(status("/srv/my project"), TrustStatus::Trusted);
        assert_eq!(status("/srv/my project/clone"), TrustStatus::Undecided);
        assert_eq!(status("/srv/download"), TrustStatus::Denied);
        store
            .update(Action::Revoke, "/srv/my project/", true)
            .unwrap();
        assert_eq!(store.list().unwrap(), ["denied /srv/download"]);
    }

    #[test]
    fn every_spelling_of_a_path_is_the_same_entry() {
        let temp = TempDir::new();
        let root = project::resolve(temp.path()).join("p");
        fs::create_dir_all(root.join(".git")).unwrap();
        let name = name_of(&root);
        for spelling in ["@/", "@//", "/@", "@/.", "/.@/./", "@/.git/.."] {
            let entry = spelling.replace('@', &name);
            let trusted = store(&temp, &format!("trusted = ['{entry}']"));
            assert_eq!(trusted.status(&root).unwrap(), TrustStatus::Trusted);
            assert_eq!(trusted.list().unwrap(), [format!("trusted {name}")]);
            trusted.update(Action::Revoke, &name, true).unwrap();
            assert!(trusted.list().unwrap().is_empty(), "{entry}");

            let denied = store(
                &temp,
                &format!("trusted = ['{name}']\ndenied = ['{entry}']"),
            );
            assert_eq!(denied.status(&root).unwrap(), TrustStatus::Denied);
            denied.update(Action::Trust, &entry, true).unwrap();
            assert_eq!(denied.list().unwrap(), [format!("trusted {name}")]);
        }
    }

    #[test]
    fn an_entry_without_effect_is_not_listed_as_trusted() {
        let temp = TempDir::new();
        let root = project::resolve(temp.path());
        let link = name_of(&root.join("link"));
        std::os::unix::fs::symlink(".", &link).unwrap();
        let store = store(&temp, &format!("trusted = ['{link}', '~/p', '']"));
        assert_eq!(store.status(&root).unwrap(), TrustStatus::Undecided);
        let ignored = || {
            let lines = store.list().unwrap().into_iter();
            lines.filter(|line| line.starts_with("ignored ")).count()
        };
        assert_eq!(ignored(), 3);
        store.update(Action::Revoke, &link, true).unwrap();
        assert_eq!(ignored(), 2);
    }

    #[test]
    fn an_invalid_file_trusts_nothing_and_is_not_overwritten() {
        let temp = TempDir::new();
        let store = store(&temp, "trusted = [");
        assert!(store.status(temp.path()).is_err());
        let updated = store.update(Action::Trust, &name_of(temp.path()), true);
        assert!(matches!(updated, Err(TrustError::Invalid(..))));
        assert_eq!(fs::read_to_string(&store.path).unwrap(), "trusted = [");
    }
}
