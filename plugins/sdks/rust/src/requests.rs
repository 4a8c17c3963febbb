//! The requests that a program has yet to answer, whatever its protocol is.

use std::cell::RefCell;
use std::collections::BTreeMap;

use crate::tasks::Signal;
use crate::{Error, Result};

/// Numbers requests, and keeps a value for each that is unanswered.
pub struct Requests<P> {
    /// The response to a request that has been removed is to be ignored.
    pub pending: BTreeMap<u64, P>,
    last_number: u64,
}

impl<P> Default for Requests<P> {
    fn default() -> Self {
        Self {
            pending: BTreeMap::new(),
            last_number: 0,
        }
    }
}

impl<P> Requests<P> {
    /// Returns the number for a message that has no response.
    pub fn next_number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    /// Returns the number for a new request.
    pub fn add(&mut self, purpose: P) -> u64 {
        let number = self.next_number();
        self.pending.insert(number, purpose);
        number
    }
}

/// Requests for whose responses tasks wait.
pub struct Replies<T> {
    requests: RefCell<Requests<Option<Result<T>>>>,
    answered: Signal,
}

impl<T> Default for Replies<T> {
    fn default() -> Self {
        Self {
            requests: RefCell::default(),
            answered: Signal::default(),
        }
    }
}

impl<T> Replies<T> {
    /// Calls `send` with a new number, and waits for the response. If the future is dropped before
    /// that, `cancel` is called with the number.
    pub async fn request(&self, send: impl FnOnce(u64), cancel: impl Fn(u64)) -> Result<T> {
        let number = self.requests.borrow_mut().add(None);
        let take = || self.requests.borrow_mut().pending.remove(&number);
        let _guard = OnDrop(|| {
            if let Some(None) = take() {
                cancel(number);
            }
        });
        send(number);
        let is_answered = || self.requests.borrow().pending[&number].is_some();
        self.answered.wait_until(is_answered).await;
        take().flatten().expect("it has just been answered")
    }

    /// Completes a request. Returns false if it is unknown, cancelled or already answered.
    pub fn answer(&self, number: u64, result: Result<T>) -> bool {
        let mut requests = self.requests.borrow_mut();
        let Some(response @ None) = requests.pending.get_mut(&number) else {
            return false;
        };
        *response = Some(result);
        self.answered.notify();
        true
    }

    /// Fails the unanswered requests, as when the program has exited.
    pub fn fail_all(&self, reason: &str) {
        for response in self.requests.borrow_mut().pending.values_mut() {
            response.get_or_insert_with(|| Err(Error::failed(reason)));
        }
        self.answered.notify();
    }
}

struct OnDrop<F: Fn()>(F);

impl<F: Fn()> Drop for OnDrop<F> {
    fn drop(&mut self) {
        self.0();
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use super::*;
    use crate::Event;
    use crate::tasks::Task;

    #[test]
    fn a_request_is_answered_failed_or_cancelled_exactly_once() {
        let replies = Rc::new(Replies::default());
        let cancelled = Rc::new(RefCell::new(Vec::new()));
        let [mut answered, dropped, mut failed] = [(); 3].map(|()| {
            let (replies, cancelled) = (Rc::clone(&replies), Rc::clone(&cancelled));
            let cancel = move |number| cancelled.borrow_mut().push(number);
            let mut task = Task::default();
            task.start(async move { replies.request(drop, cancel).await });
            task
        });
        drop(dropped);
        let accepted = [1, 1, 2, 9].map(|number| replies.answer(number, Ok(number)));
        assert_eq!(accepted, [true, false, false, false]);
        replies.fail_all("exited");
        let event = Rc::new(Event::Trust);
        assert_eq!(answered.handle(&event), Some(Ok(1)));
        assert_eq!(failed.handle(&event), Some(Err(Error::failed("exited"))));
        assert_eq!(*cancelled.borrow(), [2]);
    }
}
