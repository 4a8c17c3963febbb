//! `apex history timeline`, `undo` and `finish`.

use std::io::{self, IsTerminal as _, Write as _};
use std::path::Path;

use apex_client::path::name_of;
use apex_replica::ids::WindowId;
use apex_replica::model::records::FILE_PROGRESS;
use apex_replica::protocol::ErrorCode;
use apex_replica::protocol::exec::{Mode, Submission};
use apex_replica::protocol::request::{FileRequest, Request};
use apex_replica::protocol::timeline::{
    Approval, OnConflict, Operation, Preview, Reversal, SnapshotSummary, TakenBack, Timeline,
    TimelineRequest,
};
use apex_replica::protocol::typed::{Payload, Typed};
use apex_replica::stored::history::{Period, Remark};

use serde_json::json;

use super::{History, Project};
use crate::error::CliError;
use crate::output::{Output, can_ask, complain, confirm};
use crate::place::name_parser;
use crate::window::exec;

/// The most steps of a plan that a question shows.
const ASKED_COUNT_MAX: usize = 200;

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
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    pub(super) project: Project,
}

/// Does the rest of a take-back or a replacement that was interrupted.
#[derive(Debug, clap::Args)]
pub(super) struct Finish {
    /// An id from `apex history timeline`.
    pub(super) id: Option<u64>,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    pub(super) project: Project,
}

#[derive(Debug, clap::Args)]
struct Consent {
    /// Also takes back changes that may be someone else's. It overwrites no later change.
    #[arg(long, short)]
    yes: bool,
    /// Overwrites later changes that are in the way. The new operation keeps them. Implies --yes.
    #[arg(long)]
    force: bool,
    /// Only prints the plan.
    #[arg(long, short = 'n')]
    dry_run: bool,
}

impl Consent {
    fn reversal(&self, period: Period) -> Reversal {
        let mut reversal = Reversal::of(period);
        reversal.is_trial = self.dry_run;
        if self.yes || self.dry_run {
            reversal.approval = Approval::Blanket;
        }
        if self.force {
            reversal.on_conflict = OnConflict::Overwrite;
        } else if self.dry_run {
            // The plan lists what is in the way.
            reversal.on_conflict = OnConflict::Skip;
        }
        reversal
    }
}

pub(super) async fn list(history: &mut History<'_>, project: &Project) -> Result<(), CliError> {
    let directory = history.context.absolute(&project.directory)?;
    let Timeline { operations, .. } = read(history, &directory, true).await?;
    history.print(&operations, operations.iter().map(Operation::cells))
}

pub(super) async fn undo(history: &mut History<'_>, undo: Undo) -> Result<(), CliError> {
    let id = undo.id.ok_or_else(missing_id)?;
    let directory = history.context.absolute(&undo.project.directory)?;
    let timeline = read(history, &directory, false).await?;
    let period = if undo.since {
        Period::Since(id)
    } else {
        Period::Operations(vec![id])
    };

    let reversal = Reversal {
        paths: relative(&timeline.root, &history.resolve(&undo.paths).await?)?,
        ..undo.consent.reversal(period)
    };
    take_back(history, &timeline, reversal).await
}

pub(super) async fn finish(history: &mut History<'_>, finish: Finish) -> Result<(), CliError> {
    let id = finish.id.ok_or_else(missing_id)?;
    let directory = history.context.absolute(&finish.project.directory)?;
    let timeline = read(history, &directory, false).await?;
    take_back(
        history,
        &timeline,
        finish.consent.reversal(Period::Unfinished(id)),
    )
    .await
}

fn missing_id() -> CliError {
    CliError::Usage("give an id from `apex history timeline`".into())
}

