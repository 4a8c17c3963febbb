//! Passing commands and looks to tools.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;

use crate::exec::context::{Context, Purpose, Then};
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};
use crate::exec::search::swept;
use crate::ids::{ExecId, Version, ViewId};
use crate::model::entry::{Exec, MetaOp};
use crate::model::meta::Meta;
use crate::model::plumb::{self, CLAIM_MS, DECLINED_MS};
use crate::protocol::v2::ClientMessage;
use crate::text::Span;
use crate::timeouts::Deadline;

/// Returns the metalog entry for a command. The daemon replaces its id with a higher one.
pub(crate) fn entry(
    env: &Env<'_>,
    view: ViewId,
    at: Span,
    text: &str,
    chord: Option<&str>,
) -> Result<Exec> {
    let (buffer, contents) = env.buffer(view)?;
    let latest = env.state().meta().execs.back();
    Ok(Exec {
        id: latest.map_or(ExecId::default(), |exec| exec.id),
        asked_by: env.node().attachment(),
        view,
        buffer,
        version: contents.version(),
        at,
        text: text.into(),
        argument: chord.unwrap_or_default().into(),
        is_look: false,
    })
}

/// Asks a tool to run a command that it offers.
pub(crate) fn run(cx: &mut Context<'_>, exec: Exec) -> Result {
    let op = MetaOp::Exec(Box::new(exec));
    cx.request(|request| ClientMessage::MetaRequest { request, op })
}

/// Runs a command line that a tool has supplied, if the command is its own.
pub(crate) fn run_own(
    cx: &mut Context<'_>,
    tool: &str,
    view: ViewId,
    place: Option<(Version, Span)>,
    text: String,
) -> Result {
    let word = text.split_whitespace().next().unwrap_or_default();
    let meta = cx.env.state().meta();
    if !meta.offers(tool, word) {
        return Err(Error::alert(if meta.has_tool(tool) {
            format!("{tool} has no command {word}")
        } else {
            format!("{tool} is not running; see `apex tools`")
        }));
    }
    cx.task().title = word.into();
    cx.in_turn(move |cx| {
        let mut exec = entry(&cx.env, view, cx.env.dot(view), &text, None)?;
        (exec.version, exec.at) = place.unwrap_or((exec.version, exec.at));
        let is_private = cx.has_private_body();
        cx.expect_output(is_private);
        run(cx, exec)
    })
}

/// Offers a command to the tool that has claimed its window, if any.
pub(crate) fn offer_command(cx: &mut Context<'_>, exec: Exec, otherwise: impl Then) -> Result {
    match plumb::taker(cx.env.state().meta(), exec.view.window()) {
        Some(_) => offer(cx, exec, otherwise),
        None => otherwise(cx),
    }
}

/// Offers a look to the tools whose rules match it, if any.
pub(crate) fn offer_look(
    cx: &mut Context<'_>,
    view: ViewId,
    at: Span,
    otherwise: impl Then,
) -> Result {
    let (text, at) = (cx.env.buffer(view)?.1.text(), swept(at, cx.env.dot(view)));
    let Some(at) = plumb::matched(cx.env.state().meta(), view.window(), text, at) else {
        return otherwise(cx);
    };
    let exec = Exec {
        is_look: true,
        ..entry(&cx.env, view, at, &text.slice(at), None)?
    };
    offer(cx, exec, otherwise)
}

fn offer(cx: &mut Context<'_>, exec: Exec, otherwise: impl Then) -> Result {
    if cx.env.is_offline() || cx.env.state().is_private(exec.buffer) {
        return otherwise(cx);
    }
    let entry = Box::new(exec.clone());
    let op = if exec.is_look {
        MetaOp::Exec(entry)
    } else {
        MetaOp::Offer(entry)
    };
    // The tools' time starts with the daemon's answer. Otherwise a slow link would use it up, and a
    // command that a tool has taken would run a second time.
    let message = |request| ClientMessage::MetaRequest { request, op };
    cx.ask(Purpose::Other, message, |cx, _| {
        await_claim(cx, exec, otherwise)
    })
}

fn await_claim(cx: &mut Context<'_>, exec: Exec, otherwise: impl Then) -> Result {
    let offered = exec.clone();
    cx.until(
        Some(cx.env.now.after(Deadline::Claim.scale(CLAIM_MS))),
        move |env| is_claimed(env.state().meta(), &offered).is_some(),
        move |cx| {
            if is_claimed(cx.env.state().meta(), &exec) == Some(true) {
                Ok(())
            } else {
                otherwise(cx)
            }
        },
    )
}

/// Returns whether a tool took an offer; none while one still may.
fn is_claimed(meta: &Meta, offered: &Exec) -> Option<bool> {
    let id = offered.id;
    let logged = meta.execs.iter().find(|exec| {
        exec.id > id
            && Exec {
                id,
                ..Exec::clone(exec)
            } == *offered
    });
    let last = plumb::takers(meta, offered).pop().map(|(owner, _)| owner);
    match logged.and_then(|exec| meta.claims.get(&exec.id)) {
        Some((_, ms)) if *ms != DECLINED_MS => Some(true),
        Some((by, _)) if last == Some(*by) => Some(false),
        _ => last.is_none().then_some(false),
    }
}
