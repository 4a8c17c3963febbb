//! Begins and ends operations. Each snapshot also accounts for the time since the previous one.

use apex_core::protocol::v2::extension::timeline::{OperationKind, Plan, SnapshotSummary};
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};

use super::capture::{Capture, Copies};
use super::contents::Result;
use super::differences::{self, Difference};
use crate::session::services::files::worker::Session;
use crate::storage::history::operations::{About, PathSet, Paths, Record};
use crate::storage::history::snapshot::{Extent, Snapshot};
use crate::storage::history::timeline::{THIS, Timeline};
use crate::storage::history::{DISK, now_ms};

const NAMED_COUNT_MAX: usize = 1000;
const SUMMARY_LEN_MAX: usize = 200;
const REASON: &str = "snapshot";

#[derive(Clone, Copy)]
pub(in crate::session) struct Recorder<'a> {
    pub(in crate::session) timeline: &'a Timeline,
    pub(in crate::session) session: &'a Session,
}

impl Recorder<'_> {
    /// Returns a record that has no snapshots yet.
    pub(in crate::session) fn draft(self, plan: Plan) -> Result<Record> {
        let named = PathSet::of(plan.paths);
        Ok(Record {
            time_ms: now_ms(),
            about: About {
                author: self.timeline.author()?,
                summary: one_line(&plan.summary),
                mark: plan.mark,
                command: plan.command,
                ..About::default()
            },
            paths: Paths {
                at_risk: named.clone(),
                named,
                is_confined: plan.is_confined,
                needs_copies: true,
            },
            note: plan.note,
            ..Record::default()
        })
    }

    /// Takes the first snapshot of an operation, which for a mark is also the last.
    pub(in crate::session) fn begin(self, record: &mut Record) -> Result<Snapshot> {
        record.before = THIS;
        record.after = THIS.filter(|_| record.about.kind == OperationKind::Mark);
        let reason = match record.paths.named.is_empty() {
            true => REASON.into(),
            false => format!(
                "before {}",
                record.about.summary.split(' ').next().unwrap_or_default()
            ),
        };
        let pair = self.capture(&record.paths, copies(record), [DISK, &reason])?;
        let mut records = self.account_for(&pair)?;
        records.push(record.clone());
        let (snapshot, id) = self.save(pair, records)?;
        (record.id, record.before) = (id, Some(snapshot.id));
        Ok(snapshot)
    }

    /// Lets an operation start at the newest snapshot, if that is a whole one.
    pub(super) fn begin_earlier(self, record: &mut Record) -> Result<Snapshot> {
        let previous = self.timeline.start()?.previous;
        if previous.extent != Extent::Whole {
            return self.begin(record);
        }
        record.before = Some(previous.id);
        record.id = self.timeline.save(None, vec![record.clone()])?.1;
        Ok(previous)
    }

    /// Takes the last snapshot of an operation. Returns whether there is anything to remember.
    pub(in crate::session) fn end(self, record: &mut Record) -> Result<bool> {
        let pair = self.capture(
            &record.paths,
            copies(record),
            [&record.about.author, REASON],
        )?;
        let is_changed = self.close(record, &pair)?;
        let about = &record.about;
        if !is_changed
            && record.note.is_empty()
            && about.problems.is_empty()
            && about.kept.is_empty()
            && about.mark.is_empty()
        {
            return self.timeline.remove(record.id).map(|()| false);
        }
        self.save(pair, vec![record.clone()]).map(|_| true)
    }

    /// Takes a snapshot that belongs to no operation.
    pub(super) fn look(self, copies: Copies) -> Result<Snapshot> {
        let pair = self.capture(&Paths::default(), copies, [DISK, REASON])?;
        let records = self.account_for(&pair)?;
        Ok(self.save(pair, records)?.0)
    }

    /// Returns one of the requester's running operations.
    pub(in crate::session) fn running(self, id: Option<u64>) -> Result<Record> {
        let mut all = self.timeline.open_records()?.into_iter();
        let own = Some(self.timeline.requester);
        let found = all.find(|(it, by)| *by == own && id.is_none_or(|id| id == it.id));
        let message = "that operation is not running; begin another";
        found
            .map(|it| it.0)
            .ok_or_else(|| ErrorMessage::new(ErrorCode::NotFound, message))
    }

    fn capture(self, paths: &Paths, copies: Copies, origin: [&str; 2]) -> Result<[Snapshot; 2]> {
        // This also passes the latest edits to the history.
        self.session.state()?;
        let mut paths = paths.clone();
        if copies == Copies::All {
            paths.at_risk.0.extend(self.timeline.watched()?);
        }
        let capture = Capture {
            timeline: self.timeline,
            paths: &paths,
            copies,
            origin,
        };
        capture.run()
    }

    fn save(self, pair: [Snapshot; 2], records: Vec<Record>) -> Result<(Snapshot, u64)> {
        let (snapshot, id) = self.timeline.save(Some(pair), records)?;
        match snapshot.extent {
            Extent::Whole => Ok((snapshot, id)),
            // It only refers to the directories that it has not read.
            _ => Ok((self.timeline.snapshot(snapshot.id)?, id)),
        }
    }

    /// Ends the operations that were interrupted, or else makes one of all other changes.
    fn account_for(self, pair: &[Snapshot; 2]) -> Result<Vec<Record>> {
        let [previous, new] = pair;
        let state = self.session.state()?;
        let mut records = Vec::new();
        let mut is_covered = previous.extent == Extent::Paths || new.extent != Extent::Whole;
        for (mut record, requester) in self.timeline.open_records()? {
            let is_running = requester.is_some_and(|it| state.meta().attachments.contains_key(&it));
            is_covered |= !record.paths.is_confined;
            if !is_running && new.extent == Extent::Whole {
                record.about.summary += " (interrupted)";
                record.about.mark.clear();
                self.close(&mut record, pair)?;
                records.push(record);
            }
        }
        if is_covered {
            return Ok(records);
        }
        let mut changes = differences::between([previous, new], true);
        changes.retain(|it| !records.iter().any(|done| is_within(it, &done.paths)));
        if changes.iter().any(|it| !it.is_ignored()) {
            records.push(Record {
                time_ms: now_ms(),
                before: Some(previous.id),
                after: THIS,
                about: About {
                    kind: OperationKind::Other,
                    author: self.authors(&changes, [previous, new])?,
                    summary: "edits and other changes".into(),
                    file_count: file_count(&changes),
                    ..About::default()
                },
                ..Record::default()
            });
        }
        Ok(records)
    }

    /// Lets an operation end at a new snapshot. Returns whether it has changed anything.
    fn close(self, record: &mut Record, [previous, new]: &[Snapshot; 2]) -> Result<bool> {
        let earlier = record.before.filter(|id| *id != previous.id);
        let earlier = earlier.and_then(|id| self.timeline.snapshot(id).ok());
        let mut changes = differences::between([earlier.as_ref().unwrap_or(previous), new], true);
        changes.retain(|it| is_within(it, &record.paths));
        record.about.file_count = file_count(&changes);
        record.after = THIS;
        Ok(!changes.is_empty())
    }

    /// Names those who have changed the first few files.
    fn authors(self, changes: &[Difference<'_>], ends: [&Snapshot; 2]) -> Result<String> {
        const SAMPLE_COUNT: usize = 50;
        let mut authors = Vec::new();
        for file in changes
            .iter()
            .filter(|it| !it.is_ignored() && !it.is_listed_directory())
            .take(SAMPLE_COUNT)
        {
            let revisions = self
                .timeline
                .revisions(file.names.each_ref().map(String::as_str), ends)?;
            let mut own = Vec::from_iter(
                revisions
                    .into_iter()
                    .map(|it| it.author)
                    .filter(|it| it != DISK),
            );
            own.extend(own.is_empty().then(|| DISK.into()));
            authors.extend(own);
        }
        authors.sort();
        authors.dedup();
        Ok(if authors.is_empty() {
            DISK.into()
        } else {
            authors.join(", ")
        })
    }
}

