//! Runs the interactive rebase that edits earlier commits of the current branch.

use super::context::{Change, Context, Outcome, fail};
use super::{restaging, rewrite, work_tree};
use crate::path::Path;
use crate::program::Program;
use crate::recording::Risk;
use crate::refs::Commit;
use crate::state::{self, State};

/// Prints git's steps between two NULs, and replaces them with its input. Git cancels the rebase if
/// that is empty, as it is if the tool has stopped.
const EDITOR: &str = r#"sequence.editor=printf '\0'; cat "$1"; printf '\0'; cat >"#;
const OPTIONS: &str = "-c rebase.missingCommitsCheck=ignore \
                       rebase --interactive --no-autosquash --autostash --keep-empty";

/// A rebase for which the buffers are saved. Uncommitted changes are stashed until it ends.
pub struct Rebase {
    /// Git's argument for where it starts.
    base: String,
    risk: Risk,
    before: State,
}

impl Rebase {
    /// `commits` are the result of [`rewrite::since`].
    pub async fn prepare(ctx: Context<'_>, commits: &[Commit]) -> Outcome<Self> {
        work_tree::save(ctx, None).await?;
        let (base, risk) = rewrite::start_at(ctx, &commits[commits.len() - 1]).await?;
        check_nothing_is_in_the_way(ctx, &risk.paths).await?;

        let before = State::read(&ctx.at.root).await?;
        if before.commit.as_ref() != Some(&commits[0].hash) {
            return fail("the branch moved meanwhile; check the log and try again");
        }

        if !before.staged.is_empty() {
            let status = ctx.at.status().await?;
            // The stash has them too, so this is not worth a question.
            let stored = ctx.at.store_staged(&status, None, "before rebase");
            stored.await.ok();
        }
        Ok(Self { base, risk, before })
    }

    /// Runs a command that lacks only the base.
    pub async fn start(&self, ctx: Context<'_>, mut change: Change) -> Outcome {
        change.git = change.git.arguments(&[&self.base]);
        self.run(ctx, change).await
    }

    /// Goes on after a stop. `git` has only the options before the subcommand.
    pub async fn resume(&self, ctx: Context<'_>, git: Program) -> Outcome {
        let git = git.arguments(&["rebase", "--continue"]);
        self.run(ctx, git.into()).await
    }

    /// Stages again what was staged, unless git has stopped.
    pub async fn restage(self, ctx: Context<'_>) -> Outcome<()> {
        Ok(restaging::run(ctx.at, &self.before).await?)
    }

    async fn run(&self, ctx: Context<'_>, change: Change) -> Outcome {
        work_tree::change_saved(ctx, "rebasing", self.risk.clone(), change).await
    }
}

/// Returns the rebase of `commits` whose steps a function edits. `git` has only the options before
/// the subcommand.
pub fn with_steps(
    git: Program,
    commits: &[Commit],
    edit: impl FnOnce(&str) -> Option<String> + 'static,
) -> Change {
    let options = Vec::from_iter(OPTIONS.split_whitespace());
    let mut git = git.arguments(&["-c", EDITOR]).arguments(&options);
    if commits.iter().any(Commit::is_merge) {
        git = git.arguments(&["--rebase-merges"]);
    }

    Change {
        git,
        respond: Some(Box::new(|steps| edit(steps).unwrap_or_default())),
    }
}

/// On its way through a commit that tracks such a file, git would overwrite an ignored one, and
/// then delete it.
async fn check_nothing_is_in_the_way(ctx: Context<'_>, obstacles: &[Path]) -> Outcome<()> {
    for path in obstacles {
        if state::read_index(&ctx.at.root, &[path]).await?.is_empty() {
            return fail(format!(
                "git would overwrite {path} on its way through the commits that track it; \
                 move it away first"
            ));
        }
    }
    Ok(())
}
