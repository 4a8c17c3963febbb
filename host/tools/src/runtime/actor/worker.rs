//! The event loop of one instance: it makes one call at a time, and commits each call's effects.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use apex_daemon::caller;
use apex_daemon::channels::reply::{Delivery, Response};
use apex_daemon::channels::tool_channel::Port;
use apex_daemon::channels::tool_port::ToolPort;
use apex_daemon::tasks;
use apex_replica::ids::{AttachmentId, BufferId, ExecId, RequestId, Shard};
use apex_replica::model::entry::Exec;
use apex_replica::model::records::TOOL_TERMINALS;
use apex_replica::model::tool::ToolRole;
use apex_replica::protocol::channel::ToTool;
use apex_replica::protocol::highlight::Source;
use apex_replica::protocol::overlay::{self, Update};
use apex_replica::protocol::request::{CommandRequest, TerminalRequest};
use apex_replica::protocol::{ClientMessage, ServerMessage};
use apex_replica::settings::roles::Site;
use tokio::time::{Instant, sleep_until};

use super::commands::{RunningCommands, disown, errors_window, is_for};
use super::config::{Config, End};
use super::connection::Connection;
use super::consoles;
use super::execs::Execs;
use super::feed::{Attempt, Feed, Step};
use super::long_call::Attendant;
use super::pending::PendingRequests;
use super::renewal::Usage;
use super::serving::Serving;
use super::sleep::{Sleeper, check_triggers, holds_nothing};
use crate::limits;
use crate::log::visible;
use crate::packages::keys;
use crate::permissions::capability::Cap;
use crate::runtime::bindings::Error;
use crate::runtime::bindings::wit::editor::Host as _;
use crate::runtime::effects::{Action, CommandResult, Effect};
use crate::runtime::engine::Meter;
use crate::runtime::events::{self, ToolEvent};
use crate::runtime::exports::{Callback, HeldPut};
use crate::runtime::files::{Changed, Files};
use crate::runtime::guest::Guest;
use crate::runtime::imports::HighlightJob;
use crate::runtime::instance::{Budget, Instance};
use crate::runtime::replica::{Batch, Ignored};
use crate::runtime::requests::Pending;
use crate::runtime::side_event::{BatchItem, SideEvent};
use crate::runtime::stream::ChildEvent;
use crate::runtime::subscription::Subscription;
use crate::runtime::{changes, imports, services};

enum Event {
    Stop,
    /// The tool has had no call for its `idle-seconds`.
    Quiet,
    /// The tool is idle, and its memory has grown.
    Swollen,
    Mail,
    Entries,
    Files,
    Trust,
    /// Events for the tool that are not log entries.
    Unlogged(Vec<BatchItem>),
    Callback(Callback),
    Ui(AttachmentId, ToTool),
    Call(services::Call),
}

/// It borrows the state that outlives an instance, and owns the state that is lost in a crash.
pub(super) struct Worker<'w, 'a> {
    config: &'a Config,
    connection: &'w mut Connection<'a>,
    feed: &'w mut Feed<'a>,
    pending: &'w mut PendingRequests,
    instance: Instance,
    subscription: Subscription,
    command_names: Vec<String>,
    execs: Execs,
    running: RunningCommands,
    serving: Serving,
    /// Watches the open files, for a tool that may reload them.
    files: Option<Files>,
    usage_at_start: Usage,
    /// When to check whether the tool can go back to sleep.
    quiet_at: Option<Instant>,
    release_at: Option<Instant>,
    /// Receives messages from UIs.
    port: Port,
}

