//! Schedules a formatter for each saved file, and proposes its result.
//!
//! A task is queued, then running, then proposed. If the text changes meanwhile, the task is queued
//! again, or deferred while the buffer has unsaved changes. Saves are left alone unless the
//! user has granted the optional permission to save files.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::mem;
use std::rc::Rc;

use apex_sdk::identity::{is_role_taken, own_key};
use apex_sdk::proposals::{self, Change, Replacement};
use apex_sdk::types::Saved;
use apex_sdk::{
    BufferId, Call, Error, ErrorKind, Event, Level, Output, Progress, Result, Save, SaveCause,
    SaveHook, ServiceCall, Settings, Tool, desk, editor, log, permissions, session, tasks,
};
use formatting::scope::ALL_LINES;

use crate::formatters::Formatters;
use crate::run::{Outcome, Run};
use crate::{command, doctor};

const HOOK_ORDER: u32 = 200;
const RUNNING_COUNT_MAX: usize = 4;
/// How many versions are tried for one save, if other tools keep changing the text.
const ATTEMPT_COUNT_MAX: u32 = 3;

/// A saved file that is to be formatted.
#[derive(Clone)]
struct Task {
    save: Save,
    attempt: u32,
}

struct Running {
    task: Task,
    run: Run,
    output: tasks::Task<Result<Output>>,
}

#[derive(Default)]
pub struct Fmt {
    hook: SaveHook,
    /// Until then, no Put waits for this tool.
    is_hooked: bool,
    /// The Puts that wait for a task of their buffer.
    puts: BTreeMap<BufferId, u64>,
    queued: VecDeque<Task>,
    running: Vec<Running>,
    proposed: BTreeMap<u64, Task>,
    /// Tasks that wait for a trust decision or for another tool's save.
    deferred: BTreeMap<BufferId, Task>,
    /// The problems that the user has been shown.
    reported: BTreeSet<String>,
}

impl Tool for Fmt {
    const FOLLOW: &[&str] = &["buffer:*"];
    const COMMANDS: &[(&str, &str)] = &[("Fmt", "formats the file without a language server")];

    fn command(&mut self, call: Call) -> Result<Progress> {
        command::start(call).map(|()| Progress::Pending)
    }

    fn answer(&mut self, call: ServiceCall) -> Result<String> {
        match call.name.as_str() {
            doctor::SERVICE => Ok(doctor::checks()),
            name => Err(Error::failed(format!("there is no service {name}"))),
        }
    }

    fn before_put(&mut self, put: u64, buffer: BufferId) -> Result<Progress> {
        let save = self.hook.before(buffer)?;
        self.puts.insert(buffer, put);
        self.enqueue(Task { save, attempt: 1 });
        Ok(Progress::Pending)
    }

    fn wants_edits(&self, _buffer: apex_sdk::BufferId) -> bool {
        false
    }

    fn event(&mut self, event: Event) -> Result {
        self.collect_output(&event);
        match event {
            Event::Saved(saved) => self.saved(saved),
            Event::Trust => {
                for task in mem::take(&mut self.deferred).into_values() {
                    self.retry(task);
                }
            }
            Event::Decided(id, outcome) => match (self.proposed.remove(&id), outcome) {
                (Some(task), Err(error)) if error.is_outdated() => self.retry(task),
                (Some(task), Err(error)) => log_skipped(&task.save.path, &error.message),
                _ => {}
            },
            _ => {}
        }
        Ok(())
    }

    /// Starts queued tasks, and continues the Puts that have nothing left to wait for.
    fn flush(&mut self) -> Result {
        if !self.is_hooked && formats_on_save() {
            self.hook.register(HOOK_ORDER);
            self.is_hooked = true;
        }
        let mut result = Ok(());
        while self.running.len() < RUNNING_COUNT_MAX
            && let Some(task) = self.queued.pop_front()
        {
            result = result.and(self.begin(task));
        }
        let running = self.running.iter().map(|running| &running.task);
        let tasks = running.chain(&self.queued);
        let busy: BTreeSet<_> = tasks.map(|task| task.save.buffer).collect();
        for (_, put) in self.puts.extract_if(.., |buffer, _| !busy.contains(buffer)) {
            editor::continue_put(put);
        }
        result
    }
}

impl Fmt {
    fn saved(&mut self, saved: Saved) {
        let (buffer, cause) = (saved.buffer, saved.cause());
        if let Some(save) = self.hook.after(saved) {
            self.enqueue(Task { save, attempt: 1 });
        } else if cause != SaveCause::User
            && let Some(task) = self.deferred.remove(&buffer)
            && cause == SaveCause::Tool
        {
            self.retry(task);
        }
    }

    /// Queues a task in place of any earlier one for its buffer.
    fn enqueue(&mut self, task: Task) {
        let is_replaced = |other: &Task| other.save.buffer == task.save.buffer;
        self.deferred.remove(&task.save.buffer);
        self.running.retain(|other| !is_replaced(&other.task));
        self.queued.retain(|other| !is_replaced(other));
        self.queued.push_back(task);
    }

    /// Queues a task again for the current version, unless that has unsaved changes.
    fn retry(&mut self, mut task: Task) {
        let Ok(buffer) = session::buffer(task.save.buffer) else {
            return;
        };
        if buffer.is_modified() {
            self.deferred.insert(buffer.id, task);
        } else if task.attempt < ATTEMPT_COUNT_MAX {
            task.save.version = buffer.version;
            task.attempt += 1;
            self.enqueue(task);
        }
    }

