//! Routes events, and commands by the window in which they are run.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use apex_sdk::{
    Call, Error, Event, Progress, Result, Selector, ServiceCall, Span, Tool, comparisons, files,
    panels, selections, services, session,
};

use crate::browser::{self, Browser};
use crate::conflict::{self, Choice};
use crate::diff::discard;
use crate::editing::{Edits, Request};
use crate::file::{self, File};
use crate::marks::Marks;
use crate::panel::{self, Selection};
use crate::path::Path;
use crate::repository::Direction::{Stage, Unstage};
use crate::repository::Repository;
use crate::status::{Item, Section, Status};
use crate::tasks::Task;
use crate::windows::Kind;
use crate::workflow::{self, Context, MessageWindow, Outcome, Stop, Workflow};
use crate::{keys, output, service, staging};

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
    browser: Browser,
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
        ("Git", "opens the menu of git's commands, or runs one"),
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
            if kind == Kind::Status {
                kind.bind_panel(&repository.root)?;
                self.state.browser.trackers.track(&repository);
                self.state.browser.panel.resume(repository);
            } else if kind.is_open(&repository.root) {
                // Only the earlier instance knew what these rows stand for.
                panels::close(&kind.name(&repository.root))?;
            }
        }
        self.state.workflow.start();
        services::provide(service::NAME)
    }

    fn answer(&mut self, call: ServiceCall) -> Result<String> {
        self.state.browser.trackers.defer(&call)?;
        Ok(String::new())
    }

    fn command(&mut self, mut call: Call) -> Result<Progress> {
        let takes_arguments = match call.name() {
            "Commit" | "Git" => true,
            "Ours" | "Theirs" | "Both" | "NextConflict" | "StageHunk" | "UnstageHunk" => {
                call.arguments() == keys::AT_BUTTON
            }
            _ => false,
        };
        if !call.arguments().is_empty() && !takes_arguments {
            return Err(Error::failed("this command takes no arguments"));
        }
        call.body_selection = self.state.selector.borrow().current(&call);
        let (state, copy, mut task) = (Rc::clone(&self.state), call.clone(), Task::default());
        let run = async move { state.run_and_present(&copy).await.map_err(output::for_apex) };
        if let Some(result) = task.start(run) {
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
        let result = marks.and(state.browser.handle(&event));
        if let Event::Closed(_) = *event {
            state.browser.close_staged(has_message)?;
        }
        result
    }

    fn wants_edits(&self, buffer: apex_sdk::BufferId) -> bool {
        self.state.marks.borrow().wants_edits(buffer)
            || self.state.workflow.has_draft(buffer)
            || self.state.browser.wants_edits(buffer)
    }

    fn flush(&mut self) -> Result {
        let marks = self.state.marks.borrow_mut().flush();
        marks.and(self.state.browser.flush())
    }
}

impl State {
    async fn run_and_present(&self, call: &Call) -> Result {
        let since = output::Since::now();
        // A commit closes the window that says which repository it is for.
        let Ok((at, _)) = locate(call) else {
            return self.run(call).await;
        };
        let is_in_log = self.browser.logs.row(call, &at).is_some();
        let result = self.run(call).await;
        since.present(call, &at.root, is_in_log || has_message(&at), result)
    }

    async fn run(&self, call: &Call) -> Result {
        let window = browser::window_of(call);
        match (call.name(), window.map(|it| it.0)) {
            ("Ours", _) => self.resolve(call, Choice::Ours).await,
            ("Theirs", _) => self.resolve(call, Choice::Theirs).await,
            ("Both", _) => self.resolve(call, Choice::Both).await,
            ("NextConflict", _) => self.next_conflict(call).await,
            ("Commit", _) => self.run_workflow(call, "").await,
            ("GitOpen", Some(Kind::Output)) if output::is_on_offer(call) => {
                self.run_workflow(call, &output::offered(&locate(call)?.0.root, call)?)
                    .await
            }
            ("Git", _) if !call.arguments().is_empty() => self.run_subcommand(call).await,
            ("Status", Some(Kind::Status)) if call.is_interactive() => {
                self.route(call, "back").await
            }
            ("Git" | "Status", _) => {
                let (at, path) = locate(call)?;
                self.browser.visit(call, &at).status(path.as_ref()).await
            }
            ("Log", window) => {
                let (at, path) = locate(call)?;
                let visit = self.browser.visit(call, &at);
                let path = path.or_else(|| visit.file_in(window?));
                visit.log(path).await
            }
            (name, _) => self.route(call, name).await,
        }
    }

