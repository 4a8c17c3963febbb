//! The course of a turn: start the agent, store the project, send the message, and store it again.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::ask::Question;
use apex_sdk::{BufferInfo, Error, ErrorKind, Event, Result, tasks};
use runners::disk;

use crate::config::{Agents, Program};
use crate::connection::{Connection, request};
use crate::context::Attachment;
use crate::login::{self, Login};
use crate::protocol::agent::{Prompt, PromptBlock, StopReason};
use crate::session::{self, AGENT, ID, LAST_MODE, Session};
use crate::text::one_line;
use crate::transcript::{Transcript, Voice};
use crate::turns::{self, Skipped, Turn};
use crate::{mode, review};

/// The most changed files that the transcript names. The review has all.
const NAMED_COUNT_MAX: usize = 20;
/// How long the end of a turn waits for the writes that the agent has left behind.
const WRITE_PATIENCE: Duration = Duration::from_secs(10);

pub type Agent = Rc<RefCell<Connection>>;

pub struct Message {
    pub text: String,
    pub attachments: Vec<Attachment>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    /// Nothing has been stored or sent, so the task can be dropped.
    Starting,
    Storing,
    Working,
    Cancelling,
}

/// The state that a conversation shares with its running task.
pub struct Dialogue {
    pub root: String,
    pub transcript: Rc<Transcript>,
    pub phase: Cell<Phase>,
    agent: RefCell<Option<Agent>>,
    session: RefCell<Option<Session>>,
    /// The last known mode of that session.
    mode: RefCell<Option<String>>,
    /// The skipped files that have been named.
    skipped: RefCell<Skipped>,
    /// The unsaved files that have been named.
    unsaved: RefCell<String>,
    /// Whether the console lacks the conversation that the agent is to load.
    wants_replay: Cell<bool>,
}

impl Dialogue {
    pub fn new(root: &str) -> Self {
        Self {
            root: root.into(),
            transcript: Rc::new(Transcript::new(root)),
            phase: Cell::new(Phase::Starting),
            agent: RefCell::default(),
            session: RefCell::default(),
            mode: RefCell::default(),
            skipped: RefCell::default(),
            unsaved: RefCell::default(),
            wants_replay: Cell::new(false),
        }
    }

    pub fn agent(&self) -> Option<Agent> {
        self.agent.borrow().clone()
    }

    pub fn disconnect(&self) {
        self.agent.take();
        self.session.take();
        self.skipped.take();
        self.unsaved.take();
    }

    pub fn kill(&self) {
        if let Some(agent) = self.agent() {
            agent.borrow_mut().kill("was stopped");
        }
    }

    /// Asks the agent to end its turn, or keeps the turn from starting.
    pub fn cancel(&self) {
        if self.phase.replace(Phase::Cancelling) == Phase::Working
            && let (Some(agent), Some(session)) = (self.agent(), &*self.session.borrow())
        {
            agent.borrow_mut().cancel(&session.id);
        }
    }

    /// Returns the running agent and its session.
    pub fn current(&self) -> Option<(Agent, Session)> {
        let running = self.agent().filter(|it| it.borrow().peer.is_running());
        running.zip(self.session.borrow().clone())
    }

    /// Stores the mode if the user or the agent has changed it.
    pub fn remember_mode(&self) {
        let Some((agent, _)) = self.current() else {
            return;
        };

        let mode = mode::current(&agent);
        if self.mode.replace(mode.clone()) != mode {
            tasks::logged(LAST_MODE.set(&self.root, mode.as_deref()));
        }
    }

    /// Starts the agent and opens its session, unless that has been done.
    pub async fn connect(&self) -> Result<(Agent, Session)> {
        self.phase.set(Phase::Starting);
        match self.current() {
            Some(both) => Ok(both),
            None => self.open().await.inspect_err(|_| self.disconnect()),
        }
    }

    /// Starts the agent again, in the earlier conversation `id`.
    pub async fn switch_to(&self, id: &str) -> Result {
        ID.set(&self.root, Some(id))?;
        self.kill();
        self.disconnect();
        (self.transcript).line(Voice::Note, "\nAn earlier conversation:");
        self.wants_replay.set(true);
        self.connect().await.map(drop)
    }

    /// Some agents ask for a login only when they get a message.
    pub async fn send(&self, message: Message) -> Result {
        match self.take_turn(&message).await {
            Err(error) if error.kind() == ErrorKind::NotGranted && self.agent().is_some() => {
                self.log_in(&error.message).await?;
                self.take_turn(&message).await
            }
            result => result,
        }
    }

    pub async fn log_in(&self, cause: &str) -> Result {
        self.phase.set(Phase::Starting);
        let agent = match self.agent() {
            Some(agent) => agent,
            None => self.start().await.inspect_err(|_| self.disconnect())?,
        };
        if login::log_in(&agent, &self.root, cause, &self.transcript).await? == Login::NeedsRestart
        {
            self.disconnect();
        }
        Ok(())
    }

