//! Tracks the incomplete escape sequence or character at the end of the output so far.

/// The most bytes kept of one sequence.
const LEN_MAX: usize = 4096;
const ESCAPE: u8 = 0x1b;

#[derive(Debug, Default)]
pub(super) struct Unfinished(Vec<u8>);

impl Unfinished {
    pub(super) fn bytes(&self) -> &[u8] {
        &self.0
    }

    pub(super) fn push(&mut self, mut output: &[u8]) {
        // An escape ends any earlier sequence.
        if let Some(at) = memchr::memrchr(ESCAPE, output) {
            self.0 = vec![ESCAPE];
            output = &output[at + 1..];
        }
        while self.0.first() == Some(&ESCAPE) {
            let Some((byte, rest)) = output.split_first() else {
                return;
            };
            output = rest;
            if self.is_ended_by(*byte) {
                self.0.clear();
            } else if *byte >= b' ' && self.0.len() < LEN_MAX {
                self.0.push(*byte);
            }
        }
        self.0.extend(&output[output.len().saturating_sub(3)..]);
        let start = self.0.iter().rposition(|byte| *byte >= 0xc0);
        let start = start.filter(|start| {
            str::from_utf8(&self.0[*start..]).is_err_and(|error| error.error_len().is_none())
        });
        self.0.drain(..start.unwrap_or(self.0.len()));
    }

    fn is_ended_by(&self, byte: u8) -> bool {
        match (self.0.get(1), byte) {
            // CAN and SUB.
            (_, 0x18 | 0x1a) => true,
            (Some(b'['), _) => matches!(byte, b'@'..=b'~'),
            (Some(b']'), _) => byte == 0x07,
            (Some(b'P' | b'X' | b'^' | b'_'), _)
            | (None, b'[' | b']' | b'P' | b'X' | b'^' | b'_') => false,
            _ => matches!(byte, b'0'..=b'~'),
        }
    }
}
