//! The clock of epochs: it interrupts guests, and stands still while none runs.
//!
//! It is an OS thread, so that a busy runtime cannot stop it. It stops at the first tick at
//! which no call runs, so a burst of short calls wakes it once.

use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::time::Duration;

use apex_daemon::lock::lock;
use wasmtime::{Engine, EngineWeak};

use crate::limits;

/// The clock of one engine; clones are the same clock.
#[derive(Clone, Debug)]
pub struct Clock(Arc<Shared>);

#[derive(Debug, Default)]
struct Shared {
    calls: Mutex<Calls>,
    /// Told when a clock that stands still must go on, or end.
    changed: Condvar,
}

/// What keeps the clock going.
#[derive(Debug, Default)]
struct Calls {
    /// Calls that run now.
    running: u64,
    is_ticking: bool,
    is_ended: bool,
}

impl Calls {
    /// Counts one more call; returns whether the clock stood still.
    const fn begin(&mut self) -> bool {
        self.running += 1;
        !std::mem::replace(&mut self.is_ticking, true)
    }

    const fn end(&mut self) {
        self.running -= 1;
    }

    const fn tick(&mut self) {
        self.is_ticking = self.running > 0;
    }
}

/// A call that may run; dropping it ends it for the clock.
#[derive(Debug)]
#[must_use = "without it nothing interrupts a guest"]
pub struct Running(Clock);

impl Drop for Running {
    fn drop(&mut self) {
        lock(&self.0.0.calls).end();
    }
}

impl Clock {
    /// Starts the clock of an engine.
    ///
    /// # Errors
    /// The machine has no thread left.
    pub(super) fn start(engine: &Engine) -> std::io::Result<Self> {
        let clock = Self(Arc::default());
        let (shared, weak) = (Arc::clone(&clock.0), engine.weak());
        std::thread::Builder::new()
            .name("apex-epochs".to_owned())
            .spawn(move || shared.run(&weak))?;
        Ok(clock)
    }

    /// Keeps the clock going until what is returned is dropped.
    pub fn run(&self) -> Running {
        if lock(&self.0.calls).begin() {
            self.0.changed.notify_one();
        }
        Running(self.clone())
    }

    /// Ends the thread.
    pub(super) fn end(&self) {
        lock(&self.0.calls).is_ended = true;
        self.0.changed.notify_one();
    }
}

impl Shared {
    fn run(&self, engine: &EngineWeak) {
        let tick = Duration::from_millis(limits::TICK_MS);
        loop {
            let is_still = |calls: &mut Calls| !calls.is_ticking && !calls.is_ended;
            let calls = self.changed.wait_while(lock(&self.calls), is_still);
            let calls = calls.unwrap_or_else(PoisonError::into_inner);
            let ticked = self
                .changed
                .wait_timeout_while(calls, tick, |calls| !calls.is_ended);
            let (mut calls, _) = ticked.unwrap_or_else(PoisonError::into_inner);
            if calls.is_ended {
                return;
            }
            calls.tick();
            drop(calls);
            let Some(engine) = engine.upgrade() else {
                return;
            };
            engine.increment_epoch();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_clock_ticks_only_while_a_call_runs() {
        let mut calls = Calls::default();
        assert!(calls.begin(), "the first call wakes it");
        calls.tick();
        assert!(calls.is_ticking, "a long call is interrupted to its end");
        calls.end();
        assert!(!calls.begin(), "a call before the next tick wakes nobody");
        calls.end();
        calls.tick();
        assert!(!calls.is_ticking);
        assert!(calls.begin());
    }
}
