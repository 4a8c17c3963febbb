//! Makes a tool's result appear in the UI that ran the command.
//!
//! The leading UI decides on a proposal that shows a window, and then focuses it. While a tool
//! works, another user may act and get the lead, so it goes back before such a proposal.

use apex_core::editing::claims;
use apex_core::ids::{AttachmentId, ExecId};
use apex_core::model::entry::Exec;
use apex_core::model::proposal::{Change, Proposal};
use apex_core::model::state::State;

use crate::session::context::Context;

#[derive(Debug, Default)]
pub(super) struct Showing {
    /// The last command whose output has been shown. Tools rewrite their windows without being
    /// asked, so only the first time counts.
    printed: Option<ExecId>,
}

impl Showing {
    /// Sees a client's proposal before the authority does.
    pub(super) fn prepare(&mut self, ctx: &mut Context, author: AttachmentId, proposal: &Proposal) {
        let moves_focus = proposal.changes.iter().any(moves_focus);
        let prints = proposal
            .changes
            .iter()
            .any(|it| matches!(it, Change::Board { .. }));
        if !(moves_focus || prints) || ctx.authority.node().is_command(author) {
            return;
        }
        if let Some(&Exec { id, asked_by, .. }) = last_command(ctx.state(), author)
            && (moves_focus || self.printed < Some(id))
        {
            self.printed = self.printed.max(Some(id));
            ctx.authority
                .request_lead(ctx.clock.now(), asked_by, &mut ctx.out);
        }
    }
}

fn moves_focus(change: &Change) -> bool {
    matches!(
        change,
        Change::Open { .. } | Change::Show { .. } | Change::Look { .. }
    ) || change.docking().is_some_and(|it| it.takes_focus)
}

/// Returns the latest of the recent commands that went to a tool.
fn last_command(state: &State, tool: AttachmentId) -> Option<&Exec> {
    let name = state.meta().attachments.get(&tool)?.name.as_str();
    state.meta().execs.iter().rfind(|exec| {
        let word = exec.text.split_whitespace().next().unwrap_or_default();
        !exec.is_look && claims::command_tool(state, word, exec.view) == Some(name)
    })
}
