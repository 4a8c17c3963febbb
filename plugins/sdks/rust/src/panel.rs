//! Builds panels, their rows, and key bindings.

use crate::keymaps::Binding;
use crate::panels::{CheckBox, Panel, Row, Segment, Table, TableRow};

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

impl From<Panel> for Table {
    /// Describes a table without check boxes, in which one row is selected and none is dragged.
    fn from(panel: Panel) -> Self {
        Self {
            panel,
            on_check: String::new(),
            on_drop: String::new(),
            multiple: false,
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

impl From<Row> for TableRow {
    fn from(row: Row) -> Self {
        Self {
            row,
            columns: Vec::new(),
            icon: String::new(),
            check: CheckBox::Absent,
        }
    }
}

impl TableRow {
    /// Starts another column, with text in a style that may be empty.
    #[must_use]
    pub fn column(mut self, text: impl Into<String>, style: &str) -> Self {
        self.columns.push(Vec::new());
        self.text(text, style)
    }

    /// Appends text to the last column.
    #[must_use]
    pub fn text(mut self, text: impl Into<String>, style: &str) -> Self {
        let last = self.columns.last_mut().unwrap_or(&mut self.row.segments);
        last.push(Segment {
            text: text.into(),
            style: style.into(),
        });
        self
    }

    /// Gives the row a codicon, such as `folder`.
    #[must_use]
    pub fn icon(mut self, name: &str) -> Self {
        self.icon = name.into();
        self
    }

    /// Gives the row the icon for a file's type.
    #[must_use]
    pub fn file_icon(self, path: &str) -> Self {
        let name = path.rsplit('/').next().unwrap_or(path);
        self.icon(&format!("file:{name}"))
    }

    /// Gives the row a check box, from a `bool` or a [`CheckBox`].
    #[must_use]
    pub fn check(mut self, check: impl Into<CheckBox>) -> Self {
        self.check = check.into();
        self
    }
}

impl From<bool> for CheckBox {
    fn from(is_checked: bool) -> Self {
        if is_checked {
            Self::Checked
        } else {
            Self::Unchecked
        }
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
