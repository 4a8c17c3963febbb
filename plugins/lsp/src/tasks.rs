//! Runs async tasks between calls from the host, and turns the host's events into futures.
//!
//! Tasks run on one thread, in [`run`]. They share state through `RefCell`, and must not keep a
//! borrow across an `await`.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::pin::pin;
use std::time::{Duration, Instant};

use apex_sdk::proposals::{self, Change};
use apex_sdk::{Error, Event, Level, OverlayEvent, RequestEvent, Response, Result, log, timers};
use futures::StreamExt as _;
use futures::channel::{mpsc, oneshot};
use futures::executor::{LocalPool, LocalSpawner};
use futures::future::{self, AbortHandle, Either};
use futures::task::LocalSpawnExt as _;

/// All sleeping tasks share one host timer.
const TIMER: u64 = 0;

thread_local! {
    static RUNTIME: Runtime = Runtime::new();
}

struct Runtime {
    pool: RefCell<LocalPool>,
    spawner: LocalSpawner,
    listeners: RefCell<BTreeMap<Source, mpsc::UnboundedSender<Event>>>,
    sleepers: RefCell<Vec<(Instant, oneshot::Sender<()>)>>,
    timer_deadline: Cell<Option<Instant>>,
}

impl Runtime {
    fn new() -> Self {
        let pool = LocalPool::new();
        Self {
            spawner: pool.spawner(),
            pool: pool.into(),
            listeners: RefCell::default(),
            sleepers: RefCell::default(),
            timer_deadline: Cell::default(),
        }
    }
}

/// A host object that produces events, by its id.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Source {
    Child(u64),
    Overlay(u64),
    Proposal(u64),
    Request(u64),
}

/// The events of one source, from now until this value is dropped.
pub struct Events {
    source: Source,
    receiver: mpsc::UnboundedReceiver<Event>,
}

impl Events {
    pub fn of(source: Source) -> Self {
        let (sender, receiver) = mpsc::unbounded();
        RUNTIME.with(|runtime| runtime.listeners.borrow_mut().insert(source, sender));
        Self { source, receiver }
    }

    pub async fn next(&mut self) -> Option<Event> {
        self.receiver.next().await
    }

    pub async fn next_overlay(&mut self) -> OverlayEvent {
        match self.next().await {
            Some(Event::Overlay(_, event)) => event,
            _ => OverlayEvent::Cancelled,
        }
    }
}

impl Drop for Events {
    fn drop(&mut self) {
        RUNTIME.with(|runtime| runtime.listeners.borrow_mut().remove(&self.source));
    }
}

/// Holds at most one task, and cancels it when it is replaced or dropped.
#[derive(Default)]
pub struct Slot(Cell<Option<AbortHandle>>);

impl Slot {
    pub fn start(&self, task: impl Future<Output = Result> + 'static) {
        self.cancel();
        let (task, handle) = future::abortable(task);
        self.0.set(Some(handle));
        spawn(async { task.await.unwrap_or(Ok(())) });
    }

    pub fn cancel(&self) {
        if let Some(handle) = self.0.take() {
            handle.abort();
        }
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        self.cancel();
    }
}

/// Starts a task. Its error goes to the tool's log.
pub fn spawn(task: impl Future<Output = Result> + 'static) {
    let spawned = RUNTIME.with(|runtime| runtime.spawner.spawn_local(async { logged(task.await) }));
    spawned.expect("the pool lives as long as its spawner");
}

pub fn logged<T>(result: Result<T>) {
    if let Err(error) = result {
        log(Level::Warning, &error.message);
    }
}

/// Wakes the task that waits for an event, if any.
pub fn deliver(event: Event) {
    RUNTIME.with(|runtime| {
        let source = match event {
            Event::Child(id, _) => Source::Child(id),
            Event::Overlay(id, _) => Source::Overlay(id),
            Event::Decided(id, _) => Source::Proposal(id),
            Event::Request(id, _) => Source::Request(id),
            Event::Timer(TIMER) => {
                let now = Instant::now();
                runtime.timer_deadline.set(None);
                // Dropping a sender wakes its receiver.
                return runtime
                    .sleepers
                    .borrow_mut()
                    .retain(|(deadline, _)| *deadline > now);
            }
            _ => return,
        };
        if let Some(listener) = runtime.listeners.borrow().get(&source) {
            listener.unbounded_send(event).ok();
        }
    });
}

/// Runs the tasks until all of them are waiting.
pub fn run() -> Result {
    RUNTIME.with(|runtime| {
        runtime.pool.borrow_mut().run_until_stalled();
        let mut sleepers = runtime.sleepers.borrow_mut();
        sleepers.retain(|(_, sender)| !sender.is_canceled());
        if let Some(next) = sleepers.iter().map(|(deadline, _)| *deadline).min()
            && runtime.timer_deadline.get().is_none_or(|set| next < set)
        {
            let delay = next.saturating_duration_since(Instant::now());
            timers::set(delay.as_millis() as u64 + 1, TIMER)?;
            runtime.timer_deadline.set(Some(next));
        }
        Ok(())
    })
}

/// Has the host call the tool again after a delay.
pub fn call_after(delay: Duration) {
    spawn(async move {
        sleep(delay).await;
        Ok(())
    });
}

pub async fn sleep(duration: Duration) {
    let (sender, receiver) = oneshot::channel();
    RUNTIME.with(|runtime| {
        runtime
            .sleepers
            .borrow_mut()
            .push((Instant::now() + duration, sender))
    });
    receiver.await.ok();
}

pub async fn timeout<T>(limit: Duration, task: impl Future<Output = T>) -> Option<T> {
    match future::select(pin!(task), pin!(sleep(limit))).await {
        Either::Left((output, _)) => Some(output),
        Either::Right(_) => None,
    }
}

/// Proposes changes and waits for the decision.
pub async fn propose(changes: &[Change]) -> Result {
    match Events::of(Source::Proposal(proposals::propose(changes)?))
        .next()
        .await
    {
        Some(Event::Decided(_, outcome)) => outcome.map(drop),
        _ => Err(Error::failed("the proposal was not decided")),
    }
}

/// Waits for the result of a `files` request.
pub async fn finished(request: u64) -> Result<Response> {
    match Events::of(Source::Request(request)).next().await {
        Some(Event::Request(_, RequestEvent::Finished(outcome))) => outcome,
        _ => Err(Error::failed("the file request did not finish")),
    }
}

/// A condition variable for tasks.
#[derive(Default)]
pub struct Signal(RefCell<Vec<oneshot::Sender<()>>>);

impl Signal {
    pub fn notify(&self) {
        self.0.take();
    }

    pub async fn wait_until(&self, condition: impl Fn() -> bool) {
        while !condition() {
            let (sender, receiver) = oneshot::channel();
            self.0.borrow_mut().push(sender);
            receiver.await.ok();
        }
    }
}
