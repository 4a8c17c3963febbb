//! The bytes of a terminal as events: UTF-8, control characters, xterm's sequences for keys with
//! modifiers, SGR mouse reports, bracketed paste, and its answer to who asks for the clipboard.
//!
//! crossterm's parser is private to its blocking reader, and decodes neither rxvt's and Konsole's
//! modified keys nor kitty's base-layout keys.

mod keys;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use crossterm::event::{
    Event, KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind,
};

/// The most bytes that are kept of an unfinished sequence, other than a paste or the clipboard.
const UNFINISHED_LEN_MAX: usize = 4096;
/// Sequences with longer parameters are ignored.
const SEQUENCE_LEN_MAX: usize = 64;
const PASTE_END: &[u8] = b"\x1b[201~";
/// How the terminal's answer with the clipboard begins (OSC 52), behind an escape.
const CLIPBOARD: &[u8] = b"]52;";

/// The modifiers of a key whose Alt was reported as an escape before it. No other key has Meta.
pub(super) const AFTER_ESCAPE: KeyModifiers = KeyModifiers::ALT.union(KeyModifiers::META);

/// The modifiers of a Ctrl-H that may be Backspace, or a Ctrl-J that may be Enter. No other key has
/// Hyper.
pub(super) const CONTROL_CHARACTER: KeyModifiers = KeyModifiers::CONTROL.union(KeyModifiers::HYPER);

/// Turns bytes into events; keeps what is cut for the next bytes.
#[derive(Clone, Debug, Default)]
pub struct Decoder {
    bytes: Vec<u8>,
    /// Where the search for the end of a paste goes on; none outside a paste.
    paste: Option<usize>,
    /// What the terminal said is on the clipboard, and nobody has taken yet.
    clipboard: Option<String>,
    /// The latest answer to a query for the background colour (OSC 11).
    background: Option<String>,
    /// Whether Esc is often typed right before other keys, as it is with vim keys.
    expects_escapes: bool,
    /// The bytes that get the modifiers [`CONTROL_CHARACTER`].
    marked: &'static [u8],
}

/// What the bytes begin with.
enum Step {
    /// An event, or nothing of interest, of so many bytes.
    Took(usize, Option<Event>),
    /// A paste begins behind so many bytes.
    Paste(usize),
    /// What is on the clipboard, of so many bytes.
    Clipboard(usize, Option<String>),
    /// More bytes are needed.
    Cut,
}

impl Decoder {
    /// Marks the keys that follow an escape, and takes rare sequences for such keys, or stops.
    pub(crate) fn expecting_escapes(self, expects_escapes: bool) -> Self {
        Self {
            expects_escapes,
            ..self
        }
    }

    /// Tells a line feed from a Ctrl-J that the terminal reports as such, because pasted text and
    /// keys from before raw mode have it for Enter. Optionally does the same for Ctrl-H.
    pub(crate) fn marking_control_characters(self, marks_backspace: bool) -> Self {
        let marked: &[u8] = if marks_backspace { b"\n\x08" } else { b"\n" };
        Self { marked, ..self }
    }

    const fn alt(&self) -> KeyModifiers {
        if self.expects_escapes {
            AFTER_ESCAPE
        } else {
            KeyModifiers::ALT
        }
    }

    /// Takes bytes; appends the events that are complete.
    pub fn push(&mut self, bytes: &[u8], events: &mut Vec<Event>) {
        self.bytes.extend_from_slice(bytes);
        self.decode(events);
        let len = self.bytes.len();
        if len > UNFINISHED_LEN_MAX
            && self.paste.is_none()
            && !self.bytes[1..].starts_with(CLIPBOARD)
        {
            // The last byte may be half of the terminator.
            self.bytes.drain(UNFINISHED_LEN_MAX - 1..len - 1);
        }
    }

    /// Returns whether bytes wait that may be whole by themselves: an escape key, or a cut
    /// sequence.
    #[must_use]
    pub fn is_waiting(&self) -> bool {
        self.paste.is_none() && !self.bytes.is_empty() && !is_unmistakable(&self.bytes[1..])
    }

    /// Takes what the terminal said is on the clipboard, if it did.
    pub(crate) const fn take_clipboard(&mut self) -> Option<String> {
        self.clipboard.take()
    }

