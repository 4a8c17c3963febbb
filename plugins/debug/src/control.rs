//! Steps and evaluations in the order of their keys, and the move to the next stop.
//!
//! 1. A step can take for ever, so keys do not wait for it. Further steps wait here instead.
//! 2. Its command stays unfinished until the stop. The UI then moves the cursor only if that
//!    command is still the user's latest input.

use std::collections::VecDeque;

use apex_sdk::{BufferId, Call, Error, Result, input};

use crate::console::{Console, INPUT, PROBLEM};
use crate::exceptions;
use crate::launch::is_test_results;
use crate::protocol::requests::{Request, Resume};
use crate::run::{Run, Workspace};
use crate::session::{Phase, Purpose, Session};
use crate::sources::Place;
use crate::stack::{self, Stack};

const QUEUE_COUNT_MAX: usize = 32;

pub enum Action {
    Resume(Resume),
    RunTo(BufferId, Place),
    Evaluate(String),
}

#[derive(Default)]
pub struct Control {
    /// The command that waits for the next stop.
    caller: Option<Call>,
    /// The command that waits for the adapter to change a variable.
    assigner: Option<Call>,
    queue: VecDeque<(Action, Option<Call>)>,
    is_stepping: bool,
    /// Whether a pause waits for the program to start.
    wants_pause: bool,
}

impl Control {
    /// Has a command finish at the next stop.
    pub fn await_stop(&mut self, call: Call) {
        release_keys(&call);
        self.finish(Ok(()));
        self.caller = Some(call);
    }

    pub fn push(&mut self, run: &Run, action: Action, call: Option<&Call>) -> Result {
        // A key that waited for a breakpoint could skip it, minutes later.
        if run.stack.is_none() && !self.is_stepping && !matches!(action, Action::Evaluate(_)) {
            return Err(Error::failed(
                "the program is running; choose `Pause` first",
            ));
        }
        if self.queue.len() >= QUEUE_COUNT_MAX {
            return Err(Error::failed(
                "the last step has not finished; choose `Pause` first",
            ));
        }
        call.inspect(|it| release_keys(it));
        self.queue.push_back((action, call.cloned()));
        Ok(())
    }

    pub fn pause(&mut self, call: Call, console: &Console) {
        self.drop_queue("the program was paused", console);
        self.wants_pause = true;
        self.await_stop(call);
    }

    /// Sends the request that changes a variable. Later steps wait for its response.
    pub fn assign(
        &mut self,
        session: &mut Session,
        request: Request,
        old: String,
        call: &Call,
    ) -> Result {
        if self.assigner.is_some() {
            return Err(Error::failed(
                "the debugger is still changing another variable",
            ));
        }
        release_keys(call);
        session.link.request(request, Purpose::Assign(old));
        self.assigner = Some(call.clone());
        Ok(())
    }

    pub fn end(&mut self, result: Result, console: &Console) {
        refuse(self.assigner.take(), "the program has ended");
        self.finish(result);
        self.drop_queue("the program has ended", console);
        *self = Self::default();
    }

    pub fn advance(&mut self, run: &mut Run, workspace: &mut Workspace) {
        if !run.awaits(Purpose::is_assignment)
            && let Some(call) = self.assigner.take()
        {
            let failure = run.assignment_failure.take();
            call.finish(failure.map_or(Ok(()), |why| Err(Error::failed(why))));
        }
        if self.wants_pause && !run.is_starting() {
            self.wants_pause = false;
            let running = run
                .sessions
                .values_mut()
                .filter(|it| it.threads.any_stopped().is_none());
            for session in running.filter(|it| it.phase == Phase::Configured) {
                session
                    .link
                    .request(Request::Threads {}, Purpose::ThreadsToPause);
            }
        }
        let is_new = run.stack.as_ref().is_some_and(|it| it.selected.is_none());
        let is_for_stop = |it: &Purpose| it.is_for_stack() && !it.is_for_variables();
        let is_loading = run.awaits(is_for_stop) || run.source_proposal.is_some();
        if is_new && !is_loading && !needs_source(run) {
            match is_unwanted(run, workspace) {
                true => run.resume(Resume::Continue),
                false => self.arrive(run, workspace),
            }
        }
        run.configure(workspace);
        while self.is_ready(run)
            && let Some((action, call)) = self.queue.pop_front()
        {
            self.perform(action, call, run, workspace);
            run.configure(workspace);
            workspace.needs_drawing = true;
        }
    }

    fn is_ready(&self, run: &Run) -> bool {
        match &run.stack {
            _ if run.is_starting() || run.is_ending() || self.assigner.is_some() => false,
            None => !self.is_stepping,
            Some(stack) => {
                let is_busy = |it: &_| matches!(it, Purpose::Evaluate(_) | Purpose::Breakpoints(_));
                let session = run.sessions.get(&stack.session);
                stack.selected.is_some() && session.is_some_and(|it| !it.awaits(is_busy))
            }
        }
    }

