//! The table of the commands that this UI is running, in the engine or in tools. It says what later
//! keys wait for, and whose failure stops a macro.

use apex_commands::exec::{Engine, Invocation, Kind, Ticket, path};
use apex_replica::ids::{AttachmentId, Millis, RequestId};
use apex_replica::protocol::{ServerMessage, call};
use apex_replica::small_map::SmallMap;
use apex_replica::text::name;

use super::call::{Call, IfHung, Progress};
use super::interaction::{Interaction, Outcome, Readers};
use super::obstacles::Obstacles;
use crate::app::bindings::Bindings;
use crate::app::input::queue::Step;
use crate::app::input::{pending, secrets};
use crate::app::intent::opening;
use crate::app::part::Part;
use crate::app::target::{Secrecy, Target};
use crate::app::tools::{self, ToolCommand};
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::input::vim::command::{Act, Verb};
use crate::input::vim::word::{Token, VimInput};

/// Oldest first.
#[derive(Debug, Default)]
pub(crate) struct Running {
    pub(crate) tasks: Vec<Row<(Ticket, Goal)>>,
    pub(crate) calls: Vec<Row<Call>>,
    /// The command for which each tool is about to open a dialog or a popup.
    pub(crate) openers: SmallMap<AttachmentId, RequestId>,
    pub(crate) interaction: Option<Interaction>,
    pub(crate) readers: Readers,
    pub(crate) obstacles: Obstacles,
    /// Whether the rest of a binding depends on the latest command.
    pub(crate) is_in_binding: bool,
}

