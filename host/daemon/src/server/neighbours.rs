//! Tells each UI which buffers are unsaved in other sessions, and remembers where UIs have been.

use std::collections::BTreeMap;

use apex_replica::ids::SessionId;
use apex_replica::protocol::event::TypedTopic;
use apex_replica::protocol::projects::UnsavedElsewhere;
use apex_replica::sort::Sort;

use super::sessions::Sessions;
use crate::channels::daemon::Occupancy;
use crate::channels::reply::{Peer, Reply};
use crate::storage::projects::Roots;

#[derive(Debug, Default)]
pub(super) struct Neighbours {
    /// The last report of each running session.
    occupancies: BTreeMap<SessionId, Occupancy>,
    /// The number of the last arrival or departure of a UI, by its session.
    pub(super) recencies: BTreeMap<SessionId, u64>,
    subscribers: Vec<Subscriber>,
}

#[derive(Debug)]
struct Subscriber {
    session: SessionId,
    reply: Reply,
    told: Option<Vec<UnsavedElsewhere>>,
}

impl Neighbours {
    /// A connection has one subscription.
    pub(super) fn subscribe(&mut self, session: SessionId, reply: Reply) {
        let is_replaced = |old: &Subscriber| old.reply.connection() == reply.connection();
        self.subscribers.retain(|old| !is_replaced(old));
        self.subscribers.push(Subscriber {
            session,
            reply,
            told: None,
        });
    }

    pub(super) fn update(&mut self, reports: &BTreeMap<SessionId, Occupancy>) {
        for (session, report) in reports {
            let had_ui = self.occupancies.get(session).is_some_and(|old| old.has_ui);
            if report.has_ui != had_ui {
                let latest = self.recencies.values().max().copied().unwrap_or(0);
                self.recencies.insert(*session, latest + 1);
            }
        }
        self.occupancies.clone_from(reports);
    }

    /// Returns the sessions that have a UI, the most recent last.
    pub(super) fn attended(&self) -> Vec<SessionId> {
        let reports = self.occupancies.iter().filter(|(_, report)| report.has_ui);
        let mut sessions = Vec::from_iter(reports.map(|(id, _)| *id));
        sessions.order_by_key(|id| self.recencies.get(id).copied());
        sessions
    }

    /// Sends each subscriber its list, at first and whenever that has changed.
    pub(super) fn publish(&mut self, sessions: &Sessions, roots: &Roots) {
        let running = self.occupancies.iter();
        let running = running.map(|(id, report)| (*id, report.has_ui, &report.unsaved));
        let dormant = sessions.dormant();
        let dormant = dormant.map(|summary| (summary.id, false, &summary.modified));
        let mut all = Vec::from_iter(running.chain(dormant));
        all.retain(|(id, _, names)| !names.is_empty() && sessions.exists(*id));

        self.subscribers.retain(|subscriber| {
            let queue = subscriber.reply.peer().and_then(Peer::socket);
            queue.is_some_and(|queue| !queue.is_closed())
        });
        for subscriber in &mut self.subscribers {
            let others = all.iter().filter(|(id, ..)| *id != subscriber.session);
            let others = Vec::from_iter(others.map(|(id, has_ui, names)| UnsavedElsewhere {
                label: sessions.label(*id).into(),
                project: roots.get(id).and_then(|roots| roots.first().cloned()),
                has_ui: *has_ui,
                names: (*names).clone(),
            }));
            if subscriber.told.as_ref() != Some(&others) {
                subscriber
                    .reply
                    .send(TypedTopic::other_sessions().encode(&others));
                subscriber.told = Some(others);
            }
        }
    }
}
