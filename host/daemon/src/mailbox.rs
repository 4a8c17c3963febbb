//! The sending end of another task's queue.

use std::fmt;
use std::sync::Arc;

use tokio::sync::mpsc;

use crate::tasks;

/// Posts values to a queue, from any thread and without waiting.
///
/// A mailbox hides the queue's own item type, so a sender needs to know only its own messages.
/// It has no limit: each sender bounds what it has in flight.
pub struct Mailbox<T>(Arc<dyn Fn(T) -> bool + Send + Sync>);

impl<T: Send + 'static> Mailbox<T> {
    /// Wraps a function that returns whether the receiver still exists.
    pub(crate) fn new(post: impl Fn(T) -> bool + Send + Sync + 'static) -> Self {
        Self(Arc::new(post))
    }

    /// Returns a mailbox and its queue.
    pub fn channel() -> (Self, mpsc::UnboundedReceiver<T>) {
        let (sender, receiver) = mpsc::unbounded_channel();
        (Self::new(move |item| sender.send(item).is_ok()), receiver)
    }

    /// Returns a mailbox for the same queue that converts each value first.
    pub fn map<U: Send + 'static>(
        &self,
        convert: impl Fn(U) -> T + Send + Sync + 'static,
    ) -> Mailbox<U> {
        let this = self.clone();
        Mailbox::new(move |item| this.post(convert(item)))
    }

    /// Queues a value. Returns false if the receiver has stopped.
    pub(crate) fn post(&self, item: T) -> bool {
        (self.0)(item)
    }

    /// Runs blocking work on another thread, and posts its result.
    pub(crate) fn post_result(&self, work: impl FnOnce() -> T + Send + 'static) {
        let this = self.clone();
        tasks::spawn_blocking(move || _ = this.post(work()));
    }
}

impl<T> Clone for Mailbox<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<T> fmt::Debug for Mailbox<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Mailbox")
    }
}
