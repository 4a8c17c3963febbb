//! The commands. Each is a task, so that it can ask the user first.

use std::cell::RefCell;

use apex_sdk::{
    BufferInfo, Call, Error, Result, ask, desk, files, panels, positions, project, session,
};

use crate::assignment::Assignee;
use crate::console::INPUT;
use crate::control::{Action, release_keys};
use crate::debugger::Debugger;
use crate::launch;
use crate::lines::Anchor;
use crate::outline::Item;
use crate::protocol::requests::Resume;
use crate::run::Run;
use crate::sources::{CODE_POINTS, FILE_COUNT_MAX, Place};
use crate::stack;
use crate::windows::Windows;

pub const COMMANDS: &[(&str, &str)] = &[
    ("Break", "set or remove a breakpoint"),
    ("BreakAt", "set or remove a breakpoint"),
    ("BreakIf", "stop at this line if a condition holds"),
    ("BreakLog", "print a message at this line when debugging"),
    ("Continue", "let the debugged program run"),
    ("Debug", "debug this file or a configuration"),
    ("DebugConsole", "evaluate in the debugged program"),
    ("DebugPanel", "go to the variables or the stack"),
    ("DebugRestart", "debug the last program again"),
    ("DebugRow", "act on a row of the debugger"),
    ("DebugSet", "change the value of a variable"),
    ("DebugStop", "end the program and close the debugger"),
    ("DebugTest", "debug the test at the cursor"),
    ("DebugWatch", "show an expression's value at each stop"),
    ("DebugWith", "debug this file with arguments"),
    ("Pause", "interrupt the debugged program"),
    ("RunToCursor", "run the debugged program to this line"),
    ("StepIn", "debug: step into a call"),
    ("StepOut", "debug: run until the function returns"),
    ("StepOver", "debug: run to the next line"),
];
pub const PROMPTS: [&str; 5] = ["BreakIf", "BreakLog", "DebugSet", "DebugWatch", "DebugWith"];
/// Each of these cancels an earlier one that still waits for the user.
pub const EXCLUSIVE: [&str; 5] = [
    "Debug",
    "DebugTest",
    "DebugWith",
    "DebugRestart",
    "DebugStop",
];

const NO_FILE: &str = "there is nothing to debug here; go to a source file first";

/// When a command finishes.
pub enum Finish {
    Now,
    /// When the rows that it has expanded are shown, because the next keys are meant for them.
    WhenDrawn,
    /// `Control` has it.
    AtStop,
}

pub async fn run(debugger: &RefCell<Debugger>, call: &Call) -> Result<Finish> {
    match call.name() {
        "Debug" | "DebugTest" | "DebugWith" | "DebugRestart" => start(debugger, call).await,
        "Continue" if starts_again(debugger, call) => start(debugger, call).await,
        "BreakIf" | "BreakLog" => edit_breakpoint(debugger, call).await,
        "DebugSet" => change_variable(debugger, call).await,
        "DebugWatch" => add_watch(debugger, call).await,
        _ => run_at_once(&mut debugger.borrow_mut(), call),
    }
}

/// F5 is bound to `Continue` until the debugger closes. Once the program has ended, it does what it
/// does without a debugger, which with the acme preset is not to start one.
fn starts_again(debugger: &RefCell<Debugger>, call: &Call) -> bool {
    let is_acme = || desk::setting("preset").as_deref() == Some("acme");
    debugger.borrow().is_idle()
        && call.is_interactive()
        && call.arguments().is_empty()
        && !is_acme()
}

