//! A model of when leases move between three UIs, explored whole.
//!
//! [`Leases`](crate::Leases) shows that no transfer loses or repeats an entry, whenever it happens.
//! This model therefore has no entries. It checks the policy: who gets the lead and one file
//! buffer, and how long anybody waits.
//!
//! One tick is the transfer deadline. Time passes only when every responsive UI has answered, so a
//! slow UI is one that freezes and wakes again.

use stateright::{Model, Property};

use self::flaw::Flaw;
use self::session::{Action, BUFFER, LEAD, Link, SHARDS, Session, UIS};

pub mod flaw;
pub mod session;

#[cfg(test)]
mod tests;

/// The model.
#[derive(Clone, Copy, Debug)]
pub struct Sharing {
    /// The number of keys, commands, proposals, takeovers and attachments.
    pub inputs: u8,
    /// The number of freezes, disconnections and detachments.
    pub faults: u8,
    /// The rule that is broken on purpose.
    pub flaw: Option<Flaw>,
}

impl Sharing {
    fn inputs(session: &Session, actions: &mut Vec<Action>) {
        if session.proposal.is_none() {
            actions.extend([&[LEAD][..], &[BUFFER], SHARDS].map(Action::Propose));
        }
        for ui in UIS {
            if session.link(ui) == Link::Detached {
                actions.push(Action::Attach(ui));
            }
            if session.link(ui) != Link::Responsive {
                continue;
            }
            actions.extend([Action::Act(ui, &[LEAD]), Action::Act(ui, SHARDS)]);
            actions.extend((session.leader() != Some(ui)).then_some(Action::TakeOver(ui)));
            if session.requests.iter().all(|request| request.ui != ui) {
                actions.push(Action::Command(ui));
            }
        }
    }
}

impl Model for Sharing {
    type State = Session;
    type Action = Action;

    fn init_states(&self) -> Vec<Session> {
        vec![Session::new(self.flaw)]
    }

    fn actions(&self, session: &Session, actions: &mut Vec<Action>) {
        let asked = SHARDS.iter().filter(|shard| session.can_release(**shard));
        actions.extend(asked.copied().map(Action::Release));
        actions.extend(session.can_decide().then_some(Action::Decide));
        if actions.is_empty() {
            actions.push(Action::Tick);
        }
        if session.past.inputs < self.inputs {
            Self::inputs(session, actions);
        }
        for ui in UIS {
            match session.link(ui) {
                Link::Responsive if session.past.faults < self.faults => {
                    let faults = [Link::Frozen, Link::Disconnected, Link::Detached];
                    actions.extend(faults.map(|link| Action::Fail(ui, link)));
                }
                Link::Frozen | Link::Disconnected => actions.push(Action::Wake(ui)),
                Link::Responsive | Link::Detached => {}
            }
        }
    }

    fn next_state(&self, session: &Session, action: Action) -> Option<Session> {
        let mut session = session.clone();
        session.step(action);
        Some(session)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always("an active holder keeps its lease", |_, s: &Session| {
                !s.past.is_active_holder_asked
            }),
            Property::always("a fault costs one deadline at most", |_, s: &Session| {
                let waits = s.requests.iter().map(|request| request.waited);
                let mut waits = waits.chain(s.proposal.map(|proposal| proposal.waited));
                waits.all(|ticks| ticks <= s.past.faults)
            }),
            Property::always("every command gets its leases", |_, s: &Session| {
                !s.past.is_command_dropped
            }),
            Property::always("gathered shards stay together", |_, s: &Session| {
                s.proposal.is_none_or(|proposal| proposal.gatherings <= 1)
            }),
            Property::always("a detached UI holds nothing", |_, s: &Session| {
                let parties = s
                    .leases
                    .iter()
                    .flat_map(|lease| [lease.holder, lease.waiter]);
                parties.flatten().all(|ui| s.link(ui) != Link::Detached)
            }),
            Property::always("the daemon leads only if no UI can", |_, s: &Session| {
                let can_lead = |ui| s.link(ui) == Link::Responsive;
                !UIS.into_iter().any(can_lead) || s.leases.iter().all(|l| l.holder.is_some())
            }),
            Property::sometimes("the lead moves without the buffer", |_, s: &Session| {
                s.leases.map(|lease| lease.holder) == [Some(1), Some(0)] && s.past.faults == 0
            }),
            Property::sometimes("a typist waits for an idle holder", |_, s: &Session| {
                let lease = s.leases[BUFFER];
                lease.waiter.is_none() && lease.typist == Some(1) && lease.holder == Some(0)
            }),
            Property::sometimes("the daemon stands in for a UI", |_, s: &Session| {
                s.leases[LEAD].holder.is_none() && s.link(0) == Link::Frozen
            }),
            Property::sometimes("shards are gathered", |_, s: &Session| {
                s.proposal.is_some_and(|p| p.gatherings == 1) && s.can_decide()
            }),
        ]
    }
}
