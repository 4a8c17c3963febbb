//! Recognizes a tool's answers to commands whose dialog the user closed before it had arrived. They
//! must not be taken for the answers to the user's next command.
//!
//! A dialog does not name its command, but a tool answers commands in order.

use crate::app::tools::ToolCommand;

#[derive(Debug)]
struct Cancelled {
    command: ToolCommand,
    has_opened: bool,
}

#[derive(Debug, Default)]
pub(super) struct LateAnswers {
    /// Oldest first.
    commands: Vec<Cancelled>,
    /// Whether a dialog was discarded since the last command ran.
    has_discarded: bool,
}

impl LateAnswers {
    pub(super) const fn on_command(&mut self) {
        self.has_discarded = false;
    }

    pub(super) fn cancel(&mut self, command: ToolCommand) {
        // If an earlier command never reached the tool, the discarded dialog was this one's.
        // Expecting another would then discard every later dialog too.
        if !self.has_discarded {
            self.commands.push(Cancelled {
                command,
                has_opened: false,
            });
        }
    }

    /// Returns whether a tool's new dialog belongs to a cancelled command.
    pub(super) fn take_dialog(&mut self, tool: &str) -> bool {
        let mut commands = self.commands.iter_mut();
        let Some(late) = commands.find(|late| late.command.tool == tool && !late.has_opened) else {
            return false;
        };
        (late.has_opened, self.has_discarded) = (true, true);
        true
    }

    /// Returns whether a command that has finished is a cancelled one.
    pub(super) fn take_finished(&mut self, name: &str) -> bool {
        let mut commands = self.commands.iter();
        let index = commands.position(|late| late.command.name() == name);
        index.map(|index| self.commands.remove(index)).is_some()
    }

    /// Expects no more answers from one tool, or from any.
    pub(super) fn forget(&mut self, tool: Option<&str>) {
        self.commands
            .retain(|late| tool.is_some_and(|tool| tool != late.command.tool));
    }
}
