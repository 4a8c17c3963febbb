//! One tool in one session: one attachment, one instance at a time, one call at a time.
//!
//! 1. The instance may end at any call; the actor goes on. It starts a fresh one behind the last
//!    batch that was answered and tells the batch that ended it once more, then never again.
//! 2. Each call sees one state: that after the last entry that the tool was told.
//! 3. What a tool asked for leaves when its call has returned, together with what the calls right
//!    behind it ask for when they are short. Nothing waits for a call that is not there yet.

mod callbacks;
mod channel;
mod commands;
mod desk;
mod looks;
mod mail;
mod pace;
mod recovery;
mod renewal;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use apex_core::ids::{AttachmentId, ConnectionId, ProposalId, SessionId};
use apex_core::model::entry::{AttachmentKind, Exec};
use apex_core::model::proposal::Outcome;
use apex_core::model::state::State;
use apex_core::protocol::v2::extension::channel::ToTool;
use apex_core::protocol::v2::{ClientMessage, Hello, ServerMessage, SessionName, Takeover};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep, sleep_until};

use self::desk::Desk;
use self::looks::Look;
pub(super) use self::mail::{Mail, Registry};
use self::pace::Pace;
use self::renewal::Wear;
use super::bindings::{Entry, wit::types::Error};
use super::callbacks::Callback;
use super::changes;
use super::children::{Children, Deed};
use super::engine::Meter;
use super::events;
use super::events::Told;
use super::files::Files;
use super::guest::{Guest, Identity};
use super::imports::followable;
use super::instance::{Instance, Stop};
use super::loader::Loaded;
use super::membership::{Membership, reset};
use super::replica::{Backlog, Batch, Next};
use super::restarts::Restarts;
use super::starting::Start;
use super::status::{Doing, Status};
use crate::channel::Port;
use crate::seam::tools::ToolPort;
use crate::seam::{SessionGone, SessionLink};
use crate::tools::limits;
use crate::tools::log::{ToolLog, visible};
use crate::tools::packages::manifest::Cap;
use crate::tools::permissions::grants::Rights;
use crate::trust::TrustStore;

/// What an actor is made of.
pub(super) struct Part {
    /// The tool's name.
    pub(super) name: Arc<str>,
    /// The tool.
    pub(super) loaded: Arc<Loaded>,
    /// What it may do.
    pub(super) rights: Rights,
    /// The trust decisions; `None` in a replay.
    pub(super) trust: Option<TrustStore>,
    /// Its log.
    pub(super) log: Arc<ToolLog>,
    /// The session.
    pub(super) session: SessionId,
    /// The way into it.
    pub(super) link: SessionLink,
    /// What it has not been told.
    pub(super) backlog: Arc<Backlog>,
    /// Where its figures go.
    pub(super) status: Arc<Status>,
    /// Where to register a connection, so that answers find their way.
    pub(super) registry: Registry,
    /// First wait before it is started again, in milliseconds.
    pub(super) restart_wait_ms: u64,
    /// What the version before it knew.
    pub(super) inherited: Option<Vec<u8>>,
    /// Until when the version before it takes its place again if it ends.
    pub(super) trial_end: Option<Instant>,
    /// Lasts until it has started.
    pub(super) start: Option<Start>,
    /// It is told of a session that is over: no file is watched.
    pub(super) is_rehearsal: bool,
    /// True when it is to leave.
    pub(super) leave: watch::Receiver<bool>,
}

impl Part {
    /// Says what the tool is doing, to those who list tools and in the diary. That hears no reason:
    /// a tool's words may quote a text.
    fn say(&self, doing: Doing, note: impl Into<String>) {
        let attachment = self.status.attachment().map(AttachmentId::raw);
        let (id, tool) = (self.session, &*self.name);
        tracing::info!(tool, attachment, %id, "is {}", doing.word());
        self.status.say(doing, note);
    }
}

/// Why an actor ends.
#[derive(Debug)]
enum End {
    /// It was told to leave.
    Left,
    /// The session is gone.
    Gone,
    /// The tool is given up.
    Failed(String),
    /// The instance is done for; another one may follow.
    Stopped(Stop),
    /// The instance made room for another one.
    Renewed,
}

