//! Commands of a session: their output goes to the error window of their directory.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use apex_core::exec::escapes::Stripper;
use apex_core::exec::path::join;
use apex_core::ids::ProcessId;
use apex_core::limits::YIELD_LEN_MAX;
use apex_core::model::buffer::errors_name;
use apex_core::model::entry::MetaOp;
use apex_core::model::proposal::Change;
use apex_core::protocol::v2::extension::shell::BUILD_WINDOW;
use apex_core::protocol::v2::{
    Answer, ErrorCode, ErrorMessage, Pipe, PipeInput, PipeOutput, ToolLoad,
};
use apex_core::replica::authority::Asker;
use apex_core::replica::node::recent::CarryError;
use apex_core::text::edit::Splice;
use apex_core::text::{Span, Text};
use tokio::sync::{Notify, mpsc, oneshot};

use super::{OnDecided, Session, private};
use crate::config::{KILL_WAIT_MS, OUTPUT_LEN_MAX, PROCESS_COUNT_MAX};
use crate::process::{self, Event, Group, Job, Running, Way};
use crate::seam::{SessionInput, TaskReport, ToolHandle};

/// The exit code of a shell that does not know a command.
const NOT_FOUND: i32 = 127;

/// The commands that run, or whose output is still held open.
#[derive(Debug, Default)]
pub(super) struct Commands {
    running: BTreeMap<ProcessId, Command>,
}

/// Where a command's output is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Destination {
    Errors,
    PrivateErrors,
    Build,
}

#[derive(Debug)]
struct Command {
    /// `None` once a newer build has taken its window.
    destination: Option<Destination>,
    group: Group,
    /// The name of the window that its output goes to.
    errors: String,
    command: String,
    escapes: Stripper,
    kill: Arc<Notify>,
    /// Who waits for what it prints.
    asker: Option<Asker>,
}

impl Commands {
    pub(super) fn count(&self) -> usize {
        self.running.len()
    }

    /// Stops the commands that print to a window, and discards the rest of their output.
    pub(super) fn supersede(&mut self, window: &str) {
        for command in self
            .running
            .values_mut()
            .filter(|command| command.errors == window)
        {
            command.destination = None;
            command.kill.notify_one();
        }
    }

    /// Ends them all, at once.
    pub(super) fn kill_all(&self) {
        for command in self.running.values() {
            command.group.kill();
        }
    }
}

impl Session {
    /// Runs a command for an edit, on a part of a text as whoever asks sees it.
    pub(super) fn pipe(&mut self, asker: Asker, pipe: Pipe) {
        let state = self.authority.node().state();
        let is_private = pipe
            .input
            .is_some_and(|input| state.is_private(input.buffer));
        let input = pipe.input.map(|input| self.part(input)).transpose();
        match input {
            Ok(input) => {
                let job = Job {
                    directory: pipe.directory,
                    command: pipe.command,
                    environment: pipe.environment,
                    input,
                    is_answered: pipe.output == PipeOutput::Answer,
                };
                self.run_command(asker, &job, is_private);
            }
            Err(error) => self.answer(asker, Err(error)),
        }
    }

    /// Returns a part of a text, where it stands by now.
    fn part(&self, input: PipeInput) -> Result<(Text, Span), ErrorMessage> {
        let PipeInput {
            buffer: id,
            version,
            at,
        } = input;
        let node = self.authority.node();
        let Some(buffer) = node.state().buffer(id) else {
            let words = format!("no buffer {id}");
            return Err(ErrorMessage::new(ErrorCode::NotFound, words));
        };
        let carried = node.carry(id, version, vec![Splice::new(at, "")]);
        let now = match carried.as_deref() {
            Ok([splice]) => splice.at,
            // Nothing is read, wherever that is.
            Ok(_) => Span::at(0),
            Err(CarryError::Unfit(error)) => {
                return Err(ErrorMessage::new(ErrorCode::BadOp, error.to_string()));
            }
            Err(CarryError::Stale | CarryError::Conflict(_)) => {
                let name = buffer.name();
                let words = format!("{name} changed before the command could start; run it again");
                return Err(ErrorMessage::new(ErrorCode::Retry, words));
            }
        };
        Ok((buffer.text().clone(), now))
    }