fn run_at_once(debugger: &mut Debugger, call: &Call) -> Result<Finish> {
    let mut resume = |action| push(debugger, action, Some(call)).map(|()| Finish::AtStop);
    match (call.name(), call.arguments()) {
        ("Continue", "") => return resume(Action::Resume(Resume::Continue)),
        ("StepOver", "") => return resume(Action::Resume(Resume::Next)),
        ("StepIn", "") => return resume(Action::Resume(Resume::StepIn)),
        ("StepOut", "") => return resume(Action::Resume(Resume::StepOut)),
        ("RunToCursor", "") => {
            let (buffer, line) = line_of(call)?;
            let path = buffer.name;
            return resume(Action::RunTo(buffer.id, Place { path, line }));
        }
        ("Pause", "") => return pause(debugger, call),
        ("Break", "clear") => {
            let all = &mut debugger.workspace.breakpoints;
            call.folders().iter().try_for_each(|root| all.load(root))?;
            all.remove(|_, _| true);
        }
        ("Break" | "BreakAt", "") => {
            let (buffer, line) = line_of(call)?;
            let all = &mut debugger.workspace.breakpoints;
            if all.find(&buffer.name, line).is_some() {
                all.remove(|path, it| path == buffer.name && it.is_at(line));
            } else {
                all.set(&buffer, line)?;
            }
        }
        ("DebugStop", "") => debugger.leave()?,
        ("DebugPanel", "") => {
            let has_run = debugger.run.is_some();
            let Windows {
                variables, stack, ..
            } = windows(debugger, call)?;
            let wants_variables =
                stack.is_origin_of(call) || has_run && !variables.is_origin_of(call);
            if wants_variables { variables } else { stack }.show(Some(call))?;
        }
        ("DebugConsole", "") => windows(debugger, call)?.show_console(Some(call))?,
        ("DebugConsole", expression) => {
            push(debugger, Action::Evaluate(expression.into()), None)?;
            windows(debugger, call)?.show_console(None)?;
        }
        ("DebugRow", verb @ ("" | "delete")) => {
            let id = panels::row_of(call.call).unwrap_or_default();
            debugger.workspace.needs_drawing = true;
            if let Ok(item) = serde_json::from_str(&id) {
                return choose_item(debugger, item, verb == "delete");
            }
            if let Ok(id) = id.parse() {
                return choose_variable(debugger, id, verb == "delete");
            }
        }
        (name, arguments) => {
            let problem = format!("{name} does not take {arguments:?}; see `Help debugging`");
            return Err(Error::failed(problem));
        }
    }
    Ok(Finish::Now)
}

pub fn push(debugger: &mut Debugger, action: Action, call: Option<&Call>) -> Result {
    match debugger.run.as_ref().filter(|it| !it.is_ending()) {
        Some(run) => debugger.control.push(run, action, call),
        None if debugger.is_preparing() => Err(Error::failed("the program has not started yet")),
        None => Err(not_running()),
    }
}

fn not_running() -> Error {
    Error::failed("no program is running; choose `Debug` or `DebugStop`")
}

async fn start(debugger: &RefCell<Debugger>, call: &Call) -> Result<Finish> {
    let last = debugger.borrow().last.clone();
    let is_restart = call.name() == "DebugRestart";
    let root = match &last {
        Some((root, _)) if is_restart => root.clone(),
        _ => call.project()?,
    };
    await_trust(debugger, call, &root).await?;

    let last = last.and_then(|(last_root, target)| (last_root == root).then_some(target));
    let earlier = debugger.borrow().arguments.clone();
    let target = match last {
        Some(last) if is_restart => last,
        last => match launch::choose(call, &root, &earlier).await? {
            Some(chosen) if chosen.lacks_file() => match last {
                Some(last) if call.arguments().is_empty() && call.name() != "DebugWith" => last,
                _ => return Err(Error::failed(NO_FILE)),
            },
            Some(chosen) => chosen,
            None => return Ok(Finish::Now),
        },
    };
    runners::save_project(&root).await?;
    debugger.borrow_mut().start(root, target, call)?;
    Ok(Finish::AtStop)
}

/// Waits for the answer to the question about trust, unless the user gives up or moves on.
async fn await_trust(debugger: &RefCell<Debugger>, call: &Call, root: &str) -> Result {
    let is_inside =
        |it: &BufferInfo| it.is_file() && files::root(&it.directory).is_ok_and(|it| it == root);
    let check = || match session::buffers().into_iter().find(is_inside) {
        Some(file) => project::require_trust(file.id, "a debugger"),
        None => project::check_program(&["env".into()], root),
    };
    let first = check();
    if !runners::is_undecided(&first) || !call.is_interactive() {
        return first;
    }
    release_keys(call);
    // This binds Shift-F5.
    windows(&mut debugger.borrow_mut(), call)?;
    let answer = runners::await_trust(check).await;
    if answer.is_err() && Windows::open_root().is_none() && debugger.borrow().run.is_none() {
        debugger.borrow_mut().leave()?;
    }
    answer
}

