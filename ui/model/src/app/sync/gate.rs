//! Holds input while its target is unknown, so that its effect does not depend on timing.
//!
//! Held input is uninterpreted, and is not spooled because it could be a password. It is replayed
//! when its target is ready. If the target does not appear, or the user stops waiting, it is
//! refused with a message. No timeout sends it anywhere else, except in the wait for a tool's
//! command, which may take minutes and need not move the focus.

use std::collections::VecDeque;

use apex_core::exec::{Invocation, Kind, path};
use apex_core::ids::Millis;
use apex_core::replica::private::is_private_name;
use apex_core::sam::address::user as address;
use apex_core::text::name;

use super::pending::{self, is_command};
use crate::app::commands::{Commands, Tally};
use crate::app::terminal::win;
use crate::app::workspace::Workspace;
use crate::input::keymap::Keymap;
use crate::input::{Action, Edit, Erase, Input, Mouse, MouseKind};

const INPUT_COUNT_MAX: usize = 1 << 16;
/// How long a wait goes unannounced. Until then, Esc is type-ahead like any other key.
const QUIET_MS: u64 = 1000;
/// The pause in typing after which the user is assumed to have seen a failure.
const PAUSE_MS: u64 = 1000;

/// The reason why input is held.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Wait {
    /// The session, or the files on the command line, are not on the screen yet.
    Startup,
    /// The user's last command may yet move the focus.
    Command,
    /// A tool has not finished a command, and the keys that follow are probably for it too.
    Tool,
    /// A dialog has not appeared, or lacks the items to choose from.
    Dialog,
    /// A paste needs the desktop clipboard, for which the user may be asked for permission.
    Clipboard,
    /// The last command opened no window, or another UI closed the focused one, and the user
    /// may not have noticed.
    Failure,
    /// Something that ends within seconds, and leaves the target as it is.
    Brief,
}

/// The gate's decision on an input.
#[derive(Debug)]
pub(crate) enum Verdict {
    Held,
    Pass(Input),
    /// Cancel whatever is awaited and call [`Gate::refuse`]. Then route the input, if there is one.
    Cancel(Option<Input>),
}

/// The kind of window that held input is meant for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Target {
    File {
        is_private: bool,
    },
    /// A terminal or a tool's prompt. The input could be a password, so it is not recovered.
    Program,
}

/// What has become of the user's last command.
#[derive(Debug, Default)]
enum Outcome {
    #[default]
    Known,
    Awaited {
        /// The window that it must open, if it is that kind of command.
        opens: Option<Target>,
        /// Whether it must go to a location.
        is_jump: bool,
        before: Tally,
    },
    Failed {
        target: Target,
        cause: String,
        until: Millis,
    },
}

#[derive(Debug, Default)]
pub(crate) struct Gate {
    inputs: VecDeque<Input>,
    outcome: Outcome,
    /// The start of the current wait, if the user can cancel it.
    since: Option<Millis>,
}

impl Gate {
    pub(crate) fn len(&self) -> usize {
        self.inputs.len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.inputs.is_empty()
    }

    pub(crate) fn first(&self) -> Option<&Input> {
        self.inputs.front()
    }

    /// Returns the wait that the user's last command causes.
    pub(crate) const fn wait(&self) -> Option<Wait> {
        match self.outcome {
            Outcome::Known => None,
            Outcome::Awaited { .. } => Some(Wait::Command),
            Outcome::Failed { .. } => Some(Wait::Failure),
        }
    }

    /// Decides on a new input.
    pub(crate) fn admit(
        &mut self,
        ws: &mut Workspace,
        keymap: &Keymap,
        wait: Option<Wait>,
        input: Input,
    ) -> Verdict {
        let Some(wait) = wait.or((!self.is_empty()).then_some(Wait::Brief)) else {
            return Verdict::Pass(input);
        };
        let bound = keymap.resolve(input.clone());
        let is_exit = bound.as_ref().is_some_and(|it| it.kind() == Kind::Exit);
        let is_announced = self.is_announced(ws.now);
        // Exit waits behind other input, unless it is repeated.
        let is_last = self.inputs.back().map(|last| *last == input);
        match (wait, bound) {
            (Wait::Failure, Some(bound)) if is_deliberate(&bound) => {
                self.refuse(ws, keymap, None);
                return Verdict::Pass(input);
            }
            (Wait::Failure, _) => self.prolong_failure(ws),
            _ if is_exit && is_last.unwrap_or(is_announced || wait == Wait::Startup) => {
                return Verdict::Cancel(Some(input));
            }
            (Wait::Dialog, Some(bound)) if is_cancel(&bound) || is_click(&bound) => {
                return Verdict::Pass(input);
            }
            (_, Some(bound)) if is_announced && is_cancel(&bound) => return Verdict::Cancel(None),
            // By the time of the replay, something else would be under the pointer.
            (_, Some(Input::Mouse(_))) if is_announced || wait == Wait::Dialog => {
                return Verdict::Held;
            }
            _ => {}
        }
        if self.len() < INPUT_COUNT_MAX {
            self.inputs.push_back(input);
        } else {
            ws.error(&"too many keys are waiting; press Esc to cancel them");
        }
        Verdict::Held
    }

