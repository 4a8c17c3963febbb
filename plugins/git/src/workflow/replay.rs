//! Moves, drops and stops at commits, and squashes fixups, each with one interactive rebase.

use super::context::{Change, Context, Outcome, fail};
use super::message::{self, Author};
use super::range::Range;
use super::rebasing::{self, Rebase};
use super::todo::{self, Edit};
use super::{merges, rewrite, step_message, work_tree};
use crate::program;
use crate::refs::Commit;

const AUTOSQUASH: [&str; 7] = [
    "-c",
    "sequence.editor=:",
    "rebase",
    "--interactive",
    "--autosquash",
    "--autostash",
    "--rebase-merges",
];

pub async fn autosquash(ctx: Context<'_>, revision: &str) -> Outcome {
    work_tree::check_no_operation(ctx.at).await?;
    let commit = rewrite::target(ctx, revision, "Squash the fixups from").await?;
    let commits = rewrite::since(ctx, &commit).await?;
    if let Some(merge) = merges::find_edited(ctx.at, &commits).await? {
        merges::ask_to_remake(ctx, merge).await?;
    }

    let git = message::keeping_commits(ctx.at, &commits, Author::of(ctx)).await?;
    let outcome = rebase(ctx, &commits, git.arguments(&AUTOSQUASH).into()).await;
    step_message::open_if_needed(ctx, outcome.map(|()| "squashed the fixups".into())).await
}

pub async fn move_down(ctx: Context<'_>, revision: &str) -> Outcome {
    work_tree::check_no_operation(ctx.at).await?;
    let commit = rewrite::on_branch(ctx, revision, "Move down").await?;
    let (parent, commits) = rewrite::pair(ctx, &commit).await?;
    run(
        ctx,
        &commits,
        Edit::Before(commit.hash.clone(), parent.hash),
    )
    .await?;
    Ok(format!("moved {commit} down"))
}

pub async fn move_up(ctx: Context<'_>, revision: &str) -> Outcome {
    let (commit, commits) = target(ctx, revision, "Move up").await?;
    let child = rewrite::child(&commits, &commit)?.hash.clone();
    rewrite::warn_if_pushed(ctx, &commit).await?;
    run(ctx, &commits, Edit::After(commit.hash.clone(), child)).await?;
    Ok(format!("moved {commit} up"))
}

/// Drops one commit, or those of `A..B`.
pub async fn drop_commits(ctx: Context<'_>, argument: &str) -> Outcome {
    if argument.contains("..") {
        return drop_range(ctx, Range::parse(ctx, argument).await?).await;
    }

    work_tree::check_no_operation(ctx.at).await?;
    let commit = rewrite::on_branch(ctx, argument, "Drop").await?;
    drop_range(ctx, Range::new(vec![commit])?).await
}

pub async fn drop_range(ctx: Context<'_>, range: Range) -> Outcome {
    let oldest = range.oldest();
    let count = range.commits().len();
    let commits = rewrite::since(ctx, oldest).await?;
    let leaves_nothing = oldest.parents.is_empty() && commits.len() == count;
    if leaves_nothing {
        return fail(match count {
            1 => "the only commit cannot be dropped; `Git amend` changes it",
            _ => "a branch cannot drop all its commits; leave out the first",
        });
    }
    rewrite::warn_if_pushed(ctx, oldest).await?;

    let hashes = range.commits().iter().map(|commit| commit.hash.clone());
    run(ctx, &commits, Edit::Drop(hashes.collect())).await?;
    Ok(match count {
        1 => format!("dropped {oldest}"),
        _ => format!(
            "dropped {count} commits, from {oldest} to {}",
            range.newest()
        ),
    })
}

pub async fn stop_at(ctx: Context<'_>, revision: &str) -> Outcome {
    let (commit, commits) = target(ctx, revision, "Stop to edit").await?;
    rewrite::warn_if_pushed(ctx, &commit).await?;
    run(ctx, &commits, Edit::Stop(commit.hash.clone())).await?;
    Ok(format!(
        "stopped at {:.7}; change it, and then run `Git continue`",
        commit.hash
    ))
}

async fn target(ctx: Context<'_>, revision: &str, title: &str) -> Outcome<(Commit, Vec<Commit>)> {
    work_tree::check_no_operation(ctx.at).await?;
    let commit = rewrite::on_branch(ctx, revision, title).await?;
    rewrite::check_no_merge(&commit)?;
    let commits = rewrite::since(ctx, &commit).await?;
    Ok((commit, commits))
}

/// Rebases the result of [`rewrite::since`] with a change to git's steps.
async fn run(ctx: Context<'_>, commits: &[Commit], edit: Edit) -> Outcome<()> {
    if let Some(merge) = commits.iter().find(|commit| commit.is_merge()) {
        merges::ask_to_remake(ctx, merge).await?;
    }

    let git = program::with_editor(":", &ctx.at.root);
    let change = rebasing::with_steps(git, commits, move |steps| todo::edit(steps, &edit));
    rebase(ctx, commits, change).await
}

async fn rebase(ctx: Context<'_>, commits: &[Commit], change: Change) -> Outcome<()> {
    let rebase = Rebase::prepare(ctx, commits).await?;
    let outcome = rebase.start(ctx, change).await;
    rebase.restage(ctx).await?;
    outcome.map(drop)
}
