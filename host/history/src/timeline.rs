//! Serves the requests about a project's operations. Everything here blocks.
//!
//! See `docs/internals/history.md`.

#[path = "timeline/capture.rs"]
mod capture;
#[path = "timeline/contents.rs"]
mod contents;
#[path = "plan/differences.rs"]
mod differences;
#[path = "plan/inverse.rs"]
mod inverse;
#[path = "timeline/recording.rs"]
pub(super) mod recording;
#[path = "timeline/review.rs"]
mod review;
#[path = "timeline/since.rs"]
mod since;
#[path = "plan/span.rs"]
mod span;
#[path = "plan/steps.rs"]
mod steps;
#[path = "timeline/take_back.rs"]
mod take_back;
#[path = "apply/target.rs"]
mod target;
#[path = "apply/undo.rs"]
mod undo;

use std::collections::BTreeSet;

use apex_core::protocol::v2::extension::comparison::{Content, Show};
use apex_core::protocol::v2::extension::payload;
use apex_core::protocol::v2::extension::timeline::{
    self, Operation, OperationKind, Period, Plan, SnapshotSummary, TimelineRequest,
};
use apex_core::protocol::v2::extension::versions::{Contents, VersionRequest};
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use apex_sys::project;

use self::capture::Copies;
use self::contents::{Result, Store};
use self::inverse::Layers;
use self::recording::{Recorder, one_line, summarize};
use self::review::Review;
use self::span::Span;
use self::target::{Target, failure};
use super::worker::{Served, Session};
use crate::storage::files::{name_of, path_of, paths};
use crate::storage::history::operations::Record;
use crate::storage::history::timeline::Timeline;
use crate::storage::history::{check_label, root_of};

/// The most operations in a list.
const LISTED_COUNT_MAX: usize = 2000;

/// The directory that a request is about.
#[derive(Debug)]
pub(in crate::session) enum Scope {
    /// This one, for which a tool has the permission.
    Directory(String),
    /// The project that contains this one.
    Project(String),
}

pub(super) fn serve(session: &Session, scope: &Scope, request: TimelineRequest) -> Result<Served> {
    let root = match scope {
        Scope::Directory(name) => path_of(name),
        Scope::Project(name) => root_of(name)?,
    };
    let timeline = &Timeline::open(&session.history, root, session.requester);
    let recorder = Recorder { timeline, session };
    let done = |result: Result<()>| result.map(|()| Answer::Done);
    let answer = match request {
        TimelineRequest::Begin(plan) => payload::encode(&begin(recorder, plan)?),
        TimelineRequest::End { id, summary, note } => done(end(recorder, id, &summary, note)),
        TimelineRequest::Cancel(id) => done(timeline.remove(recorder.running(Some(id))?.id)),
        TimelineRequest::Record(plan) => {
            let record = recorder.draft(Plan {
                mark: String::new(),
                ..plan
            })?;
            done(timeline.save(None, vec![record]).map(drop))
        }
        TimelineRequest::Mark(name) => payload::encode(&mark(recorder, name, scope)?),
        TimelineRequest::Names => payload::encode(&timeline.names()?),
        TimelineRequest::List { is_fresh } => payload::encode(&timeline::Timeline {
            root: name_of(&timeline.root),
            operations: list(recorder, is_fresh)?,
        }),
        TimelineRequest::Note(id) => {
            let record = timeline.record(id)?;
            if record.about.author != timeline.author()? {
                let message = format!("operation {id} belongs to {}", record.about.author);
                return Err(ErrorMessage::new(ErrorCode::Denied, message));
            }
            payload::encode(&record.note)
        }
        TimelineRequest::Changes(period) => payload::encode(&review(recorder, &period, |it| {
            Ok(it.files(&session.state()?))
        })?),
        TimelineRequest::Texts(period, path) => {
            payload::encode(&review(recorder, &period, |it| it.texts(&path))?)
        }
        TimelineRequest::Compare(period, path, show) => {
            return compare(recorder, &period, &path, show);
        }
        TimelineRequest::TakeBack(reversal) => {
            check_mark(&reversal.plan)?;
            payload::encode(&take_back::run(recorder, &reversal)?)
        }
        TimelineRequest::Since(moment) => payload::encode(&since::list(recorder, &moment)?),
        TimelineRequest::Recreate(path, id) => done(recreate(recorder, path, id)),
    };
    answer.map(Served::Answer)
}

fn check_mark(plan: &Plan) -> Result<()> {
    match plan.mark.as_str() {
        "" => Ok(()),
        name => check_label(name),
    }
}

