//! Names that the user gave to buffers, on their way to the attachment that leads those now.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::proposals::Proposals;
use super::recoveries::Recoveries;
use crate::ids::{BufferId, ProposalId};
use crate::model::proposal::{Atomicity, Change, Outcome, Refusal};
use crate::model::state::State;
use crate::protocol::ClientMessage;
use crate::replica::draft::history::Target;
use crate::replica::node::Node;

#[derive(Debug)]
struct Rename {
    target: Target,
    name: String,
    proposal: Option<ProposalId>,
}

#[derive(Debug, Default)]
pub(super) struct Renames(Vec<Rename>);

impl Renames {
    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds the names that their buffers do not have already.
    pub(super) fn add(
        &mut self,
        state: &State,
        names: impl IntoIterator<Item = (BufferId, String)>,
    ) {
        for (id, name) in names {
            if let Some(target) = Target::of(state, id).filter(|it| it.name != name) {
                self.0.push(Rename {
                    target,
                    name,
                    proposal: None,
                });
            }
        }
    }

    pub(super) fn propose(
        &mut self,
        node: &mut Node,
        proposals: &mut Proposals,
        out: &mut Vec<ClientMessage>,
    ) {
        self.add(&node.state, node.trackers.renaming.take_queued());
        for rename in self.0.iter_mut().filter(|it| it.proposal.is_none()) {
            let change = Change::Name {
                buffer: rename.target.id,
                name: rename.name.clone(),
            };
            let (id, message) = proposals.submit(node, Atomicity::All, [change].into());
            rename.proposal = Some(id);
            out.push(message);
        }
    }

    pub(super) fn is_proposed(&self, id: ProposalId) -> bool {
        self.0.iter().any(|it| it.proposal == Some(id))
    }

    /// Handles an outcome. Returns the message for the user if the buffer has its name.
    pub(super) fn resolve(
        &mut self,
        state: &State,
        id: ProposalId,
        outcome: &Outcome,
        recoveries: &mut Recoveries,
    ) -> Option<String> {
        let index = self.0.iter().position(|it| it.proposal == Some(id))?;
        if let Err(Refusal::Retry(_)) = outcome {
            self.0[index].proposal = None;
            return None;
        }
        let Rename { target, name, .. } = self.0.remove(index);
        if outcome.is_err() {
            recoveries.add_text(state, &target, name);
            return None;
        }
        let old = target.name;
        Some(format!(
            "the rename of {old} to {name} arrived late and has been applied"
        ))
    }
}