/// The sort of command that keys wait for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Awaited {
    /// An `Edit`, a pipe or a search.
    Edit,
    Tool,
    /// It may yet move the focus or the cursor.
    Place,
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
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Goal {
    /// Only the engine knows.
    Unknown,
    /// The same, but the user expects to be elsewhere afterwards.
    Move(Target),
    /// A move within the file, such as `:12`.
    Address(Target),
    Window(Target),
    Location(Target),
    /// It must reach its tool.
    Tool {
        target: Target,
        jumps: bool,
    },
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
    pub(crate) fn holding(&self, engine: &Engine) -> impl Iterator<Item = &(Ticket, Goal)> {
        let awaited = self.tasks.iter().filter_map(Row::awaited);
        awaited.filter(|(ticket, goal)| {
            !matches!(goal, Goal::Unknown | Goal::Move(_) | Goal::Address(_))
                || engine.holds_keys(*ticket)
        })
    }

    /// Returns the tool's command that keys wait for.
    pub(crate) fn call(&self) -> Option<&Call> {
        self.calls.iter().find_map(Row::awaited)
    }

    /// Returns whether the rest of a binding waits for the result of a command. Offline, a save has
    /// no result until the UI has reconnected.
    pub(crate) fn holds_binding(&self, ws: &Workspace) -> bool {
        self.is_in_binding
            && !ws.session.is_offline()
            && (pending::has_commands(ws) || self.tasks.iter().any(|row| row.is_played))
    }

    pub(crate) fn holds_macro(&self, engine: &Engine) -> bool {
        self.tasks.iter().any(|row| row.is_played) || engine.saving().next().is_some()
    }

    /// Stops making later steps depend on the command of a binding.
    pub(crate) fn release_binding(&mut self) {
        if std::mem::take(&mut self.is_in_binding) {
            self.on_macro_ended();
        }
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

    /// Returns whether a tool is choosing a destination, perhaps among the visible text.
    pub(crate) fn awaits_motion(&self) -> bool {
        self.interaction
            .as_ref()
            .is_some_and(|latest| latest.is_motion)
    }

    pub(crate) fn awaits_tool(&self) -> bool {
        self.call().is_some()
    }

    pub(crate) fn awaits_hung_tool(&self) -> bool {
        self.call()
            .is_some_and(|call| call.progress == Progress::Hung)
    }

    /// Returns the latest command that is taking too long for keys to wait.
    pub(crate) fn overdue_call(&self) -> Option<&Call> {
        let mut calls = self.calls.iter().map(|row| &row.command);
        calls.rfind(|call| call.is_overdue)
    }

    /// Returns whether a tool is still working on the user's last input, perhaps in the background.
    pub(crate) fn has_current_call(&self) -> bool {
        let mut calls = self.calls.iter();
        calls.any(|row| matches!(row.interest, Interest::Awaited | Interest::Released))
    }

    pub(crate) fn wait(&self, engine: &Engine) -> Option<Awaited> {
        let is_computing = || engine.is_cancellable() && engine.awaited_shards().next().is_none();
        match self.holding(engine).next() {
            Some((_, Goal::Unknown | Goal::Move(_) | Goal::Address(_))) if is_computing() => {
                Some(Awaited::Edit)
            }
            Some((_, Goal::Tool { .. })) => Some(Awaited::Tool),
            Some(_) => Some(Awaited::Place),
            None => self.awaits_tool().then_some(Awaited::Tool),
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
            // Its end gives a hung tool its keys back, or takes the command off the status row.
            matches!(row.command.if_hung, IfHung::Type(Some(_))) || row.command.is_overdue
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
            row.command.is_overdue = false;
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
    pub(crate) fn next_step(&mut self, ws: &Workspace) -> Option<(usize, call::Step)> {
        self.calls
            .retain(|row| row.command.progress != Progress::Finished);
        let mut calls = self.calls.iter_mut().enumerate();
        calls.find_map(|(index, row)| Some((index, row.command.next_step(ws)?)))
    }

    /// Stops waiting for a command whose tool has turned out to be hung, and returns it. Keys that
    /// are meant for the command's result go on waiting.
    pub(crate) fn take_hung(&mut self, ws: &mut Workspace, are_keys_held: bool) -> Option<&Call> {
        let row = self.calls.iter_mut().find(|row| row.awaited().is_some())?;
        row.command.check(ws);
        let must_hold = are_keys_held && row.command.if_hung == IfHung::Hold;
        if row.command.progress != Progress::Hung || must_hold {
            return None;
        }
        row.interest = Interest::Released;
        row.command.is_overdue = true;
        if let Some(latest) = &mut self.interaction {
            latest.outcome = Outcome::Overdue;
        }
        Some(&row.command)
    }
}

impl Part for Running {
    fn before_input(&mut self, _ws: &Workspace) {
        self.obstacles.on_input();
    }

    fn deadline(&self, _now: Millis) -> Option<Millis> {
        self.call()?.deadline()
    }
}

impl Goal {
    pub(crate) fn of(ws: &Workspace, invocation: &Invocation) -> Self {
        let kind = pending::kind(ws, invocation);
        let line = tools::command_line(ws, invocation).map_or("Look".into(), |(_, line)| line);
        let elsewhere = || Target::after(&line, ws.state().is_private_view(ws.command_view()));
        if kind == Kind::Location {
            return Self::Location(elsewhere());
        }
        if ws.session.is_viewer() {
            return Self::Unknown;
        }
        if let Some(command) = ToolCommand::of(ws, invocation) {
            return Self::Tool {
                target: command.target(ws),
                jumps: command.jumps(ws),
            };
        }
        if line.starts_with(':') {
            return Self::Address(elsewhere());
        }
        match (invocation, kind) {
            (Invocation::RestartShell { .. }, _) | (_, Kind::Terminal) => {
                Self::Window(Target::program())
            }
            (
                Invocation::Open {
                    path, is_private, ..
                },
                _,
            ) => Self::Window(Target::file(
                path,
                *is_private || tools::names_private_file(ws, path),
            )),
            (_, Kind::Open) => {
                let file = name::split(&line).skip(1).last();
                let directory = ws.directory(ws.command_view());
                let path = file.map(|file| path::resolve(ws.state(), &directory, &file));
                Self::Window(Target::file(
                    &path.unwrap_or_default(),
                    tools::names_private_file(ws, &line),
                ))
            }
            (Invocation::Look { .. } | Invocation::LookBack { .. }, _) => Self::Move(elsewhere()),
            _ if kind.moves_focus() => Self::Move(elsewhere()),
            _ => Self::Unknown,
        }
    }

    pub(crate) fn target(&self) -> Option<Target> {
        match self {
            Self::Move(target)
            | Self::Address(target)
            | Self::Window(target)
            | Self::Location(target)
            | Self::Tool { target, .. } => Some(target.clone()),
            Self::Unknown | Self::Argument => None,
        }
    }
}

/// Returns where keys are meant to go if a step of a binding or a macro precedes them.
pub(crate) fn target_after(
    ws: &Workspace,
    bindings: &Bindings,
    mut target: Target,
    step: &Step,
) -> Target {
    let leads_to_secret = match step {
        Step::Repeat(steps, _) => {
            return steps.iter().fold(target, |target, step| {
                target_after(ws, bindings, target, step)
            });
        }
        Step::Run(invocation) if let Goal::Window(next) = Goal::of(ws, invocation) => {
            target.name = next.name;
            target.secrecy = target.secrecy.max(next.secrecy);
            false
        }
        Step::Run(invocation) => match tools::command_line(ws, invocation) {
            Some((_, line)) => secrets::follows_command(ws, &line),
            None => matches!(invocation, Invocation::Tool { .. }),
        },
        Step::Input(Input::Vim(VimInput(Token::Command(command)))) => match &command.verb {
            Verb::Open(path, _) => {
                let open = Step::Run(opening(path.clone(), String::new()));
                return target_after(ws, bindings, target, &open);
            }
            Verb::Ex(line) => secrets::follows_ex(ws, line),
            Verb::Act(Act::Play) => true,
            _ => false,
        },
        Step::Input(input) if !matches!(input, Input::Key(_)) => {
            secrets::follows_input(ws, bindings, input)
        }
        Step::Assist(_) | Step::Barrier | Step::Capture(..) => false,
        // Its meaning is not known before its turn.
        _ => true,
    };

    if leads_to_secret {
        target.secrecy = target.secrecy.max(Secrecy::Private);
    }
    target
}
