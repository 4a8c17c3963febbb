//! Decides what follows when a tool cannot run the user's command: a question about trust, another
//! tool's fallback, or an error.

use std::collections::VecDeque;

use apex_commands::exec::Invocation;
use apex_commands::exec::readiness::is_starting;
use apex_commands::exec::route::fallbacks::{self, Link};
use apex_config::bundled;
use apex_replica::ids::ViewId;
use apex_replica::model::card::Declaration;
use apex_replica::model::tool::ToolRole;
use apex_replica::protocol::overlay::Obstacle;
use apex_replica::settings::roles;
use apex_replica::text::name::quote;

use crate::app::overlay::protected::trust::{Command, Need, TrustRequest};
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
    Ask(TrustRequest),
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
    /// The name under which it is running, if that is no longer its first.
    handed_to: Option<String>,
    /// The commands to try if this one cannot run.
    remaining: VecDeque<ToolCommand>,
    /// Why the earlier ones could not.
    failure: Option<Failure>,
}

impl Attempt {
    fn awaits(&self, name: &str) -> bool {
        name == self.handed_to.as_ref().unwrap_or(&self.command.name)
    }

    /// Moves on to the next command that can run, if there is one.
    fn hand_over(&mut self, ws: &Workspace, may_wait: bool) -> Option<Invocation> {
        let index = self
            .remaining
            .iter()
            .position(|it| may_wait || it.is_offered(ws))?;
        let next = self.remaining.drain(..=index).next_back()?;
        self.handed_to = Some(next.name().into());
        Some(Invocation::Command {
            view: self.view,
            text: next.line,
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
            handed_to: None,
            remaining: chain(ws, view, &command),
            failure: None,
        });

        let is_first = attempt
            .remaining
            .pop_front_if(|it| it.line == command.line)
            .is_some();
        if is_first && (command.is_offered(ws) || is_starting(ws.state().meta(), &command.tool)) {
            return invocation;
        }
        let Some(substitute) = attempt.hand_over(ws, !is_first) else {
            return invocation;
        };
        attempt.failure = (!command.is_offered(ws)).then(|| Failure {
            error: format!("{} is not running (see `apex tools`)", command.tool),
            obstacle: Obstacle::Unsupported,
        });
        substitute
    }

    pub(crate) fn on_finished(&mut self, name: &str) {
        if self.is_handed_to(name) {
            self.attempt = None;
        }
    }

    fn is_handed_to(&self, name: &str) -> bool {
        let attempt = self.attempt.as_ref();
        attempt.is_some_and(|attempt| attempt.handed_to.as_deref() == Some(name))
    }

    /// Handles the failure of the command `name`.
    pub(crate) fn on_blocked(
        &mut self,
        ws: &mut Workspace,
        name: &str,
        failure: Failure,
    ) -> Option<Remedy> {
        // The user has repeated the key, and the fallback is already at work.
        let is_repeated = |it: &Attempt| it.command.name == name && !it.awaits(name);
        if self.attempt.as_ref().is_some_and(is_repeated) {
            return None;
        }
        let Some(mut attempt) = self.attempt.take_if(|attempt| attempt.awaits(name)) else {
            let view = ws.command_view();
            return explain(ws, view, name, failure);
        };

        let is_declined = failure.obstacle == Obstacle::Unsupported;
        let failure = match attempt.failure.take() {
            Some(first) if is_declined => combine(first, &failure),
            _ => failure,
        };
        // A fallback or a role's tool that only lacks trust is still the right one for the file.
        let is_final = !is_declined
            && (attempt.handed_to.is_some()
                || ToolCommand::of_line(ws, attempt.view, name)
                    .is_some_and(|it| has_role(ws, &it)));
        // Waiting for a tool takes the keyboard, so it is the last resort.
        let may_wait = attempt.is_current && is_declined;
        if !is_final && let Some(next) = attempt.hand_over(ws, may_wait) {
            attempt.failure = Some(failure);
            self.attempt = Some(attempt);
            return Some(Remedy::HandOver(next));
        }

        let (subject, need) = match failure.obstacle {
            Obstacle::Undecided { root, reason } if attempt.is_current => {
                (root, Need::Code(reason))
            }
            Obstacle::FilesUndecided {
                root,
                tool,
                may_change,
            } if attempt.is_current => (root, Need::Files { tool, may_change }),
            Obstacle::AccessUndecided { tool, access } if attempt.is_current => {
                let kind = access.kind;
                (access.target, Need::Access { tool, kind })
            }
            _ => return explain(ws, attempt.view, &attempt.command.name, failure),
        };
        let command = Some(attempt.command);
        Some(Remedy::Ask(TrustRequest {
            subject,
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

/// Returns whether a command's tool provides the role that the command belongs to.
fn has_role(ws: &Workspace, command: &ToolCommand) -> bool {
    let role = ToolRole::of_command(command.name());
    role.is_some_and(|role| roles::provides(ws.state().meta(), &command.tool, role))
}

/// Returns a command and its fallbacks, in the order in which they are tried.
fn chain(ws: &Workspace, view: ViewId, command: &ToolCommand) -> VecDeque<ToolCommand> {
    let mut links = fallbacks::chain(ws.state(), command.name(), view);

    // A bundled fallback that does not run can still say why.
    let is_fallback =
        |declared: &Declaration| declared.fallback_for.as_deref() == Some(command.name());
    if links.iter().all(|link| link.name == command.name())
        && let Some((name, declared)) = bundled::find_command(is_fallback)
    {
        links.push(Link {
            name: name.clone(),
            takes_lines: declared.takes_lines,
        });
    }

    let line = |link: &Link| match link.name == command.name() {
        true => Some(command.clone()),
        false => fallback(ws, view, command, &link.name, link.takes_lines),
    };
    let chain = VecDeque::from_iter(links.iter().filter_map(line));
    if chain.is_empty() {
        return [command.clone()].into();
    }
    chain
}

/// Returns a command under the name of its fallback. It may name the selected lines, because the
/// selection can be gone by the time that the first tool has declined.
fn fallback(
    ws: &Workspace,
    view: ViewId,
    command: &ToolCommand,
    name: &str,
    takes_lines: bool,
) -> Option<ToolCommand> {
    let arguments = command.line.strip_prefix(command.name())?;
    let body = view.window().map_or(view, ViewId::Body);
    let at = ws.dot(body);
    let is_range = match arguments.trim() {
        "" => !at.is_empty(),
        word => word == "selection",
    };
    let text = match ws.text(body) {
        Some((_, buffer, _)) if takes_lines && is_range && ws.pending.is_applied() => {
            let first = buffer.text().line_of(at.q0) + 1;
            let last = buffer.text().line_of(at.q1 - u64::from(!at.is_empty())) + 1;
            format!("{name} {first},{last}")
        }
        _ => format!("{name}{arguments}"),
    };
    ToolCommand::of_line(ws, view, &text)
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
        Obstacle::AccessUndecided { tool, access } => {
            format!(
                "{name} needs your consent; run Trust {}",
                access.arguments(tool)
            )
        }
        _ => format!("{name} needs a trusted project; choose `Trust`"),
    });
    None
}
