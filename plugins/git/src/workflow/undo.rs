//! `Git undo`: chooses an operation and asks about it. apex's timeline takes it back.

use apex_sdk::answers::{self, Operation, OperationKind, OperationState, Remark};
use apex_sdk::timeline::{self, Period, Plan, Reversal};
use apex_sdk::{Error, ErrorKind, Result};

use super::context::{Context, Outcome, Stop, fail};
use super::{steps, undone, work_tree};
use crate::recording::{Record, UNDO};
use crate::repository::Repository;
use crate::state::State;
use crate::{ask, tasks};

/// The author of the commands that the user has run in a shell.
const SHELL: &str = "shell";

/// The operations to take back.
struct Chosen {
    period: Period,
    title: String,
    /// Oldest first.
    records: Vec<Record>,
}

/// What the user is asked before anything changes.
struct Question {
    title: String,
    /// The answer to a trial. Its problems are the lines of the plan, and its summary says why the
    /// changes may be someone else's.
    preview: Operation,
    warnings: Vec<String>,
    is_forced: bool,
    is_approved: bool,
}

/// Returns the repository that apex names at the end of `undo ID WORD DIRECTORY`.
pub fn repository_in(line: &str) -> Option<Repository> {
    let root = line.strip_prefix("undo ")?.splitn(3, ' ').nth(2)?;
    Some(Repository { root: root.into() })
}

pub async fn run(ctx: Context<'_>, argument: &str) -> Outcome {
    let mut words = argument.split(' ');
    let (id, manner) = (
        words.next().unwrap_or_default(),
        words.next().unwrap_or("alone"),
    );
    if !["alone", "force", "since"].contains(&manner)
        || !id.is_empty() && id.parse::<u64>().is_err()
    {
        return fail("Git undo takes an id from `History timeline`, and `force` or `since`");
    }

    ctx.lock()?;
    let at = ctx.at;
    let now = State::read(&at.root).await?;
    let chosen = choose(&at.root, id.parse().ok(), manner == "since").await?;
    if manner != "since" {
        steps::check_one_operation(&chosen.records)?;
    }
    for record in &chosen.records {
        check_complete(record, &chosen.title, &now, manner == "force")?;
    }

    let mut reversal = Reversal {
        period: chosen.period,
        paths: Vec::new(),
        on_conflict: if manner == "force" {
            Reversal::OVERWRITE
        } else {
            Reversal::REFUSE
        },
        trial: true,
        plan: Plan {
            command: UNDO.into(),
            ..Plan::new(&at.root, &format!("took back {}", chosen.title))
        },
    };
    let trial = take_back(&reversal).await;
    let preview = trial.map_err(|error| refusal(&chosen.title, error))?;
    // apex names the directory, and has then shown the plan for the operation that it has named.
    let is_widened = matches!(&reversal.period, Period::Operations(ids) if ids.len() > 1);
    let is_approved = words.next().is_some() && !is_widened;
    if let Some(preview) = preview {
        let question = Question {
            title: format!("Take back {}?", chosen.title),
            warnings: warnings(&at.root, &preview, &chosen.records).await?,
            is_forced: manner == "force",
            is_approved,
            preview,
        };
        question.ask(ctx, &now).await?;
    }

    reversal.trial = false;
    let Some(done) = take_back(&reversal).await? else {
        return fail(format!(
            "nothing of {} is left to take back; `History timeline` has the files of each step",
            chosen.title
        ));
    };

    if let Some(commit) = steps::undone_commit(&at.root, &chosen.records).await {
        undone::store(at, &commit);
    }
    work_tree::reload(at).await;
    report(&done)
}

async fn take_back(reversal: &Reversal) -> Result<Option<Operation>> {
    tasks::answer(timeline::take_back(reversal)?, answers::taken_back).await
}

/// Names the operation, because the user may have had another in mind, such as a reset in a shell
/// that the timeline has not seen.
fn refusal(title: &str, error: Error) -> Error {
    let mut message = format!("tried to take back {title}, but {}", error.message);
    if error.kind() == ErrorKind::Conflict {
        message += "; for a lost commit, use `Git recover`";
    }
    Error { message, ..error }
}

/// Warns of a commit that is pushed, and of those that another program made at a rebase's stop.
async fn warnings(root: &str, preview: &Operation, records: &[Record]) -> Outcome<Vec<String>> {
    let mut warnings = Vec::from_iter(preview.kept.iter().map(|remark| remark.reason.clone()));
    if let Some(names) = steps::made_at_stops(root, records).await? {
        warnings.push(format!("this also removes {names}"));
    }
    Ok(warnings)
}

