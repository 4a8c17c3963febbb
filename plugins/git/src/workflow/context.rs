//! A running command, and the ways in which it can end.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::overlays::Item;
use apex_sdk::{Call, Error, Event, ExitStatus, Output, session};

use super::drafts::Drafts;
use crate::ask;
use crate::path::Path;
use crate::program::Program;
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
    pub async fn change(self, activity: &str, git: Program<'_>) -> Outcome {
        self.begin(activity, &Risk::default()).await?;
        let notice = Some(activity).filter(|_| self.call.is_interactive());
        self.shared.top_row.borrow_mut().notify(notice);
        let output = git.change().await;
        self.shared.top_row.borrow_mut().notify(None);
        printed(&output?)
    }

    /// The same for a commit, whose hooks may change files.
    pub async fn commit(self, activity: &str, git: Program<'_>) -> Outcome {
        let risk = Risk {
            reach: Reach::Hooks,
            ..Risk::default()
        };
        self.begin(activity, &risk).await?;
        self.change(activity, git).await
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

    /// Asks whether to go on despite a risk. A script fails instead.
    pub async fn warn(self, warning: &str, step: Item) -> Outcome<()> {
        if !self.call.is_interactive() {
            return fail(format!("{warning}; to go on, use a UI or git itself"));
        }
        let agrees = ask::warn(self.call, warning, step).await?;
        agrees.then_some(()).ok_or(Stop::Cancelled)
    }
}

/// Returns git's standard output if it has succeeded, or else all that it printed as an error.
pub fn printed(output: &Output) -> Outcome {
    let stdout = String::from_utf8_lossy(&output.stdout);
    if output.status == ExitStatus::Code(0) {
        return Ok(stdout.into());
    }
    let text = format!("{}{stdout}", String::from_utf8_lossy(&output.stderr));
    // Progress overwrites its line.
    let lines = text.lines().filter_map(|line| line.rsplit('\r').next());
    match Vec::from_iter(lines).join("\n").trim() {
        "" => fail("git refused: a hook failed without a message"),
        reason => fail(format!("git refused: {reason}")),
    }
}
