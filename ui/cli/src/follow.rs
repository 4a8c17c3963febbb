//! Following a session as a command: it proposes, and reads in the logs what became of it.
//!
//! A leader decides on a proposal before any file is read or written. A load or save has succeeded
//! when the buffer's log has a `Saved` entry, and has failed when the daemon replies to the
//! command's subscription with an error.

use std::collections::{BTreeSet, VecDeque};
use std::time::Duration;

use apex_replica::bytes::Bytes;
use apex_replica::ids::{
    AttachmentId, BufferId, ProposalId, RequestId, SERVER, Shard, Version, WindowId,
};
use apex_replica::limits;
use apex_replica::log::SharedRecord;
use apex_replica::model::entry::{BufferKind, BufferOp, MetaOp, Op};
use apex_replica::model::proposal::{Change, Landed, Outcome, Refusal};
use apex_replica::protocol::event::Topic;
use apex_replica::protocol::exec::{Mode, Submission};
use apex_replica::protocol::request::{CommandRequest, FileRequest, Inspection, Request};
use apex_replica::protocol::typed::{self, Payload, Typed};
use apex_replica::protocol::{Answer, Asking, ClientMessage, ErrorMessage, Hello, ServerMessage};
use apex_replica::replica::client::{Client, ClientEvent};
use apex_replica::replica::node::Node;
use apex_replica::timeouts::Deadline;
use tokio::time::Instant;

use crate::ask::{Asker, Context, Missing, within};
use crate::error::CliError;
use crate::incumbent::ANSWER_SECONDS;
use crate::join::{DECIDE_SECONDS, hello};
use apex_ui_model::fresh_window;

/// How often a proposal is sent again whose leader was changing.
const TRY_COUNT_MAX: usize = 8;
/// For how long: a leader that was away for all of it is not just changing.
const TRY_WAIT: Duration = Duration::from_millis(limits::PROPOSAL_WAIT_MS);

/// The longest wait for a decision on the focus, which takes a responsive UI at most a second.
const FOCUS_SECONDS: u64 = 5;

/// A command that follows a session.
#[derive(Debug)]
pub struct Following {
    asker: Asker,
    client: Client,
    /// Entries that nobody has looked at.
    records: VecDeque<SharedRecord>,
    /// Unread replies to a subscription.
    pieces: VecDeque<Bytes>,
    /// The proposal that was decided last, and how.
    decided: Option<(ProposalId, Outcome)>,
    file_error: FileError,
    /// The request sent by `begin_request`, and its reply once that has arrived.
    awaited: Option<RequestId>,
    reply: Option<Result<Answer, ErrorMessage>>,
}

/// The state of the subscription to a failed load or save.
#[derive(Debug, PartialEq, Eq)]
enum FileError {
    NotSubscribed,
    Subscribed(RequestId),
    Received(ErrorMessage),
}

/// What the daemon opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Opened {
    /// Its buffer.
    pub buffer: BufferId,
    /// Whether there is no such file yet.
    pub is_new: bool,
    /// Whether it is being read.
    pub reading: Reading,
}

/// Whether the daemon is reading a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reading {
    /// It is, and `Saved` comes at the end.
    Goes,
    /// It is, or the buffer was made of no file before; its text is told when it is not.
    Unknown,
    /// It is not.
    Done,
}

impl Following {
    /// Joins the context's session, which must exist, under the name `apex COMMAND`.
    ///
    /// # Errors
    /// No daemon runs, there is no such session, or why the daemon refused.
    pub(crate) async fn join_existing(context: &Context, command: &str) -> Result<Self, CliError> {
        let mut asker = Asker::connect(context, Missing::Fail).await?;
        asker.check_session(context).await?;
        Self::join(asker, context, command).await
    }

    /// Joins the context's session under the name `apex COMMAND`. A session that does not exist is
    /// made.
    ///
    /// # Errors
    /// Why the daemon refused.
    pub async fn join(asker: Asker, context: &Context, command: &str) -> Result<Self, CliError> {
        Self::join_as(asker, hello(context, command, true)).await
    }

    pub(super) async fn join_as(mut asker: Asker, hello: Hello) -> Result<Self, CliError> {
        let client = Client::new(hello);
        asker.send(&client.hello())?;
        let mut following = Self {
            asker,
            client,
            records: VecDeque::new(),
            pieces: VecDeque::new(),
            decided: None,
            file_error: FileError::NotSubscribed,
            awaited: None,
            reply: None,
        };
        let welcome = async {
            while following.client.node().is_none() {
                following.step().await?;
            }
            Ok(())
        };
        within(ANSWER_SECONDS, "the attach request", welcome).await?;
        Ok(following)
    }

