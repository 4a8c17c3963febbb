//! Runs blocking work on another thread and continues on the session's task.

use tokio::sync::mpsc;

use super::Session;

/// What the session does with the result of finished work.
pub(super) type Continuation = Box<dyn FnOnce(&mut Session) + Send>;

/// The queue of finished work. It holds only results that the session asked for.
pub(super) struct Background {
    sender: mpsc::UnboundedSender<Continuation>,
    receiver: mpsc::UnboundedReceiver<Continuation>,
}

impl Background {
    pub(super) fn new() -> Self {
        let (sender, receiver) = mpsc::unbounded_channel();
        Self { sender, receiver }
    }

    /// Runs `work`, then passes its result to `then`, unless the session has stopped.
    pub(super) fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
        then: impl FnOnce(&mut Session, T) + Send + 'static,
    ) {
        let sender = self.sender.clone();
        tokio::task::spawn_blocking(move || {
            let result = work();
            drop(sender.send(Box::new(move |session| then(session, result))));
        });
    }

    /// Passes each item of a channel to `then`, until the channel or the session is closed.
    pub(super) fn forward<T: Send + 'static>(
        &self,
        mut items: mpsc::UnboundedReceiver<T>,
        then: fn(&mut Session, T),
    ) {
        let sender = self.sender.clone();
        tokio::spawn(async move {
            while let Some(item) = items.recv().await {
                drop(sender.send(Box::new(move |session| then(session, item))));
            }
        });
    }

    pub(super) async fn next(&mut self) -> Option<Continuation> {
        self.receiver.recv().await
    }
}
