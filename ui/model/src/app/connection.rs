//! The state of the connection. While it is down, the user keeps editing what this UI leads.

use apex_replica::ids::Shard;
use apex_replica::protocol::{ClientMessage, ErrorCode, ErrorMessage, ServerMessage};
use apex_replica::replica::client::Client;
use apex_replica::replica::viewer::READ_ONLY;

use super::workspace::session::Session;
use crate::app::events::Effect;
use crate::app::failure::{Result, fail, miss};
use crate::app::workspace::{Topic, Workspace};
use crate::view::Status;

/// The most characters of queued text that the offline status shows.
const QUEUED_COUNT_MAX: usize = 24;

#[derive(Debug, Default)]
pub(crate) enum Connection {
    #[default]
    Up,
    /// Disconnected, for this reason.
    Down(String),
    /// Disconnected until the user logs in, because the last attempt failed for this reason.
    Denied(String),
    /// Connected again, but not yet accepted by the daemon.
    Rejoining(String),
}

impl Connection {
    pub(crate) fn lose(&mut self, ws: &mut Workspace, why: String) {
        // The daemon's last message would hide the offline status.
        if matches!(self, Self::Up) {
            ws.message = Status::default();
        }
        ws.session.client.lose_connection();
        ws.session.checked.clear();
        ws.peers.others.clear();
        ws.session.delivery.on_disconnect();
        *self = Self::Down(why);
        self.discard_unsendable(&mut ws.session);
    }

    /// Notes that the daemon has accepted this UI, which outdates messages about being offline.
    pub(crate) fn accept(&mut self, ws: &mut Workspace) {
        *self = Self::Up;
        ws.end_topic(Topic::Offline);
    }

    /// Returns the first message for a new connection.
    pub(crate) fn rejoin(&mut self, session: &mut Session) -> ClientMessage {
        self.discard_unsendable(session);
        if let Self::Down(why) | Self::Denied(why) = self {
            *self = Self::Rejoining(std::mem::take(why));
        }
        session.client.rejoin()
    }

    /// Takes the messages to send, including all new entries.
    pub(crate) fn flush(&self, session: &mut Session) -> Vec<ClientMessage> {
        session.client.flush(&mut session.outbox);
        self.discard_unsendable(session);
        std::mem::take(&mut session.outbox)
    }

    /// The client resends whatever must arrive once it has rejoined.
    fn discard_unsendable(&self, session: &mut Session) {
        if matches!(self, Self::Down(_) | Self::Denied(_)) {
            session.outbox.clear();
            session.requests.clear();
        }
    }

    /// Returns the error if a message rejects this UI's attempt to rejoin.
    pub(crate) fn rejection<'a>(&self, message: &'a ServerMessage) -> Option<&'a ErrorMessage> {
        match (self, message) {
            (Self::Rejoining(_), ServerMessage::Error { error, shards }) if shards.is_empty() => {
                Some(error)
            }
            _ => None,
        }
    }

    /// Saves the selections made offline before a snapshot replaces them.
    pub(crate) fn save_views(&self, ws: &mut Workspace, message: &ServerMessage) {
        if matches!(self, Self::Rejoining(_)) && is_snapshot(message) {
            let node = ws.session.node();
            let led = node
                .state()
                .buffers()
                .filter(|(id, _)| node.leads(Shard::Buffer(*id)));
            for (view, _) in led.flat_map(|(_, buffer)| buffer.views()) {
                ws.pending.views.pin(node, view);
            }
        }
    }

    /// Returns the offline status, which is the only place where queued text is visible.
    pub(crate) fn status(&self, queued: impl FnOnce() -> String) -> Option<String> {
        let (state, why) = match self {
            Self::Up => return None,
            Self::Down(why) | Self::Rejoining(why) => ("offline, trying again", why),
            Self::Denied(why) => ("offline", why),
        };
        let queued = queued();
        let start = queued.char_indices().rev().nth(QUEUED_COUNT_MAX - 1);
        Some(match &queued[start.map_or(0, |(at, _)| at)..] {
            "" => format!("{state}: {}", why.lines().next().unwrap_or_default()),
            tail => format!("offline; you typed {tail:?}, which is queued"),
        })
    }
}

pub(crate) const fn is_snapshot(message: &ServerMessage) -> bool {
    matches!(
        message,
        ServerMessage::Welcome(_) | ServerMessage::Snapshot(_)
    )
}

/// Handles a rejected attempt to rejoin. Returns the reason if it is final.
pub(crate) fn on_rejected(ws: &mut Workspace, error: &ErrorMessage) -> Option<String> {
    match error.code {
        ErrorCode::NotFound if ws.session.is_viewer() => Some(format!(
            "session {} no longer exists",
            ws.state().meta().label
        )),
        ErrorCode::NotFound => Some(format!(
            "session {} no longer exists: it was deleted or damaged\n`apex` starts another one",
            ws.state().meta().label
        )),
        ErrorCode::Denied | ErrorCode::Protocol => Some(error.message.clone()),
        _ => {
            ws.effects.push(Effect::HangUp(error.clone()));
            None
        }
    }
}

/// Exits because the daemon refused the first attach.
pub(crate) fn on_attach_refused(ws: &mut Workspace, error: &ErrorMessage) {
    let mut message = error.message.clone();
    if error.code == ErrorCode::Protocol {
        message.push_str(
            "\napexd and apex may be different builds; use the apex that matches this apexd \
                 to save your changes and stop it, then try again",
        );
    }
    ws.report(message.into());
    ws.leave("");
}

/// Requests the lead of the session.
pub(crate) fn take_over(ws: &mut Workspace) -> Result {
    if ws.session.is_viewer() {
        return fail(READ_ONLY);
    }
    if ws.session.is_leading() {
        return miss("there is nothing to take over: you can already edit here");
    }
    ws.require_connection()?;
    ws.session.outbox.push(Client::take_over(false));
    ws.show_lease_request(ws.session.client.leader(), "the session");
    Ok(())
}
