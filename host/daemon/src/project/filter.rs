//! Decides which directory entries belong to a project.
//!
//! 1. As in git, an entry belongs if it is tracked or not ignored. A nested repository has its own
//!    rules and index.
//! 2. `.ignore` files take precedence, even for tracked files.
//! 3. The home directory and its ancestors are not projects, so their git files have no effect.
//!
//! The `ignore` crate matches the patterns. Its walker would apply them too, but it does not know
//! the index and cannot be kept from reading the home directory's rules.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::hash::{DefaultHasher, Hash, Hasher as _};
use std::os::unix::ffi::OsStrExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock};

use apex_sys::project::{VCS_MARKERS, home, is_shared};
use ignore::gitignore::{Gitignore, GitignoreBuilder};

use super::git::{Config, INDEX_LEN_MAX, Index, Repository};
use super::{CONFIG_LEN_MAX, gitignore, read_bounded};
use crate::lock::lock;

/// Reads each ignore file and index at most once, so it serves one walk.
pub(super) struct Filter {
    top: PathBuf,
    home: PathBuf,
    user_config: Config,
    rules: Mutex<BTreeMap<OsString, Arc<Rules>>>,
    index_budget_len: Mutex<usize>,
    /// The files that could not be read, and why.
    problems: Mutex<Vec<String>>,
}

/// The rules for the entries of one directory.
#[derive(Clone, Default)]
pub(super) struct Rules {
    /// The patterns of `.ignore` files, in rising precedence.
    search_patterns: Vec<Arc<Patterns>>,
    git_patterns: Vec<Arc<Patterns>>,
    work_tree: Option<Arc<WorkTree>>,
    /// Whether git ignores the directory, and so everything in it that is not tracked.
    is_ignored: bool,
    /// Whether `.ignore` excludes the directory, and so everything in it.
    is_hidden: bool,
}

/// What the rules say about an entry, without the index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Membership {
    /// Whether `.ignore` excludes it from the project. It can still matter to git.
    pub(super) is_hidden: bool,
    /// Whether it counts only while git tracks it.
    pub(super) is_ignored: bool,
}

/// Differs between two readings of a directory's rules if those have changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Fingerprint(u64);

/// The patterns of one file.
struct Patterns {
    matcher: Gitignore,
    /// The hash of all that the matcher was built from.
    source_hash: u64,
}

struct WorkTree {
    root: PathBuf,
    repository: Repository,
    /// Read when the first entry is ignored.
    index: OnceLock<Index>,
}

impl Filter {
    /// Returns a filter for the entries under a canonical directory, even an ignored one.
    pub(super) fn new(top: &Path) -> Self {
        Self {
            top: top.to_owned(),
            home: home(),
            user_config: Config::of_user(),
            rules: Mutex::default(),
            index_budget_len: Mutex::new(INDEX_LEN_MAX),
            problems: Mutex::default(),
        }
    }

    pub(super) fn rules(&self, directory: &Path) -> Arc<Rules> {
        if let Some(rules) = lock(&self.rules).get(directory.as_os_str()) {
            return Arc::clone(rules);
        }
        let rules = Arc::new(self.read_rules(directory));
        Arc::clone(lock(&self.rules).entry(directory.into()).or_insert(rules))
    }

    /// Returns whether an entry belongs to the project, given the rules of its parent.
    pub(super) fn includes(&self, rules: &Rules, path: &Path, is_directory: bool) -> bool {
        rules.membership(path, is_directory).is_some_and(|entry| {
            !entry.is_hidden && (!entry.is_ignored || self.is_tracked(rules, path, is_directory))
        })
    }

    pub(super) fn take_problems(&self) -> Vec<String> {
        std::mem::take(&mut lock(&self.problems))
    }

    /// A file outside the directory is not named, because the requester may have no access to it.
    fn report(&self, file: &Path, error: &dyn std::fmt::Display) {
        lock(&self.problems).push(match file.starts_with(&self.top) {
            true => format!("{}: {error}", file.display()),
            false => "cannot use an ignore file or index outside the directory".into(),
        });
    }

    /// Returns whether the index that goes with some rules has an entry, or anything inside it.
    pub(super) fn is_tracked(&self, rules: &Rules, path: &Path, is_directory: bool) -> bool {
        let Some(work_tree) = &rules.work_tree else {
            return false;
        };

        let repository = &work_tree.repository;
        let index = work_tree.index.get_or_init(|| {
            let index = repository.read_index(&mut lock(&self.index_budget_len));
            index.unwrap_or_else(|error| {
                self.report(&repository.git_directory.join("index"), &error);
                Index::default()
            })
        });
        let path = path.strip_prefix(&work_tree.root).unwrap_or(path);
        let path = path.as_os_str().as_bytes();
        index.contains(path) || is_directory && index.contains_below(path)
    }