/// A mark has to outlast whatever is done to the repository.
fn copies(record: &Record) -> Copies {
    match record.about.kind {
        OperationKind::Undo => Copies::None,
        _ if !record.about.mark.is_empty() => Copies::All,
        _ if record.paths.needs_copies => Copies::Named,
        _ => Copies::None,
    }
}

pub(super) fn is_within(change: &Difference<'_>, paths: &Paths) -> bool {
    !paths.is_confined || change.names.iter().any(|it| paths.named.touches(it))
}

fn file_count(changes: &[Difference<'_>]) -> u64 {
    let files = changes
        .iter()
        .filter(|it| !it.is_ignored() && !it.is_listed_directory());
    files.count() as u64
}

pub(super) fn one_line(text: &str) -> String {
    let text = text.lines().next().unwrap_or_default();
    text[..text.floor_char_boundary(SUMMARY_LEN_MAX)].replace(char::is_control, " ")
}

/// Says which of the files at risk, or with a mark of all that are not ignored, cannot be had back.
pub(super) fn summarize(record: &Record, snapshot: &Snapshot) -> SnapshotSummary {
    let mut summary = SnapshotSummary {
        id: record.id,
        ..SnapshotSummary::default()
    };
    let at_risk = &record.paths.at_risk;
    snapshot.disk.visit("", &mut |directory, name, entry| {
        summary.stored_count += u64::from(entry.hash().is_some());
        let Some(gap) = entry.gap() else {
            return;
        };
        let is_named = || at_risk.covers(&format!("{directory}{name}"));
        if !record.about.mark.is_empty() && !entry.is_ignored || !at_risk.is_empty() && is_named() {
            summary.skipped_count += 1;
            if summary.skipped.len() < NAMED_COUNT_MAX {
                summary
                    .skipped
                    .push((format!("{directory}{name}"), gap.to_string()));
            }
        }
    });
    summary
}
