//! The process service: shell commands and builds, whose output goes to a window.

mod build;
mod builders;
mod reader;
mod variables;

use std::sync::Arc;

use apex_commands::exec::escapes::{Overwriter, Stripper};
use apex_commands::exec::path::join;
use apex_replica::ids::ProcessId;
use apex_replica::limits::YIELD_LEN_MAX;
use apex_replica::model::buffer::errors_name;
use apex_replica::model::entry::MetaOp;
use apex_replica::model::proposal::Change;
use apex_replica::protocol::cause::Cause;
use apex_replica::protocol::request::{ProcessRequest, TypedProcessRequest};
use apex_replica::protocol::shell::BUILD_WINDOW;
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage, Pipe, PipeInput, PipeOutput, Run};
use apex_replica::replica::node::Node;
use apex_replica::replica::node::recent::CarryError;
use apex_replica::replica::private;
use apex_replica::small_map::SmallMap;
use apex_replica::text::edit::Splice;
use apex_replica::text::{Span, Text};
use tokio::sync::{Notify, oneshot};

pub(in crate::session) use self::reader::Event;
use super::launcher::{Launcher, Slot, is_from_confidential_window};
use crate::caller::{self, Parent};
use crate::channels::reply::{Reply, Response};
use crate::channels::tool_host::ToolHandle;
use crate::config::OUTPUT_LEN_MAX;
use crate::mailbox::Mailbox;
use crate::process::{self, Group, Job, Way};
use crate::session::context::{Context, Then};
use crate::storage::files::name_of;
use crate::tasks;
use crate::trust::TrustStore;

#[derive(Debug)]
pub(in crate::session) struct Processes {
    /// The commands that run, or whose children still hold their output open.
    running: SmallMap<ProcessId, Command>,
    mailbox: Mailbox<Event>,
    launcher: Launcher,
    tools: ToolHandle,
    trust: Option<TrustStore>,
    /// The name of the window from which the last build was started.
    built_from: String,
}

/// The kind of window that shows a command's output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Destination {
    Errors,
    PrivateErrors,
    Build,
}

#[derive(Debug)]
struct Command {
    line: String,
    cause: Option<Cause>,
    destination: Destination,
    /// The name of the output window, or `None` once a newer build has taken it.
    window: Option<String>,
    /// The client that receives standard output and the exit code.
    requester: Option<Reply>,
    escapes: Stripper,
    returns: Overwriter,
    group: Group,
    kill: Arc<Notify>,
    _slot: Slot,
}

impl Processes {
    pub(in crate::session) const fn new(
        mailbox: Mailbox<Event>,
        launcher: Launcher,
        tools: ToolHandle,
        trust: Option<TrustStore>,
    ) -> Self {
        Self {
            running: SmallMap::new(),
            mailbox,
            launcher,
            tools,
            trust,
            built_from: String::new(),
        }
    }

    pub(in crate::session) fn count(&self) -> usize {
        self.running.len()
    }

    /// Kills every command without a grace period.
    pub(in crate::session) fn kill_all(&self) {
        for command in self.running.values() {
            command.group.kill();
        }
    }

    /// Returns the process that it has started, if any.
    pub(in crate::session) fn request(
        &mut self,
        ctx: &mut Context,
        reply: Reply,
        request: ProcessRequest,
    ) -> Option<ProcessId> {
        let answer = match request {
            ProcessRequest::Run(run) => self.start(ctx, &reply, &run.into(), Destination::Errors),
            ProcessRequest::Pipe(pipe) => self.pipe(ctx, &reply, pipe),
            ProcessRequest::Build(run) => self.build(ctx, &reply, run),
            ProcessRequest::Kill(process) => self.kill(process),
            ProcessRequest::SetVariables(run, names) => {
                let environment = self.launcher.environment(ctx, &reply, &run.directory);
                let session = self.launcher.environments.clone();
                tasks::spawn(async move {
                    reply.send(variables::assign(&session, &environment, &run, names).await);
                });
                return None;
            }
            ProcessRequest::ResetVariables => {
                self.launcher.environments.clear_overrides();
                TypedProcessRequest::reset_variables().encode(&())
            }
        };

        let started = match answer {
            Ok(Answer::Started(process)) => Some(process),
            _ => None,
        };
        ctx.answer(&reply, answer);
        started
    }