    /// Takes the background colour that the terminal reported, such as `rgb:ffff/ffff/ffff`.
    pub(crate) const fn take_background(&mut self) -> Option<String> {
        self.background.take()
    }

    /// Takes what waits as it is, because nothing followed.
    pub fn flush(&mut self, events: &mut Vec<Event>) {
        if !self.is_waiting() {
            return;
        }
        let bytes = std::mem::take(&mut self.bytes);
        match bytes.as_slice() {
            [0x1b] => events.push(key(KeyCode::Esc, KeyModifiers::NONE)),
            [0x1b, 0x1b] => events.extend([(); 2].map(|()| key(KeyCode::Esc, KeyModifiers::NONE))),
            [0x1b, c @ (b'[' | b'O')] => {
                events.push(key(KeyCode::Char(char::from(*c)), self.alt()));
            }
            // No control string follows: it was typed.
            [0x1b, c @ (b']' | b'P' | b'_' | b'^' | b'X'), rest @ ..] => {
                events.push(key(KeyCode::Char(char::from(*c)), self.alt()));
                self.push(rest, events);
                self.flush(events);
            }
            // A sequence that the terminal never ended means nothing.
            _ => {}
        }
    }

    fn step(&self, bytes: &[u8]) -> Step {
        match bytes {
            [byte, ..] if self.marked.contains(byte) => {
                let letter = char::from(byte - 1 + b'a');
                Step::Took(1, Some(key(KeyCode::Char(letter), CONTROL_CHARACTER)))
            }
            _ if !self.expects_escapes => step(bytes, KeyModifiers::ALT),
            // Only rxvt sends any such sequence, for an arrow with a modifier.
            [0x1b, c @ b'O', next, ..] if !b"ABCDEFHPQRS1234567890".contains(next) => typed(*c),
            [0x1b, c @ b'[', b'a'..=b'z' | b'(' | b'{', ..] => typed(*c),
            _ => step(bytes, AFTER_ESCAPE),
        }
    }

    fn decode(&mut self, events: &mut Vec<Event>) {
        let mut at = 0;
        loop {
            if let Some(from) = self.paste {
                let found = find(&self.bytes[from..], PASTE_END);
                let Some(end) = found.map(|end| from + end) else {
                    self.paste = Some(from.max(self.bytes.len().saturating_sub(PASTE_END.len())));
                    // The pasted text so far stays at the front.
                    return drop(self.bytes.drain(..at));
                };
                let text = String::from_utf8_lossy(&self.bytes[at..end]).into_owned();
                events.push(Event::Paste(text));
                self.paste = None;
                at = end + PASTE_END.len();
            }
            match self.step(&self.bytes[at..]) {
                Step::Took(len, event) => {
                    if let Some(reply) = self.bytes[at..at + len].strip_prefix(b"\x1b]11;") {
                        let colour = reply.iter().take_while(|byte| byte.is_ascii_graphic());
                        self.background = Some(colour.copied().map(char::from).collect());
                    }
                    at += len;
                    events.extend(event);
                }
                Step::Paste(len) => {
                    drop(self.bytes.drain(..at + len));
                    at = 0;
                    self.paste = Some(0);
                }
                Step::Clipboard(len, text) => {
                    at += len;
                    self.clipboard = text.or(self.clipboard.take());
                }
                Step::Cut => return drop(self.bytes.drain(..at)),
            }
        }
    }
}

fn find(bytes: &[u8], needle: &[u8]) -> Option<usize> {
    bytes
        .windows(needle.len())
        .position(|window| window == needle)
}

fn key(code: KeyCode, modifiers: KeyModifiers) -> Event {
    Event::Key(KeyEvent::new(code, modifiers))
}

/// Returns the step over an escape and a character that could also have begun a sequence.
fn typed(c: u8) -> Step {
    Step::Took(2, Some(key(KeyCode::Char(c.into()), AFTER_ESCAPE)))
}