    /// Returns the next held input that can take effect.
    pub(crate) fn pop(&mut self, keymap: &Keymap, wait: Option<Wait>) -> Option<Input> {
        let cancels = |it: &Input| keymap.resolve(it.clone()).is_some_and(|it| is_cancel(&it));
        let index = match wait {
            None => {
                // A series of short waits is not a long one, which Esc would cancel.
                self.since = None;
                return self.inputs.pop_front();
            }
            // The user cancelled the dialog while its key was still held.
            Some(Wait::Dialog) => self.inputs.iter().position(cancels)?,
            Some(_) => return None,
        };
        self.inputs.drain(..=index).next_back()
    }

    /// Call this before a command of the user's is run, queued or refused.
    pub(crate) fn expect(&mut self, ws: &Workspace, invocation: &Invocation, before: Tally) {
        let opens = opened_by(ws, invocation);
        let is_jump = is_command(ws, invocation, Kind::Location);
        if opens.is_some() || is_jump || matches!(self.outcome, Outcome::Known) {
            self.outcome = Outcome::Awaited {
                opens,
                is_jump,
                before,
            };
        }
    }

    /// Ends the wait for a command that has finished, or for a pause after its failure.
    pub(crate) fn advance(&mut self, ws: &mut Workspace, keymap: &Keymap, commands: &Commands) {
        match self.outcome {
            Outcome::Awaited {
                opens,
                is_jump,
                before,
            } if !commands.engine.is_moving_focus() && !pending::may_move_focus(ws) => {
                let cause = ws.last_error().or_else(|| {
                    (opens == Some(Target::Program)).then(|| "no terminal was opened".into())
                });
                self.outcome = Outcome::Known;
                if commands.tally().focused != before.focused {
                    return;
                }
                if let Some((target, cause)) = opens.zip(cause) {
                    self.refuse_for(ws, keymap, target, &cause);
                    let until = ws.now.after(PAUSE_MS);
                    self.outcome = Outcome::Failed {
                        target,
                        cause,
                        until,
                    };
                } else if is_jump {
                    self.miss_location(ws, keymap);
                }
            }
            Outcome::Failed { until, .. } if until <= ws.now => self.refuse(ws, keymap, None),
            _ => {}
        }
    }

    /// Refuses input until the user pauses, because its window was closed from elsewhere.
    pub(super) fn on_closed(&mut self, now: Millis, target: Target, cause: String) {
        if matches!(self.outcome, Outcome::Known) {
            let until = now.after(PAUSE_MS);
            self.outcome = Outcome::Failed {
                target,
                cause,
                until,
            };
        }
    }

    /// Refuses text that was typed for a location that was not found. Running out of locations is
    /// routine, so later keys need no pause.
    fn miss_location(&mut self, ws: &mut Workspace, keymap: &Keymap) {
        let (target, cause) = (Target::at(ws), ws.message.text.clone());
        if !self.typed(keymap).is_empty() {
            self.refuse_for(ws, keymap, target, &cause);
        } else if !ws.has_failed() && !cause.is_empty() {
            ws.miss(cause);
        }
    }

    fn prolong_failure(&mut self, ws: &mut Workspace) {
        if let Outcome::Failed {
            target,
            cause,
            until,
        } = &mut self.outcome
        {
            *until = ws.now.after(PAUSE_MS);
            ws.error(&refusal(*target, cause));
        }
    }

    /// Refuses the held input and stops waiting for the last command. The input was meant for
    /// `target`, or else for whatever that command was to show.
    pub(crate) fn refuse(&mut self, ws: &mut Workspace, keymap: &Keymap, target: Option<Target>) {
        let here = Target::at(ws);
        let (expected, cause) = match std::mem::take(&mut self.outcome) {
            Outcome::Failed { target, cause, .. } => (Some(target), Some(cause)),
            Outcome::Awaited { opens, .. } => (opens, None),
            Outcome::Known => (None, ws.last_error()),
        };
        let cause = cause.unwrap_or_else(|| "the wait was cancelled".into());
        self.refuse_for(ws, keymap, target.or(expected).unwrap_or(here), &cause);
    }

