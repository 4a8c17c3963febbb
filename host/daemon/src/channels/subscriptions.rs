//! The table of clients that have asked for events.

use apex_replica::ids::ConnectionId;
use apex_replica::protocol::event::Topic;

use super::reply::Reply;

/// Subscriptions, oldest first.
#[derive(Debug, Default)]
pub(crate) struct Subscriptions(Vec<(Topic, Reply)>);

impl Subscriptions {
    /// Adds a subscription, which replaces its connection's earlier one of the same kind. That
    /// bounds the table: only window input can be subscribed to repeatedly, once for each window.
    pub(crate) fn add(&mut self, topic: Topic, subscriber: Reply) {
        let replaces = |old: &Topic| match topic {
            Topic::WindowInput(_) => *old == topic,
            _ => std::mem::discriminant(old) == std::mem::discriminant(&topic),
        };
        let connection = subscriber.connection();
        self.remove(|old, reply| reply.connection() == connection && replaces(old));
        self.0.push((topic, subscriber));
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &(Topic, Reply)> {
        self.0.iter()
    }

    /// Returns the subscribers of exactly this topic.
    pub(crate) fn to(&self, topic: Topic) -> impl Iterator<Item = &Reply> {
        let matching = self.iter().filter(move |(other, _)| *other == topic);
        matching.map(|(_, reply)| reply)
    }

    /// Ends the matching subscriptions, and returns them.
    pub(crate) fn remove(
        &mut self,
        mut matches: impl FnMut(&Topic, &Reply) -> bool,
    ) -> Vec<(Topic, Reply)> {
        let removed = self
            .0
            .extract_if(.., |(topic, reply)| matches(topic, reply));
        removed.collect()
    }

    /// Ends a connection's subscriptions, and returns them.
    pub(crate) fn disconnect(&mut self, connection: ConnectionId) -> Vec<(Topic, Reply)> {
        self.remove(|_, reply| reply.connection() == Some(connection))
    }
}
