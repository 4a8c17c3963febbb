//! Commands that come from scripts, through the daemon.

use alloc::vec;
use alloc::vec::Vec;

use apex_replica::ids::{RequestId, SERVER, Shard, ViewId};
use apex_replica::log::SharedRecord;
use apex_replica::model::entry::{AttachmentKind, MetaOp, Op};
use apex_replica::protocol::ClientMessage;
use apex_replica::protocol::event::{Topic, TypedTopic};
use apex_replica::protocol::exec::{Mode, Packet, Submission};
use apex_replica::protocol::request::Request;
use apex_replica::replica::client::ClientEvent;
use apex_replica::text::Span;

use super::builtins::look;
use super::context::Context;
use super::dispatch::{self, Line};
use super::effect::Effect;
use super::env::Env;
use super::error::{Error, Result};
use super::table::is_tool_command;

/// A UI's request to receive the commands of scripts. It lasts as long as the connection.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Subscription(Option<RequestId>);

impl Subscription {
    pub(super) fn is(self, request: RequestId) -> bool {
        self.0 == Some(request)
    }

    pub(super) fn handle(&mut self, cx: &mut Context<'_>, event: &ClientEvent) {
        match event {
            ClientEvent::Welcome | ClientEvent::Resumed if self.0.is_none() => {
                let id = cx.next_request();
                self.0 = Some(id);
                cx.emit(Effect::Send(ClientMessage::Request(
                    id,
                    Request::Subscribe(Topic::Commands),
                )));
            }
            ClientEvent::Reply {
                answer: Ok(answer), ..
            } => match TypedTopic::commands().decode(answer) {
                Ok(Packet::Run(id, submission)) => submit(cx, id, submission),
                Ok(Packet::Cancel(id)) => withdraw(cx, id),
                _ => {}
            },
            ClientEvent::Entries(records) => run_logged(cx, records),
            _ => {}
        }
    }
}

pub(super) fn submit(cx: &mut Context<'_>, id: u64, submission: Submission) {
    let Submission { window, text, mode } = submission;
    let view = ViewId::Body(window);
    cx.spawn(view, |cx| {
        cx.task().script = Some(id);
        cx.task().right = cx.env.take_right();
        if text.is_empty() && mode == Mode::Execute {
            return await_postponed(cx);
        }
        if mode == Mode::BuiltIn {
            let mut line = Line::new(ViewId::Top, Span::default(), &text);
            line.may_use_shell = false;
            line.may_use_tool = false;
            return cx.with_lead(Vec::new(), |cx| dispatch::run(cx, line));
        }
        let (buffer, _) = cx.env.buffer(view)?;
        let may_select =
            cx.env.focus == Some(view) && text.split_whitespace().next() == Some("Edit");
        let run = move |cx: &mut Context<'_>| {
            if !cx.env.is_leading() {
                return Err(Error::alert(
                    "interrupted by a takeover; the command did not run",
                ));
            }
            if mode == Mode::Look {
                return cx.in_turn(move |cx| look::look_up(cx, view, &text));
            }
            let line = Line {
                may_type: mode != Mode::Wait,
                ..Line::new(view, cx.env.dot(view), &text)
            };
            dispatch::run(cx, line)
        };
        let start = move |cx: &mut Context<'_>| {
            cx.after_load(buffer, move |cx| {
                cx.with_lead(vec![Shard::Buffer(buffer)], run)
            })
        };
        // Waiting after the edit has been computed would let the next key conflict with it.
        if may_select {
            return cx.ask_keyboard(|cx, _| start(cx));
        }
        start(cx)
    });
}

/// Runs the empty command, which ends once no proposal waits for a pause in typing.
fn await_postponed(cx: &mut Context<'_>) -> Result {
    let causes = cx.env.causes.as_ref();
    cx.task().right = causes.map(|it| it.postponed).unwrap_or_default();
    cx.ask_keyboard(|_, _| Ok(()))
}

pub(super) fn withdraw(cx: &mut Context<'_>, id: u64) {
    cx.cancel("cancelled", |_, task| task.script == Some(id));
}

/// Stops the long commands of scripts once the driver no longer leads: the user could neither
/// see nor cancel them.
pub(super) fn interrupt_if_displaced(cx: &mut Context<'_>) {
    let is_displaced = |env: &Env<'_>| !env.node().leads(Shard::Layout) && !env.can_lead();
    if !cx.runtime.tasks.is_empty() && (is_displaced(&cx.env) || cx.env.is_offline()) {
        let reason = "interrupted by a takeover or a lost connection";
        cx.cancel(reason, |_, task| task.script.is_some());
    }
}

/// Runs commands that arrive as metalog entries, as they do from a daemon without subscriptions.
fn run_logged(cx: &mut Context<'_>, records: &[SharedRecord]) {
    // Entries before the latest grant were for the previous leader.
    let grant = records.iter().rposition(|record| match record.entry.op {
        Op::Meta(MetaOp::LeaseGrant { shard, .. }) => shard == Shard::Layout,
        _ => false,
    });
    for record in &records[grant.unwrap_or(0)..] {
        let Op::Meta(MetaOp::Exec(exec)) = &record.entry.op else {
            continue;
        };
        let author = cx.env.state().meta().attachments.get(&exec.asked_by);
        let has_run = exec.asked_by == SERVER
            || author.is_some_and(|author| author.kind == AttachmentKind::Ui);
        if cx.env.is_leading()
            && !exec.is_look
            && !has_run
            && !is_tool_command(cx.env.state(), &exec.text)
        {
            let chord = Some(exec.argument.clone()).filter(|text| !text.is_empty());
            let line = Line {
                chord,
                ..Line::new(exec.view, exec.at, &exec.text)
            };
            cx.spawn(exec.view, |cx| dispatch::run(cx, line));
        }
    }
}
