//! Turns differences into the steps that take them back, at the places where the files are now.

use std::collections::BTreeMap;

use apex_core::protocol::v2::extension::timeline::Remark;

use super::differences::{self, Difference};
use crate::storage::history::snapshot::Snapshot;
use crate::storage::history::timeline::Timeline;
use crate::storage::history::tree::{Entry, Gap, Kind};

/// More ignored files than this in one directory are named by that directory.
const NAMED_COUNT_MAX: usize = 5;

/// The fields are in the order in which the steps are taken.
#[derive(Default)]
pub(super) struct Steps<'a> {
    /// Files to edit or remove.
    pub(super) edits: Vec<(String, Difference<'a>)>,
    /// Links, and directories that may turn out to be empty.
    pub(super) removals: Vec<(String, &'a Entry)>,
    /// From and to.
    pub(super) moves: Vec<[String; 2]>,
    pub(super) creations: Vec<(String, Difference<'a>)>,
    /// Of directories and of files without contents, by the name that they end up with.
    pub(super) modes: Vec<(String, u32)>,
    pub(super) problems: Vec<Remark>,
    pub(super) kept: Vec<Remark>,
}

/// Follows files from the end of a period to the present.
pub(super) struct Whereabouts<'a> {
    pub(super) now: &'a Snapshot,
    moves: BTreeMap<String, String>,
}

impl<'a> Whereabouts<'a> {
    pub(super) fn new(after: &'a Snapshot, now: &'a Snapshot) -> Self {
        let later = differences::between([after, now], true).into_iter();
        // An editor that saves may move the old file aside.
        let moves =
            later.filter(|it| it.names[0] != it.names[1] && now.entry(&it.names[0]).is_none());
        let moves = moves
            .map(
                |Difference {
                     names: [old, new], ..
                 }| (old, new),
            )
            .collect();
        Self { now, moves }
    }

    fn of_name(&self, name: &str) -> String {
        let ends = [name.len()]
            .into_iter()
            .chain(name.rmatch_indices('/').map(|it| it.0));
        let mut moved =
            ends.filter_map(|end| Some([self.moves.get(&name[..end])?, &name[end..]].concat()));
        moved.next().unwrap_or_else(|| name.into())
    }

    /// Saving gives a file another inode, but its versions follow it.
    fn of_file(&self, timeline: &Timeline, name: &str, entry: &Entry) -> String {
        let name = self.of_name(name);
        let version = entry.version().filter(|_| self.now.entry(&name).is_none());
        let known = version.and_then(|id| timeline.file_of(id).ok()?);
        known
            .map(|it| it.0)
            .filter(|it| self.now.entry(it).is_some())
            .unwrap_or(name)
    }
}

impl<'a> Steps<'a> {
    pub(super) fn plan(
        timeline: &Timeline,
        all: Vec<Difference<'a>>,
        places: &Whereabouts<'a>,
        keeps_new: bool,
    ) -> Self {
        let mut steps = Self::default();
        for mut change in all {
            let Some(new) = change.entries[1] else {
                steps.restore(places.of_name(&change.names[0]), change);
                continue;
            };
            let name = places.of_file(timeline, &change.names[1], new);
            let now = places.now.entry(&name);
            // The newer snapshot may have had room for it.
            if let Some(now) = now.filter(|it| {
                new.hash().is_none() && it.hash().is_some() && differences::is_same(new, it)
            }) {
                change.entries[1] = Some(now);
            }
            match change.entries[0] {
                None if keeps_new => {}
                None => steps.remove(name, change, now),
                Some(_) => steps.change(name, change, places),
            }
        }
        steps.removals.reverse();
        steps.moves.sort_by(|a, b| a[1].cmp(&b[1]));
        steps
    }

    fn restore(&mut self, name: String, change: Difference<'a>) {
        match change.entries[0].map(|old| (old, old.gap())) {
            None => self.edits.push((name, change)),
            Some((_, Some(gap))) => self.problems.push(Remark::new(name, gap.to_string())),
            Some((old, None)) => {
                let mode = old.mode.filter(|_| old.is_directory());
                self.modes.extend(mode.map(|it| (name.clone(), it)));
                self.creations.push((name, change));
            }
        }
    }

    fn remove(&mut self, name: String, change: Difference<'a>, now: Option<&Entry>) {
        let new = change.entries[1].expect("it is new");
        match (new.gap(), &new.kind) {
            (_, Kind::Directory(_)) => self.removals.push((name, new)),
            (None, Kind::File(_)) if !change.is_foreign => self.edits.push((name, change)),
            _ if now.is_none() => {}
            (Some(gap), _) => self.kept.push(Remark::new(name, gap.to_string())),
            _ if change.is_foreign => self
                .kept
                .push(Remark::new(name, "it was moved here, not created")),
            _ if new.is_ignored => self.kept.push(Remark::new(name, Gap::Ignored.to_string())),
            _ => self.removals.push((name, new)),
        }
    }

    fn change(&mut self, name: String, change: Difference<'a>, places: &Whereabouts<'a>) {
        let [old, new] = change
            .entries
            .map(|it| it.expect("it has existed at both ends"));
        let now = places.now.entry(&name);
        let home = match change.names[0] == change.names[1] {
            true => name.clone(),
            false => places.of_name(&change.names[0]),
        };
        if change.has_moved && now.is_some() {
            self.moves.push([name.clone(), home.clone()]);
        } else if change.has_moved
            && !places
                .now
                .entry(&home)
                .is_some_and(|it| differences::is_same(old, it))
        {
            self.problems.push(Remark::new(
                &home,
                format!("{name}, to which it was moved, is gone"),
            ));
        }
        if old.hash().is_some() && new.hash().is_some() {
            // A file that has only moved is not read.
            if change.names[0] == change.names[1]
                || !change.has_same_contents()
                || change.has_new_mode()
                || change.has_other_draft
            {
                self.edits.push((name, change));
            }
            return;
        }
        if !change.has_same_contents() && !now.is_some_and(|it| differences::is_same(old, it)) {
            let why = match (old.gap(), new.gap()) {
                (Some(gap), _) => gap.to_string(),
                (None, gap) => format!(
                    "its present contents cannot be kept, because {}",
                    gap.unwrap_or(&Gap::Pending)
                ),
            };
            self.problems.push(Remark::new(&home, why));
        } else if change.has_other_draft && change.names[0] == change.names[1] {
            let why = "its unsaved text has changed, but the file is not stored; see its history";
            self.kept.push(Remark::new(&home, why));
        }
        if change.has_new_mode() && now.is_some_and(|it| it.mode == new.mode) {
            self.modes.extend(old.mode.map(|mode| (home, mode)));
        }
    }
}

/// Replaces the many rows of an ignored directory with one.
pub(super) fn condense<T>(
    rows: Vec<T>,
    snapshots: [&Snapshot; 2],
    name: impl Fn(&T) -> &str,
    summary: impl Fn(String, Vec<T>) -> T,
) -> Vec<T> {
    let is_ignored = |path: &&str| {
        snapshots
            .iter()
            .any(|it| it.entry(path).is_some_and(|it| it.is_ignored))
    };
    let mut groups = BTreeMap::<String, Vec<T>>::new();
    for row in rows {
        let path = name(&row);
        let top = path
            .match_indices('/')
            .map(|(end, _)| &path[..end])
            .find(is_ignored);
        groups
            .entry(top.unwrap_or(path).into())
            .or_default()
            .push(row);
    }
    let condense = |(top, rows): (String, Vec<T>)| match rows.len() {
        ..=NAMED_COUNT_MAX => rows,
        _ => vec![summary(format!("{top}/"), rows)],
    };
    groups.into_iter().flat_map(condense).collect()
}
