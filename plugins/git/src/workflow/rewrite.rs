//! Changes earlier commits.

use super::context::{Context, Outcome, fail};
use super::{branches, message, work_tree};
use crate::operation::Operation;
use crate::recording::Risk;
use crate::refs::{Branch, Commit};
use crate::status::Section;
use crate::{ask, risk};

/// The most commits that can follow one that is changed.
pub const LATER_COUNT_MAX: usize = 1000;

pub async fn fixup(ctx: Context<'_>, revision: &str) -> Outcome {
    check_nothing_is_applied(ctx).await?;
    if ctx.at.status().await?.section(Section::Staged).is_empty() {
        return message::nothing_staged();
    }
    let commit = target(ctx, revision, "Fix up").await?;
    // Git names the commit by its subject, and would later take the oldest one that has it.
    let all = Commit::list(&ctx.at.root, "HEAD", LATER_COUNT_MAX).await?;
    let is_namesake = |it: &Commit| it.subject() == commit.subject() && it.hash != commit.hash;
    let option = if all.iter().any(is_namesake) {
        format!("--message=fixup! {}", commit.hash)
    } else {
        format!("--fixup={}", commit.hash)
    };
    let git = ctx.at.hooked("commit").arguments(&[&option]);
    ctx.commit("committing", git, &format!("fixup {}", commit.hash))
        .await?;
    Ok(format!("committed a fixup for {commit}"))
}

/// Returns a commit of the current branch that the user wants to change.
pub async fn target(ctx: Context<'_>, revision: &str, title: &str) -> Outcome<Commit> {
    let commit = on_branch(ctx, revision, title).await?;
    warn_if_pushed(ctx, &commit).await?;
    Ok(commit)
}

/// The same without the warning, for a command that also changes an earlier commit.
pub async fn on_branch(ctx: Context<'_>, revision: &str, title: &str) -> Outcome<Commit> {
    let commit = branches::commit(ctx, revision, title, "HEAD").await?;
    let range = format!("HEAD..{}", commit.hash);
    if !Commit::list(&ctx.at.root, &range, 1).await?.is_empty() {
        return not_on_branch(&commit);
    }
    Ok(commit)
}

/// Asks before a pushed commit is rewritten. A script only gets a warning.
pub async fn warn_if_pushed(ctx: Context<'_>, commit: &Commit) -> Outcome<()> {
    let Some(warning) = describe_if_pushed(ctx, commit).await? else {
        return Ok(());
    };
    let step = ask::item("Rewrite it", "needs a forced push");
    ctx.caution(&warning, step).await
}

/// Says which remote branch has a commit, if any does.
async fn describe_if_pushed(ctx: Context<'_>, commit: &Commit) -> Outcome<Option<String>> {
    let filter = format!("--contains={}", commit.hash);
    let branches = Branch::list(&ctx.at.root, &[&filter]).await?;
    let remote = branches.iter().find(|branch| !branch.is_local());
    Ok(remote.map(|remote| format!("{:.7} has been pushed to {}", commit.hash, remote.name())))
}

/// While git applies a commit, the index has that commit's changes, and `HEAD` is another one.
pub async fn check_nothing_is_applied(ctx: Context<'_>) -> Outcome<()> {
    let operation = Operation::read(&ctx.at.root).await?;
    if operation.is_some_and(|it| it.pending().is_some() || it.commits_itself) {
        return work_tree::check_no_operation(ctx.at).await;
    }
    Ok(())
}

/// Returns the commits from one to the last, each before its parents.
pub async fn since(ctx: Context<'_>, commit: &Commit) -> Outcome<Vec<Commit>> {
    let root = &ctx.at.root;
    let range = format!("{}..HEAD", commit.hash);
    let mut commits = Commit::list(root, &range, LATER_COUNT_MAX).await?;
    if commits.len() == LATER_COUNT_MAX {
        return fail("too many commits follow this one; use `git rebase`");
    }
    // Git hides the parents of such a commit, so its copy would have none.
    if commit.parents.is_empty()
        && ctx
            .at
            .git("rev-parse --is-shallow-repository")
            .text()
            .await?
            == "true"
    {
        return fail(format!(
            "this shallow clone ends at {:.7}; run `git fetch --deepen=1` first",
            commit.hash
        ));
    }
    commits.push(commit.clone());
    Ok(commits)
}

/// Returns the commit below one, with the commits from there to the last. Nothing but `commit` may
/// build on it, and neither may be a merge.
pub async fn pair(ctx: Context<'_>, commit: &Commit) -> Outcome<(Commit, Vec<Commit>)> {
    let parent = parent(ctx, commit).await?;
    check_no_merge(commit)?;
    check_no_merge(&parent)?;
    let commits = since(ctx, &parent).await?;
    child(&commits, &parent)?;
    warn_if_pushed(ctx, &parent).await?;
    Ok((parent, commits))
}

pub async fn parent(ctx: Context<'_>, commit: &Commit) -> Outcome<Commit> {
    let Some(parent) = commit.parents.first() else {
        return fail(format!("there is no commit below {:.7}", commit.hash));
    };
    Ok(Commit::find(&ctx.at.root, parent).await?)
}

/// Returns the only one of some commits that builds on `parent`.
pub fn child<'a>(commits: &'a [Commit], parent: &Commit) -> Outcome<&'a Commit> {
    let hash = &parent.hash;
    match Vec::from_iter(commits.iter().filter(|it| it.parents.contains(hash)))[..] {
        [child] => check_no_merge(child).map(|()| child),
        [] => fail(format!("there is no commit above {hash:.7}")),
        _ => fail(format!(
            "the history forks at {hash:.7}; use `git rebase --interactive`"
        )),
    }
}

pub fn check_no_merge(commit: &Commit) -> Outcome<()> {
    if commit.is_merge() {
        let hash = &commit.hash;
        return fail(format!(
            "{hash:.7} is a merge; use `git rebase --interactive`"
        ));
    }
    Ok(())
}

/// Returns git's argument for a rebase that starts with a commit, and the risk of that.
pub async fn start_at(ctx: Context<'_>, first: &Commit) -> Outcome<(String, Risk)> {
    let base = first.parents.first().map_or("--root", String::as_str);
    let onto = first.parents.first().unwrap_or(&first.hash);
    let risk = risk::of_replay(ctx.at, onto, &format!("{onto}..HEAD")).await?;
    Ok((base.into(), risk))
}

pub fn not_on_branch<T>(commit: &Commit) -> Outcome<T> {
    let hash = &commit.hash;
    fail(format!(
        "{hash:.7} is not on the current branch; switch to its branch first"
    ))
}
