//! Routes events, and commands by the window in which they are run.

use std::cell::RefCell;
use std::rc::Rc;

use apex_sdk::{
    BufferInfo, Call, Error, Event, Progress, Result, Selector, Span, Tool, files, overlays,
    panels, session,
};

use crate::conflict::{self, Choice};
use crate::editing::{Edits, Request};
use crate::file::{self, File};
use crate::marks::Marks;
use crate::panel::{Panel, Selection};
use crate::path::Path;
use crate::repository::Direction::{Stage, Unstage};
use crate::repository::{Repository, index_changed};
use crate::review::{self, Review};
use crate::status::Section;
use crate::tasks::Task;
use crate::windows::Kind;
use crate::workflow::{self, Context, MessageWindow, Outcome, Stop, Workflow};
use crate::{history, menu, staging};

#[derive(Default)]
pub struct Git {
    state: Rc<State>,
    commands: Vec<(Call, Task<Result>)>,
}

/// The state that running commands share.
#[derive(Default)]
struct State {
    marks: RefCell<Marks>,
    selector: RefCell<Selector>,
    edits: Edits,
    panel: Panel,
    workflow: Workflow,
}

impl Tool for Git {
    const FOLLOW: &[&str] = &["buffer:*"];
    const COMMANDS: &[(&str, &str)] = &[
        ("Blame", "shows the commit that last changed this line"),
        ("BlameFile", "shows or hides the commit of every line"),
        ("Both", "resolves the conflict with both sides"),
        ("Commit", "commits the staged changes"),
        ("Diff", "shows the file's unstaged changes"),
        ("Git", "lists the keys of git's commands"),
        ("GitOpen", "opens the file at the cursor in git's windows"),
        ("InlineDiff", "shows or hides the removed lines in place"),
        ("Log", "lists the file's commits"),
        ("NextConflict", "goes to the next merge conflict"),
        ("NextHunk", "goes to the next unstaged change"),
        ("Ours", "resolves the conflict with our side"),
        ("PrevHunk", "goes to the previous unstaged change"),
        (
            "RevertHunk",
            "restores the staged text of the selected changes",
        ),
        ("Stage", "stages the file"),
        ("StageHunk", "stages the selected changes"),
        ("Status", "shows git's status, or closes it from inside"),
        ("Theirs", "resolves the conflict with their side"),
        ("Unstage", "unstages the file"),
        ("UnstageHunk", "unstages the selected changes"),
    ];

    fn start(&mut self) -> Result {
        self.state.marks.borrow_mut().update_visible();
        for (kind, repository) in session::buffers().iter().filter_map(Kind::of) {
            kind.bind_keys(&repository.root);
            if kind == Kind::Status {
                self.state.panel.resume(repository);
            }
        }
        self.state.workflow.start();
        overlays::declare_commands(&["Log".into()])
    }

    fn command(&mut self, mut call: Call) -> Result<Progress> {
        if !call.arguments().is_empty() && !matches!(call.name(), "Commit" | "Git") {
            return Err(Error::failed("this command takes no arguments"));
        }
        call.body_selection = self.state.selector.borrow().current(&call);
        let (state, copy, mut task) = (Rc::clone(&self.state), call.clone(), Task::default());
        if let Some(result) = task.start(async move { state.run(&copy).await }) {
            return result.map(|()| Progress::Done);
        }
        self.commands.push((call, task));
        Ok(Progress::Pending)
    }

    fn event(&mut self, event: Event) -> Result {
        let (event, state) = (Rc::new(event), &self.state);
        state.selector.borrow_mut().handle(&event);
        self.commands.retain_mut(|(call, task)| {
            if let Some(result) = task.handle(&event) {
                call.finish(result);
            }
            task.is_running()
        });
        let marks = state.marks.borrow_mut().handle(&event);
        state.workflow.handle(&event);
        marks.and(state.panel.handle(&event))
    }

    fn flush(&mut self) -> Result {
        let marks = self.state.marks.borrow_mut().flush();
        marks.and(self.state.panel.flush())
    }
}

