//! Async tasks that run between calls from apex, so that many steps read as one function.
//!
//! Few tasks exist at once, so each of them sees every event. The owner of a [`Task`] passes the
//! events to it, and the SDK does so for those from [`spawn`]. A task can wait only for the futures
//! of this crate, alone or in combinators. It must not keep a `RefCell` borrowed across an `await`,
//! and the text may change during one.

mod polling;

mod inbox;

use std::cell::{Cell, RefCell};
use std::future::poll_fn;
use std::pin::{Pin, pin};
use std::rc::Rc;
use std::task::{Context, Poll, Waker};
use std::time::{Duration, Instant};

pub use self::inbox::Inbox;
use self::polling::poll_until;
use crate::proposals::{self, Change};
use crate::{Event, Landed, Level, RequestEvent, Response, Result, log, timers};

/// A tool has few timers, so all sleeping tasks share one. Lower tags are for the tool and for
/// [`crate::Jobs`].
const ALARM_TAG: u64 = 3 << 62;

thread_local! {
    /// The event that is being delivered.
    static EVENT: RefCell<Option<Rc<Event>>> = const { RefCell::new(None) };
    /// When the shared timer ends, if it is set.
    static ALARM: Cell<Option<Instant>> = const { Cell::new(None) };
    /// The last tag of [`timer`].
    static TIMER: Cell<u64> = const { Cell::new(ALARM_TAG) };
    static POOL: Pool = Pool::default();
}

/// The tasks that have no owner.
#[derive(Default)]
struct Pool {
    running: RefCell<Vec<Task<()>>>,
    spawned: RefCell<Vec<Task<()>>>,
    /// The events since the last [`run`].
    events: RefCell<Vec<Rc<Event>>>,
    /// Whether a task may be able to go on without an event.
    is_awake: Cell<bool>,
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

    /// Returns whether it holds a task that has not finished.
    pub fn is_running(&self) -> bool {
        self.0.is_some()
    }

