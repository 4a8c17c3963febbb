//! Runs the git commands that use the network, in the background and with progress.

use apex_sdk::{process, prompts};

use super::context::{Context, Outcome, Processes, Stop, fail};
use crate::program::Program;
use crate::running::{Ended, Running};
use crate::{hooks, output};

pub async fn run(ctx: Context<'_>, activity: &str, git: Program) -> Outcome<Ended> {
    let has_hooks = hooks::may_run(&git).await;
    let transfers = &ctx.shared.transfers;
    if transfers.borrow().contains_key(ctx.at) {
        return fail("a fetch or push is still running; wait for it, or run `Git cancel`");
    }
    let process = git.start()?;
    // This also lets the user's keys go on.
    prompts::authenticate(process.id(), ctx.call.call)?;
    transfers
        .borrow_mut()
        .insert(ctx.at.clone(), Some(process.id()));
    ctx.shared.turn.notify();
    let top_row = &ctx.shared.top_row;
    let show = |text: String| top_row.borrow_mut().set_progress(ctx.at, Some(text));
    show(activity.into());
    let hint = ctx
        .call
        .is_interactive()
        .then_some("connecting to the remote; `Git cancel` stops that");
    top_row.borrow_mut().notify(hint);

    let mut running = Running::new(&git, process);
    if has_hooks {
        running = running.on_slow(output::revealer(ctx.call, &ctx.at.root, false));
    }
    let output = running.wait(|stderr| {
        if let Some(percent) = last_percentage(&String::from_utf8_lossy(stderr)) {
            show(format!("{activity} {percent}%"));
        }
    });
    let output = output.await;
    top_row.borrow_mut().set_progress(ctx.at, None);
    top_row.borrow_mut().notify(None);
    match transfers.borrow_mut().remove(ctx.at).flatten() {
        Some(_) => Ok(output),
        None => Err(Stop::Cancelled),
    }
}

/// Stops the command that runs hooks, or else the transfer.
pub fn cancel(ctx: Context<'_>) -> Outcome {
    let take = |processes: &Processes| processes.borrow_mut().get_mut(ctx.at)?.take();
    let Some(id) = take(&ctx.shared.hooked).or_else(|| take(&ctx.shared.transfers)) else {
        return fail("no fetch or push is running, and no hook");
    };

    process::kill(id);
    Ok("cancelling".into())
}

/// Finds the number in a line such as "Receiving objects:  45% (9/20)".
fn last_percentage(output: &str) -> Option<u8> {
    let (before, _) = output.rsplit_once("% (")?;
    before.rsplit_once(' ')?.1.parse().ok()
}
