//! Serves the requests about a project's operations. Everything here blocks.
//!
//! See `docs/internals/history.md`.

mod capture;
pub mod commands;
mod describe;
mod file_action;
mod interruption;
mod line_edits;
mod period;
mod planning;
mod preview;
mod project;
mod recording;
mod repository;
mod review;
mod since;
mod take_back;
mod withholding;

use std::path::PathBuf;

use apex_replica::protocol::Answer;
use apex_replica::protocol::comparison::{Content, Show};
use apex_replica::protocol::timeline::{
    self, Operation, Plan, SnapshotSummary, TimelineRequest, TypedTimelineRequest,
};
use apex_replica::protocol::typed::{AnswerCodec, Payload};
use apex_replica::protocol::versions::VersionRequest;
use apex_replica::stored::history::{OperationKind, Period};

pub use self::file_action::FileAction;
pub use self::interruption::recover;
pub use self::line_edits::{FileEdits, edit_lines};
pub use self::project::Project;
use self::recording::one_line;
use self::review::Review;
use crate::apply::target::Target;
use crate::apply::writer;
use crate::error::{HistoryError, Result};
use crate::model::ids::{OperationId, VersionId};
pub use crate::model::operation::BRIEF_COMMAND_MS;
use crate::model::operation::Stage;
use crate::names::{name_of, path_of};
use crate::plan::inverse::Layers;
use crate::service::requests::{check_label, root_of};
use crate::store::marks::Marked;

/// The directory that a request is about.
#[derive(Debug)]
pub enum Scope {
    /// This one, for which a tool has the permission.
    Directory(String),
    /// The project that contains this one.
    Project(String),
}

#[derive(Debug)]
pub enum Served {
    Answer(Answer),
    /// The outcome of showing this comparison is the answer.
    Show(Box<Show>),
}

impl Scope {
    pub fn root(&self) -> Result<PathBuf> {
        match self {
            Self::Directory(name) => Ok(path_of(name)),
            Self::Project(name) => root_of(name),
        }
    }
}

/// Serves a request for the project at the root of `scope`.
pub fn serve(project: Project<'_>, scope: &Scope, request: TimelineRequest) -> Result<Served> {
    use TypedTimelineRequest as R;

    project.timeline.is_look.set(is_look(&request));

    match request.into_typed() {
        R::Begin(plan, codec) => answer(codec, &begin(project, plan)?),
        R::End(id, summary, note, codec) => {
            answer(codec, &end(project, OperationId::new(id), &summary, note)?)
        }
        R::Cancel(id, codec) => {
            let record = project.running(OperationId::new(id))?;
            answer(codec, &project.timeline.remove(record.id)?)
        }
        R::Record(plan, codec) => answer(codec, &record_without_files(project, plan)?),
        R::Mark(name, codec) => answer(codec, &mark(project, name, scope)?),
        R::Names(codec) => answer(codec, &project.timeline.names()?),
        R::List(is_fresh, codec) => {
            let listed = timeline::Timeline {
                root: name_of(&project.timeline.root),
                operations: list(project, is_fresh)?,
            };
            answer(codec, &listed)
        }
        R::Note(id, codec) => answer(codec, &note(project, OperationId::new(id))?),
        R::Changes(period, codec) => answer(codec, &Review::of(project, &period)?.files()?),
        R::Texts(period, path, codec) => {
            answer(codec, &Review::of(project, &period)?.texts(&path)?)
        }
        R::Compare(period, path, show, _) => compare(project, &period, &path, show),
        R::TakeBack(reversal, codec) => {
            check_mark(&reversal.plan)?;
            let result = match reversal.period {
                Period::Unfinished(id) => {
                    interruption::finish(project, OperationId::new(id), &reversal)
                }
                _ => take_back::run(project, &reversal, None),
            };
            answer(codec, &result?)
        }
        R::Since(moment, codec) => answer(codec, &since::list(project, &moment)?),
        R::Recreate(path, id, codec) => {
            answer(codec, &recreate(project, path, VersionId::new(id))?)
        }
    }
}

const fn is_look(request: &TimelineRequest) -> bool {
    matches!(
        request,
        TimelineRequest::Names
            | TimelineRequest::List { .. }
            | TimelineRequest::Note(_)
            | TimelineRequest::Changes(_)
            | TimelineRequest::Texts(..)
            | TimelineRequest::Compare(..)
            | TimelineRequest::Since(_)
    )
}

