//! Takes a target through its build and its run to its end.

use std::rc::Rc;

use apex_sdk::tasks::Task;
use apex_sdk::{Call, Error, Event, Result, hovers, overlays, terminal};

use crate::console::{Console, NOTE, PROBLEM};
use crate::control::Control;
use crate::launch::{self, LastArguments, Plan, Target};
use crate::messages;
use crate::preferences::Preferences;
use crate::run::{Run, Workspace};
use crate::variables::Variables;
use crate::windows::Windows;

#[derive(Default)]
pub struct Debugger {
    pub workspace: Workspace,
    pub windows: Option<Windows>,
    pub run: Option<Run>,
    pub control: Control,
    /// The last target and its project.
    pub last: Option<(String, Target)>,
    pub arguments: LastArguments,
    /// The variables and the stack open at the first stop, because they are empty before it.
    pub awaits_first_stop: bool,
    /// The last run, until its processes have exited. They may hold a port that the next one needs.
    ending: Option<Run>,
    next: Option<Target>,
    planning: Task<Result<Plan>>,
    /// How the last run has ended.
    outcome: Option<String>,
    terminals: Vec<u64>,
}

impl Debugger {
    /// Takes the keys for a project. The windows appear only once they are shown.
    pub fn enter(&mut self, root: &str) -> Result<&Windows> {
        if let Some(other) = self.windows.take_if(|it| it.root != root) {
            other.close()?;
        }
        let windows = match self.windows.take() {
            Some(windows) => windows,
            None => {
                self.workspace.console = Console::default();
                self.workspace.variables = Variables::default();
                self.workspace.breakpoints.load(root)?;
                self.workspace.preferences = Preferences::load(root)?;
                self.workspace.needs_drawing = true;
                Windows::new(root)?
            }
        };
        Ok(self.windows.insert(windows))
    }

    pub fn start(&mut self, root: String, target: Target, call: &Call) -> Result {
        self.cancel();
        self.workspace.filters.clear();
        self.enter(&root)?.show_console(None)?;
        self.awaits_first_stop = true;
        overlays::provide_completions()?;
        hovers::provide()?;
        self.control.await_stop(call.clone());
        self.arguments.remember(&target);
        self.next = Some(target.clone());
        self.last = Some((root, target));
        Ok(())
    }

    pub fn leave(&mut self) -> Result {
        self.cancel();
        self.windows.take().map_or(Ok(()), Windows::close)
    }

    pub fn is_preparing(&self) -> bool {
        self.next.is_some() || self.planning.is_running()
    }

    /// Returns whether it is open without a program.
    pub fn is_idle(&self) -> bool {
        self.windows.is_some() && self.run.is_none() && !self.is_preparing()
    }

    /// Returns the state, and the keys that are of use in it.
    pub fn status(&self) -> (String, &'static str) {
        let steps = "F5 continue  F10 step  Ctrl-K u more";
        match &self.run {
            Some(run) if run.stack.is_some() => match run.place() {
                Some(place) => (format!("stopped at {}", place.label()), steps),
                None => ("stopped".into(), steps),
            },
            Some(run) if !run.is_starting() => ("running".into(), "F6 pause  Ctrl-K u more"),
            None if !self.is_preparing() => (
                self.outcome.clone().unwrap_or("not started".into()),
                "Shift-F5 close  Ctrl-K u more",
            ),
            _ => ("starting".into(), "Shift-F5 stop"),
        }
    }

    pub fn handle(&mut self, event: &Rc<Event>) {
        for run in self.run.iter_mut().chain(&mut self.ending) {
            messages::handle(run, event, &mut self.workspace);
        }
        if let Some(plan) = self.planning.handle(event) {
            self.launch(plan);
        }
    }

    pub fn advance(&mut self) {
        if let Some(mut run) = self.run.take_if(|it| it.processes.have_exited()) {
            self.terminals.append(&mut run.processes.terminals);
            self.conclude(match (run.failure, run.exit_code) {
                (Some(failure), _) => Err(Error::failed(failure)),
                (None, Some(code)) => Ok(format!("exited with code {code}")),
                (None, None) => Ok("ended".into()),
            });
        }
        if let Some(run) = self.ending.take_if(|it| it.processes.have_exited()) {
            self.terminals.extend(&run.processes.terminals);
            self.close_terminals();
        }
        if self.ending.is_none()
            && let Some(target) = self.next.take()
            && let Some(plan) = self
                .planning
                .start(plan(target, self.workspace.console.clone()))
        {
            self.launch(plan);
        }
        if let Some(run) = &mut self.run {
            self.control.advance(run, &mut self.workspace);
            run.request_variables(&mut self.workspace);
        }
    }

    fn launch(&mut self, plan: Result<Plan>) {
        let Workspace {
            breakpoints,
            console,
            ..
        } = &mut self.workspace;
        breakpoints.relocate_closed();
        if let Ok(plan) = &plan {
            console.line(NOTE, &format!("[debugging {}]", plan.name));
            plan.warnings
                .iter()
                .for_each(|it| console.line(PROBLEM, it));
        }
        match plan.and_then(Run::start) {
            Ok(run) => self.run = Some(run),
            Err(error) => self.conclude(Err(error)),
        }
    }

    fn conclude(&mut self, outcome: Result<String>) {
        let console = &self.workspace.console;
        match &outcome {
            Ok(words) => console.line(NOTE, &format!("[{words}]")),
            Err(error) => console.line(PROBLEM, &error.message),
        }
        self.outcome = Some(outcome.as_deref().unwrap_or("failed").into());
        self.control.end(outcome.map(drop), console);
        self.workspace.needs_drawing = true;
    }

    fn cancel(&mut self) {
        if let Some(run) = self.run.take() {
            self.ending.insert(run).end();
        }
        self.next = None;
        self.awaits_first_stop = false;
        self.planning = Task::default();
        self.outcome = None;
        self.control.end(Ok(()), &self.workspace.console);
        self.workspace.needs_drawing = true;
        self.close_terminals();
    }

    /// One that the user is in stays open, and is tried again next time.
    fn close_terminals(&mut self) {
        self.terminals.retain(|it| terminal::close(*it).is_ok());
    }
}

async fn plan(target: Target, console: Console) -> Result<Plan> {
    launch::plan(&target, &|text| console.write("", text)).await
}