    async fn take_turn(&self, message: &Message) -> Result {
        let (agent, session) = self.connect().await?;
        self.phase.set(Phase::Storing);
        let saves = agent.borrow().program.save == Some(true);
        let mut notes = Vec::from_iter(self.save(saves).await);
        // Without a history, nothing was taken back.
        let (note, reviewed) = review::taken_back(&self.root).await.unwrap_or_default();
        notes.extend(note);
        // Agents take a command only by itself, so the notes wait for the next message.
        let is_command = message.text.starts_with('/');
        if is_command {
            notes.clear();
            self.unsaved.take();
        }
        let turn = match self.begin_turn(&message.text).await {
            Ok(turn) => Some(turn),
            Err(error) => self.confirm_without_snapshot(error).await.map(|()| None)?,
        };
        let result = match self.phase.replace(Phase::Working) {
            Phase::Cancelling => Err(Error::failed("Cancelled before the message was sent.")),
            _ => self.prompt(&agent, &session, message, &notes).await,
        };
        if self.phase.replace(Phase::Storing) == Phase::Cancelling || result.is_err() {
            self.transcript.cancel_calls();
        }
        if result.is_ok() && !is_command {
            tasks::logged(review::mark_as_told(&self.root, &reviewed));
        }
        if agent.borrow().is_serving_a_file() {
            let served = tasks::until(|_| (!agent.borrow().is_serving_a_file()).then_some(()));
            tasks::timeout(WRITE_PATIENCE, served).await;
        }
        if let Some((turn, begun)) = turn
            && let Err(Error { message, .. }) = self.end_turn(&turn, Some(begun)).await
        {
            let problem = format!("Cannot list the changes of turn {}: {message}", turn.number);
            self.transcript.line(Voice::Problem, &problem);
        }
        if result.is_err() && !agent.borrow().peer.is_running() {
            self.disconnect();
        }
        result
    }

    /// Ends the last turn, if a restart or a failure of the history has left it open.
    pub async fn recover(&self) -> Result {
        if let Some((turn, false)) = Turn::all(&self.root).await?.first() {
            let number = turn.number;
            let note = format!("\nTurn {number} was interrupted. It includes all changes so far.");
            self.transcript.line(Voice::Problem, &note);
            self.end_turn(turn, None).await?;
        }
        Ok(())
    }

    /// Makes a turn of the work that the agent has reported outside of one.
    pub async fn record_background(&self) -> Result {
        let (turn, begun, _) = Turn::begin(&self.root, None).await?;
        self.end_turn(&turn, Some(begun)).await
    }

    async fn open(&self) -> Result<(Agent, Session)> {
        let mut has_logged_in = false;
        loop {
            let agent = match self.agent().filter(|it| it.borrow().peer.is_running()) {
                Some(agent) => agent,
                None => self.start().await?,
            };
            agent.borrow_mut().wants_replay = self.wants_replay.get();
            match session::open(&agent, &self.root, &self.transcript).await {
                Err(error) if error.kind() == ErrorKind::NotGranted && !has_logged_in => {
                    self.log_in(&error.message).await?;
                    has_logged_in = true;
                }
                result => {
                    let session = result?;
                    self.wants_replay.set(false);
                    mode::restore(&agent, &session, &self.root, &self.transcript).await?;

                    self.mode.replace(mode::current(&agent));
                    self.session.replace(Some(session.clone()));
                    return Ok((agent, session));
                }
            }
        }
    }

    async fn start(&self) -> Result<Agent> {
        let agent = loop {
            match self.spawn().await {
                Err(error) if error.kind() == ErrorKind::PendingGrant => {
                    self.transcript
                        .line(Voice::Note, "Waiting for you to trust the project.");
                    tasks::until(|event| (*event == Event::Trust).then_some(())).await;
                }
                result => break Rc::new(RefCell::new(result?)),
            }
        };
        self.session.take();
        self.agent.replace(Some(Rc::clone(&agent)));
        session::initialize(&agent, &self.root, &self.transcript).await?;
        AGENT.set(&self.root, Some(&agent.borrow().program.name))?;
        Ok(agent)
    }

    async fn spawn(&self) -> Result<Connection> {
        let program = self.choose().await?;
        let name = &program.name;
        let started = Connection::start(&program, &self.root, Rc::clone(&self.transcript));
        started.map_err(|error| match (error.kind(), &error.message) {
            (ErrorKind::PendingGrant, _) => error,
            (ErrorKind::NotFound, why) => {
                Error::failed(format!("Cannot start {name}: {why}; {}", program.advice()))
            }
            (_, why) => Error::failed(format!("Cannot start {name}: {why}")),
        })
    }