impl State {
    async fn run(&self, call: &Call) -> Result {
        let window = call.body().ok().as_ref().and_then(Kind::of);
        let is_text = |it: BufferInfo| it.is_file() || MessageWindow::of(&it).is_some();
        let has_menu = window.is_some() || call.body().is_ok_and(is_text);
        match (call.name(), window) {
            ("Ours", _) => self.resolve(call, Choice::Ours).await,
            ("Theirs", _) => self.resolve(call, Choice::Theirs).await,
            ("Both", _) => self.resolve(call, Choice::Both).await,
            ("Commit", _) => self.run_workflow(call).await,
            ("Git", _) if !call.arguments().is_empty() => self.run_workflow(call).await,
            ("Git", _) if call.is_interactive() && has_menu => menu::open(call),
            (_, Some((Kind::Status, repository))) => self.run_in_panel(call, repository).await,
            ("Git" | "Status", _) => self.status(call).await,
            ("Log", _) => {
                let (repository, path) = locate(call)?;
                history::log(call, &repository, path.as_ref()).await
            }
            (_, Some((kind @ (Kind::Unstaged | Kind::Staged), repository))) => {
                let direction = if kind == Kind::Staged { Unstage } else { Stage };
                let review = Review {
                    repository,
                    direction,
                };
                self.run_in_review(call, review).await
            }
            _ => self.run_in_file(call).await,
        }
    }

    async fn run_workflow(&self, call: &Call) -> Result {
        let (at, _) = locate(call)?;
        let ctx = self.context(call, &at);
        let outcome = match call.name() {
            "Commit" => workflow::commit(ctx).await,
            _ => workflow::run(ctx, call.arguments()).await,
        };
        self.conclude(ctx, outcome).await
    }

    /// Resolves the marked conflict at the cursor, or else a whole file.
    async fn resolve(&self, call: &Call, choice: Choice) -> Result {
        let buffer = call.body()?;
        if let Some((Kind::Status, at)) = Kind::of(&buffer) {
            let row = Selection::of(call)?;
            if row.section != Section::Conflicts {
                return Err(Error::failed("this row is not a conflict; choose another"));
            }
            let ctx = self.context(call, &at);
            let outcome = workflow::take_side(ctx, row.path.as_ref(), choice).await;
            self.panel.update(&at, at.status().await?, Some(&row))?;
            return self.conclude(ctx, outcome).await;
        }
        if conflict::find(&file::read(&buffer).unwrap_or_default()).is_empty()
            && let Ok(file) = File::locate(&buffer)
            && let Ok(status) = file.repository.status().await
            && status.conflict_label(&file.path).is_some()
        {
            let ctx = self.context(call, &file.repository);
            let outcome = workflow::take_side(ctx, Some(&file.path), choice).await;
            return self.conclude(ctx, outcome).await;
        }
        self.request(call)?.resolve_conflicts(choice).await
    }

    /// Shows how a command of [`workflow`] has ended.
    async fn conclude(
        &self,
        Context { call, at, shared }: Context<'_>,
        outcome: Outcome,
    ) -> Result {
        self.panel.invalidate(at);
        shared.top_row.borrow_mut().refresh();
        let conflicts = "git stopped at conflicts; resolve and stage them";
        match (outcome, call.is_interactive()) {
            (Ok(summary), true) => shared.top_row.borrow_mut().report(&summary),
            (Ok(summary), false) => call.print(&format!("{summary}\n"))?,
            (Err(Stop::Conflicts), true) => {
                shared.top_row.borrow_mut().report(conflicts);
                let status = at.status().await?;
                let first = status.items.first().map(|item| item.path.clone());
                self.panel.show(call, at, status, first.as_ref())?;
            }
            (Err(Stop::Conflicts), false) => return Err(Error::failed(conflicts)),
            (Err(Stop::Message(_base)), _) => {}
            (Err(Stop::Cancelled), true) => {}
            (Err(Stop::Cancelled), false) => return Err(Error::failed("it was cancelled")),
            (Err(Stop::Failed(error)), _) => return Err(error),
        }
        Ok(())
    }