impl<'w, 'a> Worker<'w, 'a> {
    /// Creates and starts an instance, which resumes from `saved` and gets its first `reset`.
    /// A tool that has slept brings its port.
    pub(super) async fn start(
        config: &'a Config,
        connection: &'w mut Connection<'a>,
        feed: &'w mut Feed<'a>,
        pending: &'w mut PendingRequests,
        saved: &mut Option<Vec<u8>>,
        port: Option<Port>,
    ) -> Result<Self, End> {
        let (tool, status) = (&config.tool, &config.status);
        let (name, manifest) = (&tool.name, tool.code.manifest());
        let unloadable = |why| {
            End::Failed(format!(
                "failed to start: {why}; retry with `apex tool reload {name}`"
            ))
        };
        let loaded = tool.code.load().await.map_err(unloadable)?;
        let memory_len = Arc::clone(&status.memory_len);
        let meter = Meter::new(manifest.memory_len, memory_len, Arc::clone(&tool.log));
        let identity = Arc::clone(&pending.identity);
        let mut guest = Guest::new(identity, Arc::clone(&feed.state), meter);
        pending.consoles.adopt(&feed.state);
        consoles::follow(pending, &mut guest, &feed.state);
        let data = guest.into_store_data().map_err(End::Failed)?;
        let prefix = format!("tool.{name}.");
        let settings = feed.state.meta().settings.iter();
        let settings: Vec<(String, String)> = settings
            .filter(|(key, _)| key.starts_with(&prefix))
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect();
        pending.command = None;
        pending.remove_all_rules();
        pending.remove_keymaps(&feed.state);
        status.calls.fetch_add(1, Ordering::Relaxed);
        let mut instance = Instance::new(loaded, data, Arc::clone(&status.busy_ns)).await?;
        let refused = |error: Error| {
            let why = visible(&config.tool.log.mask(&error.message), 500);
            End::Failed(match loaded.is_script() {
                true => format!("failed to start: {why}"),
                false => format!("failed to start: {why}; retry with `apex tool reload {name}`"),
            })
        };
        let interest = instance.start(&settings).await?.map_err(refused)?;
        // Each call discards the effects that were not taken after the one before.
        let mut effects = std::mem::take(&mut instance.guest().effects);
        if let Some(saved) = saved.take() {
            instance.resume(&saved).await?;
            effects.append(&mut instance.guest().effects);
        }
        let patterns = imports::followable(instance.guest(), &interest.follow).map_err(refused)?;
        let commands = instance.list_commands().await?;
        if let Some(triggers) = &manifest.start {
            check_triggers(triggers, &commands, instance.guest())
                .map_err(|why| End::Failed(format!("failed to start: {why}")))?;
        }
        instance.guest().effects.splice(..0, effects);
        pending.register_commands(&commands, manifest, &feed.state);
        let may_reload = manifest.wants_caps().contains(&Cap::Get) && !config.is_dry_run();
        let identity = Arc::clone(&instance.guest().identity);
        let may_see = Box::new(move |name: &str| identity.check_secret_buffer(name).is_ok());
        let mut worker = Self {
            subscription: Subscription::new(
                patterns,
                tool.permissions.clone(),
                may_see,
                &feed.state,
            ),
            command_names: commands.into_iter().map(|command| command.name).collect(),
            execs: Execs::default(),
            running: RunningCommands::default(),
            serving: Serving::default(),
            files: may_reload.then(|| Files::new(&feed.state)),
            usage_at_start: Usage::default(),
            quiet_at: quiet_deadline(config),
            release_at: None,
            port: port.unwrap_or_else(|| config.link.channel.connect(pending.identity.me)),
            config,
            connection,
            feed,
            pending,
            instance,
        };
        let names = worker.command_names.clone();
        let mut mistakes = keys::warnings(&manifest.keys, &names);
        mistakes.extend(worker.instance.guest().keymaps.set_commands(names));
        mistakes.iter().for_each(|line| config.log(line));
        worker.commit().await?;
        worker.pending.claim_languages(&manifest.languages);
        worker.apply_reset().await?;
        worker.pending.mark_started(config.launch);
        (config.report_commands)(worker.command_names.clone());
        // The session must have the commands by the time that the tool counts as running.
        worker.connection.send(worker.pending).await?;
        worker.usage_at_start = Usage::of(status);
        Ok(worker)
    }

    /// Runs until the instance should be retired, and returns why. After an error it is unusable.
    pub(super) async fn run(&mut self) -> Result<End, End> {
        loop {
            self.catch_up().await?;
            self.serve_consoles().await?;
            self.refresh_keymaps();
            self.connection.send(self.pending).await?;
            if self.needs_renewal() {
                return Ok(End::Renewed);
            }

            let is_at_work = &self.config.status.is_at_work;
            is_at_work.store(self.is_at_work(), Ordering::Relaxed);
            let event = self.next_event().await?;
            is_at_work.store(true, Ordering::Relaxed);
            match event {
                Event::Stop => return Ok(End::Stopped),
                Event::Quiet if self.may_sleep() => return Ok(End::Idle),
                Event::Quiet => self.quiet_at = quiet_deadline(self.config),
                Event::Swollen => {
                    self.apply(vec![SideEvent::MemoryRequested.into()]).await?;
                    self.release_at = None;
                }
                Event::Mail => self.read_mail().await?,
                Event::Entries => {}
                Event::Files => self.report_files().await?,
                Event::Callback(callback) => self.callback(callback).await?,
                Event::Unlogged(events) => self.apply(events).await?,
                Event::Call(call) => self.answer(call).await?,
                Event::Ui(ui, ToTool::Overlay(_, overlay::Event::Highlight(id, source))) => {
                    self.highlight(ui, id, &source).await?;
                }
                Event::Ui(_, ToTool::Choice(_, id, choice)) => {
                    let answer = self.instance.guest().questions.answer(id, choice);
                    self.flush_overlays();
                    self.apply(Vec::from_iter(answer)).await?;
                }
                Event::Ui(ui, message) => {
                    self.report_input(ui, &message).await?;
                    let guest = self.instance.guest();
                    guest.state.clone_from(&self.feed.state);
                    let opener = guest.overlays.dialogs.get(&ui).map(|it| it.call);
                    match imports::overlay_event(guest, ui, &message) {
                        Some(overlay::Event::Accepted { request, index, .. }) => {
                            let event = SideEvent::CompletionAccepted { request, index };
                            self.apply(vec![event.into()]).await?;
                        }
                        Some(overlay::Event::Hover(request)) => {
                            let event = SideEvent::HoverRequested(request);
                            self.apply(vec![event.into()]).await?;
                        }
                        Some(event) => {
                            self.pending.command = opener;
                            self.callback(Callback::Overlay(event)).await?;
                            self.pending.command = None;
                        }
                        None => {}
                    }
                    self.flush_overlays();
                }
                Event::Trust => {
                    let children = &self.instance.guest().children;
                    children.kill_untrusted(|root| self.pending.trust.is_trusted(root));
                    let answers = self.pending.take_trust_answers();
                    self.apply(answers).await?;
                }
            }
        }
    }

