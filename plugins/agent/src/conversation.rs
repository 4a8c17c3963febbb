//! A project's queue of work. One job runs at a time, so a turn never overlaps taking one back.

use std::collections::VecDeque;
use std::rc::Rc;

use apex_sdk::tasks::Task;
use apex_sdk::{Call, Error, Event, Result};

use crate::choices;
use crate::config::Agents;
use crate::context::Attachment;
use crate::dialogue::{Dialogue, Message, Phase};
use crate::review::{self, Reversal};
use crate::session::{AGENT, ID, LAST_MODE};
use crate::text::one_line;
use crate::transcript::{Transcript, Voice};

const WELCOME: &str = "An agent runs as you. Its own shell is not sandboxed: it can read and \
    change all your files and use the network. Only changes in this project can be taken back.";

enum Job {
    /// Starts the agent before the first message, so that the user sees its mode in time.
    Connect,
    /// Leaves the conversation for the earlier one with this id.
    Continue(String),
    LogIn,
    Send(Message),
    Revert(Call, Reversal),
    Recover,
    Background,
}

/// A conversation that the user has chosen.
enum Next {
    Agent(String),
    Earlier(String),
}

pub struct Conversation {
    pub dialogue: Rc<Dialogue>,
    /// For the next message.
    pub attachments: Vec<Attachment>,
    queue: VecDeque<Job>,
    task: Task<Result>,
    /// The commands that choose something. They also work during a turn.
    choosing: Vec<(Call, Task<Result<Option<Next>>>)>,
    /// Whether the task needs the agent.
    is_in_turn: bool,
    is_connecting: bool,
    is_cancelled: bool,
}

impl Conversation {
    pub fn new(root: &str) -> Self {
        Self {
            dialogue: Rc::new(Dialogue::new(root)),
            attachments: Vec::new(),
            queue: VecDeque::new(),
            task: Task::default(),
            choosing: Vec::new(),
            is_in_turn: false,
            is_connecting: false,
            is_cancelled: false,
        }
    }

    pub fn transcript(&self) -> &Transcript {
        &self.dialogue.transcript
    }

    /// Takes over the windows and the last turn of an earlier instance.
    pub fn resume(&mut self) -> Result {
        self.queue.push_back(Job::Recover);
        self.transcript().bind_keys()
    }

    pub fn show(&self, focus: Option<&Call>) -> Result {
        if !self.transcript().exists() {
            AGENT.set(&self.dialogue.root, None)?;
            ID.set(&self.dialogue.root, None)?;
            LAST_MODE.set(&self.dialogue.root, None)?;
            self.transcript().line(Voice::Note, WELCOME);
        }
        self.transcript().show(focus)
    }

    pub fn connect(&mut self) {
        let is_coming = self.is_in_turn || self.queue.iter().any(|it| matches!(it, Job::Connect));
        if !is_coming && self.dialogue.current().is_none() {
            self.queue.push_back(Job::Connect);
        }
    }

    pub fn log_in(&mut self) {
        self.queue.push_back(Job::LogIn);
    }

    /// Starts a new conversation, with the named agent or else the same one.
    pub fn restart(&mut self, name: Option<&str>, focus: Option<&Call>) -> Result {
        let root = self.dialogue.root.clone();
        let agents = Agents::load()?;
        let name = match name {
            Some(name) => Some(agents.named(name)?.name),
            None => match agents.candidates(&root).as_deref() {
                Ok([only]) => Some(only.name.clone()),
                _ => AGENT.get(&root),
            },
        };
        self.show(focus)?;
        self.drop_switches();
        // An agent that is only starting gives way, and the messages that wait for it go on.
        let is_unused = self.dialogue.agent().is_none() && self.is_connecting;
        let waiting = if is_unused {
            std::mem::take(&mut self.queue)
        } else {
            VecDeque::new()
        };
        self.leave();
        let with = name
            .as_ref()
            .map(|it| format!(" with {it}"))
            .unwrap_or_default();
        (self.transcript()).line(Voice::Note, &format!("\nNew conversation{with}."));
        AGENT.set(&root, name.as_deref())?;
        ID.set(&root, None)?;
        LAST_MODE.set(&root, None)?;
        self.queue.extend(focus.map(|_| Job::Connect));
        self.queue.extend(waiting);
        Ok(())
    }

