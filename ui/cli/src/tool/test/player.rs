//! Performs the steps of a script. It runs in a process that has the sandbox's environment.

use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;
use std::{fs, io};

use apex_client::client::headless::{Controller, Headless};
use apex_client::client::spool::SpoolFile;
use apex_client::client::{self, Start};
use apex_client::config;
use apex_client::keep::spool_dir;
use apex_client::link::connection::Connection;
use apex_client::path::name_of;
use apex_replica::model::entry::AttachmentKind;
use apex_replica::model::state::State;
use apex_replica::protocol::{Hello, Takeover};
use apex_replica::text::name::quote;
use apex_replica::timeouts::Deadline;
use apex_ui_model::input::{Input, Mouse, MouseKind};
use apex_ui_model::{Event, Opening};
use tokio::process::Command;
use tokio::time::{Instant, sleep, timeout};

use super::check::{check, locate};
use super::sandbox::Sandbox;
use super::script::{Action, Condition, Preparation, Script, Step, Subject};
use super::tools::Tools;
use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::join;

const STEP_TIMEOUT: Duration = Duration::from_secs(10);
const START_TIMEOUT: Duration = Duration::from_mins(5);
/// Files and logs announce no changes, so every check is simply repeated.
const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// The most lines that a report shows of a log or of a shell command's output.
const TAIL_COUNT_MAX: usize = 30;

pub(super) struct Player<'a> {
    sandbox: &'a Sandbox,
    path: &'a Path,
    /// The step in progress.
    step: Option<&'a Step>,
    timeout: Duration,
}

/// The running session.
struct Session {
    tools: Tools,
    ui: Controller,
}

impl<'a> Player<'a> {
    /// `path` is the script's.
    pub(super) fn new(sandbox: &'a Sandbox, path: &'a Path) -> Self {
        Self {
            sandbox,
            path,
            step: None,
            timeout: Deadline::Answer.scale_duration(STEP_TIMEOUT),
        }
    }

    /// Runs a script with these tools. An error is the whole report.
    pub(super) async fn play(
        mut self,
        context: &Context,
        script: &'a Script,
        files: &[PathBuf],
    ) -> Result<(), CliError> {
        let mut steps = script.steps.as_slice();
        while let [step, rest @ ..] = steps
            && let Action::Prepare(preparation) = &step.action
        {
            (self.step, steps) = (Some(step), rest);
            let prepared = self.prepare(preparation).await;
            prepared.map_err(|error| CliError::Tool(self.headline(&error)))?;
        }
        self.step = None;
        let tools = Tools::install(context, files, &script.options).await?;
        let (frontend, ui) = Headless::new();
        let mut session = Session { tools, ui };
        let played = async {
            session.wait_for_tools().await?;
            let start = attach(context).await?;
            tokio::select! {
                played = self.perform_all(&mut session, steps) => played,
                ending = Box::pin(frontend.run(start, script.options.size)) => {
                    let why = ending.message.err().map(|why| format!(": {why}"));
                    Err(CliError::Tool(format!("the editor has exited{}", why.unwrap_or_default())))
                }
            }
        };
        match Box::pin(played).await {
            Ok(()) => Ok(()),
            Err(error) => {
                let mut report = self.headline(&error) + &session.describe().await;
                // A JavaScript error names the copy, which is about to be removed.
                for file in files {
                    report = report.replace(&name_of(self.sandbox.copy_of(file)), &name_of(file));
                }
                Err(CliError::Tool(report))
            }
        }
    }

    fn headline(&self, error: &CliError) -> String {
        let path = self.path.display();
        match self.step {
            Some(Step { number, line, .. }) => format!("{path}:{number}: {line}\n{error}"),
            None => format!("{path}: {error}"),
        }
    }

    async fn perform_all(
        &mut self,
        session: &mut Session,
        steps: &'a [Step],
    ) -> Result<(), CliError> {
        let is_attached = async |session: &mut Session| match session.ui.snapshot().state {
            Some(_) => Ok(()),
            None => Err("the editor has not started".to_owned()),
        };
        let limit = Deadline::Answer.scale_duration(STEP_TIMEOUT);
        session.wait(limit, is_attached).await?;
        for step in steps {
            self.step = Some(step);
            self.perform(session, &step.action).await?;
        }
        session.tools.are_ready().await.map(drop)
    }