impl From<SessionGone> for End {
    fn from(SessionGone: SessionGone) -> Self {
        Self::Gone
    }
}

impl From<Stop> for End {
    fn from(stop: Stop) -> Self {
        Self::Stopped(stop)
    }
}

/// A batch that an instance ended on, to be told once more.
struct Suspect {
    batch: Batch,
    is_retold: bool,
}

/// What an actor waited for.
enum Wake {
    Leave,
    Mail(Option<Vec<Mail>>),
    Entries,
    Timer(u64),
    Child(u64, Deed),
    Files,
    Trust,
    Viewports(Arc<Entry>),
    Callback(Callback),
    Ui(AttachmentId, ToTool),
}

struct Actor {
    part: Part,
    connection: ConnectionId,
    mailbox: mpsc::UnboundedReceiver<Vec<Mail>>,
    identity: Identity,
    desk: Desk,
    pace: Pace,
    /// Mail that was taken from the mailbox and not looked at.
    mails: VecDeque<Mail>,
    /// The state after the last batch that was answered.
    seen: Arc<State>,
    suspect: Option<Suspect>,
    restarts: Restarts,
    /// What happened last, for the note of a running tool.
    history: String,
    /// What it knew when it left.
    known: Option<Vec<u8>>,
}

/// What an instance works with while it lives.
struct Life {
    instance: Instance,
    membership: Membership,
    commands: Vec<String>,
    /// Timers by tag.
    timers: BTreeMap<u64, Instant>,
    children: Children,
    /// Commands that wait for the text that they name.
    execs: VecDeque<Exec>,
    /// Looks that wait for the tool's turn.
    looks: Vec<Look>,
    /// The open files, for a tool that may have them read again.
    files: Option<Files>,
    /// How it began, to tell by when its memory has filled up.
    wear: Wear,
    /// Messages from UIs.
    port: Port,
}

/// Runs a tool in a session until it leaves. Returns what it knew, for the version after it.
pub(super) async fn run(part: Part) -> Option<Vec<u8>> {
    let status = Arc::clone(&part.status);
    let mut leave = part.leave.clone();
    let joined = tokio::select! {
        joined = Actor::join(part) => joined,
        _ = leave.wait_for(|leave| *leave) => return None,
    };
    let mut actor = match joined {
        Ok(actor) => actor,
        Err(End::Failed(why)) => {
            status.say(Doing::Failed, why);
            return None;
        }
        Err(_) => return None,
    };
    let end = tokio::select! {
        end = actor.work() => end,
        // Between calls the work ends by itself; a call gets this long.
        () = async {
            // The sender is dropped only by somebody who wants it to leave as well.
            drop(leave.wait_for(|leave| *leave).await);
            sleep(Duration::from_millis(limits::STOP_MS)).await;
        } => End::Left,
    };
    actor.leave(end).await;
    actor.known
}

impl Actor {
    /// Attaches to the session.
    async fn join(part: Part) -> Result<Self, End> {
        part.say(Doing::Starting, "attaching to the session");
        let connection = part.link.connect().await?;
        let (sender, mut mailbox) = mpsc::unbounded_channel();
        part.registry.add(connection, sender);
        let hello = Hello {
            session: SessionName::Id(part.session),
            kind: AttachmentKind::Tool,
            name: part.name.to_string(),
            takeover: Takeover::Watch,
            is_follower: false,
            resume: None,
        };
        part.link
            .send(connection, vec![ClientMessage::Hello(hello)])
            .await?;
        let mut mails = VecDeque::new();
        let me = loop {
            match mails.pop_front() {
                Some(Mail::Message(ServerMessage::Welcome(welcome))) => break welcome.attachment,
                Some(Mail::Message(ServerMessage::Error { error, .. })) => {
                    return Err(End::Failed(format!("the session refused it: {error}")));
                }
                Some(Mail::Message(_)) => {}
                Some(Mail::Closed(why)) => {
                    return Err(End::Failed(format!("the session refused it: {why}")));
                }
                None => mails.extend(mailbox.recv().await.ok_or(End::Gone)?),
            }
        };
        part.status.attach(me);
        let identity = Identity {
            tool: Arc::clone(&part.name),
            me,
            rights: part.rights.clone(),
            log: Arc::clone(&part.log),
            counters: Arc::default(),
            trust: part.trust.clone(),
            environments: part.link.environments.clone(),
            port: ToolPort::new(&part.link, connection),
        };
        let (seen, cursor) = part.backlog.start().await;
        let restarts = Restarts::new(part.restart_wait_ms);
        part.status.cursor.store(cursor, Ordering::Relaxed);
        Ok(Self {
            part,
            connection,
            mailbox,
            desk: Desk::new(&identity),
            identity,
            pace: Pace::new(Instant::now()),
            mails,
            seen,
            suspect: None,
            restarts,
            history: String::new(),
            known: None,
        })
    }

