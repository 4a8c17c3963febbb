//! The event loop of one instance: it makes one call at a time, and commits each call's effects.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use apex_core::ids::{AttachmentId, BufferId, ProposalId, RequestId};
use apex_core::model::entry::{BufferKind, Exec};
use apex_core::model::proposal::Outcome;
use apex_core::protocol::request::CommandRequest;
use apex_core::protocol::v2::extension::channel::ToTool;
use apex_core::protocol::v2::{Answer, ErrorMessage, ServerMessage};
use tokio::time::{Instant, sleep_until};

use super::config::{Config, End};
use super::connection::Connection;
use super::execs::Execs;
use super::feed::{Attempt, Feed, Step};
use super::pending::PendingRequests;
use super::registry::Mail;
use super::renewal::Wear;
use crate::channels::tool_channel::Port;
use crate::channels::tool_port::ToolPort;
use crate::storage::files::path_of;
use crate::tools::interface;
use crate::tools::limits;
use crate::tools::log::visible;
use crate::tools::permissions::capability::Cap;
use crate::tools::runtime::bindings::wit::editor::Host as _;
use crate::tools::runtime::bindings::wit::files;
use crate::tools::runtime::bindings::wit::types::Error;
use crate::tools::runtime::bindings::{Entry, code, error};
use crate::tools::runtime::callbacks::Callback;
use crate::tools::runtime::changes;
use crate::tools::runtime::children::{ChildEvent, Children};
use crate::tools::runtime::deferred::Action;
use crate::tools::runtime::engine::Meter;
use crate::tools::runtime::events::{self, Told};
use crate::tools::runtime::files::Files;
use crate::tools::runtime::guest::Guest;
use crate::tools::runtime::imports::{followable, overlays};
use crate::tools::runtime::instance::Instance;
use crate::tools::runtime::membership::{Membership, reset};
use crate::tools::runtime::replica::Batch;
use crate::tools::runtime::requests::Pending;

enum Event {
    Stop,
    Mail,
    Entries,
    Timer(u64),
    Child(u64, ChildEvent),
    Files,
    Trust,
    /// Events for the tool that are not log entries.
    Unlogged(Vec<Arc<Entry>>),
    Callback(Callback),
    Ui(AttachmentId, ToTool),
}

/// It borrows the state that outlives an instance, and owns the state that is lost in a crash.
pub(super) struct Worker<'w, 'a> {
    config: &'a Config,
    connection: &'w mut Connection<'a>,
    feed: &'w mut Feed<'a>,
    pending: &'w mut PendingRequests,
    instance: Instance,
    membership: Membership,
    commands: Vec<String>,
    /// Deadlines by tag.
    timers: BTreeMap<u64, Instant>,
    children: Children,
    execs: Execs,
    /// Watches the open files, for a tool that may reload them.
    files: Option<Files>,
    wear: Wear,
    /// Receives messages from UIs.
    port: Port,
}

impl<'w, 'a> Worker<'w, 'a> {
    /// Creates and starts an instance, which resumes from `saved` and gets its first `reset`.
    pub(super) async fn start(
        config: &'a Config,
        connection: &'w mut Connection<'a>,
        feed: &'w mut Feed<'a>,
        pending: &'w mut PendingRequests,
        saved: &mut Option<Vec<u8>>,
    ) -> Result<Self, End> {
        let Config {
            name,
            loaded,
            status,
            ..
        } = config;
        let (len_max, memory_len) = (loaded.manifest.memory_len, Arc::clone(&status.memory_len));
        let meter = Meter::new(len_max, memory_len, Arc::clone(&config.log));
        let guest = Guest::data(pending.identity.clone(), Arc::clone(&feed.state), meter);
        let guest = guest.map_err(End::Failed)?;
        let own = format!("tool.{name}.");
        let settings = feed.state.meta().settings.iter();
        let settings: Vec<(String, String)> = settings
            .filter(|(key, _)| key.starts_with(&own))
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect();
        pending.forget_rules();
        status.calls.fetch_add(1, Ordering::Relaxed);
        let mut instance = Instance::new(loaded, guest, Arc::clone(&status.busy_ns)).await?;
        instance.guest().decorator.exchange = config.link.channel.decorations();
        let refused = |error: Error| {
            let why = visible(&error.message, 500);
            End::Failed(format!(
                "failed to start: {why}; retry with `apex tool reload {name}`"
            ))
        };
        let interest = instance.start(&settings).await?.map_err(refused)?;
        // Each call discards the effects that were not taken after the one before.
        let mut effects: Vec<_> = instance.take_effects().collect();
        if let Some(saved) = saved.take() {
            instance.resume(&saved).await?;
            effects.extend(instance.take_effects());
        }
        let patterns = followable(&interest.follow, instance.guest()).map_err(refused)?;
        let commands = instance.list_commands().await?;
        instance.guest().effects.splice(..0, effects);
        pending.offer(&commands);
        let may_reload = loaded.manifest.wants_caps().contains(&Cap::Get) && !config.is_dry_run;
        let mut worker = Self {
            membership: Membership::new(patterns, config.permissions.clone(), &feed.state),
            commands: commands.into_iter().map(|command| command.name).collect(),
            timers: BTreeMap::new(),
            children: Children::new(),
            execs: Execs::default(),
            files: may_reload.then(|| Files::new(&feed.state)),
            wear: Wear::default(),
            port: config.link.channel.connect(pending.identity.me),
            config,
            connection,
            feed,
            pending,
            instance,
        };
        worker.commit().await?;
        worker.apply_reset().await?;
        worker.wear = Wear::of(status);
        Ok(worker)
    }

