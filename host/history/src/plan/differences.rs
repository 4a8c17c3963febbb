//! Compares two snapshots, and recognizes what has moved.

use std::collections::{BTreeMap, BTreeSet};

use crate::model::paths::Paths;
use crate::model::snapshot::Snapshot;
use crate::model::tree::{Entry, Kind, Tree};

/// File times come from a coarse clock, which can be this far behind.
const CLOCK_LAG_MS: u64 = 50;

type Entries<'a> = BTreeMap<String, &'a Entry>;

/// One file, link or directory at two moments. It has no entries if only its buffer has changed.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(crate) struct Difference<'a> {
    /// Both are the same unless it has moved.
    pub(crate) names: [String; 2],
    pub(crate) entries: [Option<&'a Entry>; 2],
    /// Whether it has moved, other than with its directory.
    pub(crate) has_moved: bool,
    /// Whether it has appeared without being created, as from outside the project.
    pub(crate) is_foreign: bool,
    /// Whether its inode had another name in the project.
    pub(crate) is_from_project: bool,
    /// Whether its unsaved text may have changed.
    pub(crate) has_other_draft: bool,
}

impl<'a> Difference<'a> {
    pub(crate) fn at(name: &str, entries: [Option<&'a Entry>; 2]) -> Self {
        Self {
            names: [name.into(), name.into()],
            entries,
            has_moved: false,
            is_foreign: false,
            is_from_project: false,
            has_other_draft: false,
        }
    }

    pub(crate) fn names(&self) -> [&str; 2] {
        self.names.each_ref().map(String::as_str)
    }

    /// Returns whether it has moved, by itself or with its directory.
    pub(crate) fn has_new_name(&self) -> bool {
        self.names[0] != self.names[1]
    }

    /// Returns whether an operation on these paths can have made it.
    pub(crate) fn is_within(&self, paths: &Paths) -> bool {
        !paths.is_confined || self.names.iter().any(|name| paths.named.touches(name))
    }

    /// Returns whether both sides are the same, apart from their names and permissions.
    pub(crate) fn has_same_contents(&self) -> bool {
        match self.entries {
            [Some(old), Some(new)] => is_same(old, new),
            [old, new] => old.is_none() && new.is_none(),
        }
    }

    pub(crate) fn has_new_mode(&self) -> bool {
        let modes = self.entries.map(|entry| entry?.mode);
        matches!(modes, [Some(old), Some(new)] if old != new)
    }

    /// Returns whether more than its unsaved text has changed.
    pub(crate) fn is_on_disk(&self) -> bool {
        self.has_new_name() || self.has_new_mode() || !self.has_same_contents()
    }

    pub(crate) fn is_ignored(&self) -> bool {
        let is_unstored = |entry: &&Entry| entry.is_ignored && entry.hash().is_none();
        self.entries.iter().any(Option::is_some) && self.entries.iter().flatten().all(is_unstored)
    }

    /// Returns whether it is only a directory, whose entries have their own differences.
    pub(crate) fn is_listed_directory(&self) -> bool {
        let is_listed = |entry: &Entry| entry.tree().is_some();
        match self.entries {
            [Some(old), Some(new)] => (is_listed(old) || is_listed(new)) && is_same(old, new),
            [old, new] => old.or(new).is_some_and(is_listed),
        }
    }
}

/// Returns the differences, in the order of their later names.
pub(crate) fn between(ends: [&Snapshot; 2], follows_moves: bool) -> Vec<Difference<'_>> {
    let [mut olds, mut news] = [Entries::new(), Entries::new()];
    collect("", ends.map(|end| Some(&end.disk)), [&mut olds, &mut news]);

    let by_inode = BTreeMap::from_iter(
        olds.iter()
            .map(|(name, entry)| (entry.stamp.inode, name.clone())),
    );
    let former = |entry: &Entry| {
        let name = by_inode.get(&entry.stamp.inode)?;
        is_identical(ends[0].entry(name)?, entry).then_some(name)
    };

    let mut origins = BTreeMap::new();
    let mut claimed = BTreeSet::new();
    if follows_moves {
        for (name, entry) in &news {
            // A stored file that has replaced another, or has been replaced, is an edit.
            let is_edit = |old: &String| {
                olds[old].hash().is_some() && (news.contains_key(old) || olds.contains_key(name))
            };
            let stays = |old: &String| {
                news.get(old)
                    .is_some_and(|entry| is_identical(olds[old], entry))
            };
            if let Some(old) = former(entry).filter(|old| !stays(old) && !is_edit(old))
                && claimed.insert(old.clone())
            {
                origins.insert(name.clone(), old.clone());
            }
        }
        add_rewritten([&olds, &news], &mut origins, &mut claimed);
    }

    let born_ns = ends[0]
        .started_ms
        .saturating_sub(CLOCK_LAG_MS)
        .cast_signed()
        * 1_000_000;
    let mut all = Vec::new();
    for (name, new) in &news {
        let implied = match name.rsplit_once('/') {
            Some((parent, last)) => origins.get(parent).map(|old| format!("{old}/{last}")),
            None => Some(name.clone()),
        };
        let is_peer = |old: &&String| olds.get(*old).is_some_and(|entry| is_same_sort(entry, new));
        if !origins.contains_key(name)
            && let Some(old) = implied.as_ref().filter(is_peer)
            && claimed.insert(old.clone())
        {
            origins.insert(name.clone(), old.clone());
        }
        let origin = origins.get(name);
        all.push(Difference {
            names: [origin.unwrap_or(name).clone(), name.clone()],
            entries: [origin.map(|old| olds[old]), Some(*new)],
            has_moved: origin.is_some() && origin != implied.as_ref(),
            is_foreign: origin.is_none()
                && (1..born_ns).contains(&new.stamp.born_ns)
                && former(new).is_none(),
            is_from_project: former(new).is_some(),
            has_other_draft: false,
        });
    }

