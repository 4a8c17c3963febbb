//! Reads the three kinds of notification sequences: iTerm2's OSC 9, urxvt's OSC 777 and kitty's
//! OSC 99.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD as BASE64;

/// The most characters of a title or a body.
const CHAR_COUNT_MAX: usize = 200;
/// The most bytes that are collected of a title or a body that arrives in parts.
const PARTS_LEN_MAX: usize = 4 * CHAR_COUNT_MAX;

/// Turns sequences into notifications. It holds the unfinished one of OSC 99.
#[derive(Debug, Default)]
pub(super) struct Notifications {
    id: Vec<u8>,
    title: Vec<u8>,
    body: Vec<u8>,
}

impl Notifications {
    /// Reads the text of an OSC sequence. Returns the notification that it completes.
    pub(super) fn read(&mut self, sequence: &[u8]) -> Option<String> {
        match split(sequence, b';') {
            // ConEmu's commands start with a number. Among them are progress and the directory.
            (b"9", text) if split(text, b';').0.iter().all(u8::is_ascii_digit) => None,
            (b"9", text) => line(text, b""),
            (b"777", text) => {
                let (title, body) = split(text.strip_prefix(b"notify;")?, b';');
                line(title, body)
            }
            (b"99", text) => self.read_part(text),
            _ => None,
        }
    }

    fn read_part(&mut self, text: &[u8]) -> Option<String> {
        let (metadata, payload) = split(text, b';');
        let value = |key: &[u8]| {
            let mut pairs = metadata
                .split(|byte| *byte == b':')
                .map(|it| split(it, b'='));
            pairs.find(|(name, _)| *name == key).map(|(_, value)| value)
        };
        let id = value(b"i").unwrap_or_default();
        if id != self.id {
            *self = Self::default();
            self.id = id.into();
        }
        let part = match value(b"p") {
            None | Some(b"title") => Some(&mut self.title),
            Some(b"body") => Some(&mut self.body),
            Some(b"icon" | b"buttons") => None,
            // A query, or a request to close a notification.
            Some(_) => return None,
        };
        if let Some(part) = part {
            match value(b"e") {
                Some(b"1") => {
                    part.extend(BASE64.decode(split(payload, b'=').0).unwrap_or_default());
                }
                _ => part.extend(payload),
            }
            part.truncate(PARTS_LEN_MAX);
        }
        if matches!(value(b"d"), Some(b"0")) {
            return None;
        }
        let whole = std::mem::take(self);
        line(&whole.title, &whole.body)
    }
}

/// Splits at the first separator. Without one, the second part is empty.
fn split(bytes: &[u8], separator: u8) -> (&[u8], &[u8]) {
    match memchr::memchr(separator, bytes) {
        Some(at) => (&bytes[..at], &bytes[at + 1..]),
        None => (bytes, &[]),
    }
}

/// Joins a title and a body into a line without control characters, unless both are blank.
fn line(title: &[u8], body: &[u8]) -> Option<String> {
    let clean = |bytes: &[u8]| -> String {
        let text = String::from_utf8_lossy(bytes).replace(char::is_control, " ");
        let words: Vec<&str> = text.split_whitespace().collect();
        words.join(" ").chars().take(CHAR_COUNT_MAX).collect()
    };
    let mut parts = vec![clean(title), clean(body)];
    parts.retain(|part| !part.is_empty());
    (!parts.is_empty()).then(|| parts.join(": "))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reads sequences that are separated by `|`.
    fn read(sequences: &str) -> Vec<String> {
        let mut notifications = Notifications::default();
        let read = |sequence: &str| notifications.read(sequence.as_bytes());
        sequences.split('|').filter_map(read).collect()
    }

    #[test]
    fn each_kind_gives_one_clean_line() {
        for (sequences, expected) in [
            (
                "9;3 tests failed; see the log",
                "3 tests failed; see the log",
            ),
            (
                "777;notify;Build;done; 2 warnings",
                "Build: done; 2 warnings",
            ),
            ("777;notify;Build", "Build"),
            ("99;;Hello", "Hello"),
            (
                "99;i=1:d=0;Bu|99;i=1:d=0;ild|99;i=1:p=body;done",
                "Build: done",
            ),
            ("99;i=1:d=0;lost|99;i=2:d=0;kept|99;i=2:p=icon;x", "kept"),
            ("99;e=1;YQobWzJKYg==", "a [2Jb"),
            ("9;a\u{9b}2Jb", "a 2Jb"),
        ] {
            assert_eq!(read(sequences), [expected], "{sequences}");
        }
    }

    #[test]
    fn progress_queries_and_blanks_are_not_notifications() {
        let others =
            "9;4;1;50|9;4|9;9;/tmp|9;12|9;|9; |777;precmd|99;i=1:p=?;|99;p=close;|99;e=1;!";
        assert_eq!(read(others), [""; 0]);
    }

    #[test]
    fn a_notification_in_endless_parts_is_cut_off() {
        let parts = "99;d=0;0123456789|".repeat(1000) + "99;;";
        assert_eq!(read(&parts), ["0123456789".repeat(20)]);
    }
}
