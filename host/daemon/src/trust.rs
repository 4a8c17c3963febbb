//! The projects whose code tools may run, stored in `trust.toml`, and those whose files
//! one tool may access, stored in `file-access.toml` because earlier releases refuse any further
//! key.
//!
//! A decision applies to exactly one canonical project root. A repository cloned into a trusted
//! directory is a different project and inherits nothing.

mod file;

mod access;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use apex_replica::model::access::Access;
use apex_replica::protocol::trust::Action;
use apex_replica::text::name::one_line;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;

use self::access::AccessFile;
pub use self::access::ToolAccess;
pub use self::file::{TrustError, TrustStatus};
use self::file::{normalize, read, write};
use crate::lock::lock;
use crate::project;
use crate::storage::files::{name_of, path_of};

const HEADER: &str = "# Projects whose code tools may or may not run. See `apex trust --help`.\n\n";
const FILES_HEADER: &str =
    "# Projects whose files a tool may or may not access. See `apex trust --help`.\n\n";
const FILES_NAME: &str = "file-access.toml";

/// Serializes updates, each of which reads and rewrites the file.
static UPDATING: Mutex<()> = Mutex::new(());

/// The user's trust decisions. Every method reads the file, so manual edits take effect.
#[derive(Clone, Debug)]
pub struct TrustStore {
    path: PathBuf,
    changes: watch::Sender<()>,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Decisions {
    trusted: BTreeSet<String>,
    denied: BTreeSet<String>,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct FileAccess {
    /// By the tool's name.
    tool: BTreeMap<String, Decisions>,
}

impl TrustStore {
    /// Returns the store beside a grants file. Updates are announced on `changes`.
    pub fn beside(grants_path: &Path, changes: watch::Sender<()>) -> Self {
        Self {
            path: grants_path.with_file_name("trust.toml"),
            changes,
        }
    }

    /// Returns the file, which is in the user's configuration directory.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns a receiver that wakes after every update.
    pub fn subscribe(&self) -> watch::Receiver<()> {
        self.changes.subscribe()
    }

    /// Returns the decision for a project root.
    pub fn status(&self, root: &Path) -> Result<TrustStatus, TrustError> {
        Ok(read::<Decisions>(&self.path)?.normalized().status(root))
    }

    /// Fails unless the project that contains a directory is trusted.
    pub(crate) fn require(&self, directory: &str) -> Result<(), TrustError> {
        let directory = project::resolve(&path_of(directory));
        let root = project::root(&directory).unwrap_or(&directory);
        match self.status(root)? {
            TrustStatus::Trusted => Ok(()),
            TrustStatus::Denied | TrustStatus::Undecided => {
                Err(TrustError::NotTrusted(root.into()))
            }
        }
    }

    /// Returns the decision about one tool's access to a project's files, whatever its trust.
    pub fn file_status(&self, tool: &str, root: &Path) -> Result<TrustStatus, TrustError> {
        let decisions = read::<FileAccess>(&self.files_path())?.tool.remove(tool);
        Ok(decisions.unwrap_or_default().normalized().status(root))
    }

    /// Returns one line for each decision.
    pub(crate) fn list(&self) -> Result<Vec<String>, TrustError> {
        let mut lines = read::<Decisions>(&self.path)?.list(None);
        for (tool, decisions) in read::<FileAccess>(&self.files_path())?.tool {
            lines.extend(decisions.list(Some(&tool)));
        }
        lines.extend(AccessFile::read(&self.path)?.list());
        Ok(lines)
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
        let mut decisions = read::<Decisions>(&self.path)?.normalized();
        let root = decisions.update(action, directory, is_explicit)?;
        write(&self.path, HEADER, &decisions)?;
        self.changes.send_replace(());
        Ok(format!("{} {}", verb(action, None), one_line(&root)))
    }

    /// Like [`Self::update`], for one tool's access to the project's files.
    pub(crate) fn update_files(
        &self,
        tool: &str,
        action: Action,
        directory: &str,
        is_explicit: bool,
    ) -> Result<String, TrustError> {
        check_name(tool)?;
        let _updating = lock(&UPDATING);
        let mut access = read::<FileAccess>(&self.files_path())?;
        let mut decisions = access.tool.remove(tool).unwrap_or_default().normalized();
        let root = decisions.update(action, directory, is_explicit)?;
        if !decisions.trusted.is_empty() || !decisions.denied.is_empty() {
            access.tool.insert(tool.into(), decisions);
        }
        write(&self.files_path(), FILES_HEADER, &access)?;
        self.changes.send_replace(());
        Ok(format!("{} {}", verb(action, Some(tool)), one_line(&root)))
    }

    /// Returns the decisions about the hosts and folders that a tool has asked for.
    pub fn access(&self, tool: &str) -> Result<ToolAccess, TrustError> {
        Ok(AccessFile::read(&self.path)?
            .remove(tool)
            .unwrap_or_default())
    }

    /// Like [`Self::update`], for one of those.
    pub(crate) fn update_access(
        &self,
        tool: &str,
        access: Access,
        action: Action,
    ) -> Result<String, TrustError> {
        check_name(tool)?;
        let _updating = lock(&UPDATING);
        let mut file = AccessFile::read(&self.path)?;
        let confirmation = file.update(tool, access, action)?;
        file.write(&self.path)?;
        self.changes.send_replace(());
        Ok(confirmation)
    }

    fn files_path(&self) -> PathBuf {
        self.path.with_file_name(FILES_NAME)
    }
}

impl Decisions {
    fn normalized(self) -> Self {
        let all = |roots: BTreeSet<String>| roots.iter().map(|root| normalize(root)).collect();
        Self {
            trusted: all(self.trusted),
            denied: all(self.denied),
        }
    }

    fn status(&self, root: &Path) -> TrustStatus {
        let root = name_of(root);
        if self.denied.contains(&root) {
            TrustStatus::Denied
        } else if self.trusted.contains(&root) {
            TrustStatus::Trusted
        } else {
            TrustStatus::Undecided
        }
    }

    fn list(self, tool: Option<&str>) -> Vec<String> {
        let Self { trusted, denied } = self.normalized();
        let trusted = trusted.difference(&denied).map(|it| (Action::Trust, it));
        let all = trusted.chain(denied.iter().map(|it| (Action::Deny, it)));
        let lines = all.map(|(action, root)| describe(&verb(action, tool), root));
        lines.collect()
    }

    /// Returns the root that the decision applies to.
    fn update(
        &mut self,
        action: Action,
        directory: &str,
        is_explicit: bool,
    ) -> Result<String, TrustError> {
        let mut forget = |root: &str| self.trusted.remove(root) | self.denied.remove(root);
        let named = normalize(directory);
        let directory = project::resolve(&path_of(directory));
        let project = project::root(&directory);
        let mut root = name_of(project.unwrap_or(&directory));
        match action {
            Action::Revoke => {
                // A listed directory may have been deleted, be a link, or be in a larger project.
                if forget(&named) {
                    root = named;
                } else if forget(&name_of(&directory)) {
                    root = name_of(&directory);
                } else if !forget(&root) {
                    return Err(TrustError::NotListed(root));
                }
            }
            _ if !directory.is_dir() => return Err(TrustError::NotDirectory(directory)),
            _ if project.is_none() && !is_explicit => {
                return Err(TrustError::NotProject(directory));
            }
            Action::Trust => {
                forget(&root);
                self.trusted.insert(root.clone());
            }
            Action::Deny => {
                forget(&root);
                self.denied.insert(root.clone());
            }
        }
        Ok(root)
    }
}

/// Forgets a tool's access to files and hosts, in the store beside a grants file.
pub fn forget_tool(grants_path: &Path, tool: &str) -> Result<(), TrustError> {
    let (_updating, path) = (lock(&UPDATING), grants_path.with_file_name(FILES_NAME));
    let mut asked = AccessFile::read(grants_path)?;
    if asked.remove(tool).is_some() {
        asked.write(grants_path)?;
    }

    let mut access = read::<FileAccess>(&path)?;
    match access.tool.remove(tool) {
        Some(_) => write(&path, FILES_HEADER, &access),
        None => Ok(()),
    }
}

fn check_name(tool: &str) -> Result<(), TrustError> {
    let is_name = !tool.contains(|c: char| c == '/' || c.is_control());
    if !is_name || tool.is_empty() || tool.starts_with('.') {
        return Err(TrustError::NotTool(tool.into()));
    }
    Ok(())
}

/// Returns the words before a root that name a decision, about a tool's files if there is one.
fn verb(action: Action, tool: Option<&str>) -> String {
    let (of_code, of_files) = match action {
        Action::Trust => ("trusted", "allowed"),
        Action::Revoke => ("revoked", "revoked"),
        Action::Deny => ("denied", "denied"),
    };
    match tool {
        Some(tool) => format!("file access {of_files} for {} in", one_line(tool)),
        None => of_code.into(),
    }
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
        let store = store(&temp, include_str!("../../../tests/data/trust.toml"));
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
    fn the_first_format_of_file_access_is_about_one_tool_and_trusts_nothing() {
        let temp = TempDir::new();
        let store = store(&temp, "");
        let first = include_str!("../../../tests/data/file-access-1.toml");
        fs::write(store.files_path(), first).unwrap();
        let (allowed, denied) = (Path::new("/srv/download"), Path::new("/srv/my project"));
        let status = |tool, root| store.file_status(tool, root).unwrap();
        assert_eq!(status("tree", allowed), TrustStatus::Trusted);
        assert_eq!(status("tree", denied), TrustStatus::Denied);
        assert_eq!(status("other", allowed), TrustStatus::Undecided);
        assert_eq!(store.status(allowed).unwrap(), TrustStatus::Undecided);

        let revoked = store.update_files("tree", Action::Revoke, "/srv/my project", true);
        assert!(revoked.unwrap().starts_with("file access revoked for tree"));
        let listed = "file access allowed for tree in /srv/download";
        assert_eq!(store.list().unwrap(), [listed]);
        forget_tool(&store.path, "tree").unwrap();
        assert!(store.list().unwrap().is_empty());
        assert_eq!(fs::read_to_string(&store.path).unwrap(), "");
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