fn begin(recorder: Recorder<'_>, plan: Plan) -> Result<SnapshotSummary> {
    check_mark(&plan)?;
    let has_started = plan.has_started;
    let mut record = recorder.draft(plan)?;
    let snapshot = match has_started {
        true => recorder.begin_earlier(&mut record)?,
        false => recorder.begin(&mut record)?,
    };
    Ok(summarize(&record, &snapshot))
}

fn end(recorder: Recorder<'_>, id: u64, summary: &str, note: String) -> Result<()> {
    let mut record = recorder.running(Some(id))?;
    if !summary.is_empty() {
        record.about.summary = one_line(summary);
    }
    record.note = note;
    let Recorder { timeline, session } = recorder;
    let result = recorder.end(&mut record).map(drop);
    result.inspect_err(|_| session.history.abandon(timeline.requester))
}

/// The home directory and `/tmp` are no projects, so there a mark only names a time.
fn mark(recorder: Recorder<'_>, name: String, scope: &Scope) -> Result<SnapshotSummary> {
    check_label(&name)?;
    let Recorder { timeline, .. } = recorder;
    let is_project = project::root(&timeline.root).is_some() && !project::is_shared(&timeline.root);
    let is_optional = matches!(scope, Scope::Project(_));
    let without_snapshot = VersionRequest::Mark {
        directory: name_of(&timeline.root),
        name: name.clone(),
    };
    if is_optional && !is_project {
        return timeline
            .ask(without_snapshot)
            .map(|_| SnapshotSummary::default());
    }
    let mut record = recorder.draft(Plan {
        summary: format!("mark {name}"),
        mark: name.clone(),
        ..Plan::default()
    })?;
    record.about.kind = OperationKind::Mark;
    match recorder.begin(&mut record) {
        Ok(snapshot) => Ok(summarize(&record, &snapshot)),
        Err(error) if !is_optional => Err(error),
        Err(error) => {
            timeline.ask(without_snapshot)?;
            timeline.name(name, 0)?;
            Ok(SnapshotSummary {
                skipped_count: 1,
                skipped: vec![(".".into(), error.message)],
                ..SnapshotSummary::default()
            })
        }
    }
}

fn list(recorder: Recorder<'_>, is_fresh: bool) -> Result<Vec<Operation>> {
    let mut records = recorder.timeline.records()?;
    let is_whole = !records.is_empty() && recorder.timeline.has_whole_snapshot()?;
    // The list is of use even if the project cannot be read or stored now.
    if is_fresh && is_whole && recorder.look(Copies::None).is_ok() {
        records = recorder.timeline.records()?;
    }
    let mut undone = BTreeSet::new();
    let describe = |record: &Record| {
        let is_undone = undone.contains(&record.id);
        if !is_undone {
            undone.extend(record.about.undoes.iter().copied());
        }
        Operation {
            undone: is_undone,
            ..record.describe()
        }
    };
    Ok(records
        .iter()
        .take(LISTED_COUNT_MAX)
        .map(describe)
        .collect())
}

fn review<T>(
    recorder: Recorder<'_>,
    period: &Period,
    look: impl FnOnce(Review<'_>) -> Result<T>,
) -> Result<T> {
    let mut span = Span::of(recorder.timeline, period)?;
    let after = span
        .after
        .take()
        .map_or_else(|| recorder.look(Copies::None), Ok)?;
    look(Review {
        store: Store::new(recorder.timeline),
        span: &span,
        after: &after,
    })
}

fn compare(
    recorder: Recorder<'_>,
    period: &Period,
    path: &str,
    mut show: Box<Show>,
) -> Result<Served> {
    show.sides = match review(recorder, period, |it| Ok(it.texts(path)))? {
        Ok(texts) => [texts.before, texts.after],
        Err(error) => [
            String::new(),
            format!("This change cannot be shown: {}\n", error.message),
        ],
    }
    .map(Content::Text);
    show.is_private = true;
    Ok(Served::Show(show))
}

fn recreate(recorder: Recorder<'_>, name: String, id: u64) -> Result<()> {
    let Recorder { timeline, session } = recorder;
    let path = paths::canonical(&name);
    let contents: Contents =
        payload::decode(&timeline.ask(VersionRequest::Read { path: name, id })?)?;
    let state = session.state()?;
    let target = Target::read(&state, path)?;
    let goal = Layers {
        disk: Some(contents.bytes.to_vec()),
        mode: timeline.file_of(id)?.and_then(|it| it.1),
        unsaved: None,
    };
    match target.now.disk {
        Some(_) => Ok(()),
        None => target.write(&goal, &session.backups).map_err(failure),
    }
}
