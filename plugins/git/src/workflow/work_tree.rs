//! Keeps the buffers in step with the files that git changes.

use apex_sdk::proposals::Change;
use apex_sdk::{BufferInfo, Result, session};

use super::context::{Context, Outcome, Stop, fail};
use crate::file::File;
use crate::operation::Operation;
use crate::path::Path;
use crate::program::Program;
use crate::repository::Repository;
use crate::status::{Section, Status};
use crate::{ask, tasks};

/// Runs a git command that changes files. Buffers are saved before it, and reloaded after it.
pub async fn change(ctx: Context<'_>, activity: &str, git: Program<'_>) -> Outcome {
    save(ctx, None).await?;
    let before = ctx.at.status().await?;
    let outcome = ctx.change(activity, git).await;
    reload(ctx.at).await;
    // Even a command that succeeds can leave conflicts, when it applies an automatic stash.
    let after = ctx.at.status().await?;
    let conflicts = after.section(Section::Conflicts);
    if conflicts.is_empty() || conflicts == before.section(Section::Conflicts) {
        return outcome;
    }
    Err(Stop::Conflicts)
}

/// Saves the unsaved buffers of the repository, or of some of its files, if the user agrees.
pub async fn save(ctx: Context<'_>, only: Option<&[&Path]>) -> Outcome<()> {
    let unsaved = || {
        let mut unsaved = buffers(ctx.at, true);
        unsaved.retain(|(_, path)| only.is_none_or(|only| only.contains(&path)));
        unsaved
    };
    let problem = match &unsaved()[..] {
        [] => return Ok(()),
        [(_, path)] => format!("{path} has unsaved changes"),
        [(_, path), rest @ ..] => format!("{path} and {} more have unsaved changes", rest.len()),
    };
    if !ctx.call.is_interactive() {
        return fail(format!("{problem}; save first"));
    }
    ctx.confirm(&problem, "Save and go on").await?;
    for (buffer, path) in unsaved() {
        if let Err(error) = tasks::propose(&[Change::Put((buffer.id, buffer.version))]).await {
            return fail(format!("cannot save {path}: {}", error.message));
        }
    }
    Ok(())
}

/// Reloads the changed files now, so that the user's next key finds their new text.
pub async fn reload(at: &Repository) {
    for (buffer, _) in buffers(at, false) {
        if buffer
            .settings()
            .is_ok_and(|it| it.contains_key("outdated"))
        {
            let reload = [Change::GetIfClean((buffer.id, buffer.version))];
            // The file may be gone, or another tool may have been faster.
            tasks::propose(&reload).await.ok();
        }
    }
}

/// Asks before text is discarded that the history has not taken.
pub async fn check_backup(ctx: Context<'_>, stored: Result) -> Outcome<()> {
    let Err(error) = stored else {
        return Ok(());
    };
    let step = ask::item("Discard it anyway", "cannot be undone");
    ctx.warn(&error.message, step).await
}

pub async fn check_no_operation(at: &Repository) -> Outcome<()> {
    let Some(operation) = Operation::read(&at.root).await? else {
        return Ok(());
    };
    fail(format!(
        "git {} is in progress; run `Git continue` or `Git abort` first",
        operation.kind.command()
    ))
}

pub fn check_resolved(status: &Status) -> Outcome<()> {
    let Some(item) = status.section(Section::Conflicts).first() else {
        return Ok(());
    };
    let path = &item.path;
    fail(format!("{path} has a conflict; resolve and stage it first"))
}

fn buffers(at: &Repository, is_modified: bool) -> Vec<(BufferInfo, Path)> {
    let mut buffers = session::buffers();
    buffers.retain(|it| it.is_file() && it.is_modified() == is_modified);
    let locate = |buffer: BufferInfo| {
        let file = File::locate(&buffer).ok()?;
        (file.repository == *at).then_some((buffer, file.path))
    };
    buffers.into_iter().filter_map(locate).collect()
}
