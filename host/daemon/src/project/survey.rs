//! Lists a project for a snapshot. Unlike a walk, it also reports what is ignored.

use std::fs::{self, DirEntry, Metadata};
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};

use apex_history::apply::host::Survey;
use apex_history::model::paths::Paths;
use apex_history::model::stamp::{MODE_MASK, SETTLED_MS, Stamp};
use apex_history::model::tree::{DEPTH_MAX, Entry, Gap, Kind, Source, Tree};
use apex_replica::sort::Sort;
use apex_sys::project::VCS_MARKERS;
use rayon::prelude::*;

use super::changes::Pass;
use super::filter::{Filter, Rules};
use crate::storage::files::name_of;

/// The most entries that are not ignored.
const ENTRY_COUNT_MAX: usize = 200_000;
/// The most entries that are read in one ignored directory, which may hold a whole build.
const IGNORED_COUNT_MAX: usize = 1000;

struct Reader<'a> {
    survey: &'a Survey<'a>,
    pass: Option<&'a Pass<'a>>,
    filter: Filter,
    count: AtomicUsize,
}

/// A directory that is being read.
#[derive(Clone, Copy)]
struct Place<'a> {
    /// Relative, and with its slash.
    prefix: &'a str,
    depth: usize,
    previous: Option<&'a Tree>,
    /// In an ignored directory, how many more entries may be read.
    allowance: Option<&'a AtomicUsize>,
}

/// Returns a tree in which the files that have to be read are [`Gap::Pending`]. With a `pass`, only
/// the directories that have changed are listed. Blocks.
pub(crate) fn run(
    root: &Path,
    survey: &Survey<'_>,
    previous: &Tree,
    pass: Option<&Pass<'_>>,
) -> io::Result<Tree> {
    let reader = Reader {
        survey,
        pass,
        filter: Filter::new(root),
        count: AtomicUsize::new(0),
    };
    let top = Place {
        prefix: "",
        depth: 0,
        previous: Some(previous),
        allowance: None,
    };
    // The global pool may be busy compiling a tool.
    let pool = rayon::ThreadPoolBuilder::new().build();
    let kind = pool
        .map_err(io::Error::other)?
        .install(|| reader.directory(root, top))?;
    match kind {
        Kind::Directory(tree) if reader.count.into_inner() <= ENTRY_COUNT_MAX => Ok(tree),
        _ => Err(io::Error::new(
            io::ErrorKind::FileTooLarge,
            format!("it has over {ENTRY_COUNT_MAX} files; list some in .ignore"),
        )),
    }
}