    pub(in crate::session) fn event(&mut self, ctx: &mut Context, event: Event) {
        match (event.kind, self.running.get_mut(&event.process)) {
            (Some(kind), Some(command)) => command.handle(ctx, event.process, kind, event.resume),
            _ => drop(self.running.remove(&event.process)),
        }
    }

    fn pipe(&mut self, ctx: &mut Context, reply: &Reply, pipe: Pipe) -> Response {
        let (node, input) = (ctx.authority.node(), pipe.input);
        let destination = match input {
            Some(input) if node.state().is_confidential(input.buffer) => Destination::PrivateErrors,
            _ => Destination::Errors,
        };
        let input = input.map(|input| current_part(node, input));
        let job = Job {
            directory: pipe.directory,
            command: pipe.command,
            environment: pipe.environment,
            input: input.transpose()?,
            is_answered: pipe.output == PipeOutput::Answer,
        };
        self.start(ctx, reply, &job, destination)
    }

    /// Starts a build, which stops the project's previous one and discards its remaining output.
    fn build(&mut self, ctx: &mut Context, reply: &Reply, mut run: Run) -> Response {
        let window = Destination::Build.window(&run.directory);
        build::keep_package(&mut run, &window, &mut self.built_from);
        run.command = build::choose_command(ctx, &run, self.trust.as_ref())?;
        // A virtual environment could replace any program, so it needs trust.
        if let Some(venv) = build::virtual_environment(&run)
            && self
                .trust
                .as_ref()
                .is_some_and(|it| it.require(&run.directory).is_ok())
        {
            let inherited = self.launcher.environment(ctx, reply, &run.directory);
            let venv = name_of(&venv);
            let path = format!("{venv}/bin:{}", name_of(inherited.path().as_ref()));
            run.environment
                .extend([("PATH".into(), path), ("VIRTUAL_ENV".into(), venv)]);
        }
        for command in self.running.values_mut() {
            if command.window.take_if(|name| *name == window).is_some() {
                command.kill.notify_one();
            }
        }
        build::reset_window(ctx, reply, window, &run.command);
        self.start(ctx, reply, &run.into(), Destination::Build)
    }

    fn start(
        &mut self,
        ctx: &mut Context,
        reply: &Reply,
        job: &Job,
        mut destination: Destination,
    ) -> Response {
        self.launcher.check_limit()?;
        let is_private = is_from_confidential_window(ctx.state(), &job.environment);
        if is_private && destination == Destination::Errors {
            destination = Destination::PrivateErrors;
        }
        let mut environment = self.launcher.environment(ctx, reply, &job.directory);
        let cause = ctx.cause_of(reply);
        if let Some(parent) = cause.map(Parent::Command) {
            environment.set(caller::VARIABLE, parent.encode(ctx.authority.session()));
        }
        let running = process::start_in(job, &environment)
            .map_err(|error| ErrorMessage::new(ErrorCode::System, error.to_string()))?;
        let process = ctx.authority.node_mut().new_process();
        ctx.append_meta(MetaOp::ProcStart {
            process,
            owner: reply.attachment,
            command: match destination {
                Destination::PrivateErrors => private::COMMAND_PLACEHOLDER.into(),
                Destination::Errors | Destination::Build => job.command.clone(),
            },
        });
        ctx.settle();
        let kill = Arc::new(Notify::new());
        let command = Command {
            line: job.command.clone(),
            cause,
            destination,
            window: Some(destination.window(&job.directory)),
            requester: job.is_answered.then(|| reply.clone()),
            escapes: Stripper::default(),
            returns: Overwriter::default(),
            group: running.group(),
            kill: kill.clone(),
            _slot: self.launcher.slot(),
        };
        self.running.insert(process, command);
        let (mailbox, tools) = (self.mailbox.clone(), self.tools.clone());
        tasks::spawn(reader::read(process, running, kill, mailbox, tools));
        Ok(Answer::Started(process))
    }