    async fn next_event(&mut self) -> Result<Event, End> {
        // A dry run prints the tool's reaction to each entry before it adds the next.
        let needs_all = self.subscription.contains(Shard::Meta) || self.config.is_dry_run();
        let ignored = Ignored {
            typing: false,
            commands_except: (!needs_all).then(|| Arc::clone(&self.config.tool.name)),
        };

        let guest = self.instance.guest();
        let timer = async {
            let started = guest.timers.iter();
            let (at, tag) = started.filter_map(|(tag, at)| at.zip(Some(*tag))).min()?;
            sleep_until(at).await;
            guest.timers.remove(&tag).map(|_| tag)
        };
        let files = async {
            self.files.as_mut()?.wait().await;
            Some(())
        };
        let quiet = async {
            sleep_until(self.quiet_at?).await;
            Some(())
        };
        let swollen = async {
            sleep_until(self.release_at?).await;
            Some(())
        };
        Ok(tokio::select! {
            biased;
            () = self.config.stopped() => Event::Stop,
            () = self.pending.trust.changed() => Event::Trust,
            received = self.connection.receive() => received.map(|()| Event::Mail)?,
            () = self.config.backlog.wait(ignored) => Event::Entries,
            (ui, message) = self.port.receive(&self.feed.state) => Event::Ui(ui, message),
            event = guest.decorator.event() => Event::Unlogged(vec![event]),
            events = guest.repositories.events() => Event::Unlogged(events),
            Some(tag) = timer => Event::Callback(Callback::Timer(tag)),
            (id, event) = guest.children.next() => Event::Callback(Callback::Child(id, event)),
            Some(()) = files => Event::Files,
            Some(callback) = guest.requests.next() => Event::Callback(callback),
            call = guest.provider.next(&self.feed.state) => Event::Call(call),
            Some(()) = swollen => Event::Swollen,
            Some(()) = quiet => Event::Quiet,
        })
    }

    /// Prepares the guest for a call.
    fn enter(&mut self) {
        self.quiet_at = quiet_deadline(self.config);
        self.config.status.calls.fetch_add(1, Ordering::Relaxed);
        let guest = self.instance.guest();
        guest.state = Arc::clone(&self.feed.state);
        guest.undecided = self.pending.undecided_count();
        consoles::follow(self.pending, guest, &self.feed.state);
    }

    /// Returns the instance and the attendant for a call, which may work on a command.
    fn call_for(&mut self, command: Option<u64>) -> (&mut Instance, Attendant<'_, 'a>) {
        // Nobody could cancel a call in a dry run.
        let command = command.filter(|_| !self.config.is_dry_run());
        let attendant = Attendant {
            work: command.and_then(|call| self.running.work_on(call)),
            connection: self.connection,
            pending: self.pending,
            running: &mut self.running,
        };
        (&mut self.instance, attendant)
    }