    /// Keeps instances going until the tool leaves or is given up.
    async fn work(&mut self) -> End {
        loop {
            match self.live().await {
                Err(End::Renewed) => {}
                Err(End::Stopped(stop)) => {
                    self.desk.abandon_commands(&self.identity, &self.seen);
                    // What the calls before the last one asked for stands.
                    if let Err(end) = self.send_desk().await {
                        return end;
                    }
                    if let Err(end) = self.recover(&stop).await {
                        return end;
                    }
                }
                Err(end) => return end,
                Ok(()) => return End::Left,
            }
        }
    }

    /// Detaches; what the tool set goes with it.
    async fn leave(&mut self, end: End) {
        self.part.registry.remove(self.connection);
        if let End::Failed(why) = &end {
            self.part.log.push_host(why);
            self.part.say(Doing::Failed, why.clone());
        }
        if matches!(end, End::Gone) {
            return;
        }
        let mut farewell = self.desk.farewell();
        farewell.push(ClientMessage::Detach);
        // When the session is gone, so is the attachment.
        let _ = self.part.link.send(self.connection, farewell).await;
    }

    /// Runs one instance from its start until it ends.
    async fn live(&mut self) -> Result<(), End> {
        let mut life = self.start().await?;
        let note = std::mem::take(&mut self.history);
        self.part.say(Doing::Running, note);
        drop(self.part.start.take());
        loop {
            self.tell(&mut life).await?;
            self.send_desk().await?;
            if self.is_worn(&mut life) {
                return Err(self.renew(life).await);
            }
            match self.next_wake(&mut life).await {
                Wake::Leave => {
                    self.known = self.retire(life).await;
                    return Ok(());
                }
                Wake::Mail(mails) => self.take_mails(&mut life, mails).await?,
                Wake::Entries => {}
                Wake::Timer(tag) => {
                    life.timers.remove(&tag);
                    self.enter(&mut life);
                    life.instance.fired(tag).await?;
                    self.carry_out(&mut life).await?;
                }
                Wake::Files => self.tell_files(&mut life).await?,
                Wake::Callback(callback) => self.call_back(&mut life, callback).await?,
                Wake::Ui(ui, message) => channel::receive(self, &mut life, ui, &message).await?,
                Wake::Viewports(event) => self.apply(&mut life, vec![event]).await?,
                Wake::Trust => {
                    let requests = &mut life.instance.guest().wishes;
                    let answers = self.desk.trust.review(&self.identity, requests);
                    self.carry_out(&mut life).await?;
                    self.apply(&mut life, answers).await?;
                }
                Wake::Child(id, deed) => {
                    if matches!(deed, Deed::Exited { .. }) {
                        life.instance.guest().inputs.remove(&id);
                        self.desk.trust.exited(id);
                    }
                    self.enter(&mut life);
                    life.instance.child(id, &deed).await?;
                    self.carry_out(&mut life).await?;
                }
            }
        }
    }

