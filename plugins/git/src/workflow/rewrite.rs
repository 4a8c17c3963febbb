//! Changes earlier commits.

use std::collections::BTreeMap;

use super::context::{Context, Outcome, fail, printed};
use super::settings::{self, Settings};
use super::{branches, message, work_tree};
use crate::operation::Operation;
use crate::refs::{Branch, Commit};
use crate::status::Section;
use crate::{ask, risk};

/// The most commits that can follow a reworded one.
const LATER_COUNT_MAX: usize = 1000;
const AUTOSQUASH: &str = "-c core.editor=: -c sequence.editor=: \
                          rebase --interactive --autosquash --rebase-merges";

pub async fn fixup(ctx: Context<'_>, revision: &str) -> Outcome {
    check_nothing_is_applied(ctx).await?;
    if ctx.at.status().await?.section(Section::Staged).is_empty() {
        return message::nothing_staged();
    }
    let commit = target(ctx, revision, "Fix up").await?;
    let option = format!("--fixup={}", commit.hash);
    let git = ctx.at.git("commit").arguments(&[&option]);
    ctx.commit("committing", git).await?;
    Ok(format!("committed a fixup for {commit}"))
}

pub async fn autosquash(ctx: Context<'_>, revision: &str) -> Outcome {
    work_tree::check_no_operation(ctx.at).await?;
    let commit = target(ctx, revision, "Squash the fixups from").await?;
    let base = commit.parents.first().map_or("--root", String::as_str);
    let onto = commit.parents.first().unwrap_or(&commit.hash);
    let risk = risk::of_replay(ctx.at, onto, &format!("{onto}..HEAD")).await?;
    work_tree::change(
        ctx,
        "rebasing",
        risk,
        ctx.at.git(AUTOSQUASH).arguments(&[base]),
    )
    .await?;
    Ok("squashed the fixups".into())
}

/// Returns a commit of the current branch that the user wants to change.
pub async fn target(ctx: Context<'_>, revision: &str, title: &str) -> Outcome<Commit> {
    let commit = branches::commit(ctx, revision, title, "HEAD").await?;
    let range = format!("HEAD..{}", commit.hash);
    if !Commit::list(&ctx.at.root, &range, 1).await?.is_empty() {
        return not_on_branch(&commit);
    }
    warn_if_pushed(ctx, &commit).await?;
    Ok(commit)
}

/// Asks before a pushed commit is rewritten. A script only gets a warning.
pub async fn warn_if_pushed(ctx: Context<'_>, commit: &Commit) -> Outcome<()> {
    let filter = format!("--contains={}", commit.hash);
    let branches = Branch::list(&ctx.at.root, &[&filter]).await?;
    let Some(remote) = branches.iter().find(|it| !it.is_local()) else {
        return Ok(());
    };
    let warning = format!("{:.7} has been pushed to {}", commit.hash, remote.name());
    if !ctx.call.is_interactive() {
        return Ok(ctx.call.print(&format!("warning: {warning}\n"))?);
    }
    let step = ask::item("Rewrite it", "needs a forced push");
    ctx.warn(&warning, step).await
}

/// While git applies a commit, the index has that commit's changes, and `HEAD` is another one.
pub async fn check_nothing_is_applied(ctx: Context<'_>) -> Outcome<()> {
    let operation = Operation::read(&ctx.at.root).await?;
    if operation.is_some_and(|it| it.commit.is_some() || it.commits_itself) {
        return work_tree::check_no_operation(ctx.at).await;
    }
    Ok(())
}

/// Gives a commit before the last one a new message. The later commits are copied with their trees,
/// so unlike a rebase this touches no file, cannot conflict, and takes effect all at once.
pub async fn reword(ctx: Context<'_>, settings: &Settings, hash: &str, message: &str) -> Outcome {
    let root = &ctx.at.root;
    work_tree::check_no_operation(ctx.at).await?;
    let head = Commit::find(root, "HEAD").await?.hash;
    let mut commit = Commit::find(root, hash).await?;
    let later = Commit::list(root, &format!("{}..{head}", commit.hash), LATER_COUNT_MAX).await?;
    if later.len() == LATER_COUNT_MAX {
        return fail("too many commits follow this one; use `git rebase`");
    }
    let strip = |git| ctx.at.git(git).input(message.as_bytes()).text();
    commit.message = match settings.cleanup() {
        Some("verbatim") => message.into(),
        Some("strip") => strip("stripspace --strip-comments").await? + "\n",
        _ => strip("stripspace").await? + "\n",
    };
    if commit.message.trim().is_empty() {
        return fail("the message is empty");
    }
    let mut copies = BTreeMap::new();
    for old in std::iter::once(&commit).chain(later.iter().rev()) {
        if copies.is_empty() || old.parents.iter().any(|it| copies.contains_key(it)) {
            let new = copy(ctx, settings, old, &copies).await?;
            copies.insert(old.hash.clone(), new);
        }
    }
    let Some(new_head) = copies.get(&head) else {
        return not_on_branch(&commit);
    };
    let git = ctx.at.git("update-ref -m reword HEAD");
    let git = git.arguments(&[new_head, &head]);
    ctx.change("rewording", git).await?;
    commit.hash = copies[&commit.hash].clone();
    Ok(commit.to_string())
}

/// Copies a commit onto the copies of its parents, and returns the new hash.
async fn copy(
    ctx: Context<'_>,
    settings: &Settings,
    commit: &Commit,
    copies: &BTreeMap<String, String>,
) -> Outcome {
    let git = ctx.at.git("-c i18n.commitEncoding=UTF-8 commit-tree");
    let mut git = git
        .arguments(&[&commit.tree])
        .variables(&commit.authorship());
    for parent in &commit.parents {
        git = git.arguments(&["-p", copies.get(parent).unwrap_or(parent)]);
    }
    if settings
        .value("commit.gpgsign")
        .is_some_and(settings::is_on)
    {
        git = git.arguments(&["--gpg-sign"]);
    }
    let output = git.input(commit.message.as_bytes()).change().await?;
    Ok(printed(&output)?.trim().into())
}

fn not_on_branch<T>(commit: &Commit) -> Outcome<T> {
    let hash = &commit.hash;
    fail(format!(
        "{hash:.7} is not on the current branch; switch to its branch first"
    ))
}