    async fn perform(&mut self, session: &mut Session, action: &Action) -> Result<(), CliError> {
        match action {
            Action::Prepare(preparation) => self.prepare(preparation).await?,
            Action::Open(path) => self.open(session, path).await?,
            Action::Run(line) => session.input(Input::command(line.clone())).await,
            Action::Press(keys) => {
                for key in keys {
                    session.input(Input::Key(*key)).await;
                }
            }
            Action::Click(button, target) => {
                let find =
                    async |session: &mut Session| locate(&session.ui.snapshot().grid, target);
                let (x, y) = session.wait(self.timeout, find).await?;
                for kind in [MouseKind::Down(*button), MouseKind::Up(*button)] {
                    let mouse = Mouse {
                        x,
                        y,
                        kind,
                        is_marked: false,
                        is_shifted: false,
                    };
                    let event = Event::Mouse(mouse.into(), Some(mouse));
                    session.ui.send(event).await;
                }
            }
            Action::Expect(subject, condition) => self.expect(session, subject, condition).await?,
        }
        Ok(())
    }

    async fn prepare(&mut self, preparation: &Preparation) -> Result<(), CliError> {
        let (directory, path, text) = match preparation {
            Preparation::File { path, text } => (self.sandbox.project(), path, text),
            Preparation::Config { path, text } => (self.sandbox.config(), path, text),
            Preparation::Shell(line) => return self.shell(line).await,
            Preparation::Timeout(time) => {
                self.timeout = *time;
                return Ok(());
            }
        };
        let file = directory.join(path);
        fs::create_dir_all(file.parent().unwrap_or(&directory))
            .and_then(|()| fs::write(&file, text))
            .map_err(|error| CliError::Tool(format!("cannot write {path}: {error}")))
    }

    /// The output goes to a file, because a program in the background would keep a pipe open.
    async fn shell(&self, line: &str) -> Result<(), CliError> {
        let run = async {
            let output = fs::File::create(self.sandbox.shell_output())?;
            let script = std::path::absolute(self.path)?;
            let mut shell = Command::new("/bin/sh");
            shell
                .args(["-ec", line])
                .current_dir(self.sandbox.project());
            shell.env("SCRIPT_DIR", script.parent().unwrap_or(&script));
            shell.stdin(Stdio::null()).stdout(output.try_clone()?);
            shell.stderr(output).status().await
        };
        let problem = match timeout(self.timeout, run).await {
            Ok(Ok(status)) if status.success() => return Ok(()),
            Ok(Ok(status)) => format!("the command failed ({status})"),
            Ok(Err(error)) => format!("cannot run the command: {error}"),
            Err(_) => format!("the command still runs after {} s", self.timeout.as_secs()),
        };
        let output = fs::read(self.sandbox.shell_output()).unwrap_or_default();
        let output = String::from_utf8_lossy(&output);
        let lines: Vec<_> = output.lines().collect();
        Err(CliError::Tool(problem + &indented(tail(&lines))))
    }

    /// The UI holds later input until the window has the keyboard.
    async fn open(&self, session: &mut Session, path: &str) -> Result<(), CliError> {
        let file: PathBuf = self.sandbox.project().join(path).components().collect();
        if !file.exists() {
            let why = format!("{path} does not exist; create it with a `file` step");
            return Err(CliError::Tool(why));
        }
        let name = name_of(&file) + if file.is_dir() { "/" } else { "" };
        let command = Input::command(format!("New {}", quote(&name)));
        session.input(command).await;
        let is_open = async |session: &mut Session| {
            let snapshot = session.ui.snapshot();
            let state = snapshot.state.as_ref();
            let window = state.and_then(|it| it.windows_of(it.buffer_named(&name)?).next());
            window
                .map(drop)
                .ok_or_else(|| "it has no window".to_owned())
        };
        session.wait(self.timeout, is_open).await
    }

    async fn expect(
        &self,
        session: &mut Session,
        subject: &Subject,
        condition: &Condition,
    ) -> Result<(), CliError> {
        let project = name_of(self.sandbox.project());
        let holds = async |session: &mut Session| -> Result<(), String> {
            let found = session.text_of(subject, &project).await?;
            check(subject, found.as_deref(), condition, &project)
        };
        session.wait(self.timeout, holds).await
    }
}

impl Session {
    async fn input(&self, input: Input) {
        self.ui.send(Event::Input(input)).await;
    }

    async fn wait_for_tools(&mut self) -> Result<(), CliError> {
        let started = async |session: &mut Self| match session.tools.are_ready().await {
            Ok(true) => Ok(()),
            _ => Err("the tool has not started".to_owned()),
        };
        self.wait(START_TIMEOUT, started).await
    }