    async fn run_subcommand(&self, call: &Call) -> Result {
        let line = call.arguments();
        if let Some(at) = workflow::repository_in(line) {
            let ctx = self.context(call, &at);
            return self.conclude(ctx, workflow::run(ctx, line).await).await;
        }
        let (at, _) = locate(call)?;
        let visit = self.browser.visit(call, &at);
        match line.split_once(' ').unwrap_or((line, "")) {
            ("row" | "click" | "back" | "seen" | "file-before" | "file-at", "") => {
                self.route(call, line).await
            }
            ("show" | "before", "") => {
                self.route(call, line).await?;

                // The panel cuts a long subject, and scrolls it away if it has many files.
                if call.is_interactive()
                    && let Some(commit) = visit.reviewed_commit()
                {
                    self.report(&commit);
                }
                Ok(())
            }
            ("discard", "" | keys::AT_BUTTON) => {
                self.route(call, "discard").await?;
                workflow::reload(&at).await;
                Ok(())
            }
            ("changed", "") => {
                let items = at.status().await?.items;
                let present = items.iter().filter(|item| item.letter != 'D');
                let paths = BTreeSet::from_iter(present.map(|item| &item.path));
                let lines = paths.iter().map(|path| format!("{}/{path}\n", at.root));
                call.print(&String::from_iter(lines))
            }
            ("review", range) => visit.review(range.trim()).await,
            ("show", revision) => visit.show_commit(revision.trim(), None).await,
            ("log", "") => visit.log(None).await,
            ("output", "") => output::command(call, &at.root),
            ("next", "") => {
                self.run_workflow(call, &output::offered(&at.root, call)?)
                    .await
            }
            _ => self.run_workflow(call, line).await,
        }
    }

    /// Runs a command whose meaning depends on its window. `Git` is left out of `name`.
    async fn route(&self, call: &Call, name: &str) -> Result {
        let Some((window, at)) = browser::window_of(call) else {
            return self.run_in_file(call, name).await;
        };
        let visit = self.browser.visit(call, &at);
        if call.body().is_ok_and(|body| body.is_file()) && !visit.takes_from_file(name) {
            return self.run_in_file(call, name).await;
        }

        match (window, name) {
            (Kind::Status, "GitOpen" | "click") if let Some(step) = panel::step_of(call) => {
                self.run_workflow(call, &step).await
            }
            (Kind::Diff, "NextHunk") => self.jump(call, visit.neighbour(true)?),
            (Kind::Diff, "PrevHunk") => self.jump(call, visit.neighbour(false)?),
            _ => visit.run(window, name).await,
        }
    }

    /// Runs `Commit`, or a text after `Git`. In the log, that applies to the current row.
    async fn run_workflow(&self, call: &Call, line: &str) -> Result {
        let (at, _) = locate(call)?;
        let ctx = self.context(call, &at);
        let row = self.browser.logs.row(call, &at);
        ctx.await_turn().await;

        let Some(row) = row.filter(|_| !line.is_empty()) else {
            let outcome = match line {
                "" => workflow::run_commit(ctx).await,
                _ => workflow::run(ctx, line).await,
            };
            return self.conclude(ctx, outcome).await;
        };
        if row.path.is_some() && matches!(line, "squash" | "fold" | "move-up" | "move-down") {
            return Err(Error::failed(
                "a file's log leaves out this commit's neighbours; run `Git log` first",
            ));
        }
        let outcome = if workflow::takes_commit(line) {
            workflow::run(ctx, &format!("{line} {}", row.hash)).await
        } else {
            workflow::run(ctx, line).await
        };
        let visit = self.browser.visit(call, &at);
        // After a reset, the changes of the later commits wait to be staged.
        let has_reset = line == "reset" && outcome.is_ok();
        if has_reset || matches!(outcome, Err(Stop::Conflicts)) {
            visit.leave_log()?;
        }
        self.conclude(ctx, outcome).await?;
        if has_reset {
            return visit.status(None).await;
        }
        visit.follow_log(&row).await
    }