    fn begin(&mut self, task: Task) -> Result {
        let Some(buffer) = task.save.current()? else {
            return Ok(());
        };
        if !formats_on_save() {
            return Ok(());
        }
        let settings = buffer.settings().unwrap_or_default();
        if is_only_on_request(&settings) || has_other_formatter(buffer.id, &settings) {
            return Ok(());
        }

        if let Some(formatter) = unchosen_formatter(&settings) {
            let reason = format!(
                "the project does not use {formatter}; run Format, or set the language's \
                 format-on-save to on"
            );
            log_skipped(&task.save.path, &reason);
            return Ok(());
        }

        if buffer.version != task.save.version {
            self.retry(task);
            return Ok(());
        }
        let run = Run::prepare(&buffer, ALL_LINES);
        let Err(error) = run.and_then(|run| self.launch(task.clone(), run)) else {
            return Ok(());
        };
        match error.kind() {
            // The daemon is asking the user whether to trust the project.
            ErrorKind::PendingGrant => {
                self.deferred.insert(buffer.id, Task { attempt: 1, ..task });
            }
            ErrorKind::NotGranted | ErrorKind::Unsupported => {
                log_skipped(&task.save.path, &error.message);
            }
            ErrorKind::NotFound => {
                let key = own_key("fmt", "off");
                let problem = format!("{}; install it or set {key}", error.message);
                self.report_once(&task.save, problem)?;
            }
            _ => self.report_once(&task.save, error.message)?,
        }
        Ok(())
    }

    fn launch(&mut self, task: Task, run: Run) -> Result {
        let mut output = tasks::Task::default();
        output.start(run.start()?);
        self.running.push(Running { task, run, output });
        Ok(())
    }

    fn collect_output(&mut self, event: &Event) {
        let ended = self
            .running
            .iter_mut()
            .enumerate()
            .find_map(|(index, running)| {
                Some((index, running.output.handle(&Rc::new(event.clone()))?))
            });
        if let Some((index, output)) = ended {
            let Running { task, run, .. } = self.running.remove(index);
            let path = task.save.path.clone();
            if let Err(error) = output.and_then(|output| self.finish(task, &run, output)) {
                log_skipped(&path, &error.message);
            }
        }
    }

    fn finish(&mut self, task: Task, run: &Run, output: Output) -> Result {
        let save = &task.save;
        match run.outcome(&save.path, output) {
            Outcome::Unchanged => {}
            Outcome::Unusable(reason) => log_skipped(&save.path, &reason),
            Outcome::Rejected(errors) => show_errors(save, errors)?,
            Outcome::Missing(problem) => self.report_once(save, problem)?,
            Outcome::Formatted(text) => {
                let (buffer, base) = (save.buffer, save.version);
                match save.amend(Change::Replace(Replacement { buffer, base, text })) {
                    Ok(id) => drop(self.proposed.insert(id, task)),
                    Err(error) if error.is_outdated() => self.retry(task),
                    Err(error) => return Err(error),
                }
            }
        }
        Ok(())
    }

    /// Shows a problem in `+Errors` the first time that it occurs.
    fn report_once(&mut self, save: &Save, problem: String) -> Result {
        let line = format!("fmt: {} was not formatted: {problem}\n", save.path);
        if self.reported.insert(problem) {
            log(Level::Info, &line);
            show_errors(save, line)?;
        }
        Ok(())
    }
}

fn formats_on_save() -> bool {
    permissions::is_granted("file.put", "buffer:/")
}

/// Returns whether another tool has the role, or the language tool has claimed the buffer.
fn has_other_formatter(buffer: BufferId, settings: &Settings) -> bool {
    let language_tool = settings.get("role.code").map_or("lsp", String::as_str);
    let claim = desk::setting(&format!("tool.{language_tool}.formats.{buffer}"));
    is_role_taken(settings, "format") || claim.is_some_and(|value| value == "on")
}

fn is_only_on_request(settings: &Settings) -> bool {
    let value = settings.get("language.format-on-save");
    value.is_some_and(|value| matches!(&**value, "off" | "false" | "no"))
}

/// Returns the language's default formatter, if it would impose a style that nobody has asked for.
fn unchosen_formatter(settings: &Settings) -> Option<&str> {
    let formatter = settings.get("language.formatter")?;
    let on_save = settings.get("language.format-on-save");
    let is_asked_for = on_save.is_some_and(|value| matches!(&**value, "on" | "true" | "yes"));

    // apex sets this if the user's settings or the project's files name the formatter.
    let is_chosen = settings.contains_key("project.formatter");
    // A mistake in the configuration is reported when the run is prepared.
    let is_standard = |all: Formatters| all.get(formatter).is_some_and(|it| it.is_standard);
    let is_wanted = is_asked_for || is_chosen || Formatters::load().ok().is_none_or(is_standard);
    (!is_wanted && !formatter.is_empty()).then_some(formatter)
}

fn show_errors(save: &Save, text: String) -> Result {
    let directory = session::buffer(save.buffer)?.directory;
    proposals::propose(&[Change::Errors((directory, text))]).map(drop)
}

fn log_skipped(path: &str, reason: &str) {
    log(Level::Info, &format!("{path} was not formatted: {reason}"));
}
