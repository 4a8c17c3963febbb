//! Commands and lookups that wait until the tool can answer them.
//!
//! The owners of plumbing rules answer a lookup in the order of the rules. Each reads the previous
//! answer from the metalog, so no two tools handle the same lookup.

use std::collections::VecDeque;

use apex_replica::ids::AttachmentId;
use apex_replica::model::entry::Exec;
use apex_replica::model::plumb::{self, ANSWER_MS, CLAIM_MS, DECLINED_MS};
use apex_replica::model::state::State;
use apex_replica::timeouts::Deadline;
use tokio::time::{Duration, Instant};

#[derive(Default)]
pub(super) struct Execs {
    commands: VecDeque<Exec>,
    lookups: Vec<Lookup>,
}

struct Lookup {
    exec: Exec,
    ports: Vec<String>,
    /// The tool that must decline it first.
    previous: Option<AttachmentId>,
    /// When the UI has stopped waiting.
    deadline: Instant,
}

impl Execs {
    pub(super) fn push_command(&mut self, exec: Exec) {
        self.commands.push_back(exec);
    }

    /// Queues a lookup or an intercepted command, if it is offered to this tool.
    pub(super) fn push_lookup(&mut self, exec: Exec, state: &State, me: AttachmentId) {
        let mut wait_ms = 0;
        let mut follows_silence = false;
        let mut previous = None;
        for (tool, ports) in plumb::takers(state.meta(), &exec) {
            wait_ms += ANSWER_MS;
            if tool == me {
                let wait_ms = if follows_silence { CLAIM_MS } else { wait_ms };
                let wait = Duration::from_millis(Deadline::Claim.scale(wait_ms));
                let deadline = Instant::now() + wait;
                return self.lookups.push(Lookup {
                    exec,
                    ports,
                    previous,
                    deadline,
                });
            }
            // The UI takes such a tool's silence for everybody's refusal.
            follows_silence |= !plumb::always_answers(state.meta(), tool);
            previous = Some(tool);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.commands.is_empty() && self.lookups.is_empty()
    }

    pub(super) fn next_command(&mut self, state: &State) -> Option<Exec> {
        self.commands.pop_front_if(|exec| has_text(exec, state))
    }

    /// Returns a lookup that it is the tool's turn to answer, with the ports of its matching rules.
    pub(super) fn next_lookup(&mut self, state: &State) -> Option<(Exec, Vec<String>)> {
        let claim = |lookup: &Lookup| state.meta().claims.get(&lookup.exec.id).copied();
        self.lookups.retain(|it| {
            Instant::now() <= it.deadline && claim(it).is_none_or(|(_, ms)| ms == DECLINED_MS)
        });
        let is_due =
            |it: &Lookup| has_text(&it.exec, state) && claim(it).map(|(by, _)| by) == it.previous;
        let lookup = self.lookups.remove(self.lookups.iter().position(is_due)?);
        Some((lookup.exec, lookup.ports))
    }
}

/// Returns whether the buffer has reached the version in which the text was executed.
fn has_text(exec: &Exec, state: &State) -> bool {
    state
        .buffer(exec.buffer)
        .is_none_or(|buffer| buffer.version() >= exec.version)
}
