//! The message for a step of a rebase, such as `reword` or `squash`.
//!
//! Git does not wait while the user writes. Its editor, `need-message.sh`, fails instead, and the
//! user's commit finishes the step. So the window outlives the tool, and `Git abort` still works.

use super::context::{Context, Outcome, Stop, fail};
use super::drafts::{HASH_LEN, MessageWindow, Purpose};
use super::prepared::Prepared;
use super::settings::Settings;
use crate::operation::Operation;
use crate::program::Program;
use crate::refs::Commit;

/// Opens the message if git has failed because it needs one. Otherwise it returns `outcome`.
pub async fn open_if_needed(ctx: Context<'_>, outcome: Outcome) -> Outcome {
    if !ctx.call.is_interactive() || !outcome.as_ref().is_err_and(Stop::is_refusal) {
        return outcome;
    }
    let Some(operation) = Operation::read(&ctx.at.root).await? else {
        return outcome;
    };

    let directory = ctx.at.git("rev-parse --git-dir").text().await?;
    let number = operation.step_number();
    let path = format!("{directory}/rebase-merge/apex-message-{number}");
    let cat = Program::new(&["cat", "--", &path], &ctx.at.root);
    let Ok(proposal) = cat.text().await else {
        return outcome;
    };

    let window = window(ctx, &operation).await?;
    let draft = ctx.shared.drafts.borrow().text(&window);
    let text = draft.unwrap_or_else(|| proposal + "\n");
    let settings = Settings::read(ctx.at).await?;
    window.show(text.clone(), &settings).await?;

    // Git has run `prepare-commit-msg` before its editor.
    let comments = Vec::new();
    Prepared { text, comments }.store(&window);
    Ok(format!("paused at {} for a message", operation.title()))
}

/// Returns the window for the message of the step at which git has stopped.
pub async fn window(ctx: Context<'_>, operation: &Operation) -> Outcome<MessageWindow> {
    let head = Commit::find(&ctx.at.root, "HEAD").await?;
    let step = format!("{}-{}", operation.step_number(), &head.hash[..HASH_LEN]);
    Ok(MessageWindow {
        at: ctx.at.clone(),
        purpose: Purpose::Step(step),
    })
}

/// Completes a `git commit` so that it finishes the step that a message is for.
pub async fn committing(ctx: Context<'_>, purpose: &Purpose, git: Program) -> Outcome<Program> {
    let moved_on = "the rebase is no longer at the step of this message; use it in `Git reword`";
    let Some(operation) = Operation::read(&ctx.at.root).await? else {
        return fail(moved_on);
    };
    if window(ctx, &operation).await?.purpose != *purpose {
        return fail(moved_on);
    }

    let git = git.arguments(&["--allow-empty"]);
    if operation.commits_itself {
        return Ok(git.arguments(&["--amend"]));
    }
    Ok(match operation.pending() {
        Some(original) => git.variables(&original.authorship()),
        None if operation.has_merge_head => git,
        None => git.arguments(&["--amend", "--only"]),
    })
}
