//! The course of a turn: start the agent, store the project, send the message, and store it again.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::ask::Question;
use apex_sdk::{Error, ErrorKind, Event, Result, tasks};
use serde_json::json;

use crate::config;
use crate::connection::{Connection, request};
use crate::context::Attachment;
use crate::session::{self, AGENT, Session};
use crate::transcript::{Transcript, Voice, file_count, one_line};
use crate::turns::{Skipped, Turn};
use crate::updates::text;

/// The most changed files that the transcript names. The review has all.
const NAMED_COUNT_MAX: usize = 20;

type Agent = Rc<RefCell<Connection>>;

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
    /// The skipped files that have been named.
    skipped: RefCell<Skipped>,
}

impl Dialogue {
    pub fn new(root: &str) -> Self {
        Self {
            root: root.into(),
            transcript: Rc::new(Transcript::new(root)),
            phase: Cell::new(Phase::Starting),
            agent: RefCell::default(),
            session: RefCell::default(),
            skipped: RefCell::default(),
        }
    }

    pub fn agent(&self) -> Option<Agent> {
        self.agent.borrow().clone()
    }

    pub fn disconnect(&self) {
        self.agent.take();
        self.session.take();
        self.skipped.take();
    }

    /// Asks the agent to end its turn, or keeps the turn from starting.
    pub fn cancel(&self) {
        if self.phase.replace(Phase::Cancelling) == Phase::Working
            && let (Some(agent), Some(session)) = (self.agent(), &*self.session.borrow())
        {
            agent.borrow_mut().cancel(&session.id);
        }
    }

    pub async fn send(&self, message: Message) -> Result {
        self.phase.set(Phase::Starting);
        let (agent, session) = self.connect().await.inspect_err(|_| self.disconnect())?;
        self.phase.set(Phase::Storing);
        let turn = match self.begin_turn(&message.text).await {
            Ok(turn) => Some(turn),
            Err(error) => self.confirm_without_snapshot(error).await.map(|()| None)?,
        };
        let result = match self.phase.replace(Phase::Working) {
            Phase::Cancelling => Err(Error::failed("Cancelled before the message was sent.")),
            _ => self.prompt(&agent, &session, &message).await,
        };
        self.phase.set(Phase::Storing);
        if let Some((turn, begun)) = turn
            && let Err(Error { message, .. }) = self.end_turn(&turn, Some(begun)).await
        {
            let problem = format!("Cannot list the changes of turn {}: {message}", turn.number);
            self.transcript.line(Voice::Problem, &problem);
        }
        if result.is_err() && !agent.borrow().is_running() {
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

    async fn connect(&self) -> Result<(Agent, Session)> {
        let running = self.agent().filter(|it| it.borrow().is_running());
        if let Some(both) = running.zip(self.session.borrow().clone()) {
            return Ok(both);
        }
        let program = config::find(AGENT.get(&self.root).as_deref())?;
        let name = &program.name;
        let agent = loop {
            match Connection::start(&program, &self.root, Rc::clone(&self.transcript)) {
                Ok(connection) => break Rc::new(RefCell::new(connection)),
                Err(error) if error.kind() == ErrorKind::PendingGrant => {
                    self.transcript
                        .line(Voice::Note, "Waiting for you to trust the project.");
                    tasks::until(|event| (*event == Event::Trust).then_some(())).await;
                }
                Err(error) => {
                    let is_missing = error.kind() == ErrorKind::NotFound;
                    let advice = if is_missing {
                        "; install it, or edit tools/agent.toml"
                    } else {
                        ""
                    };
                    let why = error.message;
                    return Err(Error::failed(format!("Cannot start {name}: {why}{advice}")));
                }
            }
        };
        self.agent.replace(Some(Rc::clone(&agent)));
        let session = session::open(&agent, &self.root, &self.transcript).await?;
        AGENT.set(&self.root, Some(name))?;
        self.session.replace(Some(session.clone()));
        Ok((agent, session))
    }

    async fn begin_turn(&self, message: &str) -> Result<(Turn, u64)> {
        self.recover().await?;
        let (turn, begun, skipped) = Turn::begin(&self.root, Some(message)).await?;
        let known = self.skipped.take();
        let note = |text: String| self.transcript.line(Voice::Note, &text);
        let mut by_reason = BTreeMap::<&str, Vec<String>>::new();
        for (path, why) in skipped.files.iter().filter(|it| !known.files.contains(it)) {
            by_reason.entry(why).or_default().push(one_line(path));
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

    async fn prompt(&self, agent: &Agent, session: &Session, message: &Message) -> Result {
        let mut blocks = vec![json!({"type": "text", "text": message.text})];
        blocks.extend(
            message
                .attachments
                .iter()
                .map(|it| it.block(session.takes_resources)),
        );
        let params = json!({"sessionId": session.id, "prompt": blocks});
        let result = request(agent, "session/prompt", params).await?;
        let note = match text(&result["stopReason"]) {
            "cancelled" => "Cancelled.",
            "refusal" => "The agent refused to continue.",
            "max_tokens" | "max_turn_requests" => "The agent reached its limit for one turn.",
            _ => return Ok(()),
        };
        self.transcript.line(Voice::Problem, note);
        Ok(())
    }

    async fn end_turn(&self, turn: &Turn, begun: Option<u64>) -> Result {
        turn.end(begun).await?;
        let files = turn.changes().await?;
        let mut note = format!(
            "Turn {} changed {}.\n",
            turn.number,
            file_count(files.len())
        );
        note.extend(files.iter().take(NAMED_COUNT_MAX).map(|it| it.line()));
        if files.len() > NAMED_COUNT_MAX {
            note += "…";
        }
        self.transcript.line(Voice::Note, &note);
        Ok(())
    }
}
