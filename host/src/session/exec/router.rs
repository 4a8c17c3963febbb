//! Routes the commands of scripts to whoever leads the layout, at most once.
//!
//! A command waits until the leader is settled and is then handed over exactly once. If its result
//! cannot be known, the script is told that it was interrupted. It is never sent again.

use std::collections::{BTreeMap, VecDeque};

use apex_core::exec::{is_tool_command, sets_variables};
use apex_core::ids::{AttachmentId, ConnectionId, ExecId, Millis, SERVER, Shard, ViewId};
use apex_core::limits;
use apex_core::model::entry::{Exec, MetaOp};
use apex_core::model::proposal::Change;
use apex_core::protocol::v2::extension::exec::{Mode, Packet, Report, Submission};
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use apex_core::replica::authority::{Asker, Authority, Output};
use apex_core::replica::node::{Node, NodeError};

use super::tool_calls::{Call, ToolCalls};

/// How long a UI may take to subscribe before it counts as one that cannot, in milliseconds.
const SUBSCRIBE_MS: u64 = 1_000;
/// How long a displaced UI may take to report a result, in milliseconds.
const DISPLACED_MS: u64 = 2_000;

/// A command and the script that sent it.
#[derive(Debug)]
pub(super) struct Command {
    pub(super) script: Asker,
    pub(super) submission: Submission,
    /// Whether the script waits for a report. Older clients only wait for the command to start.
    pub(super) wants_report: bool,
}

#[derive(Debug)]
struct Running {
    script: Asker,
    /// The subscription of the UI that runs it; none for the daemon.
    ui: Option<Asker>,
    /// When to stop waiting for a UI that has lost the lead.
    deadline: Option<Millis>,
}

/// Work for the daemon's own engine.
#[derive(Debug)]
pub(super) enum Local {
    Run(u64, Submission),
    Cancel(u64),
}

#[derive(Clone, Copy)]
enum Runner {
    Daemon,
    Ui(Asker),
    /// A UI that takes commands from the metalog and reports nothing.
    OlderUi,
}

#[derive(Debug, Default)]
pub(super) struct Router {
    queue: VecDeque<(Command, Millis)>,
    running: BTreeMap<u64, Running>,
    subscriptions: BTreeMap<ConnectionId, Asker>,
    /// The leader's connection, if it has not subscribed, and how long to wait for that.
    unsubscribed: Option<(ConnectionId, Millis)>,
    last_id: u64,
    pub(super) tools: ToolCalls,
}

impl Router {
    pub(super) fn subscribe(&mut self, authority: &Authority, ui: Asker) {
        self.subscriptions
            .retain(|_, old| is_connected(authority, *old));
        self.subscriptions
            .extend(ui.connection.map(|connection| (connection, ui)));
    }

    pub(super) fn enqueue(&mut self, command: Command, now: Millis) -> Result<(), ErrorMessage> {
        if self.queue.len() + self.running.len() + self.tools.calls.len()
            >= limits::PROPOSAL_QUEUE_COUNT_MAX
        {
            return Err(ErrorMessage::new(
                ErrorCode::Limit,
                "too many commands are running; try again later",
            ));
        }
        self.queue
            .push_back((command, now.after(limits::PROPOSAL_WAIT_MS)));
        Ok(())
    }

    pub(super) fn next_deadline(&self, now: Millis) -> Option<Millis> {
        let queued = self.queue.front().map(|(_, deadline)| *deadline);
        let subscribing = self.unsubscribed.map(|(_, at)| at).filter(|at| *at > now);
        self.running
            .values()
            .filter_map(|running| running.deadline)
            .chain(queued)
            .chain(subscribing)
            .min()
    }

    /// Passes on the result that `from` reports for a command.
    pub(super) fn finish(
        &mut self,
        authority: &mut Authority,
        from: AttachmentId,
        id: u64,
        report: Report,
        out: &mut Vec<Output>,
    ) {
        let running = self
            .running
            .get(&id)
            .filter(|running| running.ui.map_or(SERVER, |ui| ui.attachment) == from);
        let Some(&Running {
            script, deadline, ..
        }) = running
        else {
            return;
        };
        self.running.remove(&id);
        // The last entries of a displaced UI may have been rejected.
        let is_uncertain = deadline.is_some() && report.error.is_none();
        let answer = if is_uncertain {
            Err(interrupted())
        } else {
            Ok(Packet::Finished(report).to_answer())
        };
        authority.reply_when_durable(script, answer, out);
    }

