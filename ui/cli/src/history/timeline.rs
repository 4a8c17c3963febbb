//! `apex history timeline` and `apex history undo`.

use std::io;
use std::path::Path;

use apex_client::path::name_of;
use apex_replica::ids::WindowId;
use apex_replica::protocol::features::Feature;
use apex_replica::protocol::v2::ErrorCode;
use apex_replica::protocol::v2::extension::Request;
use apex_replica::protocol::v2::extension::exec::{Mode, Submission};
use apex_replica::protocol::v2::extension::timeline::{
    OnConflict, Operation, Period, Remark, Reversal, SnapshotSummary, TakenBack, Timeline,
    TimelineRequest, UnclearChanges,
};
use apex_replica::protocol::v2::extension::typed::{Payload, Typed};

use super::{History, Project, WHAT};
use crate::error::CliError;
use crate::output::{Output, can_ask, complain, confirm};
use crate::place::name_parser;
use crate::window::exec;

/// Takes back an operation, and keeps the later changes that are unrelated.
#[derive(Debug, clap::Args)]
pub(super) struct Undo {
    /// An id from `apex history timeline`.
    pub(super) id: Option<u64>,
    /// Takes back only these files and directories.
    #[arg(value_name = "PATH", value_parser = name_parser())]
    paths: Vec<String>,
    /// Also takes back everything that has happened since.
    #[arg(long)]
    since: bool,
    /// Overwrites later changes that are in the way. The new operation keeps them.
    #[arg(long)]
    force: bool,
    #[command(flatten)]
    project: Project,
}

pub(super) async fn list(history: &mut History<'_>, project: &Project) -> Result<(), CliError> {
    let directory = history.context.absolute(&project.directory)?;
    let Timeline { operations, .. } = read(history, &directory, true).await?;
    history.print(&operations, operations.iter().map(Operation::cells))
}

pub(super) async fn undo(history: &mut History<'_>, undo: Undo) -> Result<(), CliError> {
    let usage = || CliError::Usage("give an id from `apex history timeline`".into());
    let id = undo.id.ok_or_else(usage)?;
    let directory = history.context.absolute(&undo.project.directory)?;
    let Timeline { root, operations } = read(history, &directory, false).await?;
    let period = if undo.since {
        Period::Since(id)
    } else {
        Period::Operations(vec![id])
    };
    let mut reversal = Reversal {
        paths: relative(&root, &history.resolve(&undo.paths).await?)?,
        on_conflict: if undo.force {
            OnConflict::Overwrite
        } else if can_ask() && history.following.daemon_has(Feature::UnclearChanges) {
            OnConflict::Ask
        } else {
            OnConflict::Refuse
        },
        ..Reversal::of(period)
    };

    let mut answer = ask(history, &root, TimelineRequest::take_back(reversal.clone())).await?;
    if let TakenBack::Unclear(changes) = &answer {
        let question = format!("{}\n{}", changes.list(), UnclearChanges::QUESTION);
        if confirm(&question)? == Some(true) {
            reversal.on_conflict = OnConflict::Confirmed;
            answer = ask(history, &root, TimelineRequest::take_back(reversal)).await?;
        }
    }

    let done = match answer {
        TakenBack::Done(operation) => *operation,
        TakenBack::Unclear(_) => {
            let message = format!("nothing was taken back; use `apex history undo {id} PATH`");
            return Err(exec::failure(ErrorCode::ChangedOnDisk, &message));
        }
        TakenBack::Nothing => {
            return Err(exec::failure(
                ErrorCode::NotFound,
                "nothing is left to take back",
            ));
        }
        TakenBack::Tool(tool, line) => {
            let result = run_tool(history, &tool, line).await;
            let last = operations.first().map_or(0, |it| it.id);
            let later = read(history, &root, false).await?.operations.into_iter();
            match later
                .take_while(|it| it.id > last)
                .find(|it| !it.undoes.is_empty())
            {
                Some(done) if result.is_ok() => done,
                Some(done) => return history.print(&done, [done.cells()]).and(result),
                None => return result,
            }
        }
    };
    history.print(&done, [done.cells()])?;
    for line in Remark::lines(&done.kept, "was kept") {
        complain(&format!("apex: {line}\n"));
    }
    check_complete(&done.problems)
}