    /// Runs until the instance should be retired, and returns why. After an error it is unusable.
    pub(super) async fn run(&mut self) -> Result<End, End> {
        loop {
            self.catch_up().await?;
            self.send().await?;
            if self.needs_renewal() {
                return Ok(End::Renewed);
            }
            match self.next_event().await? {
                Event::Stop => return Ok(End::Stopped),
                Event::Mail => self.read_mail().await?,
                Event::Entries => {}
                Event::Timer(tag) => {
                    self.timers.remove(&tag);
                    self.enter();
                    self.instance.fired(tag).await?;
                    self.commit().await?;
                }
                Event::Files => self.report_files().await?,
                Event::Callback(callback) => self.callback(callback).await?,
                Event::Ui(ui, message) => {
                    let guest = self.instance.guest();
                    guest.state.clone_from(&self.feed.state);
                    if let Some(event) = overlays::event(guest, ui, &message) {
                        self.callback(Callback::Overlay(event)).await?;
                    }
                    self.flush_overlays();
                }
                Event::Unlogged(events) => self.apply(events).await?,
                Event::Trust => {
                    let answers = self.pending.review_trust(&self.children);
                    self.apply(answers).await?;
                }
                Event::Child(id, event) => {
                    if matches!(event, ChildEvent::Exited { .. }) {
                        self.instance.guest().inputs.remove(&id);
                        self.pending.trust.exited(id);
                    }
                    self.enter();
                    self.instance.child(id, &event).await?;
                    self.commit().await?;
                }
            }
        }
    }

    async fn next_event(&mut self) -> Result<Event, End> {
        let timer = self.timers.iter().map(|(tag, at)| (*at, *tag)).min();
        let timer = async {
            let (at, tag) = timer?;
            sleep_until(at).await;
            Some(tag)
        };
        let files = async {
            self.files.as_mut()?.wait().await;
            Some(())
        };
        let guest = self.instance.guest();
        Ok(tokio::select! {
            biased;
            () = self.config.stopped() => Event::Stop,
            () = self.pending.trust.changed() => Event::Trust,
            received = self.connection.receive() => received.map(|()| Event::Mail)?,
            () = self.config.backlog.wait() => Event::Entries,
            (ui, message) = self.port.receive(&self.feed.state) => Event::Ui(ui, message),
            event = guest.decorator.viewport_event() => Event::Unlogged(vec![event]),
            events = guest.repositories.events() => Event::Unlogged(events),
            Some(tag) = timer => Event::Timer(tag),
            (id, event) = self.children.next() => Event::Child(id, event),
            Some(()) = files => Event::Files,
            Some(callback) = guest.requests.next() => Event::Callback(callback),
        })
    }

    /// Prepares the guest for a call.
    fn enter(&mut self) {
        self.config.status.calls.fetch_add(1, Ordering::Relaxed);
        let guest = self.instance.guest();
        guest.state = Arc::clone(&self.feed.state);
        guest.undecided = self.pending.undecided();
        guest.timers = self.timers.keys().copied().collect();
    }

