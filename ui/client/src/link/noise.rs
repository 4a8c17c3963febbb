//! Finds the lines that are meant for apex in whatever a server's login scripts print.

use apex_replica::protocol::wire::{MAGIC, NOISE_LEN_MAX};
use memchr::memmem;
use tokio::io::{AsyncRead, AsyncReadExt as _};

/// Starts a line for apex. A kind and a colon follow.
const MARK: &[u8] = b"\napex-";
const READ_LEN: usize = 64 << 10;
/// How much noise is kept for an error message. A link accepts that much before the magic.
const KEPT_LEN: usize = NOISE_LEN_MAX / 2;
/// A login that prints more is taken to print for ever.
const SKIPPED_LEN_MAX: usize = 256 << 20;

/// The output of ssh, up to a daemon's greeting.
#[derive(Debug)]
pub(super) struct Noise {
    /// The end of what followed the last line for apex, from that line's newline.
    bytes: Vec<u8>,
    skipped_len: usize,
    /// The path of the server's apex.
    pub(super) program: Option<String>,
    pub(super) warning: Option<String>,
}

impl Noise {
    pub(super) fn new() -> Self {
        Self {
            bytes: b"\n".into(),
            skipped_len: 0,
            program: None,
            warning: None,
        }
    }

    /// Returns what has been read since the last line for apex, or its end.
    pub(super) fn rest(&self) -> &[u8] {
        self.bytes.strip_prefix(b"\n").unwrap_or(&self.bytes)
    }

    /// Returns a script's next reply, or `None` if the output ends or a daemon answers.
    pub(super) async fn read_reply(&mut self, mut from: impl AsyncRead + Unpin) -> Option<String> {
        let mut chunk = vec![0; READ_LEN];
        loop {
            if let Some(reply) = self.take_reply() {
                return Some(reply);
            }
            let magic = memmem::find(&self.bytes, &MAGIC);
            let skipped = magic.unwrap_or(self.bytes.len()).saturating_sub(KEPT_LEN);
            self.bytes.drain(..skipped);
            self.skipped_len += skipped;
            if magic.is_some() || self.is_endless() {
                return None;
            }
            let len = from.read(&mut chunk).await.ok().filter(|len| *len > 0)?;
            self.bytes.extend(&chunk[..len]);
        }
    }

    pub(super) const fn is_endless(&self) -> bool {
        self.skipped_len > SKIPPED_LEN_MAX
    }

    fn take_reply(&mut self) -> Option<String> {
        let mut start = 0;
        loop {
            start += memmem::find(&self.bytes[start..], MARK)? + MARK.len();
            let end = start + memchr::memchr(b'\n', &self.bytes[start..])?;
            let line = String::from_utf8_lossy(&self.bytes[start..end]);
            let (kind, text) = line.split_once(':').unwrap_or_default();
            let (mut reply, text) = (None, Some(text.trim().to_owned()));
            match kind {
                "reply" => reply = text,
                "program" => self.program = text,
                "warning" => self.warning = text,
                _ => continue,
            }
            self.bytes.drain(..end);
            if reply.is_some() {
                return reply;
            }
            start = 0;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn replies_notes_and_the_greeting_are_found_in_any_amount_of_noise() {
        for len in [0, 1, READ_LEN - 8, READ_LEN, 3 << 20] {
            let noise = "apex-other: x\n".to_owned() + &"y".repeat(len);
            let text = format!(
                "{noise}\napex-program: a b\napex-reply: 1\napex-reply:\napex-warning: w\n{noise}"
            );
            let output = [text.as_bytes(), &MAGIC].concat();
            let (mut noise, mut from) = (Noise::new(), &output[..]);
            for reply in [Some("1"), Some(""), None] {
                assert_eq!(noise.read_reply(&mut from).await.as_deref(), reply);
            }
            assert!(noise.rest().ends_with(&MAGIC) && noise.rest().len() <= NOISE_LEN_MAX);
            assert_eq!(noise.program.unwrap(), "a b");
            assert_eq!(noise.warning.unwrap(), "w");
        }
    }
}
