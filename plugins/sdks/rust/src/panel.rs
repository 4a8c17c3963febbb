//! Builds panels, their rows, and key bindings.

use crate::keymaps::Binding;
use crate::panels::{Panel, Row, Segment};

/// The place of a panel on the screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    Left,
    Right,
    Bottom,
}

impl Panel {
    /// Describes a panel of the usual size, such as `+results`, whose rows run no command.
    pub fn new(name: &str, side: Side) -> Self {
        Self {
            name: name.into(),
            side: side as u32,
            size: 0,
            activate: String::new(),
            toggle: String::new(),
        }
    }
}

impl Row {
    /// Creates a leaf without text.
    pub fn new(id: impl Into<String>, depth: u32) -> Self {
        Self {
            id: id.into(),
            depth,
            state: 0,
            segments: Vec::new(),
        }
    }

    /// Makes the row a branch.
    #[must_use]
    pub fn branch(mut self, is_expanded: bool) -> Self {
        self.state = 1 + u32::from(is_expanded);
        self
    }

    /// Appends text in a style, which may be empty.
    #[must_use]
    pub fn text(mut self, text: impl Into<String>, style: &str) -> Self {
        self.segments.push(Segment {
            text: text.into(),
            style: style.into(),
        });
        self
    }
}

impl Binding {
    /// Binds keys to one of the tool's commands.
    pub fn to_command(keys: &str, command: &str) -> Self {
        Self {
            keys: keys.into(),
            command: command.into(),
            action: String::new(),
            mode: None,
        }
    }

    /// Binds keys to an action of the UI.
    pub fn to_action(keys: &str, action: &str) -> Self {
        Self {
            action: action.into(),
            ..Self::to_command(keys, "")
        }
    }
}
