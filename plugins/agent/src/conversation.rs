//! A project's queue of work. One job runs at a time, so a turn never overlaps taking one back.

use std::collections::VecDeque;
use std::rc::Rc;

use apex_sdk::tasks::Task;
use apex_sdk::{Call, Error, Event, Result};

use crate::config;
use crate::context::Attachment;
use crate::dialogue::{Dialogue, Message, Phase};
use crate::review::{self, Reversal};
use crate::session::{AGENT, ID};
use crate::transcript::{Transcript, Voice, one_line};

const WELCOME: &str = "An agent runs as you. Its own shell is not sandboxed: it can read and \
    change all your files and use the network. Only changes in this project can be taken back.";

enum Job {
    Send(Message),
    Revert(Call, Reversal),
    Recover,
    Background,
}

pub struct Conversation {
    dialogue: Rc<Dialogue>,
    /// For the next message.
    pub attachments: Vec<Attachment>,
    queue: VecDeque<Job>,
    task: Task<Result>,
    is_in_turn: bool,
    is_cancelled: bool,
}

impl Conversation {
    pub fn new(root: &str) -> Self {
        Self {
            dialogue: Rc::new(Dialogue::new(root)),
            attachments: Vec::new(),
            queue: VecDeque::new(),
            task: Task::default(),
            is_in_turn: false,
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
            self.transcript().line(Voice::Note, WELCOME);
            if let Err(error) = config::find(None) {
                self.transcript().line(Voice::Problem, &error.message);
            }
        }
        self.transcript().show(focus)
    }

    /// Starts a new conversation, with the named agent or else the default one.
    pub fn restart(&mut self, name: Option<&str>, focus: Option<&Call>) -> Result {
        let name = config::find(name)?.name;
        self.show(focus)?;
        self.stop();
        if !self.is_in_turn {
            self.dialogue.disconnect();
        }
        self.transcript()
            .line(Voice::Note, &format!("\nNew conversation with {name}."));
        AGENT.set(&self.dialogue.root, Some(&name))?;
        ID.set(&self.dialogue.root, None)
    }

    pub fn send(&mut self, text: &str) {
        let attachments = std::mem::take(&mut self.attachments);
        self.transcript().line(Voice::User, &format!("\n> {text}"));
        for attachment in &attachments {
            self.transcript()
                .line(Voice::Note, &format!("+ {}", one_line(&attachment.label())));
        }
        let text = text.into();
        self.queue
            .push_back(Job::Send(Message { text, attachments }));
    }

    pub fn revert(&mut self, call: Call, what: Reversal) -> Result {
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
                self.finish(Err(Error::failed("Cancelled before the message was sent.")));
            }
            Phase::Storing | Phase::Working => self.dialogue.cancel(),
            Phase::Cancelling => self.kill(),
        }
    }

    pub fn stop(&mut self) {
        self.drop_messages();
        if self.is_in_turn {
            self.cancel();
        }
        self.kill();
    }

    pub fn handle(&mut self, event: &Rc<Event>) {
        if let Some(agent) = self.dialogue.agent() {
            agent.borrow_mut().handle(event);
        }
        if let Some(result) = self.task.handle(event) {
            self.finish(result);
        }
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
            self.is_in_turn = matches!(job, Job::Send(_));
            if let Some(result) = self.task.start(run(Rc::clone(&self.dialogue), job)) {
                self.finish(result);
            }
        }
        self.transcript().flush(&self.status())
    }

    fn finish(&mut self, result: Result) {
        let was_turn = std::mem::take(&mut self.is_in_turn);
        if let Err(error) = result {
            self.transcript().line(Voice::Problem, &error.message);
            // They may build on the one that failed.
            if was_turn && !self.is_cancelled {
                self.drop_messages();
            }
        }
    }

    fn kill(&self) {
        if let Some(agent) = self.dialogue.agent() {
            agent.borrow_mut().kill("was stopped");
        }
    }

    fn drop_messages(&mut self) {
        for job in std::mem::take(&mut self.queue) {
            match job {
                Job::Send(it) => self
                    .transcript()
                    .line(Voice::Problem, &format!("Not sent: {}", it.text)),
                other => self.queue.push_back(other),
            }
        }
    }

    fn waiting_count(&self) -> usize {
        self.queue
            .iter()
            .filter(|it| matches!(it, Job::Send(_)))
            .count()
    }

    fn status(&self) -> String {
        let is_asking = self
            .dialogue
            .agent()
            .is_some_and(|it| it.borrow().is_asking());
        let state = match self.dialogue.phase.get() {
            _ if is_asking => "asking; Alt-Shift-Z answers",
            _ if !self.is_in_turn => "ready; Ctrl-L reviews",
            Phase::Starting => "starting; Ctrl-G cancels",
            Phase::Storing => "storing the project",
            Phase::Working => "working; Ctrl-G cancels",
            Phase::Cancelling => "cancelling; Ctrl-G stops it",
        };
        let mut parts = Vec::from_iter(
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
        Job::Send(message) => dialogue.send(message).await,
        Job::Revert(call, what) => {
            let result = review::revert(&dialogue.root, &what, &dialogue.transcript).await;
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