    fn context<'a>(&'a self, call: &'a Call, at: &'a Repository) -> Context<'a> {
        let shared = &self.workflow;
        Context { call, at, shared }
    }

    fn request<'a>(&'a self, call: &'a Call) -> Result<Request<'a>> {
        Ok(Request {
            call,
            buffer: call.body()?,
            marks: &self.marks,
            edits: &self.edits,
        })
    }

    async fn run_in_file(&self, call: &Call) -> Result {
        let request = self.request(call)?;
        match call.name() {
            "Blame" => request.blame_line().await,
            "BlameFile" => request.toggle_blame().await,
            "Diff" => request.diff().await,
            "InlineDiff" => request.toggle_inline_diff().await,
            "NextHunk" => self.jump(call, request.neighbour(true).await?),
            "PrevHunk" => self.jump(call, request.neighbour(false).await?),
            "RevertHunk" => request.revert_hunks().await,
            "Stage" => request.move_file(Stage).await,
            "Unstage" => request.move_file(Unstage).await,
            "StageHunk" => request.move_hunks(Stage).await,
            "UnstageHunk" => request.move_hunks(Unstage).await,
            "NextConflict" => self.jump(call, request.next_conflict()?),
            _ => Err(Error::failed("this is not git's panel; run Status first")),
        }
    }

    async fn run_in_panel(&self, call: &Call, at: Repository) -> Result {
        match call.name() {
            "Status" if call.is_interactive() => panels::close(&Kind::Status.name(&at.root)),
            "Git" | "Status" => self.status(call).await,
            "Stage" => staging::move_row(call, &self.panel, &at, Stage).await,
            "Unstage" => staging::move_row(call, &self.panel, &at, Unstage).await,
            "Diff" | "GitOpen" => self.open_row(call, at).await,
            "Log" => {
                let path = Selection::of(call).ok().and_then(|it| it.path);
                history::log(call, &at, path.as_ref()).await
            }
            _ => Err(needs_file()),
        }
    }

    async fn run_in_review(&self, call: &Call, review: Review) -> Result {
        match call.name() {
            "GitOpen" => review.open(call).await,
            "NextHunk" => self.jump(call, review::neighbour(call, true)?),
            "PrevHunk" => self.jump(call, review::neighbour(call, false)?),
            "Stage" => review.move_file(call, Stage).await,
            "Unstage" => review.move_file(call, Unstage).await,
            "StageHunk" => review.move_hunk(call, Stage).await,
            "UnstageHunk" => review.move_hunk(call, Unstage).await,
            _ => Err(needs_file()),
        }
    }

    async fn status(&self, call: &Call) -> Result {
        let (repository, path) = locate(call)?;
        let status = repository.status().await?;
        if !call.is_interactive() {
            return call.print(&status.to_string());
        }
        self.panel.show(call, &repository, status, path.as_ref())
    }

    /// Opens a row's file or its diff. A deleted file has only a diff, and some have none.
    async fn open_row(&self, call: &Call, repository: Repository) -> Result {
        let (selection, wants_diff) = (Selection::of(call)?, call.name() == "Diff");
        if selection.path.is_none() && !wants_diff {
            return self.panel.toggle(&repository, selection.section);
        }
        let items = match self.panel.shown(&repository, &selection) {
            Some(items) => items,
            None => selection.items(&repository.status().await?).to_vec(),
        };
        let first = items.first().ok_or_else(index_changed)?;
        let direction = match selection.section {
            Section::Staged if wants_diff || first.letter == 'D' => Unstage,
            Section::Changed if wants_diff || first.letter == 'D' => Stage,
            _ => return staging::open(&repository, first).await,
        };
        let review = Review {
            repository,
            direction,
        };
        review.show(call, &items, 0).await
    }

    fn jump(&self, call: &Call, to: Span) -> Result {
        self.selector.borrow_mut().jump(call, to)
    }
}

/// Returns the repository that a command refers to, and the file in its window.
fn locate(call: &Call) -> Result<(Repository, Option<Path>)> {
    if let Ok(buffer) = call.body() {
        if let Some((_, repository)) = Kind::of(&buffer) {
            return Ok((repository, None));
        } else if let Some(window) = MessageWindow::of(&buffer) {
            return Ok((window.at, None));
        } else if buffer.is_file() {
            return File::locate(&buffer).map(|file| (file.repository, Some(file.path)));
        }
    }
    let root = call.project()?;
    // Starting git would ask the user for trust, with nothing to gain.
    if files::kind(&format!("{root}/.git"))? == 0 {
        return Err(Error::failed(format!("{root} is not a git repository")));
    }
    Ok((Repository { root }, None))
}

fn needs_file() -> Error {
    Error::failed("this command works in a file's window")
}
