//! Converts between inputs and the commands that name them in a browser's controls.

use super::action::Input;
use super::control::{Command, Control, Gesture, Press};
use super::key::{Code, Key};
use super::keymap::Keymap;

impl Control {
    pub(crate) fn click(self) -> Input {
        Input::Control(Press(self.into(), Gesture::Click))
    }
}

impl Command {
    /// Names an input of the table or of a keymap.
    pub(crate) fn of(keymap: &Keymap, input: &Input) -> Option<Self> {
        Some(match input {
            Input::Key(key) => Self::key(*key),
            Input::Command(line) => Self::Line(line.to_string()),
            Input::Tool { tool, line } => Self::Tool(tool.clone(), line.clone()),
            Input::Action(action) => Self::action(action.0),
            Input::Control(Press(token, _)) => Self::Click(token.0.clone()),
            _ => {
                let mut actions = keymap.actions().iter();
                Self::action(actions.find(|action| action.input == *input)?.name)
            }
        })
    }

    pub(crate) fn input(&self, keymap: &Keymap) -> Option<Input> {
        Some(match self.clone() {
            Self::Key(name) => Key::parse(&name).ok()?.into(),
            Self::Letter(letter) => Key::new(Code::Char(letter)).into(),
            Self::Action(name) => keymap.action(&name)?.input.clone(),
            Self::Line(line) => Input::command(line),
            Self::Tool(tool, line) => Input::Tool { tool, line },
            Self::Click(control) => control.click(),
        })
    }
}