    /// Returns the session as this command knows it.
    ///
    /// # Panics
    /// Never: it has joined.
    #[must_use]
    pub fn node(&self) -> &Node {
        self.client.node().expect("the session was joined")
    }

    /// Proposes changes and waits for where they ended. A leader that was changing is asked again.
    ///
    /// # Errors
    /// [`CliError::Refused`], also when a change that follows the edits was refused.
    ///
    /// # Panics
    /// Never: it has joined.
    pub async fn propose(&mut self, changes: Vec<Change>) -> Result<Vec<Landed>, CliError> {
        let (id, message) = self
            .client
            .propose(changes)
            .expect("the session was joined");
        let (mut tries, begun) = (0, Instant::now());
        loop {
            tries += 1;
            self.asker.send(&message)?;
            let decided = async {
                loop {
                    match self.decided.take() {
                        Some((decided, outcome)) if decided == id => return Ok(outcome),
                        Some(_) | None => self.step().await?,
                    }
                }
            };
            let outcome = within(DECIDE_SECONDS, "the proposal", decided).await?;
            match outcome {
                // Whoever said so has asked the daemon for a fresh state before, and the daemon
                // waits before it says that a leader is away: nothing spins here.
                Err(Refusal::Retry(_))
                    if tries < TRY_COUNT_MAX
                        && begun.elapsed() < Deadline::Leader.scale_duration(TRY_WAIT) => {}
                outcome => {
                    let landed = outcome?;
                    let refusal = landed.iter().find_map(|landed| landed.refusal.clone());
                    return refusal.map_or(Ok(landed), |refusal| Err(refusal.into()));
                }
            }
        }
    }

    /// Makes the daemon open a file or directory. No window may show it yet.
    ///
    /// # Errors
    /// Why the daemon cannot open it.
    pub async fn open(&mut self, path: &str) -> Result<Opened, CliError> {
        self.open_as(path, false).await
    }

    /// As [`Self::open`], optionally as a private buffer.
    pub(super) async fn open_as(
        &mut self,
        path: &str,
        is_private: bool,
    ) -> Result<Opened, CliError> {
        let what = "the open request";
        let message = FileRequest::Open {
            directory: "/".into(),
            path: path.into(),
        };
        let known: BTreeSet<BufferId> = self.node().state().buffers().map(|(id, _)| id).collect();
        let file = if is_private {
            let Typed { request, codec } = FileRequest::open_private(path.into());
            codec.decode(&self.ask(what, request).await?).ok()
        } else {
            match self.asker.ask(what, message).await? {
                Answer::Opened { buffer, is_new } => Some(typed::Opened { buffer, is_new }),
                _ => None,
            }
        };
        self.catch_up()?;
        let Some(typed::Opened { buffer, is_new }) = file else {
            return Err(CliError::Unexpected(what));
        };
        let found = self.node().state().buffer(buffer);
        let lease = self.node().log().lease(Shard::Buffer(buffer));
        let may_be_read = !is_new
            && found.is_some_and(|b| b.kind() == BufferKind::File && b.saved().is_none())
            && lease.is_some_and(|lease| lease.holder == SERVER);
        let reading = match (may_be_read, known.contains(&buffer)) {
            (false, _) => Reading::Done,
            (true, false) => Reading::Goes,
            (true, true) => Reading::Unknown,
        };
        match reading {
            Reading::Goes => self.subscribe(Topic::FileError {
                buffer,
                includes_past: true,
            })?,
            Reading::Unknown => self.subscribe(Topic::FileError {
                buffer,
                includes_past: false,
            })?,
            Reading::Done => self.file_error = FileError::NotSubscribed,
        }
        Ok(Opened {
            buffer,
            is_new,
            reading,
        })
    }

    /// Waits until the daemon has read a file.
    ///
    /// # Errors
    /// [`CliError::Refused`] with the daemon's error if the load failed.
    pub async fn read_to_end(&mut self, opened: Opened) -> Result<(), CliError> {
        if opened.reading == Reading::Unknown {
            self.wait_for_text(opened.buffer).await?;
        }
        let is_saved = |following: &Self| {
            let buffer = following.node().state().buffer(opened.buffer);
            buffer.is_none_or(|buffer| buffer.saved().is_some())
        };
        while opened.reading == Reading::Goes && !is_saved(self) {
            if let Some(failure) = self.failure() {
                return Err(failure);
            }
            within(DECIDE_SECONDS, "the open request", self.step()).await?;
        }
        self.failure().map_or(Ok(()), Err)
    }

