//! Splits a server's output into messages by their `Content-Length` headers.

use std::mem::take;

/// Longer messages are skipped without being stored.
pub const MESSAGE_LEN_MAX: usize = 32 << 20;
const HEADER_LEN_MAX: usize = 4096;

/// One result of decoding.
#[derive(Debug, PartialEq, Eq)]
pub enum Frame {
    /// The body of a message.
    Message(Vec<u8>),
    /// A message of this many bytes is being skipped.
    TooLarge(u64),
    /// This text appeared instead of a header. The rest of the stream cannot be decoded.
    BadHeader(String),
}

/// Decodes the framing of language servers and debug adapters, in pieces of any size.
#[derive(Default)]
pub struct Decoder {
    bytes: Vec<u8>,
    state: State,
}

#[derive(Clone, Copy, Default)]
enum State {
    #[default]
    Header,
    Body {
        len: usize,
    },
    Skip {
        remaining: u64,
    },
}

impl Decoder {
    /// Consumes `input` up to the end of the next frame, or all of it if the frame is incomplete.
    pub fn next(&mut self, input: &mut &[u8]) -> Option<Frame> {
        loop {
            match self.state {
                State::Header => {
                    self.bytes.push(*input.split_off_first()?);
                    let is_complete = self.bytes.ends_with(b"\r\n\r\n")
                        || self.bytes.ends_with(b"\n\n")
                        || self.bytes.len() > HEADER_LEN_MAX;
                    if is_complete && let Some(failure) = self.start_body() {
                        return Some(failure);
                    }
                }
                State::Body { len } => {
                    let count = input.len().min(len - self.bytes.len());
                    self.bytes.extend_from_slice(input.split_off(..count)?);
                    if self.bytes.len() < len {
                        return None;
                    }
                    self.state = State::Header;
                    return Some(Frame::Message(take(&mut self.bytes)));
                }
                State::Skip { remaining } => {
                    let count = remaining.min(input.len() as u64);
                    *input = &input[count as usize..];
                    if count < remaining {
                        self.state = State::Skip {
                            remaining: remaining - count,
                        };
                        return None;
                    }
                    self.state = State::Header;
                }
            }
        }
    }

    fn start_body(&mut self) -> Option<Frame> {
        let bytes = take(&mut self.bytes);
        let header = String::from_utf8_lossy(&bytes);
        let len = header.lines().find_map(|line| {
            let (name, value) = line.split_once(':')?;
            let is_length = name.trim().eq_ignore_ascii_case("content-length");
            value.trim().parse::<u64>().ok().filter(|_| is_length)
        });
        match len {
            None => Some(Frame::BadHeader(header.trim().chars().take(80).collect())),
            Some(len) if len > MESSAGE_LEN_MAX as u64 => {
                self.state = State::Skip { remaining: len };
                Some(Frame::TooLarge(len))
            }
            Some(len) => {
                self.bytes.reserve_exact(len as usize);
                self.state = State::Body { len: len as usize };
                None
            }
        }
    }
}

/// Returns a message with its header.
pub fn encode(body: &str) -> Vec<u8> {
    format!("Content-Length: {}\r\n\r\n{body}", body.len()).into_bytes()
}

/// Replaces each escaped surrogate in JSON that lacks its other half with U+FFFD.
pub fn without_surrogates(json: &str) -> Vec<u8> {
    let half = |bytes: &[u8]| match bytes {
        [b'\\', b'u', b'd' | b'D', digit, _, _, ..] => char::from(*digit).to_digit(16),
        _ => None,
    };

    let mut bytes = json.as_bytes().to_vec();
    let mut index = 0;
    while index < bytes.len() {
        index += match half(&bytes[index..]) {
            Some(0x8..=0xb) if matches!(half(&bytes[index + 6..]), Some(0xc..)) => 12,
            Some(0x8..) => {
                bytes[index + 2..index + 6].copy_from_slice(b"fffd");
                6
            }
            _ if bytes[index] == b'\\' => 2,
            _ => 1,
        };
    }
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_lone_surrogates_are_replaced() {
        let repaired = without_surrogates(r"\ud83d\ud83d\uDE00\ude00 \\ud83d \ud7ff \ud83d");
        assert_eq!(repaired, br"\ufffd\ud83d\uDE00\ufffd \\ud83d \ud7ff \ufffd");
    }

    fn decode(stream: &[u8], piece_len: usize) -> Vec<Frame> {
        let (mut decoder, mut frames) = (Decoder::default(), Vec::new());
        for mut piece in stream.chunks(piece_len) {
            frames.extend(std::iter::from_fn(|| decoder.next(&mut piece)));
        }
        frames
    }

    #[test]
    fn messages_survive_any_split() {
        let second = b"Content-Type: x\r\ncontent-length:2\r\n\r\n{}".to_vec();
        let stream = [encode("\"😀\""), second].concat();
        for piece_len in 1..=stream.len() {
            let expected = ["\"😀\"", "{}"].map(|body| Frame::Message(body.into()));
            assert_eq!(decode(&stream, piece_len), expected);
        }
    }

    #[test]
    fn decoding_continues_after_an_oversized_message() {
        let stream = [encode(&"x".repeat(MESSAGE_LEN_MAX + 1)), encode("1")].concat();
        let skipped = Frame::TooLarge(MESSAGE_LEN_MAX as u64 + 1);
        assert_eq!(
            decode(&stream, 65_536),
            [skipped, Frame::Message("1".into())]
        );
    }

    #[test]
    fn other_output_is_quoted() {
        for text in ["usage: server", "Content-Length: -1"] {
            let frames = decode(format!("{text}\r\n\r\n").as_bytes(), 7);
            assert_eq!(frames, [Frame::BadHeader(text.into())]);
        }
    }
}
