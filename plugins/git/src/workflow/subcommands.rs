//! The subcommands of `Git`, and the lists that offer them.

use super::context::{Context, Outcome, fail};
use super::range::Range;
use super::{
    branches, commit, operations, pull, push, recovery, regrouping, remotes, replay, rewrite,
    stashes, transfer, undo,
};
use crate::ask;
use crate::operation::{Operation, OperationKind};
use crate::refs::Commit;

/// A subcommand and its description.
type Entry = (&'static str, &'static str);

const COMMITS: [Entry; 17] = [
    ("amend", "add the staged changes to the last commit"),
    ("reword", "change a commit's message"),
    ("fixup", "commit the staged changes as a fixup"),
    ("autosquash", "squash fixups into their commits"),
    ("cherry-pick", "copy a commit to this branch"),
    ("revert", "undo a commit with a new one"),
    ("squash", "join a commit with the one below"),
    ("fold", "join it with the one below, and drop its message"),
    ("move-up", "swap a commit with the one above"),
    ("move-down", "swap a commit with the one below"),
    ("edit", "stop at a commit, to change or split it"),
    ("drop", "remove a commit and its changes"),
    ("squash-range", "join a commit with several below"),
    ("drop-range", "remove a commit and several below"),
    ("reset", "move this branch to a commit, and keep the files"),
    (
        "reset soft",
        "move this branch, and keep the staged changes too",
    ),
    ("reset hard", "move this branch, and discard all changes"),
];
/// It is not for a row of the log, whose commit is on the branch.
const RECOVER: Entry = ("recover", "bring back a lost commit");
const BRANCHES: [Entry; 4] = [
    ("switch", "go to another branch"),
    ("branch", "create a branch and go to it"),
    ("branch-from", "create it from another branch"),
    ("delete-branch", "delete a local branch"),
];
const STARTS: [Entry; 2] = [
    ("merge", "merge another branch into this one"),
    ("rebase", "move this branch onto another"),
];
const STEPS: [Entry; 3] = [
    ("continue", "commit the staged changes and go on"),
    ("abort", "give up, and restore the branch and the files"),
    ("skip", "leave this commit out"),
];
const STASHES: [Entry; 5] = [
    ("stash push", "put the changes aside"),
    ("stash all", "put the changes and the untracked files aside"),
    ("stash pop", "apply a stash and drop it"),
    ("stash apply", "apply a stash and keep it"),
    ("stash drop", "delete a stash"),
];
const REMOTES: [Entry; 6] = [
    ("fetch", "download from all remotes"),
    ("pull", "update this branch from its upstream"),
    ("push", "upload this branch"),
    ("publish", "upload this branch, and make that its upstream"),
    ("force-push", "overwrite the remote branch"),
    ("cancel", "stop a hook, fetch, pull or push"),
];

/// Returns whether the text after `Git` lacks only a commit, which a row of the log can supply.
pub fn takes_commit(line: &str) -> bool {
    line == "commits" || COMMITS[1..].iter().any(|(name, _)| *name == line)
}

/// Runs `Commit`.
pub async fn run_commit(ctx: Context<'_>) -> Outcome {
    let is_for_step = commit::is_for_step(ctx);
    after_commit(ctx, commit::command(ctx).await, is_for_step).await
}

/// After the message for a step of a rebase, the rebase goes on.
async fn after_commit(ctx: Context<'_>, outcome: Outcome, is_for_step: bool) -> Outcome {
    if outcome.is_err() || !is_for_step {
        return outcome;
    }

    // The next steps put other files at risk, so they are an operation of their own.
    ctx.end(&outcome).await;
    operations::proceed(ctx).await
}

/// Runs the text after `Git`.
pub async fn run(ctx: Context<'_>, line: &str) -> Outcome {
    let (name, argument) = split(line)?;
    let (title, entries) = match (name, argument) {
        ("commits", "") => ("Commits".into(), [&COMMITS[..], &[RECOVER]].concat()),
        ("commits", revision) => {
            let commit = Commit::find(&ctx.at.root, revision).await?;
            (commit.to_string(), [&COMMITS[1..], &STARTS].concat())
        }
        ("branches", "") => ("Branches".into(), [&BRANCHES[..], &STARTS].concat()),
        ("stashes", "") => ("Stashes".into(), STASHES.to_vec()),
        ("remotes", "") => ("Remotes".into(), REMOTES.to_vec()),
        ("operation", "") => match Operation::read(&ctx.at.root).await? {
            Some(it) if it.kind == OperationKind::Merge => (it.title(), STEPS[..2].to_vec()),
            Some(it) => (it.title(), STEPS.to_vec()),
            None => ("Merge or rebase".into(), [&STARTS, &COMMITS[4..6]].concat()),
        },
        _ => return dispatch(ctx, line).await,
    };
    let item = |(name, description): &Entry| ask::item(name, description);
    let (name, _) = ctx.pick(&title, "", entries, item).await?;
    dispatch(ctx, &format!("{name} {argument}")).await
}

