//! Picks, switches, creates and deletes branches.

use apex_sdk::overlays::Item;

use super::context::{Context, Outcome, Stop, fail};
use super::work_tree;
use crate::program::Program;
use crate::recording::Risk;
use crate::refs::{Branch, Commit};
use crate::status::Section;
use crate::{ask, output};

/// The most commits that a picker lists.
const COMMIT_COUNT_MAX: usize = 1000;
/// By default git overwrites an ignored file that the other branch tracks.
const SWITCH: &str = "switch --no-overwrite-ignore";

pub async fn switch(ctx: Context<'_>, name: &str) -> Outcome {
    work_tree::check_no_operation(ctx.at).await?;
    let branches = Branch::list(&ctx.at.root, &[]).await?;
    let mut branch = match name {
        "" => Some(pick(ctx, "Switch to", |_| true).await?),
        name => branches.iter().find(|it| it.name() == name).cloned(),
    };
    if let Some(remote) = branch.as_ref().filter(|it| !it.is_local()) {
        let name = remote.name().split_once('/').unwrap_or_default().1;
        let is_its_own = |it: &&Branch| it.upstream == remote.full_name && it.name() == name;
        branch = branches.iter().find(is_its_own).cloned().or(branch);
    }
    let git = ctx.at.hooked(SWITCH);
    let git = match &branch {
        Some(it) if !it.is_local() => git.arguments(&["--track", "--", &it.full_name]),
        Some(it) => git.arguments(&["--", it.name()]),
        None => git.arguments(&["--", name]),
    };
    check_out(ctx, git, branch.is_some()).await?;
    Ok(format!("switched to {}", current(ctx).await?))
}

/// Runs a [`SWITCH`]. If git refuses one whose target is known to exist, changes may be in its way.
async fn check_out(ctx: Context<'_>, git: Program, is_target_known: bool) -> Outcome<()> {
    work_tree::save(ctx, None).await?;
    let left = Commit::find(&ctx.at.root, "HEAD").await.ok();
    let outcome = work_tree::change_saved(ctx, "switching", Risk::default(), git).await;
    if is_target_known && outcome.as_ref().is_err_and(Stop::is_refusal) {
        let changes = ctx.at.status().await?.items;
        if changes.iter().any(|it| it.section != Section::Untracked) {
            output::offer(&ctx.at.root, "Stash the changes", "stash push");
        }
    }
    outcome?;
    if let Some(left) = left {
        let holders = ctx
            .at
            .git("for-each-ref --format=%(refname) --count=1 --contains");
        if holders.arguments(&[&left.hash]).text().await?.is_empty() {
            offer_to_keep(ctx, &format!("{left} is on no branch now"), &left.hash)?;
        }
    }
    Ok(())
}

/// Warns that the last command has abandoned commits, of which `tip` is the newest.
pub fn offer_to_keep(ctx: Context<'_>, warning: &str, tip: &str) -> Outcome<()> {
    output::offer(&ctx.at.root, "Keep on a new branch", &format!("keep {tip}"));
    ctx.remark(warning)
}

/// Creates a branch at a commit, and stays on the current one.
pub async fn keep(ctx: Context<'_>, argument: &str) -> Outcome {
    let (revision, name) = argument.split_once(' ').unwrap_or((argument, ""));
    let commit = commit(ctx, revision, "Keep", "HEAD").await?;
    let start = format!("{:.7}", commit.hash);
    let name = new_name(ctx, name.trim(), &start, &format!("kept-{start}")).await?;
    let git = ctx
        .at
        .git("branch --no-track --")
        .arguments(&[&name, &commit.hash]);
    ctx.change("branching", git).await?;
    Ok(format!("created {name} at {commit}"))
}

async fn new_name(ctx: Context<'_>, given: &str, start: &str, initial: &str) -> Outcome {
    let name = match given {
        "" => ask::text(ctx.call, &format!("New branch from {start}"), initial).await?,
        name => Some(name.into()),
    };
    name.filter(|name| !name.is_empty()).ok_or(Stop::Cancelled)
}

