//! Which UI has caused the output and the notices that are arriving.
//!
//! Neither names the command that it came from. They count as the results of the commands that are
//! running, or that started or ended a moment ago.

use apex_core::ids::{AttachmentId, Millis, TermId};
use apex_core::model::entry::MetaOp;
use apex_core::model::state::State;
use apex_core::replica::sharing;

use crate::app::sync::session::Session;

/// How long the results of a command can take to arrive.
const RESULT_MS: u64 = 2000;

#[derive(Debug, Default)]
pub(crate) struct Causes {
    own: Commands,
    others: Commands,
}

#[derive(Debug, Default)]
struct Commands {
    is_running: bool,
    /// Until when the last one to start or end can have results.
    until: Millis,
}

impl Causes {
    pub(crate) fn on_meta(&mut self, session: &Session, now: Millis, op: &MetaOp) {
        let state = session.node().state();
        let ui = match op {
            MetaOp::Exec(exec) | MetaOp::Offer(exec) => Some(exec.asked_by),
            MetaOp::ProcStart { process, owner, .. } => {
                Some(*owner).filter(|_| state.term(TermId::new(process.raw())).is_none())
            }
            MetaOp::ProcExit { .. } => None,
            _ => return,
        };
        let me = session.node().attachment();
        self.own.update(state, now, ui, |id| id == me);
        self.others
            .update(state, now, ui, |id| id != me && sharing::shares(state, id));
    }

    /// Returns whether a command of this UI can be having results.
    pub(crate) fn is_own(&self, now: Millis) -> bool {
        self.own.is_current(now)
    }

    /// Returns whether this UI gets what no UI has asked for.
    pub(crate) fn is_default(&self, session: &Session, now: Millis) -> bool {
        let is_leader = || session.client.leader() == session.node().attachment();
        !session.has_company() || is_leader() && !self.others.is_current(now)
    }
}

impl Commands {
    fn update(
        &mut self,
        state: &State,
        now: Millis,
        starter: Option<AttachmentId>,
        is_member: impl Fn(AttachmentId) -> bool,
    ) {
        if self.is_running || starter.is_some_and(&is_member) {
            self.until = now.after(RESULT_MS);
        }
        let mut processes = state.meta().processes.iter();
        self.is_running = processes
            .any(|(id, it)| is_member(it.owner) && state.term(TermId::new(id.raw())).is_none());
    }

    fn is_current(&self, now: Millis) -> bool {
        self.is_running || now < self.until
    }
}