/// Decodes the start of some bytes. A key after an escape gets the modifiers `alt`.
fn step(bytes: &[u8], alt: KeyModifiers) -> Step {
    match bytes {
        [] | [0x1b] => Step::Cut,
        [0x1b, introducer @ (b'[' | b'O'), rest @ ..] => control_sequence(*introducer, rest),
        [0x1b, rest @ ..] if CLIPBOARD.starts_with(&rest[..rest.len().min(CLIPBOARD.len())]) => {
            clipboard(rest)
        }
        [0x1b, b']' | b'P' | b'_' | b'^' | b'X', ..] => control_string(&bytes[1..], alt),
        [0x1b, rest @ ..] => with_alt(step(rest, alt), alt),
        [first, ..] => plain(*first, bytes),
    }
}

/// An escape before a key is Alt.
fn with_alt(step: Step, alt: KeyModifiers) -> Step {
    match step {
        Step::Took(len, Some(Event::Key(mut event))) => {
            event.modifiers |= alt;
            Step::Took(len + 1, Some(Event::Key(event)))
        }
        Step::Took(len, event) => Step::Took(len + 1, event),
        Step::Paste(len) => Step::Paste(len + 1),
        Step::Clipboard(len, text) => Step::Clipboard(len + 1, text),
        Step::Cut => Step::Cut,
    }
}

/// Decodes what follows the escape of an answer with the clipboard: its name, then its text in
/// base64. A clipboard that holds no text is not told.
fn clipboard(rest: &[u8]) -> Step {
    let Some(end) = rest.iter().position(|byte| matches!(byte, 0x07 | 0x1b)) else {
        return Step::Cut;
    };
    let len = match &rest[end..] {
        [0x1b] => return Step::Cut,
        [0x1b, b'\\', ..] => end + 3,
        // A new sequence: this one was never ended.
        [0x1b, ..] => return Step::Took(end + 1, None),
        _ => end + 2,
    };
    let answer = rest[CLIPBOARD.len()..end].splitn(2, |byte| *byte == b';');
    let text = answer.last().and_then(|text| BASE64.decode(text).ok());
    let text = text.and_then(|bytes| String::from_utf8(bytes).ok());
    Step::Clipboard(len, text)
}

fn plain(first: u8, bytes: &[u8]) -> Step {
    let control = |c: u8| key(KeyCode::Char(char::from(c)), KeyModifiers::CONTROL);
    let event = match first {
        b'\r' => key(KeyCode::Enter, KeyModifiers::NONE),
        b'\t' => key(KeyCode::Tab, KeyModifiers::NONE),
        0x7f => key(KeyCode::Backspace, KeyModifiers::NONE),
        0 => control(b' '),
        0x01..=0x1a => control(first - 1 + b'a'),
        0x1b..=0x1f => control(first + 0x40),
        0x20..=0x7e => key(KeyCode::Char(char::from(first)), KeyModifiers::NONE),
        _ => return character(bytes),
    };
    Step::Took(1, Some(event))
}

fn character(bytes: &[u8]) -> Step {
    let head = &bytes[..bytes.len().min(4)];
    let valid = match std::str::from_utf8(head) {
        Ok(text) => text,
        Err(error) if error.valid_up_to() > 0 => {
            std::str::from_utf8(&head[..error.valid_up_to()]).unwrap_or_default()
        }
        Err(error) if error.error_len().is_none() => return Step::Cut,
        // No character: a terminal that does not speak UTF-8.
        Err(_) => return Step::Took(1, None),
    };
    let c = valid.chars().next();
    let len = c.map_or(1, char::len_utf8);
    Step::Took(len, c.map(|c| key(KeyCode::Char(c), KeyModifiers::NONE)))
}

