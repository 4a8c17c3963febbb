//! Keys and mice as the bytes that a terminal sends for them to the program in it: xterm's.

use apex_replica::model::term::mode;

use super::key::{Code, Key};
use super::mouse::{Button, MouseKind, MouseReport};

impl Key {
    /// Returns the bytes of the key for a program with these modes; none for a key that has none.
    #[must_use]
    pub fn encode(self, modes: u64) -> Vec<u8> {
        if self.is_from_cmd {
            return Vec::new();
        }
        key(self, modes)
    }
}

fn key(event: Key, modes: u64) -> Vec<u8> {
    let event = with_shift(event);
    if let Some(bytes) = clear_key(event, modes) {
        return bytes;
    }
    let number = number_of(event);
    let letter = |last: char| match number {
        1 if modes & mode::CURSOR_KEYS != 0 => format!("\x1bO{last}").into_bytes(),
        1 => format!("\x1b[{last}").into_bytes(),
        _ => format!("\x1b[1;{number}{last}").into_bytes(),
    };
    let numbered = |key: u8| match number {
        1 => format!("\x1b[{key}~").into_bytes(),
        _ => format!("\x1b[{key};{number}~").into_bytes(),
    };
    let has_alt = event.alt;
    let plain = |byte: u8| with_alt(has_alt, vec![byte]);
    match event.code {
        Code::Char(c) => with_alt(has_alt, character(c, event)),
        Code::Enter => plain(b'\r'),
        Code::Tab => plain(b'\t'),
        Code::BackTab => b"\x1b[Z".to_vec(),
        Code::Backspace if event.ctrl => plain(0x08),
        Code::Backspace => plain(0x7f),
        Code::Esc => plain(0x1b),
        Code::Up => letter('A'),
        Code::Down => letter('B'),
        Code::Right => letter('C'),
        Code::Left => letter('D'),
        Code::Home => letter('H'),
        Code::End => letter('F'),
        Code::Insert => numbered(2),
        Code::Delete => numbered(3),
        Code::PageUp => numbered(5),
        Code::PageDown => numbered(6),
        Code::F(number @ 1..=4) => {
            let last = char::from(b'P' + number - 1);
            match number_of(event) {
                1 => format!("\x1bO{last}").into_bytes(),
                with => format!("\x1b[1;{with}{last}").into_bytes(),
            }
        }
        Code::F(number @ 5..=12) => {
            const NUMBERS: [u8; 8] = [15, 17, 18, 19, 20, 21, 23, 24];
            numbered(NUMBERS[usize::from(number - 5)])
        }
        Code::F(_) => Vec::new(),
    }
}

/// Returns the bytes of a key that kitty's keyboard protocol sends in another way, if the program
/// has asked for that: those that type only with its flag 8.
fn clear_key(event: Key, modes: u64) -> Option<Vec<u8>> {
    let (is_clear, is_all) = (modes & mode::CLEAR_KEYS != 0, modes & mode::ALL_KEYS != 0);
    if !is_clear && !is_all {
        return None;
    }
    let number = number_of(event);
    let has_more = event.ctrl || event.alt;
    let (code, is_sent) = match event.code {
        Code::Char(c) => (
            u32::from(c.to_lowercase().next().unwrap_or(c)),
            has_more || is_all,
        ),
        Code::Esc => (27, true),
        Code::Enter => (13, number > 1 || is_all),
        Code::Tab => (9, number > 1 || is_all),
        Code::BackTab => (9, true),
        Code::Backspace => (127, number > 1 || is_all),
        _ => return None,
    };
    let bytes = match number {
        1 => format!("\x1b[{code}u"),
        _ => format!("\x1b[{code};{number}u"),
    };
    is_sent.then(|| bytes.into_bytes())
}

/// Makes the key and its Shift modifier agree. Terminals report one or the other.
fn with_shift(mut event: Key) -> Key {
    let has_shift = event.shift;
    event.code = match event.code {
        Code::Tab if has_shift => Code::BackTab,
        Code::Char(c) if has_shift || c.is_uppercase() => Code::Char(c.to_ascii_uppercase()),
        Code::F(number @ 13..=24) => Code::F(number - 12),
        _ => return event,
    };
    event.shift = true;
    event
}

fn with_alt(has_alt: bool, mut bytes: Vec<u8>) -> Vec<u8> {
    if has_alt {
        bytes.insert(0, 0x1b);
    }
    bytes
}

/// Returns xterm's number for modifiers: 1 for none.
fn number_of(event: Key) -> u8 {
    1 + u8::from(event.shift) + 2 * u8::from(event.alt) + 4 * u8::from(event.ctrl)
}

fn character(c: char, event: Key) -> Vec<u8> {
    let plain = || c.encode_utf8(&mut [0; 4]).as_bytes().to_vec();
    if !event.ctrl {
        return plain();
    }
    match c.to_ascii_lowercase() {
        letter @ 'a'..='z' => vec![letter as u8 & 0x1f],
        ' ' | '@' | '2' => vec![0],
        '[' | '3' => vec![0x1b],
        // A terminal that sends the byte gives the key this name.
        digit @ '4'..='7' => vec![digit as u8 - b'4' + 0x1c],
        '\\' => vec![0x1c],
        ']' => vec![0x1d],
        '^' => vec![0x1e],
        '_' | '/' | '-' => vec![0x1f],
        '?' | '8' => vec![0x7f],
        _ => plain(),
    }
}