    /// Starts the commands that can start, and ends those whose script or UI is gone.
    pub(super) fn advance(
        &mut self,
        authority: &mut Authority,
        now: Millis,
        out: &mut Vec<Output>,
    ) -> Vec<Local> {
        self.tools.sweep(authority, out);
        let mut local = self.sweep(authority, now, out);
        while let Some((command, deadline)) = self.queue.pop_front() {
            let script = command.script;
            if !is_connected(authority, script) {
                continue;
            }
            let started = match self.runner(authority, now) {
                Some(runner) => self.start(authority, command, runner, now, out),
                None if now < deadline => {
                    self.queue.push_front((command, deadline));
                    break;
                }
                None => Err(ErrorMessage::new(
                    ErrorCode::Retry,
                    "not run: the leading UI is disconnected; take over with `apex`",
                )),
            };
            match started {
                Ok(work) => local.extend(work),
                Err(error) => reply(authority, script, Err(error), out),
            }
        }
        local
    }

    fn sweep(&mut self, authority: &Authority, now: Millis, out: &mut Vec<Output>) -> Vec<Local> {
        let mut local = Vec::new();
        self.running.retain(|id, running| {
            if !is_connected(authority, running.script) {
                match running.ui {
                    Some(ui) => reply(authority, ui, Ok(Packet::Cancel(*id).to_answer()), out),
                    None => local.push(Local::Cancel(*id)),
                }
                return false;
            }
            let Some(ui) = running.ui else { return true };
            if !authority
                .node()
                .log()
                .is_held_by(Shard::Layout, ui.attachment)
            {
                running.deadline.get_or_insert(now.after(DISPLACED_MS));
            }
            let is_lost =
                !is_connected(authority, ui) || running.deadline.is_some_and(|at| at <= now);
            if is_lost {
                reply(authority, running.script, Err(interrupted()), out);
            }
            !is_lost
        });
        local
    }

    fn runner(&mut self, authority: &Authority, now: Millis) -> Option<Runner> {
        let leader = authority.layout_leader()?;
        if leader == SERVER {
            return Some(Runner::Daemon);
        }
        let connection = authority.connection_of(leader)?;
        if let Some(ui) = self.subscriptions.get(&connection) {
            return Some(Runner::Ui(*ui));
        }
        self.unsubscribed.take_if(|(other, _)| *other != connection);
        let (_, deadline) = self
            .unsubscribed
            .get_or_insert((connection, now.after(SUBSCRIBE_MS)));
        (*deadline <= now).then_some(Runner::OlderUi)
    }

    fn start(
        &mut self,
        authority: &mut Authority,
        command: Command,
        runner: Runner,
        now: Millis,
        out: &mut Vec<Output>,
    ) -> Result<Option<Local>, ErrorMessage> {
        let (script, submission) = (command.script, &command.submission);
        let state = authority.node().state();
        let is_private = state.is_private_view(ViewId::Body(submission.window));
        let is_for_tool = submission.mode != Mode::Look && is_tool_command(state, &submission.text);
        if is_for_tool && is_private {
            let message = "tools cannot access a private buffer";
            return Err(ErrorMessage::new(ErrorCode::Denied, message));
        }
        if is_for_tool
            && command.wants_report
            && let Some(tool) = self.tools.provider(authority, &submission.text)
        {
            let (id, mode) = (
                log(authority.node_mut(), script.attachment, submission)?,
                submission.mode,
            );
            self.tools.calls.insert(id, Call { script, tool, mode });
            authority.settle(now, out);
            return Ok(None);
        }
        if is_for_tool || matches!(runner, Runner::OlderUi) {
            let report =
                start_unobserved(authority, script, command.submission, is_for_tool, now, out)?;
            let answer = if command.wants_report {
                Packet::Finished(report).to_answer()
            } else {
                Answer::Done
            };
            authority.reply_when_durable(script, Ok(answer), out);
            return Ok(None);
        }
        let ui = match runner {
            Runner::Ui(ui) => Some(ui),
            _ => None,
        };
        if submission.mode != Mode::Look && !is_private && !sets_variables(&submission.text) {
            // For `apex window events`. Naming the runner as its author keeps UIs from running it.
            log(
                authority.node_mut(),
                ui.map_or(SERVER, |ui| ui.attachment),
                submission,
            )?;
        }
        authority.settle(now, out);
        Ok(self.hand_over(authority, command, ui, out))
    }

