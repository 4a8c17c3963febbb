//! The proposals of which this client is the author.
//!
//! A proposal keeps its id when it is resent, so the daemon and the leader recognize it. Only the
//! client's owner proposes the same changes under a new id, and only after a `Retry`.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::ids::{BufferId, ProposalId, Version};
use crate::model::proposal::{Atomicity, Change, NO_VERSION, Outcome, Proposal, Refusal};
use crate::protocol::ClientMessage;
use crate::replica::node::Node;
use crate::sort::Gather;

/// For each buffer whose history has forked, the last version that client and daemon share.
pub(super) type Forks = BTreeMap<BufferId, Version>;

/// The state of a proposal whose outcome has not been reported.
#[derive(Debug)]
enum Pending {
    /// Sent on the current connection.
    Sent(Proposal),
    /// Sent on an earlier connection, where it or its outcome may have been lost.
    Interrupted(Proposal),
    /// The daemon answered `Retry`, but this client was also the leader and has applied the
    /// proposal to its replica. The outcome is withheld until a snapshot has removed those entries.
    /// Otherwise the owner's next attempt would apply the changes on top of them.
    Withheld(Outcome),
}

#[derive(Debug, Default)]
pub(super) struct Proposals {
    pending: BTreeMap<ProposalId, Pending>,
}

impl Proposals {
    /// Returns a new proposal's id, and the message that the caller must send.
    pub(super) fn submit(
        &mut self,
        node: &mut Node,
        atomicity: Atomicity,
        changes: Vec<Change>,
    ) -> (ProposalId, ClientMessage) {
        let id = node.new_proposal();
        let proposal = Proposal {
            author: node.attachment,
            id,
            atomicity,
            changes,
        };
        self.pending.insert(id, Pending::Sent(proposal.clone()));
        (id, ClientMessage::Propose(proposal))
    }

    pub(super) fn ids(&self) -> impl Iterator<Item = ProposalId> {
        self.pending.keys().copied()
    }

    pub(super) fn remove(&mut self, id: ProposalId) {
        self.pending.remove(&id);
    }

    pub(super) fn withhold(&mut self, id: ProposalId, outcome: Outcome) {
        self.pending.insert(id, Pending::Withheld(outcome));
    }

    pub(super) fn take_withheld(&mut self) -> Vec<(ProposalId, Outcome)> {
        let mut outcomes = Vec::new();
        self.transition(|id, pending| match pending {
            Pending::Withheld(outcome) => {
                outcomes.push((id, outcome));
                None
            }
            other => Some(other),
        });
        outcomes
    }

    pub(super) fn interrupt(&mut self) {
        self.transition(|_, pending| match pending {
            Pending::Sent(proposal) => Some(Pending::Interrupted(proposal)),
            other => Some(other),
        });
    }

    pub(super) fn resend(&mut self, out: &mut Vec<ClientMessage>) {
        self.transition(|_, pending| match pending {
            Pending::Interrupted(proposal) => {
                out.push(ClientMessage::Propose(proposal.clone()));
                Some(Pending::Sent(proposal))
            }
            other => Some(other),
        });
    }

    /// Refuses the unanswered proposals. The attachment has expired, so nobody knows whether they
    /// were applied, and resending could apply them twice.
    pub(super) fn abandon(&mut self) {
        let why = "the connection was down for too long; check whether the request was carried out";
        for pending in self.pending.values_mut() {
            if !matches!(pending, Pending::Withheld(_)) {
                *pending = Pending::Withheld(Err(Refusal::Refused(why.into())));
            }
        }
    }

    /// Clears base versions that only the old node had, because the same numbers now mean other
    /// text. The daemon still knows whether such a proposal was applied before.
    pub(super) fn clear_forked_bases(&mut self, forks: &Forks) {
        for pending in self.pending.values_mut() {
            let (Pending::Sent(proposal) | Pending::Interrupted(proposal)) = pending else {
                continue;
            };
            for (id, base) in proposal.changes.iter_mut().filter_map(Change::base_mut) {
                if forks.get(&id).is_some_and(|fork| *base > *fork) {
                    *base = NO_VERSION;
                }
            }
        }
    }

    /// Makes sure that a proposal is refused if it is sent again, unless it was applied before.
    pub(super) fn void(&mut self, id: ProposalId) {
        if let Some(Pending::Sent(proposal) | Pending::Interrupted(proposal)) =
            self.pending.get_mut(&id)
        {
            let bases = proposal.changes.iter_mut().filter_map(Change::base_mut);
            bases.for_each(|(_, base)| *base = NO_VERSION);
        }
    }

    /// Moves every proposal to its next state, in order of id. `None` removes it.
    fn transition(&mut self, mut next: impl FnMut(ProposalId, Pending) -> Option<Pending>) {
        let all = core::mem::take(&mut self.pending).into_iter();
        let all = all.filter_map(|(id, pending)| Some((id, next(id, pending)?)));
        self.pending = all.gather();
    }
}