    pub(super) fn run_command(&mut self, asker: Asker, job: &Job, is_input_private: bool) {
        let state = self.authority.node().state();
        let destination =
            if is_input_private || private::is_from_private_window(state, &job.environment) {
                Destination::PrivateErrors
            } else {
                Destination::Errors
            };
        self.start_command(asker, job, destination);
    }

    pub(super) fn start_command(&mut self, asker: Asker, job: &Job, destination: Destination) {
        if self.commands.running.len() >= PROCESS_COUNT_MAX {
            let words = format!(
                "the limit of {PROCESS_COUNT_MAX} running commands has been reached; stop some \
                 with Kill"
            );
            return self.answer(asker, Err(ErrorMessage::new(ErrorCode::Limit, words)));
        }
        let running = match process::start_in(job, &self.environment(&job.directory)) {
            Ok(running) => running,
            Err(error) => {
                let error = ErrorMessage::new(ErrorCode::System, error.to_string());
                return self.answer(asker, Err(error));
            }
        };
        let process = self.authority.node_mut().new_process();
        let (owner, command) = (asker.attachment, job.command.clone());
        let (logged, errors) = match destination {
            Destination::PrivateErrors => (
                apex_core::replica::private::COMMAND_PLACEHOLDER.into(),
                apex_core::replica::private::errors_name(&job.directory),
            ),
            Destination::Errors => (command.clone(), errors_name(&job.directory)),
            Destination::Build => (command.clone(), join(&job.directory, BUILD_WINDOW)),
        };
        self.append_meta(MetaOp::ProcStart {
            process,
            owner,
            command: logged,
        });
        let kill = Arc::new(Notify::new());
        let entry = Command {
            destination: Some(destination),
            group: running.group(),
            errors,
            command,
            escapes: Stripper::default(),
            kill: kill.clone(),
            asker: job.is_answered.then_some(asker),
        };
        self.commands.running.insert(process, entry);
        self.settle();
        self.answer(asker, Ok(Answer::Started(process)));
        let ways = (self.inputs.clone(), self.config.tools.clone());
        tokio::spawn(attend(process, running, kill, ways));
    }

    pub(super) fn settle(&mut self) {
        let now = self.now();
        self.authority.settle(now, &mut self.out);
    }

    pub(super) fn kill(&self, process: ProcessId) -> Result<Answer, ErrorMessage> {
        let Some(command) = self.commands.running.get(&process) else {
            if self.terminals.kill(process) {
                return Ok(Answer::Done);
            }
            let words = format!("process {process} is not running");
            return Err(ErrorMessage::new(ErrorCode::NotFound, words));
        };
        command.kill.notify_one();
        Ok(Answer::Done)
    }

    pub(super) fn process_event(
        &mut self,
        process: ProcessId,
        event: Option<Event>,
        permit: oneshot::Sender<()>,
    ) {
        let Some(command) = self.commands.running.get_mut(&process) else {
            return;
        };
        let (errors, name) = (command.errors.clone(), command.command.clone());
        let destination = command.destination;
        let text = match event {
            None => {
                self.commands.running.remove(&process);
                return;
            }
            Some(Event::Output(Way::Window, text)) => {
                Some(command.escapes.strip(&text).into_owned()).filter(|text| !text.is_empty())
            }
            Some(Event::Output(Way::Answer, text)) => {
                let asker = command.asker;
                return self.answer_piece(asker, text, permit);
            }
            Some(Event::Cut(Way::Window)) => Some(format!(
                "\n{name}: output truncated after {OUTPUT_LEN_MAX} bytes\n"
            )),
            Some(Event::Cut(Way::Answer)) => {
                command.group.kill();
                if let Some(asker) = command.asker.take() {
                    let words =
                        format!("{name} printed more than the limit of {YIELD_LEN_MAX} bytes");
                    self.answer(asker, Err(ErrorMessage::new(ErrorCode::Limit, words)));
                }
                None
            }
            Some(Event::Exited(code)) => {
                let asker = command.asker.take();
                self.append_meta(MetaOp::ProcExit { process, code });
                self.settle();
                if let Some(asker) = asker {
                    self.answer(asker, Ok(Answer::Exited(code)));
                }
                match destination {
                    Some(Destination::Build) => {
                        let status = status_line("Build failed", code);
                        Some(format!(
                            "\n{}",
                            status
                                .as_deref()
                                .unwrap_or("Build succeeded: exit status 0\n")
                        ))
                    }
                    _ => status_line(&name, code),
                }
            }
        };
        match text.filter(|_| destination.is_some()) {
            Some(text) => {
                let change = Change::Append { name: errors, text };
                self.propose(vec![change], OnDecided::Release(permit));
            }
            // The command goes on.
            None => drop(permit.send(())),
        }
    }

