//! One tool in one session: one attachment, one instance at a time, one call at a time.
//!
//! 1. An instance can crash in any call. The actor then starts another one.
//! 2. Each call sees one state: the state after the last entry that was delivered to the tool.
//! 3. A call's requests are sent after it returns, together with those of short calls that follow
//!    at once. Nothing waits for a future call.

mod commands;
mod config;
mod connection;
mod consoles;
mod execs;
mod feed;
mod long_call;
mod pace;
mod pending;
mod registrations;
mod registry;
mod renewal;
mod restarts;
mod serving;
mod sleep;
mod steps;
mod worker;

use std::convert::Infallible;
use std::sync::atomic::Ordering;
use std::time::Duration;

use apex_daemon::channels::tool_channel::Port;
use apex_replica::model::entry::Exec;
use apex_replica::timeouts::Deadline;
use tokio::time::{Instant, sleep, sleep_until};

use self::commands::errors_window;
use self::config::End;
pub(super) use self::config::{Config, Tool};
use self::connection::Connection;
use self::feed::{Attempt, Feed};
use self::pending::PendingRequests;
pub(super) use self::registry::Registry;
use self::restarts::{Restarts, WINDOW};
use self::sleep::Sleeper;
use self::worker::Worker;
use super::instance::Crash;
use super::starting::Start;
use super::status::Phase;
use crate::limits;

