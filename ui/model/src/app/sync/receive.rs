//! Passes the daemon's messages to the client, and keeps the user's place while they take effect.

use apex_replica::protocol::ServerMessage;
use apex_replica::replica::client::ClientEvent;
use apex_replica::replica::windows::focus_view;

use crate::app::windows::placeholders::BareTerminals;
use crate::app::workspace::Workspace;

/// Handles a message, and returns the client's events.
pub(crate) fn receive(ws: &mut Workspace, mut message: ServerMessage) -> Vec<ClientEvent> {
    if let Some(node) = ws.session.client.node() {
        ws.causes.before(node, ws.focus, ws.now, &mut message);
    }
    let sent = ws.session.outbox.len();
    ws.placement.on_message(&message);
    let leaders_focus = |ws: &Workspace| focus_view(ws.session.client.node()?);
    let is_following =
        ws.session.is_watcher && ws.focus == leaders_focus(ws) && ws.peers.following.is_none();
    let bare = BareTerminals::before(ws, &message);
    let client = &mut ws.session.client;
    let outbox = &mut ws.session.outbox;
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
    ws.causes.after(&ws.session.outbox[sent..]);
    events
}