fn pause(debugger: &mut Debugger, call: &Call) -> Result<Finish> {
    match &debugger.run {
        None if !debugger.is_preparing() => Err(not_running()),
        Some(run) if run.stack.is_some() => Ok(Finish::Now),
        _ => {
            debugger
                .control
                .pause(call.clone(), &debugger.workspace.console);
            Ok(Finish::AtStop)
        }
    }
}

async fn edit_breakpoint(debugger: &RefCell<Debugger>, call: &Call) -> Result<Finish> {
    let (buffer, line) = line_of(call)?;
    let old = debugger
        .borrow()
        .workspace
        .breakpoints
        .find(&buffer.name, line)
        .cloned();
    let old = old.unwrap_or_default();
    let mut at = Anchor::new(&buffer.text()?.into(), line);
    let is_condition = call.name() == "BreakIf";
    let answer = match is_condition {
        true => argument(call, "Stop if", &old.condition),
        false => argument(call, "Message with {expressions}", &old.message),
    };
    if let Some(text) = answer.await? {
        let all = &mut debugger.borrow_mut().workspace.breakpoints;
        // Another UI or a reload can move the line while the prompt is open.
        let buffer = session::buffer(buffer.id)?;
        at.relocate(&buffer.text()?.into());
        let point = all.set(&buffer, at.line)?;
        match is_condition {
            true => point.condition = text,
            false => point.message = text,
        }
    }
    Ok(Finish::Now)
}

async fn add_watch(debugger: &RefCell<Debugger>, call: &Call) -> Result<Finish> {
    let file = call.body().ok().filter(BufferInfo::is_file);
    let file = file.filter(|_| call.body_selection.range().len() <= 200);
    let selection = file.map_or(Ok(String::new()), |it| it.read(call.body_selection))?;
    if let Some(expression) = argument(call, "Expression to watch", &selection)
        .await?
        .filter(|it| !it.is_empty())
    {
        let debugger = &mut debugger.borrow_mut();
        windows(debugger, call)?.variables.show(None)?;
        let watches = &mut debugger.workspace.preferences.watches;
        watches.retain(|it| *it != expression);
        watches.push(expression);
        apply_preferences(debugger)?;
    }
    Ok(Finish::Now)
}

async fn change_variable(debugger: &RefCell<Debugger>, call: &Call) -> Result<Finish> {
    let find = || {
        let Debugger { run, workspace, .. } = &*debugger.borrow();
        let run = run.as_ref().ok_or_else(not_running)?;
        Assignee::of(call, run, &workspace.variables)
    };
    let variable = find()?;
    let title = format!("New value of {}", variable.name);
    let value = match argument(call, &title, &variable.value).await? {
        Some(value) if !value.is_empty() && value != variable.value => value,
        // The value that is shown may be cut short, so it is not written back.
        _ => return Ok(Finish::Now),
    };
    // Another UI can step while the prompt is open.
    if !find().is_ok_and(|now| now == variable) {
        return Err(Error::failed(
            "the program has moved on meanwhile; try again",
        ));
    }

    let Debugger { run, control, .. } = &mut *debugger.borrow_mut();
    let session = run
        .as_mut()
        .and_then(Run::session)
        .ok_or_else(not_running)?;
    let request = variable.request(value, &session.capabilities)?;
    control.assign(session, request, variable.value, call)?;
    Ok(Finish::AtStop)
}

