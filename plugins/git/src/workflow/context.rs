//! A running command, and the ways in which it can end.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use apex_sdk::overlays::Item;
use apex_sdk::{Call, Error, Event, ExitStatus, Output, session};

use super::drafts::Drafts;
use crate::ask;
use crate::program::Program;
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
    changing: RefCell<BTreeSet<Repository>>,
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
    /// Runs a git command that changes the repository, and returns what it printed.
    pub async fn change(self, activity: &str, git: Program<'_>) -> Outcome {
        if !self.shared.changing.borrow_mut().insert(self.at.clone()) {
            return fail("another git command is still running; wait for it");
        }
        let notice = Some(activity).filter(|_| self.call.is_interactive());
        self.shared.top_row.borrow_mut().notify(notice);
        let output = git.change().await;
        self.shared.changing.borrow_mut().remove(self.at);
        self.shared.top_row.borrow_mut().notify(None);
        printed(&output?)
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