/// Decodes what follows `ESC [` or `ESC O`.
fn control_sequence(introducer: u8, rest: &[u8]) -> Step {
    match (introducer, rest) {
        // An X10 mouse report.
        (b'[', [b'M', _, _, _, ..]) => return Step::Took(6, None),
        (b'[', [b'M', ..] | [b'[']) => return Step::Cut,
        // F1 to F5 on the Linux console.
        (b'[', [b'[', last @ b'A'..=b'E', ..]) => {
            return Step::Took(
                4,
                Some(key(KeyCode::F(last - b'A' + 1), KeyModifiers::NONE)),
            );
        }
        (b'[', [b'[', 0x20..=0x7e, ..]) => return Step::Took(4, None),
        _ => {}
    }
    // rxvt ends shifted keys with `$`, which elsewhere is an intermediate byte.
    let digits = rest.iter().take_while(|byte| byte.is_ascii_digit()).count();
    let dollar = (digits > 0 && rest.get(digits) == Some(&b'$')).then_some(digits);
    let Some(end) = dollar.or_else(|| rest.iter().position(|byte| !(0x20..0x40).contains(byte)))
    else {
        return Step::Cut;
    };
    let parameters = std::str::from_utf8(&rest[..end]).unwrap_or_default();
    let event = match (rest[end], parameters.strip_prefix('<')) {
        // The sequence was interrupted by another key.
        (..0x20 | 0x7f.., _) => return Step::Took(end + 2, None),
        _ if end > SEQUENCE_LEN_MAX => None,
        (last, _) if introducer == b'O' => keys::ss3(parameters, last).map(Event::Key),
        (last @ (b'M' | b'm'), Some(report)) => mouse(report, last == b'm'),
        (b'~', _) if parameters == "200" => return Step::Paste(end + 3),
        (b'I', _) if end == 0 => Some(Event::FocusGained),
        (b'O', _) if end == 0 => Some(Event::FocusLost),
        (last, _) => keys::csi(parameters, last).map(Event::Key),
    };
    Step::Took(end + 3, event)
}

/// Skips a control string, given the bytes after its escape. Without a terminator, it was a key
/// pressed with Alt.
fn control_string(rest: &[u8], alt: KeyModifiers) -> Step {
    let end = rest
        .iter()
        .position(u8::is_ascii_control)
        .unwrap_or(rest.len());
    match rest[end..] {
        [] | [0x1b] => Step::Cut,
        [0x07, ..] => Step::Took(end + 2, None),
        [0x1b, b'\\', ..] => Step::Took(end + 3, None),
        _ if is_unmistakable(rest) => Step::Took(end + 1, None),
        _ => with_alt(step(rest, alt), alt),
    }
}

/// Returns whether the bytes after an escape can only be the start of a sequence. Its end is then
/// awaited however slow the link is, so that it is not taken for text.
fn is_unmistakable(rest: &[u8]) -> bool {
    match rest {
        [b'[' | b'O', _, ..] | [b'P', _, b'|' | b'$' | b'+', ..] | [b'_', b'G', _, b'=', ..] => {
            true
        }
        [b']', b'0'..=b'9', tail @ ..] => tail.contains(&b';'),
        _ => false,
    }
}

fn numbers(parameters: &str) -> [u32; 3] {
    let mut numbers = [0; 3];
    for (number, text) in numbers.iter_mut().zip(parameters.split(';')) {
        // What follows a colon refines a parameter; its head is what counts.
        *number = text
            .split(':')
            .next()
            .and_then(|head| head.parse().ok())
            .unwrap_or(0);
    }
    numbers
}

fn mouse(report: &str, is_release: bool) -> Option<Event> {
    let [bits, x, y] = numbers(report);
    let button = match bits & 0b11 {
        0 => Some(MouseButton::Left),
        1 => Some(MouseButton::Middle),
        2 => Some(MouseButton::Right),
        _ => None,
    };
    let kind = match (bits & 0b1100_0000, bits & 32 != 0, button) {
        (0, true, Some(button)) => MouseEventKind::Drag(button),
        (0, true, None) => MouseEventKind::Moved,
        (0, false, Some(button)) if is_release => MouseEventKind::Up(button),
        (0, false, Some(button)) => MouseEventKind::Down(button),
        (64, _, Some(MouseButton::Left)) => MouseEventKind::ScrollUp,
        (64, _, Some(MouseButton::Middle)) => MouseEventKind::ScrollDown,
        (64, _, Some(MouseButton::Right)) => MouseEventKind::ScrollLeft,
        (64, _, None) => MouseEventKind::ScrollRight,
        _ => return None,
    };
    let mut modifiers = KeyModifiers::NONE;
    for (bit, modifier) in [
        (4, KeyModifiers::SHIFT),
        (8, KeyModifiers::ALT),
        (16, KeyModifiers::CONTROL),
    ] {
        if bits & bit != 0 {
            modifiers |= modifier;
        }
    }
    let cell = |n: u32| u16::try_from(n.saturating_sub(1)).unwrap_or(u16::MAX);
    Some(Event::Mouse(MouseEvent {
        kind,
        column: cell(x),
        row: cell(y),
        modifiers,
    }))
}

