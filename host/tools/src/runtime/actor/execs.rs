//! Commands and lookups that wait until the tool can answer them.
//!
//! The owners of plumbing rules answer a lookup in the order of the rules. Each reads the previous
//! answer from the metalog, so no two tools handle the same lookup.

use std::collections::VecDeque;

use apex_core::ids::AttachmentId;
use apex_core::model::entry::Exec;
use apex_core::model::plumb::{self, CLAIM_MS, DECLINED_MS};
use apex_core::model::state::State;
use apex_core::timeouts::Deadline;
use tokio::time::{Duration, Instant};

#[derive(Default)]
pub(super) struct Execs {
    commands: VecDeque<Exec>,
    /// Each with the time at which the UI stops waiting.
    lookups: Vec<(Exec, Instant)>,
}

impl Execs {
    pub(super) fn push(&mut self, exec: Exec, is_lookup: bool) {
        if is_lookup {
            let wait = Duration::from_millis(Deadline::Claim.scale(CLAIM_MS));
            self.lookups.push((exec, Instant::now() + wait));
        } else {
            self.commands.push_back(exec);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.commands.is_empty() && self.lookups.is_empty()
    }

    pub(super) fn next_command(&mut self, state: &State) -> Option<Exec> {
        self.commands.pop_front_if(|exec| has_text(exec, state))
    }

    /// Returns a lookup that it is the tool's turn to answer, with the ports of its matching rules.
    pub(super) fn next_lookup(
        &mut self,
        state: &State,
        me: AttachmentId,
    ) -> Option<(Exec, Vec<String>)> {
        let mut index = 0;
        while let Some((exec, deadline)) = self.lookups.get(index) {
            let mut takers = plumb::takers(state.meta(), exec);
            let claim = state.meta().claims.get(&exec.id);
            let is_open =
                Instant::now() <= *deadline && claim.is_none_or(|(_, ms)| *ms == DECLINED_MS);
            let own = takers.iter().position(|(owner, _)| *owner == me);
            let Some(own) = own.filter(|_| is_open) else {
                self.lookups.remove(index);
                continue;
            };
            let previous = own.checked_sub(1).map(|index| takers[index].0);
            if has_text(exec, state) && claim.map(|(by, _)| *by) == previous {
                return Some((self.lookups.remove(index).0, takers.swap_remove(own).1));
            }
            index += 1;
        }
        None
    }
}

/// Returns whether the buffer has reached the version in which the text was executed.
fn has_text(exec: &Exec, state: &State) -> bool {
    state
        .buffer(exec.buffer)
        .is_none_or(|buffer| buffer.version() >= exec.version)
}