async fn take_back(
    history: &mut History<'_>,
    Timeline { root, operations }: &Timeline,
    mut reversal: Reversal,
) -> Result<(), CliError> {
    let (done, plan) = loop {
        match ask(history, root, TimelineRequest::take_back(reversal.clone())).await? {
            TakenBack::Done(done, plan) => break (*done, plan),
            TakenBack::Nothing => {
                let message = "nothing is left to take back";
                return Err(exec::failure(ErrorCode::NotFound, message));
            }
            TakenBack::Planned(plan) => return print(history, None, &plan),
            TakenBack::Tool(_, _, plan) if reversal.is_trial => return print(history, None, &plan),
            TakenBack::Unapproved(plan) => reversal.approval = approval(history, &plan)?,
            TakenBack::Tool(tool, line, plan) => {
                let result = run_tool(history, &tool, line).await;
                let last = operations.first().map_or(0, |it| it.id);
                let later = read(history, root, false).await?.operations.into_iter();
                let mut later = later.take_while(|it| it.id > last);
                match later.find(|it| !it.undoes.is_empty()) {
                    Some(done) if result.is_ok() => break (done, plan),
                    Some(done) => return print(history, Some(&done), &plan).and(result),
                    None => return result,
                }
            }
        }
    };

    print(history, Some(&done), &plan)?;
    for line in Remark::lines(&done.kept, "was kept") {
        complain(&format!("apex: {line}\n"));
    }
    check_complete(&done.problems)
}

/// Asks about a plan. A script gets the plan and an error.
fn approval(history: &mut History<'_>, plan: &Preview) -> Result<Approval, CliError> {
    let doubt = plan.doubt.as_deref().unwrap_or("the project has changed");
    if !can_ask() {
        print(history, None, plan)?;
        let message = format!(
            "nothing was taken back: the changes may be someone else's, because {doubt}; \
             confirm with --yes, or name single files"
        );
        return Err(exec::failure(ErrorCode::ChangedOnDisk, &message));
    }

    let (steps, title) = (plan.lines(ASKED_COUNT_MAX).join("\n"), &plan.title);
    let question = format!("{steps}\nThese may be someone else's, because {doubt}. {title}?");
    match confirm(&question)? {
        Some(true) => Ok(Approval::Of(plan.digest)),
        _ => Err(exec::failure(
            ErrorCode::ChangedOnDisk,
            "nothing was taken back",
        )),
    }
}

/// Prints the row of the new operation, if there is one, and then the steps of its plan.
fn print(
    history: &mut History<'_>,
    done: Option<&Operation>,
    plan: &Preview,
) -> Result<(), CliError> {
    let mut value = done.map_or_else(|| json!({}), |done| json!(done));
    value["plan"] = json!(plan.steps);
    value["doubt"] = json!(plan.doubt);
    history.print(&value, done.map(Operation::cells))?;

    if history.is_json {
        return Ok(());
    }
    let lines = plan.lines(usize::MAX).into_iter();
    history.print(&value, lines.map(|line| [line]))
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
    let TakenBack::Done(done, _) = ask(history, root, TimelineRequest::take_back(reversal)).await?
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

/// Waits for as long as the daemon works, and shows a terminal how far it has come.
async fn ask<T: Payload>(
    history: &mut History<'_>,
    directory: &str,
    request: Typed<TimelineRequest, T>,
) -> Result<T, CliError> {
    let Typed { request, codec } = request;
    let following = &mut history.following;
    following.begin_request(Request::File(FileRequest::Timeline(
        directory.into(),
        request,
    )))?;

    let mut shown = String::new();
    loop {
        following.step().await?;
        let reply = following.take_reply();

        let progress = FILE_PROGRESS.get(following.node().state().meta());
        let progress = progress.filter(|_| reply.is_none()).unwrap_or_default();
        if progress != shown && io::stderr().is_terminal() {
            show_progress(progress);
            progress.clone_into(&mut shown);
        }

        if let Some(reply) = reply {
            return codec
                .decode(&reply.map_err(CliError::Answer)?)
                .map_err(CliError::Answer);
        }
    }
}

/// Replaces the last line of a terminal.
fn show_progress(text: &str) {
    let text = text.replace(char::is_control, "");
    write!(io::stderr(), "\r\x1b[K{text}").ok();
}