    let gone = olds.iter().filter(|(name, _)| !claimed.contains(*name));
    all.extend(gone.map(|(name, old)| Difference::at(name, [Some(*old), None])));
    drop_unknown(&mut all);
    all.retain(Difference::is_on_disk);
    add_buffers(&mut all, ends);
    all.sort_by(|a, b| a.names[1].cmp(&b.names[1]));
    all
}

/// Git moves a file by writing a new one. Such a move is recognized by its unique contents.
fn add_rewritten(
    ends: [&Entries<'_>; 2],
    origins: &mut BTreeMap<String, String>,
    claimed: &mut BTreeSet<String>,
) {
    let mut by_hash = BTreeMap::<_, [Vec<&String>; 2]>::new();
    for end in 0..2 {
        for (name, entry) in ends[end]
            .iter()
            .filter(|(name, _)| !ends[1 - end].contains_key(*name))
        {
            let is_taken = if end == 0 {
                claimed.contains(name)
            } else {
                origins.contains_key(name)
            };
            if let Some(hash) = entry.hash()
                && !is_taken
                && entry.stamp.len > 0
            {
                by_hash.entry(hash).or_default()[end].push(name);
            }
        }
    }
    for [olds, news] in by_hash.values() {
        if let ([old], [new]) = (&olds[..], &news[..]) {
            claimed.insert((*old).clone());
            origins.insert((*new).clone(), (*old).clone());
        }
    }
}

/// Gathers the entries that differ in any way, with everything in them.
fn collect<'a>(prefix: &str, trees: [Option<&'a Tree>; 2], [olds, news]: [&mut Entries<'a>; 2]) {
    let [mut old, mut new] = trees.map(|tree| {
        tree.map_or(&[][..], |tree| &tree.entries[..])
            .iter()
            .peekable()
    });
    while let Some(name) = [old.peek(), new.peek()]
        .into_iter()
        .flatten()
        .map(|(name, _)| name)
        .min()
    {
        let pair = [&mut old, &mut new].map(|side| {
            side.next_if(|(next, _)| next == name)
                .map(|(_, entry)| entry)
        });
        if pair[0] == pair[1]
            || pair
                .iter()
                .flatten()
                .any(|entry| entry.kind == Kind::Unknown)
        {
            continue;
        }
        let path = format!("{prefix}{name}");
        olds.extend(pair[0].map(|entry| (path.clone(), entry)));
        news.extend(pair[1].map(|entry| (path.clone(), entry)));
        let inner = pair.map(|entry| entry?.tree());
        if inner[0] != inner[1] {
            collect(&format!("{path}/"), inner, [olds, news]);
        }
    }
}

/// Nothing counts as new or deleted in a directory that only one side has read.
fn drop_unknown(all: &mut Vec<Difference<'_>>) {
    let mut unknown = [Vec::new(), Vec::new()];
    for change in all.iter() {
        if let [Some(old), Some(new)] = change.entries
            && old.tree().is_some() != new.tree().is_some()
        {
            let side = usize::from(new.tree().is_some());
            unknown[side].push(format!("{}/", change.names[side]));
        }
    }
    all.retain(|change| {
        let is_inside = |side: usize| {
            unknown[side]
                .iter()
                .any(|at| change.names[side].starts_with(at))
        };
        !(0..2).any(|side| change.entries[1 - side].is_none() && is_inside(side))
    });
}

fn add_buffers<'a>(all: &mut Vec<Difference<'a>>, ends: [&'a Snapshot; 2]) {
    for name in BTreeSet::from_iter(ends.iter().flat_map(|end| end.unsaved.keys())) {
        let is_file = |entry: &&Entry| matches!(entry.kind, Kind::File(_));
        if ends[0].unsaved.get(name) != ends[1].unsaved.get(name)
            && !all.iter().any(|change| change.names.contains(name))
        {
            all.push(Difference::at(
                name,
                ends.map(|end| end.entry(name).filter(is_file)),
            ));
        }
    }
    for change in all {
        change.has_other_draft =
            ends[0].unsaved.get(&change.names[0]) != ends[1].unsaved.get(&change.names[1]);
    }
}

/// Returns whether two entries are one inode. Without a time of birth, its number may be reused.
pub(crate) fn is_identical(old: &Entry, new: &Entry) -> bool {
    let a = &old.stamp;
    let b = &new.stamp;
    a.inode != 0
        && (a.inode, a.born_ns) == (b.inode, b.born_ns)
        && is_same_sort(old, new)
        && (a.born_ns != 0 || old.is_directory() || a.is_like(b))
}

fn is_same_sort(old: &Entry, new: &Entry) -> bool {
    match (&old.kind, &new.kind) {
        (Kind::File(_), Kind::File(_)) => true,
        (Kind::Link(old), Kind::Link(new)) => old == new,
        _ => old.is_directory() && new.is_directory(),
    }
}

pub(crate) fn is_same(old: &Entry, new: &Entry) -> bool {
    match (&old.kind, &new.kind) {
        (Kind::Directory(_), Kind::Directory(_)) => true,
        (Kind::Link(old), Kind::Link(new)) => old == new,
        _ if old.hash().is_some() && new.hash().is_some() => old.hash() == new.hash(),
        _ => is_same_sort(old, new) && old.stamp.is_like(&new.stamp),
    }
}
