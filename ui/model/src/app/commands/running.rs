//! The table of the commands that this UI is running, in the engine or in tools. It says what later
//! keys wait for, and whose failure stops a macro.

use apex_core::exec::{Engine, Invocation, Kind, Ticket, path};
use apex_core::ids::{AttachmentId, Millis, RequestId};
use apex_core::protocol::v2::ServerMessage;
use apex_core::protocol::v2::extension::call::Step;
use apex_core::replica::private::is_private_name;
use apex_core::sam::address::user as address;
use apex_core::small_map::SmallMap;
use apex_core::text::name;

use super::call::{Call, IfHung, Progress};
use crate::app::input::gate::{Target, Wait};
use crate::app::part::Part;
use crate::app::sync::pending;
use crate::app::tools::{self, ToolCommand};
use crate::app::workspace::Workspace;

/// Oldest first.
#[derive(Debug, Default)]
pub(crate) struct Running {
    pub(crate) tasks: Vec<Row<(Ticket, Goal)>>,
    pub(crate) calls: Vec<Row<Call>>,
    /// The command for which each tool is about to open a dialog or a popup.
    pub(crate) openers: SmallMap<AttachmentId, RequestId>,
}

#[derive(Debug)]
pub(crate) struct Row<T> {
    pub(crate) command: T,
    /// Whether it is a step of the macro that is playing.
    pub(crate) is_played: bool,
    pub(crate) interest: Interest,
}

/// The user's interest in a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Interest {
    /// Later keys may have to wait for it.
    Awaited,
    /// Keys go to its dialog, it runs in the background, or it has been reported as hung.
    Released,
    /// Later input has taken effect, so its steps would act at the wrong place.
    Abandoned,
    /// It shows a panel's current row. The user goes on meanwhile.
    Following,
}

/// What a command has to bring about before the keys that follow it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Goal {
    /// Only the engine knows.
    Unknown,
    Window(Target),
    Location,
    /// It must reach its tool.
    Tool,
    /// It shows a file from the command line.
    Argument,
}

impl<T> Row<T> {
    pub(crate) const fn new(command: T, is_played: bool) -> Self {
        Self {
            command,
            is_played,
            interest: Interest::Awaited,
        }
    }

    pub(crate) fn is_following(&self) -> bool {
        self.interest == Interest::Following
    }

    fn awaited(&self) -> Option<&T> {
        (self.interest == Interest::Awaited).then_some(&self.command)
    }
}

impl Running {
    /// Returns the engine's commands that keys wait for.
    pub(crate) fn holding(&self, engine: &Engine) -> impl Iterator<Item = (Ticket, Goal)> {
        let awaited = self.tasks.iter().filter_map(Row::awaited).copied();
        awaited.filter(|(ticket, goal)| *goal != Goal::Unknown || engine.holds_keys(*ticket))
    }

    /// Returns whether a command that shows a panel's row is running.
    pub(crate) fn is_following(&self) -> bool {
        let mut calls = self
            .calls
            .iter()
            .filter(|row| row.command.progress != Progress::Finished);
        self.tasks.iter().any(Row::is_following) || calls.any(Row::is_following)
    }

    pub(crate) fn stop_following(&mut self) {
        self.tasks.retain(|row| !row.is_following());
        self.calls.retain(|row| !row.is_following());
    }

    pub(crate) fn awaits_tool(&self) -> bool {
        self.calls.iter().any(|row| row.awaited().is_some())
    }

    pub(crate) fn wait(&self, engine: &Engine) -> Option<Wait> {
        let is_computing = || engine.is_cancellable() && engine.awaited_shards().next().is_none();
        match self.holding(engine).next() {
            Some((_, Goal::Unknown)) if is_computing() => Some(Wait::Edit),
            Some((_, Goal::Tool)) => Some(Wait::Tool),
            Some(_) => Some(Wait::Command),
            None => self.awaits_tool().then_some(Wait::Tool),
        }
    }

