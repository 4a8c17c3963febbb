//! Begins and ends operations. Each snapshot also accounts for the time since the previous one.

use std::collections::BTreeMap;

use apex_replica::protocol::timeline::Plan;
use apex_replica::stored::history::OperationKind;

use super::capture::{Capture, Copies};
use super::project::Project;
use super::withholding::Untracked;
use crate::clock::now_ms;
use crate::error::{HistoryError, Result};
use crate::model::author::Author;
use crate::model::ids::{OperationId, SnapshotId};
use crate::model::operation::{About, Boundary, Details, NewRecord, Record, Stage};
use crate::model::paths::{PathSet, Paths};
use crate::model::repository::GIT_NAME;
use crate::model::snapshot::{Captured, Extent, Snapshot};
use crate::plan::arrivals;
use crate::plan::differences::{self, Difference};
use crate::plan::transition::Transition;
use crate::service::Report;
use crate::service::timeline::Provenance;

const SUMMARY_LEN_MAX: usize = 200;
/// How many files are looked at to name the authors of the changes between operations.
const SAMPLE_COUNT: usize = 50;
/// For contents that a snapshot merely finds.
const FOUND: Provenance<'_> = Provenance {
    author: &Author::Disk,
    reason: "snapshot",
};

/// An operation and its first snapshot.
pub(super) struct Begun {
    pub(super) record: Record,
    pub(super) snapshot: Snapshot,
}

