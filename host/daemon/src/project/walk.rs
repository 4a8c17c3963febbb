//! Walks a project's files in parallel. Symbolic links are not followed.

use std::os::unix::ffi::OsStrExt as _;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};

use ignore::{DirEntry, WalkBuilder, WalkState};

use super::filter::{Filter, Rules};
use crate::storage::files::name_of;

/// How many paths are passed on at once.
const BATCH_COUNT: usize = 1024;

/// How a walk ended.
#[derive(Debug, Default)]
pub struct Summary {
    /// Whether there were more results than the limit.
    pub is_truncated: bool,
    /// The first path that could not be read, why, and how many others there were.
    pub problem: Option<String>,
}

/// The state that the threads of one walk share.
pub(super) struct Walk<'a> {
    directory: &'a Path,
    cancel: &'a AtomicBool,
    limit: usize,
    count: AtomicUsize,
    problem: OnceLock<String>,
    problem_count: AtomicUsize,
}

impl<'a> Walk<'a> {
    pub(super) const fn new(directory: &'a Path, limit: usize, cancel: &'a AtomicBool) -> Self {
        Self {
            directory,
            cancel,
            limit,
            count: AtomicUsize::new(0),
            problem: OnceLock::new(),
            problem_count: AtomicUsize::new(0),
        }
    }

    /// Passes each regular file to one of the visitors, which are created one per thread.
    pub(super) fn run<V: FnMut(&Path) + Send>(&self, visitor: impl Fn() -> V) {
        let filter = &Filter::new(self.directory);
        let mut builder = WalkBuilder::new(self.directory);
        builder.standard_filters(false).build_parallel().run(|| {
            let (mut visit, mut parent) = (visitor(), Parent::default());
            Box::new(move |entry| {
                match entry {
                    _ if self.is_over() => return WalkState::Quit,
                    Ok(entry) if entry.depth() == 0 => {}
                    Ok(entry) if !parent.includes(filter, &entry) => return WalkState::Skip,
                    Ok(entry) if entry.file_type().is_some_and(|kind| kind.is_file()) => {
                        visit(entry.path());
                    }
                    Ok(_) => {}
                    Err(error) => self.report(error.to_string()),
                }
                WalkState::Continue
            })
        });
        for problem in filter.take_problems() {
            self.report(problem);
        }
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
        self.problem_count.fetch_add(1, Ordering::Relaxed);
    }

    /// Returns the name of a file relative to the directory. `Path::strip_prefix` is much slower.
    pub(super) fn relative(&self, path: &Path) -> String {
        let bytes = &path.as_os_str().as_bytes()[self.directory.as_os_str().len()..];
        let bytes = bytes.strip_prefix(b"/").unwrap_or(bytes);
        name_of(Path::new(std::ffi::OsStr::from_bytes(bytes)))
    }

    pub(super) fn finish(self) -> Summary {
        let describe = |first| match self.problem_count.into_inner() {
            1 => first,
            count => format!("{first}, and {} more", count - 1),
        };
        Summary {
            is_truncated: self.count.into_inner() > self.limit,
            problem: self.problem.into_inner().map(describe),
        }
    }
}

/// The directory of a thread's previous entry. It saves locking the filter for every file.
#[derive(Default)]
struct Parent {
    path: PathBuf,
    rules: Arc<Rules>,
}

impl Parent {
    fn includes(&mut self, filter: &Filter, entry: &DirEntry) -> bool {
        let path = entry.path().parent().unwrap_or(Path::new("/"));
        if self.path.as_os_str() != path.as_os_str() {
            (self.path, self.rules) = (path.to_owned(), filter.rules(path));
        }
        let is_directory = entry.file_type().is_some_and(|kind| kind.is_dir());
        filter.includes(&self.rules, entry.path(), is_directory)
    }
}

/// Lists up to `limit` files under a directory, by their relative names. Blocks.
pub fn list(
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
