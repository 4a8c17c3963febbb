//! The one way in which the futures of this crate wait: they test a condition at every poll.

use std::cell::RefCell;
use std::future::poll_fn;
use std::task::{Poll, Waker};

thread_local! {
    static WAITING: RefCell<Vec<Waker>> = const { RefCell::new(Vec::new()) };
}

pub(super) async fn poll_until<T>(mut find: impl FnMut() -> Option<T>) -> T {
    poll_fn(|context| {
        let Some(found) = find() else {
            WAITING.with_borrow_mut(|waiting| waiting.push(context.waker().clone()));
            return Poll::Pending;
        };
        Poll::Ready(found)
    })
    .await
}

/// Precedes each poll of a task. Some combinators poll only the futures that have been woken.
pub(super) fn wake_all() {
    WAITING.take().into_iter().for_each(Waker::wake);
}
