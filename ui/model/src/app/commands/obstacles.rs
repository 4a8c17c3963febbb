//! Decides what follows when a tool cannot run the user's command: a question about trust, another
//! tool's fallback, or an error.

use apex_config::commands;
use apex_core::exec::Invocation;
use apex_core::ids::ViewId;
use apex_core::protocol::v2::extension::overlay::Obstacle;
use apex_core::text::name::quote;

use crate::app::overlay::protected::trust::{Command, Need, Question};
use crate::app::tools::{ToolCommand, view_of};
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
    /// What runs in place of the command if that cannot. It has no fallback of its own.
    fallback: Option<ToolCommand>,
    /// Why the command could not run, once it has been handed over.
    first_failure: Option<Failure>,
}

impl Attempt {
    fn awaits(&self, name: &str) -> bool {
        match (&self.first_failure, &self.fallback) {
            (Some(_), Some(fallback)) => name == fallback.name(),
            _ => name == self.command.name,
        }
    }

    fn has_fallback(&self, ws: &Workspace, may_wait: bool) -> bool {
        let is_usable = |it: &ToolCommand| may_wait || it.is_offered(ws);
        self.first_failure.is_none() && self.fallback.as_ref().is_some_and(is_usable)
    }

    fn hand_over(&mut self, failure: Failure) -> Option<Invocation> {
        self.first_failure = Some(failure);
        Some(Invocation::Command {
            view: self.view,
            text: self.fallback.as_ref()?.line.clone(),
        })
    }
}

#[derive(Debug, Default)]
pub(crate) struct Obstacles {
    attempt: Option<Attempt>,
}

impl Obstacles {
    /// Notes a command, and returns the one to run.
    pub(crate) fn admit(&mut self, ws: &Workspace, invocation: Invocation) -> Invocation {
        let Some((view, command)) = view_of(&invocation).zip(ToolCommand::of(ws, &invocation))
        else {
            return invocation;
        };
        if self.is_handed_to(command.name()) {
            return invocation;
        }
        let attempt = self.attempt.insert(Attempt {
            command: Command {
                name: command.name().into(),
                invocation: invocation.clone(),
            },
            view,
            is_current: true,
            fallback: fallback(ws, view, &command),
            first_failure: None,
        });
        if command.is_offered(ws) || !attempt.has_fallback(ws, false) {
            return invocation;
        }
        let failure = Failure {
            error: format!("{} is not running (see `apex tools`)", command.tool),
            obstacle: Obstacle::Unsupported,
        };
        attempt.hand_over(failure).unwrap_or(invocation)
    }

    pub(crate) fn on_finished(&mut self, name: &str) {
        if self.is_handed_to(name) {
            self.attempt = None;
        }
    }

    fn is_handed_to(&self, name: &str) -> bool {
        let attempt = self.attempt.as_ref();
        attempt.is_some_and(|attempt| attempt.first_failure.is_some() && attempt.awaits(name))
    }

    /// Handles the failure of the command `name`.
    pub(crate) fn on_blocked(
        &mut self,
        ws: &mut Workspace,
        name: &str,
        failure: Failure,
    ) -> Option<Remedy> {
        // The user has repeated the key, and the fallback is already at work.
        let is_repeated = |it: &Attempt| it.command.name == name && it.first_failure.is_some();
        if self.attempt.as_ref().is_some_and(is_repeated) {
            return None;
        }
        let Some(attempt) = self.attempt.take_if(|attempt| attempt.awaits(name)) else {
            let view = ws.command_view();
            return explain(ws, view, name, failure);
        };
        // Waiting for a tool takes the keyboard, so it is the last resort.
        let may_wait = attempt.is_current && failure.obstacle == Obstacle::Unsupported;
        if attempt.has_fallback(ws, may_wait) {
            let attempt = self.attempt.insert(attempt);
            return attempt.hand_over(failure).map(Remedy::HandOver);
        }
        let failure = match attempt.first_failure {
            Some(first) if failure.obstacle == Obstacle::Unsupported => combine(first, &failure),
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

    pub(crate) fn on_input(&mut self) {
        if let Some(attempt) = &mut self.attempt {
            attempt.is_current = false;
        }
    }
}

/// Returns the declared fallback of a command. It may name the selected lines, because the
/// selection can be gone by the time that the first tool has declined.
fn fallback(ws: &Workspace, view: ViewId, command: &ToolCommand) -> Option<ToolCommand> {
    let (name, declared) = commands::find(ws.state().meta(), |it| {
        it.fallback_for.as_deref() == Some(command.name())
    })?;
    let arguments = command.line.strip_prefix(command.name())?;
    let body = view.window().map_or(view, ViewId::Body);
    let at = ws.dot(body);
    let is_range = match arguments.trim() {
        "" => !at.is_empty(),
        word => word == "selection",
    };
    let text = match ws.text(body) {
        Some((_, buffer, _)) if declared.takes_lines && is_range && ws.pending.is_applied() => {
            let first = buffer.text().line_of(at.q0) + 1;
            let last = buffer.text().line_of(at.q1 - u64::from(!at.is_empty())) + 1;
            format!("{name} {first},{last}")
        }
        _ => format!("{name}{arguments}"),
    };
    ToolCommand::of(ws, &Invocation::Command { view, text })
}

/// Returns the failure of a command and its fallback. Trust may still make the first work.
fn combine(first: Failure, second: &Failure) -> Failure {
    match first.obstacle {
        Obstacle::Undecided { .. } => first,
        _ => Failure {
            error: format!("{}; {}", second.error, first.error),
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
