//! Connects a tool's consoles to its instance and to the session.

use apex_daemon::channels::decorations;
use apex_replica::ids::ProposalId;
use apex_replica::model::decoration::LayerId;
use apex_replica::model::state::State;

use super::pending::PendingRequests;
use crate::runtime::bindings::wit::panels::Segment;
use crate::runtime::consoles::Request;
use crate::runtime::guest::Guest;

const LAYER: &str = "console";

/// Copies a message on which the tool has crashed to the transcript. It would crash again.
pub(super) fn keep_unhandled(pending: &mut PendingRequests, name: String, message: &str) {
    let text = format!(
        "\n{} crashed on this message:\n{message}\n",
        pending.identity.tool
    );
    let style = String::new();
    pending
        .consoles
        .request(name, Request::Append(vec![Segment { text, style }]));
}

/// Notices the consoles that were created or deleted, before a call can use them.
pub(super) fn follow(pending: &mut PendingRequests, guest: &mut Guest, state: &State) {
    if !pending.consoles.is_empty() {
        pending.consoles.follow(state);
        guest.consoles.names = pending.consoles.names();
    }
}

/// The tool's requests do not wait for these proposals, so it goes on while the leader is away.
pub(super) fn update(pending: &mut PendingRequests, guest: &mut Guest, state: &State, name: &str) {
    let next_id = || ProposalId::new(guest.identity.counters.proposals.next());
    let updates = pending.consoles.take_updates(state, name, next_id);
    for setting in updates.settings {
        pending.set_lasting(setting);
    }
    for (id, changes) in updates.proposals {
        pending.send_proposal(id, changes);
    }
    for (buffer, layer) in updates.styles {
        let change = decorations::Change {
            id: LayerId {
                buffer,
                tool: guest.identity.me,
                name: LAYER.into(),
            },
            within: None,
            ui: None,
            layer: Some(layer),
        };
        match guest.decorator.admit(state, change) {
            Ok(action) => action.run(),
            Err(error) => {
                let line = format!("{name} is shown without styles: {}", error.message);
                guest.identity.log.push_host(&line);
            }
        }
    }
}