impl Question {
    /// A script only gets the warnings, and must not take back what may be someone else's.
    async fn ask(&self, ctx: Context<'_>, now: &State) -> Outcome<()> {
        let doubt = Some(&self.preview.summary).filter(|doubt| !doubt.is_empty());
        if !ctx.call.is_interactive() {
            if let Some(doubt) = doubt.filter(|_| !self.is_approved && !self.is_forced) {
                return fail(format!(
                    "the changes may be someone else's, because {doubt}; use \
                     `apex history undo --yes`"
                ));
            }
            for warning in &self.warnings {
                ctx.call.print(&format!("warning: {warning}\n"))?;
            }
            return Ok(());
        }
        if self.is_approved && self.warnings.is_empty() {
            return Ok(());
        }

        let doubt =
            doubt.map(|why| format!("Some of this may be someone else's work, because {why}."));
        let warnings = self
            .warnings
            .iter()
            .map(|warning| format!("Warning: {warning}."));
        let steps = self.preview.problems.iter().map(|step| step.reason.clone());
        let detail = Vec::from_iter(warnings.chain(doubt).chain(steps)).join("\n");
        let step = match self.warnings.is_empty() {
            true => "Take back",
            false => "Undo anyway",
        };
        let chosen = ask::offer(ctx.call, &self.title, &detail, &[step]).await?;
        chosen.ok_or(Stop::Cancelled)?;

        if State::read(&ctx.at.root).await? != *now {
            return fail("the repository changed meanwhile, so nothing was undone; try again");
        }
        Ok(())
    }
}

fn report(done: &Operation) -> Outcome {
    let lines = |all: &[Remark], fate: &str| {
        let line = |remark: &Remark| format!("; {} {fate}: {}", remark.path, remark.reason);
        String::from_iter(all.iter().map(line))
    };

    let report = done.summary.clone()
        + &lines(&done.problems, "was not restored")
        + &lines(&done.kept, "was kept");
    if done.problems.is_empty() {
        Ok(report)
    } else {
        fail(report)
    }
}

/// Without an id, chooses the last operation that has done more than staging.
async fn choose(root: &str, id: Option<u64>, is_since: bool) -> Outcome<Chosen> {
    let all = tasks::answer(timeline::operations(root)?, answers::operations).await?;
    let is_last = |it: &Operation| {
        let is_staging = it.summary.starts_with("stage ")
            || it.summary.starts_with("unstage ")
            || it.summary == "git add";
        let is_undone = it.state.contains(OperationState::UNDONE);
        let is_running_command = it.author == SHELL && it.state.contains(OperationState::RUNNING);
        (is_own(it) || is_git_in_shell(it))
            && it.kind != OperationKind::Undo
            && !is_undone
            && !is_running_command
            && !is_staging
    };
    let Some(index) = all
        .iter()
        .position(|it| id.map_or_else(|| is_last(it), |id| id == it.id))
    else {
        return fail(
            "the timeline has no such operation of git; see `History timeline`, or use \
             `Git recover` for a lost commit",
        );
    };
    let own = |operation: &&Operation| is_own(operation);
    let mut records = Vec::new();
    if is_since {
        for operation in all[..=index].iter().rev().filter(own) {
            records.extend(note(root, operation.id).await?);
        }
        let title = format!("everything since \"{}\"", all[index].summary);
        return Ok(Chosen {
            period: Period::Since(all[index].id),
            title,
            records,
        });
    } else if is_git_in_shell(&all[index]) {
        return Ok(Chosen {
            period: Period::Operations(vec![all[index].id]),
            title: format!("\"{}\"", all[index].summary),
            records,
        });
    } else if !is_own(&all[index]) {
        return fail("that is no operation of git; use `History undo`");
    }

    // To the user a rebase is one command, so its steps are taken back together.
    let (mut ids, mut title) = (Vec::new(), String::new());
    for operation in all[index..].iter().filter(own) {
        let note = note(root, operation.id).await?;
        let states = note.iter().find_map(|it| match it {
            Record::States(states) => Some(states.each_ref().map(|it| it.operation.clone())),
            _ => None,
        });
        let is_start = match states {
            Some([before, after]) => before.is_none() || ids.is_empty() && before == after,
            None => ids.is_empty(),
        };
        records.splice(..0, note);
        ids.push(operation.id);
        title = format!("\"{}\"", operation.summary);
        if is_start {
            break;
        }
    }
    Ok(Chosen {
        period: Period::Operations(ids),
        title,
        records,
    })
}

fn is_own(operation: &Operation) -> bool {
    operation.command.as_deref() == Some(UNDO)
}

/// Such a row lists its programs, as in "make, git commit".
fn is_git_in_shell(operation: &Operation) -> bool {
    let mut words = operation.summary.split([' ', ',']);
    operation.author == SHELL && words.any(|word| word == "git")
}

async fn note(root: &str, id: u64) -> Result<Vec<Record>> {
    match tasks::finished(timeline::note(root, id)?)
        .await?
        .output
        .as_str()
    {
        "" => Ok(Vec::new()),
        note => serde_json::from_str(note).map_err(|why| {
            Error::failed(format!(
                "the record of operation {id} cannot be read: {why}"
            ))
        }),
    }
}

/// Fails if a record does not say all that its operation has done.
fn check_complete(record: &Record, title: &str, now: &State, is_forced: bool) -> Outcome<()> {
    match record {
        Record::Unrecorded => fail(format!(
            "the files of {title} were not recorded; for a lost commit, use `Git recover`"
        )),
        Record::Begun(before) => {
            let has_moved = before.head != now.head || before.branches != now.branches;
            if has_moved && !is_forced {
                return fail(format!(
                    "{title} was interrupted, and anything may have moved the branches since; \
                     `History undo!` takes back all of that"
                ));
            }
            Ok(())
        }
        Record::States(_) | Record::Index(_) => Ok(()),
    }
}
