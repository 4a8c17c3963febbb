//! Delivers failed loads and saves to the commands that wait for them.
//!
//! `apex put` only proposes a save. The buffer's leader requests it and gets the reply, so the
//! command subscribes here to receive the error too. Success needs no reply: it is the `Saved`
//! entry in the buffer's log.

use std::collections::BTreeMap;

use apex_core::ids::{BufferId, ConnectionId};
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use apex_core::replica::authority::Asker;

/// Subscriptions to file errors, at most one per connection.
#[derive(Debug, Default)]
pub(super) struct FileErrors {
    subscribers: Vec<(Asker, BufferId)>,
    /// A load can fail before the command that started it has subscribed.
    failed_loads: BTreeMap<BufferId, ErrorMessage>,
    replies: Vec<(Asker, ErrorMessage)>,
}

impl FileErrors {
    /// Subscribes to the buffer's next error, replacing the connection's earlier subscription.
    pub(super) fn subscribe(&mut self, asker: Asker, buffer: BufferId) {
        if let Some(connection) = asker.connection {
            self.unsubscribe(connection);
            self.subscribers.push((asker, buffer));
        }
    }

    /// Like [`Self::subscribe`], but replies at once if the buffer has already failed to load.
    pub(super) fn subscribe_to_load(&mut self, asker: Asker, buffer: BufferId) {
        match self.failed_loads.get(&buffer) {
            Some(error) => self.replies.push((asker, error.clone())),
            None => self.subscribe(asker, buffer),
        }
    }

    pub(super) fn unsubscribe(&mut self, connection: ConnectionId) {
        self.subscribers
            .retain(|(asker, _)| asker.connection != Some(connection));
    }

    /// Queues the error for the buffer's subscribers and ends their subscriptions.
    pub(super) fn failed(&mut self, buffer: BufferId, error: &ErrorMessage) {
        let subscribers = self.subscribers.extract_if(.., |(_, id)| *id == buffer);
        self.replies
            .extend(subscribers.map(|(asker, _)| (asker, error.clone())));
    }

    pub(super) fn load_failed(&mut self, buffer: BufferId, message: &str) {
        let error = ErrorMessage::new(ErrorCode::System, message);
        self.failed(buffer, &error);
        self.failed_loads.insert(buffer, error);
    }

    pub(super) fn take_replies(&mut self) -> Vec<(Asker, ErrorMessage)> {
        std::mem::take(&mut self.replies)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use apex_core::ids::{AttachmentId, RequestId};

    fn asker(id: u64) -> Asker {
        Asker {
            connection: Some(ConnectionId::new(id)),
            attachment: AttachmentId::new(id),
            request: RequestId::default(),
        }
    }

    fn notified(errors: &mut FileErrors) -> Vec<u64> {
        let replies = errors.take_replies().into_iter();
        replies.map(|(asker, _)| asker.attachment.raw()).collect()
    }

    #[test]
    fn an_error_reaches_each_current_subscriber_once() {
        let (mut errors, buffer) = (FileErrors::default(), BufferId::new(1));
        for id in 1..=4 {
            errors.subscribe(asker(id), buffer);
        }
        errors.subscribe(asker(2), BufferId::new(2));
        errors.unsubscribe(ConnectionId::new(3));
        let error = ErrorMessage::new(ErrorCode::System, "disk full");
        errors.failed(buffer, &error);
        errors.failed(buffer, &error);
        assert_eq!(notified(&mut errors), [1, 4]);
    }

    #[test]
    fn an_earlier_load_error_reaches_only_load_subscribers() {
        let (mut errors, buffer) = (FileErrors::default(), BufferId::new(1));
        errors.load_failed(buffer, "input/output error");
        errors.subscribe(asker(1), buffer);
        errors.subscribe_to_load(asker(2), buffer);
        assert_eq!(notified(&mut errors), [2]);
    }
}