    /// Sends a command to a UI, or returns it for the daemon to run.
    fn hand_over(
        &mut self,
        authority: &mut Authority,
        command: Command,
        ui: Option<Asker>,
        out: &mut Vec<Output>,
    ) -> Option<Local> {
        let Command {
            script,
            submission,
            wants_report,
        } = command;
        self.last_id += 1;
        let id = self.last_id;
        if wants_report {
            self.running.insert(
                id,
                Running {
                    script,
                    ui,
                    deadline: None,
                },
            );
        } else {
            authority.reply_when_durable(script, Ok(Answer::Done), out);
        }
        let Some(ui) = ui else {
            return Some(Local::Run(id, submission));
        };
        reply(
            authority,
            ui,
            Ok(Packet::Run(id, submission).to_answer()),
            out,
        );
        None
    }
}

/// Hands a command to an external tool or an older UI, neither of which reports a result.
fn start_unobserved(
    authority: &mut Authority,
    script: Asker,
    submission: Submission,
    is_for_tool: bool,
    now: Millis,
    out: &mut Vec<Output>,
) -> Result<Report, ErrorMessage> {
    let reason = if is_for_tool {
        "external tools do not report the results of their commands"
    } else {
        "the leading UI is too old to report results"
    };
    match submission.mode {
        Mode::Wait => {
            return Err(ErrorMessage::new(
                ErrorCode::BadOp,
                format!("cannot wait: {reason}; run it without --wait"),
            ));
        }
        Mode::Look => {
            let Submission { window, text, .. } = submission;
            authority.propose_as_server(now, vec![Change::Look { window, text }], out);
        }
        _ => {
            log(authority.node_mut(), script.attachment, &submission)?;
        }
    }
    let mut report = Report::default();
    if !is_for_tool {
        report
            .warnings
            .push(format!("the command was sent, but {reason}"));
    }
    Ok(report)
}

fn log(
    node: &mut Node,
    asked_by: AttachmentId,
    submission: &Submission,
) -> Result<ExecId, ErrorMessage> {
    if sets_variables(&submission.text) {
        let message = "the leading UI is too old to set variables; restart it";
        return Err(ErrorMessage::new(ErrorCode::BadOp, message));
    }
    let view = ViewId::Body(submission.window);
    let missing = |_| ErrorMessage::new(ErrorCode::NotFound, "the window has been closed");
    let (buffer, at) = (
        node.buffer_of(view).map_err(missing)?,
        node.view(view).map_err(missing)?.dot,
    );
    let version = node
        .state()
        .buffer(buffer)
        .map(apex_core::model::buffer::Buffer::version)
        .unwrap_or_default();
    let id = node.new_exec();
    let exec = Exec {
        id,
        asked_by,
        view,
        buffer,
        version,
        at,
        text: submission.text.clone(),
        argument: String::new(),
        is_look: false,
    };
    node.append_meta(MetaOp::Exec(Box::new(exec)))
        .map(|_| id)
        .map_err(|error: NodeError| ErrorMessage::new(ErrorCode::BadOp, error.to_string()))
}

fn interrupted() -> ErrorMessage {
    ErrorMessage::new(
        ErrorCode::Retry,
        "interrupted: the UI running the command exited or lost the lead; \
         check whether it took effect",
    )
}

fn is_connected(authority: &Authority, client: Asker) -> bool {
    authority.connection_of(client.attachment) == client.connection
}

fn reply(
    authority: &Authority,
    to: Asker,
    answer: Result<Answer, ErrorMessage>,
    out: &mut Vec<Output>,
) {
    if let Some(connection) = to.connection {
        authority.reply(connection, to.request, answer, out);
    }
}
