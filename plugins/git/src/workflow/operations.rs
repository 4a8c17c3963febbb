//! Starts, continues and aborts a merge, rebase, cherry-pick or revert.

use super::context::{Context, Outcome, fail};
use super::message::{self, Author};
use super::rewrite::{self, LATER_COUNT_MAX};
use super::{branches, commit, merges, step_message, work_tree};
use crate::operation::{Operation, OperationKind};
use crate::recording::Risk;
use crate::refs::Commit;
use crate::risk;
use crate::status::Section;

pub async fn merge(ctx: Context<'_>, argument: &str) -> Outcome {
    let (name, hash) = other_side(ctx, argument, "Merge").await?;
    let git = ctx.at.hooked("merge --no-edit --").arguments(&[&name]);
    let risk = risk::of_commits(ctx.at, &[&hash]).await?;
    work_tree::change(ctx, "merging", risk, git).await?;
    Ok(format!("merged {name}"))
}

/// Moves the branch forward to a commit. Git refuses if that would overwrite anything.
pub async fn fast_forward(ctx: Context<'_>, commit: &Commit) -> Outcome {
    work_tree::check_no_operation(ctx.at).await?;

    // With `--squash` in the branch's `mergeOptions`, the branch would stay where it is.
    let git = ctx
        .at
        .hooked("merge --ff-only --no-squash --no-overwrite-ignore --");
    let git = git.arguments(&[&commit.hash]);
    work_tree::change(ctx, "fast-forwarding", Risk::default(), git).await?;
    Ok(format!("fast-forwarded to {commit}"))
}

pub async fn rebase(ctx: Context<'_>, argument: &str) -> Outcome {
    let root = &ctx.at.root;
    let (name, hash) = other_side(ctx, argument, "Rebase onto").await?;
    let own = Commit::list(root, &format!("{hash}..HEAD"), LATER_COUNT_MAX).await?;
    if let Some(first) = own.last().filter(|it| !it.parents.contains(&hash)) {
        rewrite::warn_if_pushed(ctx, first).await?;
    }
    merges::ask_to_rebase(ctx, &own, false).await?;

    let risk = risk::of_replay(ctx.at, &hash, &format!("{hash}..HEAD")).await?;
    work_tree::change(
        ctx,
        "rebasing",
        risk,
        ctx.at.hooked("rebase").arguments(&[&hash]),
    )
    .await?;
    Ok(format!("rebased onto {name}"))
}

pub async fn cherry_pick(ctx: Context<'_>, argument: &str) -> Outcome {
    let (_, hash) = other_side(ctx, argument, "Cherry-pick from").await?;
    let commit = branches::commit(ctx, argument, "Cherry-pick", &format!("HEAD..{hash}")).await?;
    let git = ctx.at.hooked("cherry-pick --no-edit");
    let risk = risk::of_commits(ctx.at, &[&commit.hash]).await?;
    work_tree::change(ctx, "cherry-picking", risk, git.arguments(&[&commit.hash])).await?;
    Ok(format!("picked {commit}"))
}

pub async fn revert(ctx: Context<'_>, argument: &str) -> Outcome {
    work_tree::check_no_operation(ctx.at).await?;
    let commit = branches::commit(ctx, argument, "Revert", "HEAD").await?;
    let git = ctx.at.hooked("revert --no-edit").arguments(&[&commit.hash]);
    let parents = Vec::from_iter(commit.parents.iter().map(String::as_str));
    let risk = risk::of_commits(ctx.at, &parents).await?;
    work_tree::change(ctx, "reverting", risk, git).await?;
    Ok(format!("reverted {commit}"))
}

pub async fn proceed(ctx: Context<'_>) -> Outcome {
    let operation = in_progress(ctx).await?;
    let mut status = ctx.at.status().await?;
    if work_tree::stage_resolved(ctx, &status).await? {
        status = ctx.at.status().await?;
    }
    work_tree::check_resolved(&status)?;

    // Git would give them the author and the message of the commit that it has stopped at.
    if operation.is_committed && !status.section(Section::Staged).is_empty() {
        return fail("more changes are staged; run `Commit` or `Git amend` first");
    }
    commit::check_no_message(ctx, &operation).await?;
    work_tree::save(ctx, None).await?;
    step(
        ctx,
        &operation,
        "--continue",
        risk_of_rest(ctx, &operation).await?,
    )
    .await
}

pub async fn skip(ctx: Context<'_>) -> Outcome {
    let operation = in_progress(ctx).await?;
    if operation.kind == OperationKind::Merge {
        return fail("a merge has no step to skip; run `Git continue` or `Git abort`");
    }
    let commit = operation.commit.as_ref();
    let commit = commit.map_or("this step".into(), Commit::to_string);
    ctx.confirm(&format!("Skip {commit}?"), "Skip").await?;
    let risk = risk_of_rest(ctx, &operation).await?;
    let risk = work_tree::prepare_discard(ctx, risk, "before skip").await?;
    step(ctx, &operation, "--skip", risk).await
}

