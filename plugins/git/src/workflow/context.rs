//! A running command, and the ways in which it can end.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::overlays::Item;
use apex_sdk::{Call, Error, Event, ExitStatus, input, prompts, session, tasks};

use super::drafts::{Drafts, MessageWindow};
use super::signing;
use crate::ask;
use crate::hooks;
use crate::output;
use crate::path::Path;
use crate::program::{self, Program};
use crate::question;
use crate::recording::{Reach, Recording, Risk};
use crate::refs::Commit;
use crate::repository::Repository;
use crate::running::{Ended, Running};
use crate::top_row::TopRow;

/// How long a command waits for the one before it. After that, [`Context::lock`] refuses it.
const TURN_TIMEOUT: Duration = Duration::from_secs(30);

/// The result of a command is a line for the user.
pub type Outcome<T = String> = Result<T, Stop>;

/// Why a command has ended without a result.
pub enum Stop {
    Cancelled,
    /// Git has left conflicts for the user to resolve.
    Conflicts,
    /// A message window is open. It is for the staged changes since this commit, or the last one.
    Message(Option<String>),
    /// Git itself has failed.
    Refused(Error),
    /// The user has stopped git and its hooks.
    Interrupted,
    Failed(Error),
}

impl Stop {
    pub fn is_refusal(&self) -> bool {
        matches!(self, Self::Refused(_))
    }

    pub fn is_interruption(&self) -> bool {
        matches!(self, Self::Interrupted)
    }
}

impl From<Error> for Stop {
    fn from(error: Error) -> Self {
        if output::is_refusal(&error) {
            return Self::Refused(error);
        }
        Self::Failed(error)
    }
}

pub fn fail<T>(message: impl Into<String>) -> Outcome<T> {
    Err(Error::failed(message).into())
}

/// A running process for each repository, or none once the user has cancelled it.
pub type Processes = RefCell<BTreeMap<Repository, Option<u64>>>;

/// The state that the commands share.
#[derive(Default)]
pub struct Workflow {
    pub top_row: RefCell<TopRow>,
    pub(super) drafts: RefCell<Drafts>,
    /// The fetches and pushes.
    pub(super) transfers: Processes,
    /// The other commands that may be running hooks.
    pub(super) hooked: Processes,
    /// The call that is changing each repository, and its operation once that has begun.
    changing: RefCell<BTreeMap<Repository, (u64, Option<Recording>)>>,
    /// Notified when a command has ended, or has begun a step that may take any time.
    pub(super) turn: tasks::Signal,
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
    /// Gives the started command its input, and waits for its exit.
    async fn finish(self, mut running: Running<'_>) -> Ended {
        let input = match self.respond {
            Some(respond) => match running.read_request().await {
                Ok(request) => respond(&String::from_utf8_lossy(&request)).into(),
                Err(status) => return running.end(status),
            },
            None => self.git.input,
        };
        running.process.finish_input(&input);
        running.wait(|_| {}).await
    }
}