fn answer<T: Payload>(codec: AnswerCodec<T>, value: &T) -> Result<Served> {
    Ok(Served::Answer(codec.encode(value)?))
}

fn check_mark(plan: &Plan) -> Result<()> {
    match plan.mark.as_str() {
        "" => Ok(()),
        name => check_label(name),
    }
}

fn begin(project: Project<'_>, plan: Plan) -> Result<SnapshotSummary> {
    check_mark(&plan)?;

    let has_started = plan.has_started;
    let new = project.new_record(OperationKind::Change, plan)?;
    let begun = if has_started {
        project.begin_earlier(new)?
    } else {
        project.begin(new)?
    };
    Ok(describe::snapshot(&begun))
}

fn end(project: Project<'_>, id: OperationId, summary: &str, note: String) -> Result<()> {
    let mut record = project.running(id)?;
    if !summary.is_empty() {
        record.about.summary = one_line(summary);
    }
    record.note = note;

    let result = project.end(record);
    if result.is_err() {
        project.timeline.abandon();
    }
    result.map(drop)
}

fn record_without_files(project: Project<'_>, mut plan: Plan) -> Result<()> {
    plan.mark.clear();
    let new = project.new_record(OperationKind::Change, plan)?;
    project.timeline.add(new, Stage::WithoutFiles).map(drop)
}

/// The home directory and `/tmp` are not projects, so there a mark only names a time.
fn mark(project: Project<'_>, name: String, scope: &Scope) -> Result<SnapshotSummary> {
    check_label(&name)?;

    let timeline = project.timeline;
    let root = &timeline.root;
    let is_project = apex_sys::project::root(root).is_some() && !apex_sys::project::is_shared(root);
    let needs_snapshot = matches!(scope, Scope::Directory(_));
    let without_snapshot = VersionRequest::mark(name_of(root), name.clone());
    if !needs_snapshot && !is_project {
        return timeline.ask(without_snapshot);
    }

    let plan = Plan {
        summary: format!("mark {name}"),
        mark: name.clone(),
        ..Plan::default()
    };
    match project.begin(project.new_record(OperationKind::Mark, plan)?) {
        Ok(begun) => Ok(describe::snapshot(&begun)),
        Err(error) if needs_snapshot => Err(error),
        Err(error) => {
            timeline.ask(without_snapshot)?;
            timeline.set_mark(name, Marked::FailedSnapshot)?;
            Ok(SnapshotSummary {
                skipped_count: 1,
                skipped: vec![(".".into(), error.to_string())],
                ..SnapshotSummary::default()
            })
        }
    }
}

fn list(project: Project<'_>, is_fresh: bool) -> Result<Vec<Operation>> {
    let mut records = project.timeline.records()?;
    let has_rows = records.iter().any(|record| !record.is_running_command());
    let is_whole = has_rows && project.timeline.has_whole_snapshot()?;

    // The list is of use even if the project cannot be read or stored now.
    if is_fresh && is_whole && project.catch_up().is_ok() {
        records = project.timeline.records()?;
    }
    Ok(describe::operations(records))
}

fn note(project: Project<'_>, id: OperationId) -> Result<String> {
    let record = project.timeline.record(id)?;
    if record.about.author != project.timeline.author()? {
        let message = format!("operation {id} belongs to {}", record.about.author);
        return Err(HistoryError::Denied(message));
    }
    Ok(record.note)
}

fn compare(
    project: Project<'_>,
    period: &Period,
    path: &str,
    mut show: Box<Show>,
) -> Result<Served> {
    let sides = match Review::of(project, period)?.texts(path) {
        Ok(texts) => [texts.before, texts.after],
        Err(error) => [
            String::new(),
            format!("This change cannot be shown: {error}\n"),
        ],
    };

    show.sides = sides.map(Content::Text);
    show.is_private = true;
    Ok(Served::Show(show))
}

fn recreate(project: Project<'_>, name: String, id: VersionId) -> Result<()> {
    let Project { timeline, host } = project;
    let path = host.canonical(&path_of(&name));
    let contents = timeline.ask(VersionRequest::read(name, id.raw()))?;

    host.refresh()?;
    let target = Target::read(host, path)?;
    if target.present.layers.disk.is_some() {
        return Ok(());
    }

    let rewrite = target.rewrite(&Layers {
        disk: Some(contents.bytes.to_vec()),
        mode: timeline.owner_of(id)?.and_then(|owner| owner.mode),
        unsaved: None,
    });
    writer::write(host, &[rewrite]).remove(0)
}
