//! Counts of CRLFs and escaped bytes, which a text keeps up so that it is never scanned for them.

/// In UTF-8, every escape starts with this byte, which is rare otherwise.
const ESCAPE_LEAD: u8 = 0xF4;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Census {
    /// An edit beside a lone CR can make a CRLF.
    cr_count: usize,
    pub(super) crlf_count: usize,
    pub(super) escape_count: usize,
}

impl Census {
    pub(super) fn of<'a, I: IntoIterator<Item = &'a str>>(pieces: I) -> Self {
        let mut census = Self::default();
        let mut is_after_cr = false;
        for piece in pieces.into_iter().filter(|it| !it.is_empty()) {
            let bytes = piece.as_bytes();
            census.crlf_count += usize::from(is_after_cr && piece.starts_with('\n'));
            for at in memchr::memchr2_iter(b'\r', ESCAPE_LEAD, bytes) {
                let rest = &bytes[at..];
                census.cr_count += usize::from(rest[0] == b'\r');
                census.crlf_count += usize::from(rest.starts_with(b"\r\n"));
                census.escape_count +=
                    usize::from(matches!(rest, [ESCAPE_LEAD, 0x8F, 0xBA | 0xBB, ..]));
            }
            is_after_cr = piece.ends_with('\r');
        }
        census
    }

    /// Returns whether an edit that inserts this text can change the counts.
    #[inline]
    pub(super) fn may_change(self, inserted: &str) -> bool {
        self != Self::default()
            || match inserted.as_bytes() {
                [] => false,
                [byte] => *byte == b'\r',
                bytes => memchr::memchr2(b'\r', ESCAPE_LEAD, bytes).is_some(),
            }
    }

    /// Accounts for a part of the text that has changed.
    pub(super) const fn replace(&mut self, old: Self, new: Self) {
        self.cr_count = self.cr_count - old.cr_count + new.cr_count;
        self.crlf_count = self.crlf_count - old.crlf_count + new.crlf_count;
        self.escape_count = self.escape_count - old.escape_count + new.escape_count;
    }
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString as _;

    use crate::dice::Dice;
    use crate::text::{ESCAPES, Span, Text};

    #[test]
    fn counts_and_lines_after_any_edits_are_those_of_a_scan() {
        let mut dice = Dice(1);
        let long = "é\r\nb\n".repeat(200);
        let pieces = [
            "",
            "a",
            "\r",
            "\n",
            "\r\n",
            "\u{FEFF}",
            "\u{10FE7F}\u{10FF00}",
            "\u{10FE80}\u{10FEFF}",
        ];
        for round in 0..200 {
            let mut text = Text::from(if round % 10 == 0 { long.as_str() } else { "" });
            for _ in 0..30 {
                let q = dice.below(text.len() + 1);
                let span = Span::new(q, q + dice.below(3)).clamped(text.len());
                text.replace(span, dice.pick(&pieces));
                let whole = text.to_string();
                assert_eq!(text, Text::from(whole.as_str()));
                assert_eq!(text.census.crlf_count, whole.matches("\r\n").count());
                let escapes = whole.chars().filter(|c| ESCAPES.contains(c));
                assert_eq!(text.census.escape_count, escapes.count());
                let q = dice.below(text.len() + 2);
                let start = text.align(text.line_start(text.line_of(q)));
                assert_eq!(
                    text.line_content(q),
                    Span::new(start, text.align(text.line_end(q)))
                );
            }
        }
    }
}
