//! Tells servers of changes to ignored files, such as installed packages and generated code.
//!
//! `files.watch` leaves those out, so this watches a bounded set of single directories:
//!
//! 1. Those from the project's root down to each open file.
//! 2. The other trees in them, level by level. They take turns, so that a huge one cannot use up
//!    the limit.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeSet, VecDeque};
use std::rc::{Rc, Weak};
use std::time::Duration;

use apex_sdk::{FileChange, RequestEvent, Result, directories, files, permissions};

use super::listings::Listings;
use crate::document::parent;
use crate::protocol::uri;
use crate::server::Server;
use crate::tasks::{self, Signal, Slot, logged};

const WATCHED_COUNT_MAX: usize = 1000;
/// A directory with more files is a build's output, and too costly to read after every change.
const FILE_COUNT_MAX: usize = 2000;
/// The most new directories whose contents are announced at once.
const NEW_COUNT_MAX: usize = 2000;
/// Beyond this, the other directories wait for the next message.
const CHANGE_COUNT_MAX: usize = 20_000;
/// Collects a burst of changes, and lets `files.watch` report its share first.
const DELAY: Duration = Duration::from_millis(300);
/// After this many directories, the tool's other work gets a turn.
const BATCH_COUNT: usize = 32;
const PAUSE: Duration = Duration::from_millis(5);

/// The watch of one project. It starts with the first server that watches any files.
#[derive(Default)]
pub struct IgnoredFiles {
    shared: Rc<Shared>,
    task: Slot,
    has_started: bool,
}

/// The work that the task has yet to do.
#[derive(Default)]
struct Shared {
    servers: RefCell<Vec<Weak<Server>>>,
    /// The host's watches, oldest first. Each runs until the next has begun.
    requests: RefCell<Vec<u64>>,
    dirty: RefCell<BTreeSet<String>>,
    /// The directories that the newest watch adds. They can change before it has begun.
    joining: RefCell<BTreeSet<String>>,
    reported: RefCell<Vec<FileChange>>,
    has_work: Cell<bool>,
    signal: Signal,
}

struct Watcher {
    project: String,
    shared: Rc<Shared>,
    listings: Listings,
    watched: BTreeSet<String>,
    /// The directories that have had too many files, so that they are not read again.
    huge: BTreeSet<String>,
    read_count: usize,
}

impl IgnoredFiles {
    /// Takes a server that has registered watchers or opened a file.
    pub fn serve(&mut self, server: &Rc<Server>) {
        let mut servers = self.shared.servers.borrow_mut();
        servers.retain(|known| {
            known
                .upgrade()
                .is_some_and(|known| !Rc::ptr_eq(&known, server))
        });
        servers.push(Rc::downgrade(server));
        self.shared.wake();

        if !std::mem::replace(&mut self.has_started, true) {
            let watcher = Watcher::new(server.project.clone(), Rc::clone(&self.shared));
            self.task.start(watcher.run());
        }
    }

    /// Takes the changes that `files.watch` has reported.
    pub fn exclude(&self, changes: &[FileChange]) {
        if self.has_started {
            self.shared.reported.borrow_mut().extend_from_slice(changes);
            self.shared.wake();
        }
    }

    /// Handles an event if it belongs to this watch. Fails if that has ended.
    pub fn handle(&self, request: u64, event: &RequestEvent) -> Result {
        let mut requests = self.shared.requests.borrow_mut();
        let Some(index) = requests.iter().position(|own| *own == request) else {
            return Ok(());
        };

        match event {
            RequestEvent::Changed(changes) => {
                requests.drain(..index).for_each(files::cancel);
                let mut dirty = self.shared.dirty.borrow_mut();
                dirty.extend(changes.iter().map(|change| change.path.clone()));
                if requests.len() == 1 {
                    dirty.append(&mut self.shared.joining.borrow_mut());
                }
                self.shared.wake();
            }
            RequestEvent::Finished(Err(error)) => {
                requests.remove(index);
                return Err(error.clone());
            }
            _ => {}
        }
        Ok(())
    }
}

impl Drop for IgnoredFiles {
    fn drop(&mut self) {
        self.shared
            .requests
            .take()
            .into_iter()
            .for_each(files::cancel);
    }
}

impl Shared {
    fn wake(&self) {
        self.has_work.set(true);
        self.signal.notify();
    }
}

impl Watcher {
    fn new(project: String, shared: Rc<Shared>) -> Self {
        Self {
            project,
            shared,
            listings: Listings::default(),
            watched: BTreeSet::new(),
            huge: BTreeSet::new(),
            read_count: 0,
        }
    }