#[cfg(test)]
mod tests {
    use apex_replica::model::term::mode;

    use super::*;
    use crate::tui::convert;

    fn decode(bytes: &[u8]) -> Vec<Event> {
        let mut events = Vec::new();
        let mut decoder = Decoder::default();
        decoder.push(bytes, &mut events);
        decoder.flush(&mut events);
        events
    }

    #[test]
    fn what_a_terminal_sent_is_sent_on() {
        let sent: [&[u8]; 24] = [
            b"a",
            "漢".as_bytes(),
            b"\r",
            b"\t",
            b"\x7f",
            b"\x03",
            b"\x00",
            b"\x1c",
            b"\x1f",
            b"\x1bx",
            b"\x1b[A",
            b"\x1b[1;5C",
            b"\x1b[1;2H",
            b"\x1b[F",
            b"\x1b[3~",
            b"\x1b[5;3~",
            b"\x1bOP",
            b"\x1bOS",
            b"\x1b[1;2S",
            b"\x1b[15~",
            b"\x1b[24;5~",
            b"\x1b[Z",
            b"\x1b\x7f",
            b"\x1b\r",
        ];
        for bytes in sent {
            let events = decode(bytes);
            let [Event::Key(event)] = events[..] else {
                panic!("{bytes:?}: {events:?}");
            };
            assert_eq!(convert::key(event).unwrap().encode(0), bytes, "{event:?}");
        }
        let up = KeyEvent::new(KeyCode::Up, KeyModifiers::NONE);
        assert_eq!(
            convert::key(up).unwrap().encode(mode::CURSOR_KEYS),
            b"\x1bOA"
        );
    }

    #[test]
    fn keys_are_decoded_with_their_modifiers() {
        use KeyCode::{Backspace, Char, Delete, Down, Enter, Esc, F, Home, PageUp, Right, Tab, Up};
        const NONE: KeyModifiers = KeyModifiers::NONE;
        const ALT: KeyModifiers = KeyModifiers::ALT;
        const CONTROL: KeyModifiers = KeyModifiers::CONTROL;
        for (bytes, code, modifiers) in [
            (b"a".as_slice(), Char('a'), NONE),
            ("漢".as_bytes(), Char('漢'), NONE),
            (b"\r", Enter, NONE),
            (b"\n", Char('j'), CONTROL),
            (b"\t", Tab, NONE),
            (b"\x7f", Backspace, NONE),
            (b"\x13", Char('s'), CONTROL),
            (b"\x1b", Esc, NONE),
            (b"\x1b\r", Enter, ALT),
            (b"\x1bl", Char('l'), ALT),
            (b"\x1b[A", Up, NONE),
            (b"\x1bOB", Down, NONE),
            (b"\x1b[1;5C", Right, CONTROL),
            (b"\x1b[1;4A", Up, ALT.union(KeyModifiers::SHIFT)),
            (b"\x1b\x1b[A", Up, ALT),
            (b"\x1b[1~", Home, NONE),
            (b"\x1b[3~", Delete, NONE),
            (b"\x1b[5;2~", PageUp, KeyModifiers::SHIFT),
            (b"\x1b[15~", F(5), NONE),
            (b"\x1bOQ", F(2), NONE),
            (b"\x1b[13;3u", Enter, ALT),
            (b"\x1b[27;5;13~", Enter, CONTROL),
            (b"\x1b[27u", Esc, NONE),
            (b"\x1b[105;5u", Char('i'), CONTROL),
            (b"\x1b[57414u", Enter, NONE),
            (b"\x1b[57419;5u", Up, CONTROL),
            (b"\x1b[57401u", Char('2'), NONE),
            (b"\x1b[", Char('['), ALT),
        ] {
            assert_eq!(decode(bytes), [key(code, modifiers)], "{bytes:?}");
        }
    }