    /// Performs the effects of the call that returned. Its messages wait for [`Self::send`].
    async fn commit(&mut self) -> Result<(), End> {
        self.flush_overlays();
        let effects = self.instance.take_effects();
        if let Some(patterns) = self.pending.take(effects, &mut self.timers, &self.children) {
            let added = self.membership.change(patterns, &self.feed.state);
            if let Some(entry) = reset(added.into_iter(), &self.feed.state) {
                return Box::pin(self.apply(vec![Arc::new(entry)])).await;
            }
        }
        Ok(())
    }

    fn flush_overlays(&mut self) {
        let overlays = &mut self.instance.guest().overlays;
        overlays.flush(&self.config.link.channel, self.pending.identity.me);
    }

    async fn send(&mut self) -> Result<(), End> {
        self.connection.send(self.pending).await
    }

    /// Delivers the backlog, batch by batch.
    async fn catch_up(&mut self) -> Result<(), End> {
        while let Some(step) = self.feed.step() {
            match step {
                Step::Apply(batch, attempt) => {
                    if attempt == Attempt::First {
                        batch.told().for_each(|event| self.pending.note(event));
                    }
                    self.apply_batch(batch).await?;
                    self.send().await?;
                }
                Step::Reset => {
                    self.pending.interrupt_commands(&self.feed.state);
                    self.membership.renew(&self.feed.state);
                    if let Some(files) = &mut self.files {
                        files.follow(&self.feed.state);
                    }
                    self.apply_reset().await?;
                }
            }
            if *self.config.stop.borrow() || self.needs_renewal() {
                break;
            }
        }
        Ok(())
    }

    async fn apply_batch(&mut self, batch: Batch) -> Result<(), End> {
        let mut entries = Vec::with_capacity(batch.count());
        for event in batch.told() {
            self.membership.tell(event, &mut entries);
            if let Some((exec, is_lookup)) = event.exec() {
                self.execs.push(exec.clone(), is_lookup);
            }
        }
        // The call sees the new state. After a crash, the next instance starts from the old one.
        let before = std::mem::replace(&mut self.feed.state, Arc::clone(&batch.state));
        if let Some(files) = &mut self.files {
            if batch.told().any(Told::is_of_files) {
                files.follow(&batch.state);
            }
            files.follow_edits(&batch.state);
        }
        self.apply(entries)
            .await
            .inspect_err(|_| self.feed.state = before)?;
        self.feed.commit(batch.state, batch.upto);
        while let Some(exec) = self.execs.next_command(&self.feed.state) {
            self.dispatch_command(&exec).await?;
        }
        let me = self.pending.identity.me;
        while let Some((exec, ports)) = self.execs.next_lookup(&self.feed.state, me) {
            let is_taken = self.offer_look(&exec, &ports).await?;
            self.pending.claim(exec.id, me, is_taken);
        }
        Ok(())
    }

    /// Makes the instance read everything that it follows again.
    async fn apply_reset(&mut self) -> Result<(), End> {
        let Some(entry) = reset(self.membership.shards(), &self.feed.state) else {
            return Ok(());
        };
        self.apply(vec![Arc::new(entry)]).await
    }

    /// Calls `follower.apply` unless there are no entries.
    async fn apply(&mut self, entries: Vec<Arc<Entry>>) -> Result<(), End> {
        if entries.is_empty() || !self.instance.is_follower() {
            return Ok(());
        }
        self.enter();
        let count = entries.len() as u64;
        let answer = self.instance.apply(entries).await?;
        self.config
            .status
            .entries
            .fetch_add(count, Ordering::Relaxed);
        if let Err(error) = answer {
            let message = visible(&error.message, 500);
            self.config
                .log
                .push_host(&format!("failed to process events: {message}"));
            self.pending.notify_user(&message);
        }
        self.commit().await
    }

    /// Reports the open files that other programs have changed.
    async fn report_files(&mut self) -> Result<(), End> {
        // The events for apex's own writes must come first.
        self.catch_up().await?;
        let Some(files) = &mut self.files else {
            return Ok(());
        };
        let changed = files
            .changed(&self.feed.state, &self.config.link.known)
            .await;
        if let Some(warning) = files.take_warning() {
            self.pending.notify_user(warning);
        }
        let followed = changed
            .into_iter()
            .filter(|changed| self.membership.has(changed.buffer));
        let entries = followed.map(events::file_changed).map(Arc::new).collect();
        self.apply(entries).await
    }

