//! Identifies the inputs that must wait until the whole file has been read.

use crate::app::vim::ex;
use crate::app::windows::placeholders;
use crate::app::workspace::Workspace;
use crate::input::vim::command::{self, Act, Verb};
use crate::input::vim::word::{Token, VimInput};
use crate::input::{Action, Edit, Input, Motion};

/// Returns whether an input needs the end of the focused file, which is still being read.
pub(crate) fn lacks_end(ws: &Workspace, input: &Input) -> bool {
    placeholders::is_reading(ws) && (needs_end(input) || needs_line(input) && is_in_last_line(ws))
}

fn needs_end(input: &Input) -> bool {
    match input {
        Input::Edit(Edit::SelectAll | Edit::Move(Motion::End) | Edit::Extend(Motion::End)) => true,
        Input::Action(action) => searches(*action) || *action == Action::COMPLETE,
        Input::Vim(VimInput(Token::Command(command))) => match &command.verb {
            Verb::Ex(line) => ex::needs_text(line),
            Verb::Move(to) | Verb::Operate(_, command::Target::Motion(to, _)) => to.is_jump(),
            _ => false,
        },
        _ => false,
    }
}

/// Returns whether an input can depend on where the cursor's line ends.
const fn needs_line(input: &Input) -> bool {
    match input {
        Input::Edit(Edit::Move(Motion::LineEnd) | Edit::Extend(Motion::LineEnd)) => true,
        Input::Vim(VimInput(Token::Command(command))) => matches!(
            command.verb,
            Verb::Move(_) | Verb::Select(_) | Verb::Operate(..) | Verb::Act(Act::Insert(_))
        ),
        _ => false,
    }
}

fn is_in_last_line(ws: &Workspace) -> bool {
    let shown = ws.focus.and_then(|view| ws.text(view));
    shown
        .is_some_and(|(_, buffer, view)| buffer.text().line_end(view.dot.q1) == buffer.text().len())
}

pub(crate) fn searches(action: Action) -> bool {
    matches!(
        action,
        Action::FIND | Action::REPLACE | Action::NEXT_MATCH | Action::PREVIOUS_MATCH
    )
}
