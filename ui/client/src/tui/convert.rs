//! Converts the terminal's events to the model's.

use apex_ui_model::Event;
use apex_ui_model::input::key::{Code, Key};
use apex_ui_model::input::{Button, Buttons, Edit, Input, Mouse, MouseKind, MouseReport};
use apex_ui_model::layout::Size;
use crossterm::event::{
    self as terminal, KeyCode, KeyEvent, KeyEventKind, KeyModifiers, MouseButton, MouseEvent,
    MouseEventKind,
};

use super::decode::{AFTER_ESCAPE, CONTROL_CHARACTER};

pub(crate) const NAMED_KEYS: [(Code, KeyCode); 15] = [
    (Code::Enter, KeyCode::Enter),
    (Code::Tab, KeyCode::Tab),
    (Code::BackTab, KeyCode::BackTab),
    (Code::Backspace, KeyCode::Backspace),
    (Code::Esc, KeyCode::Esc),
    (Code::Up, KeyCode::Up),
    (Code::Down, KeyCode::Down),
    (Code::Left, KeyCode::Left),
    (Code::Right, KeyCode::Right),
    (Code::Home, KeyCode::Home),
    (Code::End, KeyCode::End),
    (Code::Insert, KeyCode::Insert),
    (Code::Delete, KeyCode::Delete),
    (Code::PageUp, KeyCode::PageUp),
    (Code::PageDown, KeyCode::PageDown),
];

/// Converts a key press. Releases and unsupported keys give `None`.
#[must_use]
pub fn key(event: KeyEvent) -> Option<Key> {
    let mut key = Key::new(match event.code {
        KeyCode::Char(c) => Code::Char(c),
        KeyCode::F(number) => Code::F(number),
        other => NAMED_KEYS.iter().find(|(_, code)| *code == other)?.0,
    });
    key.ctrl = event.modifiers.contains(KeyModifiers::CONTROL);
    key.alt = event.modifiers.contains(KeyModifiers::ALT);
    key.may_follow_escape = event.modifiers.contains(AFTER_ESCAPE);
    key.is_control_character = event.modifiers.contains(CONTROL_CHARACTER);
    key.shift = event.modifiers.contains(KeyModifiers::SHIFT);
    (event.kind != KeyEventKind::Release).then_some(key.normalized())
}

/// Converts events.
#[derive(Clone, Debug, Default)]
pub(crate) struct Converter {
    buttons: Buttons,
}

impl Converter {
    pub(crate) fn event(&mut self, event: terminal::Event) -> Option<Event> {
        Some(match event {
            terminal::Event::Key(event) => Event::Input(key(event)?.into()),
            terminal::Event::Mouse(mouse) => match mouse.kind {
                MouseEventKind::ScrollLeft => side_wheel(mouse, -6),
                MouseEventKind::ScrollRight => side_wheel(mouse, 6),
                _ => Event::Mouse(report(mouse)?, self.mouse(mouse)),
            },
            terminal::Event::Paste(text) => Event::Input(Input::Edit(Edit::Insert(pasted(&text)))),
            terminal::Event::Resize(width, height) => Event::Resize(Size { width, height }),
            terminal::Event::FocusGained => Event::Foreground(true),
            terminal::Event::FocusLost => Event::Foreground(false),
        })
    }

    pub(crate) fn mouse(&mut self, event: MouseEvent) -> Option<Mouse> {
        self.buttons.interpret(report(event)?)
    }
}

/// Converts a mouse event without giving its modifiers a meaning.
fn report(event: MouseEvent) -> Option<MouseReport> {
    let kind = match event.kind {
        MouseEventKind::Down(button) => Some(MouseKind::Down(plain(button))),
        MouseEventKind::Up(button) => Some(MouseKind::Up(plain(button))),
        MouseEventKind::Drag(_) => Some(MouseKind::Drag),
        MouseEventKind::ScrollUp => Some(MouseKind::Wheel(-3)),
        MouseEventKind::ScrollDown => Some(MouseKind::Wheel(3)),
        MouseEventKind::Moved => None,
        MouseEventKind::ScrollLeft | MouseEventKind::ScrollRight => return None,
    };
    Some(MouseReport {
        x: event.column,
        y: event.row,
        kind,
        ctrl: event.modifiers.contains(KeyModifiers::CONTROL),
        alt: event.modifiers.contains(KeyModifiers::ALT),
        shift: event.modifiers.contains(KeyModifiers::SHIFT),
    })
}

/// Returns pasted text with the line breaks that the model expects.
pub(crate) fn pasted(text: &str) -> String {
    text.replace("\r\n", "\n").replace('\r', "\n")
}

const fn side_wheel(mouse: MouseEvent, columns: i8) -> Event {
    let (x, y) = (mouse.column, mouse.row);
    Event::SideWheel { x, y, columns }
}

const fn plain(button: MouseButton) -> Button {
    match button {
        MouseButton::Left => Button::First,
        MouseButton::Middle => Button::Second,
        MouseButton::Right => Button::Third,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mouse_of_one_button_has_three() {
        let mut converter = Converter::default();
        let mut mouse = |kind, modifiers| {
            let event = MouseEvent {
                kind,
                column: 1,
                row: 2,
                modifiers,
            };
            converter.mouse(event).map(|mouse| mouse.kind)
        };
        let down = MouseEventKind::Down(MouseButton::Left);
        let up = MouseEventKind::Up(MouseButton::Left);
        let second = Button::Second;
        assert_eq!(
            mouse(down, KeyModifiers::CONTROL),
            Some(MouseKind::Down(second))
        );
        assert_eq!(mouse(up, KeyModifiers::NONE), Some(MouseKind::Up(second)));
        assert_eq!(
            mouse(down, KeyModifiers::ALT),
            Some(MouseKind::Down(Button::Third))
        );
        assert_eq!(
            mouse(up, KeyModifiers::ALT),
            Some(MouseKind::Up(Button::Third))
        );
        assert_eq!(
            mouse(down, KeyModifiers::NONE),
            Some(MouseKind::Down(Button::First))
        );
    }
}