    async fn read_mail(&mut self) -> Result<(), End> {
        // Entries that preceded an outcome are delivered before it.
        self.catch_up().await?;
        let mut sent = Instant::now();
        while let Some(mail) = self.connection.pop() {
            match mail {
                Mail::Message(ServerMessage::ProposeResult { id, outcome }) => {
                    self.decide(id, outcome).await?;
                }
                Mail::Message(ServerMessage::Reply { request, answer })
                    if ToolPort::issued(request) =>
                {
                    self.take_response(request, answer).await?;
                }
                mail => {
                    log_error(self.config, &mail);
                    self.pending.receive(mail)?;
                }
            }
            if sent.elapsed() > Duration::from_micros(limits::SEND_US) {
                self.send().await?;
                sent = Instant::now();
            }
        }
        Ok(())
    }

    async fn decide(&mut self, id: ProposalId, outcome: Outcome) -> Result<(), End> {
        let Some(kinds) = self.pending.decided(id) else {
            return Ok(());
        };
        self.enter();
        let outcome = changes::decided(outcome, &kinds);
        self.instance.decided(id.raw(), outcome.as_deref()).await?;
        self.commit().await
    }

    async fn take_response(
        &mut self,
        request: RequestId,
        answer: Result<Answer, ErrorMessage>,
    ) -> Result<(), End> {
        let requests = &mut self.instance.guest().requests;
        match requests.replied(request, answer) {
            // Otherwise a hook could propose the same fix again while its first is undecided.
            Some(callback @ Callback::BeforePut { .. }) => {
                let queue = requests.callbacks();
                self.pending.defer(Action::new(move || {
                    tokio::spawn(async move { drop(queue.send(callback).await) });
                }));
                Ok(())
            }
            Some(Callback::Finished(id, Err(mut error)))
                if matches!(requests.pending.get(&id), Some(Pending::Command)) =>
            {
                if self.names_unreadable_file(&error.message) {
                    error.message =
                        "the command failed for a file that the tool cannot read".into();
                }
                self.callback(Callback::Finished(id, Err(error))).await
            }
            Some(callback) => self.callback(callback).await,
            None => Ok(()),
        }
    }

    async fn callback(&mut self, callback: Callback) -> Result<(), End> {
        let callback = recheck_watch(self.instance.guest(), callback);
        if self.config.permissions.is_revoked() || !self.instance.guest().requests.accept(&callback)
        {
            return Ok(());
        }
        self.enter();
        if let Callback::BeforePut {
            put,
            buffer,
            version,
        } = callback
        {
            if !self.may_hook(buffer, version) || self.instance.callback(&callback).await? {
                self.instance.guest().continue_put(put);
            }
        } else {
            self.instance.callback(&callback).await?;
        }
        self.commit().await
    }

    /// Built-in commands word their errors for the user, and `Putall` or `Undo` can name any file.
    fn names_unreadable_file(&self, message: &str) -> bool {
        // The tool's own replica lacks the private buffers.
        self.pending.identity.port.state().is_none_or(|state| {
            state.buffers().any(|(id, buffer)| {
                let name = buffer.name();
                let is_named = buffer.kind() == BufferKind::File
                    && !name.is_empty()
                    && (message.contains(name)
                        || message.contains(&*path_of(name).to_string_lossy()));
                let check = || self.config.permissions.check_buffer(Cap::Follow, id, name);
                is_named && (buffer.is_private() || check().is_err())
            })
        })
    }

    fn may_hook(&self, buffer: u64, version: u64) -> bool {
        self.feed
            .state
            .buffer(BufferId::new(buffer))
            .is_some_and(|buffer| {
                let subject = format!("buffer:{}", buffer.name());
                let has = |cap| self.config.permissions.check(cap, &subject).is_ok();
                buffer.version().raw() == version && has(Cap::Follow) && has(Cap::Propose)
            })
    }

