//! Finds the UI for which an `apex` command acts, from the environment of the program that ran it.

use apex_replica::ids::{AttachmentId, ConnectionId, RequestId, ViewId, WindowId};
use apex_replica::model::records::WIN_INPUT;
use apex_replica::protocol::cause::Cause;
use apex_replica::small_map::SmallMap;

use super::context::Context;
use super::services::terminals::Terminals;
use crate::caller::{Caller, Parent};

#[derive(Debug, Default)]
pub(super) struct Callers(SmallMap<ConnectionId, Caller>);

impl Callers {
    pub(super) fn connect(&mut self, connection: ConnectionId, caller: Caller) {
        self.0.insert(connection, caller);
    }

    pub(super) fn disconnect(&mut self, connection: ConnectionId) {
        self.0.remove(&connection);
    }

    /// Sets the cause of a connection's next message. Another UI may have taken over its terminal.
    pub(super) fn attribute(&self, ctx: &mut Context, terminals: &Terminals, from: ConnectionId) {
        let Some(caller) = self.0.get(&from) else {
            return;
        };
        let client = ctx.authority.attachment_of(from);
        let Some(client) = client.filter(|id| ctx.authority.is_tool(*id)) else {
            return;
        };
        let cause = match caller.parent {
            Parent::Terminal(term) => terminals.cause(term),
            Parent::Tool(command) => ctx.authority.cause_of_program(command),
            Parent::Command(cause) => match caller.window.and_then(|id| win_typist(ctx, id)) {
                Some(ui) if ui != cause.ui => Some(Cause::new(ui, RequestId::default())),
                _ => Some(cause),
            },
        };
        ctx.authority.act_for(client, cause);
    }
}

/// Returns the UI that typed last in a window in which `apex win` runs.
fn win_typist(ctx: &Context, window: WindowId) -> Option<AttachmentId> {
    WIN_INPUT.at(window).get(ctx.state().meta())?;
    let body = ctx.state().buffer_of(ViewId::Body(window))?;
    // The lease says nothing, because it follows the lead.
    let groups = ctx.state().buffer(body)?.undo_groups();
    let mut authors = groups.map(|group| AttachmentId::issuer_of(group.id().raw()));
    authors.find(|id| ctx.authority.shares(*id))
}
