//! Says whether an input that has not run leads to a place where a password may be typed: a
//! terminal, a private buffer or a tool's prompt.

use apex_commands::exec::{Kind, kind_of};
use apex_replica::ids::{ViewId, WindowId};

use crate::app::bindings::Bindings;
use crate::app::table::Row;
use crate::app::target::Secrecy;
use crate::app::terminal::attention;
use crate::app::tools::{self, ToolCommand};
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::last_component;
use crate::input::{Action, Input};

/// The commands of vim keys that stay in their window, or name the file that they go to.
const PREDICTABLE_EX: [&str; 12] = [
    "", "d", "e", "edit", "noh", "s", "sp", "split", "vs", "vsplit", "w", "write",
];

pub(crate) fn follows_input(ws: &Workspace, bindings: &Bindings, input: &Input) -> bool {
    match input {
        Input::Command(line) => follows_command(ws, line),
        Input::Tool { line, .. } => follows_command(ws, line),
        Input::Action(action) => follows_action(ws, bindings, *action),
        Input::Mouse(_) => input.is_click() && is_any_open(ws),
        // A button of the page, or a mapping, can stand for any command.
        Input::Control(_) => input.is_click(),
        Input::Vim(_) => true,
        Input::Edit(_) | Input::Key(_) => false,
    }
}

fn follows_action(ws: &Workspace, bindings: &Bindings, Action(name): Action) -> bool {
    match name {
        "toggle-terminal" | "answer-question" | "answer-yes" => true,
        // What these run is not known before their turn.
        "execute" | "execute-with-argument" | "play-macro" => true,
        "jump-back" | "jump-forward" => is_any_open(ws),
        _ => {
            let action = bindings.keymap.action(name);
            action.is_some_and(|action| action.group == "Windows") && is_any_open(ws)
        }
    }
}

pub(crate) fn follows_command(ws: &Workspace, line: &str) -> bool {
    if let Some(command) = ToolCommand::of_line(ws, ws.command_view(), line) {
        return command.target(ws).secrecy != Secrecy::Plain;
    }

    let name = line.split_whitespace().next().unwrap_or_default();
    match kind_of(name) {
        Kind::Terminal | Kind::Variables | Kind::Sessions => true,
        Kind::Focus | Kind::Layout | Kind::Follow | Kind::Windows => is_any_open(ws),
        _ => matches!(name, "Private" | "Send") || tools::names_private_file(ws, line),
    }
}

/// Judges a command line of vim keys.
pub(crate) fn follows_ex(ws: &Workspace, line: &str) -> bool {
    line.split('|').any(|command| {
        let mut words = command.split(|c: char| !c.is_alphabetic());
        let name = words.find(|word| !word.is_empty()).unwrap_or_default();
        let is_terminal = |word: &str| word.len() >= 3 && "terminal".starts_with(word);
        let may_be_elsewhere = !PREDICTABLE_EX.contains(&name);

        // A modifier such as `vertical` can precede the name.
        let opens_terminal = is_terminal(name)
            || matches!(name, "sh" | "shell" | "toggle")
            || may_be_elsewhere && words.any(is_terminal);
        opens_terminal || follows_command(ws, command) || may_be_elsewhere && is_any_open(ws)
    })
}

/// Judges the choice of a query in the palette. A fuzzy match could be any row.
pub(super) fn follows_palette(ws: &Workspace, bindings: &Bindings, query: &str) -> bool {
    let query = query.to_lowercase();
    let is_match = |row: &&Row| {
        let terms = [row.label(), row.name(), &row.listing.words];
        terms
            .iter()
            .any(|term| term.to_lowercase().contains(&query))
    };

    let mut rows = bindings.table(ws).rows().iter().filter(is_match).peekable();
    rows.peek().is_none() || rows.any(|row| follows_input(ws, bindings, &row.input))
}

/// Judges the choice of a query in the list of windows, in the same way.
pub(super) fn follows_window(ws: &Workspace, query: &str) -> bool {
    let is_match = |window: &WindowId| {
        let name = match attention::title(ws, *window) {
            Some(title) => format!("{title} terminal"),
            None => last_component(&ws.target_in(ViewId::Body(*window)).name).into(),
        };
        name.to_lowercase().contains(&query.to_lowercase())
    };

    let windows = ws.state().windows().map(|(window, _)| window);
    let mut matches = windows.filter(is_match).peekable();
    if matches.peek().is_none() {
        return is_any_open(ws);
    }
    matches.any(|window| takes_secrets(ws, window))
}

/// Returns whether a move to another window can end in a terminal or a private buffer.
pub(crate) fn is_any_open(ws: &Workspace) -> bool {
    let are_windows_unknown = !ws.session.is_attached();
    let mut windows = ws.state().windows();
    are_windows_unknown || windows.any(|(window, _)| takes_secrets(ws, window))
}

fn takes_secrets(ws: &Workspace, window: WindowId) -> bool {
    let view = ViewId::Body(window);
    // The history's lists and versions are private, but nobody can type in them.
    let is_fixed = ws
        .state()
        .buffer_of(view)
        .is_some_and(|id| ws.state().is_fixed(id));
    !is_fixed && ws.target_in(view).secrecy != Secrecy::Plain
}
