//! Takes a snapshot: lists the project, and stores the files that have changed as far as they fit.

use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::{io, mem};

use apex_replica::sort::Sort;
use apex_sys::project;

use super::withholding::{Candidate, Untracked, Withholding};
use crate::apply::git;
use crate::apply::host::{Host, OBJECT_LEN_MAX, Survey};
use crate::clock::now_ms;
use crate::error::{HistoryError, Result};
use crate::model::hash::{hash, is_git_object_of};
use crate::model::ids::VersionId;
use crate::model::paths::Paths;
use crate::model::repository::{GIT_NAME, GitState};
use crate::model::snapshot::{Captured, Extent, Snapshot};
use crate::model::tree::{Entry, Gap, Kind, Source, Tree};
use crate::service::timeline::{Provenance, Start, Timeline};
use crate::store::retention::Capacity;

/// A slice ends at this many files, or bytes.
const SLICE_COUNT: usize = 256;
const SLICE_LEN: usize = 2 << 20;
/// The space that a version takes in the store besides its contents, and that of an entry.
const VERSION_LEN: u64 = 512;
const ENTRY_LEN: u64 = 100;
/// How much a file may grow between being listed and being read.
const GROWTH_LEN_MAX: u64 = 64 << 10;
/// An operation on a few paths covers the whole project only if it has to read no more than this.
const CASUAL_COUNT_MAX: usize = 2000;
const CASUAL_LEN_MAX: u64 = 64 << 20;

/// Which files are stored although git has their contents.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Copies {
    /// The repository itself may be about to change in any way.
    All,
    Named,
    None,
}

impl Copies {
    const fn includes(self, is_named: bool) -> bool {
        match self {
            Self::All => true,
            Self::Named => is_named,
            Self::None => false,
        }
    }
}

pub(super) struct Capture<'a> {
    pub(super) timeline: &'a Timeline,
    pub(super) host: &'a dyn Host,
    pub(super) paths: &'a Paths,
    pub(super) copies: Copies,
    pub(super) untracked: Untracked,
    pub(super) provenance: Provenance<'a>,
}

enum Finding {
    Known(Source),
    ToStore(Vec<u8>),
}

/// The bytes that are left for all files, and for those that the operation does not name.
struct Room {
    all: u64,
    unnamed: u64,
}