    /// Proposes saving a buffer, and waits until the save has succeeded or failed.
    pub(super) async fn put(&mut self, buffer: BufferId, version: Version) -> Result<(), CliError> {
        self.subscribe(Topic::FileError {
            buffer,
            includes_past: false,
        })?;
        self.propose(vec![Change::Put { buffer, version }]).await?;
        let is_saved = |record: &SharedRecord| {
            matches!(
                &record.entry.op,
                Op::Buffer(BufferOp::Saved(saved))
                    if record.shard == Shard::Buffer(buffer) && saved.version >= version
            )
        };
        while !self.records.iter().any(is_saved) {
            if let Some(failure) = self.failure() {
                return Err(failure);
            }
            within(DECIDE_SECONDS, "the save request", self.step()).await?;
        }
        Ok(())
    }

    /// Returns the daemon's error for the last load or save, if it has sent one.
    pub(super) const fn file_error(&self) -> Option<&ErrorMessage> {
        match &self.file_error {
            FileError::Received(error) => Some(error),
            _ => None,
        }
    }

    fn subscribe(&mut self, request: Topic) -> Result<(), CliError> {
        self.file_error = FileError::Subscribed(self.asker.begin(request)?);
        Ok(())
    }

    async fn wait_for_text(&mut self, buffer: BufferId) -> Result<(), CliError> {
        let what = "the buffer contents request";
        let query = Inspection::Text(buffer.to_string());
        self.asker.skip(what, query).await?;
        self.catch_up()
    }

    /// Waits for the next entry of the session, at most as long as a leader may take.
    ///
    /// # Errors
    /// [`CliError::Silent`] when none comes, or as [`Asker::receive`].
    pub async fn record(&mut self, what: &'static str) -> Result<SharedRecord, CliError> {
        let next = async {
            loop {
                match self.records.pop_front() {
                    Some(record) => return Ok(record),
                    None => self.step().await?,
                }
            }
        };
        within(DECIDE_SECONDS, what, next).await
    }

    /// Waits for the next entry of the session, however long that takes.
    ///
    /// # Errors
    /// As [`Asker::receive`].
    pub(crate) async fn next_record(&mut self) -> Result<SharedRecord, CliError> {
        loop {
            match self.records.pop_front() {
                Some(record) => return Ok(record),
                None => self.step().await?,
            }
        }
    }

    /// Returns the next entry that has come already.
    pub(crate) fn take_record(&mut self) -> Option<SharedRecord> {
        self.records.pop_front()
    }

    /// Waits until the session is as it should be, however long that takes.
    ///
    /// # Errors
    /// As [`Asker::receive`].
    pub async fn until(&mut self, is_so: impl Fn(&Node) -> bool) -> Result<(), CliError> {
        while !is_so(self.node()) {
            self.records.clear();
            self.step().await?;
        }
        Ok(())
    }

    /// Waits until the UI has decided whether the proposals so far may move its focus or cursor.
    /// They have been accepted, so it is not an error if the UI fails to answer.
    pub(super) async fn await_keyboard(&mut self) {
        let lease = self.node().log().lease(Shard::Layout);
        if lease.is_none_or(|it| it.holder == SERVER) {
            return;
        }
        let decided = async {
            self.begin_request(Request::Command(CommandRequest::Run(Submission {
                window: WindowId::default(),
                text: String::new(),
                mode: Mode::Execute,
            })))?;
            while self.take_reply().is_none() {
                self.step().await?;
            }
            Ok(())
        };
        drop(within(FOCUS_SECONDS, "the focus request", decided).await);
    }

    /// Asks the metalog for an entry.
    ///
    /// # Errors
    /// Why the daemon refused.
    pub async fn request(&mut self, what: &'static str, op: MetaOp) -> Result<(), CliError> {
        let message = op;
        self.asker.order(what, message).await?;
        self.catch_up()
    }

    /// Returns the error of the current load or save, if it has failed. Discards unread entries.
    fn failure(&mut self) -> Option<CliError> {
        self.records.clear();
        let message = match &self.file_error {
            FileError::NotSubscribed | FileError::Subscribed(_) => return None,
            FileError::Received(error) => error.message.clone(),
        };
        // Scripts rely on exit code 4 for every failed load or save, whatever the cause.
        Some(Refusal::Refused(message).into())
    }