/// Writes the files of a mark, and deletes none. Returns the problems by absolute path.
pub(super) async fn restore(
    history: &mut History<'_>,
    root: &str,
    mark: &str,
    paths: &[String],
) -> Result<Vec<Remark>, CliError> {
    let reversal = Reversal {
        paths: relative(root, paths)?,
        on_conflict: OnConflict::Overwrite,
        ..Reversal::of(Period::SinceMark(mark.into()))
    };
    let TakenBack::Done(done) = ask(history, root, TimelineRequest::take_back(reversal)).await?
    else {
        return Ok(Vec::new());
    };
    for line in Remark::lines(&done.kept, "was restored") {
        complain(&format!("apex: {line}\n"));
    }
    let absolute = |it: Remark| Remark::new(format!("{root}/{}", it.path), it.reason);
    Ok(done.problems.into_iter().map(absolute).collect())
}

/// Names the first few files that a mark cannot bring back.
pub(super) fn skipped_lines(summary: &SnapshotSummary) -> Vec<String> {
    const NAMED_COUNT_MAX: usize = 20;

    let named = summary.skipped.iter().take(NAMED_COUNT_MAX);
    let remarks = Vec::from_iter(named.map(|(path, reason)| Remark::new(path, reason)));
    let mut lines = Remark::lines(&remarks, "was not stored");

    let rest = summary.skipped_count.saturating_sub(lines.len() as u64);
    if rest > 0 {
        lines.push(format!("and {rest} more"));
    }
    lines
}

/// Names every file that has not come back, and fails if there is one.
pub(super) fn check_complete(problems: &[Remark]) -> Result<(), CliError> {
    if problems.is_empty() {
        return Ok(());
    }
    for line in Remark::lines(problems, "was not restored") {
        complain(&format!("apex: {line}\n"));
    }
    Err(exec::failure(
        ErrorCode::System,
        "the restore is incomplete",
    ))
}

/// The root itself stands for everything, which is no path.
fn relative(root: &str, paths: &[String]) -> Result<Vec<String>, CliError> {
    if paths.iter().any(|it| Path::new(root).starts_with(it)) {
        return Ok(Vec::new());
    }
    let relative = |path: &String| {
        let outside = |_| CliError::Usage(format!("{path} is not in the project {root}"));
        Path::new(path)
            .strip_prefix(root)
            .map(name_of)
            .map_err(outside)
    };
    paths.iter().map(relative).collect()
}

async fn run_tool(history: &mut History<'_>, tool: &str, text: String) -> Result<(), CliError> {
    // Otherwise the shell would get the line.
    let word = text.split_whitespace().next().unwrap_or_default();
    if !history.following.node().state().meta().offers(tool, word) {
        let message =
            format!("only {tool} can take that back, and it is not running; see `apex tools`");
        return Err(exec::failure(ErrorCode::NotFound, &message));
    }
    let submission = Submission {
        window: WindowId::new(0),
        text,
        mode: Mode::Wait,
    };
    exec::run(
        &mut history.following,
        submission,
        &mut Output::new(io::sink()),
    )
    .await
}

async fn read(
    history: &mut History<'_>,
    directory: &str,
    is_fresh: bool,
) -> Result<Timeline, CliError> {
    ask(history, directory, TimelineRequest::list(is_fresh)).await
}

async fn ask<T: Payload>(
    history: &mut History<'_>,
    directory: &str,
    request: Typed<TimelineRequest, T>,
) -> Result<T, CliError> {
    let request = request.map(|request| Request::Timeline(directory.into(), request));
    history.following.ask_typed(WHAT, request).await
}