    /// Performs the effects of the call that returned. Its messages wait in `pending`.
    async fn commit(&mut self) -> Result<(), End> {
        self.save_values().await;
        let served = self.pending.command;
        let guest = self.instance.guest();
        let usage = Usage::of(&self.config.status);
        self.release_at = usage.release_at(self.usage_at_start);
        let commands = self.serving.attribute(served, &guest.effects);
        for attributed in guest.effects.iter().zip(&commands) {
            if let (Effect::AddressPopup(id), Some(call)) = attributed {
                guest.overlays.address_popup(*id, *call);
            }
        }
        self.flush_overlays();
        let (guest, pending, mut patterns) = (self.instance.guest(), &mut *self.pending, None);
        guest
            .segments
            .flush(&self.config.link.channel, pending.identity.me);
        for (effect, command) in guest.effects.drain(..).zip(commands) {
            pending.command = command;
            if effect.needs_grant() && self.config.tool.permissions.is_revoked() {
                continue;
            }
            match effect {
                Effect::Propose(id, changes) => pending.propose(id, changes),
                Effect::Notify(number, level, text) => pending.notify(number, level, text),
                Effect::ClearNotice(number) => pending.clear_notice(number),
                Effect::AddRule(number, op) => pending.add_rule(number, op),
                Effect::RemoveRule(number) => pending.remove_rule(number),
                Effect::Set(setting) => pending.set(setting),
                Effect::Console(name, request) => pending.consoles.request(name, request),
                Effect::Bind(setting) => pending.set_keymap(setting),
                Effect::Step(call, step) => self.running.step(call, step, pending),
                Effect::AskTrust(root, need) => pending.ask_trust(&root, &need),
                Effect::AskAccess(access) => pending.ask_access(access),
                Effect::AwaitTrust(topic) => pending.trust.refused(topic),
                Effect::Print(call, text) => self.running.print(call, text, pending),
                Effect::Finish(call, result) => self.running.finish(call, result, pending),
                Effect::Follow(new) => patterns = Some(new),
                Effect::StartTimer(tag, delay) => {
                    let timer = guest.timers.entry(tag);
                    timer.and_modify(|at| *at = Some(Instant::now() + delay));
                }
                Effect::Type(term, bytes) => {
                    let bytes = bytes.into();
                    let input = ClientMessage::tell(TerminalRequest::Type(term, bytes));
                    pending.outgoing.push(input);
                }
                Effect::StartChild(id) => {
                    let child = guest.children.get(id).expect("the import has added it");
                    self.config.log(&format!("runs {:#}", child.launch.program));
                    let mut variables = Vec::new();
                    if let Some(command) = command.map(ExecId::new) {
                        variables.push(caller::tool_variable(self.config.session, command));
                        variables.push(("APEX_SESSION", self.feed.state.meta().label.clone()));
                    }
                    child.start(variables);
                }
                Effect::KillChild(id) => guest.children.kill(id),
                Effect::Run(action) => action.run(),
                Effect::Defer(action) => pending.defer(action),
                Effect::Serve(_)
                | Effect::Await(_)
                | Effect::OpenStream(_)
                | Effect::AddressPopup(_) => {}
            }
        }
        pending.command = served;
        pending.steps.awaits_change = guest.requests.affect_keys();
        match patterns.and_then(|new| self.subscription.change(new, &self.feed.state)) {
            Some(reset) => Box::pin(self.apply(vec![reset])).await,
            None => Ok(()),
        }
    }

    fn refresh_keymaps(&mut self) {
        let (keymaps, me) = (&mut self.instance.guest().keymaps, self.pending.identity.me);
        for setting in keymaps.refresh(me, &self.config.tool.permissions) {
            self.pending.set_keymap(setting);
        }
    }

    /// Comes before a call's other effects, so that a finished command has stored its values.
    async fn save_values(&mut self) {
        for warning in self.instance.guest().save_values().await {
            self.config.log(&warning);
            self.pending
                .warn(format!("{}: {warning}", self.config.tool.name));
        }
    }

    fn flush_overlays(&mut self) {
        let overlays = &mut self.instance.guest().overlays;
        overlays.flush(&self.config.link.channel, self.pending.identity.me);
        let questions = &mut self.instance.guest().questions;
        questions.flush(&self.config.link.channel, self.pending.identity.me);
    }

    /// Delivers the user's messages, and sends what the calls so far have written.
    async fn serve_consoles(&mut self) -> Result<(), End> {
        consoles::follow(self.pending, self.instance.guest(), &self.feed.state);
        for name in self.pending.consoles.names() {
            if !imports::may_use_console(self.instance.guest(), &name) {
                continue;
            }
            while self.instance.receivers().receives_messages()
                && let Some(input) = self.pending.consoles.take_input(&self.feed.state, &name)
            {
                self.pending.set_lasting(input.receipt);
                let message = SideEvent::MessageSent {
                    console: name.clone(),
                    text: input.text.clone(),
                };
                let applied = self.apply(vec![message.into()]).await;
                applied.inspect_err(|_| {
                    consoles::keep_unhandled(self.pending, name.clone(), &input.text);
                })?;
            }
            consoles::update(self.pending, self.instance.guest(), &self.feed.state, &name);
        }
        Ok(())
    }