impl Context<'_> {
    /// Waits for the command that is changing the repository. The user sees its result before it is
    /// recorded, and the next command must not fail for that. Hooks and transfers are not awaited.
    pub async fn await_turn(self) {
        let shared = self.shared;
        let may_go_on = || {
            let is_free = !shared.changing.borrow().contains_key(self.at);
            let is_slow = |processes: &Processes| processes.borrow().contains_key(self.at);
            is_free || is_slow(&shared.hooked) || is_slow(&shared.transfers)
        };
        if !may_go_on() {
            tasks::timeout(TURN_TIMEOUT, shared.turn.wait_until(may_go_on)).await;
        }
    }

    /// Keeps other commands from changing the repository until [`Self::end`]. Returns whether this
    /// one has begun its operation.
    pub fn lock(self) -> Outcome<bool> {
        let mut changing = self.shared.changing.borrow_mut();
        match changing
            .entry(self.at.clone())
            .or_insert((self.call.call, None))
        {
            (call, recording) if *call == self.call.call => Ok(recording.is_some()),
            _ if self.shared.hooked.borrow().contains_key(self.at) => {
                fail("another git command is still running; wait for it, or run `Git cancel`")
            }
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
            self.shared.turn.notify();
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

        let head = async || Commit::find(&self.at.root, "HEAD").await.ok();
        let before = head().await;
        let attempt = self.attempt(activity, git.into()).await;
        // The commit exists if the user has only stopped a hook that runs after it.
        if attempt.as_ref().is_err_and(Stop::is_interruption)
            && let Some(after) = head().await
            && before.as_ref() != Some(&after)
        {
            return Ok(after.to_string());
        }
        let ended = attempt?;

        // Git's own refusals have another code, or come with the status on standard output.
        if ended.status == ExitStatus::Code(1) && ended.stdout.is_empty() && !self.skips_hooks {
            let line = format!("no-verify {retry}");
            output::offer(&self.at.root, "Commit without hooks", &line);
        }
        Ok(ended.success()?)
    }

    /// Returns a message as the hook `prepare-commit-msg` leaves it, or none without that hook.
    pub async fn prepare_message(self, source: &[&str], message: &str) -> Outcome<Option<String>> {
        let Some(hook) = hooks::preparing(&self.at.root).await else {
            return Ok(None);
        };
        let hook = hook.arguments(source).input(message.as_bytes());

        self.lock()?;
        let running = Running::new(&hook, hook.start_conversation()?);
        let ended = self.supervise(hooks::PREPARE, hook.into(), running).await;
        // No operation has recorded the files, so `Git undo` would take back an earlier one.
        if ended.as_ref().is_err_and(Stop::is_interruption) {
            return fail(format!("git was stopped in the hook {}", hooks::PREPARE));
        }
        Ok(Some(ended?.success()?))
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
        let may_take_long = is_pull(&change.git) || hooks::may_run(&change.git).await;

        let running = Running::new(&change.git, change.git.start_conversation()?);
        let authenticate = || prompts::authenticate(running.process.id(), self.call.call);
        if signs {
            authenticate()?;
        } else if may_take_long {
            // Only then does `Git cancel` send SIGTERM, on which git removes its lock files.
            tasks::logged(authenticate());
        }
        if may_take_long {
            self.release_keys();
            return self.supervise(activity, change, running).await;
        }

        self.notify(Some(activity));
        let ended = change.finish(running).await;
        self.notify(None);
        Ok(ended)
    }

    /// Waits for a command that runs hooks or pulls. The user sees its output, and can stop it.
    async fn supervise(
        self,
        activity: &str,
        change: Change,
        running: Running<'_>,
    ) -> Outcome<Ended> {
        let Workflow {
            top_row, hooked, ..
        } = self.shared;
        let process = running.process.id();
        hooked.borrow_mut().insert(self.at.clone(), Some(process));
        self.shared.turn.notify();
        // The manifest offers `Git cancel` by these texts.
        let progress = match is_pull(&change.git) {
            true => activity.into(),
            false => format!("{activity} (hooks)"),
        };
        top_row.borrow_mut().set_progress(self.at, Some(progress));
        self.notify(Some("a hook is running; `Git cancel` stops it"));

        // The message's tab would cover the output.
        let body = self.call.body();
        let is_in_message = body.is_ok_and(|body| MessageWindow::of(&body).is_some());
        let mut reveal = output::revealer(self.call, &self.at.root, is_in_message);
        let mut holds_keys = hooks::is_direct(&change.git);
        let running = running.on_slow(move |has_output| {
            if std::mem::take(&mut holds_keys) {
                self.release_keys();
            }
            reveal(has_output);
        });
        let ended = change.finish(running).await;

        top_row.borrow_mut().set_progress(self.at, None);
        self.notify(None);
        let is_cancelled = hooked.borrow_mut().remove(self.at) == Some(None);
        if is_cancelled && ended.status != ExitStatus::Code(0) {
            return Err(Stop::Interrupted);
        }
        Ok(ended)
    }

    fn release_keys(self) {
        // It fails only for a script, whose keys do not wait.
        input::release_keys(self.call.call).ok();
    }

    fn notify(self, notice: Option<&str>) {
        if self.call.is_interactive() {
            self.shared.top_row.borrow_mut().notify(notice);
        }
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
        let agrees = question::confirm(self.call, question, verb).await?;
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
        let chosen = question::warn(self.call, warning, &[step]).await?;
        chosen.map(drop).ok_or(Stop::Cancelled)
    }
}

fn is_pull(git: &Program) -> bool {
    program::subcommand(git) == "pull"
}
