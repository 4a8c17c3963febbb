//! Reads a git repository's own files. The project may not be trusted and its configuration can
//! name programs, so git itself is run only as `plumbing` describes.

mod conditions;
mod config;
mod fingerprint;
mod index;
pub(crate) mod objects;
pub(crate) mod plumbing;

use std::ffi::OsStr;
use std::io;
use std::os::unix::ffi::OsStrExt as _;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use self::conditions::Facts;
pub(super) use self::config::Config;
pub(super) use self::index::{INDEX_LEN_MAX, Index};
use super::{CONFIG_LEN_MAX, read_bounded, read_config};
use crate::lock::lock;
use crate::storage::disk::{self, Stamp};

/// The name of git's own program.
pub const PROGRAM: &str = "git";

#[derive(Debug)]
pub(super) struct Repository {
    /// The directory with the index.
    pub(super) git_directory: PathBuf,
    /// The directory with the files that all work trees share.
    common_directory: PathBuf,
    pub(super) config: Config,
}

impl Repository {
    /// Returns the repository whose work tree starts at `root`, if there is one.
    pub(super) fn open(root: &Path, user_config: &Config) -> Option<Self> {
        let marker = root.join(".git");
        // Submodules and linked work trees have a file instead of a directory.
        let git_directory = if marker.metadata().ok()?.is_dir() {
            marker
        } else {
            read_pointer(&marker, b"gitdir: ").unwrap_or(marker)
        };
        let common_directory = read_pointer(&git_directory.join("commondir"), b"")
            .unwrap_or_else(|| git_directory.clone());
        let mut config = user_config.clone();
        config.read(&common_directory.join("config"));
        if config.has_conditions {
            let head = read_config(&git_directory.join("HEAD")).ok().flatten();
            let branch = head
                .as_deref()
                .and_then(|it| it.strip_prefix("ref: refs/heads/"));
            config = Config::of_user_given(Some(Facts {
                git_directory: git_directory.clone(),
                branch: branch.map(|branch| branch.trim_end().into()),
                remote_urls: config.remote_urls,
            }));
            config.read(&common_directory.join("config"));
        }
        config.read(&git_directory.join("config.worktree"));
        Some(Self {
            git_directory,
            common_directory,
            config,
        })
    }

    pub(super) fn exclude_file(&self) -> PathBuf {
        self.common_directory.join("info/exclude")
    }

    /// Reads the index, and subtracts its size from `budget_len`.
    pub(super) fn read_index(&self, budget_len: &mut usize) -> io::Result<Index> {
        Index::read(&self.git_directory, self.config.hash_len, budget_len)
    }
}

/// Returns the root of the work tree that a canonical file is in. Git's own files are in none.
pub(super) fn work_tree(file: &Path) -> Option<&Path> {
    file.ancestors()
        .skip(1)
        .take_while(|directory| !directory.ends_with(".git"))
        .find(|directory| directory.join(".git").exists())
}

/// Returns whether the index of its work tree has a file. Only its last part may be a link.
pub fn is_tracked(file: &Path) -> bool {
    // A repository can have thousands of keys for its tests, which are asked about in a row.
    static LAST: Mutex<Option<(PathBuf, Stamp, Index)>> = Mutex::new(None);

    let look_up = || {
        let root = work_tree(file)?;
        let repository = Repository::open(root, &Config::of_user())?;
        let path = repository.git_directory.join("index");
        let stamp = disk::stamp(&path).ok()??;

        let last = lock(&LAST).take();
        let index = match last.filter(|last| last.0 == path && last.1 == stamp) {
            Some((_, _, index)) => index,
            None => repository.read_index(&mut { INDEX_LEN_MAX }).ok()?,
        };
        let is_tracked = index.contains(file.strip_prefix(root).ok()?.as_os_str().as_bytes());
        *lock(&LAST) = Some((path, stamp, index));
        Some(is_tracked)
    };
    look_up().unwrap_or(false)
}

/// Returns the paths that determine the committed and staged versions, attributes and settings of
/// the files in a canonical directory. Most of them need not exist.
pub fn state_files(directory: &Path) -> Vec<PathBuf> {
    let (user_config, mut paths) = (Config::of_user(), Vec::new());
    for directory in directory.ancestors() {
        paths.push(directory.join(".gitattributes"));
        let marker = directory.join(".git");
        // Git creates and deletes lock files in a `.git` directory even when nothing changes.
        paths.push(if marker.is_dir() {
            marker.join("config")
        } else {
            marker
        });
        if let Some(mut repository) = Repository::open(directory, &user_config) {
            let own = &repository.git_directory;
            paths.extend([
                own.join("index"),
                own.join("HEAD"),
                // These record each commit and reset, whichever branch it changes.
                own.join("logs/HEAD"),
                own.join("reftable/tables.list"),
                // An operation in progress writes and removes these after the index.
                own.join("MERGE_HEAD"),
                own.join("CHERRY_PICK_HEAD"),
                own.join("REVERT_HEAD"),
                own.join("REBASE_HEAD"),
                own.join("rebase-merge/msgnum"),
                own.join("rebase-apply/next"),
                repository.common_directory.join("info/attributes"),
                directory.join(&repository.config.attributes_file),
            ]);
            paths.append(&mut repository.config.files);
            break;
        }
    }
    paths
}

/// Visits the directories that hold the HEAD, the refs, the stashes and the index of the repository
/// at a root, each before it is listed. Most of them need not exist.
pub(super) fn visit_state_directories(root: &Path, mut visit: impl FnMut(&Path)) {
    let Some(repository) = Repository::open(root, &Config::of_user()) else {
        return;
    };

    let own = &repository.git_directory;
    for name in ["", "reftable", "rebase-merge", "rebase-apply", "sequencer"] {
        visit(&own.join(name));
    }
    let common = &repository.common_directory;
    for name in ["", "reftable", "refs", "logs/refs", "info"] {
        visit(&common.join(name));
    }

    let mut rest =
        Vec::from(["refs/heads", "refs/tags", "refs/notes"].map(|name| common.join(name)));
    while let Some(directory) = rest.pop() {
        visit(&directory);
        let entries = directory.read_dir().into_iter().flatten().flatten();
        let inner = entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir()));
        rest.extend(inner.map(|entry| entry.path()));
    }
}

/// Returns the path that a file contains after a prefix.
fn read_pointer(file: &Path, prefix: &[u8]) -> Option<PathBuf> {
    let bytes = read_bounded(file, CONFIG_LEN_MAX).ok()??;
    let target = bytes.strip_prefix(prefix)?.trim_ascii_end();
    Some(file.parent()?.join(OsStr::from_bytes(target)))
}