    /// Stops waiting, because an input takes effect. Tools' commands outlast the input to dialogs.
    pub(crate) fn move_on(&mut self, has_dialog: bool) {
        for row in self.tasks.iter_mut().filter(|row| !row.is_following()) {
            row.interest = Interest::Abandoned;
        }
        self.calls.retain_mut(|row| {
            if row.is_following() {
                return true;
            }
            if has_dialog && row.interest != Interest::Abandoned {
                row.interest = Interest::Released;
                return true;
            }
            row.interest = Interest::Abandoned;
            // Its end gives a hung tool its keys back.
            matches!(row.command.if_hung, IfHung::Type(Some(_)))
        });
    }

    pub(crate) fn on_macro_ended(&mut self) {
        self.tasks.iter_mut().for_each(|row| row.is_played = false);
        self.calls.iter_mut().for_each(|row| row.is_played = false);
    }

    /// Makes keys wait again for a tool's unfinished command, whose dialog the user has answered.
    pub(crate) fn on_answered(&mut self, tool: AttachmentId, now: Millis) {
        let mut released = self
            .calls
            .iter_mut()
            .filter(|row| row.interest == Interest::Released);
        if let Some(row) = released.rfind(|row| row.command.tool == tool) {
            row.interest = Interest::Awaited;
            row.command.progress = Progress::SilentSince(now);
            // The key that opened the dialog has had its effect.
            if let IfHung::Type(key) = &mut row.command.if_hung {
                *key = None;
            }
        }
    }

    pub(crate) fn on_message(&mut self, ws: &Workspace, message: &ServerMessage) {
        for row in &mut self.calls {
            row.command.on_message(ws, message);
        }
    }

    /// Returns the next step of a tool's command that can be taken, and the index of its row.
    pub(crate) fn next_step(&mut self, ws: &Workspace) -> Option<(usize, Step)> {
        self.calls
            .retain(|row| row.command.progress != Progress::Finished);
        let mut calls = self.calls.iter_mut().enumerate();
        calls.find_map(|(index, row)| Some((index, row.command.next_step(ws)?)))
    }

    /// Stops waiting for a command whose tool has turned out to be hung, and returns it.
    pub(crate) fn take_hung(&mut self, ws: &mut Workspace) -> Option<&Call> {
        let row = self.calls.iter_mut().find(|row| row.awaited().is_some())?;
        row.command.check(ws);
        if row.command.progress != Progress::Hung {
            return None;
        }
        row.interest = Interest::Released;
        Some(&row.command)
    }
}

impl Part for Running {
    fn deadline(&self, _now: Millis) -> Option<Millis> {
        let awaited = self.calls.iter().filter_map(Row::awaited);
        awaited.take(1).find_map(Call::deadline)
    }
}

impl Goal {
    pub(crate) fn of(ws: &Workspace, invocation: &Invocation) -> Self {
        let is_private = match (invocation, pending::kind(ws, invocation)) {
            (_, Kind::Location) => return Self::Location,
            _ if ws.session.is_viewer() => return Self::Unknown,
            _ if ToolCommand::of(ws, invocation).is_some() => return Self::Tool,
            (Invocation::RestartShell { .. }, _) | (_, Kind::Terminal) => {
                return Self::Window(Target::Program);
            }
            (
                Invocation::Open {
                    path, is_private, ..
                },
                _,
            ) => *is_private || is_private_name(ws.state(), path) || names_private_file(ws, path),
            (_, Kind::Open) => tools::command_line(ws, invocation)
                .is_some_and(|(_, line)| names_private_file(ws, &line)),
            _ => return Self::Unknown,
        };
        Self::Window(Target::File { is_private })
    }
}

fn names_private_file(ws: &Workspace, line: &str) -> bool {
    let directory = ws.directory(ws.command_view());
    name::split(line).any(|word| {
        let (file, _) = address::split(&word);
        is_private_name(ws.state(), &path::resolve(ws.state(), &directory, file))
    })
}
