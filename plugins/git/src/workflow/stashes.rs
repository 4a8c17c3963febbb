//! Creates, applies and drops stashes.

use super::context::{Context, Outcome, Stop, fail};
use super::{rewrite, work_tree};
use crate::recording::{Reach, Risk};
use crate::state::Stash;
use crate::{ask, risk};

pub async fn push(ctx: Context<'_>, message: &str, with_untracked: bool) -> Outcome {
    // A stash would make git forget a merge in progress.
    rewrite::check_nothing_is_applied(ctx).await?;
    let mut message = message.to_owned();
    if message.is_empty() && ctx.call.is_interactive() {
        let answer = ask::text(ctx.call, "Name of the stash (optional)", "").await?;
        message = answer.ok_or(Stop::Cancelled)?;
    }
    let message = format!("--message={message}");
    let (untracked, reach) = match with_untracked {
        true => ("--include-untracked", Reach::Everything),
        false => ("--no-include-untracked", Reach::WorkTree),
    };
    let risk = Risk {
        reach,
        ..Risk::default()
    };
    let git = ctx.at.git("stash push").arguments(&[untracked, &message]);
    let printed = work_tree::change(ctx, "stashing", risk, git).await?;
    Ok(printed.trim().into())
}

pub async fn apply(ctx: Context<'_>, number: &str) -> Outcome {
    restore(ctx, &choose(ctx, number, "Apply").await?).await
}

/// As in git, a stash that conflicts is kept.
pub async fn pop(ctx: Context<'_>, number: &str) -> Outcome {
    let stash = choose(ctx, number, "Apply and drop").await?;
    restore(ctx, &stash).await?;
    remove(ctx, &stash).await?;
    Ok(format!("applied and dropped the stash {}", stash.subject))
}

pub async fn discard(ctx: Context<'_>, number: &str) -> Outcome {
    let stash = choose(ctx, number, "Drop").await?;
    if ctx.call.is_interactive() {
        let step = ask::item("Drop it", &stash.subject);
        ctx.warn("The stash's changes will be lost", step).await?;
    }
    remove(ctx, &stash).await?;
    Ok(format!("dropped the stash {:.7}", stash.hash))
}

async fn restore(ctx: Context<'_>, stash: &Stash) -> Outcome {
    let git = ctx.at.git("stash apply").arguments(&[&stash.hash]);
    let risk = risk::of_commits(ctx.at, &[&stash.hash]).await?;
    work_tree::change(ctx, "applying the stash", risk, git).await?;
    Ok(format!("applied and kept the stash {}", stash.subject))
}

/// Looks the stash up again, because its number changes with every new one.
async fn remove(ctx: Context<'_>, stash: &Stash) -> Outcome {
    let Some(index) = Stash::list(&ctx.at.root)
        .await?
        .iter()
        .position(|it| it.hash == stash.hash)
    else {
        return fail("the stash was dropped meanwhile");
    };
    let name = format!("refs/stash@{{{index}}}");
    let git = ctx.at.git("stash drop").arguments(&[&name]);
    ctx.change("dropping the stash", git).await
}

async fn choose(ctx: Context<'_>, number: &str, title: &str) -> Outcome<Stash> {
    let stashes = Stash::list(&ctx.at.root).await?;
    if number.is_empty() && ctx.call.is_interactive() {
        let item = |it: &Stash| ask::item(&it.subject, "");
        return ctx.pick(title, "there is no stash", stashes, item).await;
    }
    let number = if number.is_empty() { "0" } else { number };
    let index = number.trim_start_matches("stash@").trim_matches(['{', '}']);
    match index
        .parse()
        .ok()
        .and_then(|it| stashes.into_iter().nth(it))
    {
        Some(stash) => Ok(stash),
        None => fail(format!("there is no stash {number}; the newest is 0")),
    }
}
