//! Presses on a browser's controls.
//!
//! A control names its target, and the page returns that name unchanged. A press can therefore wait
//! in the queue while the screen changes, and still act on what the user saw.

use apex_replica::ids::{Version, WindowId};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};

use super::key::Key;

/// A gesture on a control.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Press(pub(crate) Token, pub(crate) Gesture);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Gesture {
    Click,
    /// A request for the context menu.
    Menu,
    Close,
    /// A click on a row's expander.
    Toggle,
    /// A click on a row's check box.
    Check,
    /// A click that adds a row to the selected ones, or takes it out.
    Mark,
    /// A click that selects all rows up to this one.
    Extend,
    /// The row or tab where a finished drag began. [`Self::Drop`] follows.
    Drag,
    /// The one where it ended.
    Drop,
    /// The second half of a double click on a row.
    Enter,
    /// A drag to a cell or to a part of a scroll bar.
    To(u16),
    /// A selection in a field: its anchor and its head, in code points of the shown text.
    Select(usize, usize),
    /// A click on a scroll bar, below its thumb or else above it.
    Page(bool),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Control {
    /// Commands for a place, which gets the focus first, or else for the focused window.
    Run(Option<Place>, Vec<Command>),
    /// An input for the question, dialog or menu that is open.
    Answer(Command),
    Place(Place),
    Tab(WindowId),
    /// It closes a window, after a question if that would discard changes.
    Close(WindowId),
    /// The item with this index in an overlay's list, if it still has this label.
    Item(usize, String),
    /// The text field with this index, in the overlay that has the keyboard.
    Field(usize),
    File(String),
    /// A link in a window's preview.
    Link(WindowId, String),
    ScrollBar(WindowId),
    LeftEdge(WindowId),
    TopEdge(WindowId),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Place {
    Window(WindowId),
    /// The row of a panel that starts at this position in a version of its text.
    Row(WindowId, Version, u64),
}

/// An input, by name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Command {
    Key(String),
    /// A key that types this character. Its name would not tell the case.
    Letter(char),
    Action(String),
    Line(String),
    Tool(String, String),
    Click(Box<Control>),
}

/// A control as the page has it: a string that it does not read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Token(pub(crate) Box<Control>);

impl Press {
    /// Returns false for a step of a drag, and for scrolling.
    pub(crate) fn is_click(&self) -> bool {
        !matches!(
            *self.0.0,
            Control::ScrollBar(_) | Control::LeftEdge(_) | Control::TopEdge(_)
        )
    }
}

impl Control {
    pub(crate) fn run(command: Command) -> Self {
        Self::Run(None, vec![command])
    }

    pub(crate) fn run_in(window: WindowId, command: Command) -> Self {
        Self::Run(Some(Place::Window(window)), vec![command])
    }

    pub(crate) fn key(name: &str) -> Self {
        Self::Answer(match name.parse() {
            Ok(letter) => Command::Letter(letter),
            Err(_) => Command::Key(name.into()),
        })
    }
}

impl Place {
    pub(crate) const fn window(self) -> WindowId {
        match self {
            Self::Window(window) | Self::Row(window, ..) => window,
        }
    }
}

impl Command {
    pub(crate) fn action(name: &str) -> Self {
        Self::Action(name.into())
    }

    pub(crate) fn key(key: Key) -> Self {
        match key.text() {
            Some(letter) if key.shift => Self::Letter(letter.to_ascii_uppercase()),
            Some(letter) => Self::Letter(letter),
            None => Self::Key(key.to_string()),
        }
    }
}

impl From<Control> for Token {
    fn from(control: Control) -> Self {
        Self(Box::new(control))
    }
}

impl Serialize for Token {
    /// Each byte of its encoding becomes one character.
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let bytes = postcard::to_vec(&self.0).map_err(ser::Error::custom)?;
        serializer.serialize_str(&String::from_iter(bytes.into_iter().map(char::from)))
    }
}

impl<'de> Deserialize<'de> for Token {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        let bytes: Result<Vec<u8>, _> = text.chars().map(u8::try_from).collect();
        let bytes = bytes.map_err(de::Error::custom)?;
        postcard::from_bytes(&bytes)
            .map(Self)
            .map_err(de::Error::custom)
    }
}