    /// Runs and finishes `mode`, `model`, `options`, `history` or `choose`.
    pub fn choose(&mut self, call: Call, verb: &str, argument: &str) {
        let [verb, argument] = [verb, argument].map(String::from);
        let (dialogue, own) = (Rc::clone(&self.dialogue), call.clone());
        let mut task = Task::default();
        let result = task.start(async move {
            let category = match verb.as_str() {
                "choose" => {
                    return Ok(choices::agent(&dialogue.root, &own).await?.map(Next::Agent));
                }
                "history" => {
                    let id = choices::conversation(&dialogue, &own, &argument).await?;
                    return Ok(id.map(Next::Earlier));
                }
                "options" => "",
                category => category,
            };
            choices::switch(&dialogue, &own, category, &argument)
                .await
                .map(|()| None)
        });
        match result {
            Some(result) => self.chosen(&call, result),
            None => self.choosing.push((call, task)),
        }
    }

    pub fn send(&mut self, text: &str) {
        let mut attachments = std::mem::take(&mut self.attachments);
        self.transcript().line(Voice::User, &format!("\n> {text}"));
        for mention in Attachment::mentioned(&self.dialogue.root, text) {
            if let Err(error) = mention.and_then(|it| it.add_to(&mut attachments)) {
                let problem = format!("Not attached: {}", error.message);
                self.transcript().line(Voice::Problem, &problem);
            }
        }
        for attachment in &attachments {
            self.transcript()
                .line(Voice::Note, &format!("+ {}", one_line(&attachment.label())));
        }
        let text = text.into();
        self.queue
            .push_back(Job::Send(Message { text, attachments }));
    }

    pub fn revert(&mut self, call: Call, what: Reversal) -> Result {
        if self.is_connecting && self.waiting_count() == 0 {
            self.cancel();
        }
        if self.is_in_turn || self.waiting_count() > 0 {
            return Err(Error::failed(
                "the agent is working; wait, or run `Agent cancel`",
            ));
        }
        self.queue.push_back(Job::Revert(call, what));
        Ok(())
    }

    /// A second call stops an agent that ignores the first.
    pub fn cancel(&mut self) {
        self.drop_messages();
        self.is_cancelled = true;
        match self.dialogue.phase.get() {
            // A failure of the history can have left the last turn open.
            _ if !self.is_in_turn => self.queue.push_back(Job::Recover),
            Phase::Starting => {
                self.task = Task::default();
                self.dialogue.disconnect();
                let cancelled = Error::failed("Cancelled before the message was sent.");
                self.finish(if self.is_connecting {
                    Ok(())
                } else {
                    Err(cancelled)
                });
            }
            Phase::Storing | Phase::Working => self.dialogue.cancel(),
            Phase::Cancelling => self.dialogue.kill(),
        }
    }

    pub fn stop(&mut self) {
        self.drop_messages();
        self.drop_switches();
        if self.is_in_turn {
            self.cancel();
        }
        self.dialogue.kill();
    }

    pub fn handle(&mut self, event: &Rc<Event>) {
        if let Some(agent) = self.dialogue.agent() {
            agent.borrow_mut().handle(event);
        }
        if let Some(result) = self.task.handle(event) {
            self.finish(result);
        }
        for (call, mut task) in std::mem::take(&mut self.choosing) {
            match task.handle(event) {
                Some(result) => self.chosen(&call, result),
                None => self.choosing.push((call, task)),
            }
        }

        self.dialogue.remember_mode();
    }

