//! Begins and ends operations. Each snapshot also accounts for the time since the previous one.

use apex_core::protocol::v2::extension::timeline::{OperationKind, Plan};

use super::capture::{Capture, Copies};
use super::project::Project;
use crate::clock::now_ms;
use crate::error::{HistoryError, Result};
use crate::model::author::Author;
use crate::model::ids::OperationId;
use crate::model::operation::{About, Boundary, NewRecord, Record, Stage};
use crate::model::paths::{PathSet, Paths};
use crate::model::snapshot::{Captured, Extent, Snapshot};
use crate::plan::differences::{self, Difference};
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
        Ok(NewRecord {
            time_ms: now_ms(),
            about: About {
                mark: plan.mark,
                command: plan.command,
                ..About::new(kind, self.timeline.author()?, one_line(&plan.summary))
            },
            paths: Paths {
                at_risk: named.clone(),
                named,
                is_confined: plan.is_confined,
                needs_copies: true,
            },
            note: plan.note,
        })
    }

    /// Takes the first snapshot of an operation, which for a mark is also the last.
    pub(super) fn begin(self, new: NewRecord) -> Result<Begun> {
        let verb = new.about.summary.split(' ').next().unwrap_or_default();
        let reason = &format!("before {verb}");
        let provenance = if new.paths.named.is_empty() {
            FOUND
        } else {
            Provenance { reason, ..FOUND }
        };
        let captured = self.capture(&new.paths, copies(&new.about, &new.paths), provenance)?;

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

    /// Lets an operation start at the newest snapshot, if that is a whole one.
    pub(super) fn begin_earlier(self, new: NewRecord) -> Result<Begun> {
        let snapshot = self.timeline.start()?.previous;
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
        let captured = self.capture(&record.paths, copies, provenance)?;

        let has_changes = self.count_changes(&mut record, &captured);
        let about = &record.about;
        let has_remarks = !about.problems.is_empty() || !about.kept.is_empty();
        if !has_changes && !has_remarks && record.note.is_empty() && about.mark.is_empty() {
            self.timeline.remove(record.id)?;
            return Ok(None);
        }

        let (_, mut records) = self.save(captured, vec![Boundary::Ends(record)])?;
        Ok(records.pop())
    }

    /// Takes a snapshot that belongs to no operation.
    pub(super) fn look(self, copies: Copies) -> Result<Snapshot> {
        let captured = self.capture(&Paths::default(), copies, FOUND)?;
        let boundaries = self.account_for(&captured)?;
        let (snapshot, _) = self.save(captured, boundaries)?;
        Ok(snapshot)
    }

    /// Returns one of the requester's running operations.
    pub(super) fn running(self, id: Option<OperationId>) -> Result<Record> {
        for (record, requester) in self.timeline.open_records()? {
            if requester == Some(self.timeline.requester) && id.is_none_or(|id| id == record.id) {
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
            provenance,
        };
        capture.run()
    }

    fn save(
        self,
        captured: Captured,
        boundaries: Vec<Boundary>,
    ) -> Result<(Snapshot, Vec<Record>)> {
        let (mut snapshot, records) = self.timeline.save_snapshot(captured, boundaries)?;
        if snapshot.extent != Extent::Whole {
            // It only refers to the directories that it has not read.
            snapshot = self.timeline.snapshot(snapshot.id.expect("it is saved"))?;
        }
        Ok((snapshot, records))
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
            is_covered |= !record.paths.is_confined;

            let is_running = requester.map_or(Ok(false), |id| self.host.is_attached(id))?;
            if !is_running {
                record.about.summary += " (interrupted)";
                record.about.mark.clear();
                self.count_changes(&mut record, captured);
                interrupted.push(record);
            }
        }

        let others = if is_covered {
            None
        } else {
            self.other_changes(captured, &interrupted)?
        };
        Ok(interrupted
            .into_iter()
            .map(Boundary::Ends)
            .chain(others)
            .collect())
    }

    /// Returns an operation for the changes since the previous snapshot that no other explains.
    fn other_changes(self, captured: &Captured, ended: &[Record]) -> Result<Option<Boundary>> {
        let Captured { previous, new } = captured;
        let before = match previous.id {
            Some(id) if previous.extent != Extent::Paths => id,
            _ => return Ok(None),
        };

        let mut changes = differences::between([previous, new], true);
        changes.retain(|change| !ended.iter().any(|record| change.is_within(&record.paths)));
        if changes.iter().all(Difference::is_ignored) {
            return Ok(None);
        }

        changes.retain(is_counted);
        let author = self.authors(&changes, [previous, new])?;
        let summary = "edits and other changes".into();
        let record = NewRecord {
            time_ms: now_ms(),
            about: About {
                file_count: changes.len() as u64,
                ..About::new(OperationKind::Other, author, summary)
            },
            paths: Paths::default(),
            note: String::new(),
        };
        Ok(Some(Boundary::EndsSince(before, record)))
    }

    /// Sets the file count of an operation that ends now. Returns whether it has changed anything.
    fn count_changes(self, record: &mut Record, Captured { previous, new }: &Captured) -> bool {
        let earlier = record.stage.before().filter(|id| Some(*id) != previous.id);
        let earlier = earlier.and_then(|id| self.timeline.snapshot(id).ok());

        let mut changes = differences::between([earlier.as_ref().unwrap_or(previous), new], true);
        changes.retain(|change| change.is_within(&record.paths));
        record.about.file_count = changes.iter().filter(|change| is_counted(change)).count() as u64;
        !changes.is_empty()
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

fn is_counted(change: &Difference<'_>) -> bool {
    !change.is_ignored() && !change.is_listed_directory()
}
