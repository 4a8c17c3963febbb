//! The keys that complete escape sequences stand for in xterm, rxvt, Konsole and kitty.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

/// Characters and their shifted forms on a US keyboard, for terminals that report neither.
const SHIFTED: [&str; 2] = ["`1234567890-=[]\\;',./", "~!@#$%^&*()_+{}|:\"<>?"];
/// Russian, Ukrainian and Greek letters and the Latin letters on the same keys, for terminals that
/// do not report the base layout.
const LATIN: [&str; 2] = [
    "йцукенгшщзхъфывапролджэячсмитьбюіςερτυθιοπασδφγηξκλζχψωβνμ",
    "qwertyuiop[]asdfghjkl;'zxcvbnm,.swertyuiopasdfghjklzxcvbnm",
];

fn translate(table: [&str; 2], c: char) -> Option<char> {
    table[1]
        .chars()
        .nth(table[0].chars().position(|from| from == c)?)
}

/// Returns a number from parameters such as `97:65;4`.
fn field(parameters: &str, index: usize, part: usize) -> Option<u32> {
    parameters
        .split(';')
        .nth(index)?
        .split(':')
        .nth(part)?
        .parse()
        .ok()
}

/// Decodes a modifier parameter. Keys held with Super, Hyper or Meta give `None`.
fn modifiers(parameter: Option<u32>) -> Option<KeyModifiers> {
    let bits = parameter.unwrap_or(1).saturating_sub(1);
    let mut modifiers = KeyModifiers::NONE;
    modifiers.set(KeyModifiers::SHIFT, bits & 1 != 0);
    modifiers.set(KeyModifiers::ALT, bits & 2 != 0);
    modifiers.set(KeyModifiers::CONTROL, bits & 4 != 0);
    // 64 and 128 are Caps Lock and Num Lock.
    (bits & !0b1100_0111 == 0).then_some(modifiers)
}

/// Decodes `ESC O PARAMETERS LAST`.
pub(super) fn ss3(parameters: &str, last: u8) -> Option<KeyEvent> {
    let held = modifiers(field(parameters, 1, 0).or_else(|| field(parameters, 0, 0)))?;
    Some(match last {
        b'a'..=b'd' => KeyEvent::new(
            letter_key(last.to_ascii_uppercase())?,
            KeyModifiers::CONTROL,
        ),
        _ => KeyEvent::new(letter_key(last)?, held),
    })
}

/// Decodes `ESC [ PARAMETERS LAST`.
pub(super) fn csi(parameters: &str, last: u8) -> Option<KeyEvent> {
    let is_release = field(parameters, 1, 1) == Some(3);
    if is_release || !parameters.bytes().all(|byte| matches!(byte, b'0'..=b';')) {
        return None;
    }
    let (first, held) = (field(parameters, 0, 0), modifiers(field(parameters, 1, 0))?);
    let character = |index, part| char::from_u32(field(parameters, index, part)?);
    let (code, held) = match last {
        b'~' if first == Some(27) => {
            return xterm_key(character(2, 0)?, held);
        }
        b'u' => return text_key(character(0, 0)?, character(0, 1), character(0, 2), held),
        b'~' => (numbered_key(first?)?, held),
        b'$' => (numbered_key(first?)?, KeyModifiers::SHIFT),
        b'^' => (numbered_key(first?)?, KeyModifiers::CONTROL),
        b'@' => (
            numbered_key(first?)?,
            KeyModifiers::CONTROL | KeyModifiers::SHIFT,
        ),
        // Reports of the mouse or cursor position.
        _ if last == b'M' || first.is_some_and(|number| number != 1) => return None,
        b'Z' => (KeyCode::BackTab, held | KeyModifiers::SHIFT),
        b'a'..=b'd' if parameters.is_empty() => {
            (letter_key(last.to_ascii_uppercase())?, KeyModifiers::SHIFT)
        }
        _ => (letter_key(last)?, held),
    };
    Some(KeyEvent::new(code, held))
}

/// Decodes a key of xterm's modifyOtherKeys. The traditional aliases, such as Ctrl-[ for Esc, keep
/// their usual meanings.
fn xterm_key(c: char, held: KeyModifiers) -> Option<KeyEvent> {
    let has_ctrl = held.contains(KeyModifiers::CONTROL);
    let alt = held & KeyModifiers::ALT;
    let (c, held) = match c {
        '\u{1b}' => (c, alt),
        '[' if has_ctrl => ('\u{1b}', alt),
        'i' if has_ctrl => ('\t', alt),
        'm' if has_ctrl => ('\r', alt),
        '@' if has_ctrl => (' ', alt | KeyModifiers::CONTROL),
        // Shift is often still down after a capital.
        ' ' if held == KeyModifiers::SHIFT => (c, alt),
        _ => (c, held),
    };
    text_key(c, Some(c), None, held)
}

