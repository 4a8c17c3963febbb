//! Walks a project's files in parallel, honouring ignore files. Symbolic links are not followed.

use std::os::unix::ffi::OsStrExt as _;
use std::path::Path;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use ignore::{WalkBuilder, WalkState};

use super::VCS_MARKERS;
use crate::files::name_of;

/// How many paths are passed on at once.
const BATCH_COUNT: usize = 1024;

/// How a walk ended.
#[derive(Debug, Default)]
pub(crate) struct Summary {
    /// Whether there were more results than the limit.
    pub(crate) is_truncated: bool,
    /// The first path that could not be read, and why.
    pub(crate) problem: Option<String>,
}

/// The state that the threads of one walk share.
pub(super) struct Walk<'a> {
    directory: &'a Path,
    cancel: &'a AtomicBool,
    limit: usize,
    count: AtomicUsize,
    problem: OnceLock<String>,
}

impl<'a> Walk<'a> {
    pub(super) const fn new(directory: &'a Path, limit: usize, cancel: &'a AtomicBool) -> Self {
        Self {
            directory,
            cancel,
            limit,
            count: AtomicUsize::new(0),
            problem: OnceLock::new(),
        }
    }

    /// Passes each regular file to one of the visitors, which are created one per thread.
    pub(super) fn run<V: FnMut(&Path) + Send>(&self, visitor: impl Fn() -> V) {
        builder(self.directory).build_parallel().run(|| {
            let mut visit = visitor();
            Box::new(move |entry| {
                match entry {
                    _ if self.is_over() => return WalkState::Quit,
                    Ok(entry) if entry.file_type().is_some_and(|kind| kind.is_file()) => {
                        visit(entry.path());
                    }
                    Ok(_) => {}
                    Err(error) => self.report(error.to_string()),
                }
                WalkState::Continue
            })
        });
    }

    /// Counts a result. Returns false if it exceeds the limit.
    pub(super) fn admit(&self) -> bool {
        self.count.fetch_add(1, Ordering::Relaxed) < self.limit
    }

    pub(super) fn is_over(&self) -> bool {
        self.cancel.load(Ordering::Relaxed) || self.count.load(Ordering::Relaxed) > self.limit
    }

    pub(super) fn report(&self, problem: String) {
        self.problem.get_or_init(|| problem);
    }

    /// Returns the name of a file relative to the directory. `Path::strip_prefix` is much slower.
    pub(super) fn relative(&self, path: &Path) -> String {
        let bytes = &path.as_os_str().as_bytes()[self.directory.as_os_str().len()..];
        let bytes = bytes.strip_prefix(b"/").unwrap_or(bytes);
        name_of(Path::new(std::ffi::OsStr::from_bytes(bytes)))
    }

    pub(super) fn finish(self) -> Summary {
        Summary {
            is_truncated: self.count.into_inner() > self.limit,
            problem: self.problem.into_inner(),
        }
    }
}

/// Returns a walker over the entries that belong to a project.
pub(super) fn builder(directory: &Path) -> WalkBuilder {
    // Inside a repository, a `.gitignore` above its root must not apply.
    let is_in_git = directory.ancestors().any(|dir| dir.join(".git").exists());
    let mut builder = WalkBuilder::new(directory);
    builder
        .hidden(false)
        .require_git(is_in_git)
        .filter_entry(|entry| {
            let name = entry.file_name();
            VCS_MARKERS.iter().all(|marker| name != *marker)
        });
    builder
}

/// Lists up to `limit` files under a directory, by their relative names. Blocks.
pub(crate) fn list(
    directory: &Path,
    limit: usize,
    cancel: &AtomicBool,
    emit: &(dyn Fn(Vec<String>) + Sync),
) -> Summary {
    let walk = Walk::new(directory, limit, cancel);
    walk.run(|| {
        let (walk, mut batch) = (&walk, Batch::new(emit));
        move |path: &Path| {
            if walk.admit() {
                batch.push(walk.relative(path));
            }
        }
    });
    walk.finish()
}

/// Collects results, and passes them on when it is full or dropped.
pub(super) struct Batch<'a, T> {
    items: Vec<T>,
    emit: &'a (dyn Fn(Vec<T>) + Sync),
}

impl<'a, T> Batch<'a, T> {
    pub(super) fn new(emit: &'a (dyn Fn(Vec<T>) + Sync)) -> Self {
        Self {
            items: Vec::new(),
            emit,
        }
    }

    pub(super) fn push(&mut self, item: T) {
        self.items.push(item);
        if self.items.len() == BATCH_COUNT {
            (self.emit)(std::mem::take(&mut self.items));
        }
    }
}

impl<T> Drop for Batch<'_, T> {
    fn drop(&mut self) {
        if !self.items.is_empty() {
            (self.emit)(std::mem::take(&mut self.items));
        }
    }
}