/// Creates a branch at the current commit and switches to it, which changes no file.
pub async fn create(ctx: Context<'_>, name: &str) -> Outcome {
    work_tree::check_no_operation(ctx.at).await?;
    let start = Branch::current(&ctx.at.root).await?;
    let name = new_name(ctx, name, start.as_deref().unwrap_or("HEAD"), "").await?;
    let option = format!("--create={name}");
    let git = ctx.at.hooked("switch").arguments(&[&option]);
    ctx.change("switching", git).await?;
    Ok(format!("switched to the new branch {name}"))
}

/// Creates a branch at another branch or commit, and switches to it.
pub async fn create_from(ctx: Context<'_>, argument: &str) -> Outcome {
    work_tree::check_no_operation(ctx.at).await?;
    let (start, name) = argument.split_once(' ').unwrap_or((argument, ""));
    let start = match start {
        "" => pick(ctx, "Branch to start from", |_| true).await?.revision,
        start => start.into(),
    };
    let commit = Commit::find(&ctx.at.root, &start).await?;
    let name = new_name(ctx, name.trim(), &start, "").await?;

    // Given a remote branch by name, git would make that the new branch's upstream.
    let option = format!("--create={name}");
    let git = ctx.at.hooked(SWITCH).arguments(&[&option, &commit.hash]);
    check_out(ctx, git, true).await?;
    Ok(format!("switched to the new branch {name}, from {start}"))
}

pub async fn delete(ctx: Context<'_>, name: &str) -> Outcome {
    let root = &ctx.at.root;
    let name = match name {
        "" => pick(ctx, "Delete", Branch::is_local).await?.name().into(),
        name => name.to_owned(),
    };
    let full_name = format!("refs/heads/{name}");
    let tip = Commit::find(root, &full_name).await?;
    let unmerged = Commit::list(root, &format!("HEAD..{}", tip.hash), 1).await?;
    if !unmerged.is_empty() {
        let step = ask::item("Delete it anyway", &tip.to_string());
        ctx.warn(&format!("{name} is not merged"), step).await?;
        if Commit::find(root, &full_name).await? != tip {
            return fail(format!("{name} changed meanwhile; try again"));
        }
    }
    let git = ctx.at.git("branch --delete --force --").arguments(&[&name]);
    ctx.change("deleting", git).await?;
    Ok(format!("deleted {name}, which was at {:.7}", tip.hash))
}

pub async fn current(ctx: Context<'_>) -> Outcome {
    match Branch::current(&ctx.at.root).await? {
        Some(name) => Ok(name),
        None => fail("no branch is checked out; run `Git switch` or `Git branch` first"),
    }
}

/// Has the user pick a branch other than the current one.
pub async fn pick(ctx: Context<'_>, title: &str, keep: fn(&Branch) -> bool) -> Outcome<Branch> {
    let current = Branch::current(&ctx.at.root).await?;
    let mut branches = Branch::list(&ctx.at.root, &[]).await?;
    branches.retain(|it| keep(it) && !(it.is_local() && Some(it.name()) == current.as_deref()));
    let missing = "there is no other branch; `Git branch` creates one";
    let item = |it: &Branch| ask::item(it.name(), &it.subject);
    ctx.pick(title, missing, branches, item).await
}

/// Returns the commit that an argument names. Without one, the user picks from a range.
pub async fn commit(ctx: Context<'_>, argument: &str, title: &str, range: &str) -> Outcome<Commit> {
    if !argument.is_empty() {
        return Ok(Commit::find(&ctx.at.root, argument).await?);
    }
    let commits = Commit::list(&ctx.at.root, range, COMMIT_COUNT_MAX).await?;
    let missing = "the current branch already has all those commits";
    let title = match commits.len() {
        COMMIT_COUNT_MAX => format!("{title} (only the newest {COMMIT_COUNT_MAX} commits)"),
        _ => title.into(),
    };
    ctx.pick(&title, missing, commits, commit_item).await
}

pub fn commit_item(commit: &Commit) -> Item {
    let detail = format!("{:.10} {}", commit.date, commit.author);
    ask::item(&commit.to_string(), &detail)
}
