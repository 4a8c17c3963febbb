//! Keeps events for a task that is busy with something else when they arrive.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

use super::polling::poll_until;
use crate::Event;

/// Offers an event to an inbox, and returns whether that still exists.
type Subscriber = Box<dyn FnMut(&Event) -> bool>;

thread_local! {
    static SUBSCRIBERS: RefCell<Vec<Subscriber>> = RefCell::default();
}

/// Collects a value for some events, in order, from its creation until it is dropped.
pub struct Inbox<T>(Rc<RefCell<VecDeque<T>>>);

impl<T: 'static> Inbox<T> {
    /// Starts to collect the values that `find` returns.
    pub fn new(mut find: impl FnMut(&Event) -> Option<T> + 'static) -> Self {
        let inbox = Self(Rc::default());
        let queue = Rc::downgrade(&inbox.0);
        let subscriber = move |event: &Event| {
            let Some(queue) = queue.upgrade() else {
                return false;
            };
            queue.borrow_mut().extend(find(event));
            true
        };
        SUBSCRIBERS.with_borrow_mut(|all| all.push(Box::new(subscriber)));
        inbox
    }

    /// Takes the oldest value, and waits if there is none.
    pub async fn receive(&self) -> T {
        poll_until(|| self.0.borrow_mut().pop_front()).await
    }

    pub(crate) async fn first(self) -> T {
        self.receive().await
    }
}

pub(super) fn offer(event: &Event) {
    // A subscriber may create another inbox.
    let mut subscribers = SUBSCRIBERS.take();
    subscribers.retain_mut(|subscriber| subscriber(event));
    subscribers.extend(SUBSCRIBERS.take());
    SUBSCRIBERS.set(subscribers);
}
