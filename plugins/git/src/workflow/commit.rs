//! `Commit`, `Git amend` and `Git reword`.

use apex_sdk::ask;
use apex_sdk::proposals::Change;
use apex_sdk::{BufferInfo, session};

use super::context::{Context, Outcome, Stop, fail};
use super::drafts::{HASH_LEN, MessageWindow, Purpose};
use super::message::{self, Start};
use super::prepared::Prepared;
use super::settings::Settings;
use super::{regrouping, rewrite, step_message, work_tree};
use crate::operation::{Operation, OperationKind};
use crate::question;
use crate::refs::Commit;
use crate::repository::Direction;
use crate::status::{Section, Status};
use crate::{staging, tasks};

/// Commits the command's argument, or the message if the command is run in its window. Otherwise it
/// opens that window.
pub async fn command(ctx: Context<'_>) -> Outcome {
    let new = window(ctx, Purpose::New);
    match (ctx.call.arguments(), window_of(ctx)) {
        ("", Some((window, buffer))) => commit_window(ctx, &window, &buffer).await,
        ("", None) => open_new(ctx, &new).await,
        (message, here) => commit_argument(ctx, &here.map_or(new, |it| it.0), message).await,
    }
}

/// Commits a message, or else that of the command's window or of the newest one.
pub async fn again(ctx: Context<'_>, message: &str) -> Outcome {
    if !message.is_empty() {
        return commit_argument(ctx, &window(ctx, Purpose::New), message).await;
    }
    match latest_window(ctx) {
        Some((window, buffer)) => commit_window(ctx, &window, &buffer).await,
        None => fail("there is no message; run `Commit` and write one first"),
    }
}

/// Returns whether [`command`] would finish a step of a rebase.
pub fn is_for_step(ctx: Context<'_>) -> bool {
    window_of(ctx).is_some_and(|(window, _)| window.is_for_step())
}

/// Returns whether [`again`] would.
pub fn is_again_for_step(ctx: Context<'_>, message: &str) -> bool {
    message.is_empty() && latest_window(ctx).is_some_and(|(window, _)| window.is_for_step())
}

fn latest_window(ctx: Context<'_>) -> Option<(MessageWindow, BufferInfo)> {
    window_of(ctx).or_else(|| MessageWindow::all(ctx.at).pop())
}

fn window_of(ctx: Context<'_>) -> Option<(MessageWindow, BufferInfo)> {
    let body = ctx.call.body().ok()?;
    Some((MessageWindow::of(&body)?, body))
}

pub async fn amend(ctx: Context<'_>, message: &str) -> Outcome {
    let last = Commit::find(&ctx.at.root, "HEAD").await?;
    let window = window(ctx, Purpose::Amend(last.hash[..HASH_LEN].into()));
    let checks = async {
        rewrite::check_nothing_is_applied(ctx).await?;
        rewrite::warn_if_pushed(ctx, &last).await
    };
    checks
        .await
        .inspect_err(|_| drop(keep(ctx, &window, message)))?;
    if !message.is_empty() {
        return commit_argument(ctx, &window, message).await;
    }
    open_old(ctx, &window, &last).await?;
    Err(Stop::Message(last.parents.into_iter().next()))
}

pub async fn reword(ctx: Context<'_>, revision: &str) -> Outcome {
    rewrite::check_nothing_is_applied(ctx).await?;
    let commit = rewrite::target(ctx, revision, "Reword").await?;
    let window = window(ctx, Purpose::Reword(commit.hash[..HASH_LEN].into()));
    open_old(ctx, &window, &commit).await?;
    Ok(format!("rewording {commit}"))
}

/// Fails if the user is writing a message, which git would leave out of its own commit.
pub async fn check_no_message(ctx: Context<'_>, operation: &Operation) -> Outcome<()> {
    let is_rebase = operation.kind == OperationKind::Rebase;
    if is_rebase && (step_message::window(ctx, operation).await?.buffer()).is_some() {
        return fail("the message for this step is open; commit it or close that window first");
    }

    if let Some(buffer) = window(ctx, Purpose::New).buffer()
        && message::is_edited(ctx.at, &buffer.text()?)
    {
        return fail("you have an unfinished commit message; commit it or close its window first");
    }
    Ok(())
}

