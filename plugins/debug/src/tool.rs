//! Routes commands and events, and decides when to draw.

use std::cell::RefCell;
use std::mem::take;
use std::rc::Rc;

use apex_sdk::panels::Row;
use apex_sdk::tasks::{self, Task};
use apex_sdk::types::Saved;
use apex_sdk::{
    Call, CompletionRequest, Error, Event, Progress, Result, ServiceCall, Splice, Tool, overlays,
    session, timers,
};

use crate::commands::{self, Finish};
use crate::completions::Asked;
use crate::console::{NOTE, PROBLEM};
use crate::control::Action;
use crate::debugger::Debugger;
use crate::hover;
use crate::launch::doctor;
use crate::marks::{self, StopMark};
use crate::outline::{self, Item};
use crate::run::Run;
use crate::session::Purpose;
use crate::windows::Windows;

/// The old stop stays on the screen for this long, so that a quick step does not flicker.
const DRAWING_DELAY_MS: u64 = 200;

#[derive(Default)]
pub struct DebugTool {
    debugger: Rc<RefCell<Debugger>>,
    commands: Vec<(Call, Task<Option<Call>>)>,
    /// The commands that finish once the panels are complete.
    waiting: Vec<Call>,
    mark: StopMark,
    timer: Option<Event>,
    is_overdue: bool,
}

impl Tool for DebugTool {
    const FOLLOW: &[&str] = &["buffer:*"];
    const COMMANDS: &[(&str, &str)] = commands::COMMANDS;

    fn start(&mut self) -> Result {
        overlays::declare_commands(&commands::PROMPTS.map(String::from))?;
        if let Some(root) = Windows::open_root() {
            self.debugger.borrow_mut().enter(&root)?;
        }
        for buffer in session::buffers() {
            // One file's failure is no reason to stop the tool.
            self.event(Event::Reset(buffer.id)).ok();
        }
        Ok(())
    }

    fn command(&mut self, call: Call) -> Result<Progress> {
        let is_exclusive = |call: &Call| commands::EXCLUSIVE.contains(&call.name());
        self.commands.retain(|(_, task)| task.is_running());
        let replaced = self
            .commands
            .extract_if(.., |it| is_exclusive(&call) && is_exclusive(&it.0));
        replaced.for_each(|(earlier, _)| earlier.finish(Ok(())));
        let debugger = Rc::clone(&self.debugger);
        let mut command = (call.clone(), Task::default());
        let waiting = command.1.start(async move {
            match commands::run(&debugger, &call).await {
                Ok(Finish::AtStop) => {}
                Ok(Finish::WhenDrawn) => return Some(call),
                result => call.finish(result.map(drop)),
            }
            None
        });
        self.waiting.extend(waiting.flatten());
        self.commands.push(command);
        Ok(Progress::Pending)
    }

    fn answer(&mut self, call: ServiceCall) -> Result<String> {
        match call.name.as_str() {
            runners::doctor::SERVICE => Ok(runners::doctor::answer(doctor::checks())),
            name => Err(Error::failed(format!("there is no service {name}"))),
        }
    }

    fn wants_edits(&self, buffer: apex_sdk::BufferId) -> bool {
        let debugger = self.debugger.borrow();
        debugger.run.is_some() || debugger.workspace.breakpoints.follows(buffer)
    }

    fn event(&mut self, event: Event) -> Result {
        let event = Rc::new(event);
        let finished = self
            .commands
            .iter_mut()
            .filter_map(|it| it.1.handle(&event));
        self.waiting.extend(finished.flatten());
        self.is_overdue |= self.timer.take_if(|it| *it == *event).is_some();

        let debugger = &mut *self.debugger.borrow_mut();
        debugger.handle(&event);
        debugger.windows.iter_mut().for_each(|it| it.handle(&event));
        debugger.workspace.breakpoints.handle(&event)?;
        match (&*event, &mut debugger.run) {
            (Event::Reset(buffer) | Event::Saved(Saved { buffer, .. }), Some(run)) => {
                debugger.workspace.needs_drawing = true;
                session::buffer(*buffer).map_or(Ok(()), |it| run.add_source(&it))?;
            }
            (Event::Named(named), Some(run)) => {
                if let Some((_, goal)) = run.goal.as_mut().filter(|it| it.0 == named.buffer) {
                    goal.path.clone_from(&named.name);
                }
            }
            // Replacing the current line removes its mark, and Undo does not bring that back.
            (Event::Edited(edit), _) if self.mark.0 == Some(edit.buffer) => {
                let is_typing = |it: &Splice| it.at.range().len() <= 1 && !it.text.contains('\n');
                debugger.workspace.needs_drawing |= !edit.splices.iter().all(is_typing);
            }
            (Event::HoverRequested(request), Some(run)) => {
                hover::request(*request, run, &debugger.workspace.variables);
            }
            (Event::ConsoleInput { text, .. }, _) => evaluate(debugger, text),
            (Event::CompletionRequested(request), _) => complete(debugger, request),
            _ => {}
        }
        Ok(())
    }

