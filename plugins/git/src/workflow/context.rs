//! A running command, and the ways in which it can end.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::overlays::Item;
use apex_sdk::{Call, Error, Event, ExitStatus, input, prompts, session};

use super::drafts::Drafts;
use super::signing;
use crate::ask;
use crate::hooks;
use crate::output::{self, Ended, Running};
use crate::path::Path;
use crate::program::{self, Program};
use crate::recording::{Reach, Recording, Risk};
use crate::repository::Repository;
use crate::top_row::TopRow;

/// The result of a command is a line for the user.
pub type Outcome<T = String> = Result<T, Stop>;

/// Why a command has ended without a result.
pub enum Stop {
    Cancelled,
    /// Git has left conflicts for the user to resolve.
    Conflicts,
    /// A message window is open. It is for the staged changes since this commit, or the last one.
    Message(Option<String>),
    Failed(Error),
}

impl Stop {
    /// Returns whether git itself has failed.
    pub fn is_refusal(&self) -> bool {
        matches!(self, Self::Failed(error) if error.message.starts_with(output::REFUSED))
    }
}

impl From<Error> for Stop {
    fn from(error: Error) -> Self {
        Self::Failed(error)
    }
}

pub fn fail<T>(message: impl Into<String>) -> Outcome<T> {
    Err(Error::failed(message).into())
}

/// The state that the commands share.
#[derive(Default)]
pub struct Workflow {
    pub top_row: RefCell<TopRow>,
    pub(super) drafts: RefCell<Drafts>,
    /// The process of each fetch or push, or none once the user has cancelled it.
    pub(super) transfers: RefCell<BTreeMap<Repository, Option<u64>>>,
    /// The call that is changing each repository, and its operation once that has begun.
    changing: RefCell<BTreeMap<Repository, (u64, Option<Recording>)>>,
}

impl Workflow {
    pub fn start(&self) {
        for buffer in session::buffers() {
            self.drafts.borrow_mut().adopt(buffer.id);
        }
        self.top_row.borrow_mut().refresh();
    }

    pub fn has_draft(&self, buffer: apex_sdk::BufferId) -> bool {
        self.drafts.borrow().contains(buffer)
    }

    pub fn handle(&self, event: &Rc<Event>) {
        self.drafts.borrow_mut().handle(event);
        self.top_row.borrow_mut().handle(event);
    }
}

#[derive(Clone, Copy)]
pub struct Context<'a> {
    pub call: &'a Call,
    pub at: &'a Repository,
    pub shared: &'a Workflow,
    pub skips_hooks: bool,
}

/// A git command that changes the repository.
pub struct Change {
    pub git: Program,
    /// Makes its input from the text that it prints between two NULs.
    pub respond: Option<Responder>,
}

pub type Responder = Box<dyn FnOnce(&str) -> String>;

impl From<Program> for Change {
    fn from(git: Program) -> Self {
        Self { git, respond: None }
    }
}

impl Change {
    /// With `asked`, it can ask that command's user for a passphrase. Keys then no longer wait.
    async fn run(self, asked: Option<&Call>) -> apex_sdk::Result<Ended> {
        let mut running = Running::new(&self.git, self.git.start_conversation()?);
        if let Some(call) = asked {
            prompts::authenticate(running.process.id(), call.call)?;
        }
        let input = match self.respond {
            Some(respond) => match running.read_request().await {
                Ok(request) => respond(&String::from_utf8_lossy(&request)).into(),
                Err(status) => return Ok(running.end(status)),
            },
            None => self.git.input,
        };
        running.process.finish_input(&input);
        Ok(running.wait(|_| {}).await)
    }
}

