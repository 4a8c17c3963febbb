//! Keeps the buffers in step with the files that git changes.

use apex_sdk::{BufferInfo, Result, session};

use super::context::{Change, Context, Outcome, Stop, fail};
use crate::diff::change::Change as Versions;
use crate::file::File;
use crate::operation::Operation;
use crate::path::Path;
use crate::recording::{Reach, Risk};
use crate::repository::{Direction, Repository};
use crate::state::Stash;
use crate::status::{Item, Section, Status};
use crate::{ask, buffer, conflict, program, question, risk, running, staging};

/// Runs a git command that changes files. Buffers are saved before it, and reloaded after it.
pub async fn change(
    ctx: Context<'_>,
    activity: &str,
    risk: Risk,
    git: impl Into<Change>,
) -> Outcome {
    save(ctx, None).await?;
    change_saved(ctx, activity, risk, git).await
}

/// Like [`change`] without saving, so that text which was typed after a backup stays in its buffer.
pub async fn change_saved(
    ctx: Context<'_>,
    activity: &str,
    risk: Risk,
    git: impl Into<Change>,
) -> Outcome {
    let reach = risk.reach.max(Reach::WorkTree);
    ctx.begin(activity, &Risk { reach, ..risk }).await?;
    let before = ctx.at.status().await?;
    let change = git.into();
    let may_rebase = matches!(program::subcommand(&change.git), "rebase" | "pull");
    let outcome = ctx.change(activity, change).await;
    let is_unfinished = |stop: &Stop| stop.is_refusal() || stop.is_interruption();
    if may_rebase && outcome.as_ref().is_err_and(is_unfinished) {
        recover_autostash(ctx.at).await?;
    }
    reload(ctx.at).await;
    // Even a command that succeeds can leave conflicts, when it applies an automatic stash.
    let after = ctx.at.status().await?;
    let conflicts = after.section(Section::Conflicts);
    if conflicts.is_empty() || conflicts == before.section(Section::Conflicts) {
        return outcome;
    }
    Err(Stop::Conflicts)
}

/// If a hook refuses a rebase, git 2.39 leaves the uncommitted changes in its automatic stash.
async fn recover_autostash(at: &Repository) -> Result {
    if Operation::read(&at.root).await?.is_none()
        && quit(at, "rebase").await.is_ok_and(|stash| stash.is_some())
    {
        running::change(at.git("stash pop --index --quiet")).await?;
    }
    Ok(())
}

/// Has git forget an operation. Returns the stash that it then makes of its automatic one.
async fn quit(at: &Repository, command: &str) -> Result<Option<Stash>> {
    let before = Stash::list(&at.root).await?;
    at.hooked(command).arguments(&["--quit"]).read().await?;
    if command == "rebase" {
        // At a commit that has become empty, a rebase also has a cherry-pick in progress.
        let pick = at.hooked("cherry-pick");
        pick.arguments(&["--quit"]).read().await?;
    }
    let newest = Stash::list(&at.root).await?.into_iter().next();
    Ok(newest.filter(|stash| !before.contains(stash)))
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
    ctx.confirm(&problem, "Save and continue").await?;
    save_all(unsaved()).await
}

async fn save_all(buffers: Vec<(BufferInfo, Path)>) -> Outcome<()> {
    for (buffer, path) in buffers {
        if let Err(error) = buffer::save(&buffer).await {
            return fail(format!("cannot save {path}: {}", error.message));
        }
    }
    Ok(())
}

/// Reloads the changed files now, so that the user's next key finds their new text.
pub async fn reload(at: &Repository) {
    buffer::reload(buffers(at, false).into_iter().map(|(buffer, _)| buffer)).await;
}

/// Prepares a command that discards all changes, staged or not. Returns its whole risk.
pub async fn prepare_discard(ctx: Context<'_>, risk: Risk, reason: &str) -> Outcome<Risk> {
    save(ctx, None).await?;
    let status = ctx.at.status().await?;
    if let Err(error) = ctx.at.store_staged(&status, None, reason).await {
        let step = ask::item("Discard it anyway", "cannot be undone");
        ctx.warn(&error.message, step).await?;
    }
    Ok(risk::with_changes(risk, &status))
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

/// Saves and stages the files with conflicts, if none has a marker left and the user agrees.
/// Returns whether it has.
pub async fn stage_resolved(ctx: Context<'_>, status: &Status) -> Outcome<bool> {
    let items = status.section(Section::Conflicts);
    if items.is_empty() || !ctx.call.is_interactive() || question::is_acme() {
        return Ok(false);
    }

    let mut unsaved = buffers(ctx.at, true);
    unsaved.retain(|(_, path)| status.find(Section::Conflicts, path).is_some());
    let looks_resolved = |item: &Item| {
        let name = ctx.at.absolute(&item.path);
        let text = name.and_then(|name| staging::present_text(&name));

        // Other conflicts never had markers, so their absence says nothing.
        let Versions { before, after, .. } = Versions::of(item);
        let is_clean =
            |text: String| !text.contains('\0') && conflict::marker_count(text.as_bytes()) == 0;
        before.is_regular() && after.is_regular() && text.is_ok_and(is_clean)
    };
    if !items.iter().all(looks_resolved) {
        return Ok(false);
    }

    let path = &items[0].path;
    let problem = match items.len() - 1 {
        0 => format!("{path} has no conflict markers, but is not staged"),
        more => format!("{path} and {more} more have no conflict markers, but are not staged"),
    };
    let step = if unsaved.is_empty() {
        "Stage and continue"
    } else {
        "Save, stage and continue"
    };
    ctx.confirm(&problem, step).await?;

    save_all(unsaved).await?;
    staging::move_items(ctx.at, Direction::Stage, items).await?;
    Ok(true)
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