    async fn follow_panels(&mut self) -> Result<(), End> {
        let guest = self.instance.guest();
        if guest.panels.by_name.is_empty() {
            return Ok(());
        }
        guest.state.clone_from(&self.feed.state);
        imports::follow_panels(guest);
        self.commit().await
    }

    /// Delivers the backlog, batch by batch.
    async fn catch_up(&mut self) -> Result<(), End> {
        while let Some(step) = self.feed.step() {
            match step {
                Step::Apply(batch, attempt) => {
                    if attempt == Attempt::First {
                        let ops = batch.events().filter_map(ToolEvent::meta_op);
                        ops.for_each(|op| self.pending.observe(op, &batch.state));
                    }
                    self.apply_batch(batch).await?;
                    self.connection.send(self.pending).await?;
                }
                Step::Reset => {
                    self.pending.interrupt_commands(&self.feed.state);
                    self.subscription.rematch(&self.feed.state);
                    if let Some(files) = &mut self.files {
                        files.follow(&self.feed.state);
                    }
                    self.apply_reset().await?;
                    self.follow_panels().await?;
                }
            }
            if *self.config.stop.borrow() || self.needs_renewal() {
                break;
            }
        }
        // The state of the last call would keep closed files in memory.
        self.instance.guest().state.clone_from(&self.feed.state);
        apex_sys::allocator::release_soon();
        Ok(())
    }

    async fn apply_batch(&mut self, batch: Batch) -> Result<(), End> {
        let me = self.pending.identity.me;
        let mut entries = Vec::with_capacity(batch.count());
        for event in batch.events() {
            let skipped = &self.instance.guest().skipped;
            self.subscription
                .filter(event, &batch.state, skipped, &mut entries);
            if event.is_command_of_another(&self.config.tool.name) {
                continue;
            }
            match event.exec() {
                Some((exec, true)) => self.execs.push_lookup(exec.clone(), &batch.state, me),
                Some((exec, false)) => self.execs.push_command(exec.clone()),
                None => {}
            }
        }
        // The call sees the new state. After a crash, the next instance starts from the old one.
        let before = std::mem::replace(&mut self.feed.state, Arc::clone(&batch.state));
        if let Some(files) = &mut self.files {
            if batch.events().any(ToolEvent::affects_files) {
                files.follow(&batch.state);
            }
            files.follow_edits(&batch.state);
        }
        let applied = self.apply(entries).await;
        applied.inspect_err(|_| self.feed.state = before)?;
        self.feed.commit(batch.state, batch.upto);
        self.follow_panels().await?;
        // A command such as "cancel" must not overtake the message before it.
        self.serve_consoles().await?;
        while let Some(exec) = self.execs.next_command(&self.feed.state) {
            self.pending.command = Some(exec.id.raw());
            self.dispatch_command(&exec).await?;
        }
        while let Some((exec, ports)) = self.execs.next_lookup(&self.feed.state) {
            self.pending.command = Some(exec.id.raw());
            let is_handled = self.offer_lookup(&exec, &ports).await?;
            self.pending.claim(exec.id, is_handled);
        }
        self.pending.command = None;
        Ok(())
    }

    async fn apply_reset(&mut self) -> Result<(), End> {
        let reset = self.subscription.reset(&self.feed.state);
        self.apply(Vec::from_iter(reset)).await
    }

    /// Delivers a batch, unless the tool has no export for any of it.
    async fn apply(&mut self, entries: Vec<BatchItem>) -> Result<(), End> {
        self.apply_for(None, entries).await
    }

    /// Like [`Self::apply`], for events that a command has waited for.
    async fn apply_for(
        &mut self,
        command: Option<u64>,
        entries: Vec<BatchItem>,
    ) -> Result<(), End> {
        let receivers = self.instance.receivers();
        if !entries.iter().any(|item| receivers.receives(item)) {
            return Ok(());
        }
        self.enter();
        let (config, count) = (self.config, entries.len() as u64);
        let (instance, attendant) = self.call_for(command);
        let budget = attendant.budget();
        let answer = attendant
            .attend(pin!(instance.apply(entries, budget)))
            .await?;
        config.status.entries.fetch_add(count, Ordering::Relaxed);
        if let Err(error) = answer {
            let (name, message) = (
                &config.tool.name,
                visible(&config.tool.log.mask(&error.message), 500),
            );
            config.log(&format!("failed to process events: {message}"));
            self.pending.warn(format!("{name}: {message}"));
        }
        self.commit().await
    }

