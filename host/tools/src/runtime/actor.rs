//! One tool in one session: one attachment, one instance at a time, one call at a time.
//!
//! 1. An instance can crash in any call. The actor then starts another one.
//! 2. Each call sees one state: the state after the last entry that was delivered to the tool.
//! 3. A call's requests are sent after it returns, together with those of short calls that follow
//!    at once. Nothing waits for a future call.

mod commands;
mod config;
mod connection;
mod execs;
mod feed;
mod pace;
mod pending;
mod registrations;
mod registry;
mod renewal;
mod restarts;
mod serving;
mod steps;
mod worker;

use std::convert::Infallible;
use std::sync::atomic::Ordering;
use std::time::Duration;

use apex_core::timeouts::Deadline;
use tokio::time::{Instant, sleep, sleep_until};

use self::config::End;
pub(super) use self::config::{Config, Tool};
use self::connection::Connection;
use self::feed::{Attempt, Feed};
use self::pending::PendingRequests;
pub(super) use self::registry::Registry;
use self::restarts::{Restarts, WINDOW};
use self::worker::Worker;
use super::instance::Crash;
use super::starting::Start;
use super::status::Phase;
use crate::limits;

/// Runs a tool until it stops, from the state that its previous version saved. Returns the state
/// for the next version. `start` is dropped once the tool has started.
pub(super) async fn run(
    config: &Config,
    saved: Option<Vec<u8>>,
    start: Option<Start>,
) -> Option<Vec<u8>> {
    let attached = tokio::select! {
        attached = Actor::attach(config, start) => attached,
        () = config.stopped() => return None,
    };
    let mut actor = match attached {
        Ok(actor) => actor,
        Err(End::Failed(why)) => {
            config.status.set(Phase::Failed, why);
            return None;
        }
        Err(_) => return None,
    };
    let Err(end) = tokio::select! {
        end = actor.keep_running(saved) => end,
        // Between calls the worker stops by itself. A call in progress gets this long.
        () = async {
            config.stopped().await;
            sleep(Duration::from_millis(Deadline::ToolCall.scale(limits::STOP_MS))).await;
        } => Err(End::Stopped),
    };
    if let End::Failed(why) = end {
        config.log(&why);
        config.set_phase(Phase::Failed, why);
    }
    actor.pending.remove_settings();
    actor.connection.detach(actor.pending.outgoing).await;
    actor.saved
}

/// The state that outlives an instance.
struct Actor<'a> {
    config: &'a Config,
    connection: Connection<'a>,
    feed: Feed<'a>,
    pending: PendingRequests,
    restarts: Restarts,
    start: Option<Start>,
    /// Why the next instance is started, for `apex tools`.
    note: String,
    /// The state that the last instance saved when it was stopped.
    saved: Option<Vec<u8>>,
}

impl<'a> Actor<'a> {
    async fn attach(config: &'a Config, start: Option<Start>) -> Result<Self, End> {
        config.set_phase(Phase::Starting, "attaching to the session");
        let (connection, identity) = Connection::attach(config).await?;
        Ok(Self {
            config,
            connection,
            feed: Feed::start(config).await,
            pending: PendingRequests::new(identity),
            restarts: Restarts::default(),
            start,
            note: String::new(),
            saved: None,
        })
    }

    async fn keep_running(&mut self, mut inherited: Option<Vec<u8>>) -> Result<Infallible, End> {
        loop {
            match self.run_instance(&mut inherited).await {
                Ok(()) => {}
                Err(End::Crashed(crash)) => {
                    self.pending.interrupt_commands(&self.feed.state);
                    self.pending.remove_keymaps(&self.feed.state);
                    self.pending.release_languages();
                    // The effects of the calls before the crash remain valid.
                    self.connection.send(&mut self.pending).await?;
                    let delay = self.plan_restart(&crash)?;
                    self.wait(delay).await?;
                }
                Err(end) => return Err(end),
            }
        }
    }

    /// Runs one instance. Succeeds if it made room for a new one, which gets `inherited`.
    async fn run_instance(&mut self, inherited: &mut Option<Vec<u8>>) -> Result<(), End> {
        let (config, connection) = (self.config, &mut self.connection);
        let (feed, pending) = (&mut self.feed, &mut self.pending);
        let mut worker = Worker::start(config, connection, feed, pending, inherited).await?;
        config.set_phase(Phase::Running, std::mem::take(&mut self.note));
        self.start = None;
        let end = worker.run().await?;
        if !matches!(end, End::Renewed) {
            self.saved = worker.retire().await;
            return Err(end);
        }
        let mib = config.status.memory_len.load(Ordering::Relaxed) >> 20;
        self.note = format!("restarted to reclaim {mib} MiB of memory");
        config.log(&self.note);
        *inherited = worker.retire().await;
        Ok(())
    }

    /// Returns the delay before the next instance, or disables the tool.
    fn plan_restart(&mut self, crash: &Crash) -> Result<Duration, End> {
        let (config, most, window) = (self.config, limits::RESTART_COUNT_MAX, WINDOW.as_secs());
        if config.trial_end.is_some_and(|end| Instant::now() < end) {
            return Err(End::Failed(crash.to_string()));
        }
        let Some((nth, wait)) = self.restarts.next(Instant::now(), config.restart_wait_ms) else {
            return Err(End::Failed(format!(
                "{crash}; disabled after {most} restarts within {window} s; retry with `apex tool \
                 reload {}`",
                config.tool.name
            )));
        };
        config.log(&crash.to_string());
        let batch = match self.feed.attempt() {
            Some(Attempt::Second) => " after the entries on which it crashed twice",
            Some(Attempt::First) => " with the same entries once more",
            None => "",
        };
        let (seconds, restart) = (wait.as_secs(), format!("restart {nth} of {most}"));
        let note =
            format!("{crash}; restarting{batch} in {seconds} s ({restart} within {window} s)");
        config.set_phase(Phase::Restarting, note);
        self.note = format!("{crash}; restarted{batch} ({restart})");
        config.status.restarts.fetch_add(1, Ordering::Relaxed);
        Ok(wait)
    }

    /// Waits without an instance. Outcomes that arrive meanwhile are never delivered.
    async fn wait(&mut self, delay: Duration) -> Result<(), End> {
        let until = Instant::now() + delay;
        loop {
            while let Some(mail) = self.connection.pop() {
                self.pending.receive(mail)?;
            }
            self.pending.run_deferred();
            tokio::select! {
                biased;
                () = self.config.stopped() => return Err(End::Stopped),
                received = self.connection.receive() => received?,
                () = sleep_until(until) => return Ok(()),
            }
        }
    }
}