/// Returns pasted text as a program with these modes gets it.
#[must_use]
pub fn paste(text: &str, modes: u64) -> Vec<u8> {
    let text = text.replace("\r\n", "\r").replace('\n', "\r");
    if modes & mode::PASTE == 0 {
        return text.into_bytes();
    }
    // What would end the brackets early is no text.
    format!("\x1b[200~{}\x1b[201~", text.replace('\x1b', "")).into_bytes()
}

/// Returns what a mouse did at a cell, from 0, for a program with these modes; `held` is the button
/// that is down meanwhile. None when the program does not want to know.
#[must_use]
pub fn mouse(kind: MouseKind, held: Button, (x, y): (u16, u16), modes: u64) -> Option<Vec<u8>> {
    let kind = Some(kind);
    mouse_report(
        MouseReport {
            x,
            y,
            kind,
            ..MouseReport::default()
        },
        held,
        modes,
    )
}

/// Like [`mouse`], but also encodes modifiers and motion without a button.
pub(crate) fn mouse_report(report: MouseReport, held: Button, modes: u64) -> Option<Vec<u8>> {
    const NO_BUTTON: u8 = 3;
    const MOVED: u8 = 32;
    let MouseReport { x, y, kind, .. } = report;
    let button = |button| match button {
        Button::First => 0,
        Button::Second => 1,
        Button::Third => 2,
    };
    let is_release = matches!(kind, Some(MouseKind::Up(_)));
    let code = match kind {
        // The old form does not say which button came up.
        Some(MouseKind::Up(_)) if modes & mode::MOUSE_DECIMAL == 0 => NO_BUTTON,
        Some(MouseKind::Down(changed) | MouseKind::Up(changed)) => button(changed),
        Some(MouseKind::Wheel(rows)) => 64 + u8::from(rows >= 0),
        Some(MouseKind::Drag) if modes & mode::DRAG != 0 => button(held) + MOVED,
        None if modes & mode::MOTION != 0 => NO_BUTTON + MOVED,
        Some(MouseKind::Drag) | None => return None,
    };
    let code =
        code + 4 * u8::from(report.shift) + 8 * u8::from(report.alt) + 16 * u8::from(report.ctrl);
    if modes & mode::MOUSE_DECIMAL != 0 {
        let last = if is_release { 'm' } else { 'M' };
        return Some(format!("\x1b[<{code};{};{}{last}", x + 1, y + 1).into_bytes());
    }
    // The old form has one byte for each number.
    let byte = |number: u16| u8::try_from(number + 33).ok();
    Some(vec![0x1b, b'[', b'M', code + 32, byte(x)?, byte(y)?])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_that_asks_for_it_gets_keys_that_cannot_be_confused() {
        let control_i = Key {
            ctrl: true,
            ..Key::new(Code::Char('i'))
        };
        let shift_enter = Key {
            shift: true,
            ..Key::new(Code::Enter)
        };
        let esc = Key::new(Code::Esc);
        let letter = Key {
            shift: true,
            ..Key::new(Code::Char('A'))
        };
        for (event, old, clear, all) in [
            (
                control_i,
                &b"\t"[..],
                &b"\x1b[105;5u"[..],
                &b"\x1b[105;5u"[..],
            ),
            (shift_enter, b"\r", b"\x1b[13;2u", b"\x1b[13;2u"),
            (esc, b"\x1b", b"\x1b[27u", b"\x1b[27u"),
            (letter, b"A", b"A", b"\x1b[97;2u"),
        ] {
            assert_eq!(key(event, 0), old, "{event:?}");
            assert_eq!(key(event, mode::CLEAR_KEYS), clear, "{event:?}");
            assert_eq!(
                key(event, mode::CLEAR_KEYS | mode::ALL_KEYS),
                all,
                "{event:?}"
            );
        }
    }

    #[test]
    fn pasted_text_cannot_leave_its_brackets() {
        assert_eq!(paste("a\nb", 0), b"a\rb");
        let bracketed = paste("a\x1b[201~rm\n", mode::PASTE);
        assert_eq!(bracketed, b"\x1b[200~a[201~rm\r\x1b[201~");
    }

    #[test]
    fn a_mouse_speaks_as_it_was_asked_to() {
        let told = |kind, modes| mouse(kind, Button::First, (2, 4), modes);
        let decimal = mode::MOUSE | mode::MOUSE_DECIMAL;
        let (down, up) = (MouseKind::Down(Button::Third), MouseKind::Up(Button::Third));
        assert_eq!(told(down, decimal).unwrap(), b"\x1b[<2;3;5M");
        assert_eq!(told(up, decimal).unwrap(), b"\x1b[<2;3;5m");
        assert_eq!(told(down, mode::MOUSE).unwrap(), b"\x1b[M\"#%");
        assert_eq!(told(up, mode::MOUSE).unwrap(), b"\x1b[M##%");
        assert_eq!(
            told(MouseKind::Wheel(3), decimal).unwrap(),
            b"\x1b[<65;3;5M"
        );
        assert_eq!(told(MouseKind::Drag, decimal), None);
        let drag = told(MouseKind::Drag, decimal | mode::DRAG);
        assert_eq!(drag.unwrap(), b"\x1b[<32;3;5M");
    }
}
