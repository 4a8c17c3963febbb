//! The page's messages to the module.

use std::io;

use apex_ui_model::browser::BrowserEvent;
use apex_ui_model::input::key::{Code, Key};
use apex_ui_model::input::{self, Button, Buttons, Edit, MouseKind, MouseReport};
use apex_ui_model::layout::Size;
use apex_ui_model::theme::rgb::Rgb;
use apex_ui_model::theme::{Depth, Files, Surroundings};
use apex_ui_model::{Event, default_keymap};
use serde::Deserialize;

/// A message from the page.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Input {
    /// The attached bytes are the spool of an earlier page, at this path. These precede `Start`.
    Orphan(String),
    /// The answer to `ClaimOrphans`: the spools that no other page took first.
    Claimed(Vec<String>),
    Start(Box<Start>),
    /// There is a new connection.
    Connected,
    /// The attached bytes came from the daemon.
    Received,
    /// A beat of the heartbeat is due.
    Ping,
    Lost(String),
    Report(Report),
}

/// The session to attach to, and the user's configuration.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Start {
    pub(crate) session: String,
    pub(crate) name: String,
    pub(crate) directory: Option<String>,
    pub(crate) keys: String,
    pub(crate) keys_path: Option<String>,
    pub(crate) key_note: String,
    pub(crate) snippets: Vec<(String, String)>,
    pub(crate) complaint: Option<String>,
    pub(crate) seed: u64,
    /// The largest session that this device can hold.
    pub(crate) snapshot_len_max: u64,
}

/// Something that goes straight to the model.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Report {
    /// A character, or a name such as `Esc`.
    Key(String, Modifiers),
    /// The key that a shortcut with a Mac's Cmd stands for.
    CmdKey(String, Modifiers),
    /// Text to insert as it is.
    Paste(String),
    /// An action's name, for a key that means the same whatever has the focus.
    Action(String),
    Mouse(u16, u16, Gesture, Modifiers),
    SideWheel(u16, u16, i8),
    Browser(BrowserEvent),
    Resize(u16, u16),
    Foreground(bool),
    /// The colour of the page, which says whether the system is light or dark.
    Background(Rgb),
    Clipboard(String),
    /// The last input came with the browser's paste event of this number. It is for the driver.
    PasteEvent(u32),
    Failed(String),
    /// The reason, and whether that is a lack of space.
    SpoolFailed(String, bool),
    Rest,
    Due,
    Quit,
    Fatal(String),
}

#[derive(Clone, Copy, Debug, Deserialize)]
pub(crate) struct Modifiers {
    ctrl: bool,
    alt: bool,
    shift: bool,
}

/// A change of the mouse. Buttons have the DOM's numbers.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Gesture {
    Down(usize),
    Up(usize),
    Drag,
    Move,
    Wheel(i8),
}

impl Report {
    /// Returns the model's event, unless the model has no such key or action.
    pub(crate) fn into_event(self, buttons: &mut Buttons) -> Option<Event> {
        Some(match self {
            Self::Key(name, held) => Event::Input(key(&name, held)?.into()),
            Self::CmdKey(name, held) => {
                let mut key = key(&name, held)?;
                key.is_from_cmd = true;
                Event::Input(key.into())
            }
            Self::Paste(text) => Event::Input(input::Input::Edit(Edit::Insert(text))),
            Self::Action(name) => Event::Input(action(&name)?),
            Self::Mouse(x, y, gesture, held) => {
                let mut report = MouseReport::default();
                (report.x, report.y, report.kind) = (x, y, gesture.kind());
                (report.ctrl, report.alt, report.shift) = (held.ctrl, held.alt, held.shift);
                Event::Mouse(report, buttons.interpret(report))
            }
            Self::SideWheel(x, y, columns) => Event::SideWheel { x, y, columns },
            Self::Resize(width, height) => Event::Resize(Size { width, height }),
            Self::Foreground(has_focus) => Event::Foreground(has_focus),
            Self::Background(colour) => {
                Event::Surroundings(Surroundings::new(Depth::True, colour, Files::NONE))
            }
            Self::Clipboard(text) => Event::Clipboard(text),
            Self::PasteEvent(_) => return None,
            Self::Failed(message) => Event::Failed(message),
            Self::SpoolFailed(reason, true) => {
                Event::SpoolFailed(io::Error::new(io::ErrorKind::QuotaExceeded, reason))
            }
            Self::SpoolFailed(reason, false) => Event::SpoolFailed(io::Error::other(reason)),
            Self::Browser(event) => Event::Browser(event),
            Self::Rest => Event::Rest,
            Self::Due => Event::Due,
            Self::Quit => Event::Quit,
            Self::Fatal(reason) => Event::Fatal(reason),
        })
    }
}

impl Gesture {
    fn kind(self) -> Option<MouseKind> {
        let buttons = [Button::First, Button::Second, Button::Third];
        match self {
            Self::Down(number) => buttons.get(number).copied().map(MouseKind::Down),
            Self::Up(number) => buttons.get(number).copied().map(MouseKind::Up),
            Self::Drag => Some(MouseKind::Drag),
            Self::Move => None,
            Self::Wheel(rows) => Some(MouseKind::Wheel(rows)),
        }
    }
}

fn key(name: &str, held: Modifiers) -> Option<Key> {
    let mut key = Key::new(match name.parse() {
        Ok(character) => Code::Char(character),
        Err(_) => Key::parse(name).ok()?.code,
    });
    (key.ctrl, key.alt, key.shift) = (held.ctrl, held.alt, held.shift);
    Some(key.normalized())
}

fn action(name: &str) -> Option<input::Input> {
    let keymap = default_keymap();
    let action = keymap.actions().iter().find(|action| action.name == name);
    action.map(|action| action.input.clone())
}