async fn dispatch(ctx: Context<'_>, line: &str) -> Outcome {
    match split(line)? {
        ("amend", message) => commit::amend(ctx, message).await,
        ("reword", revision) => commit::reword(ctx, revision).await,
        ("fixup", revision) => rewrite::fixup(ctx, revision).await,
        ("autosquash", revision) => replay::autosquash(ctx, revision).await,
        ("squash", revision) => regrouping::squash(ctx, revision, true).await,
        ("fold", revision) => regrouping::squash(ctx, revision, false).await,
        ("move-up", revision) => replay::move_up(ctx, revision).await,
        ("move-down", revision) => replay::move_down(ctx, revision).await,
        ("edit", revision) => replay::stop_at(ctx, revision).await,
        ("drop", revision) => replay::drop_commits(ctx, revision).await,
        ("squash-range", revision) => {
            regrouping::squash_range(ctx, Range::pick(ctx, revision, "Squash").await?, true).await
        }
        ("drop-range", revision) => {
            replay::drop_range(ctx, Range::pick(ctx, revision, "Drop").await?).await
        }
        ("no-verify", rest) => without_hooks(ctx, rest).await,
        ("cherry-pick", revision) => operations::cherry_pick(ctx, revision).await,
        ("revert", revision) => operations::revert(ctx, revision).await,
        ("reset", rest) => operations::reset(ctx, rest).await,
        ("recover", revision) => recovery::recover(ctx, revision).await,
        ("undo", rest) => undo::run(ctx, rest).await,
        ("merge", revision) => operations::merge(ctx, revision).await,
        ("rebase", revision) => operations::rebase(ctx, revision).await,
        ("continue", "") => operations::proceed(ctx).await,
        ("skip", "") => operations::skip(ctx).await,
        ("abort", "") => operations::abort(ctx).await,
        ("switch", name) => branches::switch(ctx, name).await,
        ("branch", name) => branches::create(ctx, name).await,
        ("branch-from", rest) => branches::create_from(ctx, rest).await,
        ("keep", rest) => branches::keep(ctx, rest).await,
        ("delete-branch", name) => branches::delete(ctx, name).await,
        ("stash", rest) => match split(rest)? {
            ("" | "push", message) => stashes::push(ctx, message, false).await,
            ("all", message) => stashes::push(ctx, message, true).await,
            ("apply", number) => stashes::apply(ctx, number).await,
            ("pop", number) => stashes::pop(ctx, number).await,
            ("drop", number) => stashes::discard(ctx, number).await,
            _ => unknown(line),
        },
        ("fetch", remote) => remotes::fetch(ctx, remote).await,
        ("pull", method) => pull::pull(ctx, method).await,
        ("push", remote) => push::push(ctx, remote).await,
        ("publish", remote) => push::publish(ctx, remote).await,
        ("force-push", revision) => push::force_push(ctx, revision).await,
        ("cancel", "") => transfer::cancel(ctx),
        _ => unknown(line),
    }
}

async fn without_hooks(hooked: Context<'_>, line: &str) -> Outcome {
    let mut ctx = hooked;
    ctx.skips_hooks = true;
    match split(line)? {
        ("" | "commit", message) => {
            let is_for_step = commit::is_again_for_step(ctx, message);
            after_commit(hooked, commit::again(ctx, message).await, is_for_step).await
        }
        ("amend", message) if !message.is_empty() => commit::amend(ctx, message).await,
        ("fixup", revision) => rewrite::fixup(ctx, revision).await,
        _ => fail("`Git no-verify` takes `commit [MESSAGE]`, `amend MESSAGE` or `fixup [COMMIT]`"),
    }
}

/// Returns the first word and the rest.
fn split(line: &str) -> Outcome<(&str, &str)> {
    let (name, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    let rest = rest.trim();
    // A single dash is the previous branch.
    if rest.starts_with('-') && rest != "-" {
        return fail("Git takes no options; see `Help git`");
    }
    Ok((name, rest))
}

fn unknown(line: &str) -> Outcome {
    fail(format!("there is no command `Git {line}`; see `Help git`"))
}
