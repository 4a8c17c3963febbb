//! Decides on input that neither a text field nor its overlay has a use for.
//!
//! Such a key does nothing, and says so. If it closed the field, the rest of the query would be
//! typed into the file. The only keys that leave are those that open something else to type in,
//! show the help, or quit.

use apex_commands::exec::Kind;

use crate::app::tools::ToolCommand;
use crate::app::workspace::Workspace;
use crate::input::{Action, Input};

const LEAVING_ACTIONS: [Action; 6] = [
    Action::COMMAND_LINE,
    Action::FIND,
    Action::GO_TO_LINE,
    Action::HELP,
    Action::REPLACE,
    Action::TAKE_OVER,
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stray {
    /// It does nothing.
    Ignored,
    /// It takes effect behind the field, which keeps the keyboard.
    Passes,
    /// It closes the field, and then takes effect.
    Leaves,
}

/// Decides on an input, and tells the user of a key that does nothing.
pub(crate) fn judge(ws: &mut Workspace, raw: &Input, bound: Option<&Input>) -> Stray {
    let stray = bound.map_or(Stray::Ignored, |bound| classify(ws, bound));
    if stray == Stray::Ignored && !raw.is_pointer() {
        let name = match raw {
            Input::Key(key) => key.canonical().label(),
            _ => "that key".into(),
        };
        ws.info(format!("{name} does nothing here; Esc closes"));
    }
    stray
}

pub(crate) fn classify(ws: &Workspace, input: &Input) -> Stray {
    match input {
        Input::Mouse(mouse) if mouse.is_press() && is_message_row(ws, mouse.y) => Stray::Ignored,
        Input::Mouse(_) | Input::Control(_) if input.is_click() => Stray::Leaves,
        Input::Mouse(_) | Input::Control(_) | Input::Action(Action::REDRAW) => Stray::Passes,
        Input::Action(action) if LEAVING_ACTIONS.contains(action) => Stray::Leaves,
        // No key is bound to this in a field. It is a later step of a command such as `:normal`.
        Input::Vim(_) => Stray::Leaves,
        Input::Command(line) if opens_dialog(ws, line) => Stray::Leaves,
        _ => match input.kind() {
            Kind::Exit | Kind::Palette | Kind::Windows | Kind::Sessions => Stray::Leaves,
            // A prompt asks for the name.
            Kind::Save if is_unnamed(ws) => Stray::Leaves,
            Kind::Save | Kind::SaveAll => Stray::Passes,
            _ => Stray::Ignored,
        },
    }
}

/// Returns whether a row of cells is the one that a field's label covers.
fn is_message_row(ws: &Workspace, y: u16) -> bool {
    let geometry = &ws.geometry;
    let message_row = if geometry.options.has_status_row {
        geometry.size.height.saturating_sub(1)
    } else {
        0
    };
    y == message_row && !geometry.is_browser
}

fn opens_dialog(ws: &Workspace, line: &str) -> bool {
    ToolCommand::of_line(ws, ws.command_view(), line).is_some_and(|it| it.opens_dialog(ws))
}

fn is_unnamed(ws: &Workspace) -> bool {
    let file = ws.focused_body().and_then(|view| ws.buffer(view));
    file.is_some_and(|file| file.name().is_empty())
}