    fn flush(&mut self) -> Result {
        let debugger = &mut *self.debugger.borrow_mut();
        debugger.advance();
        let workspace = &mut debugger.workspace;
        workspace.needs_drawing |= marks::draw_breakpoints(&mut workspace.breakpoints)?;
        workspace.breakpoints.store()?;
        if let Some(windows) = &mut debugger.windows {
            windows.print(&workspace.console)?;
        }

        let run = debugger.run.as_ref();
        let is_loading = run.is_some_and(|it| it.awaits(Purpose::is_for_stack));
        let is_for_rows = |it: &_| matches!(it, Purpose::Frames | Purpose::Children(_));
        let lacks_rows = run.is_some_and(|it| it.awaits(is_for_rows));
        let is_running = run.is_some_and(|it| it.stack.is_none());
        let is_wanted = !self.waiting.is_empty() || workspace.needs_drawing && !is_running;
        if take(&mut self.is_overdue) || is_wanted && !is_loading {
            let result = draw(debugger, &mut self.mark);
            if let Some(Event::Timer(tag)) = self.timer.take() {
                timers::cancel(tag);
            }
            for call in self.waiting.extract_if(.., |_| !lacks_rows) {
                call.finish(result.clone());
            }
            return result;
        }
        if workspace.needs_drawing && self.timer.is_none() {
            self.timer = Some(tasks::timer(DRAWING_DELAY_MS)?);
        }
        Ok(())
    }
}

fn evaluate(debugger: &mut Debugger, expression: &str) {
    if !expression.trim().is_empty()
        && let Err(error) = commands::push(debugger, Action::Evaluate(expression.into()), None)
    {
        let problem = format!("> {expression}\n{}", error.message);
        debugger.workspace.console.line(PROBLEM, &problem);
    }
}

fn complete(debugger: &mut Debugger, request: &CompletionRequest) {
    let asked = (debugger.windows.as_ref()).and_then(|it| Asked::new(request, &it.console));
    let run = debugger.run.as_mut().filter(|it| !it.is_ending());
    let frame = run
        .as_ref()
        .and_then(|it| Some(it.stack.as_ref()?.frame()?.id));
    match (asked, run.and_then(Run::session), frame) {
        (Some(asked), Some(session), Some(frame))
            if session.capabilities.supports_completions_request =>
        {
            let request = asked.request(frame);
            session.link.request(request, Purpose::Completions(asked));
        }
        _ => drop(overlays::complete(request.id, &[], false)),
    }
}

fn draw(debugger: &mut Debugger, mark: &mut StopMark) -> Result {
    let (status, hint) = debugger.status();
    let workspace = &mut debugger.workspace;
    workspace.needs_drawing = false;
    let run = debugger.run.as_ref();
    mark.draw(run, &workspace.variables)?;
    let Some(windows) = &mut debugger.windows else {
        return Ok(());
    };
    if run.is_none() {
        workspace.variables.clear();
    }
    let selected = run.and_then(|it| it.stack.as_ref()?.selected);
    if selected.is_none() {
        workspace
            .variables
            .list_watches(&workspace.preferences.watches);
    }
    windows.set_status(&status, hint)?;
    // The old locals stay until the new ones arrive, so that the user keeps their row.
    let is_loading = run.is_some_and(|it| it.awaits(|it| matches!(it, Purpose::Children(_))));
    if !is_loading || workspace.variables.locals().next().is_some() {
        let mut rows = workspace.variables.rows(selected.is_some());
        let frameless = run.and_then(|run| run.stack.as_ref().filter(|it| it.frames.is_empty()));
        rows.extend(frameless.and_then(|stack| outline::gap_row(stack, 0)));
        if rows.is_empty() && run.is_none_or(|run| run.stack.is_none()) {
            rows.push(Row::new("none", 0).text("the program is not paused", NOTE));
        }
        let rows = rows.into_iter().map(Into::into).collect();
        windows.variables.update(rows, None)?;
    } else {
        windows.variables.mark_outdated()?;
    }
    let current = selected.map(|it| Item::Frame(it).id());
    windows
        .stack
        .update(outline::rows(run, workspace), current)?;

    if selected.is_some() && take(&mut debugger.awaits_first_stop) {
        windows.show_panels()?;
    }
    Ok(())
}