impl Context<'_> {
    /// Keeps other commands from changing the repository until [`Self::end`]. Returns whether this
    /// one has begun its operation.
    pub fn lock(self) -> Outcome<bool> {
        let mut changing = self.shared.changing.borrow_mut();
        match changing
            .entry(self.at.clone())
            .or_insert((self.call.call, None))
        {
            (call, recording) if *call == self.call.call => Ok(recording.is_some()),
            _ => fail("another git command is still running; wait for it"),
        }
    }

    /// Begins the command's operation, and asks if the timeline cannot keep the files at risk.
    pub async fn begin(self, activity: &str, risk: &Risk) -> Outcome<()> {
        self.begin_with(activity, risk, async |_: &Path| false)
            .await
    }

    /// The same, with a test for files that need no copy.
    pub async fn begin_with(
        self,
        activity: &str,
        risk: &Risk,
        is_safe: impl AsyncFn(&Path) -> bool,
    ) -> Outcome<()> {
        if self.lock()? {
            return Ok(());
        }
        let mut recording = Recording::begin(&self.at.root, activity, risk).await;
        for (path, why) in std::mem::take(&mut recording.unkept) {
            if !is_safe(&path).await {
                recording.unkept.push((path, why));
            }
        }
        if let Some(shortfall) = recording.shortfall() {
            // Files may change during the question.
            recording.cancel();
            self.warn(
                &shortfall,
                ask::item("Discard it anyway", "cannot be undone"),
            )
            .await?;
            recording = Recording::begin(&self.at.root, activity, risk).await;
        }
        let entry = (self.call.call, Some(recording));
        self.shared
            .changing
            .borrow_mut()
            .insert(self.at.clone(), entry);
        Ok(())
    }

    /// Ends the command's operation, if it has begun one.
    pub async fn end(self, outcome: &Outcome) {
        let changing = &self.shared.changing;
        let own = changing
            .borrow_mut()
            .get_mut(self.at)
            .filter(|it| it.0 == self.call.call)
            .map(|it| it.1.take());
        if let Some(recording) = own {
            if let Some(recording) = recording {
                let summary = match outcome {
                    Ok(summary) => summary.clone(),
                    Err(Stop::Conflicts) => {
                        format!("{}, stopped at conflicts", recording.activity())
                    }
                    Err(_) => format!("{}, which failed", recording.activity()),
                };
                recording.end(&summary).await;
            }
            changing.borrow_mut().remove(self.at);
        }
    }

    /// Runs a git command that changes the repository, and returns what it printed. Unless the
    /// operation has begun, it must change no file.
    pub async fn change(self, activity: &str, git: impl Into<Change>) -> Outcome {
        Ok(self.attempt(activity, git.into()).await?.success()?)
    }

    /// The same for a commit, whose hooks may change files. If they refuse it, `retry` is offered,
    /// which is a text after `Git`.
    pub async fn commit(self, activity: &str, mut git: Program, retry: &str) -> Outcome {
        let risk = Risk {
            reach: Reach::Hooks,
            ..Risk::default()
        };
        self.begin(activity, &risk).await?;
        if self.skips_hooks {
            git = git.arguments(&["--no-verify"]);
        }
        let ended = self.attempt(activity, git.into()).await?;
        // Git's own refusals have another code, or come with the status on standard output.
        if ended.status == ExitStatus::Code(1) && ended.stdout.is_empty() && !self.skips_hooks {
            let line = format!("no-verify {retry}");
            output::offer(&self.at.root, "Commit without hooks", &line);
        }
        Ok(ended.success()?)
    }

    /// Has a warning shown with the output of git's last command. A script gets it printed.
    pub fn remark(self, warning: &str) -> Outcome<()> {
        if !self.call.is_interactive() {
            self.call.print(&format!("warning: {warning}\n"))?;
        }
        output::warn(&self.at.root, warning);
        Ok(())
    }

    async fn attempt(self, activity: &str, change: Change) -> Outcome<Ended> {
        self.begin(activity, &Risk::default()).await?;
        let signs =
            program::can_commit(&change.git) && signing::prepare(self.call, self.at).await?;

        if self.call.is_interactive() && hooks::may_run(&change.git).await {
            // It fails only for an older UI, which cannot release them.
            input::release_keys(self.call.call).ok();
        }

        let notice = self.call.is_interactive().then_some(activity);
        self.shared.top_row.borrow_mut().notify(notice);
        let ended = change.run(signs.then_some(self.call)).await;
        self.shared.top_row.borrow_mut().notify(None);
        Ok(ended?)
    }

    /// Has the user pick one of some values. `missing` is the error if there are none.
    pub async fn pick<T>(
        self,
        title: &str,
        missing: &str,
        mut values: Vec<T>,
        item: impl Fn(&T) -> Item,
    ) -> Outcome<T> {
        if values.is_empty() {
            return fail(missing);
        }
        let index = ask::pick(self.call, title, &Vec::from_iter(values.iter().map(item))).await?;
        Ok(values.swap_remove(index.ok_or(Stop::Cancelled)?))
    }

    pub async fn confirm(self, question: &str, verb: &str) -> Outcome<()> {
        let agrees = ask::confirm(self.call, question, verb).await?;
        agrees.then_some(()).ok_or(Stop::Cancelled)
    }

    /// Like [`Self::warn`], but a script gets the warning printed and continues.
    pub async fn caution(self, warning: &str, step: Item) -> Outcome<()> {
        if !self.call.is_interactive() {
            return Ok(self.call.print(&format!("warning: {warning}\n"))?);
        }
        self.warn(warning, step).await
    }

    /// Asks whether to go on despite a risk. A script fails instead.
    pub async fn warn(self, warning: &str, step: Item) -> Outcome<()> {
        if !self.call.is_interactive() {
            return fail(format!("{warning}; to go on, use a UI or git itself"));
        }
        let agrees = ask::warn(self.call, warning, step).await?;
        agrees.then_some(()).ok_or(Stop::Cancelled)
    }
}
