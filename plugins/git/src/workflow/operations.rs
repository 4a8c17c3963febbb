//! Starts, continues and aborts a merge, rebase, cherry-pick or revert.

use std::collections::BTreeSet;

use apex_sdk::Result;

use super::context::{Context, Outcome, fail};
use super::{branches, commit, rewrite, work_tree};
use crate::backup;
use crate::operation::{Operation, OperationKind};
use crate::path::Path;
use crate::refs::Commit;
use crate::repository::Repository;
use crate::status::{Item, Section, Status};

/// The most commits that are searched for the first one that a rebase rewrites.
const REBASED_COUNT_MAX: usize = 1000;

pub async fn merge(ctx: Context<'_>, argument: &str) -> Outcome {
    let (name, _) = other_side(ctx, argument, "Merge").await?;
    let git = ctx.at.git("merge --no-edit --").arguments(&[&name]);
    work_tree::change(ctx, "merging", git).await?;
    Ok(format!("merged {name}"))
}

pub async fn rebase(ctx: Context<'_>, argument: &str) -> Outcome {
    let root = &ctx.at.root;
    let (name, hash) = other_side(ctx, argument, "Rebase onto").await?;
    let own = Commit::list(root, &format!("{hash}..HEAD"), REBASED_COUNT_MAX).await?;
    if let Some(first) = own.last().filter(|it| !it.parents.contains(&hash)) {
        rewrite::warn_if_pushed(ctx, first).await?;
    }
    work_tree::change(ctx, "rebasing", ctx.at.git("rebase").arguments(&[&hash])).await?;
    Ok(format!("rebased onto {name}"))
}

pub async fn cherry_pick(ctx: Context<'_>, argument: &str) -> Outcome {
    let (_, hash) = other_side(ctx, argument, "Cherry-pick from").await?;
    let commit = branches::commit(ctx, argument, "Cherry-pick", &format!("HEAD..{hash}")).await?;
    let git = ctx.at.git("cherry-pick --no-edit");
    work_tree::change(ctx, "cherry-picking", git.arguments(&[&commit.hash])).await?;
    Ok(format!("picked {commit}"))
}

pub async fn revert(ctx: Context<'_>, argument: &str) -> Outcome {
    work_tree::check_no_operation(ctx.at).await?;
    let commit = branches::commit(ctx, argument, "Revert", "HEAD").await?;
    let git = ctx.at.git("revert --no-edit").arguments(&[&commit.hash]);
    work_tree::change(ctx, "reverting", git).await?;
    Ok(format!("reverted {commit}"))
}

pub async fn proceed(ctx: Context<'_>) -> Outcome {
    let operation = in_progress(ctx).await?;
    work_tree::check_resolved(&ctx.at.status().await?)?;
    commit::check_no_message(ctx)?;
    work_tree::save(ctx, None).await?;
    step(ctx, &operation, "--continue").await
}

pub async fn skip(ctx: Context<'_>) -> Outcome {
    let operation = in_progress(ctx).await?;
    if operation.kind == OperationKind::Merge {
        return fail("a merge has no step to skip; run `Git continue` or `Git abort`");
    }
    let commit = operation.commit.as_ref();
    let commit = commit.map_or("this step".into(), Commit::to_string);
    ctx.confirm(&format!("Skip {commit}?"), "Skip").await?;
    prepare_discard(ctx, &operation, "before skip").await?;
    step(ctx, &operation, "--skip").await
}

pub async fn abort(ctx: Context<'_>) -> Outcome {
    let operation = in_progress(ctx).await?;
    let name = operation.kind.command();
    ctx.confirm(&format!("Abort the {name}?"), "Abort").await?;
    prepare_discard(ctx, &operation, "before abort").await?;
    step(ctx, &operation, "--abort").await?;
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

async fn step(ctx: Context<'_>, operation: &Operation, option: &str) -> Outcome {
    let name = operation.kind.command();
    if in_progress(ctx).await? != *operation {
        return fail(format!(
            "the {name} moved on meanwhile; check the status and try again"
        ));
    }
    let git = ctx.at.git("-c core.editor=:").arguments(&[name, option]);
    work_tree::change_saved(ctx, &format!("{name} {option}"), git).await?;
    Ok(match Operation::read(&ctx.at.root).await? {
        Some(next) => format!("paused at {}", next.title()),
        None => format!("finished the {name}"),
    })
}

async fn prepare_discard(ctx: Context<'_>, operation: &Operation, reason: &str) -> Outcome<()> {
    work_tree::save(ctx, None).await?;
    let store = async || {
        let status = ctx.at.status().await?;
        let staged = store_staged(ctx.at, &status, reason).await;
        let files = store_files(ctx.at, &status, operation, reason).await;
        files.and(staged)
    };
    work_tree::back_up(ctx, store).await
}

/// Stores the changed files, and the untracked ones that are in the way of an aborted rebase.
async fn store_files(at: &Repository, status: &Status, of: &Operation, reason: &str) -> Result {
    let tracked = status
        .items
        .iter()
        .filter(|it| it.section != Section::Untracked);
    let mut paths = BTreeSet::from_iter(tracked.flat_map(Item::paths).cloned());
    if let Some(start) = &of.start {
        let git = at.git("diff-tree -r -z --name-only --diff-filter=A HEAD");
        let returning = git.arguments(&[start, "--"]).read().await?;
        let names = returning
            .split(|byte| *byte == 0)
            .filter(|it| !it.is_empty());
        paths.extend(names.map(|name| Path(name.into())));
    }
    backup::files(at, &Vec::from_iter(&paths), reason).await
}

/// Stores the staged versions that differ from their files.
async fn store_staged(at: &Repository, status: &Status, reason: &str) -> Result {
    let mut result = Ok(());
    for Item { path, objects, .. } in status.section(Section::Staged) {
        if status.find(Section::Changed, path).is_some() {
            result = result.and(match at.blob(&objects[1]).await {
                Ok(bytes) => backup::contents(at, path, reason, &bytes).await,
                Err(error) => Err(error),
            });
        }
    }
    result
}