pub async fn abort(ctx: Context<'_>) -> Outcome {
    let operation = in_progress(ctx).await?;
    let name = operation.kind.command();
    ctx.confirm(&format!("Abort the {name}?"), "Abort").await?;
    let risk = risk::of_commits(ctx.at, operation.start.as_deref().as_slice()).await?;
    let risk = work_tree::prepare_discard(ctx, risk, "before abort").await?;
    step(ctx, &operation, "--abort", risk).await?;
    Ok(format!("aborted the {name}"))
}

/// Returns the name and the hash of the argument, or of a branch that the user picks.
async fn other_side(ctx: Context<'_>, argument: &str, title: &str) -> Outcome<(String, String)> {
    work_tree::check_no_operation(ctx.at).await?;
    if argument.is_empty() {
        let branch = branches::pick(ctx, title, |_| true).await?;
        return Ok((branch.revision, branch.hash));
    }
    let commit = Commit::find(&ctx.at.root, argument).await?;
    Ok((argument.into(), commit.hash))
}

async fn in_progress(ctx: Context<'_>) -> Outcome<Operation> {
    match Operation::read(&ctx.at.root).await? {
        Some(operation) => Ok(operation),
        None => fail("no merge, rebase, cherry-pick or revert is in progress"),
    }
}

async fn step(ctx: Context<'_>, operation: &Operation, option: &str, risk: Risk) -> Outcome {
    let name = operation.kind.command();
    if in_progress(ctx).await? != *operation {
        return fail(format!(
            "the {name} moved on meanwhile; check the status and try again"
        ));
    }
    let activity = format!("{name} {option}");
    let commits = commits_of(ctx, operation).await?;
    let git = message::keeping_commits(ctx.at, &commits, Author::of(ctx)).await?;
    // Without a terminal, git's own commit would ignore the editor and drop all comments.
    let commits_first = option == "--continue"
        && operation.kind == OperationKind::CherryPick
        && operation.commit.is_some();
    if commits_first {
        let commit = git.clone().arguments(&["commit"]);
        work_tree::change_saved(ctx, &activity, risk.clone(), commit).await?;
    }
    if !commits_first || Operation::read(&ctx.at.root).await?.is_some() {
        let git = git.arguments(&[name, option]);
        let outcome = work_tree::change_saved(ctx, &activity, risk, git).await;
        if outcome.is_err() {
            return step_message::open_if_needed(ctx, outcome).await;
        }
    }
    Ok(match Operation::read(&ctx.at.root).await? {
        Some(next) => format!("paused at {}", next.title()),
        None => format!("finished the {name}"),
    })
}

/// Returns the commits whose messages the rest of an operation may edit.
async fn commits_of(ctx: Context<'_>, operation: &Operation) -> Outcome<Vec<Commit>> {
    let root = &ctx.at.root;
    let mut commits = Vec::from_iter(operation.commit.clone());
    if let (Some(onto), Some(start)) = (&operation.onto, &operation.start) {
        commits.extend(Commit::list(root, &format!("{onto}..{start}"), LATER_COUNT_MAX).await?);
        // Git may have moved `onto` over the first steps. While it squashes, HEAD has its comments.
        let built_on = if operation.commits_itself {
            onto
        } else {
            "HEAD"
        };
        commits.push(Commit::find(root, built_on).await?);
    }
    Ok(commits)
}

/// Runs `Git reset`, which keeps the files, unless it is `hard`. A `soft` one keeps the index too.
pub async fn reset(ctx: Context<'_>, argument: &str) -> Outcome {
    // At a stop of a rebase, this is how a commit is split.
    let operation = Operation::read(&ctx.at.root).await?;
    if operation.is_some_and(|it| it.kind != OperationKind::Rebase) {
        work_tree::check_no_operation(ctx.at).await?;
    }
    rewrite::check_nothing_is_applied(ctx).await?;
    let (mode, revision) = match argument.split_once(' ').unwrap_or((argument, "")) {
        (mode @ ("soft" | "hard"), revision) => (mode, revision.trim()),
        _ => ("mixed", argument),
    };
    let commit = branches::commit(ctx, revision, "Reset to", "HEAD").await?;
    let option = format!("--{mode}");
    let git = ctx
        .at
        .git("reset --quiet")
        .arguments(&[&option, &commit.hash, "--"]);
    if mode == "hard" {
        ctx.confirm("Discard all changes to tracked files?", "Discard and reset")
            .await?;
        let risk = risk::of_commits(ctx.at, &[&commit.hash]).await?;
        let risk = work_tree::prepare_discard(ctx, risk, "before reset").await?;
        work_tree::change_saved(ctx, "resetting", risk, git).await?;
    } else {
        ctx.change("resetting", git).await?;
    }
    Ok(format!("reset to {commit}"))
}

/// Returns the risk of the commits that a rebase has yet to apply, or of returning to its start.
async fn risk_of_rest(ctx: Context<'_>, operation: &Operation) -> Outcome<Risk> {
    Ok(match &operation.start {
        Some(start) => risk::of_replay(ctx.at, start, &format!("HEAD..{start}")).await?,
        None => Risk::default(),
    })
}
