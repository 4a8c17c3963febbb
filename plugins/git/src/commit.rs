//! `Commit`, and the window in which the user writes the message.
//!
//! The window holds nothing but the message, so no line of it is taken for a comment. It closes
//! without asking, so its text is also stored until a commit succeeds.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use apex_sdk::proposals::Change;
use apex_sdk::{
    BufferInfo, Call, Error, Event, ExitStatus, Layer, Level, Result, desk, log, session, storage,
};

use crate::program::Program;
use crate::repository::Repository;
use crate::status::Section;
use crate::tasks::{self, Task};
use crate::windows::Kind;

/// The key of a repository's unfinished message in the tool's storage.
const DRAFT: &str = "message";
const STORE_DELAY_MS: u64 = 500;
const NOTICE_MS: u64 = 5000;

#[derive(Default)]
pub struct Commits(RefCell<State>);

#[derive(Default)]
struct State {
    /// The messages that have been edited since they were stored.
    drafts: BTreeMap<Repository, String>,
    store_delay: Task<Result>,
    running: BTreeSet<Repository>,
    notice: Option<u64>,
    notice_delay: Task<Result>,
}

impl Commits {
    /// Commits the command's argument, or the message if the command is run in its window.
    /// Otherwise it opens that window.
    pub async fn command(&self, call: &Call, at: &Repository) -> Result {
        let window = Kind::Commit.buffer(&at.root);
        let is_here = |window: &&BufferInfo| call.body().is_ok_and(|it| it.id == window.id);
        match (call.arguments(), window.as_ref().filter(is_here)) {
            ("", Some(window)) => self.commit_window(call, at, window).await,
            ("", None) => self.open(at).await,
            (message, _) => {
                let result = self.commit(call, at, message).await;
                if result.is_err() && call.is_interactive() {
                    let draft = self.draft(at).filter(|draft| draft.trim() != message);
                    let text = draft.map_or(message.into(), |it| format!("{message}\n\n{it}"));
                    store(at, Some(&text));
                    show(at, text).await?;
                }
                result
            }
        }
    }

    pub fn handle(&self, event: &Rc<Event>) -> Result {
        let mut state = self.0.borrow_mut();
        if state.notice_delay.handle(event).is_some() {
            state.notify(None);
        }
        if let Event::Edited(edit) = &**event
            && !edit.by_proposal
            && let Ok(buffer) = session::buffer(edit.buffer)
            && let Some((Kind::Commit, repository)) = Kind::of(&buffer)
        {
            state.drafts.insert(repository, buffer.text()?);
            if !state.store_delay.is_running() {
                state.store_delay.start(tasks::sleep(STORE_DELAY_MS));
            }
        } else if state.store_delay.handle(event).is_some() || matches!(**event, Event::Closed(_)) {
            state.drafts.retain(|at, draft| !store(at, Some(draft)));
        }
        Ok(())
    }

    async fn open(&self, at: &Repository) -> Result {
        let merge = merge_message(at).await;
        let status = at.status().await?;
        if let Some(item) = status.section(Section::Conflicts).first() {
            let message = format!("{} has a conflict; resolve and stage it first", item.path);
            return Err(Error::failed(message));
        }
        let draft = self.draft(at).or(merge);
        if draft.is_none() && status.section(Section::Staged).is_empty() {
            return Err(Error::failed("nothing is staged; use Stage or StageHunk"));
        }
        match Kind::Commit.buffer(&at.root).filter(|it| it.length > 0) {
            // The user may be typing there, so its text is not replaced.
            Some(buffer) => {
                let show = [Change::Show((buffer.id, String::new()))];
                tasks::propose(&show).await.map(drop)
            }
            None => show(at, draft.unwrap_or_default()).await,
        }
    }

