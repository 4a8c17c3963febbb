//! `Changes`, `Revert` and `Merge`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::files::close_diff;
use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose};
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};
use crate::ids::ViewId;
use crate::model::buffer::Buffer;
use crate::model::entry::BufferKind;
use crate::protocol::v2::extension::history::{ChangeId, HistoryRequest, Reversal};
use crate::protocol::v2::extension::{Request, payload};
use crate::replica::buffers;
use crate::replica::rewriting::{self, Rewrite};
use crate::replica::windows::{self, Placement};
use crate::text::Span;

const WINDOW: &str = "+Changes";
const WINDOW_ROWS: u16 = 12;

pub(crate) fn list(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    let request = Request::History(HistoryRequest::List(call.argument.clone()));
    cx.ask_extension(Purpose::Query, request, |cx, reply| {
        let text: String = payload::decode(&reply.answer?)?;
        cx.capture(&text);
        let node = cx.env.node_mut();
        let (buffer, window) = windows::scratch_window(node, WINDOW, Placement::LastColumn)?;
        let view = ViewId::Body(window);
        rewriting::set_scratch_text(node, buffer, &text)?;
        buffers::select(node, view, Span::at(0))?;
        buffers::set_origin(node, view, 0)?;
        cx.focus(view, WINDOW_ROWS)
    })
}

pub(crate) fn revert(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    let id = match call.argument.as_str() {
        "" => change_at_cursor(&cx.task().title.clone(), &cx.env, call),
        argument => ChangeId::parse(argument),
    };
    let id =
        id.ok_or_else(|| Error::alert("Revert needs the id of a change; Changes lists them"))?;
    let request = Request::History(HistoryRequest::Revert(id));
    cx.ask_extension(Purpose::Other, request, move |cx, reply| {
        let reversals: Vec<Reversal> = payload::decode(&reply.answer?)?;
        let mut parts = Vec::new();
        for reversal in reversals {
            let (buffer, base) = (reversal.buffer, reversal.base);
            // Rebasing could apply a repeated Revert twice.
            if cx.env.state().buffer(buffer).map(Buffer::version) != Some(base) {
                return Err(Error::alert(
                    "the text was edited meanwhile; run Revert again",
                ));
            }
            parts.push(Rewrite {
                buffer,
                base,
                splices: reversal.splices,
                dot: None,
            });
        }
        let node = cx.env.node_mut();
        let group = node.new_group();
        rewriting::rewrite(node, parts, group)
            .map_err(|refusal| Error::alert(format!("cannot revert {id}: {refusal}")))?;
        cx.say(&format!("reverted {id}"));
        Ok(())
    })
}

/// Returns the change whose entry in `+Changes` has the executed word, or else the cursor. An
/// entry starts with the line that reverts it: `command` and an id.
fn change_at_cursor(command: &str, env: &Env<'_>, call: &Call) -> Option<ChangeId> {
    let body = env.body(call.view).ok()?;
    let (_, buffer) = env.buffer(body).ok()?;
    let text = Some(buffer.text()).filter(|_| buffer.name() == WINDOW)?;
    let at = if body == call.view {
        call.at
    } else {
        env.dot(body)
    };
    (0..=text.line_of(at.q0)).rev().find_map(|line| {
        let line = text.slice(text.line_content(text.line_start(line)));
        let (_, arguments) = line.split_once(' ').filter(|(name, _)| *name == command)?;
        ChangeId::parse(arguments.split(' ').next()?)
    })
}

pub(crate) fn merge(cx: &mut Context<'_>, call: &Call) -> Result {
    let body = cx.env.body(call.view)?;
    cx.with_lease(body, move |cx| {
        let (id, buffer) = cx.env.buffer(body)?;
        if buffer.kind() != BufferKind::File {
            return Err(Error::alert(
                "this is not a file; run Merge in the file's window",
            ));
        }
        let request = Request::History(HistoryRequest::Merge(id));
        cx.ask_extension(Purpose::Get(id), request, move |cx, reply| {
            let conflicts: usize = payload::decode(&reply.answer?)?;
            close_diff(cx, id)?;
            if conflicts == 0 {
                cx.say("merged without conflicts");
                return Ok(());
            }
            if let Some(marker) = cx.env.buffer(body)?.1.text().find("<<<<<<< buffer", 0) {
                cx.select(body, Span::at(marker.q0))?;
            }
            let plural = if conflicts == 1 { "" } else { "s" };
            cx.say(&format!(
                "merged with {conflicts} conflict{plural}, marked <<<<<<<; edit, or Undo"
            ));
            Ok(())
        })
    })
}