    /// Reports a key that a command has waited for, or the end of a mode.
    async fn report_input(&mut self, ui: AttachmentId, message: &ToTool) -> Result<(), End> {
        let guest = self.instance.guest();
        guest.state.clone_from(&self.feed.state);
        for (call, event) in imports::input_events(guest, ui, message) {
            let served = std::mem::replace(&mut self.pending.command, call);
            self.apply_for(call, vec![event]).await?;
            self.pending.command = served;
        }
        Ok(())
    }

    /// Reports the open files that other programs have changed.
    async fn report_files(&mut self) -> Result<(), End> {
        // The events for apex's own writes must come first.
        self.catch_up().await?;
        let (config, Some(files)) = (self.config, &mut self.files) else {
            return Ok(());
        };
        let mut changed = files.changed(&self.feed.state, &config.link.known).await;
        if let Some(warning) = files.take_warning() {
            let name = &config.tool.name;
            self.pending.warn(format!("{name}: {warning}"));
        }
        changed.retain(|it| self.subscription.contains(Shard::Buffer(it.buffer)));
        let entries = changed.into_iter().map(Changed::into_item).collect();
        self.apply(entries).await
    }

    async fn read_mail(&mut self) -> Result<(), End> {
        // Entries that preceded an outcome are delivered before it.
        self.catch_up().await?;
        let mut sent = Instant::now();
        while let Some(delivery) = self.connection.pop() {
            match delivery {
                Delivery::Message(ServerMessage::ProposeResult { id, outcome })
                    if !self.pending.consoles.has_proposed(id) =>
                {
                    let (kinds, guest) = (self.pending.decided(id), self.instance.guest());
                    if guest.panels.decided(&self.feed.state, id, outcome.is_ok()) {
                        self.follow_panels().await?;
                    } else if let Some(kinds) = kinds {
                        let outcome = changes::decided(outcome, &kinds);
                        self.call(&Callback::Decided(id.raw(), outcome)).await?;
                    }
                }
                Delivery::Message(ServerMessage::Reply { request, answer })
                    if ToolPort::issued(request) =>
                {
                    self.take_response(request, answer).await?;
                }
                delivery => {
                    log_error(self.config, &delivery);
                    self.pending.receive(delivery)?;
                }
            }
            if sent.elapsed() > Duration::from_micros(limits::SEND_US) {
                self.connection.send(self.pending).await?;
                sent = Instant::now();
            }
        }
        Ok(())
    }

    async fn take_response(&mut self, request: RequestId, answer: Response) -> Result<(), End> {
        let requests = &mut self.instance.guest().requests;
        if let Some(Pending::Comparison(change)) = requests.pending.get(&ToolPort::number(request))
            && change.opens
            && let Err(error) = &answer
        {
            self.pending
                .warn(format!("cannot show {}: {}", change.name, error.message));
        }
        let terminal_count = requests.terminals.len();
        let callback = requests.replied(request, answer);
        if requests.terminals.len() != terminal_count {
            let texts = requests.terminals.iter().map(|it| it.text()).collect();
            self.pending
                .set(TOOL_TERMINALS.at(self.pending.identity.me).set(texts));
        }
        self.pending.steps.awaits_change = requests.affect_keys();
        match callback {
            // Otherwise a hook could propose the same fix again while its first is undecided.
            Some(callback @ Callback::BeforePut(_)) => {
                let queue = requests.callbacks();
                self.pending.defer(Action::new(move || {
                    tasks::spawn(async move { drop(queue.send(callback).await) });
                }));
                Ok(())
            }
            Some(callback) => self.callback(callback).await,
            None => Ok(()),
        }
    }

    /// Makes a callback, unless the grant was revoked or its request was cancelled.
    async fn callback(&mut self, callback: Callback) -> Result<(), End> {
        let guest = self.instance.guest();
        if let Callback::Child(id, ChildEvent::Exited(..)) = callback {
            guest.askpass.end_program(id);
        }
        let callback = imports::redact(guest, callback);
        if self.config.tool.permissions.is_revoked() || !guest.requests.accept(&callback) {
            return Ok(());
        }
        let Callback::BeforePut(put) = callback else {
            return self.call(&callback).await;
        };
        self.enter();
        if !may_hook(self.instance.guest(), put)
            || self.instance.callback(&callback, Budget::Usual).await?
        {
            self.instance.guest().continue_put(put.id);
        }
        self.commit().await
    }