    /// Waits for what is to be done next.
    async fn next_wake(&mut self, life: &mut Life) -> Wake {
        let timer = life.timers.iter().map(|(tag, at)| (*at, *tag)).min();
        let fires = async {
            match timer {
                Some((at, tag)) => {
                    sleep_until(at).await;
                    tag
                }
                None => std::future::pending().await,
            }
        };
        let guest = life.instance.guest();
        tokio::select! {
            biased;
            _ = self.part.leave.wait_for(|leave| *leave) => Wake::Leave,
            () = self.desk.trust.changed() => Wake::Trust,
            mails = self.mailbox.recv() => Wake::Mail(mails),
            () = self.part.backlog.wait() => Wake::Entries,
            (ui, message) = life.port.receive(&self.seen) => Wake::Ui(ui, message),
            event = guest.decorator.viewport_event() => Wake::Viewports(event),
            tag = fires => Wake::Timer(tag),
            (id, deed) = life.children.next() => Wake::Child(id, deed),
            () = async {
                match &mut life.files {
                    Some(files) => files.wait().await,
                    None => std::future::pending().await,
                }
            } => Wake::Files,
            Some(callback) = guest.requests.next() => Wake::Callback(callback),
        }
    }

    /// Tells the instance which of the open files have changed.
    async fn tell_files(&mut self, life: &mut Life) -> Result<(), End> {
        // What apex wrote itself has been told by now.
        self.tell(life).await?;
        let Some(files) = &mut life.files else {
            return Ok(());
        };
        let changed = files.changed(&self.seen, &self.part.link.known).await;
        if let Some(warning) = files.take_warning() {
            self.desk.tell_user(&self.identity, warning);
        }
        let followed = changed
            .into_iter()
            .filter(|changed| life.membership.has(changed.buffer));
        let entries = followed.map(events::file_changed).map(Arc::new).collect();
        self.apply(life, entries).await
    }

    /// Makes an instance and gives it its start and its first `reset`.
    async fn start(&mut self) -> Result<Life, End> {
        let name = &self.part.name;
        let len_max = self.part.loaded.manifest.memory_len;
        let memory_len = Arc::clone(&self.part.status.memory_len);
        let meter = Meter::new(len_max, memory_len, Arc::clone(&self.part.log));
        let seen = Arc::clone(&self.seen);
        let guest = Guest::data(self.identity.clone(), seen, meter);
        let guest = guest.map_err(End::Failed)?;
        let own = format!("tool.{name}.");
        let settings = self.seen.meta().settings.iter();
        let settings: Vec<(String, String)> = settings
            .filter(|(key, _)| key.starts_with(&own))
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect();
        self.desk.forget_rules();
        self.count_call();
        let busy_ns = Arc::clone(&self.part.status.busy_ns);
        let mut instance = Instance::new(&self.part.loaded, guest, busy_ns).await?;
        instance.guest().decorator.exchange = self.part.link.channel.decorations();
        let refused = |error: &Error| {
            End::Failed(format!(
                "failed to start: {}; retry with `apex tool reload {}`",
                visible(&error.message, 500),
                self.part.name
            ))
        };
        let interest = instance
            .start(&settings)
            .await?
            .map_err(|error| refused(&error))?;
        // Each call discards the requests that were not taken after the one before.
        let mut requests: Vec<_> = instance.take_wishes().collect();
        if let Some(known) = self.part.inherited.take() {
            instance.resume(&known).await?;
            requests.extend(instance.take_wishes());
        }
        let patterns = followable(&interest.follow, instance.guest());
        let patterns = patterns.map_err(|error| refused(&error))?;
        let membership = Membership::new(patterns, self.part.rights.clone(), &self.seen);
        let commands = instance.list_commands().await?;
        instance.guest().wishes.splice(..0, requests);
        self.desk.offer(&commands, &self.identity);
        let commands = commands.into_iter().map(|one| one.name).collect();
        let timers = BTreeMap::new();
        let mut wants = self.part.loaded.manifest.wants.iter();
        let may_get = wants.any(|want| want.cap == Cap::Get) && !self.part.is_rehearsal;
        let mut life = Life {
            instance,
            membership,
            commands,
            timers,
            children: Children::new(),
            execs: VecDeque::new(),
            looks: Vec::new(),
            files: may_get.then(|| Files::new(&self.seen)),
            wear: Wear::default(),
            port: self.part.link.channel.connect(self.identity.me),
        };
        self.carry_out(&mut life).await?;
        self.tell_reset(&mut life).await?;
        life.wear = Wear::of(&self.part.status);
        Ok(life)
    }

