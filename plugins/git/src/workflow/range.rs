//! Finds the consecutive commits that are squashed or dropped together.

use super::context::{Context, Outcome, fail};
use super::rewrite::{self, LATER_COUNT_MAX};
use super::{branches, work_tree};
use crate::refs::Commit;

/// Commits of the current branch, newest first. There is at least one, and none is a merge.
pub struct Range(Vec<Commit>);

impl Range {
    /// Reads `A..B`, which leaves out `A` as in git. A missing end is `HEAD`.
    pub async fn parse(ctx: Context<'_>, text: &str) -> Outcome<Self> {
        work_tree::check_no_operation(ctx.at).await?;
        let ends = match text.split_once("..") {
            Some((base, newest)) if !newest.starts_with('.') => [base, newest],
            _ => return fail(format!("cannot use the range {text}; write it as A..B")),
        };
        let [base, newest] = ends.map(|end| if end.is_empty() { "HEAD" } else { end });

        let base = Commit::find(&ctx.at.root, base).await?;
        let newest = rewrite::on_branch(ctx, newest, "").await?;
        let commits = between(ctx, &base, &newest).await?;
        if commits.is_empty() {
            return fail(format!("{text} has no commits; name the older one first"));
        }
        Self::new(commits)
    }

    /// Has the user pick the oldest commit, and also the newest if `revision` is empty.
    pub async fn pick(ctx: Context<'_>, revision: &str, verb: &str) -> Outcome<Self> {
        if !ctx.call.is_interactive() {
            return fail("a script cannot be asked; use `Git squash A..B` or `Git drop A..B`");
        }
        work_tree::check_no_operation(ctx.at).await?;

        let newest = rewrite::on_branch(ctx, revision, &format!("{verb} from")).await?;
        let parent = rewrite::parent(ctx, &newest).await?;
        let title = format!("{verb} {:.7} down to and including", newest.hash);
        let oldest = branches::commit(ctx, "", &title, &parent.hash).await?;

        let mut commits = between(ctx, &oldest, &newest).await?;
        commits.push(oldest);
        Self::new(commits)
    }

    /// Takes consecutive commits, newest first, and fails if one is a merge.
    pub fn new(commits: Vec<Commit>) -> Outcome<Self> {
        assert!(!commits.is_empty());
        commits.iter().try_for_each(rewrite::check_no_merge)?;
        Ok(Self(commits))
    }

    pub fn commits(&self) -> &[Commit] {
        &self.0
    }

    pub fn newest(&self) -> &Commit {
        &self.0[0]
    }

    pub fn oldest(&self) -> &Commit {
        &self.0[self.0.len() - 1]
    }
}

async fn between(ctx: Context<'_>, base: &Commit, newest: &Commit) -> Outcome<Vec<Commit>> {
    let range = format!("{}..{}", base.hash, newest.hash);
    let commits = Commit::list(&ctx.at.root, &range, LATER_COUNT_MAX).await?;
    if commits.len() == LATER_COUNT_MAX {
        return fail("the range has too many commits; use `git rebase --interactive`");
    }
    Ok(commits)
}