async fn open_new(ctx: Context<'_>, window: &MessageWindow) -> Outcome {
    let mut status = ctx.at.status().await?;
    work_tree::check_resolved(&status)?;
    original(status.operation.clone())?;
    if status.operation.is_none() && offer_to_stage_all(ctx, &status).await? {
        status = ctx.at.status().await?;
    }

    let settings = Settings::read(ctx.at).await?;
    let start = Start::read(ctx.at, &settings, &status).await?;
    let source = start.source;
    let is_undone = start.is_undone;

    let draft = draft(ctx, window).filter(|draft| message::is_edited(ctx.at, draft));
    let is_fresh = draft.is_none();
    let text = start.with_draft(ctx.at, draft)?;
    window.show(text.clone(), &settings).await?;
    if is_fresh && is_undone {
        let comments = Vec::new();
        Prepared { text, comments }.store(window);
    } else if is_fresh {
        message::prepare(ctx, window, &settings, &text, source.as_slice()).await?;
    }
    Err(Stop::Message(None))
}

/// Asks whether to stage every change, if the user has staged none. Returns whether it has.
async fn offer_to_stage_all(ctx: Context<'_>, status: &Status) -> Outcome<bool> {
    let [changed, new] = [Section::Changed, Section::Untracked].map(|it| status.section(it));
    let all = [changed, new].concat();
    let has_staged = !status.section(Section::Staged).is_empty();
    let can_ask = ctx.call.is_interactive() && !question::is_acme();
    if has_staged || all.is_empty() || !can_ask {
        return Ok(false);
    }

    let mut steps = vec![("Stage everything", &all[..])];
    if !changed.is_empty() && !new.is_empty() {
        steps.push(("Stage everything but the new files", changed));
    }
    let labels = Vec::from_iter(steps.iter().map(|(label, _)| *label));
    let names = Vec::from_iter(all.iter().map(|item| item.path.to_string())).join("\n");
    let chosen = ask::offer(
        ctx.call,
        "Nothing is staged for the commit",
        &names,
        &labels,
    )
    .await?;
    let (_, items) = steps[chosen.ok_or(Stop::Cancelled)?];

    let paths = Vec::from_iter(items.iter().map(|item| &item.path));
    work_tree::save(ctx, Some(&paths)).await?;
    staging::move_items(ctx.at, Direction::Stage, items).await?;
    Ok(true)
}

async fn open_old(ctx: Context<'_>, window: &MessageWindow, commit: &Commit) -> Outcome<()> {
    let settings = Settings::read(ctx.at).await?;
    if let Some(draft) = draft(ctx, window) {
        return Ok(window.show(draft, &settings).await?);
    }

    window.show(commit.message.clone(), &settings).await?;
    let source = ["commit", &commit.hash];
    message::prepare(ctx, window, &settings, &commit.message, &source).await
}

/// If the commit fails, the message that the user typed goes to the window.
async fn commit_argument(ctx: Context<'_>, window: &MessageWindow, message: &str) -> Outcome {
    let settings = Settings::read(ctx.at).await?;
    let outcome = commit(
        ctx,
        &settings,
        &window.purpose,
        &format!("{message}\n"),
        false,
    )
    .await;
    if outcome.is_err()
        && let Some(text) = keep(ctx, window, message)
    {
        window.show(text, &settings).await?;
    }
    outcome
}

/// Adds an argument that the user has typed to the stored draft, and returns that.
fn keep(ctx: Context<'_>, window: &MessageWindow, message: &str) -> Option<String> {
    if message.is_empty() || !ctx.call.is_interactive() {
        return None;
    }
    let draft = draft(ctx, window).filter(|draft| draft.trim() != message);
    // The hook has not seen this message.
    if draft.is_none() {
        Prepared::forget(window);
    }

    let text = draft.map_or(message.into(), |it| format!("{message}\n\n{it}"));
    window.store(Some(&text));
    Some(text)
}