    /// Tells the instance to read all that it follows anew.
    async fn tell_reset(&mut self, life: &mut Life) -> Result<(), End> {
        let Some(entry) = reset(life.membership.shards(), &self.seen) else {
            return Ok(());
        };
        self.apply(life, vec![Arc::new(entry)]).await
    }

    /// Tells the instance everything that waits, batch by batch.
    async fn tell(&mut self, life: &mut Life) -> Result<(), End> {
        loop {
            if let Some(suspect) = &mut self.suspect {
                if suspect.is_retold {
                    self.skip_suspect();
                    self.resynchronize(life).await?;
                    continue;
                }
                suspect.is_retold = true;
                let batch = suspect.batch.clone();
                self.tell_batch(life, &batch).await?;
                self.send_desk().await?;
            } else {
                match self.part.backlog.take() {
                    None => return Ok(()),
                    Some(Next::Entries(batch)) => {
                        batch
                            .told()
                            .for_each(|told| self.desk.note(told, &self.identity));
                        let suspect = Suspect {
                            batch: batch.clone(),
                            is_retold: false,
                        };
                        self.suspect = Some(suspect);
                        self.tell_batch(life, &batch).await?;
                        self.send_desk().await?;
                    }
                    Some(Next::Lost { state, upto }) => {
                        self.part.log.push_host(
                            "the tool fell behind; the entries that it missed were replaced by a \
                             reset",
                        );
                        self.move_on(state, upto);
                        self.resynchronize(life).await?;
                    }
                }
            }
            if *self.part.leave.borrow() || self.is_worn(life) {
                return Ok(());
            }
        }
    }

    async fn tell_batch(&mut self, life: &mut Life, batch: &Batch) -> Result<(), End> {
        let before = Arc::clone(&self.seen);
        let mut entries = Vec::with_capacity(batch.count());
        for told in batch.told() {
            life.membership.tell(told, &mut entries);
            match told.exec() {
                Some((exec, true)) => life.looks.push(Look::new(exec.clone())),
                Some((exec, false)) => life.execs.push_back(exec.clone()),
                None => {}
            }
        }
        // The state moves with the call, and back if the instance ends in it.
        self.seen = Arc::clone(&batch.state);
        if let Some(files) = &mut life.files {
            if batch.told().any(Told::is_of_files) {
                files.follow(&self.seen);
            }
            files.follow_edits(&self.seen);
        }
        let applied = self.apply(life, entries).await;
        if applied.is_err() {
            self.seen = before;
            return applied;
        }
        self.suspect = None;
        self.part.status.cursor.store(batch.upto, Ordering::Relaxed);
        self.run_commands(life).await?;
        self.run_looks(life).await
    }

    /// Calls `follower.apply` unless there is nothing to tell.
    async fn apply(&mut self, life: &mut Life, entries: Vec<Arc<Entry>>) -> Result<(), End> {
        if entries.is_empty() || !life.instance.is_follower() {
            return Ok(());
        }
        self.enter(life);
        let count = entries.len() as u64;
        let answer = life.instance.apply(entries).await?;
        self.part.status.entries.fetch_add(count, Ordering::Relaxed);
        if let Err(error) = answer {
            let message = visible(&error.message, 500);
            self.part
                .log
                .push_host(&format!("failed to process events: {message}"));
            self.desk.tell_user(&self.identity, &message);
        }
        self.carry_out(life).await
    }

    fn move_on(&mut self, state: Arc<State>, upto: u64) {
        self.seen = state;
        self.part.status.cursor.store(upto, Ordering::Relaxed);
    }

    /// Prepares a call: what it sees and how much is under way.
    fn enter(&self, life: &mut Life) {
        self.count_call();
        let guest = life.instance.guest();
        guest.state = Arc::clone(&self.seen);
        guest.undecided = self.desk.undecided();
        guest.timers = life.timers.keys().copied().collect();
    }

    fn count_call(&self) {
        self.part.status.calls.fetch_add(1, Ordering::Relaxed);
    }

