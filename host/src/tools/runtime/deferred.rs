//! Actions that wait until a tool's earlier proposals have been decided.

use std::collections::VecDeque;
use std::fmt;

use apex_core::ids::ProposalId;

/// Work for the tool's actor. It must not block.
pub(super) struct Action(Box<dyn FnOnce() + Send + Sync>);

impl Action {
    pub(super) fn new(run: impl FnOnce() + Send + Sync + 'static) -> Self {
        Self(Box::new(run))
    }

    pub(super) fn run(self) {
        (self.0)();
    }
}

impl fmt::Debug for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Action")
    }
}

/// Actions in order, each with the newest proposal that was undecided when it was queued.
#[derive(Debug, Default)]
pub(super) struct Deferred(VecDeque<(Option<ProposalId>, Action)>);

impl Deferred {
    pub(super) fn push(&mut self, newest_undecided: Option<ProposalId>, action: Action) {
        self.0.push_back((newest_undecided, action));
    }

    pub(super) fn run_ready(&mut self, oldest_undecided: Option<ProposalId>) {
        let is_ready = |after| oldest_undecided.is_none() || after < oldest_undecided;
        while let Some((_, action)) = self.0.pop_front_if(|(after, _)| is_ready(*after)) {
            action.run();
        }
    }
}
