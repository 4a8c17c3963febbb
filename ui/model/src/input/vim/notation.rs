//! vim's notation for keys, such as `<C-w>v`. Mappings and recorded macros are written in it.

use crate::input::key::{Code, Key};

/// The first name of a key is the one that is printed.
const NAMES: &[(&str, Code)] = &[
    ("Esc", Code::Esc),
    ("CR", Code::Enter),
    ("Enter", Code::Enter),
    ("Return", Code::Enter),
    ("Tab", Code::Tab),
    ("BS", Code::Backspace),
    ("Del", Code::Delete),
    ("Insert", Code::Insert),
    ("Up", Code::Up),
    ("Down", Code::Down),
    ("Left", Code::Left),
    ("Right", Code::Right),
    ("Home", Code::Home),
    ("End", Code::End),
    ("PageUp", Code::PageUp),
    ("PageDown", Code::PageDown),
    ("Space", Code::Char(' ')),
    ("Leader", Code::Char(' ')),
    ("lt", Code::Char('<')),
    ("Bar", Code::Char('|')),
    ("Bslash", Code::Char('\\')),
];
/// The length of the longest name, with all modifiers and its `>`.
const NAME_LEN_MAX: usize = 16;

/// Reads keys. A `<` that starts no name stands for itself.
pub(crate) fn parse(mut text: &str) -> Vec<Key> {
    let mut keys = Vec::new();
    while let Some(c) = text.chars().next() {
        let plain = (of_character(c), c.len_utf8());
        let (key, len) = named_at(text).unwrap_or(plain);
        keys.push(key);
        text = &text[len..];
    }
    keys
}

/// Returns the key that sends a character, which may be a control character.
pub(crate) fn of_character(c: char) -> Key {
    match c {
        '\x1b' => Key::new(Code::Esc),
        '\r' | '\n' => Key::new(Code::Enter),
        '\t' => Key::new(Code::Tab),
        '\x08' | '\x7f' => Key::new(Code::Backspace),
        '\x01'..='\x1a' => Key {
            ctrl: true,
            ..Key::new(Code::Char(char::from(c as u8 - 1 + b'a')))
        },
        c => Key::new(Code::Char(c)),
    }
}

/// Returns the character that a key sends to a terminal, which may be a control character.
pub(crate) fn character_of(key: Key) -> Option<char> {
    match key.canonical().code {
        _ if key.alt => None,
        Code::Esc => Some('\x1b'),
        Code::Enter => Some('\r'),
        Code::Tab => Some('\t'),
        Code::Backspace => Some('\x08'),
        Code::Char(c @ ('a'..='z' | '['..='^')) if key.ctrl => Some(char::from(c as u8 & 0x1f)),
        _ => key.text(),
    }
}

/// Returns the key whose name is at the start of a text, and the length of that name.
fn named_at(text: &str) -> Option<(Key, usize)> {
    let rest = text.strip_prefix('<')?;
    let mut ends = rest
        .bytes()
        .take(NAME_LEN_MAX)
        .enumerate()
        .filter(|(_, c)| *c == b'>');
    ends.find_map(|(end, _)| Some((named(&rest[..end])?, end + 2)))
}

fn named(mut name: &str) -> Option<Key> {
    let mut key = Key::new(Code::Esc);
    while let [modifier, b'-', _, ..] = name.as_bytes() {
        *match modifier.to_ascii_uppercase() {
            b'C' => &mut key.ctrl,
            b'A' | b'M' => &mut key.alt,
            b'S' => &mut key.shift,
            _ => return None,
        } = true;
        name = &name[2..];
    }
    let number = name.strip_prefix(['F', 'f']).and_then(|it| it.parse().ok());
    key.code = match (name.parse::<char>(), number) {
        (Ok(c), _) if key.ctrl => Code::Char(c.to_ascii_lowercase()),
        (Ok(c), _) if key.alt => Code::Char(c),
        (_, Some(number @ 1..=24)) => Code::F(number),
        _ => {
            NAMES
                .iter()
                .find(|(known, _)| known.eq_ignore_ascii_case(name))?
                .1
        }
    };
    Some(key)
}

/// Writes keys so that [`parse`] reads them back.
pub(crate) fn print(keys: &[Key]) -> String {
    let mut parts: Vec<String> = Vec::new();
    for key in keys.iter().rev() {
        let mut part = print_one(*key);
        let following = || parts.iter().rev().take(NAME_LEN_MAX).map(String::as_str);
        if part == "<"
            && named_at(&["<"].into_iter().chain(following()).collect::<String>()).is_some()
        {
            part = "<lt>".into();
        }
        parts.push(part);
    }
    parts.into_iter().rev().collect()
}

/// Returns canonical keys as they are typed, with capitals in place of Shift.
pub(crate) fn as_typed(keys: &[Key]) -> Vec<Key> {
    parse(&print(keys))
}

/// Like [`print`], with a visible name for the space bar.
pub(crate) fn label(keys: &[Key]) -> String {
    print(keys).replace(' ', "<Space>")
}

fn print_one(key: Key) -> String {
    let key = key.canonical();
    let name = match key.code {
        Code::Char(c) if key.text().is_some() && key.shift => return c.to_ascii_uppercase().into(),
        Code::Char(c) if key.text().is_some() => return c.into(),
        Code::Char(c) if c != ' ' => c.to_string(),
        Code::F(number) => format!("F{number}"),
        code => NAMES
            .iter()
            .find(|it| it.1 == code)
            .map_or("", |it| it.0)
            .into(),
    };
    let modifiers = [(key.ctrl, "C-"), (key.alt, "M-"), (key.shift, "S-")];
    let held: String = modifiers.iter().filter(|it| it.0).map(|it| it.1).collect();
    format!("<{held}{name}>")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_are_printed_as_they_are_read() {
        for text in [
            "dW",
            "<<j<a>",
            "<C-w>><M-S-j>",
            "i<lt>Esc> é<Esc>",
            "<F5><S-Tab><C-Space>",
        ] {
            assert_eq!(print(&parse(text)), text);
        }
        assert_eq!(
            print(&parse("\x1b\x17<c-W><leader><cr>")),
            "<Esc><C-w><C-w> <CR>"
        );
    }
}
