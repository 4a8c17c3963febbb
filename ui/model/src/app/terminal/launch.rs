//! Keeps keys that are meant for a new terminal out of the window in which `Term` was run.

use apex_core::exec::Invocation;
use apex_core::exec::Kind;
use apex_core::ids::Millis;

use crate::app::commands::{Commands, Tally};
use crate::app::sync::gate::Gate;
use crate::app::sync::pending::{has_command, is_command};
use crate::app::workspace::Workspace;
use crate::input::{Action, Edit, Input};

/// How long input is held for the terminal.
const WAIT_MS: u64 = 10_000;
/// The pause in typing after which the user is assumed to have seen a failure.
const PAUSE_MS: u64 = 1000;

#[derive(Debug, Default)]
pub(in crate::app) enum Launch {
    #[default]
    Idle,
    /// `Term` has not started yet. Input is held.
    Requested { until: Millis },
    /// Input is held.
    Starting { before: Tally, until: Millis },
    /// Input is discarded.
    Failed { message: String, until: Millis },
}

impl Launch {
    /// Call this before a command starts.
    pub(in crate::app) fn on_command(
        &mut self,
        ws: &Workspace,
        invocation: &Invocation,
        before: Tally,
    ) {
        if is_command(ws, invocation, Kind::Terminal) {
            let until = ws.now.after(WAIT_MS);
            *self = Self::Starting { before, until };
        }
    }

    /// Call this before a command is run, queued or refused.
    pub(in crate::app) fn on_request(&mut self, ws: &Workspace, invocation: &Invocation) {
        if is_command(ws, invocation, Kind::Terminal) {
            *self = Self::Requested {
                until: ws.now.after(WAIT_MS),
            };
        }
    }

    /// Returns until when input is held.
    pub(in crate::app) const fn deadline(&self) -> Option<Millis> {
        match self {
            Self::Requested { until } | Self::Starting { until, .. } => Some(*until),
            _ => None,
        }
    }

    /// Releases the held input if the terminal has opened, and discards it if `Term` has failed.
    pub(in crate::app) fn advance(
        &mut self,
        ws: &mut Workspace,
        commands: &Commands,
        held: &mut Gate,
    ) {
        let (tally, is_running) = (
            commands.tally(),
            commands.engine.is_busy_with(Kind::Terminal),
        );
        let (has_failed, until) = match *self {
            Self::Idle | Self::Failed { .. } => return,
            Self::Requested { until } => (!has_command(ws, Kind::Terminal), until),
            Self::Starting { before, .. } if !is_running && tally.focused > before.focused => {
                *self = Self::Idle;
                return;
            }
            Self::Starting { before, until } => {
                let has_ended = tally.failed > before.failed || commands.engine.is_idle();
                (!is_running && has_ended, until)
            }
        };
        if has_failed || ws.now >= until {
            let cause = ws
                .last_error()
                .unwrap_or_else(|| "Term has not opened a terminal".into());
            let message = format!("keys discarded; {cause}");
            while held.pop_input().is_some() {
                ws.error(&message);
            }
            let until = ws.now.after(PAUSE_MS);
            *self = Self::Failed { message, until };
        }
    }

    /// Returns whether an input continues the typing for a terminal that did not open.
    pub(in crate::app) fn discards(&mut self, ws: &mut Workspace, input: &Input) -> bool {
        let Self::Failed { message, until } = self else {
            return false;
        };
        let is_deliberate = matches!(input.kind(), Kind::Exit | Kind::Palette)
            || matches!(
                input,
                Input::Mouse(_) | Input::Edit(Edit::Escape) | Input::Action(Action::COMMAND_LINE)
            );
        if is_deliberate || ws.now >= *until {
            *self = Self::Idle;
            return false;
        }
        *until = ws.now.after(PAUSE_MS);
        ws.error(&*message);
        true
    }
}