    async fn run(mut self) -> Result {
        let shared = Rc::clone(&self.shared);
        loop {
            shared.has_work.set(false);
            let servers = Vec::from_iter(shared.servers.borrow().iter().filter_map(Weak::upgrade));
            let changes = self.find_changes(&servers).await;
            let chosen = self.choose(&servers).await;
            logged(self.watch(chosen));
            for server in servers {
                server.files_changed(&changes);
            }

            shared.signal.wait_until(|| shared.has_work.get()).await;
            tasks::sleep(DELAY).await;
        }
    }

    async fn find_changes(&mut self, servers: &[Rc<Server>]) -> Vec<FileChange> {
        let is_wanted = |path: &str| servers.iter().any(|server| server.watches_contents(path));
        let mut pending = VecDeque::from_iter(self.shared.dirty.take());
        let (mut changes, mut new_count) = (Vec::new(), 0);
        loop {
            for change in self.shared.reported.take() {
                self.listings.note(&change);
            }
            if changes.len() >= CHANGE_COUNT_MAX {
                self.shared.dirty.borrow_mut().extend(pending);
                self.shared.wake();
                return changes;
            }
            let Some(directory) = pending.pop_front() else {
                return changes;
            };

            for added in self.listings.refresh(&directory, is_wanted, &mut changes) {
                if new_count < NEW_COUNT_MAX && may_descend() {
                    new_count += 1;
                    self.listings.add_empty(&added);
                    pending.push_back(added);
                }
            }
            self.count_read().await;
        }
    }

    /// Returns the directories to watch, and reads those that are not known yet.
    async fn choose(&mut self, servers: &[Rc<Server>]) -> BTreeSet<String> {
        let mut chosen = BTreeSet::new();
        let mut trees = VecDeque::new();
        let leading = self.above_open_files(servers);
        for directory in &leading {
            if chosen.len() < WATCHED_COUNT_MAX && self.read(directory).await {
                let mut roots = self.trees_in(directory);
                roots.retain(|root| !leading.contains(root));
                trees.extend(roots.into_iter().map(|root| VecDeque::from([root])));
                chosen.insert(directory.clone());
            }
        }

        while chosen.len() < WATCHED_COUNT_MAX
            && let Some(mut tree) = trees.pop_front()
        {
            let Some(directory) = tree.pop_front() else {
                continue;
            };
            if self.may_watch(&directory).await {
                if tree.len() < WATCHED_COUNT_MAX {
                    tree.extend(self.trees_in(&directory));
                }
                chosen.insert(directory);
            }
            trees.push_back(tree);
        }
        chosen
    }

    fn above_open_files(&self, servers: &[Rc<Server>]) -> BTreeSet<String> {
        let mut directories = BTreeSet::from([self.project.clone()]);
        for document in servers.iter().flat_map(|server| server.documents()) {
            if document.file.project != self.project {
                continue;
            }
            let mut directory = parent(&document.file.path);
            while uri::relative(directory, &self.project).is_some()
                && directories.insert(directory.into())
            {
                directory = parent(directory);
            }
        }
        directories
    }

    /// Returns the directories in one that may be entered.
    fn trees_in(&self, directory: &str) -> Vec<String> {
        if !may_descend() {
            return Vec::new();
        }
        let names = self.listings.directories(directory).take(WATCHED_COUNT_MAX);
        names.map(|name| format!("{directory}/{name}")).collect()
    }

    async fn may_watch(&mut self, directory: &str) -> bool {
        if self.huge.contains(directory) || !self.read(directory).await {
            return false;
        }
        let is_huge = self.listings.file_count(directory) > FILE_COUNT_MAX;
        if is_huge {
            self.huge.insert(directory.into());
        }
        !is_huge
    }

    /// Returns whether a directory is known, after reading it if necessary.
    async fn read(&mut self, directory: &str) -> bool {
        if self.listings.has(directory) {
            return true;
        }
        self.count_read().await;
        self.listings.add(directory)
    }

    async fn count_read(&mut self) {
        self.read_count += 1;
        if self.read_count.is_multiple_of(BATCH_COUNT) {
            tasks::sleep(PAUSE).await;
        }
    }

    fn watch(&mut self, chosen: BTreeSet<String>) -> Result {
        self.listings.keep_only(&chosen);
        if chosen == self.watched {
            return Ok(());
        }

        let request = directories::watch_directories(&Vec::from_iter(chosen.iter().cloned()))?;
        self.shared.requests.borrow_mut().push(request);
        let joining = chosen.difference(&self.watched).cloned();
        self.shared.joining.borrow_mut().extend(joining);
        self.watched = chosen;
        Ok(())
    }
}

/// Without this permission, reading a nested repository would ask the user to trust it.
fn may_descend() -> bool {
    permissions::is_granted("dir.read", "open-project")
}