/// Runs a tool until it stops, from the state that its previous version saved. Returns the state
/// for the next version. The result of `mark_start` is held while an instance starts.
pub(super) async fn run(
    config: &Config,
    saved: Option<Vec<u8>>,
    mark_start: &(dyn Fn() -> Option<Start> + Sync),
) -> Option<Vec<u8>> {
    let _reader = config
        .may_read_terminals()
        .then(|| config.link.terminal_readers.add());
    let attached = tokio::select! {
        attached = Actor::attach(config) => attached,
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
        end = actor.keep_running(saved, mark_start) => end,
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
    /// Present while the tool sleeps, so that the keys after a command wait for it.
    port: Option<Port>,
    /// Why the next instance is started, for `apex tools`.
    note: String,
    /// The state that the last instance saved when it was stopped.
    saved: Option<Vec<u8>>,
}

impl<'a> Actor<'a> {
    async fn attach(config: &'a Config) -> Result<Self, End> {
        config.set_phase(Phase::Starting, "attaching to the session");
        let (connection, identity) = Connection::attach(config).await?;
        Ok(Self {
            config,
            connection,
            feed: Feed::start(config).await,
            pending: PendingRequests::new(identity),
            restarts: Restarts::default(),
            port: None,
            note: String::new(),
            saved: None,
        })
    }

    async fn keep_running(
        &mut self,
        mut inherited: Option<Vec<u8>>,
        mark_start: &(dyn Fn() -> Option<Start> + Sync),
    ) -> Result<Infallible, End> {
        self.begin_asleep(inherited.is_some()).await?;
        loop {
            let command = self.sleep().await;
            let command = command.inspect_err(|_| self.saved = inherited.take())?;
            // Boxed, so that a sleeping tool does not hold the room for a worker.
            match Box::pin(self.run_instance(&mut inherited, mark_start(), command)).await {
                Ok(()) => {}
                Err(End::Crashed(crash)) => {
                    self.pending.interrupt_commands(&self.feed.state);
                    self.pending.remove_keymaps(&self.feed.state);
                    self.pending.release_languages();
                    let is_cancelled = matches!(crash, Crash::Cancelled(_));
                    if is_cancelled {
                        self.note = format!("restarted because {crash}");
                        self.config.log(&self.note);
                    }
                    let is_contained = is_cancelled || self.blame_file(&crash);
                    // The effects of the calls before the crash remain valid.
                    self.connection.send(&mut self.pending).await?;
                    let delay = match is_contained {
                        true => Duration::ZERO,
                        false => self.plan_restart(&crash)?,
                    };
                    self.wait(delay).await?;
                }
                Err(end) => return Err(end),
            }
        }
    }

    /// Lets a tool sleep from the beginning, unless it is needed or replaces a running version.
    async fn begin_asleep(&mut self, has_state: bool) -> Result<(), End> {
        let config = self.config;
        if let Some(sleeper) = Sleeper::of(config) {
            sleeper.offer_gutter(&mut self.pending);
        }
        if let Some(sleeper) = Sleeper::of(config)
            && !(has_state || config.trial_end.is_some() || sleeper.is_needed(&self.feed.state))
        {
            self.port = Some(config.link.channel.connect(self.pending.identity.me));
            self.pending.remove_keymaps(&self.feed.state);
            sleeper.register(&mut self.pending, &self.feed.state);
            self.connection.send(&mut self.pending).await?;
            // Clients take a tool without calls for one whose commands do not exist yet.
            config.status.calls.fetch_add(1, Ordering::Relaxed);
        }
        Ok(())
    }

    /// Waits until a sleeping tool is needed. Returns the command that woke it, if any.
    async fn sleep(&mut self) -> Result<Option<Exec>, End> {
        let (Some(sleeper), Some(port)) = (Sleeper::of(self.config), &self.port) else {
            return Ok(None);
        };
        self.config
            .set_phase(Phase::Asleep, "asleep until it is needed");
        sleeper
            .sleep(
                &mut self.connection,
                &mut self.feed,
                &mut self.pending,
                port,
            )
            .await
    }

    /// Runs one instance. Succeeds if it made room for a new one, which gets `inherited`.
    async fn run_instance(
        &mut self,
        inherited: &mut Option<Vec<u8>>,
        start: Option<Start>,
        command: Option<Exec>,
    ) -> Result<(), End> {
        let (config, connection) = (self.config, &mut self.connection);
        let window = command.map(|exec| errors_window(&exec, &self.feed.state));
        let (feed, pending) = (&mut self.feed, &mut self.pending);
        let port = self.port.take();
        let started = Worker::start(config, connection, feed, pending, inherited, port).await;
        drop(start);
        if let (Err(End::Failed(why)), Some(window)) = (&started, window) {
            let why = why.clone();
            drop(started);
            self.pending.show_error(window, &why);
            return Err(End::Failed(why));
        }
        let mut worker = started?;
        config.set_phase(Phase::Running, std::mem::take(&mut self.note));
        let end = worker.run().await;
        config.status.is_at_work.store(false, Ordering::Relaxed);
        let end = end?;
        if matches!(end, End::Idle) {
            let (saved, port) = worker.retire().await;
            *inherited = saved;
            self.port = Some(port);
            apex_sys::allocator::release_soon();
            return Ok(());
        }
        if !matches!(end, End::Renewed) {
            self.saved = worker.retire().await.0;
            return Err(end);
        }
        let mib = config.status.memory_len.load(Ordering::Relaxed) >> 20;
        self.note = format!("restarted to reclaim {mib} MiB of memory");
        config.log(&self.note);
        *inherited = worker.retire().await.0;
        Ok(())
    }

    /// Keeps a package's grammar away from the file on which it has failed. Returns whether there
    /// was one, in which case the next instance can go on with the other files at once.
    fn blame_file(&mut self, crash: &Crash) -> bool {
        let tool = &self.config.tool;
        let has_grammars = tool.code.manifest().has_grammars();
        let Some(buffer) = has_grammars
            .then(|| self.pending.identity.suspects.blame())
            .flatten()
        else {
            return false;
        };

        let name = self.feed.state.shown_name(buffer);
        let name = name.rsplit('/').next().unwrap_or(name);
        let text = format!(
            "the grammar of {} has failed on {name}, which stays plain: {crash}",
            tool.name
        );
        self.config.log(&text);
        self.pending.warn(text);
        self.config.status.restarts.fetch_add(1, Ordering::Relaxed);
        true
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
