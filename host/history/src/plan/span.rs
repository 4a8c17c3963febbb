//! Finds the two snapshots of a period, and the differences that belong to it.

use apex_core::protocol::v2::extension::timeline::{OperationKind, Period};
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};

use super::contents::Result;
use super::differences::{self, Difference};
use super::inverse::Spared;
use super::recording::is_within;
use crate::storage::history::operations::{PathSet, Paths, Record};
use crate::storage::history::snapshot::{Extent, Snapshot};
use crate::storage::history::timeline::Timeline;

#[derive(Default)]
pub(super) struct Span {
    pub(super) before: Snapshot,
    /// None if it lasts until now.
    pub(super) after: Option<Snapshot>,
    /// The operations in it, oldest first.
    pub(super) records: Vec<Record>,
    /// The id that stands for it in a command.
    pub(super) first: u64,
    pub(super) title: String,
    paths: Paths,
    /// The author, if the user's edits are to be told apart.
    author: Option<String>,
    /// Whether it is taken back without deleting or moving anything.
    pub(super) keeps_new: bool,
}

impl Span {
    pub(super) fn of(timeline: &Timeline, period: &Period) -> Result<Self> {
        match period {
            Period::Marks(first, last) => {
                let (before, after) = (marked(timeline, first)?, marked(timeline, last)?);
                let mut records = timeline.records()?;
                records.retain(|it| it.before == Some(before.id) && it.after == Some(after.id));
                let own = records.first().map(|it| &it.about);
                Ok(Self {
                    first: records.first().map_or(0, |it| it.id),
                    title: own.map_or_else(|| first.clone(), |it| it.summary.clone()),
                    author: Some(own.map(|it| it.author.clone()).unwrap_or_default()),
                    before,
                    after: Some(after),
                    records,
                    ..Self::default()
                })
            }
            Period::SinceMark(name) => Ok(Self {
                before: marked(timeline, name)?,
                title: format!("the files since {name}"),
                keeps_new: true,
                ..Self::default()
            }),
            Period::Since(id) => Self::since(timeline, &timeline.record(*id)?),
            Period::Operations(ids) => {
                let mut records: Vec<_> = ids
                    .iter()
                    .map(|id| timeline.record(*id))
                    .collect::<Result<_>>()?;
                records.sort_by_key(|it| it.id);
                match &records[..] {
                    [] => refuse("no operation was named"),
                    [only] if only.about.kind == OperationKind::Mark => Self::since(timeline, only),
                    _ => Self::during(timeline, records),
                }
            }
        }
    }

    fn since(timeline: &Timeline, first: &Record) -> Result<Self> {
        let before = first.before.map(|id| timeline.snapshot(id)).transpose()?;
        let Some(before) = before.filter(|it| it.extent == Extent::Whole) else {
            return refuse(
                "the whole project was not recorded at that time; choose another operation",
            );
        };
        let mut records = timeline.records()?;
        records.retain(|it| it.id >= first.id && it.about.kind != OperationKind::Mark);
        records.reverse();
        check_ended(&records)?;
        Ok(Self {
            before,
            records,
            first: first.id,
            title: format!("everything since \"{}\"", first.about.summary),
            ..Self::default()
        })
    }

    fn during(timeline: &Timeline, records: Vec<Record>) -> Result<Self> {
        check_ended(&records)?;
        let load = |id: Option<u64>| id.map_or(Ok(Snapshot::default()), |id| timeline.snapshot(id));
        let mut span = Self {
            before: load(records.iter().find_map(|it| it.before))?,
            after: Some(load(records.iter().rev().find_map(|it| it.after))?),
            first: records[0].id,
            title: format!("\"{}\"", records[0].about.summary),
            ..Self::default()
        };
        if let [only] = &records[..] {
            span.paths = only.paths.clone();
            span.author =
                (only.about.kind == OperationKind::Change).then(|| only.about.author.clone());
        } else {
            span.paths.is_confined = true;
            for record in &records {
                let (before, after) = (load(record.before)?, load(record.after)?);
                let changes = differences::between([&before, &after], true).into_iter();
                let files =
                    changes.filter(|it| is_within(it, &record.paths) && !it.is_listed_directory());
                span.paths.named.0.extend(files.flat_map(|it| it.names));
            }
        }
        Ok(Self { records, ..span })
    }

    pub(super) fn spared(&self) -> Spared<'_> {
        self.author
            .as_deref()
            .map_or(Spared::Nothing, Spared::Users)
    }

    /// Returns the differences, or those that concern some paths. `now` ends an open period.
    pub(super) fn differences<'a>(
        &'a self,
        now: &'a Snapshot,
        only: &PathSet,
    ) -> Vec<Difference<'a>> {
        let ends = [&self.before, self.after.as_ref().unwrap_or(now)];
        let mut all = Vec::new();
        for mut it in differences::between(ends, !self.keeps_new) {
            if !is_within(&it, &self.paths) {
                continue;
            }
            if only.is_empty() || it.names.iter().any(|name| only.covers(name)) {
                it.has_moved |= !only.is_empty() && it.names[0] != it.names[1];
                all.push(it);
            } else if it.is_listed_directory() && it.names.iter().any(|name| only.enters(name)) {
                // A directory above a chosen file is created or removed, but never moved.
                let [old, new] = it.entries;
                if it.names[0] != it.names[1] || old.is_none() || new.is_none() {
                    all.extend(old.map(|_| Difference::at(&it.names[0], [old, None])));
                    all.extend(new.map(|_| Difference::at(&it.names[1], [None, new])));
                }
            }
        }
        all
    }
}

fn marked(timeline: &Timeline, name: &str) -> Result<Snapshot> {
    let message = format!("the history has no snapshot {name:?}; it may have expired");
    let found = timeline.mark(name)?.and_then(|it| it.snapshot);
    found.ok_or_else(|| ErrorMessage::new(ErrorCode::NotFound, message))
}

fn check_ended(records: &[Record]) -> Result<()> {
    match records.iter().find(|it| it.is_open()) {
        Some(it) => refuse(&format!(
            "\"{}\" has not ended; wait for it",
            it.about.summary
        )),
        None => Ok(()),
    }
}

fn refuse<T>(why: &str) -> Result<T> {
    Err(ErrorMessage::new(ErrorCode::Denied, why))
}