    /// Answers a piece of what a command prints. It goes on when whoever asked has room for more;
    /// what nobody waits for is dropped.
    fn answer_piece(&mut self, asker: Option<Asker>, text: String, permit: oneshot::Sender<()>) {
        if let Some(asker) = asker {
            self.answer(asker, Ok(Answer::Text(text)));
        }
        let connection = asker.and_then(|asker| asker.connection);
        let peer = connection.and_then(|connection| self.peers.get(&connection));
        let peer = peer.map(|peer| peer.asker.clone());
        tokio::spawn(async move {
            if let Some(peer) = peer {
                peer.room().await;
            }
            // The session may have ended.
            let _ = permit.send(());
        });
    }
}

/// Returns what is printed of an exit code; nothing for success.
fn status_line(command: &str, code: i32) -> Option<String> {
    let first_line = command.lines().next().unwrap_or_default();
    match code {
        0 => None,
        129..=192 => Some(format!("{first_line}: killed by signal {}\n", code - 128)),
        code => Some(format!("{first_line}: exit status {code}\n")),
    }
}

/// Returns what is to be said of a word that nothing answers to while tools are on their way: it
/// may be a command of theirs.
fn late_tools(loads: &[ToolLoad]) -> Option<String> {
    let is_late = |load: &&ToolLoad| matches!(load.state.as_str(), "compiling" | "starting");
    let late = loads.iter().filter(is_late).map(|load| load.name.as_str());
    let late: Vec<&str> = late.collect();
    let names = late.join(", ");
    (!late.is_empty()).then(|| {
        format!("tools still starting: {names}; their commands will be available shortly\n")
    })
}

/// Reads a command to its end, one event at a time as the session takes them.
async fn attend(
    process: ProcessId,
    mut running: Running,
    kill: Arc<Notify>,
    (inputs, tools): (mpsc::Sender<SessionInput>, ToolHandle),
) {
    let group = running.group();
    let killing = async {
        kill.notified().await;
        group.terminate();
        tokio::time::sleep(Duration::from_millis(KILL_WAIT_MS)).await;
        group.kill();
        std::future::pending::<()>().await;
    };
    // Returns whether the session takes more.
    let tell = async |event| {
        let (permit, permitted) = oneshot::channel();
        let report = TaskReport::Process {
            process,
            event,
            permit,
        };
        let sent = inputs.send(SessionInput::Task(report)).await;
        sent.is_ok() && permitted.await.is_ok()
    };
    let reading = async {
        loop {
            let event = running.next().await;
            let is_last = event.is_none();
            if event == Some(Event::Exited(NOT_FOUND))
                && let Some(words) = late_tools(&tools.loads().await)
                && !tell(Some(Event::Output(Way::Window, words))).await
            {
                return;
            }
            if !tell(event).await || is_last {
                return;
            }
        }
    };
    tokio::select! {
        () = reading => {}
        () = killing => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exit_is_told_when_it_is_no_success() {
        assert_eq!(status_line("true", 0), None);
        assert_eq!(status_line("a\nb", 3).unwrap(), "a: exit status 3\n");
        assert_eq!(status_line("a", 137).unwrap(), "a: killed by signal 9\n");
    }

    #[test]
    fn an_unknown_word_may_be_a_command_of_a_tool_that_is_on_its_way() {
        let load = |name: &str, state: &str| ToolLoad {
            name: name.into(),
            state: state.into(),
            busy_us: 0,
            memory_len: 0,
            queue_count: 0,
            calls: 0,
            restarts: 0,
        };
        assert_eq!(late_tools(&[load("tidy", "running")]), None);
        let late = late_tools(&[load("json", "compiling"), load("words", "starting")]).unwrap();
        assert!(late.contains("json, words;"), "{late}");
    }
}