    /// Resolves the marked conflict at the cursor, or else a whole file.
    async fn resolve(&self, call: &Call, choice: Choice) -> Result {
        // A button is for one conflict. If that has gone, it must not take a side of the file.
        if keys::is_button(call) {
            let q0 = call.button_span()?.q0;
            let start = apex_sdk::Span { q0, q1: q0 };
            return self.request(call)?.resolve_conflicts(start, choice).await;
        }

        let buffer = call.body()?;
        if let Some((Kind::Status, at)) = Kind::of(&buffer) {
            let [row] = &Selection::all_of(call)?[..] else {
                return Err(Error::failed(
                    "conflicts are resolved one by one; select one row",
                ));
            };
            if row.section != Section::Conflicts {
                return Err(Error::failed("this row is not a conflict; choose another"));
            }
            let ctx = self.context(call, &at);
            ctx.await_turn().await;
            let outcome = workflow::take_side(ctx, row.path.as_ref(), choice).await;
            ctx.end(&outcome).await;
            let status = self.browser.trackers.read(&at).await?;

            // Keys do not wait for a slow git. If the panel has dropped the row meanwhile, the user
            // may have chosen another since.
            let panel = &self.browser.panel;
            let is_listed = panel.shown(&at, row).is_some_and(|items| !items.is_empty());
            panel.update(&at, status, is_listed.then_some(row))?;
            return self.conclude(ctx, outcome).await;
        }
        if conflict::find(&file::read(&buffer).unwrap_or_default()).is_empty()
            && let Ok(file) = File::locate(&buffer)
            && let Ok(status) = file.repository.status().await
            && status.conflict_label(&file.path).is_some()
        {
            let ctx = self.context(call, &file.repository);
            ctx.await_turn().await;
            let outcome = workflow::take_side(ctx, Some(&file.path), choice).await;
            return self.conclude(ctx, outcome).await;
        }
        let at = call.body_selection;
        self.request(call)?.resolve_conflicts(at, choice).await
    }

    /// Goes to the next conflict of the file, or else to the next file that has one.
    async fn next_conflict(&self, call: &Call) -> Result {
        let request = self.request(call)?;
        let from = if keys::is_button(call) {
            call.button_span()?
        } else {
            call.body_selection
        };
        if let Some(next) = request.next_conflict(from.q0)? {
            return self.jump(call, next);
        }

        if call.is_interactive()
            && let Ok((at, own)) = locate(call)
            && let status = at.status().await?
            && let Some(item) = next_conflicted(&status, own.as_ref())
        {
            return self.show_conflict(call, &at, &status, item).await;
        }
        Err(Error::failed("this file has no conflict markers"))
    }

    /// Stages a buffer. If that resolves a conflict, it leads to the next step.
    async fn stage_file(&self, request: &Request<'_>) -> Result {
        let call = request.call;
        let file = File::locate(&request.buffer)?;
        if !request.stage_file().await? || !call.is_interactive() {
            return Ok(());
        }

        let status = file.repository.status().await?;
        if let Some(item) = next_conflicted(&status, Some(&file.path)) {
            let count = status.section(Section::Conflicts).len();
            let rest = if count == 1 { "file has" } else { "files have" };
            self.report(&format!(
                "staged {}; {count} more {rest} conflicts",
                file.path
            ));
            return self
                .show_conflict(call, &file.repository, &status, item)
                .await;
        }
        match status.operation {
            Some(_) => self.report("no conflict is left; choose `Git continue`"),
            None => self.report("no conflict is left"),
        }
        Ok(())
    }

    /// Opens a file at its first conflict. One without markers is resolved in the panel.
    async fn show_conflict(
        &self,
        call: &Call,
        at: &Repository,
        status: &Status,
        item: &Item,
    ) -> Result {
        let Some(label) = status.conflict_label(&item.path) else {
            return staging::open(at, item).await;
        };
        self.report(&format!(
            "{} ({label}); choose `Ours` or `Theirs`",
            item.path
        ));
        self.browser.visit(call, at).status(Some(&item.path)).await
    }

    /// Lists the files at which git has stopped, and opens the first one that has markers.
    async fn show_first_conflict(&self, call: &Call, at: &Repository) -> Result {
        let status = at.status().await?;
        let first = next_conflicted(&status, None);
        let visit = self.browser.visit(call, at);
        visit.status(first.map(|item| &item.path)).await?;
        match first {
            Some(item) if status.conflict_label(&item.path).is_none() => {
                staging::open(at, item).await
            }
            _ => Ok(()),
        }
    }

