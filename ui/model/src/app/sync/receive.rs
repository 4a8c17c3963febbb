//! Passes the daemon's messages to the client, and keeps the user's place while they take effect.

use apex_core::ids::BufferId;
use apex_core::model::proposal::Change;
use apex_core::protocol::v2::{ClientMessage, ServerMessage};
use apex_core::replica::client::ClientEvent;
use apex_core::replica::windows::{focus_view, window_of_buffer};

use super::placeholders::BareTerminals;
use crate::app::windows;
use crate::app::workspace::Workspace;

/// Handles a message, and returns the client's events.
pub(crate) fn receive(ws: &mut Workspace, message: ServerMessage) -> Vec<ClientEvent> {
    let (shown, sent) = (shown_buffers(&message), ws.session.outbox.len());
    let panel = focused_panel(&message);
    ws.placement.on_message(&message);
    let leaders_focus = |ws: &Workspace| focus_view(ws.session.client.node()?);
    let is_following =
        ws.session.is_watcher && ws.focus == leaders_focus(ws) && ws.peers.following.is_none();
    let bare = BareTerminals::before(ws, &message);
    let (client, outbox) = (&mut ws.session.client, &mut ws.session.outbox);
    let events = ws.pending.views.receive(client, ws.focus, message, outbox);
    ws.pending.update(client, ws.now);
    bare.after(ws);
    if events.iter().any(|it| matches!(it, ClientEvent::Welcome)) {
        ws.geometry.invalidate();
        ws.session.is_watcher |= ws.session.is_viewer();
    }
    // A watcher's panes would otherwise never show the files that the leader opens.
    if let Some(view) = leaders_focus(ws).filter(|_| is_following)
        && ws.has_panes()
        && ws.state().buffer_of(view).is_some()
    {
        ws.set_focus(view);
    }
    let is_accepted = |message| matches!(message, &ClientMessage::Decided { outcome: Ok(_), .. });
    if ws.session.is_leading() && ws.session.outbox[sent..].iter().any(is_accepted) {
        let panel = panel.and_then(|name| ws.state().buffer_named(&name));
        for buffer in shown.into_iter().chain(panel) {
            if let Some(window) = window_of_buffer(ws.node(), buffer) {
                windows::show(ws, window);
            }
        }
    }
    events
}

/// Returns the name of the panel that a proposal asks to focus.
fn focused_panel(message: &ServerMessage) -> Option<String> {
    let ServerMessage::Propose(proposal) = message else {
        return None;
    };
    let mut dockings = proposal.changes.iter().filter_map(Change::docking);
    dockings.find(|it| it.takes_focus).map(|it| it.name.into())
}

/// Returns the buffers that a proposal asks to show.
fn shown_buffers(message: &ServerMessage) -> Vec<BufferId> {
    let ServerMessage::Propose(proposal) = message else {
        return Vec::new();
    };
    proposal
        .changes
        .iter()
        .filter_map(|change| match change {
            Change::Show { buffer, .. } => Some(*buffer),
            _ => None,
        })
        .collect()
}
