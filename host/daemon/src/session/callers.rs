//! Finds the UI for which an `apex` command acts, from the environment of the program that ran it.

use std::collections::BTreeMap;

use apex_core::ids::{AttachmentId, ConnectionId, RequestId, Shard, ViewId, WindowId};
use apex_core::model::records::WIN_INPUT;
use apex_core::protocol::v2::extension::cause::Cause;

use super::context::Context;
use super::services::terminals::Terminals;
use crate::caller::{Caller, Parent};

#[derive(Debug, Default)]
pub(super) struct Callers(BTreeMap<ConnectionId, Caller>);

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
        let typed_by = |ui| Cause::new(ui, RequestId::default());
        let cause = match caller.parent {
            Parent::Terminal(term) => terminals.typist(term).map(typed_by),
            Parent::Command(cause) => match caller.window.and_then(|id| win_typist(ctx, id)) {
                Some(ui) if ui != cause.ui => Some(typed_by(ui)),
                _ => Some(cause),
            },
        };
        ctx.authority.act_for(client, cause);
    }
}

/// Returns the UI that holds the text of a window in which `apex win` runs.
fn win_typist(ctx: &Context, window: WindowId) -> Option<AttachmentId> {
    WIN_INPUT.at(window).get(ctx.state().meta())?;
    let body = ctx.state().buffer_of(ViewId::Body(window))?;
    let lease = ctx.authority.node().log().lease(Shard::Buffer(body))?;
    ctx.authority.shares(lease.holder).then_some(lease.holder)
}
