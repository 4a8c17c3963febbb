//! Rewords and squashes commits. The later ones keep their files, so these rebases cannot conflict.
//! If one stops for another reason, it is aborted.

use std::collections::BTreeSet;

use super::context::{Change, Context, Outcome, Stop, fail};
use super::message::{self, Author};
use super::range::Range;
use super::rebasing::{self, Rebase};
use super::rewrite::{self, LATER_COUNT_MAX};
use super::todo::{self, Edit};
use super::{merges, work_tree};
use crate::operation::Operation;
use crate::program::Program;
use crate::refs::Commit;

/// `amend` is the command that gives the last commit the new message.
pub async fn reword(ctx: Context<'_>, hash: &str, amend: Program) -> Outcome {
    work_tree::check_no_operation(ctx.at).await?;
    let commit = rewrite::on_branch(ctx, hash, "").await?;
    let commits = rewrite::since(ctx, &commit).await?;
    let git = message::keeping_commits(ctx.at, &commits, Author::Git).await?;
    let change = keeping_merges(ctx, git.clone(), &commits, Edit::Stop(commit.hash)).await?;

    let rebase = Rebase::prepare(ctx, &commits).await?;
    let steps = async {
        rebase.start(ctx, change).await?;
        ctx.commit("rewording", amend, "commit").await?;
        let reworded = Commit::find(&ctx.at.root, "HEAD").await?;
        rebase.resume(ctx, git).await?;
        Ok(reworded.to_string())
    };
    let outcome = steps.await;
    conclude(ctx, rebase, outcome).await
}

/// Joins a commit with the one below it, or the commits of `A..B` with each other.
pub async fn squash(ctx: Context<'_>, argument: &str, keeps_messages: bool) -> Outcome {
    if argument.contains("..") {
        return squash_range(ctx, Range::parse(ctx, argument).await?, keeps_messages).await;
    }

    work_tree::check_no_operation(ctx.at).await?;
    let commit = rewrite::on_branch(ctx, argument, "Squash").await?;
    let parent = rewrite::parent(ctx, &commit).await?;
    squash_range(ctx, Range::new(vec![commit, parent])?, keeps_messages).await
}

/// The result has the author and the message of the oldest commit.
pub async fn squash_range(ctx: Context<'_>, range: Range, keeps_messages: bool) -> Outcome {
    let oldest = range.oldest();
    let newest = range.newest();
    let count = range.commits().len();
    if count == 1 {
        return fail("the range has only one commit, because A..B leaves out A; start it earlier");
    }

    let commits = rewrite::since(ctx, oldest).await?;
    for commit in &range.commits()[1..] {
        rewrite::child(&commits, commit)?;
    }
    let later = &range.commits()[..count - 1];
    let tree_below = tree_below(ctx, oldest).await?;
    if newest.tree == tree_below && !oldest.parents.is_empty() {
        return fail("together these commits change nothing; drop them instead");
    }
    rewrite::warn_if_pushed(ctx, oldest).await?;

    let hashes = Vec::from_iter(later.iter().map(|commit| commit.hash.clone()));
    let edit = match keeps_messages {
        true => Edit::Squash(hashes),
        false => Edit::Fold(hashes),
    };
    let git = message::keeping_commits(ctx.at, &commits, Author::Git).await?;
    let change = keeping_merges(ctx, git.clone(), &commits, edit).await?;

    let rebase = Rebase::prepare(ctx, &commits).await?;
    let mut outcome = rebase.start(ctx, change).await;
    // Git stops wherever the commits so far cancel each other out.
    for _ in later.iter().filter(|commit| commit.tree == tree_below) {
        if outcome.as_ref().is_err_and(Stop::is_refusal) && is_stopped(ctx).await? {
            outcome = rebase.resume(ctx, git.clone()).await;
        }
    }
    conclude(ctx, rebase, outcome).await?;

    let joined = find_joined(ctx, &range).await?;
    Ok(match count {
        2 => format!("squashed {:.7} into {joined}", newest.hash),
        _ => format!("squashed {count} commits into {joined}"),
    })
}

async fn tree_below(ctx: Context<'_>, commit: &Commit) -> Outcome {
    Ok(match commit.parents.first() {
        Some(parent) => Commit::find(&ctx.at.root, parent).await?.tree,
        None => ctx.at.empty_tree().await?,
    })
}

/// Describes the commit that has taken the place of a range.
async fn find_joined(ctx: Context<'_>, range: &Range) -> Outcome {
    let parents = &range.oldest().parents;
    let since = (parents.first()).map_or("HEAD".into(), |parent| format!("{parent}..HEAD"));
    let commits = Commit::list(&ctx.at.root, &since, LATER_COUNT_MAX).await?;

    let is_joined = |new: &&Commit| new.parents == *parents && new.tree == range.newest().tree;
    let joined = commits.iter().find(is_joined);
    Ok(joined.map_or("one".into(), Commit::to_string))
}

/// Returns the rebase with an edit of the first of `commits`. Git would make the merges above that
/// again, without their own changes. Here they keep their files.
async fn keeping_merges(
    ctx: Context<'_>,
    git: Program,
    commits: &[Commit],
    edit: Edit,
) -> Outcome<Change> {
    let (first, later) = commits.split_last().expect("the list ends with its start");
    let mut rewritten = BTreeSet::from([&first.hash]);
    let mut kept = Vec::new();
    for commit in later.iter().rev() {
        if commit.parents.iter().any(|hash| rewritten.contains(hash)) {
            rewritten.insert(&commit.hash);
            if merges::may_be_edited(ctx.at, commit).await? {
                kept.push(commit.hash.clone());
            }
        }
    }

    let edit = move |steps: &str| todo::edit(&todo::edit(steps, &edit)?, &Edit::KeepMerges(kept));
    Ok(rebasing::with_steps(git, commits, edit))
}

/// Leaves the repository as it was, unless every step has succeeded.
async fn conclude(ctx: Context<'_>, rebase: Rebase, outcome: Outcome) -> Outcome {
    if outcome.is_err() && is_stopped(ctx).await? {
        // This stays out of `+Git`, which must end with the failure and the step that it offers.
        let abort = ctx.at.hooked("rebase --abort").start()?;
        abort.wait().await?.success()?;
        work_tree::reload(ctx.at).await;
    }

    rebase.restage(ctx).await?;
    match outcome {
        Err(Stop::Conflicts) if !has_conflicts(ctx).await? => {
            fail("a later commit had conflicts, so nothing was changed; use `git rebase -i`")
        }
        outcome => outcome,
    }
}

async fn is_stopped(ctx: Context<'_>) -> Outcome<bool> {
    Ok(Operation::read(&ctx.at.root).await?.is_some())
}

async fn has_conflicts(ctx: Context<'_>) -> Outcome<bool> {
    Ok(!ctx.at.status().await?.unmerged.is_empty())
}