    fn poll(&mut self, event: Option<Rc<Event>>) -> Option<T> {
        let task = self.0.as_mut()?.as_mut();
        polling::wake_all();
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

/// Starts a task in the next [`run`]. Its error goes to the tool's log.
pub fn spawn(task: impl Future<Output = Result> + 'static) {
    let task = Task(Some(Box::pin(async { logged(task.await) })));
    POOL.with(|pool| pool.spawned.borrow_mut().push(task));
    wake();
}

/// Runs the spawned tasks until all of them wait. The SDK calls it after [`crate::Tool::flush`].
pub fn run() {
    POOL.with(|pool| {
        let mut running = pool.running.take();
        for event in pool.events.take() {
            for task in &mut running {
                task.handle(&event);
            }
        }
        while pool.is_awake.take() {
            running.extend(pool.spawned.take());
            for task in &mut running {
                task.poll(None);
            }
        }
        running.retain(Task::is_running);
        pool.running.replace(running);
    });
}

/// Keeps an event for the next [`run`].
pub(crate) fn deliver(event: &Event) {
    if *event == Event::Timer(ALARM_TAG) {
        ALARM.set(None);
    }
    inbox::offer(event);
    POOL.with(|pool| {
        if !pool.running.borrow().is_empty() {
            pool.events.borrow_mut().push(Rc::new(event.clone()));
        }
    });
}

fn wake() {
    POOL.with(|pool| pool.is_awake.set(true));
}

/// Writes an error to the tool's log.
pub fn logged<T>(result: Result<T>) {
    if let Err(error) = result {
        log(Level::Warning, &error.message);
    }
}

/// Holds at most one spawned task, and cancels it when it is replaced or dropped.
#[derive(Default)]
pub struct Slot(Rc<Signal>);

impl Slot {
    /// Spawns a task in place of the last one.
    pub fn start(&self, task: impl Future<Output = Result> + 'static) {
        self.cancel();
        let signal = Rc::clone(&self.0);
        let count = signal.0.get();
        let cancelled = async move { signal.wait_until(|| signal.0.get() != count).await };
        spawn(async { unless(cancelled, task).await.unwrap_or(Ok(())) });
    }

    /// Drops the task at the `await` where it waits.
    pub fn cancel(&self) {
        self.0.notify();
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        self.cancel();
    }
}

/// A condition variable for tasks.
#[derive(Default)]
pub struct Signal(Cell<u64>);

impl Signal {
    /// Makes the waiting tasks test their conditions again.
    pub fn notify(&self) {
        self.0.update(|count| count + 1);
        wake();
    }

    /// Waits for a condition, which is tested now and after each [`Self::notify`].
    pub async fn wait_until(&self, condition: impl Fn() -> bool) {
        while !condition() {
            let count = self.0.get();
            poll_until(|| (self.0.get() != count).then_some(())).await;
        }
    }
}

/// Waits for the first later event for which `find` returns a value. It sees only the events that
/// arrive while it is awaited; an [`Inbox`] misses none.
pub async fn until<T>(mut find: impl FnMut(&Event) -> Option<T>) -> T {
    let earlier = EVENT.with_borrow(Clone::clone);
    poll_until(|| {
        let event = EVENT.with_borrow(Clone::clone)?;
        if earlier.as_ref().is_some_and(|it| Rc::ptr_eq(it, &event)) {
            return None;
        }
        find(&event)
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

/// Waits for at least one more call from apex. If no timer can be set, this logs that and returns.
pub async fn sleep(duration: Duration) {
    let deadline = Instant::now() + duration;
    loop {
        if ALARM.get().is_none_or(|alarm| deadline < alarm) {
            let delay = deadline.saturating_duration_since(Instant::now());
            if let Err(error) = timers::set(delay.as_micros().div_ceil(1000) as u64, ALARM_TAG) {
                return log(Level::Warning, &error.message);
            }
            ALARM.set(Some(deadline));
        }
        until(|event| (*event == Event::Timer(ALARM_TAG)).then_some(())).await;
        if Instant::now() >= deadline {
            return;
        }
    }
}

/// Has apex call the tool again after a delay.
pub fn call_after(delay: Duration) {
    spawn(async move {
        sleep(delay).await;
        Ok(())
    });
}

/// Runs a task, but drops it and returns none if it takes too long.
pub async fn timeout<T>(limit: Duration, task: impl Future<Output = T>) -> Option<T> {
    unless(sleep(limit), task).await
}

/// Runs a task, and drops it as soon as `end` has finished.
async fn unless<T>(end: impl Future<Output = ()>, task: impl Future<Output = T>) -> Option<T> {
    let mut end = pin!(end);
    let mut task = pin!(task);
    poll_fn(|context| match end.as_mut().poll(context) {
        Poll::Ready(()) => Poll::Ready(None),
        Poll::Pending => task.as_mut().poll(context).map(Some),
    })
    .await
}

/// Proposes changes and waits for the decision.
pub async fn propose(changes: &[Change]) -> Result<Vec<Landed>> {
    decided(proposals::propose(changes)?).await
}

/// Waits for the decision on a proposal. Call it before the next `await`, and await it at any time.
pub fn decided(proposal: u64) -> impl Future<Output = Result<Vec<Landed>>> {
    let outcomes = Inbox::new(move |event| match event {
        Event::Decided(id, outcome) if *id == proposal => Some(outcome.clone()),
        _ => None,
    });
    outcomes.first()
}

/// Waits for the end of a request. Call it before the next `await`, and await it at any time.
pub fn finished(request: u64) -> impl Future<Output = Result<Response>> {
    Inbox::new(move |event| outcome_of(request, event).cloned()).first()
}

/// Like [`finished`], but returns the result of the request's function in [`crate::answers`].
///
/// ```no_run
/// # use apex_sdk::{Result, answers, history, tasks};
/// # async fn example() -> Result {
/// let versions = tasks::answer(history::versions("/src/main.rs")?, answers::versions).await?;
/// # Ok(())
/// # }
/// ```
pub fn answer<T: 'static>(
    request: u64,
    read: fn(u64) -> Result<T>,
) -> impl Future<Output = Result<T>> {
    let answers = Inbox::new(move |event| match outcome_of(request, event)? {
        Ok(_) => Some(read(request)),
        Err(error) => Some(Err(error.clone())),
    });
    answers.first()
}

fn outcome_of(request: u64, event: &Event) -> Option<&Result<Response>> {
    match event {
        Event::Request(id, RequestEvent::Finished(outcome)) if *id == request => Some(outcome),
        _ => None,
    }
}

/// Runs two tasks at the same time.
pub async fn join<A, B>(a: impl Future<Output = A>, b: impl Future<Output = B>) -> (A, B) {
    let mut a = pin!(a);
    let mut b = pin!(b);
    let mut results = (Poll::Pending, Poll::Pending);
    poll_fn(|context| {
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

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a task that records the tags of two timers.
    fn recorder(seen: &Rc<RefCell<Vec<u64>>>) -> impl Future<Output = Result> + 'static {
        let seen = Rc::clone(seen);
        async move {
            for _ in 0..2 {
                let tag = until(|event| match event {
                    Event::Timer(tag) => Some(*tag),
                    _ => None,
                });
                let tag = tag.await;
                seen.borrow_mut().push(tag);
            }
            Ok(())
        }
    }

    #[test]
    fn a_spawned_task_sees_each_later_event_once() {
        let seen = Rc::default();
        spawn(recorder(&seen));
        for batch in [&[1][..], &[2, 3, 4]] {
            batch.iter().for_each(|tag| deliver(&Event::Timer(*tag)));
            run();
        }
        assert_eq!(*seen.borrow(), [2, 3]);
    }

    #[test]
    fn results_can_be_awaited_in_another_order_than_they_arrive() {
        let has_finished = Rc::new(Cell::new(false));
        let flag = Rc::clone(&has_finished);
        spawn(async move {
            for decision in [decided(1), decided(2)] {
                decision.await?;
            }
            flag.set(true);
            Ok(())
        });
        run();

        for proposal in [2, 1] {
            assert!(!has_finished.get());
            deliver(&Event::Decided(proposal, Ok(Vec::new())));
            run();
        }
        assert!(has_finished.get());
    }

    #[test]
    fn a_replaced_task_never_goes_on_and_is_dropped() {
        let [first, second] = [Rc::default(), Rc::default()];
        let slot = Slot::default();
        slot.start(recorder(&first));
        run();
        deliver(&Event::Timer(1));
        slot.start(recorder(&second));
        run();
        deliver(&Event::Timer(2));
        run();
        assert_eq!(Rc::into_inner(first).unwrap().take(), []);
        assert_eq!(*second.borrow(), [2]);
    }
}