    async fn choose(&self) -> Result<Program> {
        let agents = Agents::load()?;
        if let Some(name) = AGENT.get(&self.root) {
            return agents.named(&name);
        }
        let mut all = agents.candidates(&self.root)?;
        if all.len() == 1 {
            return Ok(all.remove(0));
        }
        let names = Vec::from_iter(all.iter().map(|it| it.name.as_str()).take(16));
        let how = format!("choose one of {} with `Agent new NAME`", names.join(", "));
        (self.transcript).line(Voice::Note, &format!("Press Alt-Shift-Z, or {how}."));
        let detail = "To skip this question, set `default` in tools/agent.toml.";
        let index = Question::ask("Which agent?", detail, &names)?
            .answer()
            .await;
        let chosen = all.swap_remove(index);
        // Waiting for trust must not ask again.
        AGENT.set(&self.root, Some(&chosen.name))?;
        Ok(chosen)
    }

    /// Saves the project, because every agent has some tools that see only the disk. Returns a note
    /// for the agent if some files stay unsaved.
    async fn save(&self, is_wanted: bool) -> Option<String> {
        let unsaved = || {
            let all = apex_sdk::session::buffers().into_iter();
            let modified = all.filter(|it: &BufferInfo| it.is_file() && it.is_modified());
            Vec::from_iter(
                modified.filter_map(|it| disk::inside(&self.root, &it.name).map(one_line)),
            )
        };
        let out = &self.transcript;
        let saved = unsaved();
        let known = self.unsaved.take();
        if saved.is_empty() {
            return None;
        }
        let result = match is_wanted {
            true => runners::save_project(&self.root).await,
            false => Err(Error::failed("run `Putall`, or set `save = true` for it")),
        };
        let Err(Error { message, .. }) = result else {
            out.line(Voice::Note, &format!("Saved {}.", saved.join(", ")));
            return None;
        };
        let names = unsaved().join(", ");
        self.unsaved.replace(names.clone());
        if names == known {
            return None;
        }
        let warning = format!("Not saved: {names}. The agent's commands see old text; {message}.");
        out.line(Voice::Problem, &warning);
        Some(format!(
            "These files have unsaved changes in the editor. Use its tools for them.\n{names}"
        ))
    }

    async fn begin_turn(&self, message: &str) -> Result<(Turn, u64)> {
        self.recover().await?;
        let (turn, begun, skipped) = Turn::begin(&self.root, Some(message)).await?;
        let known = self.skipped.take();
        let note = |text: String| self.transcript.line(Voice::Note, &text);
        let mut by_reason = BTreeMap::<&str, Vec<String>>::new();
        for file in skipped.files.iter().filter(|it| !known.files.contains(it)) {
            by_reason
                .entry(&file.reason)
                .or_default()
                .push(one_line(&file.path));
        }
        for (why, paths) in by_reason {
            note(format!("Not stored ({why}): {}", paths.join(", ")));
        }
        if skipped.count > skipped.files.len() && skipped != known {
            note(format!(
                "Not stored: {} more",
                skipped.count - skipped.files.len()
            ));
        }
        self.skipped.replace(skipped);
        Ok((turn, begun))
    }

    async fn confirm_without_snapshot(&self, error: Error) -> Result {
        let problem = format!("Cannot store the project: {}", error.message);
        self.transcript.line(Voice::Problem, &problem);
        if self.phase.replace(Phase::Starting) != Phase::Cancelling {
            let title = "Send the message, although its turn cannot be taken back?";
            if Question::ask(title, &problem, &["Do not send", "Send"])?
                .answer()
                .await
                == 1
            {
                return Ok(());
            }
        }
        Err(Error::failed("The message was not sent."))
    }

    async fn prompt(
        &self,
        agent: &Agent,
        session: &Session,
        message: &Message,
        notes: &[String],
    ) -> Result {
        let text = message.text.clone();
        let mut prompt = vec![PromptBlock::Text { text }];
        for attachment in &message.attachments {
            prompt.push(attachment.block(session.takes_resources));
        }
        for note in notes {
            let text = format!("\n\n{note}");
            prompt.push(PromptBlock::Text { text });
        }

        let session_id = &session.id;
        let end = request(agent, &Prompt { session_id, prompt }).await?;

        let note = match end.stop_reason {
            StopReason::Cancelled => "Cancelled.",
            StopReason::Refusal => "The agent refused to continue.",
            StopReason::MaxTokens | StopReason::MaxTurnRequests => {
                "The agent reached its limit for one turn."
            }
            StopReason::EndTurn => return Ok(()),
        };
        self.transcript.line(Voice::Problem, note);
        Ok(())
    }

    async fn end_turn(&self, turn: &Turn, begun: Option<u64>) -> Result {
        turn.end(begun).await?;
        let files = turn.changes().await?;
        let changed = turns::summary(&files);
        let mut note = format!("Turn {} changed {changed}.\n", turn.number);
        note.extend(files.iter().take(NAMED_COUNT_MAX).map(turns::line));
        if files.len() > NAMED_COUNT_MAX {
            note += "…";
        }
        self.transcript.line(Voice::Note, &note);
        Ok(())
    }
}