    fn kill(&self, process: ProcessId) -> Response {
        let Some(command) = self.running.get(&process) else {
            let message = format!("process {process} is not running");
            return Err(ErrorMessage::new(ErrorCode::NotFound, message));
        };
        command.kill.notify_one();
        Ok(Answer::Done)
    }
}

impl Destination {
    fn window(self, directory: &str) -> String {
        match self {
            Self::Errors => errors_name(directory),
            Self::PrivateErrors => private::errors_name(directory),
            Self::Build => join(directory, BUILD_WINDOW),
        }
    }

    /// Returns the line that reports an exit code. Only a build reports success.
    fn exit_message(self, command: &str, code: i32) -> String {
        let status = match code {
            129..=192 => format!("killed by signal {}", code - 128),
            _ => format!("exit status {code}"),
        };
        match (self, code) {
            (Self::Build, 0) => format!("\nBuild succeeded: {status}\n"),
            (Self::Build, _) => format!("\nBuild failed: {status}\n"),
            (_, 0) => String::new(),
            _ => format!("{}: {status}\n", command.lines().next().unwrap_or_default()),
        }
    }
}

impl Command {
    /// Passes an event on, and resumes the reader once its receiver has taken it.
    fn handle(
        &mut self,
        ctx: &mut Context,
        process: ProcessId,
        event: process::Event,
        resume: oneshot::Sender<()>,
    ) {
        let line = &self.line;
        let text = match event {
            process::Event::Output(Way::Window, text) => {
                self.returns.apply(&self.escapes.strip(&text))
            }
            process::Event::Output(Way::Answer, text) => {
                let requester = self.requester.clone().unwrap_or(Reply::NOBODY);
                ctx.answer(&requester, Ok(Answer::Text(text)));
                tasks::spawn(async move {
                    requester.ready().await;
                    let _ = resume.send(());
                });
                return;
            }
            process::Event::Cut(Way::Window) => {
                format!("\n{line}: output truncated after {OUTPUT_LEN_MAX} bytes\n")
            }
            process::Event::Cut(Way::Answer) => {
                self.group.kill();
                let message =
                    format!("{line} printed more than the limit of {YIELD_LEN_MAX} bytes");
                self.finish_reply(ctx, Err(ErrorMessage::new(ErrorCode::Limit, message)));
                String::new()
            }
            process::Event::Exited(code) => {
                ctx.append_meta(MetaOp::ProcExit { process, code });
                ctx.settle();
                self.finish_reply(ctx, Ok(Answer::Exited(code)));
                self.destination.exit_message(&self.line, code)
            }
        };
        match self.window.clone().filter(|_| !text.is_empty()) {
            Some(name) => {
                ctx.propose_for(
                    self.cause,
                    Change::Append { name, text },
                    Then::Resume(resume),
                );
            }
            None => _ = resume.send(()),
        }
    }

    fn finish_reply(&mut self, ctx: &mut Context, answer: Response) {
        if let Some(requester) = self.requester.take() {
            ctx.answer(&requester, answer);
        }
    }
}

/// Returns a buffer's text, and the place where a part of an earlier version is now.
fn current_part(node: &Node, input: PipeInput) -> Result<(Text, Span), ErrorMessage> {
    let id = input.buffer;
    let Some(buffer) = node.state().buffer(id) else {
        let message = format!("no buffer {id}");
        return Err(ErrorMessage::new(ErrorCode::NotFound, message));
    };
    let carried = node.carry(id, input.version, vec![Splice::new(input.at, "")]);
    let now = match carried.as_deref() {
        Ok([splice]) => splice.at,
        // The part is empty, so its position does not matter.
        Ok(_) => Span::at(0),
        Err(CarryError::Unfit(error)) => {
            return Err(ErrorMessage::new(ErrorCode::BadOp, error.to_string()));
        }
        Err(CarryError::Stale | CarryError::Conflict(_)) => {
            let name = buffer.name();
            let message = format!("{name} changed before the command could start; run it again");
            return Err(ErrorMessage::new(ErrorCode::Retry, message));
        }
    };
    if let Some(term) = node.state().term(id.term()) {
        let printed = Text::from(term.printed(now).as_str());
        let all = Span::new(0, printed.len());
        return Ok((printed, all));
    }
    Ok((buffer.text().clone(), now))
}

#[cfg(test)]
mod tests;
