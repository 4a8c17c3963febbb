//! Decides what follows when a tool cannot run the user's command: a question about trust, another
//! formatter, or an error.

use apex_core::exec::{self, Invocation};
use apex_core::ids::ViewId;
use apex_core::protocol::v2::extension::overlay::Obstacle;
use apex_core::text::name::quote;

use crate::app::overlay::trust::{Command, Need, Question};
use crate::app::tools::ToolCommand;
use crate::app::tools::bundled::{FMT, FORMAT};
use crate::app::workspace::Workspace;

#[derive(Debug)]
pub(crate) struct Failure {
    /// Starts with the tool's name.
    pub(crate) error: String,
    pub(crate) obstacle: Obstacle,
}

#[derive(Debug)]
pub(crate) enum Remedy {
    Ask(Question),
    /// Runs another tool's command in place of the one that failed.
    HandOver(Invocation),
    Report(Invocation),
}

/// The user's latest command for a tool.
#[derive(Debug)]
struct Attempt {
    command: Command,
    view: ViewId,
    /// Whether there has been no input since.
    is_current: bool,
    /// Why no language server formats the file. `Fmt` then runs in place of the command.
    server: Option<Failure>,
    /// The command line for that.
    fmt_line: String,
}

impl Attempt {
    fn awaits(&self, name: &str) -> bool {
        match self.server {
            Some(_) => name == FMT,
            None => name == self.command.name,
        }
    }

    fn fmt(&self) -> Invocation {
        Invocation::Command {
            view: self.view,
            text: self.fmt_line.clone(),
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct Obstacles {
    attempt: Option<Attempt>,
}

impl Obstacles {
    pub(crate) const fn on_input(&mut self) {
        if let Some(attempt) = &mut self.attempt {
            attempt.is_current = false;
        }
    }

    /// Notes a command, and returns the one to run.
    pub(crate) fn admit(&mut self, ws: &Workspace, invocation: Invocation) -> Invocation {
        let (Invocation::Command { view, .. }
        | Invocation::NoShell { view, .. }
        | Invocation::Execute { view, .. }
        | Invocation::Tool { view, .. }) = invocation
        else {
            return invocation;
        };
        let Some(command) = ToolCommand::of(ws, &invocation) else {
            return invocation;
        };
        if self.is_handed_to(command.name()) {
            return invocation;
        }
        let skips_server = command.name() == FORMAT
            && !command.is_offered(ws)
            && exec::is_tool_command(ws.state(), FMT);
        let attempt = self.attempt.insert(Attempt {
            command: Command {
                name: command.name().into(),
                invocation: invocation.clone(),
            },
            view,
            is_current: true,
            fmt_line: fmt_line(ws, view, &command.line),
            server: skips_server.then(|| Failure {
                error: format!("{} is not running (see `apex tools`)", command.tool),
                obstacle: Obstacle::Unsupported,
            }),
        });
        if skips_server {
            attempt.fmt()
        } else {
            invocation
        }
    }

    pub(crate) fn on_finished(&mut self, name: &str) {
        if self.is_handed_to(name) {
            self.attempt = None;
        }
    }

    fn is_handed_to(&self, name: &str) -> bool {
        let attempt = self.attempt.as_ref();
        attempt.is_some_and(|attempt| attempt.server.is_some() && attempt.awaits(name))
    }

    /// Handles the failure of the command `name`.
    pub(crate) fn on_blocked(
        &mut self,
        ws: &mut Workspace,
        name: &str,
        failure: Failure,
    ) -> Option<Remedy> {
        // The user has repeated the key, and `Fmt` is already at work.
        if name == FORMAT && self.is_handed_to(FMT) {
            return None;
        }
        let Some(mut attempt) = self.attempt.take_if(|attempt| attempt.awaits(name)) else {
            let view = ws.command_view();
            return explain(ws, view, name, failure);
        };
        if name == FORMAT && should_try_fmt(ws, &attempt, &failure) {
            attempt.server = Some(failure);
            return Some(Remedy::HandOver(self.attempt.insert(attempt).fmt()));
        }
        let failure = match attempt.server {
            Some(server) if failure.obstacle == Obstacle::Unsupported => combine(server, &failure),
            _ => failure,
        };
        let (root, need) = match failure.obstacle {
            Obstacle::Undecided { root, reason } if attempt.is_current => {
                (root, Need::Code(reason))
            }
            Obstacle::FilesUndecided {
                root,
                tool,
                may_change,
            } if attempt.is_current => (root, Need::Files { tool, may_change }),
            _ => return explain(ws, attempt.view, &attempt.command.name, failure),
        };
        let command = Some(attempt.command);
        Some(Remedy::Ask(Question {
            subject: root,
            need,
            command,
        }))
    }
}

/// Returns the `Fmt` command for what a `Format` command asks for. It names the selected lines,
/// because the selection may be gone by the time that the language server has declined.
fn fmt_line(ws: &Workspace, view: ViewId, format_line: &str) -> String {
    let arguments = format_line.strip_prefix(FORMAT).unwrap_or_default();
    let body = view.window().map_or(view, ViewId::Body);
    let at = ws.dot(body);
    let is_range = match arguments.trim() {
        "" => !at.is_empty(),
        word => word == "selection",
    };
    match ws.text(body) {
        Some((_, buffer, _)) if is_range && ws.pending.is_applied() => {
            let first = buffer.text().line_of(at.q0) + 1;
            let last = buffer.text().line_of(at.q1 - u64::from(!at.is_empty())) + 1;
            format!("{FMT} {first},{last}")
        }
        _ => format!("{FMT}{arguments}"),
    }
}

fn should_try_fmt(ws: &Workspace, attempt: &Attempt, failure: &Failure) -> bool {
    // Waiting for a tool takes the keyboard, so it is the last resort.
    let may_wait = attempt.is_current && failure.obstacle == Obstacle::Unsupported;
    ToolCommand::of(ws, &attempt.fmt()).is_some_and(|fmt| may_wait || fmt.is_offered(ws))
}

/// Returns the failure of both ways to format a file. Trust may still make the server work.
fn combine(server: Failure, fmt: &Failure) -> Failure {
    match server.obstacle {
        Obstacle::Undecided { .. } => server,
        _ => Failure {
            error: format!("{}; {}", fmt.error, server.error),
            obstacle: Obstacle::Unsupported,
        },
    }
}

fn explain(ws: &mut Workspace, view: ViewId, name: &str, failure: Failure) -> Option<Remedy> {
    if failure.obstacle == Obstacle::Unsupported {
        return Some(Remedy::Report(Invocation::Print {
            directory: ws.directory(view),
            text: failure.error,
        }));
    }
    ws.info(match &failure.obstacle {
        Obstacle::FilesUndecided { tool, .. } => {
            format!(
                "{name} needs access to files; run Trust --files {}",
                quote(tool)
            )
        }
        _ => format!("{name} needs a trusted project; run Trust"),
    });
    None
}