    fn read_rules(&self, directory: &Path) -> Rules {
        let parent = directory.parent().map(|parent| self.rules(parent));
        let mut rules = parent.map(Arc::unwrap_or_clone).unwrap_or_default();
        let is_above = directory != self.top && self.top.starts_with(directory);
        if !is_above && directory != self.top {
            let own = rules.judge(directory, true);
            rules.is_ignored = own.is_ignored;
            rules.is_hidden = own.is_hidden;
        }
        let own = self.patterns(directory, &directory.join(".ignore"), false);
        rules.search_patterns.extend(own);
        if is_above && (self.home.starts_with(directory) || is_shared(directory)) {
            rules.leave_repository();
            return rules;
        }
        if let Some(repository) = Repository::open(directory, &self.user_config) {
            let config = &repository.config;
            let files = [
                directory.join(&config.excludes_file),
                repository.exclude_file(),
            ];
            let read = |file: &PathBuf| self.patterns(directory, file, config.ignores_case);
            rules.leave_repository();
            rules.git_patterns = files.iter().filter_map(read).collect();
            rules.work_tree = Some(Arc::new(WorkTree {
                root: directory.to_owned(),
                repository,
                index: OnceLock::new(),
            }));
        } else if directory.join(".jj").exists() {
            rules.leave_repository();
        }
        if directory == self.top && rules.work_tree.is_none() {
            let file = directory.join(&self.user_config.excludes_file);
            let user = self.patterns(directory, &file, false);
            rules.git_patterns.splice(..0, user);
        }
        let file = directory.join(".gitignore");
        // Git does not follow a link here.
        if file.symlink_metadata().is_ok_and(|data| data.is_file()) {
            let work_tree = rules.work_tree.as_ref();
            let ignores_case = work_tree.is_some_and(|it| it.repository.config.ignores_case);
            let own = self.patterns(directory, &file, ignores_case);
            rules.git_patterns.extend(own);
        }
        rules
    }

    /// Reads a file of patterns that are relative to `base`.
    fn patterns(&self, base: &Path, file: &Path, ignores_case: bool) -> Option<Arc<Patterns>> {
        let bytes =
            read_bounded(file, CONFIG_LEN_MAX).inspect_err(|error| self.report(file, error));
        let bytes = bytes.ok()??;
        let mut builder = GitignoreBuilder::new(base);
        builder.allow_unclosed_class(false);
        builder.case_insensitive(ignores_case).ok()?;
        // Git knows no UTF-16, and ends the last line itself, so that a CR there is dropped.
        let text = encoding_rs::UTF_8.decode_with_bom_removal(&bytes).0 + "\n";
        for glob in text.lines().filter_map(gitignore::translate) {
            // As in git, an invalid pattern matches nothing.
            builder.add_line(None, &glob).ok();
        }
        let patterns = builder
            .build()
            .inspect_err(|error| self.report(file, error));
        Some(Arc::new(Patterns {
            matcher: patterns.ok()?,
            source_hash: hash((base, ignores_case, bytes)),
        }))
    }
}

impl Rules {
    /// Returns the directory with the index that these rules depend on.
    pub(super) fn git_directory(&self) -> Option<&Path> {
        Some(&self.work_tree.as_ref()?.repository.git_directory)
    }

    pub(super) fn is_work_tree_root(&self, directory: &Path) -> bool {
        let work_tree = self.work_tree.as_ref();
        work_tree.is_some_and(|work_tree| work_tree.root == directory)
    }

    /// Returns none for the files of version control itself.
    pub(super) fn membership(&self, path: &Path, is_directory: bool) -> Option<Membership> {
        let name = path.file_name().unwrap_or_default();
        let is_marker = VCS_MARKERS.iter().any(|marker| name == *marker);
        (!is_marker).then(|| self.judge(path, is_directory))
    }

    /// Covers the patterns and which repository applies, but not the contents of its index.
    pub(super) fn fingerprint(&self) -> Fingerprint {
        let sources = [&self.search_patterns, &self.git_patterns]
            .map(|files| Vec::from_iter(files.iter().map(|patterns| patterns.source_hash)));
        let exclusions = [self.is_ignored, self.is_hidden];
        Fingerprint(hash((sources, self.git_directory(), exclusions)))
    }

    fn leave_repository(&mut self) {
        (self.git_patterns, self.work_tree, self.is_ignored) = (Vec::new(), None, false);
    }

    fn judge(&self, path: &Path, is_directory: bool) -> Membership {
        let for_search = verdict(&self.search_patterns, path, is_directory);
        let is_exception = for_search == Some(false);
        let matches_git = || verdict(&self.git_patterns, path, is_directory) == Some(true);
        Membership {
            is_hidden: self.is_hidden || for_search == Some(true),
            is_ignored: self.is_ignored || !is_exception && matches_git(),
        }
    }
}

/// Returns whether the last pattern that matches a path excludes it, if any matches.
fn verdict(patterns: &[Arc<Patterns>], path: &Path, is_directory: bool) -> Option<bool> {
    let mut matches = (patterns.iter().rev()).map(|file| file.matcher.matched(path, is_directory));
    matches.find(|it| !it.is_none()).map(|it| it.is_ignore())
}

fn hash(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}
