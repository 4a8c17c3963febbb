//! Tells the daemon what a remote UI has, wants and has received, so that bulk data comes last.

use std::collections::BTreeSet;

use apex_commands::exec::Engine;
use apex_replica::ids::{RequestId, Shard};
use apex_replica::protocol::feed::{Delivery, FeedRequest};
use apex_replica::protocol::request::Request;
use apex_replica::protocol::{ClientMessage, ServerMessage};

use crate::app::events::{Effect, Opening};
use crate::app::workspace::Workspace;

#[derive(Debug, Default)]
pub(crate) struct Feed {
    is_on: bool,
    /// Whether the replica has ever differed from the daemon's, so that no buffer may be reused.
    pub(crate) has_diverged: bool,
    /// The shards of the last report.
    wanted: BTreeSet<Shard>,
    /// The latest probe, until it is answered.
    probe: Option<u64>,
}

impl Feed {
    pub(crate) fn connect(&mut self, opening: &Opening) {
        self.is_on = opening.is_remote;
        self.wanted.clear();
        self.probe = None;
    }

    /// Returns the request that precedes `Hello` or `Resync`.
    pub(crate) fn inventory(&self, ws: &mut Workspace, opening: &Opening) -> Option<Effect> {
        if !self.is_on {
            return None;
        }
        let mut inventory = ws.session.client.take_inventory();
        // Only a first screen without files of its own shows the session's.
        inventory.defers_visible = !opening.files.is_empty() || ws.session.is_attached();
        if self.has_diverged {
            inventory.copies.clear();
        }
        let request = Request::Feed(FeedRequest::Inventory(inventory));
        Some(Effect::Send(ClientMessage::Request(
            RequestId::default(),
            request,
        )))
    }

    pub(crate) fn observe(&mut self, message: &ServerMessage) {
        if let ServerMessage::Delivery(Delivery::Probe(number)) = message {
            self.probe = Some(*number);
        }
    }

    pub(crate) fn report(&mut self, ws: &mut Workspace, engine: &Engine) {
        if !self.is_on || !ws.session.is_attached() {
            return;
        }
        let state = ws.state();
        let bodies = ws.geometry.visible_bodies();
        let wanted: BTreeSet<Shard> = bodies
            .filter(|view| ws.geometry.text_area(*view).is_some_and(|it| it.height > 0))
            .chain(ws.comparisons.views().into_iter().flat_map(|it| it.views))
            .filter_map(|view| Some(state.shard_of(state.buffer_of(view)?)))
            .chain(engine.awaited_shards())
            .collect();
        let mut send = |it| ws.session.tell(Request::Feed(it));
        if wanted != self.wanted {
            self.wanted.clone_from(&wanted);
            send(FeedRequest::Want(wanted));
        }
        if let Some(number) = self.probe.take() {
            send(FeedRequest::Received(number));
        }
    }
}