    fn perform(
        &mut self,
        action: Action,
        call: Option<Call>,
        run: &mut Run,
        workspace: &mut Workspace,
    ) {
        let frame = run.stack.as_ref().and_then(Stack::frame).map(|it| it.id);
        let is_running = run.stack.is_none();
        let has_goal = run.goal.is_some();
        let Some(session) = run.session() else {
            return refuse(call, "the program has ended");
        };
        match (action, session.goal_rejection.take().filter(|_| has_goal)) {
            (Action::Evaluate(expression), _) => {
                workspace.console.line(INPUT, &format!("> {expression}"));
                let request = session.evaluation(&expression, frame);
                session.link.request(request, Purpose::Evaluate(expression));
            }
            _ if is_running => refuse(call, "the program is running"),
            (Action::RunTo(buffer, place), _) => {
                workspace.breakpoints.unsent.insert(place.path.clone());
                run.goal = Some((buffer, place));
                self.queue
                    .push_front((Action::Resume(Resume::Continue), call));
            }
            (Action::Resume(_), Some(rejection)) => {
                remove_goal(run, workspace);
                refuse(call, &rejection);
            }
            (Action::Resume(command), None) => {
                self.finish(Ok(()));
                self.caller = call;
                self.is_stepping = command.is_step() || has_goal;
                run.resume(command);
                if !self.is_stepping {
                    run.show_any_stop();
                }
            }
        }
    }

    fn arrive(&mut self, run: &mut Run, workspace: &mut Workspace) {
        self.is_stepping = false;
        remove_goal(run, workspace);
        run.forget_variables(&mut workspace.variables);
        workspace.variables.clear();
        // This tells the host which command the jumps belong to.
        let caller = self.caller.as_ref().filter(|it| it.print("").is_ok());
        select_frame(run);
        let is_last = self.queue.is_empty();
        let result = match caller.zip(run.place()) {
            Some((call, place)) if !call.is_interactive() => {
                call.print(&format!("{}:{}\n", place.path, place.line + 1))
            }
            // From a panel, the console or a terminal, the next keys are not meant for the file.
            Some((call, place)) if is_last && is_in_file(call) => stack::show(&place, true),
            _ => Ok(()),
        };
        self.finish(result);
        if run.exception().is_some() {
            self.drop_queue(
                "the program has stopped at an exception",
                &workspace.console,
            );
        }
    }

    fn finish(&mut self, result: Result) {
        if let Some(call) = self.caller.take() {
            call.finish(result);
        }
    }

    fn drop_queue(&mut self, reason: &str, console: &Console) {
        let mut calls = Vec::new();
        for (action, call) in self.queue.drain(..) {
            if let Action::Evaluate(expression) = action {
                console.line(PROBLEM, &format!("> {expression}\nnot run: {reason}"));
            }
            calls.extend(call);
        }
        // One message is enough for a key that was held down.
        refuse(calls.pop(), reason);
        calls.iter().for_each(|it| it.finish(Ok(())));
    }
}

pub fn release_keys(call: &Call) {
    // It fails only for a script, whose keys do not wait.
    input::release_keys(call.call).ok();
}

/// Asks once for the innermost frame's text, if the user has stepped to where there is no file.
fn needs_source(run: &mut Run) -> bool {
    let test = run.processes.plan.test.as_ref();
    let Some(stack) = run.stack.as_mut().filter(|it| !it.is_at_failure(test)) else {
        return false;
    };
    !std::mem::replace(&mut stack.has_asked, true)
        && run.session().is_some_and(|it| !it.is_interrupted)
        && run.request_source(0)
}

/// Returns whether a test has stopped only because of the way in which failures are caught.
fn is_unwanted(run: &Run, workspace: &Workspace) -> bool {
    let plan = &run.processes.plan;
    let (Some(test), Some(stack)) = (&plan.test, &run.stack) else {
        return false;
    };
    let preferences = &workspace.preferences;
    if stack.is_at_failure(Some(test)) {
        return !exceptions::stops_at_failure(preferences);
    }
    // The runner throws a failure again on its own way out.
    let chosen = workspace
        .filters
        .iter()
        .filter(|it| preferences.stops_on(it));
    test.stop_on.is_some()
        && run.exception().is_some()
        && exceptions::stops_at_failure(preferences)
        && chosen.count() == 1
        && !stack.frames.iter().any(|it| it.is_own(&plan.directory))
}

/// Selects and shows the innermost frame that has a source. For a test's failure, that is the
/// innermost one in the project.
fn select_frame(run: &mut Run) {
    let Some(stack) = &mut run.stack else {
        return;
    };
    let Some(session) = run.sessions.get_mut(&stack.session) else {
        return;
    };
    let plan = &run.processes.plan;
    if stack.is_at_failure(plan.test.as_ref()) {
        session.exception = Some("the test has failed".into());
    }
    let is_failure = plan.test.is_some() && session.exception.is_some();
    let own = stack
        .frames
        .iter()
        .position(|it| it.is_own(&plan.directory));
    let start = own.filter(|_| is_failure).unwrap_or_default();
    let mut to_editor = session.sources.to_editor();
    let mut shows = |it| stack::show(&to_editor(it), false).is_ok();
    let mut places = stack.frames[start..].iter().map(|it| it.place.as_ref());
    let shown = places.position(|it| it.is_some_and(&mut shows));
    stack.selected = Some(start + shown.unwrap_or_default());
}

/// The debugger's keys do not apply in the test results, so those are left too.
fn is_in_file(call: &Call) -> bool {
    (call.current_body()).is_ok_and(|it| it.is_file() || is_test_results(&it))
}

fn refuse(call: Option<Call>, reason: &str) {
    if let Some(call) = call {
        call.finish(Err(Error::failed(format!("not run: {reason}"))));
    }
}

fn remove_goal(run: &mut Run, workspace: &mut Workspace) {
    workspace
        .breakpoints
        .unsent
        .extend(run.goal.take().map(|(_, place)| place.path));
}