impl Project<'_> {
    pub(super) fn new_record(self, kind: OperationKind, plan: Plan) -> Result<NewRecord> {
        let named = PathSet::of(plan.paths);
        let mut at_risk = named.clone();
        at_risk.0.remove(GIT_NAME);

        Ok(NewRecord {
            time_ms: now_ms(),
            about: About {
                mark: plan.mark,
                command: plan.command,
                ..About::new(kind, self.timeline.author()?, one_line(&plan.summary))
            },
            paths: Paths {
                at_risk,
                named,
                is_confined: plan.is_confined,
                needs_copies: true,
            },
            note: plan.note,
            details: Details::default(),
        })
    }

    /// Takes the first snapshot of an operation, which for a mark is also the last.
    pub(super) fn begin(self, new: NewRecord) -> Result<Begun> {
        let verb = new.about.summary.split(' ').next().unwrap_or_default();
        let reason = &format!("before {verb}");
        let provenance = if new.paths.named.is_empty() || new.paths.names_only_repository() {
            FOUND
        } else {
            Provenance { reason, ..FOUND }
        };
        let untracked = match self.spares_untracked(&new.about, &new.paths) {
            true => Untracked::Named,
            false => Untracked::All,
        };
        let captured = self.capture(
            &new.paths,
            copies(&new.about, &new.paths),
            untracked,
            provenance,
        )?;

        let mut boundaries = self.account_for(&captured)?;
        if new.about.kind == OperationKind::Mark {
            boundaries.push(Boundary::Marks(new));
        } else {
            boundaries.push(Boundary::Begins(new));
        }

        let (snapshot, mut records) = self.save(captured, boundaries)?;
        let record = records.pop().expect("each boundary has a record");
        Ok(Begun { record, snapshot })
    }

    /// Lets an operation start where the previous one has ended, if that snapshot is a whole one.
    pub(super) fn begin_earlier(self, new: NewRecord) -> Result<Begun> {
        let newest = self.timeline.start()?.previous;
        let snapshot = self.accounted(&newest)?.unwrap_or(newest);
        match snapshot.id {
            Some(before) if snapshot.extent == Extent::Whole => {
                let record = self.timeline.add(new, Stage::Running { before })?;
                Ok(Begun { record, snapshot })
            }
            _ => self.begin(new),
        }
    }

    /// Takes the last snapshot of an operation. Returns none if there is nothing to remember.
    pub(super) fn end(self, mut record: Record) -> Result<Option<Record>> {
        let provenance = Provenance {
            author: &record.about.author,
            ..FOUND
        };
        let copies = copies(&record.about, &record.paths);
        let untracked = match self.spares_untracked(&record.about, &record.paths) {
            true => Untracked::Changed,
            false => Untracked::All,
        };
        let captured = self.capture(&record.paths, copies, untracked, provenance)?;

        let has_changes = self.count_changes(&mut record, &captured);
        let about = &record.about;
        let has_remarks = !about.problems.is_empty() || !about.kept.is_empty();
        let has_content = has_remarks || !record.note.is_empty() || !about.mark.is_empty();
        if !has_changes && !has_content {
            self.timeline.remove(record.id)?;
            return Ok(None);
        }

        let (_, mut records) = self.save(captured, vec![Boundary::Ends(record)])?;
        Ok(records.pop())
    }

    /// Gives the changes since the last operation their row.
    pub(super) fn catch_up(self) -> Result<()> {
        let captured = self.capture(&Paths::default(), Copies::None, Untracked::All, FOUND)?;
        let boundaries = self.account_for(&captured)?;
        self.save(captured, boundaries).map(drop)
    }

    /// Brings the newest snapshot up to date, and leaves the changes to a later row.
    pub(super) fn refresh(self, copies: Copies) -> Result<Captured> {
        let mut captured = self.capture(&Paths::default(), copies, Untracked::All, FOUND)?;

        let Captured { previous, new } = &mut captured;
        let is_current = copies == Copies::None
            && previous.extent == Extent::Whole
            && previous.policy == new.policy
            && previous.repository == new.repository
            && differences::between([previous, new], false).is_empty()
            && !has_new_copies([previous, new]);
        if is_current {
            new.id = previous.id;
            new.last_operation = previous.last_operation;
            return Ok(captured);
        }
        Ok(self.timeline.save_snapshot(captured, Vec::new())?.0)
    }

    /// Returns whether an operation needs no copies of the untracked files that it does not name.
    fn spares_untracked(self, about: &About, paths: &Paths) -> bool {
        let needs_all = about.kind == OperationKind::Undo || !about.mark.is_empty();
        !needs_all && paths.spares_untracked() && self.host.git().is_some()
    }

    /// Returns one of the requester's running operations.
    pub(super) fn running(self, id: OperationId) -> Result<Record> {
        for (record, requester) in self.timeline.open_records()? {
            if requester == Some(self.timeline.requester) && record.id == id {
                return Ok(record);
            }
        }

        let message = "that operation is not running; begin another";
        Err(HistoryError::NotFound(message.into()))
    }

    fn capture(
        self,
        paths: &Paths,
        copies: Copies,
        untracked: Untracked,
        provenance: Provenance<'_>,
    ) -> Result<Captured> {
        self.host.refresh()?;

        let mut paths = paths.clone();
        if copies == Copies::All {
            paths.at_risk.0.extend(self.timeline.watched()?);
        }

        let capture = Capture {
            timeline: self.timeline,
            host: self.host,
            paths: &paths,
            copies,
            untracked,
            provenance,
        };
        capture.run()
    }

    fn save(
        self,
        captured: Captured,
        boundaries: Vec<Boundary>,
    ) -> Result<(Snapshot, Vec<Record>)> {
        let (saved, records) = self.timeline.save_snapshot(captured, boundaries)?;
        for record in records.iter().filter(|it| it.details.is_interrupted) {
            self.report_interruption(record)?;
        }

        let mut snapshot = saved.new;
        if snapshot.extent != Extent::Whole {
            // It only refers to the directories that it has not read.
            snapshot = self.timeline.snapshot(snapshot.id.expect("it is saved"))?;
        }
        Ok((snapshot, records))
    }

    fn report_interruption(self, record: &Record) -> Result<()> {
        let Record { id, about, .. } = record;
        let can_finish = self.timeline.job(*id)?.is_some();
        let files = match about.file_count {
            0 if !can_finish => return Ok(()),
            1 => "1 file".into(),
            count => format!("{count} files"),
        };

        let (summary, root) = (&about.summary, self.timeline.root.display());
        let mut text = format!("{summary} has changed {files} in {root}; ");
        if can_finish {
            text += &format!("`History finish {id}` does the rest, and ");
        }
        text += &format!("`History undo {id}` takes it back");
        self.timeline.tell(Report::Interrupted(text));
        Ok(())
    }

    /// Ends the operations that were interrupted, or else makes one of all other changes.
    fn account_for(self, captured: &Captured) -> Result<Vec<Boundary>> {
        if captured.new.extent != Extent::Whole {
            return Ok(Vec::new());
        }
        self.host.refresh()?;

        let mut interrupted = Vec::new();
        let mut is_covered = false;
        for (mut record, requester) in self.timeline.open_records()? {
            is_covered |= record.covers_project(now_ms());

            let is_running = match requester {
                Some(_) if record.is_running_command() => true,
                Some(id) => self.host.is_attached(id)?,
                None => false,
            };
            if !is_running {
                record.interrupt();
                self.count_changes(&mut record, captured);
                interrupted.push(record);
            }
        }

        let mut others = None;
        if !is_covered {
            others = self.unaccounted(captured, &interrupted)?;
        }

        Ok(interrupted
            .into_iter()
            .map(Boundary::Ends)
            .chain(others)
            .collect())
    }

    /// Returns an operation for the changes since the last row, apart from those of `ended`.
    fn unaccounted(self, captured: &Captured, ended: &[Record]) -> Result<Option<Boundary>> {
        if self.timeline.accounted()?.is_none() {
            return Ok(None);
        }

        let accounted = self.accounted(&captured.previous)?;
        let before = accounted.as_ref().unwrap_or(&captured.previous);
        let record = self.other_changes([before, &captured.new], ended)?;
        Ok(before
            .id
            .zip(record)
            .map(|(id, record)| Boundary::EndsSince(id, record)))
    }

    /// Adds an operation for the changes between the last row and a stored snapshot, if any.
    pub(super) fn account_until(self, after: SnapshotId) -> Result<Option<OperationId>> {
        let Some(before) = self.timeline.accounted()?.filter(|id| *id < after) else {
            return Ok(None);
        };

        // If a snapshot has expired, so has the row.
        let [Ok(first), Ok(last)] = [before, after].map(|id| self.timeline.snapshot(id)) else {
            return Ok(None);
        };
        let Some(new) = self.other_changes([&first, &last], &[])? else {
            return Ok(None);
        };
        let record = self.timeline.add(new, Stage::Ended { before, after })?;
        Ok(Some(record.id))
    }

    /// Returns the snapshot at which the rows end, if that is older than the newest one and covers
    /// the project. The snapshots that were kept ready for commands lie between the two.
    fn accounted(self, newest: &Snapshot) -> Result<Option<Snapshot>> {
        let id = self
            .timeline
            .accounted()?
            .filter(|id| Some(*id) != newest.id);
        let snapshot = id.and_then(|id| self.timeline.snapshot(id).ok());
        Ok(snapshot.filter(|snapshot| snapshot.extent != Extent::Paths))
    }

    /// Returns an operation for the changes between two snapshots that no other explains.
    fn other_changes(self, ends: [&Snapshot; 2], ended: &[Record]) -> Result<Option<NewRecord>> {
        if ends[0].extent == Extent::Paths {
            return Ok(None);
        }

        let mut changes = differences::between(ends, true);
        changes.retain(|change| !ended.iter().any(|record| change.is_within(&record.paths)));

        // Staging has rows of its own, so the index alone does not count.
        let mut transition = repository_change(ends);
        transition.index.clear();
        let has_changed_git = !transition.is_empty() && !ended.iter().any(Record::owns_repository);
        if changes.iter().all(Difference::is_ignored) && !has_changed_git {
            return Ok(None);
        }

        changes.retain(is_counted);
        let author = self.authors(&changes, ends)?;
        let summary = "edits and other changes".into();
        let about = About {
            file_count: changes.len() as u64,
            ..About::new(OperationKind::Other, author, summary)
        };
        Ok(Some(NewRecord::new(now_ms(), about)))
    }

    /// Notes the changes of an operation that ends now. Returns whether it has any.
    fn count_changes(self, record: &mut Record, Captured { previous, new }: &Captured) -> bool {
        let earlier = record.stage.before().filter(|id| Some(*id) != previous.id);
        let earlier = earlier.and_then(|id| self.timeline.snapshot(id).ok());
        let ends = [earlier.as_ref().unwrap_or(previous), new];

        let mut changes = differences::between(ends, true);
        changes.retain(|change| change.is_within(&record.paths));
        record.about.file_count = changes.iter().filter(|change| is_counted(change)).count() as u64;
        if !record.paths.is_confined {
            record.details.arrivals = arrivals::find(record, &changes);
        }
        !changes.is_empty() || record.owns_repository() && !repository_change(ends).is_empty()
    }

    /// Names those who have changed the first few files.
    fn authors(self, files: &[Difference<'_>], ends: [&Snapshot; 2]) -> Result<Author> {
        if files.is_empty() {
            return Ok(Author::Disk);
        }

        let mut authors = Vec::new();
        for file in files.iter().take(SAMPLE_COUNT) {
            let mut revisions = self.timeline.revisions(file.names(), ends)?;
            revisions.retain(|revision| revision.author != Author::Disk);
            if revisions.is_empty() {
                authors.push(Author::Disk);
            }
            authors.extend(revisions.into_iter().map(|revision| revision.author));
        }
        Ok(Author::list(&authors))
    }
}