    async fn call(&mut self, callback: &Callback) -> Result<(), End> {
        self.enter();
        let command = match callback {
            // The command has opened the dialog.
            Callback::Overlay(
                overlay::Event::Picked(..)
                | overlay::Event::Submitted(..)
                | overlay::Event::Cancelled(_),
            ) => self.pending.command,
            _ => self.serving.awaiter(callback),
        };
        let (instance, attendant) = self.call_for(command);
        let budget = attendant.budget();
        attendant
            .attend(pin!(instance.callback(callback, budget)))
            .await?;
        self.pending.command = self.serving.of_callback(callback).or(self.pending.command);
        self.commit().await?;
        self.pending.command = None;
        Ok(())
    }

    /// Answers another tool's call, with only the permissions that both have.
    async fn answer(&mut self, call: services::Call) -> Result<(), End> {
        self.enter();
        let guest = self.instance.guest();
        let own = match imports::answering_identity(guest, &call) {
            Ok(limited) => std::mem::replace(&mut guest.identity, limited),
            Err(denial) => {
                drop(call.reply.send(Err(denial)));
                return Ok(());
            }
        };
        let answer = match imports::check_call(guest, &call) {
            Ok(()) => self.instance.answer(&call.message).await?,
            Err(error) => Err(error),
        };
        let guest = self.instance.guest();
        let answer = imports::check_call(guest, &call).and(answer);
        guest.identity = own;
        let deferred = guest.deferred.take_requested().filter(|_| answer.is_ok());
        self.commit().await?;
        let Some(id) = deferred else {
            drop(call.reply.send(answer));
            return Ok(());
        };
        self.instance.guest().deferred.insert(id, call);
        self.apply(vec![SideEvent::Deferred(id).into()]).await
    }

    async fn highlight(&mut self, ui: AttachmentId, id: u64, source: &Source) -> Result<(), End> {
        self.enter();
        let mut styles = Vec::new();
        let (config, jobs) = (
            self.config,
            HighlightJob::all(self.instance.guest(), source),
        );
        for job in &jobs {
            (config.report_language)(job.language.clone());
        }
        let is_own = match HighlightJob::claimant(&jobs, self.feed.state.meta()) {
            Some(tool) => tool == &*config.tool.name,
            None => config.tool.code.manifest().languages.is_empty(),
        };
        for job in jobs.into_iter().filter(|_| is_own) {
            job.split(&self.instance.highlight(&job).await?, &mut styles);
            self.commit().await?;
        }
        if styles.iter().any(|part| !part.is_empty()) {
            let overlays = &mut self.instance.guest().overlays;
            // The styles are within the limits of an update.
            drop(overlays.push(Some(ui), Update::Highlighted(id, styles)));
            self.flush_overlays();
        }
        Ok(())
    }

    async fn dispatch_command(&mut self, exec: &Exec) -> Result<(), End> {
        let word = exec.text.split_whitespace().next().unwrap_or_default();
        let is_declared = self.command_names.iter().any(|name| name == word);
        let is_own = is_for(&self.config.tool.name, is_declared, exec, &self.feed.state);
        if is_own && is_declared {
            self.run_command(word, exec).await?;
        } else if is_own {
            let interrupted = CommandRequest::ToolInterrupted(exec.id);
            self.pending.notify_script(interrupted);
        } else if is_declared {
            self.pending.notify_script(disown(exec));
        }
        Ok(())
    }

    async fn run_command(&mut self, name: &str, exec: &Exec) -> Result<(), End> {
        while let Some(change) = self.port.take_mode(exec.asked_by) {
            self.report_input(exec.asked_by, &change).await?;
        }
        let call = exec.id.raw();
        self.enter();
        let (origin, state) = (self.port.take_origin(exec), &self.feed.state);
        let request = origin.as_ref().map(|it| it.request);
        self.running.begin(exec, origin.as_ref(), state);
        let selections = origin.as_ref().and_then(|it| it.selections.as_ref());
        let guest = self.instance.guest();
        guest.panels.begin_command(state, exec, selections);
        guest.calls.begin(exec, origin, state);
        self.serving.begin(call, exec.asked_by);
        self.instance.guest().requests.begin_command(call);
        if self.config.link.channel.is_subscribed(exec.asked_by) {
            let overlays = &mut self.instance.guest().overlays;
            overlays.begin_command(name, exec, request);
        }
        let mut executed = events::executed(exec, &self.feed.state);
        if let Some(at) = self.instance.guest().calls.primary(call, &self.feed.state) {
            executed.body_selection = at.into();
        }
        let (instance, attendant) = self.call_for(Some(call));
        let budget = attendant.budget();
        let answer = attendant
            .attend(pin!(instance.run(name, &executed, budget)))
            .await;
        let answer = answer.inspect_err(|end| {
            let End::Crashed(crash) = end else { return };
            let tool = &self.config.tool.name;
            let error = format!("{crash}; see `apex tool log {tool}` for its output");
            let result = CommandResult::new(Some(error));
            self.running.finish(call, result, self.pending);
        })?;
        self.commit().await?;
        let guest = self.instance.guest();
        if !matches!(answer, Ok(false)) {
            self.serving.end(call);
            guest.requests.output_lens.remove(&call);
            let result = guest.end_command(call, answer.err());
            self.running.finish(call, result, self.pending);
            self.flush_overlays();
        }
        Ok(())
    }