/// Decodes a key given as a character, with its shifted and base-layout forms if they are known.
fn text_key(
    mut c: char,
    mut shifted: Option<char>,
    base: Option<char>,
    mut held: KeyModifiers,
) -> Option<KeyEvent> {
    let code = match c {
        '\r' => KeyCode::Enter,
        '\t' => KeyCode::Tab,
        '\u{1b}' => KeyCode::Esc,
        '\u{8}' | '\u{7f}' => KeyCode::Backspace,
        '\u{e000}'..='\u{f8ff}' => functional_key(c)?,
        _ if c.is_control() => return None,
        _ => {
            let is_shortcut = held.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT);
            // The Latin blocks end at U+024F.
            if is_shortcut
                && c > '\u{24f}'
                && let Some(latin) = base.or_else(|| translate(LATIN, c.to_lowercase().next()?))
            {
                (c, shifted) = (latin, None);
            }
            if held.contains(KeyModifiers::SHIFT) {
                c = shifted
                    .or_else(|| translate(SHIFTED, c))
                    .or_else(|| c.to_uppercase().next())?;
                held.set(KeyModifiers::SHIFT, c.is_alphabetic() || c == ' ');
            }
            KeyCode::Char(c)
        }
    };
    Some(KeyEvent::new(code, held))
}

/// Returns the key that kitty's protocol encodes as a private-use character.
fn functional_key(c: char) -> Option<KeyCode> {
    Some(match u32::from(c) {
        digit @ 57_399..=57_408 => KeyCode::Char(char::from_digit(digit - 57_399, 10)?),
        57_409 => KeyCode::Char('.'),
        57_410 => KeyCode::Char('/'),
        57_411 => KeyCode::Char('*'),
        57_412 => KeyCode::Char('-'),
        57_413 => KeyCode::Char('+'),
        57_415 => KeyCode::Char('='),
        57_416 => KeyCode::Char(','),
        number @ 57_376..=57_398 => KeyCode::F(u8::try_from(number - 57_376 + 13).ok()?),
        57_414 => KeyCode::Enter,
        57_417 => KeyCode::Left,
        57_418 => KeyCode::Right,
        57_419 => KeyCode::Up,
        57_420 => KeyCode::Down,
        57_421 => KeyCode::PageUp,
        57_422 => KeyCode::PageDown,
        57_423 => KeyCode::Home,
        57_424 => KeyCode::End,
        57_425 => KeyCode::Insert,
        57_426 => KeyCode::Delete,
        _ => return None,
    })
}

const fn letter_key(last: u8) -> Option<KeyCode> {
    Some(match last {
        b'A' => KeyCode::Up,
        b'B' => KeyCode::Down,
        b'C' => KeyCode::Right,
        b'D' => KeyCode::Left,
        b'H' => KeyCode::Home,
        b'F' => KeyCode::End,
        b'P' => KeyCode::F(1),
        b'Q' => KeyCode::F(2),
        b'R' => KeyCode::F(3),
        b'S' => KeyCode::F(4),
        b'M' => KeyCode::Enter,
        _ => return None,
    })
}

const fn numbered_key(number: u32) -> Option<KeyCode> {
    Some(match number {
        1 | 7 => KeyCode::Home,
        2 => KeyCode::Insert,
        3 => KeyCode::Delete,
        4 | 8 => KeyCode::End,
        5 => KeyCode::PageUp,
        6 => KeyCode::PageDown,
        11 => KeyCode::F(1),
        12 => KeyCode::F(2),
        13 => KeyCode::F(3),
        14 => KeyCode::F(4),
        15 => KeyCode::F(5),
        17 => KeyCode::F(6),
        18 => KeyCode::F(7),
        19 => KeyCode::F(8),
        20 => KeyCode::F(9),
        21 => KeyCode::F(10),
        23 => KeyCode::F(11),
        24 => KeyCode::F(12),
        25 => KeyCode::F(13),
        26 => KeyCode::F(14),
        28 => KeyCode::F(15),
        29 => KeyCode::F(16),
        31 => KeyCode::F(17),
        32 => KeyCode::F(18),
        33 => KeyCode::F(19),
        34 => KeyCode::F(20),
        _ => return None,
    })
}
