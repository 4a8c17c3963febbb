//! Passing commands and looks to tools.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{AttachmentId, ExecId, Version, ViewId};
use apex_replica::model::entry::{Exec, MetaOp};
use apex_replica::model::meta::Meta;
use apex_replica::model::plumb::{self, ANSWER_MS, CLAIM_MS, DECLINED_MS};
use apex_replica::protocol::ErrorCode;
use apex_replica::replica::anchor::{Anchor, Gravity};
use apex_replica::settings::claims;
use apex_replica::text::Span;
use apex_replica::timeouts::Deadline;

use crate::exec::context::{Context, Purpose, Then};
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};
use crate::exec::search::swept;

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

/// Asks a tool to run a command that it offers. The tool must see an earlier save as finished.
pub(crate) fn run(cx: &mut Context<'_>, exec: Exec) -> Result {
    if !cx.is_behind_save() {
        return send(cx, exec);
    }
    cx.after_saves(|cx| match cx.task().report.error.take() {
        Some(error) => Err(Error::alert(format!("not run: {}", error.message))),
        None => send(cx, exec),
    })
}

fn send(cx: &mut Context<'_>, mut exec: Exec) -> Result {
    let revision = cx
        .env
        .node()
        .revision(exec.buffer)
        .with_version(exec.version);
    let at = Anchor::new(revision, exec.at, Gravity::Inward);
    let was_dot = exec.at == cx.env.dot(exec.view);
    let op = MetaOp::Exec(Box::new(exec.clone()));
    let message = op;
    cx.ask(Purpose::Other, message, move |cx, reply| {
        match reply.answer {
            // It has not run, because the edits before it were overtaken.
            Err(error) if error.code == ErrorCode::Fenced && cx.env.can_lead() => {
                cx.after_edits(exec.buffer, move |cx| {
                    exec.at = if cx.is_awaited() && was_dot {
                        cx.env.dot(exec.view)
                    } else {
                        at.exact(cx.env.node()).ok_or(error)?
                    };
                    exec.version = cx.env.buffer(exec.view)?.1.version();
                    send(cx, exec)
                })
            }
            answer => Ok(answer.map(drop)?),
        }
    })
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
    if let Some(other) = claims::command_tool(cx.env.state(), word, view).filter(|it| *it != tool) {
        return Err(Error::alert(format!(
            "{word} belongs to {other} here, not to {tool}; see `apex tools`"
        )));
    }

    cx.task().title = word.into();
    cx.in_turn(move |cx| {
        let mut exec = entry(&cx.env, view, cx.env.dot(view), &text, None)?;
        (exec.version, exec.at) = place.unwrap_or((exec.version, exec.at));
        let is_private = cx.task().is_private;
        cx.expect_output(is_private);
        run(cx, exec)
    })
}

/// Returns whether the commands of a view go to `apex win`, which declines the built-in ones.
pub(crate) fn is_taken_by_win(meta: &Meta, view: ViewId) -> bool {
    let win = view.window().and_then(|it| plumb::win_in(meta, it));
    plumb::taker(meta, view.window()).is_some_and(|(id, _)| Some(id) == win)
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
    // The session remembers an offer's text after its buffer has been closed.
    if cx.env.is_offline() || cx.env.state().is_confidential(exec.buffer) {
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
    let message = op;
    let tools = takers(cx.env.state().meta(), &exec);
    let word = exec.text.split_whitespace().next().unwrap_or_default();
    cx.task().title = if exec.is_look { "Look" } else { word }.into();
    // Nobody knows yet what it will do, so later input must not overtake it.
    let moves_focus = core::mem::replace(&mut cx.task().moves_focus, true);
    let otherwise = move |cx: &mut Context<'_>| {
        cx.task().moves_focus = moves_focus;
        otherwise(cx)
    };
    cx.ask(Purpose::Other, message, |cx, reply| match reply.answer {
        Ok(_) => await_answer(cx, Offer { exec, tools }, otherwise),
        Err(_) => otherwise(cx),
    })
}

fn await_answer(cx: &mut Context<'_>, mut offer: Offer, otherwise: impl Then) -> Result {
    let Some(tool) = offer.tools.first().cloned() else {
        return otherwise(cx);
    };
    let wait_ms = Deadline::Claim.scale(if tool.always_answers {
        ANSWER_MS
    } else {
        CLAIM_MS
    });
    let awaited = offer.clone();
    cx.until(
        Some(cx.env.now.after(wait_ms)),
        move |env| awaited.response(env.state().meta()) != Response::Silent,
        move |cx| match offer.response(cx.env.state().meta()) {
            Response::Taken => Ok(()),
            Response::Declined { count } => {
                offer.tools.drain(..count);
                await_answer(cx, offer, otherwise)
            }
            Response::Silent | Response::Gone if !tool.always_answers => otherwise(cx),
            Response::Silent => Err(Error::alert(format!(
                "{} has not answered in {} s and may still act; check before you try again",
                tool.name,
                wait_ms / 1000
            ))),
            Response::Gone => Err(Error::alert(format!(
                "{} has stopped and may have acted; check before you try again",
                tool.name
            ))),
        },
    )
}

/// A command or a look that is in the metalog.
#[derive(Clone)]
struct Offer {
    exec: Exec,
    /// Those that have not declined it, in the order in which they answer.
    tools: Vec<Taker>,
}

#[derive(Clone)]
struct Taker {
    id: AttachmentId,
    name: String,
    always_answers: bool,
}

#[derive(PartialEq, Eq)]
enum Response {
    Taken,
    /// The first `count` tools have declined.
    Declined {
        count: usize,
    },
    /// The first tool takes no such offers any more. If it has detached, its answer is gone too.
    Gone,
    Silent,
}

impl Offer {
    fn response(&self, meta: &Meta) -> Response {
        let id = self.exec.id;
        let is_it = |exec: &Exec| exec.id > id && Exec { id, ..exec.clone() } == self.exec;
        let logged = meta.execs.iter().find(|exec| is_it(exec));
        if let Some(&(by, ms)) = logged.and_then(|exec| meta.claims.get(&exec.id)) {
            if ms != DECLINED_MS {
                return Response::Taken;
            }
            if let Some(index) = self.tools.iter().position(|tool| tool.id == by) {
                return Response::Declined { count: index + 1 };
            }
        }
        let present = plumb::takers(meta, &self.exec);
        if present.iter().any(|(id, _)| *id == self.tools[0].id) {
            Response::Silent
        } else {
            Response::Gone
        }
    }
}

fn takers(meta: &Meta, exec: &Exec) -> Vec<Taker> {
    let taker = |(id, _)| {
        Some(Taker {
            id,
            name: meta.attachments.get(&id)?.name.clone(),
            always_answers: plumb::always_answers(meta, id),
        })
    };
    plumb::takers(meta, exec)
        .into_iter()
        .filter_map(taker)
        .collect()
}
