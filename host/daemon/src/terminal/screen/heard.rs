//! What programs say in sequences that the emulator passes over: where prompts stand (OSC 133),
//! which directory they are in (OSC 7), and notifications.

use std::os::unix::ffi::OsStringExt as _;
use std::path::PathBuf;

use memchr::memmem;

use super::notifications::Notifications;
use crate::storage::files;

/// What a sequence begins with.
const START: &[u8] = b"\x1b]";
/// Longest sequence that is waited for, in bytes.
const SEQUENCE_LEN_MAX: usize = 4096;

/// What a program said.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Heard {
    /// A prompt begins here.
    Prompt,
    /// It is in this directory, on this machine.
    Directory(String),
    /// A message for the user.
    Notification(String),
}

/// Finds such sequences in a stream that is cut anywhere.
#[derive(Debug, Default)]
pub(super) struct Listener {
    /// The beginning of a sequence whose end has not come.
    cut: Vec<u8>,
    notifications: Notifications,
}

impl Listener {
    /// Returns the next thing that a program said, and how many bytes there are up to its end.
    pub(super) fn next(&mut self, bytes: &[u8]) -> Option<(usize, Heard)> {
        let mut from = 0;
        if !self.cut.is_empty() {
            let before = self.cut.len();
            self.cut.extend(bytes.iter().take(SEQUENCE_LEN_MAX));
            match find(&self.cut, &mut self.notifications) {
                Found::Whole(end, heard) => {
                    self.cut.clear();
                    from = end.saturating_sub(before);
                    if let Some(heard) = heard {
                        return Some((from, heard));
                    }
                }
                Found::Cut if self.cut.len() < SEQUENCE_LEN_MAX => return None,
                Found::Cut | Found::None => self.cut.clear(),
            }
        }
        while let Some(at) = memmem::find(&bytes[from..], START) {
            from += at;
            match find(&bytes[from..], &mut self.notifications) {
                Found::Whole(end, Some(heard)) => return Some((from + end, heard)),
                Found::Whole(end, None) => from += end,
                Found::Cut if bytes.len() - from < SEQUENCE_LEN_MAX => {
                    self.cut.extend_from_slice(&bytes[from..]);
                    return None;
                }
                Found::Cut | Found::None => from += START.len(),
            }
        }
        if bytes.last() == Some(&0x1b) {
            self.cut.push(0x1b);
        }
        None
    }
}

/// What bytes begin with.
enum Found {
    /// A sequence of so many bytes, and what it says.
    Whole(usize, Option<Heard>),
    /// The beginning of one.
    Cut,
    /// None.
    None,
}

fn find(bytes: &[u8], notifications: &mut Notifications) -> Found {
    let Some(text) = bytes.strip_prefix(START) else {
        return if START.starts_with(bytes) {
            Found::Cut
        } else {
            Found::None
        };
    };
    // It ends with BEL, or with an escape and a backslash; another control character calls it off,
    // except for the line breaks and tabs that a notification may contain.
    let is_end = |byte: &u8| *byte < b' ' && !byte.is_ascii_whitespace();
    let Some(end) = text.iter().position(is_end) else {
        return Found::Cut;
    };
    let len = match &text[end..] {
        [0x07, ..] => end + 1,
        [0x1b, b'\\', ..] => end + 2,
        [0x1b] => return Found::Cut,
        _ => return Found::Whole(START.len() + end, None),
    };
    let text = &text[..end];
    let heard = if text.starts_with(b"133;A") {
        Some(Heard::Prompt)
    } else if let Some(address) = text.strip_prefix(b"7;") {
        directory(address).map(Heard::Directory)
    } else {
        notifications.read(text).map(Heard::Notification)
    };
    Found::Whole(START.len() + len, heard)
}

/// Returns the directory of `file://HOST/PATH`, if that is on this machine.
fn directory(address: &[u8]) -> Option<String> {
    let rest = address.strip_prefix(b"file://")?;
    let slash = rest.iter().position(|byte| *byte == b'/')?;
    let (host, path) = rest.split_at(slash);
    let own = apex_sys::process::hostname();
    let is_here = matches!(host, b"" | b"localhost") || host == own.as_bytes();
    let mut bytes = Vec::with_capacity(path.len());
    let mut rest = path;
    while let Some((first, behind)) = rest.split_first() {
        let code = behind
            .get(..2)
            .and_then(|code| std::str::from_utf8(code).ok());
        let code = code.and_then(|code| u8::from_str_radix(code, 16).ok());
        match code.filter(|_| *first == b'%') {
            Some(byte) => {
                bytes.push(byte);
                rest = &behind[2..];
            }
            None => {
                bytes.push(*first);
                rest = behind;
            }
        }
    }
    let path = PathBuf::from(std::ffi::OsString::from_vec(bytes));
    is_here.then(|| files::name_of(&path))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns what is heard, each with the text before its end.
    fn heard(bytes: &[u8], piece: usize) -> Vec<(usize, Heard)> {
        let mut listener = Listener::default();
        let mut all = Vec::new();
        let mut before = 0;
        for bytes in bytes.chunks(piece) {
            let mut rest = bytes;
            while let Some((end, heard)) = listener.next(rest) {
                all.push((before + bytes.len() - rest.len() + end, heard));
                rest = &rest[end..];
            }
            before += bytes.len();
        }
        all
    }

    #[test]
    fn prompts_and_directories_are_heard_however_the_stream_is_cut() {
        let stream =
            b"x\x1b]0;a title\x07\x1b]133;A\x07$ ls\r\n\x1b]7;file://localhost/a%20b\x1b\\\
            \x1b[1m\x1b]133;A;k=s\x1b\\\x1b]7;file://elsewhere/c\x07";
        let whole = heard(stream, stream.len());
        let said: Vec<&Heard> = whole.iter().map(|(_, heard)| heard).collect();
        let directory = Heard::Directory("/a b".into());
        assert_eq!(said, [&Heard::Prompt, &directory, &Heard::Prompt]);
        assert!(stream[..whole[0].0].ends_with(b"133;A\x07"));
        for piece in 1..stream.len() {
            assert_eq!(heard(stream, piece), whole, "pieces of {piece}");
        }
    }

    #[test]
    fn a_notification_is_heard_once_however_the_stream_is_cut() {
        let stream = b"\x1b]99;d=0;a\x1b\\\x1b]99;p=body;b\r\nc\x07";
        for piece in 1..=stream.len() {
            let expected = (stream.len(), Heard::Notification("a: b c".into()));
            assert_eq!(heard(stream, piece), [expected], "pieces of {piece}");
        }
    }

    #[test]
    fn a_sequence_without_an_end_is_given_up() {
        let mut stream = b"\x1b]133;".to_vec();
        stream.extend([b'x'; 2 * SEQUENCE_LEN_MAX]);
        stream.extend(b"\x1b]133;A\x07");
        for piece in [1, 1000, 100_000] {
            assert_eq!(heard(&stream, piece).len(), 1, "pieces of {piece}");
        }
    }
}