    /// Repeats an attempt until it succeeds, the time is up or a tool fails.
    async fn wait<T>(
        &mut self,
        time: Duration,
        attempt: impl AsyncFn(&mut Self) -> Result<T, String>,
    ) -> Result<T, CliError> {
        let deadline = Instant::now() + time;
        loop {
            let problem = match attempt(self).await {
                Ok(value) => return Ok(value),
                Err(problem) => problem,
            };
            self.tools.are_ready().await?;
            if deadline <= Instant::now() {
                let seconds = time.as_secs();
                return Err(CliError::Tool(format!("after {seconds} s, {problem}")));
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Returns `None` if the subject does not exist.
    async fn text_of(
        &mut self,
        subject: &Subject,
        project: &str,
    ) -> Result<Option<String>, String> {
        Ok(match subject {
            Subject::Screen => Some(self.ui.snapshot().grid.to_text()),
            Subject::Buffer(name) => {
                let snapshot = self.ui.snapshot();
                let state = snapshot.state.as_ref();
                state.and_then(|state| buffer_text(state, project, name))
            }
            Subject::File(path) => match fs::read(Path::new(project).join(path)) {
                Ok(bytes) => Some(String::from_utf8_lossy(&bytes).into_owned()),
                Err(error) if error.kind() == io::ErrorKind::NotFound => None,
                Err(error) => return Err(format!("it cannot be read: {error}")),
            },
            Subject::Log => {
                let logs = self.tools.logs().await.map_err(|error| error.to_string())?;
                logs.first().map(|(_, lines)| lines.join("\n") + "\n")
            }
        })
    }

    /// Returns the end of a report: the screen and the logs.
    async fn describe(&mut self) -> String {
        let screen = self.ui.snapshot().grid.to_text();
        let mut text = String::new();
        if !screen.is_empty() {
            text = format!("\nthe screen:{}", indented(&without_repeats(&screen)));
        }
        for (name, lines) in self.tools.logs().await.unwrap_or_default() {
            text += &format!("\nthe log of {name}:{}", indented(tail(&lines)));
        }
        text
    }
}

/// Prepares a UI for the context's session, as `apex` does in that directory.
async fn attach(context: &Context) -> Result<Start, CliError> {
    let link = Asker::connect(context, Missing::Fail).await?.into_link();
    let (mut opening, mut problems) = (Opening::default(), Vec::new());
    opening.directory = Some(name_of(&context.directory));
    opening.keys = config::read(client::keys::NAME, &mut problems);
    opening.snippets = config::snippet_files(&mut problems);
    opening.complaint = problems.pop();
    Ok(Start {
        connection: Connection::new(link, context.route.clone()),
        hello: Hello {
            kind: AttachmentKind::Ui,
            name: "apex@test".into(),
            takeover: Takeover::Transfer,
            ..join::hello(context, "", true)
        },
        opening,
        spool: SpoolFile::new(spool_dir(false).map_err(CliError::System)?),
        orphans: Vec::new(),
    })
}

/// A name such as `+Errors` also matches in any directory.
fn buffer_text(state: &State, project: &str, name: &str) -> Option<String> {
    let in_project = state.buffer_named(&format!("{project}/{name}"));
    let named = in_project.or_else(|| state.buffer_named(name));
    let buffer = named.and_then(|id| state.buffer(id)).or_else(|| {
        let mut buffers = state.buffers().map(|(_, buffer)| buffer);
        buffers.find(|it| name.starts_with('+') && it.name().ends_with(&format!("/{name}")))
    })?;
    Some(buffer.text().to_string())
}

/// Returns the rows of a screen, with a note in place of each long run of equal ones.
fn without_repeats(screen: &str) -> Vec<String> {
    let rows: Vec<_> = screen.lines().map(String::from).collect();
    let runs = rows.chunk_by(String::eq).flat_map(|run| match run {
        [row, _, _, _, ..] => vec![row.clone(), format!("({} more such rows)", run.len() - 1)],
        short => short.to_vec(),
    });
    runs.collect()
}

fn tail<T>(lines: &[T]) -> &[T] {
    &lines[lines.len().saturating_sub(TAIL_COUNT_MAX)..]
}

/// Returns the lines, each after a line break and a bar.
fn indented(lines: &[impl AsRef<str>]) -> String {
    let lines = lines.iter();
    lines.flat_map(|line| ["\n  | ", line.as_ref()]).collect()
}
