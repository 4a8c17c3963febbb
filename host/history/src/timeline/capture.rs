//! Takes a snapshot: lists the project, and stores the files that have changed as far as they fit.

use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::mem;

use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use apex_core::sort::Sort;
use apex_sys::file::read_bounded;
use apex_sys::project;

use super::contents::Result;
use crate::project::git::objects::{OBJECT_LEN_MAX, Staged, has_contents};
use crate::project::survey::Survey;
use crate::storage::history::operations::Paths;
use crate::storage::history::snapshot::{Extent, Snapshot};
use crate::storage::history::timeline::{Start, Timeline};
use crate::storage::history::tree::{Entry, Gap, Kind, Source, Tree};
use crate::storage::history::{hash, now_ms};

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

pub(super) struct Capture<'a> {
    pub(super) timeline: &'a Timeline,
    pub(super) paths: &'a Paths,
    pub(super) copies: Copies,
    /// The author and the reason of new versions.
    pub(super) origin: [&'a str; 2],
}

/// A file that has to be read.
struct Candidate<'a> {
    name: String,
    entry: &'a mut Entry,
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
    /// Returns the previous snapshot, and the new one, which has yet to be saved.
    pub(super) fn run(&self) -> Result<[Snapshot; 2]> {
        let start = self.timeline.start()?;
        let is_confined = self.paths.is_confined;
        let may_widen =
            start.previous.extent != Extent::Paths || project::is_marked(&self.timeline.root);
        let whole = (!is_confined || may_widen).then(|| self.read(&start, false));
        let new = match whole {
            Some(result) if result.is_ok() || !is_confined => result?,
            _ => self.read(&start, true)?,
        };
        Ok([start.previous, new])
    }

    fn read(&self, start: &Start, is_partial: bool) -> Result<Snapshot> {
        let Start { previous, .. } = start;
        let root = &self.timeline.root;
        let fail = |why: &dyn std::fmt::Display| {
            let message = format!("cannot take a snapshot of {}: {why}", root.display());
            ErrorMessage::new(ErrorCode::System, message)
        };
        let (policy, started_ms) = (start.digest, now_ms());
        let keeps = |source: &Source, is_named| match source {
            _ if previous.policy != policy => false,
            Source::Version(..) => true,
            Source::Git(..) => !self.wants_copy(is_named),
            Source::Unlike(..) => false,
            Source::Nowhere(gap) => matches!(gap, Gap::Other(_)) && !is_named,
        };
        let survey = Survey {
            root,
            started_ms,
            paths: self.paths,
            is_partial,
            keeps: &keeps,
        };
        let mut disk = survey.run(&previous.disk).map_err(|it| fail(&it))?;
        let (count, mut pending, stored) = take_stock(&mut disk);
        let lens = pending.iter().map(|it| it.entry.stamp.len);
        let len: u64 = lens.filter(|it| *it <= start.policy.file_len_max()).sum();
        if self.paths.is_confined
            && !is_partial
            && (pending.len() > CASUAL_COUNT_MAX || len > CASUAL_LEN_MAX)
        {
            return Err(fail(&"too many files have changed"));
        }
        let wanted = len + pending.len() as u64 * VERSION_LEN + count * ENTRY_LEN;
        let room = self.room(start, wanted, stored)?;
        let all = room.all.checked_sub(count * ENTRY_LEN);
        let all =
            all.ok_or_else(|| fail(&"history.size has no room for its list of files; raise it"))?;
        self.fill(start, &mut pending, Room { all, ..room })?;
        let is_patch = is_partial && previous.extent != Extent::Paths;
        Ok(Snapshot {
            id: 0,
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
        })
    }

    const fn wants_copy(&self, is_named: bool) -> bool {
        matches!(
            (self.copies, is_named),
            (Copies::All, _) | (Copies::Named, true)
        )
    }

    /// A snapshot must push out neither its own versions nor a draft.
    fn room(&self, start: &Start, wanted: u64, stored: Vec<(u64, u64)>) -> Result<Room> {
        let stored_len: u64 = stored.iter().map(|(_, len)| len + VERSION_LEN).sum();
        let unnamed = (start.policy.store_len_max() / 2).saturating_sub(stored_len);
        let all = self
            .timeline
            .room(wanted)?
            .map_or(u64::MAX, |(room, running)| {
                let pinned = BTreeMap::from_iter(running.into_iter().chain(stored));
                room.saturating_sub(pinned.values().map(|len| len + VERSION_LEN).sum())
            });
        Ok(Room { all, unnamed })
    }

    fn fill(&self, start: &Start, files: &mut [Candidate<'_>], mut room: Room) -> Result<()> {
        if files.is_empty() {
            return Ok(());
        }
        let staged = LazyCell::new(|| Staged::read(&self.timeline.root));
        let is_named = |name: &str| self.paths.named.covers(name);
        let len: u64 = files
            .iter()
            .map(|it| it.entry.stamp.len + VERSION_LEN)
            .sum();
        if len > room.all.min(room.unnamed) {
            files.order_by_key(|it| {
                (
                    !is_named(&it.name),
                    staged.object(&it.name).is_some(),
                    it.entry.stamp.len,
                )
            });
        }
        let previous = Some(&start.previous).filter(|it| it.policy == start.digest);
        let by_inode = LazyCell::new(|| {
            let mut all = BTreeMap::new();
            if let Some(previous) = previous {
                previous
                    .disk
                    .visit("", &mut |_, _, it| _ = all.insert(it.stamp.inode, it));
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
            let may_use_git = obstacle.is_some() || !self.wants_copy(is_named);
            // The files of a directory that has moved keep their stamps.
            let moved = || by_inode.get(&entry.stamp.inode).copied();
            let old = previous.and_then(|it| it.entry(name));
            let old = old.or_else(|| is_many.then(moved)?.filter(|it| is_unchanged(it, entry)));
            let old = old.filter(|it| match it.source() {
                Some(Source::Version(..)) => obstacle.is_none(),
                _ => may_use_git,
            });
            let object = may_use_git.then(|| staged.object(name)).flatten();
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
            .filter(|it| is_unchanged(it, entry))
            .and_then(Entry::source);
        match (known, object, &obstacle) {
            (Some(it @ (Source::Version(..) | Source::Git(..))), ..) => {
                return Finding::Known(it.clone());
            }
            (Some(Source::Unlike(checked, _)), Some(object), Some(gap)) if checked == object => {
                return Finding::Known(Source::Unlike(object.into(), gap.clone()));
            }
            (_, None, Some(gap)) => return Finding::Known(Source::Nowhere(gap.clone())),
            _ => {}
        }
        let bytes = match read_bounded(&self.timeline.path(name), entry.stamp.len + GROWTH_LEN_MAX)
        {
            Ok(bytes) => bytes,
            Err(error) => {
                let why = Gap::Other(format!("it cannot be read: {error}"));
                return Finding::Known(Source::Nowhere(why));
            }
        };
        let hash = hash(&bytes);
        let same = old
            .filter(|it| it.hash() == Some(hash))
            .and_then(Entry::source);
        Finding::Known(match (same, object, obstacle) {
            (Some(source), ..) => source.clone(),
            (_, Some(object), _) if has_contents(object, &bytes) => {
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

/// Returns the number of entries, the files to read, and the reused versions with their lengths.
fn take_stock<'a>(tree: &'a mut Tree) -> (u64, Vec<Candidate<'a>>, Vec<(u64, u64)>) {
    let (mut count, mut pending, mut stored) = (0, Vec::new(), Vec::new());
    let mut rest = vec![(String::new(), tree)];
    while let Some((prefix, tree)) = rest.pop() {
        for (name, entry) in &mut tree.entries {
            count += 1;
            stored.extend(entry.version().map(|id| (id, entry.stamp.len)));
            if entry.gap() == Some(&Gap::Pending) {
                let name = format!("{prefix}{name}");
                pending.push(Candidate { name, entry });
            } else if let Kind::Directory(inner) = &mut entry.kind {
                rest.push((format!("{prefix}{name}/"), inner));
            }
        }
    }
    (count, pending, stored)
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
            let sources = capture.timeline.store(self.files, capture.origin)?;
            for (entry, source) in self.entries.into_iter().zip(sources) {
                entry.kind = Kind::File(source);
            }
        }
        Ok(())
    }
}
