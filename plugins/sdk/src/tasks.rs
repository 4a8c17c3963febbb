//! Internal: async tasks that run between calls from apex, so that many steps read as one function.
//!
//! Few tasks exist at once, so each of them sees every event and none needs to be woken. A task
//! must not keep a `RefCell` borrowed across an `await`.

use std::cell::{Cell, RefCell};
use std::pin::{Pin, pin};
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use crate::overlays::{self, Item, Picker};
use crate::proposals::{self, Change};
use crate::{Call, Event, Landed, OverlayEvent, RequestEvent, Response, Result, timers};

/// The most items that a picker is given at once.
const BATCH_COUNT_MAX: usize = 1000;

thread_local! {
    /// The event that is being delivered.
    static EVENT: RefCell<Option<Rc<Event>>> = const { RefCell::new(None) };
    /// The last tag of [`timer`]. Lower tags are free for other timers.
    static TIMER: Cell<u64> = const { Cell::new(1 << 32) };
}

/// Holds at most one task. Replacing or dropping it cancels the task.
pub struct Task<T>(Option<Pin<Box<dyn Future<Output = T>>>>);

impl<T> Default for Task<T> {
    fn default() -> Self {
        Self(None)
    }
}

impl<T> Task<T> {
    /// Runs a task until it has to wait. Returns its result if it never does.
    pub fn start(&mut self, task: impl Future<Output = T> + 'static) -> Option<T> {
        self.0 = Some(Box::pin(task));
        self.poll(None)
    }

    /// Takes any event, and returns the result if the task has now finished.
    pub fn handle(&mut self, event: &Rc<Event>) -> Option<T> {
        self.poll(Some(Rc::clone(event)))
    }

    pub fn is_running(&self) -> bool {
        self.0.is_some()
    }

    fn poll(&mut self, event: Option<Rc<Event>>) -> Option<T> {
        let task = self.0.as_mut()?.as_mut();
        let outer = EVENT.replace(event);
        let progress = task.poll(&mut Context::from_waker(Waker::noop()));
        EVENT.set(outer);
        let Poll::Ready(result) = progress else {
            return None;
        };
        self.0 = None;
        Some(result)
    }
}

/// Waits for the first later event for which `find` returns a value.
pub async fn until<T>(mut find: impl FnMut(&Event) -> Option<T>) -> T {
    let mut has_waited = false;
    std::future::poll_fn(|_| {
        let is_later = std::mem::replace(&mut has_waited, true);
        let event = EVENT.with_borrow(Clone::clone).filter(|_| is_later);
        let found = event.and_then(|event| find(&event));
        found.map_or(Poll::Pending, Poll::Ready)
    })
    .await
}

/// Starts a timer, and returns the event of its end.
pub fn timer(delay_ms: u64) -> Result<Event> {
    let tag = TIMER.get() + 1;
    TIMER.set(tag);
    timers::set(delay_ms, tag)?;
    Ok(Event::Timer(tag))
}

pub async fn sleep(delay_ms: u64) -> Result {
    let end = timer(delay_ms)?;
    until(|event| (*event == end).then_some(Ok(()))).await
}

/// Proposes changes and waits for the decision.
pub async fn propose(changes: &[Change]) -> Result<Vec<Landed>> {
    decided(proposals::propose(changes)?).await
}

/// Waits for the decision on a proposal.
pub async fn decided(proposal: u64) -> Result<Vec<Landed>> {
    until(|event| match event {
        Event::Decided(id, outcome) if *id == proposal => Some(outcome.clone()),
        _ => None,
    })
    .await
}

/// Waits for the end of a request.
pub async fn finished(request: u64) -> Result<Response> {
    until(|event| match event {
        Event::Request(id, RequestEvent::Finished(it)) if *id == request => Some(it.clone()),
        _ => None,
    })
    .await
}

/// Shows a picker, and returns the index of the chosen item unless the user cancels.
pub async fn pick(call: &Call, title: &str, items: &[Item]) -> Result<Option<usize>> {
    let options = Picker {
        title: title.into(),
        query: String::new(),
        directory: "/".into(),
        live: false,
        alternate: String::new(),
    };
    let picker = overlays::pick(call.call, &options)?;
    for batch in items.chunks(BATCH_COUNT_MAX) {
        overlays::add_items(picker, 0, batch, false)?;
    }
    overlays::add_items(picker, 0, &[], true)?;
    let OverlayEvent::Picked(choice) = answer(picker).await else {
        return Ok(None);
    };
    let index = choice.index.map(|index| index as usize);
    Ok(index.filter(|index| *index < items.len()))
}

/// Waits for a prompt, and returns its text unless the user cancels.
pub async fn submitted(prompt: u64) -> Option<String> {
    match answer(prompt).await {
        OverlayEvent::Submitted(text) => Some(text),
        _ => None,
    }
}

async fn answer(overlay: u64) -> OverlayEvent {
    until(|event| match event {
        Event::Overlay(id, answer) if *id == overlay => Some(answer.clone()),
        _ => None,
    })
    .await
}

/// Runs two tasks at the same time.
pub async fn join<A, B>(a: impl Future<Output = A>, b: impl Future<Output = B>) -> (A, B) {
    let mut a = pin!(a);
    let mut b = pin!(b);
    let mut results = (Poll::Pending, Poll::Pending);
    std::future::poll_fn(|context| {
        if results.0.is_pending() {
            results.0 = a.as_mut().poll(context);
        }
        if results.1.is_pending() {
            results.1 = b.as_mut().poll(context);
        }
        match std::mem::replace(&mut results, (Poll::Pending, Poll::Pending)) {
            (Poll::Ready(a), Poll::Ready(b)) => return Poll::Ready((a, b)),
            unfinished => results = unfinished,
        }
        Poll::Pending
    })
    .await
}