    /// Takes the mail that woke the actor and what came with it.
    async fn take_mails(&mut self, life: &mut Life, mails: Option<Vec<Mail>>) -> Result<(), End> {
        self.mails.extend(mails.ok_or(End::Gone)?);
        while self.mails.len() < limits::MAIL_COUNT_MAX
            && let Ok(mails) = self.mailbox.try_recv()
        {
            self.mails.extend(mails);
        }
        // Entries that came before an outcome are told before it.
        self.tell(life).await?;
        let mut sent = Instant::now();
        while let Some(mail) = self.mails.pop_front() {
            match mail {
                Mail::Message(ServerMessage::ProposeResult { id, outcome }) => {
                    self.decide(life, id, outcome).await?;
                }
                Mail::Message(ServerMessage::Reply { request, answer })
                    if ToolPort::issued(request) =>
                {
                    self.take_response(life, request, answer).await?;
                }
                mail => self.take_mail(mail)?,
            }
            if sent.elapsed() > Duration::from_micros(limits::SEND_US) {
                self.send_desk().await?;
                sent = Instant::now();
            }
        }
        Ok(())
    }

    /// Takes note of mail that needs no call.
    fn take_mail(&mut self, mail: Mail) -> Result<(), End> {
        match &mail {
            Mail::Message(ServerMessage::Reply {
                answer: Err(error), ..
            }) => {
                let words = format!("a request was refused: {error}");
                self.part.log.push_host(&words);
            }
            Mail::Message(ServerMessage::Error { error, .. }) => {
                let words = format!("session error: {error}");
                self.part.log.push_host(&words);
            }
            Mail::Message(_) | Mail::Closed(_) => {}
        }
        self.miss(mail)
    }

    /// Tells what became of a proposal.
    async fn decide(
        &mut self,
        life: &mut Life,
        id: ProposalId,
        outcome: Outcome,
    ) -> Result<(), End> {
        let Some(deeds) = self.desk.decided(id) else {
            return Ok(());
        };
        self.enter(life);
        let outcome = changes::decided(outcome, &deeds);
        life.instance.decided(id.raw(), outcome.as_deref()).await?;
        self.carry_out(life).await
    }

    /// Takes note of what the call that returned asked for; it leaves with [`Self::send_desk`].
    async fn carry_out(&mut self, life: &mut Life) -> Result<(), End> {
        channel::flush(self, life);
        let wishes = life.instance.take_wishes();
        let patterns = self
            .desk
            .take(wishes, &self.identity, &mut life.timers, &life.children);
        if let Some(patterns) = patterns {
            let came = life.membership.change(patterns, &self.seen);
            if let Some(entry) = reset(came.into_iter(), &self.seen) {
                return Box::pin(self.apply(life, vec![Arc::new(entry)])).await;
            }
        }
        Ok(())
    }

    async fn send_desk(&mut self) -> Result<(), End> {
        let messages = self.desk.messages();
        if messages.is_empty() {
            self.desk.run_deferred();
            return Ok(());
        }
        let proposals = messages
            .iter()
            .filter(|message| matches!(message, ClientMessage::Propose(_)));
        if let Some(until) = self.pace.take(proposals.count(), Instant::now()) {
            if !std::mem::replace(&mut self.pace.has_waited, true) {
                let most = limits::PROPOSALS_PER_SECOND;
                let words = format!("throttled for making more than {most} proposals a second");
                self.part.log.push_host(&words);
            }
            tokio::select! {
                // What it asked for before it was told to leave still counts.
                _ = self.part.leave.wait_for(|leave| *leave) => {}
                () = sleep_until(until) => {}
            }
        }
        self.part.link.send(self.connection, messages).await?;
        self.desk.run_deferred();
        Ok(())
    }

    /// Takes note of mail that needs no call, or that came while nothing runs.
    fn miss(&mut self, mail: Mail) -> Result<(), End> {
        match mail {
            Mail::Closed(why) => {
                let note = format!("the session closed its connection: {why}");
                return Err(End::Failed(note));
            }
            Mail::Message(ServerMessage::ProposeResult { id, .. }) => {
                drop(self.desk.decided(id));
            }
            Mail::Message(ServerMessage::Reply { request, answer }) => {
                self.desk.replied(request, answer.is_ok());
            }
            Mail::Message(_) => {}
        }
        Ok(())
    }
}