impl Reader<'_> {
    fn directory(&self, path: &Path, at: Place<'_>) -> io::Result<Kind> {
        // Nothing in an ignored directory is stored, so it is not worth a watch.
        let is_ignored = at.allowance.is_some();
        let pass = if is_ignored { None } else { self.pass };
        if let Some(pass) = pass {
            if let Some(previous) = at.previous
                && self.survey.may_reuse
                && pass.is_unchanged(at.prefix)
            {
                let copy = previous.share();
                let mut count = 0;
                copy.visit("", &mut |_, _, entry| {
                    count += usize::from(!entry.is_ignored);
                });
                self.count.fetch_add(count, Ordering::Relaxed);
                return Ok(Kind::Directory(copy));
            }
            pass.watch(at.prefix, path);
        }

        let paths = self.survey.paths;
        let own = at.prefix.trim_end_matches('/');
        let allowance = at.allowance.filter(|_| !paths.at_risk.touches(own));
        let count_max = allowance.map_or(ENTRY_COUNT_MAX, |it| it.load(Ordering::Relaxed));
        let listed = fs::read_dir(path)?.take(count_max + 1);
        let named = listed.map(|it| it.map(|it| (name_of(it.file_name().as_ref()), it)));
        let mut found = named.collect::<io::Result<Vec<_>>>()?;
        let is_too_large = found.len() > count_max;
        match allowance {
            Some(_) if is_too_large => return Ok(Kind::Unread(Gap::Ignored)),
            Some(rest) => drop(rest.fetch_sub(found.len(), Ordering::Relaxed)),
            None if self.count.fetch_add(found.len(), Ordering::Relaxed) > ENTRY_COUNT_MAX => {
                return Ok(Kind::Unread(Gap::NoRoom));
            }
            None => {}
        }
        found.order_by(|a, b| a.0.cmp(&b.0));
        let is_wanted = |name: &str| {
            !self.survey.is_partial || paths.named.touches(&format!("{}{name}", at.prefix))
        };
        found.retain(|(name, _)| is_wanted(name));
        let rules = at.allowance.is_none().then(|| self.filter.rules(path));
        // An allowance must run out at the same entry each time.
        let chunk_len = if rules.is_some() { 1 } else { usize::MAX };
        let read = |(name, it): (String, DirEntry)| {
            let entry = self.entry(&name, &it, rules.as_deref(), at)?;
            if let Some(pass) = pass
                && entry.is_ignored
                && !VCS_MARKERS.contains(&name.as_str())
            {
                pass.ignore(at.prefix, it.file_name());
            }
            Some((name, entry))
        };
        let found = found.into_par_iter().with_min_len(chunk_len);
        let mut entries: Vec<_> = found.filter_map(read).collect();
        if let Some(previous) = at.previous.filter(|_| self.survey.is_partial) {
            entries.extend(
                previous
                    .entries
                    .iter()
                    .filter(|it| !is_wanted(&it.0))
                    .cloned(),
            );
            entries.order_by(|a, b| a.0.cmp(&b.0));
        }
        Ok(Kind::Directory(Tree {
            id: None,
            entries: entries.into(),
        }))
    }

    /// Returns none if it is gone. There are no rules in an ignored directory.
    fn entry(
        &self,
        name: &str,
        found: &DirEntry,
        rules: Option<&Rules>,
        at: Place<'_>,
    ) -> Option<Entry> {
        let unreadable = |error: io::Error| Gap::Other(format!("it cannot be read: {error}"));
        let metadata = match found.metadata() {
            Ok(metadata) => metadata,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return None,
            Err(_) => return Some(Entry::bare(Kind::Unknown)),
        };
        let path = found.path();
        let mut entry = Entry {
            kind: Kind::Unknown,
            mode: Some(metadata.mode() & MODE_MASK),
            stamp: self.stamp(&metadata),
            is_ignored: rules.is_none_or(|it| !self.filter.includes(it, &path, metadata.is_dir())),
        };
        let old = at.previous.and_then(|it| it.child(name));

        // Without this file, the restored files of a submodule would belong to no repository.
        let leads_to_repository = name == ".git" && at.depth > 0 && metadata.is_file();
        entry.is_ignored &= !leads_to_repository || rules.is_none();
        entry.kind = if VCS_MARKERS.contains(&name) && !leads_to_repository {
            // Only its existence matters.
            (
                entry.stamp.len,
                entry.stamp.modified_ns,
                entry.stamp.changed_ns,
            ) = (0, 0, 0);
            Kind::Unread(Gap::Other("it is version control metadata".into()))
        } else if metadata.is_symlink() {
            fs::read_link(&path).map_or(Kind::Unknown, |it| Kind::Link(name_of(&it)))
        } else if metadata.is_file() {
            Kind::File(self.source(name, &entry, old, at))
        } else if !metadata.is_dir() {
            Kind::File(Source::Nowhere(Gap::Other(
                "it is not a regular file".into(),
            )))
        } else if at.depth >= DEPTH_MAX {
            Kind::Unread(Gap::Other("it is nested too deeply".into()))
        } else {
            let allowance = AtomicUsize::new(IGNORED_COUNT_MAX);
            let inside = Place {
                prefix: &format!("{}{name}/", at.prefix),
                depth: at.depth + 1,
                previous: old.and_then(Entry::tree),
                allowance: at.allowance.or(entry.is_ignored.then_some(&allowance)),
            };
            let kind = self.directory(&path, inside);
            kind.unwrap_or_else(|error| Kind::Unread(unreadable(error)))
        };
        Some(entry)
    }

    /// As in git's index, a stamp that cannot be trusted is made to differ from the next one.
    fn stamp(&self, metadata: &Metadata) -> Stamp {
        let mut stamp = Stamp::of(metadata);
        let settled_ms = self.survey.started_ms.saturating_sub(SETTLED_MS);
        if metadata.is_dir() || stamp.changed_ns / 1_000_000 >= settled_ms.cast_signed() {
            stamp.changed_ns = 0;
        }
        stamp
    }

    fn source(&self, name: &str, entry: &Entry, old: Option<&Entry>, at: Place<'_>) -> Source {
        let Paths { named, at_risk, .. } = self.survey.paths;
        let path = || format!("{}{name}", at.prefix);
        if entry.is_ignored && (at_risk.is_empty() || !at_risk.covers(&path())) {
            return Source::Nowhere(Gap::Ignored);
        }
        let is_named = !named.is_empty() && named.covers(&path());
        match old.filter(|old| old.stamp == entry.stamp && old.stamp.changed_ns != 0) {
            Some(Entry {
                kind: Kind::File(it),
                ..
            }) if (self.survey.keeps)(it, is_named) => it.clone(),
            _ => Source::Nowhere(Gap::Pending),
        }
    }
}
