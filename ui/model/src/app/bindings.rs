//! Decides what a key does, given the focus, the user's bindings and the running tools.

use apex_core::exec;
use apex_core::exec::Kind;
use apex_core::model::records;
use apex_core::model::state::State;

use super::terminal::{self, win};
use super::tools;
use super::workspace::Workspace;
use crate::input::Action;
use crate::input::key::{Code, Key, UserInput};
use crate::input::keymap::Keymap;
use crate::input::named::ACTIONS;

#[derive(Debug, Default)]
pub(super) struct Bindings {
    pub(super) keymap: Keymap,
    /// Whether the next key goes to the focused program even if it is reserved.
    pub(super) is_quoting: bool,
}

impl Bindings {
    /// Replaces a key with its binding. A key that a program should receive stays a key, and an
    /// unbound key gives `None`.
    pub(super) fn resolve(
        &self,
        ws: &Workspace,
        input: UserInput,
        has_overlay: bool,
    ) -> Option<UserInput> {
        let UserInput::Key(key) = input else {
            return Some(input);
        };
        if !has_overlay && terminal::has_focus(ws) {
            return self
                .keymap
                .reserved(key)
                .filter(|_| !self.is_quoting)
                .filter(|_| !(ws.session.is_acme() && self.keymap.is_free_in_acme(key)))
                .or(Some(input));
        }
        if !has_overlay && win::control_key(ws, key).is_some() {
            return Some(input);
        }
        let bound = self.lookup(ws, key)?;
        // A key that the user has bound to a clipboard command acts like the default key.
        let is_clipboard = matches!(bound.command_kind(), Kind::Cut | Kind::Copy | Kind::Paste);
        let clipboard = bound
            .command()
            .filter(|_| is_clipboard && !ws.session.is_acme())
            .and_then(exec::find);
        Some(clipboard.map_or(bound, |row| UserInput::Action(Action::Command(row.name))))
    }

    fn lookup(&self, ws: &Workspace, key: Key) -> Option<UserInput> {
        self.keymap.resolve(key, |key| {
            let (_, command) = tool_keys(ws.state()).find(|(bound, _)| *bound == key)?;
            Some(UserInput::Execute(command.into()))
        })
    }

    /// Returns the names of the keys that perform an action or command outside terminals.
    pub(super) fn keys_for(&self, ws: &Workspace, input: &UserInput) -> Vec<String> {
        let is_wanted = |bound: UserInput| {
            bound == *input
                || bound
                    .command()
                    .is_some_and(|text| Some(text) == input.command())
        };
        let mut names = Vec::new();
        for key in self
            .keymap
            .keys()
            .chain(tool_keys(ws.state()).map(|(key, _)| key))
        {
            if self.lookup(ws, key).is_some_and(is_wanted) && !names.contains(&key.to_string()) {
                names.push(key.to_string());
            }
        }
        names
    }

    /// Lists the keys of tools and of the user, for the help.
    pub(super) fn help(&self, ws: &Workspace) -> String {
        let mut tools = String::new();
        for (key, command) in tool_keys(ws.state()) {
            let name = key.to_string();
            if self
                .keys_for(ws, &UserInput::Execute(command.into()))
                .contains(&name)
            {
                tools += &format!("{name:21} {command}\n");
            }
        }
        let mut text = String::new();
        for (title, lines) in [
            ("Keys of tools", tools),
            ("Your key bindings", self.keymap.help()),
        ] {
            if !lines.is_empty() {
                text += &format!("\n{title}:\n{lines}");
            }
        }
        text += "\nAction names for keys.toml:\n";
        for action in ACTIONS {
            text += &format!("{:21}  {}\n", action.name, action.help);
        }
        text
    }
}

/// Returns the default keys of tools.
/// A tool can bind only commands that it offers or is about to offer, and no key that types.
fn tool_keys(state: &State) -> impl Iterator<Item = (Key, &str)> {
    let meta = state.meta();
    records::TOOL_KEYS
        .members(meta)
        .flat_map(move |(tool, bindings)| {
            bindings.into_iter().filter_map(move |(name, command)| {
                let key = Key::parse(name).ok()?;
                let word = command.split(' ').next()?;
                let is_own = meta.tool_of(word) == Some(tool)
                    && exec::is_tool_command(state, command)
                    || tools::starting_tool(state, word) == Some(tool);
                (is_own && (key.ctrl || key.alt || matches!(key.code, Code::F(_))))
                    .then_some((key, command))
            })
        })
}
