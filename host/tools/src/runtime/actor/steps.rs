//! Sends the steps of commands to the UIs that ran them.
//!
//! A step follows the tool's earlier proposals. Waiting for their outcomes would cost a round trip
//! and a disk sync, so the step names the last one, and the UI waits for that itself. It usually
//! leads the buffer and has seen the proposal already.

use std::collections::{BTreeMap, BTreeSet};

use apex_daemon::channels::tool_channel::Channel;
use apex_replica::ids::{AttachmentId, ProposalId, RequestId};
use apex_replica::protocol::call::Step;
use apex_replica::protocol::channel::ToUi;

/// A UI, and its request that carried a command.
pub(super) type Caller = (AttachmentId, RequestId);

#[derive(Default)]
pub(super) struct Steps {
    queue: Vec<(Caller, Step)>,
    /// The proposals that UIs have been told to wait for.
    awaited: BTreeSet<(ProposalId, AttachmentId)>,
    /// The unanswered requests that change keymaps. Later keys must find those in effect.
    pub(super) keymap_requests: BTreeSet<RequestId>,
    /// Whether the daemon has yet to make a change for the tool that later keys depend on.
    pub(super) awaits_change: bool,
}

impl Steps {
    pub(super) fn push(&mut self, caller: Caller, step: Step) {
        self.queue.push((caller, step));
    }

    pub(super) fn has_failure(&self) -> bool {
        self.queue.iter().any(|(_, step)| *step == Step::Fail)
    }

    /// Sends the queued steps, unless the tool has earlier requests that have yet to leave.
    pub(super) fn send<T>(
        &mut self,
        channel: &Channel,
        tool: AttachmentId,
        undecided: &BTreeMap<ProposalId, T>,
        has_deferred: bool,
    ) {
        while let Some(&(proposal, ui)) = self.awaited.first()
            && undecided.range(..=proposal).next().is_none()
        {
            self.awaited.pop_first();
            channel.send_to_ui(Some(ui), &ToUi::Decided(tool, proposal));
        }
        if has_deferred || self.awaits_change || !self.keymap_requests.is_empty() {
            return;
        }
        let after = undecided.keys().next_back().copied();
        for ((ui, request), step) in self.queue.drain(..) {
            self.awaited.extend(after.map(|proposal| (proposal, ui)));
            let message = ToUi::Step {
                request,
                after,
                step,
            };
            channel.send_to_ui(Some(ui), &message);
        }
    }
}
