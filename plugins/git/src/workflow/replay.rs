//! Moves, drops and stops at commits, and squashes fixups, each with one interactive rebase.

use super::context::{Change, Context, Outcome, fail};
use super::range::Range;
use super::todo::{self, Edit};
use super::{merges, message, restaging, rewrite, work_tree};
use crate::refs::Commit;
use crate::state::State;

/// Prints git's steps between two NULs, and replaces them with its input. Git cancels the rebase if
/// that is empty, as it is if the tool has stopped.
const EDITOR: &str = r#"sequence.editor=printf '\0'; cat "$1"; printf '\0'; cat >"#;
const REBASE: [&str; 4] = ["rebase", "--interactive", "--no-autosquash", "--autostash"];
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

    let git = message::keeping_commits(ctx.at, &commits).await?;
    rebase(ctx, &commits, git.arguments(&AUTOSQUASH).into()).await?;
    Ok("squashed the fixups".into())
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
        "stopped at {:.7}; `Git continue` goes on",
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
    let mut git = ctx.at.hooked("-c").arguments(&[EDITOR]).arguments(&REBASE);
    if let Some(merge) = commits.iter().find(|commit| commit.is_merge()) {
        merges::ask_to_remake(ctx, merge).await?;
        git = git.arguments(&["--rebase-merges"]);
    }

    let respond = move |steps: &str| todo::edit(steps, &edit).unwrap_or_default();
    let change = Change {
        git,
        respond: Some(Box::new(respond)),
    };
    rebase(ctx, commits, change).await
}

/// Runs a rebase that lacks only its base. Uncommitted changes are stashed until it ends.
async fn rebase(ctx: Context<'_>, commits: &[Commit], mut change: Change) -> Outcome<()> {
    work_tree::save(ctx, None).await?;
    let (base, risk) = rewrite::start_at(ctx, &commits[commits.len() - 1]).await?;
    let before = State::read(&ctx.at.root).await?;
    if before.commit.as_ref() != Some(&commits[0].hash) {
        return fail("the branch moved meanwhile; check the log and try again");
    }

    if !before.staged.is_empty() {
        let status = ctx.at.status().await?;
        // The stash has them too, so this is not worth a question.
        ctx.at
            .store_staged(&status, None, "before rebase")
            .await
            .ok();
    }

    change.git = change.git.arguments(&[base]);
    let outcome = work_tree::change_saved(ctx, "rebasing", risk, change).await;
    restaging::run(ctx.at, &before).await?;
    outcome.map(drop)
}