    #[test]
    fn sequences_may_be_cut_anywhere() {
        let whole = b"x\x1b[1;5C\xe6\xbc\xa2\x1b[<0;3;4M\x1b[200~a\x1b[31mb\r\x1b[201~\x1bl";
        let expect = decode(whole);
        assert_eq!(expect.len(), 6);
        assert_eq!(expect[4], Event::Paste("a\u{1b}[31mb\r".into()));
        for cut in 0..whole.len() {
            let mut events = Vec::new();
            let mut decoder = Decoder::default();
            decoder.push(&whole[..cut], &mut events);
            decoder.push(&whole[cut..], &mut events);
            assert_eq!(events, expect, "cut at {cut}");
        }
        let mut events = Vec::new();
        let mut decoder = Decoder::default();
        whole
            .iter()
            .for_each(|byte| decoder.push(&[*byte], &mut events));
        assert_eq!(events, expect);
    }

    #[test]
    fn mice_report_buttons_motion_and_wheels() {
        for (bytes, kind, modifiers) in [
            (
                "\x1b[<0;3;4M",
                MouseEventKind::Down(MouseButton::Left),
                KeyModifiers::NONE,
            ),
            (
                "\x1b[<2;3;4m",
                MouseEventKind::Up(MouseButton::Right),
                KeyModifiers::NONE,
            ),
            (
                "\x1b[<33;3;4M",
                MouseEventKind::Drag(MouseButton::Middle),
                KeyModifiers::NONE,
            ),
            (
                "\x1b[<65;3;4M",
                MouseEventKind::ScrollDown,
                KeyModifiers::NONE,
            ),
            (
                "\x1b[<66;3;4M",
                MouseEventKind::ScrollLeft,
                KeyModifiers::NONE,
            ),
            (
                "\x1b[<67;3;4M",
                MouseEventKind::ScrollRight,
                KeyModifiers::NONE,
            ),
            (
                "\x1b[<16;3;4M",
                MouseEventKind::Down(MouseButton::Left),
                KeyModifiers::CONTROL,
            ),
        ] {
            let expect = Event::Mouse(MouseEvent {
                kind,
                column: 2,
                row: 3,
                modifiers,
            });
            assert_eq!(decode(bytes.as_bytes()), [expect], "{bytes:?}");
        }
    }

    #[test]
    fn the_clipboard_comes_apart_from_the_keys_and_may_be_cut_anywhere() {
        let whole = b"a\x1b]52;c;w6kK\x07b\x1b]52;;aGk=\x1b\\c\x1b]52;c;/w==\x07\x1b[I\x1b[O";
        for cut in 0..whole.len() {
            let (mut events, mut decoder) = (Vec::new(), Decoder::default());
            decoder.push(&whole[..cut], &mut events);
            let first = decoder.take_clipboard();
            decoder.push(&whole[cut..], &mut events);
            let typed = ['a', 'b', 'c'].map(|c| key(KeyCode::Char(c), KeyModifiers::NONE));
            let expect = [&typed[..], &[Event::FocusGained, Event::FocusLost]].concat();
            assert_eq!(events, expect, "cut at {cut}");
            let last = decoder.take_clipboard().or(first);
            assert_eq!(last.as_deref(), Some("hi"), "cut at {cut}");
        }
    }

    #[test]
    fn a_bracket_with_alt_is_a_key_once_nothing_follows() {
        let alt = key(KeyCode::Char(']'), KeyModifiers::ALT);
        assert_eq!(decode(b"\x1b]"), std::slice::from_ref(&alt));
        let five = key(KeyCode::Char('5'), KeyModifiers::NONE);
        assert_eq!(decode(b"\x1b]5"), [alt.clone(), five]);
        let x = key(KeyCode::Char('x'), KeyModifiers::NONE);
        assert_eq!(decode(b"\x1b]x"), [alt, x]);
    }

    #[test]
    fn nonsense_is_passed_over() {
        assert_eq!(
            decode(b"\xffa"),
            [key(KeyCode::Char('a'), KeyModifiers::NONE)]
        );
        assert_eq!(
            decode(b"\x1b[?1;2ca"),
            [key(KeyCode::Char('a'), KeyModifiers::NONE)]
        );
        assert!(decode(&[b"\x1b[".as_slice(), &[b'1'; 100]].concat()).is_empty());
        assert_eq!(decode(b"\x1b[12;"), []);
    }
}