    /// Shows the user's working directory in a session that nobody has used, in place of the
    /// directory that the daemon laid it out with. Where the daemon has no such directory, that
    /// one stays.
    ///
    /// # Errors
    /// As [`Self::propose`].
    pub(crate) async fn begin_in(&mut self, context: &Context) -> Result<(), CliError> {
        let directory = context.start_directory()?;
        let Some(first) = fresh_window(self.node(), &directory) else {
            return Ok(());
        };
        // What the daemon says against it is said against the directory, not the session.
        let Ok(opened) = self.open(&directory).await else {
            return Ok(());
        };
        let (buffer, address) = (opened.buffer, String::new());
        let landed = self.propose(vec![Change::Show { buffer, address }]).await?;
        let is_directory = self
            .node()
            .state()
            .buffer(buffer)
            .is_some_and(|found| found.kind() == BufferKind::Directory);
        let shown = landed.first().and_then(|landed| landed.window);
        let closed = if is_directory { Some(first) } else { shown };
        if let Some(closed) = closed {
            self.propose(vec![Change::Close(closed)]).await?;
        }
        Ok(())
    }

    /// Takes what came behind an answer.
    fn catch_up(&mut self) -> Result<(), CliError> {
        while let Some(message) = self.asker.set_aside() {
            self.take(message)?;
        }
        Ok(())
    }

    /// Sends a request and waits for its answer.
    pub(super) async fn ask(
        &mut self,
        what: &'static str,
        message: impl Asking,
    ) -> Result<Answer, CliError> {
        let answer = self.asker.ask(what, message).await?;
        self.catch_up()?;
        Ok(answer)
    }

    pub(super) async fn ask_typed<T: Payload>(
        &mut self,
        what: &'static str,
        typed: Typed<impl Asking, T>,
    ) -> Result<T, CliError> {
        let answer = self.ask(what, typed.request).await?;
        typed.codec.decode(&answer).map_err(CliError::Answer)
    }

    /// Sends a request that may take arbitrarily long. See [`Self::take_reply`].
    pub(super) fn begin_request(&mut self, request: impl Asking) -> Result<(), CliError> {
        self.awaited = Some(self.asker.begin(request)?);
        Ok(())
    }

    pub(super) const fn take_reply(&mut self) -> Option<Result<Answer, ErrorMessage>> {
        self.reply.take()
    }

    /// Returns the next reply to a subscription, if one has arrived.
    pub(super) fn take_piece(&mut self) -> Option<Bytes> {
        self.pieces.pop_front()
    }

    /// Waits for one message and handles it.
    pub(super) async fn step(&mut self) -> Result<(), CliError> {
        let message = self.asker.receive().await?;
        self.take(message)
    }

    fn take(&mut self, message: ServerMessage) -> Result<(), CliError> {
        if let ServerMessage::Reply {
            request,
            answer: Err(error),
        } = &message
            && self.file_error == FileError::Subscribed(*request)
        {
            self.file_error = FileError::Received(error.clone());
            return Ok(());
        }
        let mut answers = Vec::new();
        let events = self.client.receive(message, &mut answers);
        answers
            .iter()
            .try_for_each(|answer| self.asker.send(answer))?;
        for event in events {
            match event {
                ClientEvent::Entries(records) => self.records.extend(records),
                ClientEvent::Decided { id, outcome } => self.decided = Some((id, outcome)),
                ClientEvent::Reply { request, answer } if self.awaited == Some(request) => {
                    self.reply = Some(answer);
                }
                ClientEvent::Error(error) => return Err(CliError::Answer(error)),
                ClientEvent::Reply {
                    answer: Ok(Answer::Piece { bytes, .. }),
                    ..
                } => self.pieces.push_back(bytes),
                ClientEvent::Welcome
                | ClientEvent::Reply { .. }
                | ClientEvent::LeadershipChanged
                | ClientEvent::Overtaken { .. }
                | ClientEvent::Resumed
                | ClientEvent::Recovered(_)
                | ClientEvent::Diverged(_)
                | ClientEvent::FollowUp(_) => {}
            }
        }
        Ok(())
    }

    /// Returns the command's attachment.
    #[must_use]
    pub fn attachment(&self) -> AttachmentId {
        self.node().attachment()
    }

    /// Leaves the session.
    ///
    /// # Errors
    /// [`CliError::Link`] when the daemon does not hear it.
    pub async fn leave(mut self) -> Result<(), CliError> {
        self.asker.send(&ClientMessage::Detach)?;
        self.asker.leave().await
    }
}
