//! The daemon's reports on terminals that are not part of the session: the commands that they are
//! running, their notifications, and who typed in them last.

use apex_replica::ids::{AttachmentId, TermId};
use apex_replica::protocol::event::Topic;
use apex_replica::protocol::terminal::Activity;
use apex_replica::replica::client::ClientEvent;
use apex_replica::small_map::SmallMap;

use super::session::{Asked, Session};

#[derive(Debug, Default)]
pub(crate) struct Activities {
    subscription: Option<Asked<(TermId, Activity)>>,
    /// The program that each shell is running in the foreground.
    pub(crate) running: SmallMap<TermId, String>,
    /// The latest notification of each terminal that the user has not looked at since.
    pub(crate) notifications: SmallMap<TermId, String>,
    typists: SmallMap<TermId, AttachmentId>,
}

impl Activities {
    /// Returns whether a terminal's bells and notifications are for this UI.
    pub(crate) fn is_addressed(&self, session: &Session, term: TermId) -> bool {
        let typist = self.typists.get(&term).copied();
        !session.has_company()
            || typist.unwrap_or(session.client.leader()) == session.node().attachment()
    }

    /// Subscribes once the session has a terminal, and forgets closed terminals.
    pub(crate) fn update(&mut self, session: &mut Session) {
        let state = session.node().state();
        self.running.retain(|id, _| state.term(*id).is_some());
        self.typists.retain(|id, _| state.term(*id).is_some());
        self.notifications.retain(|id, _| state.term(*id).is_some());
        if self.subscription.is_none() && !session.is_offline() && state.terms().next().is_some() {
            self.subscription = Some(session.ask_typed(Topic::terminals()));
        }
    }

    /// Takes its share of an event. Returns a new notification and its terminal.
    pub(crate) fn receive(&mut self, event: &ClientEvent) -> Option<(TermId, String)> {
        match event {
            ClientEvent::Welcome | ClientEvent::Resumed => {
                self.subscription = None;
                self.running.clear();
                self.typists.clear();
            }
            ClientEvent::Reply {
                request,
                answer: Ok(answer),
            } => match self.subscription.as_ref()?.decode(*request, answer)? {
                (term, Activity::Running(Some(name))) => drop(self.running.insert(term, name)),
                (term, Activity::Running(None)) => drop(self.running.remove(&term)),
                (term, Activity::Typist(Some(ui))) => _ = self.typists.insert(term, ui),
                (term, Activity::Typist(None)) => _ = self.typists.remove(&term),
                (term, Activity::Notification(text)) => {
                    self.notifications.insert(term, text.clone());
                    return Some((term, text));
                }
            },
            _ => {}
        }
        None
    }
}