pub(super) fn one_line(text: &str) -> String {
    let text = text.lines().next().unwrap_or_default();
    text[..text.floor_char_boundary(SUMMARY_LEN_MAX)].replace(char::is_control, " ")
}

fn copies(about: &About, paths: &Paths) -> Copies {
    if about.kind == OperationKind::Undo {
        Copies::None
    } else if !about.mark.is_empty() {
        // A mark has to outlast whatever is done to the repository.
        Copies::All
    } else if paths.needs_copies {
        Copies::Named
    } else {
        Copies::None
    }
}

/// Returns the change of git's state, without the files that differ between its commits.
fn repository_change(ends: [&Snapshot; 2]) -> Transition {
    match ends.map(|end| end.repository.as_ref()) {
        [Some(before), Some(after)] => Transition::between([before, after], BTreeMap::new()),
        _ => Transition::default(),
    }
}

/// Returns whether the later of two snapshots without differences can restore more files.
fn has_new_copies(ends: [&Snapshot; 2]) -> bool {
    let [old, new] = ends.map(|end| {
        let mut count = 0_u64;
        end.disk.visit("", &mut |_, _, entry| {
            count += u64::from(entry.hash().is_some());
        });
        count
    });
    new > old
}

pub(super) fn is_counted(change: &Difference<'_>) -> bool {
    !change.is_ignored() && !change.is_listed_directory()
}