    async fn commit_window(&self, call: &Call, at: &Repository, buffer: &BufferInfo) -> Result {
        let message = buffer.text()?;
        store(at, Some(&message));
        self.commit(call, at, &message).await?;
        let now = session::buffer(buffer.id).ok();
        // Text that was typed while the hooks ran is not in the commit.
        if now
            .as_ref()
            .is_some_and(|now| now.version != buffer.version)
        {
            return Ok(());
        }
        self.0.borrow_mut().drafts.remove(at);
        store(at, None);
        if now.is_some() {
            tasks::propose(&[Change::Close(call.window)]).await?;
        }
        Ok(())
    }

    async fn commit(&self, call: &Call, at: &Repository, message: &str) -> Result {
        if message.trim().is_empty() {
            return Err(Error::failed("the message is empty"));
        } else if !self.0.borrow_mut().running.insert(at.clone()) {
            return Err(Error::failed("a commit is still running"));
        }
        let notice = Some("committing").filter(|_| call.is_interactive());
        self.0.borrow_mut().notify(notice);
        let commit = at.git("commit --cleanup=whitespace --file=-");
        let output = commit.input(message.as_bytes()).change().await;
        let mut state = self.0.borrow_mut();
        state.running.remove(at);
        state.notify(None);
        let output = output?;
        let [stdout, stderr] =
            [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
        if output.status != ExitStatus::Code(0) {
            let reason = format!("{stderr}{stdout}");
            let reason = Some(reason.trim_end()).filter(|it| !it.is_empty());
            let reason = reason.unwrap_or("a hook failed without a message");
            return Err(Error::failed(format!("git refused: {reason}")));
        }
        let summary = stdout.lines().next().unwrap_or_default();
        if !call.is_interactive() {
            return call.print(&format!("{summary}\n"));
        }
        state.notify(Some(&format!("committed {summary}")));
        state.notice_delay.start(tasks::sleep(NOTICE_MS));
        Ok(())
    }

    /// Returns the unfinished message from the window, or else from an earlier one.
    fn draft(&self, at: &Repository) -> Option<String> {
        let shown = Kind::Commit.buffer(&at.root).and_then(|it| it.text().ok());
        let stored = || String::from_utf8(storage::load(Some(&at.root), DRAFT).ok()??).ok();
        let draft = shown.or_else(|| self.0.borrow().drafts.get(at).cloned());
        draft.or_else(stored).filter(|it| !it.trim().is_empty())
    }
}

impl State {
    /// Replaces the notice. Without the permission there is none.
    fn notify(&mut self, text: Option<&str>) {
        self.notice_delay = Task::default();
        let new = text.and_then(|text| desk::notify(Level::Info as u32, text).ok());
        if let Some(old) = std::mem::replace(&mut self.notice, new) {
            desk::clear(old);
        }
    }
}

async fn show(at: &Repository, message: String) -> Result {
    let end = message.lines().next().map_or(0, |it| it.chars().count());
    Kind::Commit.show(&at.root, message, end).await?;
    let mut hint = Layer::default();
    hint.end_of_line((0..0).into(), "ui.virtual", "Ctrl-S commits".into());
    let buffer = Kind::Commit.buffer(&at.root);
    buffer.map_or(Ok(()), |it| hint.show(it.id, it.version, "hint"))
}

/// Returns whether the draft was stored or removed.
fn store(at: &Repository, draft: Option<&str>) -> bool {
    let result = storage::store(Some(&at.root), DRAFT, draft.map(str::as_bytes));
    let failed = |error: &Error| log(Level::Warning, &error.message);
    result.inspect_err(failed).is_ok()
}

/// Returns the message that git has prepared for a merge, a revert or a cherry-pick in progress.
async fn merge_message(at: &Repository) -> Option<String> {
    let path = at.git("rev-parse --git-path MERGE_MSG").text().await.ok()?;
    // Apex keeps tools out of git's own files, and git has no command that prints this one.
    let cat = Program::new("cat", &at.root).arguments(&["--", &path]);
    let message = cat.read().await.ok()?;
    let strip = at.git("stripspace --strip-comments").input(&message);
    strip.text().await.ok()
}
