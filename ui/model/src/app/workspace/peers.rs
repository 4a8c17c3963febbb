//! The session's other UIs, as the daemon last listed them.

use apex_replica::ids::{AttachmentId, WindowId};
use apex_replica::protocol::presence::{Participant, Position, PresenceRequest};
use apex_replica::protocol::request::Request;
use apex_replica::replica::client::ClientEvent;
use apex_replica::replica::node::Node;

use super::session::{Asked, Session};

#[derive(Debug, Default)]
pub(crate) struct Peers {
    /// The name that the user chose for this UI.
    pub(crate) name: Option<String>,
    subscription: Option<Asked<Vec<Participant>>>,
    /// Empty while offline.
    pub(crate) others: Vec<Participant>,
    /// The position that the daemon has of this UI.
    reported: Position,
    /// The UI that this one follows.
    pub(crate) following: Option<AttachmentId>,
}

impl Peers {
    /// Keeps the subscription alive. Returns the name of the followed UI if that has just left.
    pub(crate) fn receive(&mut self, session: &mut Session, event: &ClientEvent) -> Option<String> {
        match event {
            ClientEvent::Welcome | ClientEvent::Resumed => {
                let name = self.name.clone();
                let join = PresenceRequest::join(name);
                self.subscription = Some(session.ask_typed(join));
                self.reported = Position::default();
                None
            }
            ClientEvent::Reply {
                request,
                answer: Ok(answer),
            } => {
                let all = self.subscription.as_ref()?.decode(*request, answer)?;
                let followed = self.followed().map(|peer| peer.name.clone());
                self.others = all;
                self.others
                    .retain(|peer| peer.id != session.node().attachment());
                if self.others.is_empty() {
                    self.reported = Position::default();
                }
                let has_left = self.followed().is_none();
                self.following.take_if(|_| has_left).and(followed)
            }
            _ => None,
        }
    }

    /// Moves the positions through new edits.
    pub(crate) fn advance(&mut self, node: &Node) {
        let others = self.others.iter_mut().map(|peer| &mut peer.position);
        for position in others.chain([&mut self.reported]) {
            position.advance(node);
        }
    }

    /// Sends this UI's position, unless the daemon can work it out from the last one.
    pub(crate) fn report(&mut self, session: &mut Session, position: Position) {
        self.reported.advance(session.node());
        if position != self.reported {
            self.reported = position.clone();
            let report = Request::Presence(PresenceRequest::Move(position));
            session.tell(report);
        }
    }

    pub(crate) fn get(&self, id: AttachmentId) -> Option<&Participant> {
        self.others.iter().find(|peer| peer.id == id)
    }

    pub(crate) fn followed(&self) -> Option<&Participant> {
        self.get(self.following?)
    }

    /// Returns whether another UI, other than a viewer, has a window on its screen or has not said.
    pub(crate) fn may_show(&self, window: WindowId) -> bool {
        let editors = self.others.iter().filter(|peer| !peer.id.is_viewer());
        let mut screens = editors.map(|peer| &peer.position.visible);
        self.others.is_empty() || screens.any(|all| all.is_empty() || all.contains(&window))
    }
}