impl Capture<'_> {
    pub(super) fn run(&self) -> Result<Captured> {
        let start = self.timeline.start()?;
        let is_confined = self.paths.is_confined;
        let may_widen =
            start.previous.extent != Extent::Paths || project::is_marked(&self.timeline.root);
        let whole = (!is_confined || may_widen).then(|| self.read(&start, false));
        let new = match whole {
            Some(result) if result.is_ok() || !is_confined => result?,
            _ => self.read(&start, true)?,
        };
        Ok(Captured {
            previous: start.previous,
            new,
        })
    }

    fn read(&self, start: &Start, is_partial: bool) -> Result<Snapshot> {
        let Start { previous, .. } = start;
        let root = &self.timeline.root;
        let explain = |why: &dyn std::fmt::Display| {
            format!("cannot take a snapshot of {}: {why}", root.display())
        };

        let policy = start.digest;
        let started_ms = now_ms();
        let copies = self.copies;
        let keeps = |source: &Source, is_named| match source {
            _ if previous.policy != policy => false,
            Source::Version(..) => true,
            Source::Git(..) => !copies.includes(is_named),
            Source::Unlike(..) => false,
            Source::Nowhere(gap) => matches!(gap, Gap::Other(_)) && !is_named,
        };
        let survey = Survey {
            started_ms,
            paths: self.paths,
            is_partial,
            may_reuse: previous.extent == Extent::Whole && previous.policy == policy,
            keeps: &keeps,
        };
        let mut disk =
            self.host
                .survey(&survey, &previous.disk)
                .map_err(|error| match error.kind() {
                    io::ErrorKind::FileTooLarge => HistoryError::TooLarge(explain(&error)),
                    _ => HistoryError::Failed(explain(&error)),
                })?;

        let Stock {
            count,
            mut pending,
            stored,
        } = take_stock(&mut disk);
        let sorter = Withholding {
            untracked: self.untracked,
            timeline: self.timeline,
            host: self.host,
            paths: self.paths,
            previous,
            secrets: &start.policy.secrets,
        };
        sorter.sort_out(&mut pending)?;

        let lens = pending.iter().map(|file| file.entry.stamp.len);
        let len: u64 = lens.filter(|len| *len <= start.policy.file_len_max()).sum();
        if self.paths.is_confined
            && !is_partial
            && (pending.len() > CASUAL_COUNT_MAX || len > CASUAL_LEN_MAX)
        {
            return Err(HistoryError::Failed(explain(
                &"too many files have changed",
            )));
        }

        let wanted = len + pending.len() as u64 * VERSION_LEN + count * ENTRY_LEN;
        let room = self.room(start, wanted, stored)?;
        let all = room.all.checked_sub(count * ENTRY_LEN);
        let all = all.ok_or_else(|| {
            HistoryError::Failed(explain(
                &"history.size has no room for its list of files; raise it",
            ))
        })?;
        self.fill(start, &mut pending, Room { all, ..room })?;

        let is_patch = is_partial && previous.extent != Extent::Paths;
        Ok(Snapshot {
            id: None,
            disk,
            unsaved: start.unsaved.clone(),
            extent: match (is_partial, is_patch) {
                (false, _) => Extent::Whole,
                (true, true) => Extent::Patched,
                (true, false) => Extent::Paths,
            },
            started_ms: if is_patch {
                previous.started_ms
            } else {
                started_ms
            },
            last_version: start.last_version,
            policy: if is_partial { previous.policy } else { policy },
            repository: self.read_repository(previous),
            last_operation: None,
        })
    }

    /// The files are worth a snapshot even if git is missing or fails.
    fn read_repository(&self, previous: &Snapshot) -> Option<GitState> {
        let git = self.host.git()?;
        if git.is_unchanged() && previous.repository.is_some() {
            return previous.repository.clone();
        }

        // An operation that may change the repository always asks git itself.
        let is_about_files = self.paths.is_confined && !self.paths.named.covers(GIT_NAME);
        let state = if is_about_files {
            git::read::remembered_state(git, now_ms())
        } else {
            git::read::state(git)
        };
        state
            .inspect_err(|error| tracing::debug!("cannot read git's state: {error}"))
            .ok()
    }

    /// A snapshot must push out neither its own versions nor a draft.
    fn room(&self, start: &Start, wanted: u64, stored: Vec<(VersionId, u64)>) -> Result<Room> {
        let stored_len: u64 = stored.iter().map(|(_, len)| len + VERSION_LEN).sum();
        let unnamed = (start.policy.store_len_max() / 2).saturating_sub(stored_len);
        let all = match self.timeline.capacity(wanted)? {
            Capacity::Enough => u64::MAX,
            Capacity::Limited { len, mut pinned } => {
                pinned.extend(stored);
                len.saturating_sub(pinned.values().map(|len| len + VERSION_LEN).sum())
            }
        };
        Ok(Room { all, unnamed })
    }

    fn fill(&self, start: &Start, files: &mut [Candidate<'_>], mut room: Room) -> Result<()> {
        if files.is_empty() {
            return Ok(());
        }

        let is_named = |name: &str| self.paths.named.covers(name);
        let len: u64 = files
            .iter()
            .map(|file| file.entry.stamp.len + VERSION_LEN)
            .sum();
        if len > room.all.min(room.unnamed) {
            files.order_by_key(|file| {
                (
                    !is_named(&file.name),
                    self.host.staged_object(&file.name).is_some(),
                    file.entry.stamp.len,
                )
            });
        }

        let previous = Some(&start.previous).filter(|previous| previous.policy == start.digest);
        let by_inode = LazyCell::new(|| {
            let mut all = BTreeMap::new();
            if let Some(previous) = previous {
                previous
                    .disk
                    .visit("", &mut |_, _, old| _ = all.insert(old.stamp.inode, old));
            }
            all
        });

        let is_many = files.len() > SLICE_COUNT;
        let mut slice = Slice::default();
        for Candidate { name, entry } in files {
            let cost = entry.stamp.len + VERSION_LEN;
            let is_named = is_named(name);
            let obstacle = match entry.stamp.len {
                len if len > start.policy.file_len_max() => Some(Gap::TooLarge),
                _ if cost > room.all || !is_named && cost > room.unnamed => Some(Gap::NoRoom),
                _ => None,
            };
            let may_use_git = obstacle.is_some() || !self.copies.includes(is_named);

            // The files of a directory that has moved keep their stamps.
            let moved = || by_inode.get(&entry.stamp.inode).copied();
            let old = previous.and_then(|previous| previous.entry(name));
            let old = old.or_else(|| is_many.then(moved)?.filter(|old| is_unchanged(old, entry)));
            let old = old.filter(|old| match old.source() {
                Some(Source::Version(..)) => obstacle.is_none(),
                _ => may_use_git,
            });
            let object = may_use_git.then(|| self.host.staged_object(name)).flatten();
            let finding = self.look_at(name, entry, old, object, obstacle);

            if matches!(
                finding,
                Finding::ToStore(_) | Finding::Known(Source::Version(..))
            ) {
                room.all -= cost;
                room.unnamed = room.unnamed.saturating_sub(cost);
            }
            match finding {
                Finding::Known(source) => entry.kind = Kind::File(source),
                Finding::ToStore(bytes) => slice.push(name, entry, bytes),
            }

            if slice.files.len() >= SLICE_COUNT || slice.len >= SLICE_LEN {
                mem::take(&mut slice).store(self)?;
            }
        }
        slice.store(self)
    }

    /// `old` and `object` may have the file's contents. `obstacle` keeps it from being stored.
    fn look_at(
        &self,
        name: &str,
        entry: &Entry,
        old: Option<&Entry>,
        object: Option<&[u8]>,
        obstacle: Option<Gap>,
    ) -> Finding {
        let object = object.filter(|_| entry.stamp.len <= OBJECT_LEN_MAX);
        let known = old
            .filter(|old| is_unchanged(old, entry))
            .and_then(Entry::source);
        match (known, object, &obstacle) {
            (Some(source @ (Source::Version(..) | Source::Git(..))), ..) => {
                return Finding::Known(source.clone());
            }
            (Some(Source::Unlike(checked, _)), Some(object), Some(gap)) if checked == object => {
                return Finding::Known(Source::Unlike(object.into(), gap.clone()));
            }
            (_, None, Some(gap)) => return Finding::Known(Source::Nowhere(gap.clone())),
            _ => {}
        }

        let bytes = match self
            .host
            .read(&self.timeline.path(name), entry.stamp.len + GROWTH_LEN_MAX)
        {
            Ok(bytes) => bytes,
            Err(error) => {
                let why = Gap::Other(format!("it cannot be read: {error}"));
                return Finding::Known(Source::Nowhere(why));
            }
        };

        let hash = hash(&bytes);
        let same = old
            .filter(|old| old.hash() == Some(hash))
            .and_then(Entry::source);
        Finding::Known(match (same, object, obstacle) {
            (Some(source), ..) => source.clone(),
            (_, Some(object), _) if is_git_object_of(object, &bytes) => {
                Source::Git(object.into(), hash)
            }
            (_, object, Some(gap)) => Source::Unlike(object.unwrap_or_default().into(), gap),
            (_, _, None) => return Finding::ToStore(bytes),
        })
    }
}