    fn refuse_for(&mut self, ws: &mut Workspace, keymap: &Keymap, target: Target, cause: &str) {
        let text = self.typed(keymap);
        match target {
            _ if self.is_empty() => {}
            Target::File { is_private } if !text.is_empty() && !ws.session.is_viewer() => {
                let meant = ("a file that did not open", is_private);
                let (client, view) = (&ws.session.client, ws.command_view());
                ws.pending.recover(client, view, meant, text);
                ws.error(&refusal(target, cause));
            }
            _ => ws.error(&refusal(Target::Program, cause)),
        }
        self.inputs.clear();
    }

    /// Returns the held text up to the first input that could have moved the focus, because later
    /// keys may be a secret.
    pub(crate) fn typed(&self, keymap: &Keymap) -> String {
        let mut text = String::new();
        for input in &self.inputs {
            match keymap.resolve(input.clone()) {
                Some(Input::Edit(Edit::Erase(Erase::Char))) => {
                    text.pop();
                }
                Some(Input::Edit(edit)) => text.extend(edit.text()),
                Some(input) if input.kind() == Kind::Save => {}
                _ => break,
            }
        }
        text
    }

    /// Notes the current wait, after each event.
    pub(crate) fn observe(&mut self, ws: &Workspace, wait: Option<Wait>) {
        let is_open_ended = matches!(
            wait,
            Some(Wait::Startup | Wait::Command | Wait::Tool | Wait::Dialog | Wait::Clipboard)
        );
        self.since =
            (is_open_ended && ws.session.is_attached()).then(|| self.since.unwrap_or(ws.now));
    }

    /// Returns whether the wait has lasted long enough for the user to be told how to end it.
    pub(crate) fn is_announced(&self, now: Millis) -> bool {
        self.since.is_some_and(|since| since.after(QUIET_MS) <= now)
    }

    pub(crate) fn deadline(&self, now: Millis) -> Option<Millis> {
        match self.outcome {
            Outcome::Failed { until, .. } => Some(until),
            _ => Some(self.since?.after(QUIET_MS)).filter(|at| now < *at),
        }
    }
}

impl Target {
    /// Returns the kind of the focused window.
    pub(super) fn at(ws: &Workspace) -> Self {
        let view = ws.command_view();
        if ws.terminal(view).is_some() || win::is_input_hidden(ws, view) {
            return Self::Program;
        }
        let is_private = ws.state().is_private_view(view);
        Self::File { is_private }
    }
}

/// Returns the window that a command fails without.
fn opened_by(ws: &Workspace, invocation: &Invocation) -> Option<Target> {
    let (line, is_private) = match invocation {
        _ if ws.session.is_viewer() => return None,
        _ if is_command(ws, invocation, Kind::Terminal) => return Some(Target::Program),
        Invocation::RestartShell { .. } => return Some(Target::Program),
        Invocation::Open {
            path, is_private, ..
        } => (
            path.clone(),
            *is_private || is_private_name(ws.state(), path),
        ),
        _ if !is_command(ws, invocation, Kind::Open) => return None,
        Invocation::Command { text, .. } => (text.clone(), false),
        Invocation::Execute { view, at, argument } => {
            let clicked = ws.text(*view)?.1.text().slice(*at);
            let argument = argument.as_deref().unwrap_or_default();
            (format!("{clicked} {argument}"), false)
        }
        _ => return None,
    };
    let directory = ws.directory(ws.command_view());
    let is_private_file = |word: String| {
        let (file, _) = address::split(&word);
        is_private_name(ws.state(), &path::resolve(ws.state(), &directory, file))
    };
    let is_private = is_private || name::split(&line).any(is_private_file);
    Some(Target::File { is_private })
}

fn refusal(target: Target, cause: &str) -> String {
    match target {
        Target::File { .. } => format!("typed text moved to +Recovered; {cause}"),
        Target::Program => format!("keys discarded; {cause}"),
    }
}

const fn is_cancel(input: &Input) -> bool {
    matches!(input, Input::Edit(Edit::Escape | Edit::Copy))
}

const fn is_click(input: &Input) -> bool {
    matches!(
        input,
        Input::Mouse(Mouse {
            kind: MouseKind::Down(_),
            ..
        })
    )
}

/// Returns whether an input cannot be a continuation of typing.
fn is_deliberate(input: &Input) -> bool {
    matches!(
        input.kind(),
        Kind::Exit | Kind::Palette | Kind::Windows | Kind::Sessions | Kind::Open
    ) || matches!(
        input,
        Input::Mouse(_) | Input::Edit(Edit::Escape) | Input::Action(Action::COMMAND_LINE)
    )
}