    pub fn flush(&mut self) -> Result {
        // Without its console, an agent would work unseen.
        if !self.transcript().exists() {
            self.stop();
        }
        if !self.is_in_turn
            && let Some(exit) = self.dialogue.agent().and_then(|it| it.borrow().exit())
        {
            self.transcript().line(Voice::Problem, &exit.message);
            self.dialogue.disconnect();
        }
        if !self.task.is_running()
            && self
                .dialogue
                .agent()
                .is_some_and(|it| std::mem::take(&mut it.borrow_mut().has_worked_alone))
        {
            self.queue.push_front(Job::Background);
        }
        while !self.task.is_running()
            && let Some(job) = self.queue.pop_front()
        {
            self.is_cancelled = false;
            self.is_connecting = matches!(job, Job::Connect | Job::Continue(_) | Job::LogIn);
            self.is_in_turn = self.is_connecting || matches!(job, Job::Send(_));
            if let Some(result) = self.task.start(run(Rc::clone(&self.dialogue), job)) {
                self.finish(result);
            }
        }
        self.transcript().flush(&self.status())
    }

    fn chosen(&mut self, call: &Call, result: Result<Option<Next>>) {
        call.finish(result.and_then(|next| match next {
            None => Ok(()),
            Some(Next::Agent(name)) => self.restart(Some(&name), Some(call)),
            Some(Next::Earlier(id)) => {
                self.queue.push_back(Job::Continue(id));
                Ok(())
            }
        }));
    }

    fn leave(&mut self) {
        self.stop();
        if !self.is_in_turn {
            self.dialogue.disconnect();
        }
    }

    fn finish(&mut self, result: Result) {
        self.is_connecting = false;
        let was_turn = std::mem::take(&mut self.is_in_turn);
        if let Err(error) = result {
            self.transcript().line(Voice::Problem, &error.message);
            // They may build on the one that failed.
            if was_turn && !self.is_cancelled {
                self.drop_messages();
            }
        }
    }

    fn drop_switches(&mut self) {
        self.queue.retain(|it| !matches!(it, Job::Continue(_)));
    }

    fn drop_messages(&mut self) {
        for job in std::mem::take(&mut self.queue) {
            match job {
                Job::Send(it) => self
                    .transcript()
                    .line(Voice::Problem, &format!("Not sent: {}", it.text)),
                Job::Connect | Job::LogIn => {}
                other => self.queue.push_back(other),
            }
        }
    }

    fn waiting_count(&self) -> usize {
        self.queue
            .iter()
            .filter(|it| matches!(it, Job::Send(_) | Job::Continue(_)))
            .count()
    }

    fn status(&self) -> String {
        let agent = self.dialogue.agent();
        let is_asking = (agent.as_ref()).is_some_and(|it| !it.borrow().permissions.is_empty());
        let state = match self.dialogue.phase.get() {
            _ if is_asking => "asking; Alt-Shift-Z answers",
            _ if !self.is_in_turn => "ready; Ctrl-L reviews",
            Phase::Starting => "starting; Ctrl-G cancels",
            Phase::Storing => "storing the project",
            Phase::Working => "working; Ctrl-G cancels",
            Phase::Cancelling => "cancelling; Ctrl-G stops it",
        };
        let mut parts = agent
            .map(|it| it.borrow().updates.settings.summary())
            .unwrap_or_default();
        parts.extend(
            self.attachments
                .iter()
                .map(|it| format!("+ {}", it.label())),
        );
        if let count @ 1.. = self.waiting_count() {
            parts.push(format!("{count} queued"));
        }
        parts.push(state.into());
        parts.join(" · ")
    }
}

async fn run(dialogue: Rc<Dialogue>, job: Job) -> Result {
    match job {
        Job::Connect => dialogue.connect().await.map(drop),
        Job::Continue(id) => dialogue.switch_to(&id).await,
        Job::LogIn => {
            dialogue.log_in("").await?;
            dialogue.connect().await.map(drop)
        }
        Job::Send(message) => dialogue.send(message).await,
        Job::Revert(call, what) => {
            let result = review::revert(&call, &dialogue.root, &what, &dialogue.transcript).await;
            call.finish(result.clone());
            result
        }
        Job::Background => dialogue.record_background().await,
        // A project in which no agent has run may not be trusted, and is not worth the question.
        Job::Recover if AGENT.get(&dialogue.root).is_none() => Ok(()),
        Job::Recover => {
            dialogue.recover().await?;
            review::refresh(&dialogue.root).await
        }
    }
}
