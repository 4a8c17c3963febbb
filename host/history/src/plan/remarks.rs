//! Shortens the lists of files that are shown to the user.

use std::collections::BTreeMap;

use apex_replica::stored::history::Remark;

use crate::model::paths::parents;
use crate::model::snapshot::Snapshot;

/// More ignored files than this in one directory are named by that directory.
const NAMED_COUNT_MAX: usize = 5;
/// The most files that an operation's record names.
const REMARK_COUNT_MAX: usize = 10_000;

pub(crate) fn condense(remarks: Vec<Remark>, snapshots: [&Snapshot; 2]) -> Vec<Remark> {
    let summary = |path, all: Vec<Remark>| {
        Remark::new(path, format!("{} of its files are ignored", all.len()))
    };
    let mut all = group_ignored(remarks, snapshots, |remark| &remark.path, summary);

    if all.len() > REMARK_COUNT_MAX {
        let rest = all.split_off(REMARK_COUNT_MAX);
        all.push(Remark::new(format!("{} more", rest.len()), &rest[0].reason));
    }
    all
}

/// Replaces the many rows of an ignored directory with one.
pub(crate) fn group_ignored<T>(
    rows: Vec<T>,
    snapshots: [&Snapshot; 2],
    name: impl Fn(&T) -> &str,
    summary: impl Fn(String, Vec<T>) -> T,
) -> Vec<T> {
    let is_ignored = |path: &&str| {
        let mut entries = snapshots.iter().filter_map(|snapshot| snapshot.entry(path));
        entries.any(|entry| entry.is_ignored)
    };

    let mut groups = BTreeMap::<String, Vec<T>>::new();
    for row in rows {
        let path = name(&row);
        let top = parents(path).find(is_ignored).unwrap_or(path);
        groups.entry(top.into()).or_default().push(row);
    }

    let shorten = |(top, rows): (String, Vec<T>)| match rows.len() {
        ..=NAMED_COUNT_MAX => rows,
        _ => vec![summary(format!("{top}/"), rows)],
    };
    groups.into_iter().flat_map(shorten).collect()
}
