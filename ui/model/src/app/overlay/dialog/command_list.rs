//! The list of everything that the user can run, for the palette and the help.

use apex_core::exec;
use apex_core::model::records;
use apex_core::model::state::State;
use apex_core::sort::Sort;

use crate::input::Input;
use crate::input::keymap::Keymap;

/// A built-in command, a tool's command or a named action.
#[derive(Debug)]
pub(crate) struct Command {
    pub(crate) name: String,
    pub(crate) arguments: &'static str,
    pub(crate) help: String,
    pub(crate) input: Input,
}

pub(crate) fn commands(state: &State, keymap: &Keymap) -> Vec<Command> {
    let command = |name: &str, arguments, help: &str| Command {
        name: name.into(),
        arguments,
        help: help.into(),
        input: Input::command(name.to_owned()),
    };
    let mut all = Vec::new();
    for row in exec::commands() {
        let names = row
            .aliases
            .iter()
            .chain([&row.name])
            .filter(|name| !exec::is_tool_command(state, name));
        all.extend(names.map(|name| command(name, row.arguments, row.help)));
    }
    let declared = apex_config::commands::offered(state.meta());
    let hidden: Vec<_> = declared.filter(|(.., command)| command.is_hidden).collect();
    for (name, (tool, summary)) in records::COMMAND.members(state.meta()) {
        let is_hidden = hidden
            .iter()
            .any(|entry| entry.0 == tool && entry.1 == name);
        if exec::is_tool_command(state, name) && !is_hidden {
            all.push(command(name, "", &format!("{tool}: {summary}")));
        }
    }
    all.order_by(|a, b| a.name.cmp(&b.name));
    all.extend(keymap.actions().iter().map(|action| Command {
        input: action.input.clone(),
        ..command(action.name, "", action.help)
    }));
    all
}