fn choose_item(debugger: &mut Debugger, item: Item, deletes: bool) -> Result<Finish> {
    let workspace = &mut debugger.workspace;
    match (item, &mut debugger.run) {
        (Item::Breakpoint(id), _) if deletes => workspace.breakpoints.remove(|_, it| it.id == id),
        _ if deletes => return Err(not_removable()),
        (Item::Breakpoint(id), _) => {
            let mut all = workspace.breakpoints.all();
            if let Some((path, point)) = all.find(|(_, point)| point.id == id) {
                stack::show(
                    &Place {
                        path: path.clone(),
                        line: point.line(),
                    },
                    true,
                )?;
            }
        }
        (Item::Filter(index), _) => {
            if let Some(filter) = workspace.filters.get(index) {
                workspace.preferences.toggle(filter);
                apply_preferences(debugger)?;
            }
        }
        (Item::Thread { session, thread }, Some(run)) => {
            if run
                .sessions
                .get(&session)
                .is_some_and(|it| it.threads.is_stopped(thread))
            {
                run.select_thread(session, thread);
                return Ok(Finish::WhenDrawn);
            }
        }
        (Item::Frame(index), Some(run)) => {
            match run.stack.as_mut().filter(|it| index < it.frames.len()) {
                Some(stack) => {
                    stack.selected = Some(index);
                    run.forget_variables(&mut workspace.variables);
                    run.request_source(index);
                    run.place().map_or(Ok(()), |it| stack::show(&it, false))?;
                }
                None => {
                    run.request_frames();
                    return Ok(Finish::WhenDrawn);
                }
            }
        }
        (_, None) => {}
    }
    Ok(Finish::Now)
}

fn choose_variable(debugger: &mut Debugger, id: u64, deletes: bool) -> Result<Finish> {
    let workspace = &mut debugger.workspace;
    if deletes {
        let watch = workspace.variables.watch(id).ok_or_else(not_removable)?;
        workspace.preferences.watches.retain(|it| *it != watch.name);
        return apply_preferences(debugger).map(|()| Finish::Now);
    }
    match workspace.variables.find(id) {
        // The panel is too narrow for a long value.
        Some(node) if !node.is_branch() => {
            workspace.console.line(INPUT, &format!("> {}", node.name));
            workspace.console.line("", &node.value);
            Ok(Finish::Now)
        }
        // While the variables are read again, a row has no node. It will come back with this id.
        _ => {
            workspace.variables.toggle(id);
            Ok(Finish::WhenDrawn)
        }
    }
}

fn not_removable() -> Error {
    Error::failed("only breakpoints and watches can be removed")
}

fn apply_preferences(debugger: &mut Debugger) -> Result {
    let workspace = &mut debugger.workspace;
    workspace.needs_drawing = true;
    let preferences = &workspace.preferences;
    if let Some(run) = &mut debugger.run {
        run.forget_variables(&mut workspace.variables);
        run.sessions
            .values_mut()
            .for_each(|it| it.send_exceptions(preferences));
    }
    debugger
        .windows
        .iter()
        .try_for_each(|it| preferences.store(&it.root))
}

fn windows<'a>(debugger: &'a mut Debugger, call: &Call) -> Result<&'a Windows> {
    debugger.enter(&root(debugger, call)?)
}

/// Returns the project that is being debugged, or else that of a command.
fn root(debugger: &Debugger, call: &Call) -> Result<String> {
    let root = debugger.windows.as_ref().map(|it| it.root.clone());
    root.map_or_else(|| call.project(), Ok)
}

/// Returns the file and the line of the cursor, or of a click in the gutter.
fn line_of(call: &Call) -> Result<(BufferInfo, usize)> {
    let file = call.body().ok().filter(BufferInfo::is_file);
    let file = file.ok_or_else(|| Error::failed("this needs a line; go to a source file first"))?;
    let at = match call.name() {
        "BreakAt" if call.version == file.version => call.at,
        "BreakAt" => return Err(Error::failed("the file has just changed; click again")),
        _ => call.body_selection,
    };
    if file.length > FILE_COUNT_MAX {
        return Err(Error::failed(
            "a file of over 16 MiB cannot have breakpoints",
        ));
    }
    let line = positions::to_line_column(file.id, at.q0, CODE_POINTS)?.line;
    Ok((file, line as usize))
}

/// Returns a command's arguments, or asks for them. The user may cancel.
async fn argument(call: &Call, title: &str, initial: &str) -> Result<Option<String>> {
    if !call.arguments().is_empty() {
        return Ok(Some(call.arguments().into()));
    }
    ask::text(call, title, initial).await
}