    /// Offers a lookup to each port in turn, and returns whether one handled it.
    async fn offer_lookup(&mut self, lookup: &Exec, ports: &[String]) -> Result<bool, End> {
        // A lookup must not reveal a buffer that the tool may not read.
        let (buffer, guest) = (self.feed.state.buffer(lookup.buffer), self.instance.guest());
        if buffer.is_none_or(|it| guest.check_buffer(Cap::Follow, it.name()).is_err()) {
            return Ok(false);
        }
        for port in ports {
            self.enter();
            let message = events::executed(lookup, &self.feed.state);
            let answer = self.instance.plumb(port, &message).await;
            let answer = answer.inspect_err(|crash| {
                let window = errors_window(lookup, &self.feed.state);
                self.pending.show_error(window, &crash.to_string());
                self.pending.claim(lookup.id, true);
            })?;
            self.commit().await?;
            if let Err(error) = &answer {
                let window = errors_window(lookup, &self.feed.state);
                self.pending.show_error(window, &error.message);
            }
            if !matches!(answer, Ok(false)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// An instance with unfinished programs or commands stays, since its successor could not finish
    /// them.
    fn needs_renewal(&mut self) -> bool {
        let (guest, usage) = (self.instance.guest(), Usage::of(&self.config.status));
        let is_busy = self.pending.undecided_count() > 0;
        usage.needs_renewal(self.usage_at_start, guest.meter.len_max(), is_busy)
            && self.has_no_work()
    }

    fn may_sleep(&mut self) -> bool {
        self.has_no_work()
            && holds_nothing(self.instance.guest())
            && self.pending.offers_only_commands()
            && Sleeper::of(self.config).is_some_and(|it| !it.is_needed(&self.feed.state))
    }

    fn has_no_work(&mut self) -> bool {
        !self.is_at_work() && self.instance.guest().children.count() == 0
    }

    /// Language servers only wait for requests, so they are not work in progress.
    fn is_at_work(&mut self) -> bool {
        let guest = self.instance.guest();
        let runs_programs = guest.children.count() > 0 && !guest.identity.provides(ToolRole::Code);
        let is_waiting = self.execs.is_empty()
            && self.running.is_empty()
            && guest.requests.is_idle()
            && guest.deferred.is_empty()
            && guest.questions.is_empty();
        runs_programs || !is_waiting
    }

    /// Stops the instance, and returns its saved state. UIs learn of it if the port is dropped.
    pub(super) async fn retire(mut self) -> (Option<Vec<u8>>, Port) {
        (self.stop().await, self.port)
    }

    async fn stop(&mut self) -> Option<Vec<u8>> {
        let saved = self.instance.stop().await?;
        let (len, most) = (saved.len(), limits::KNOWN_LEN_MAX);
        if len > most {
            let line = format!("dropped {len} bytes of saved state; the limit is {most}");
            self.config.log(&line);
            return None;
        }
        Some(saved)
    }
}

fn quiet_deadline(config: &Config) -> Option<Instant> {
    let seconds = Sleeper::of(config)?.triggers.idle_seconds?;
    Some(Instant::now() + Duration::from_secs(seconds.into()))
}

fn may_hook(guest: &Guest, put: HeldPut) -> bool {
    let buffer = guest.state.buffer(BufferId::new(put.buffer));
    buffer.is_some_and(|buffer| {
        let has = |cap| guest.check_buffer(cap, buffer.name()).is_ok();
        let site = Site::of_buffer(&guest.state, buffer);
        let tool = &*guest.identity.tool;
        // Whatever other roles a formatter has, only one formats.
        let is_replaced = if guest.identity.provides(ToolRole::Format) {
            site.holder(ToolRole::Format) != Some(tool)
        } else {
            site.excludes(tool)
        };
        buffer.version().raw() == put.version
            && has(Cap::Follow)
            && has(Cap::Propose)
            && !is_replaced
    })
}

fn log_error(config: &Config, delivery: &Delivery) {
    config.log(&match delivery {
        Delivery::Message(ServerMessage::Reply {
            answer: Err(error), ..
        }) => format!("a request was refused: {error}"),
        Delivery::Message(ServerMessage::Error { error, .. }) => format!("session error: {error}"),
        _ => return,
    });
}