fn is_unchanged(old: &Entry, new: &Entry) -> bool {
    old.stamp == new.stamp && old.stamp.changed_ns != 0
}

/// The contents of a tree that has just been listed.
#[derive(Default)]
struct Stock<'a> {
    count: u64,
    pending: Vec<Candidate<'a>>,
    /// The versions that it reuses, with their lengths.
    stored: Vec<(VersionId, u64)>,
}

impl Stock<'_> {
    fn add(&mut self, entry: &Entry) {
        self.count += 1;
        self.stored
            .extend(entry.version().map(|id| (id, entry.stamp.len)));
    }
}

fn take_stock(tree: &mut Tree) -> Stock<'_> {
    let mut stock = Stock::default();
    let mut rest = vec![(String::new(), tree)];
    while let Some((prefix, tree)) = rest.pop() {
        // A tree that has a row has no file left to read, and so it can stay shared.
        if tree.id.is_some() {
            tree.visit("", &mut |_, _, entry| stock.add(entry));
            continue;
        }

        for (name, entry) in tree.entries_mut() {
            stock.add(entry);
            if entry.gap() == Some(&Gap::Pending) {
                let name = format!("{prefix}{name}");
                stock.pending.push(Candidate { name, entry });
            } else if let Kind::Directory(inner) = &mut entry.kind {
                rest.push((format!("{prefix}{name}/"), inner));
            }
        }
    }
    stock
}

/// Files that are stored in one transaction.
#[derive(Default)]
struct Slice<'a> {
    files: Vec<(String, Vec<u8>)>,
    entries: Vec<&'a mut Entry>,
    len: usize,
}

impl<'a> Slice<'a> {
    fn push(&mut self, name: &str, entry: &'a mut Entry, bytes: Vec<u8>) {
        self.len += bytes.len();
        self.files.push((name.into(), bytes));
        self.entries.push(entry);
    }

    fn store(self, capture: &Capture<'_>) -> Result<()> {
        if !self.files.is_empty() {
            let sources = capture.timeline.store(self.files, capture.provenance)?;
            for (entry, source) in self.entries.into_iter().zip(sources) {
                entry.kind = Kind::File(source);
            }
        }
        Ok(())
    }
}