    async fn dispatch_command(&mut self, exec: &Exec) -> Result<(), End> {
        let word = exec.text.split_whitespace().next().unwrap_or_default();
        // If two tools offer a command, the later one owns it.
        let owner = self.feed.state.meta().tool_of(word);
        let is_own = owner.is_none_or(|owner| owner == &*self.config.name);
        if is_own && self.commands.iter().any(|command| command == word) {
            self.run_command(word, exec).await?;
        } else if is_own && owner.is_some() {
            self.pending
                .notify_script(CommandRequest::ToolInterrupted(exec.id));
        }
        Ok(())
    }

    async fn run_command(&mut self, name: &str, exec: &Exec) -> Result<(), End> {
        let call = exec.id.raw();
        self.enter();
        self.pending.begin_command(call, exec, &self.feed.state);
        self.instance.guest().requests.begin_command(call);
        if self.config.link.channel.is_subscribed(exec.asked_by) {
            self.instance.guest().overlays.begin_command(name, exec);
        }
        let executed = events::executed(exec, &self.feed.state);
        let answer = match self.instance.run(name, &executed).await {
            Ok(answer) => answer,
            Err(stop) => {
                let log = format!("see `apex tool log {}` for its output", self.config.name);
                let why = error(code::FAILED, format!("{stop}; {log}"));
                self.pending.done(call, Err(why));
                return Err(stop.into());
            }
        };
        self.commit().await?;
        let guest = self.instance.guest();
        if !matches!(answer, Ok(false)) {
            guest.requests.output_lens.remove(&call);
            self.pending.done(call, answer.map(drop));
            guest.overlays.end_command(call);
            self.flush_overlays();
        } else if guest.interface == interface::FIRST {
            self.pending
                .notify_script(CommandRequest::ToolDetached(exec.id));
        }
        Ok(())
    }

    /// Offers a lookup to each port in turn, and returns whether one handled it.
    async fn offer_look(&mut self, look: &Exec, ports: &[String]) -> Result<bool, End> {
        let Some(buffer) = self.feed.state.buffer(look.buffer) else {
            return Ok(false);
        };
        // A lookup must not reveal a buffer that the tool may not read.
        let name = format!("buffer:{}", buffer.name());
        if self.config.permissions.check(Cap::Follow, &name).is_err() {
            return Ok(false);
        }
        for port in ports {
            self.enter();
            let message = events::executed(look, &self.feed.state);
            let answer = self.instance.plumb(port, &message).await?;
            self.commit().await?;
            match answer {
                Ok(false) => {}
                Ok(true) => return Ok(true),
                Err(error) => {
                    self.pending.command_failed(look, &self.feed.state, &error);
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// An instance with unfinished programs or commands stays, since its successor could not finish
    /// them.
    fn needs_renewal(&mut self) -> bool {
        let cap = self.config.loaded.manifest.memory_len;
        let is_busy = self.pending.undecided() > 0;
        self.wear
            .is_worn(Wear::of(&self.config.status), cap, is_busy)
            && self.execs.is_empty()
            && self.instance.guest().inputs.is_empty()
            && self.instance.guest().requests.is_idle()
            && !self.pending.has_running()
    }

    /// Stops the instance, and returns its saved state.
    pub(super) async fn retire(mut self) -> Option<Vec<u8>> {
        // Tools cannot rely on either call, so failures are ignored.
        let saved = self.instance.suspend().await.unwrap_or_default();
        drop(self.instance.stop().await);
        let (len, most) = (saved.as_ref()?.len(), limits::KNOWN_LEN_MAX);
        if len > most {
            let line = format!("dropped {len} bytes of saved state; the limit is {most}");
            self.config.log.push_host(&line);
            return None;
        }
        saved
    }
}

fn log_error(config: &Config, mail: &Mail) {
    config.log.push_host(&match mail {
        Mail::Message(ServerMessage::Reply {
            answer: Err(error), ..
        }) => format!("a request was refused: {error}"),
        Mail::Message(ServerMessage::Error { error, .. }) => format!("session error: {error}"),
        _ => return,
    });
}

/// Ends a watch whose directory the tool may no longer read.
fn recheck_watch(guest: &mut Guest, callback: Callback) -> Callback {
    let Callback::Changed(id, _) = callback else {
        return callback;
    };
    let Some(Pending::Scan(scan)) = guest.requests.pending.get(&id) else {
        return callback;
    };
    let directory = scan.directory.clone();
    files::Host::kind(guest, directory)
        .map_or_else(|why| Callback::Finished(id, Err(why)), |_| callback)
}