    fn report(&self, text: &str) {
        self.workflow.top_row.borrow_mut().report(text);
    }

    /// Shows how a command of [`workflow`] has ended.
    async fn conclude(&self, ctx: Context<'_>, outcome: Outcome) -> Result {
        ctx.end(&outcome).await;
        let Context {
            call, at, shared, ..
        } = ctx;
        self.browser.trackers.invalidate_branch(at);
        shared.top_row.borrow_mut().refresh();
        let conflicts = "git stopped at conflicts; resolve and stage them";
        match (outcome, call.is_interactive()) {
            (Ok(summary), true) => self.report(&summary),
            (Ok(summary), false) => call.print(&format!("{summary}\n"))?,
            (Err(Stop::Conflicts), true) => {
                self.report(conflicts);
                self.show_first_conflict(call, at).await?;
            }
            (Err(Stop::Conflicts), false) => return Err(Error::failed(conflicts)),
            (Err(Stop::Message(base)), _) => self.browser.visit(call, at).show_staged(base).await?,
            (Err(Stop::Cancelled), true) => {}
            (Err(Stop::Cancelled), false) => return Err(Error::failed("it was cancelled")),
            (Err(Stop::Interrupted), _) => {
                return Err(Error::failed(
                    "git was stopped; if it has changed files, `Git undo` restores them",
                ));
            }
            (Err(Stop::Refused(error) | Stop::Failed(error)), _) => return Err(error),
        }
        Ok(())
    }

    fn context<'a>(&'a self, call: &'a Call, at: &'a Repository) -> Context<'a> {
        let shared = &self.workflow;
        Context {
            call,
            at,
            shared,
            skips_hooks: false,
        }
    }

    fn request<'a>(&'a self, call: &'a Call) -> Result<Request<'a>> {
        Ok(Request {
            call,
            buffer: call.body()?,
            marks: &self.marks,
            edits: &self.edits,
        })
    }

    async fn run_in_file(&self, call: &Call, name: &str) -> Result {
        let request = self.request(call)?;
        match name {
            "Blame" => request.blame_line().await,
            "BlameFile" => request.toggle_blame().await,
            "Diff" => {
                let at = File::locate(&request.buffer)?.repository;
                request.diff(&self.browser.visit(call, &at).view).await
            }
            "show" | "before" => {
                let at = File::locate(&request.buffer)?.repository;
                let origin = request.origin().await?;
                self.browser
                    .visit(call, &at)
                    .show_origin(origin, name == "before")
                    .await
            }
            "discard" => {
                let file = File::locate(&request.buffer)?;
                let item = staging::item_of(&file.repository, Stage, &file.path).await?;
                discard::whole_files(call, &file.repository, &[item]).await
            }
            "InlineDiff" => request.toggle_inline_diff().await,
            "NextHunk" => self.jump(call, request.neighbour(true).await?),
            "PrevHunk" => self.jump(call, request.neighbour(false).await?),
            "RevertHunk" => request.revert_hunks().await,
            "Stage" => self.stage_file(&request).await,
            "Unstage" => request.unstage_file().await,
            "StageHunk" => request.move_hunks(Stage).await,
            "UnstageHunk" => request.move_hunks(Unstage).await,
            _ => Err(Error::failed(
                "this command works only in git's panel; choose `Status`",
            )),
        }
    }

    fn jump(&self, call: &Call, to: Span) -> Result {
        // A jump shows a file in its own window, which would hide the comparison.
        if call.is_interactive() && comparisons::place_of(call.call).is_some() {
            let (anchor, head) = (to.q0, to.q1);
            let version = call.body()?.version;
            return selections::select(
                call.call,
                version,
                &[selections::Range { anchor, head }],
                0,
            );
        }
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

/// Returns another file with a conflict. Those with markers come first, as they need no panel.
fn next_conflicted<'a>(status: &'a Status, own: Option<&Path>) -> Option<&'a Item> {
    let all = status.section(Section::Conflicts).iter();
    let others = all.filter(|item| Some(&item.path) != own);
    others.min_by_key(|item| {
        (
            status.conflict_label(&item.path).is_some(),
            Some(&item.path) < own,
        )
    })
}

fn has_message(at: &Repository) -> bool {
    !MessageWindow::all(at).is_empty()
}
