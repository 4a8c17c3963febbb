//! The terminals that tools have opened. Nothing in one outlives its first program, its last window
//! or the tool's instance.

use apex_replica::ids::{AttachmentId, TermId, ViewId};
use apex_replica::model::proposal::Change;
use apex_replica::protocol::request::{ToolTerminalReply, TypedTerminalRequest};
use apex_replica::small_map::SmallMap;
use rustix::process::Pid;

use crate::channels::reply::Reply;
use crate::session::context::{Context, Then};
use crate::tasks;
use crate::terminal::terminate;

#[derive(Debug, Default)]
pub(super) struct OwnedTerminals(SmallMap<TermId, Owned>);

#[derive(Debug)]
struct Owned {
    tool: Reply,
    pid: Pid,
    is_terminating: bool,
}

impl OwnedTerminals {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Reports a terminal that has started to its tool, and proposes its window.
    pub(super) fn add(
        &mut self,
        ctx: &mut Context,
        tool: &Reply,
        term: TermId,
        pid: Pid,
        takes_focus: bool,
    ) {
        let started = ToolTerminalReply::Started(term, pid.as_raw_pid());
        ctx.answer(tool, TypedTerminalRequest::open_for_tool().encode(&started));
        let change = if takes_focus {
            Change::Show {
                buffer: term.text(),
                address: String::new(),
            }
        } else {
            let top = ctx.state().buffer_of(ViewId::Top);
            Change::AddTerminal(top.expect("a session has a layout"), term)
        };
        ctx.propose_for(ctx.cause_of(tool), change, Then::Answer(tool.clone()));
        self.0.insert(
            term,
            Owned {
                tool: tool.clone(),
                pid,
                is_terminating: false,
            },
        );
    }

    /// Terminates one of a tool's terminals, or all of them.
    pub(super) fn terminate(&mut self, tool: AttachmentId, term: Option<TermId>) {
        for (id, owned) in self.0.iter_mut() {
            if owned.tool.attachment == tool && term.is_none_or(|term| term == *id) {
                owned.terminate();
            }
        }
    }

    /// Terminates those whose tool has disconnected.
    pub(super) fn advance(&mut self, ctx: &Context) {
        let orphans = self.0.values_mut().filter(|it| !ctx.is_connected(&it.tool));
        orphans.for_each(Owned::terminate);
    }

    /// Forgets a terminal. The returned work terminates what is left in it, and yields its tool.
    pub(super) fn remove(&mut self, term: TermId) -> Option<impl Future<Output = Reply> + use<>> {
        let owned = self.0.remove(&term)?;
        Some(async move {
            terminate(owned.pid).await;
            owned.tool
        })
    }
}

impl Owned {
    fn terminate(&mut self) {
        if !std::mem::replace(&mut self.is_terminating, true) {
            tasks::spawn(terminate(self.pid));
        }
    }
}