async fn commit_window(ctx: Context<'_>, window: &MessageWindow, buffer: &BufferInfo) -> Outcome {
    let typed = buffer.text()?;
    let mut message = typed.clone();
    window.store(Some(&message));
    let settings = Settings::read(ctx.at).await?;

    let prepared = Prepared::load(window);
    if let Some(prepared) = &prepared
        && settings.cleanup().is_none()
    {
        message = message::without_hints(prepared, &message);
    }
    if window.purpose == Purpose::New {
        message = message::without_template(ctx.at, &settings, &message).await?;
    }
    if settings.cleanup() == Some("scissors") {
        message = message::before_scissors(&message);
    }

    let summary = commit(
        ctx,
        &settings,
        &window.purpose,
        &message,
        prepared.is_some(),
    )
    .await?;
    // Text that was typed while the hooks ran is not in the commit.
    if draft(ctx, window) == Some(typed) {
        ctx.shared.drafts.borrow_mut().forget(window);
        Prepared::forget(window);
        for window in session::windows_of(buffer.id) {
            tasks::propose(&[Change::Close(window)]).await?;
        }
    }
    Ok(summary)
}

/// If `is_prepared`, the text already has the changes of `prepare-commit-msg`.
async fn commit(
    ctx: Context<'_>,
    settings: &Settings,
    purpose: &Purpose,
    text: &str,
    is_prepared: bool,
) -> Outcome {
    if text.trim().is_empty() {
        return fail("the message is empty");
    }

    let git = if is_prepared {
        message::committing_prepared(ctx.at, settings, text)
    } else {
        message::committing(ctx.at, settings, text).await?
    };
    let output = match purpose {
        Purpose::New => {
            let original = original(Operation::read(&ctx.at.root).await?)?;
            let author = Vec::from_iter(original.iter().flat_map(Commit::authorship));
            ctx.commit("committing", git.variables(&author), "commit")
                .await?
        }
        Purpose::Amend(hash) => {
            if !is_last(ctx, hash).await? {
                return fail(format!(
                    "{hash:.7} is not the last commit; `Git reword {hash:.7}` has your message"
                ));
            }
            ctx.commit("amending", git.arguments(&["--amend"]), "commit")
                .await?
        }
        Purpose::Reword(hash) => {
            let git = git.arguments(&["--amend", "--only", "--allow-empty"]);
            if is_last(ctx, hash).await? {
                ctx.commit("rewording", git, "commit").await?
            } else {
                regrouping::reword(ctx, hash, git).await?
            }
        }
        Purpose::Step(_) => {
            let git = step_message::committing(ctx, purpose, git).await?;
            ctx.commit("committing", git, "commit").await?
        }
    };
    let summary = output.lines().next().unwrap_or_default();
    Ok(match ctx.call.is_interactive() {
        true => format!("committed {summary}"),
        false => summary.into(),
    })
}

/// Returns the commit whose author the next one must keep. Git does that by itself in a
/// cherry-pick, but not in a rebase.
fn original(operation: Option<Operation>) -> Outcome<Option<Commit>> {
    match operation {
        Some(it) if it.commits_itself => fail("only git can commit this step; run `Git continue`"),
        Some(it) if it.kind == OperationKind::Rebase => Ok(it.pending().cloned()),
        _ => Ok(None),
    }
}

async fn is_last(ctx: Context<'_>, hash: &str) -> Outcome<bool> {
    rewrite::check_nothing_is_applied(ctx).await?;
    let last = Commit::find(&ctx.at.root, "HEAD").await?;
    Ok(last.hash.starts_with(hash))
}

fn window(ctx: Context<'_>, purpose: Purpose) -> MessageWindow {
    let at = ctx.at.clone();
    MessageWindow { at, purpose }
}

fn draft(ctx: Context<'_>, window: &MessageWindow) -> Option<String> {
    ctx.shared.drafts.borrow().text(window)
}
