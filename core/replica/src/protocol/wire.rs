//! The bytes of messages: a first frame that never changes, then length-prefixed frames.
//!
//! A frame is `length: u32 LE` (of what follows), `kind: u16 LE`, and a postcard payload.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use miniz_oxide::{deflate, inflate};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::limits;
use crate::model::entry::APPLY_VERSION;
use crate::protocol::{ClientMessage, ServerMessage};
use crate::stored::InvalidEntry;

/// What every stream begins with; chosen so that no text or shell noise contains it.
pub const MAGIC: [u8; 8] = *b"\x00apex\x0e\r\n";
/// The number of the protocol, which both sides must have. It rises with the first change to a
/// message after a release, which a test notices. The last release has protocol 2.
pub const PROTOCOL: u16 = 5;
/// Most bytes of noise (a shell's start-up output) before the magic.
pub const NOISE_LEN_MAX: usize = 64 << 10;

/// Kind of a frame with a [`ClientMessage`].
const KIND_CLIENT: u16 = 0x8001;
/// Kind of a frame with a [`ServerMessage`].
const KIND_SERVER: u16 = 0x8002;
/// Kind of a frame whose payload is whole frames of other kinds, compressed with DEFLATE.
const KIND_COMPRESSED: u16 = 0x8005;
/// The fastest level, which keeps up with a local network.
const COMPRESSION_LEVEL: u8 = 1;
/// The fewest bytes that are worth compressing. Keys and their echoes are shorter.
pub const COMPRESSED_LEN_MIN: usize = 1 << 10;
/// Number of the variant [`ServerMessage::Snapshot`].
const SNAPSHOT_VARIANT: u32 = 1;
/// Bytes of a frame's length and kind.
const HEADER_LEN: usize = 6;

/// The first frame in each direction: magic, `protocol: u16` twice, `apply: u32`, and a build
/// string of at most 255 bytes with its length before it. All numbers are little-endian. This never
/// changes, so that any two releases can tell which of them is newer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Preamble {
    /// The sender's [`PROTOCOL`].
    pub protocol: u16,
    /// The sender's version of `apply`.
    pub apply_version: u32,
    /// The sender's build, for people.
    pub build: String,
}

impl Preamble {
    /// Returns the preamble of this build.
    #[must_use]
    pub fn new(build: &str) -> Self {
        Self {
            protocol: PROTOCOL,
            apply_version: APPLY_VERSION,
            build: build.into(),
        }
    }

    /// Returns its bytes.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let build = &self.build.as_bytes()[..self.build.len().min(255)];
        let mut bytes = MAGIC.to_vec();
        bytes.extend(self.protocol.to_le_bytes());
        bytes.extend(self.protocol.to_le_bytes());
        bytes.extend(self.apply_version.to_le_bytes());
        bytes.push(u8::try_from(build.len()).unwrap_or(u8::MAX));
        bytes.extend(build);
        bytes
    }

    /// Returns whether it is of an earlier release than `other`, which it cannot work with.
    #[must_use]
    pub fn is_older_than(&self, other: &Self) -> bool {
        self.version() < other.version()
    }

    const fn version(&self) -> (u16, u32) {
        (self.protocol, self.apply_version)
    }

    /// Checks that `self` and a peer can work together.
    ///
    /// # Errors
    /// The two speak different protocols, or compute states differently.
    pub fn check(&self, peer: &Self) -> Result<(), WireError> {
        if self.version() == peer.version() {
            return Ok(());
        }
        Err(WireError::Version {
            ours: self.clone(),
            theirs: peer.clone(),
        })
    }
}

impl fmt::Display for Preamble {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} (protocol {}, apply {})",
            self.build, self.protocol, self.apply_version
        )
    }
}

/// What is wrong with the bytes of a peer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WireError {
    /// No magic within [`NOISE_LEN_MAX`] bytes; holds the start of what came instead.
    #[error(
        "the peer is not using the apex protocol; it sent {:?}",
        String::from_utf8_lossy(.0.get(..80).unwrap_or(.0))
    )]
    Magic(Vec<u8>),
    /// No common version.
    #[error("versions differ: this is {ours}, the peer is {theirs}")]
    Version {
        /// Ours.
        ours: Preamble,
        /// The peer's.
        theirs: Preamble,
    },
    /// A frame longer than [`limits::FRAME_LEN_MAX`], or shorter than its header.
    #[error(
        "invalid frame of {0} bytes; the length must be {HEADER_LEN} to {max} bytes",
        max = limits::FRAME_LEN_MAX
    )]
    Length(u64),
    /// A kind of frame that has no place here.
    #[error("received a frame of unknown kind {0:#06x}")]
    Kind(u16),
    /// A payload that is no message, or has bytes behind it.
    #[error("received a frame with an invalid message")]
    Payload,
}

impl From<InvalidEntry> for WireError {
    fn from(_: InvalidEntry) -> Self {
        Self::Payload
    }
}

/// A preamble, the noise before it and the bytes behind it.
pub type Found = (Preamble, Vec<u8>, Vec<u8>);

/// Finds a peer's preamble in what it sends, past noise.
#[derive(Clone, Debug, Default)]
pub struct PreambleReader {
    bytes: Vec<u8>,
}

impl PreambleReader {
    /// Takes bytes as they come. Returns the preamble, the noise before it and the bytes behind it
    /// once all of it is there.
    ///
    /// # Errors
    /// No magic within the limit.
    pub fn push(&mut self, bytes: &[u8]) -> Result<Option<Found>, WireError> {
        self.bytes.extend_from_slice(bytes);
        // Behind the limit it is not looked for, so that it does not matter how the bytes come.
        let looked_at = self.bytes.len().min(NOISE_LEN_MAX + MAGIC.len());
        let Some(start) = self.bytes[..looked_at]
            .windows(MAGIC.len())
            .position(|window| window == MAGIC)
        else {
            if self.bytes.len() >= NOISE_LEN_MAX + MAGIC.len() {
                return Err(WireError::Magic(core::mem::take(&mut self.bytes)));
            }
            return Ok(None);
        };
        let fields = &self.bytes[start + MAGIC.len()..];
        let [_, _, p0, p1, a0, a1, a2, a3, len, rest @ ..] = fields else {
            return Ok(None);
        };
        let Some((build, behind)) = rest.split_at_checked(usize::from(*len)) else {
            return Ok(None);
        };
        let preamble = Preamble {
            protocol: u16::from_le_bytes([*p0, *p1]),
            apply_version: u32::from_le_bytes([*a0, *a1, *a2, *a3]),
            build: String::from_utf8_lossy(build).into_owned(),
        };
        Ok(Some((
            preamble,
            self.bytes[..start].to_vec(),
            behind.to_vec(),
        )))
    }

    /// Returns what came so far, for the message when the peer ends without a magic.
    #[must_use]
    pub fn noise(&self) -> &[u8] {
        &self.bytes
    }
}

/// Returns the whole frame of a client's message.
#[must_use]
pub fn encode_client(message: &ClientMessage) -> Vec<u8> {
    frame(KIND_CLIENT, message)
}

/// Returns the whole frame of the daemon's message.
#[must_use]
pub fn encode_server(message: &ServerMessage) -> Vec<u8> {
    frame(KIND_SERVER, message)
}

/// Appends the whole frame of a piece of a snapshot: `write` appends its `len` bytes where they
/// belong, so that they are copied once.
///
/// # Panics
/// When `write` appends another number of bytes.
pub fn encode_piece(len: usize, out: &mut Vec<u8>, write: impl FnOnce(&mut Vec<u8>)) {
    let head = postcard::to_vec(&(SNAPSHOT_VARIANT, len)).expect("two numbers always encode");
    let frame_len = u32::try_from(2 + head.len() + len).expect("pieces are bounded");
    out.reserve(HEADER_LEN + head.len() + len);
    out.extend(frame_len.to_le_bytes());
    out.extend(KIND_SERVER.to_le_bytes());
    out.extend(head);
    let end = out.len() + len;
    write(out);
    assert_eq!(out.len(), end, "a piece of another length");
}

/// Returns the frame that asks the daemon to compress what it sends.
#[must_use]
pub fn request_compression() -> Vec<u8> {
    compressed_frame(&[])
}

/// Returns whole frames as one compressed frame, or unchanged if that gains nothing.
#[must_use]
pub fn compress(frames: Vec<u8>) -> Vec<u8> {
    if !(COMPRESSED_LEN_MIN..=limits::FRAME_LEN_MAX).contains(&frames.len()) {
        return frames;
    }
    let compressed = compressed_frame(&frames);
    core::cmp::min_by_key(frames, compressed, Vec::len)
}

fn compressed_frame(frames: &[u8]) -> Vec<u8> {
    let payload = deflate::compress_to_vec(frames, COMPRESSION_LEVEL);
    let len = u32::try_from(2 + payload.len()).expect("frames are bounded");
    [
        &len.to_le_bytes()[..],
        &KIND_COMPRESSED.to_le_bytes(),
        &payload,
    ]
    .concat()
}

pub(super) fn frame<T: Serialize>(kind: u16, message: &T) -> Vec<u8> {
    let mut bytes = alloc::vec![0; HEADER_LEN];
    bytes[4..].copy_from_slice(&kind.to_le_bytes());
    let mut bytes =
        postcard::serialize_with_flavor(message, bytes).expect("a message always encodes");
    let len = u32::try_from(bytes.len() - 4).expect("messages are bounded");
    bytes[..4].copy_from_slice(&len.to_le_bytes());
    bytes
}

/// Cuts a stream into frames. After an error the stream is of no further use.
#[derive(Clone, Debug, Default)]
pub struct Frames {
    bytes: Vec<u8>,
    start: usize,
    /// The contents of the last compressed frame, which precede the rest of `bytes`.
    inflated: Vec<u8>,
    inflated_start: usize,
    inflated_len: Option<u64>,
}

impl Frames {
    /// Returns a decoder that begins with these bytes.
    #[must_use]
    pub const fn new(bytes: Vec<u8>) -> Self {
        Self {
            bytes,
            start: 0,
            inflated: Vec::new(),
            inflated_start: 0,
            inflated_len: None,
        }
    }

    /// Takes bytes as they come.
    pub fn push(&mut self, bytes: &[u8]) {
        if self.start == self.bytes.len() {
            self.bytes.clear();
            self.start = 0;
        } else if self.start > limits::FRAME_LEN_MAX {
            self.bytes.drain(..self.start);
            self.start = 0;
        }
        self.bytes.extend_from_slice(bytes);
    }

    /// Returns the next message of a client, if all of it is there.
    ///
    /// # Errors
    /// The bytes are no such message.
    pub fn next_client(&mut self) -> Result<Option<ClientMessage>, WireError> {
        self.next(KIND_CLIENT)
    }

    /// Returns the next message of the daemon, if all of it is there.
    ///
    /// # Errors
    /// The bytes are no such message.
    pub fn next_server(&mut self) -> Result<Option<ServerMessage>, WireError> {
        self.next(KIND_SERVER)
    }

    /// Returns the total length of the contents of compressed frames, once there is one.
    #[must_use]
    pub const fn inflated_len(&self) -> Option<u64> {
        self.inflated_len
    }

    /// Returns the message in the next complete frame, which must be of the `wanted` kind.
    fn next<T: DeserializeOwned>(&mut self, wanted: u16) -> Result<Option<T>, WireError> {
        loop {
            let is_inflated = self.inflated_start < self.inflated.len();
            let (kind, payload) = if is_inflated {
                take_frame(&self.inflated, &mut self.inflated_start)?.ok_or(WireError::Payload)?
            } else if let Some(frame) = take_frame(&self.bytes, &mut self.start)? {
                frame
            } else {
                return Ok(None);
            };
            if kind == KIND_COMPRESSED && !is_inflated {
                let frames = inflate::decompress_to_vec_with_limit(payload, limits::FRAME_LEN_MAX);
                self.inflated = frames.map_err(|_| WireError::Payload)?;
                self.inflated_start = 0;
                *self.inflated_len.get_or_insert(0) += self.inflated.len() as u64;
                continue;
            }
            if kind != wanted {
                return Err(WireError::Kind(kind));
            }
            return postcard::from_bytes_exact(payload)
                .map(Some)
                .or(Err(WireError::Payload));
        }
    }
}

/// Returns the kind and payload of the frame at `start` and moves past it, if it is complete.
fn take_frame<'a>(
    bytes: &'a [u8],
    start: &mut usize,
) -> Result<Option<(u16, &'a [u8])>, WireError> {
    let rest = &bytes[*start..];
    let Some((len, _)) = rest.split_first_chunk::<4>() else {
        return Ok(None);
    };
    let len = u32::from_le_bytes(*len);
    let whole = len as usize + 4;
    if !(HEADER_LEN..=limits::FRAME_LEN_MAX).contains(&whole) {
        return Err(WireError::Length(u64::from(len) + 4));
    }
    if rest.len() < whole {
        return Ok(None);
    }
    *start += whole;
    let kind = u16::from_le_bytes([rest[4], rest[5]]);
    Ok(Some((kind, &rest[HEADER_LEN..whole])))
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::bytes::Bytes;
    use crate::ids::Shard;
    use alloc::vec;

    #[test]
    fn compressed_frames_are_read_in_order_however_the_bytes_arrive() {
        let long = ServerMessage::Snapshot("naïve\r\n".repeat(1000).into_bytes().into());
        let sent = [long, ServerMessage::Pong(1), ServerMessage::Pong(2)];
        let [first, second, third] = sent.each_ref().map(encode_server);
        assert_eq!(compress(third.clone()), third);
        let bytes = [
            request_compression(),
            compress([first, second].concat()),
            third,
        ]
        .concat();
        assert!(bytes.len() < 500);
        for len in [1, 7, bytes.len()] {
            let mut frames = Frames::default();
            let mut received = Vec::new();
            for chunk in bytes.chunks(len) {
                frames.push(chunk);
                received.extend(core::iter::from_fn(|| frames.next_server().unwrap()));
            }
            assert_eq!(received, sent);
        }
    }

    #[test]
    fn a_compressed_frame_must_hold_whole_plain_frames_within_the_limit() {
        let read = |contents: &[u8]| Frames::new(compressed_frame(contents)).next_server();
        let pong = encode_server(&ServerMessage::Pong(1));
        assert_eq!(read(&pong[..5]), Err(WireError::Payload));
        assert_eq!(
            read(&compressed_frame(&pong)),
            Err(WireError::Kind(KIND_COMPRESSED))
        );
        let too_long = pong.repeat(limits::FRAME_LEN_MAX / pong.len() + 1);
        assert_eq!(read(&too_long), Err(WireError::Payload));
    }

    #[test]
    fn a_preamble_is_found_past_noise_byte_by_byte() {
        let preamble = Preamble::new("apex 0.1.0");
        let mut stream = b"Last login: \xFF\r\n\x00ape".to_vec();
        let noise = stream.clone();
        stream.extend(preamble.encode());
        stream.extend(b"rest");
        let mut reader = PreambleReader::default();
        let mut found = None;
        for (i, byte) in stream.iter().enumerate() {
            found = reader.push(&[*byte]).unwrap();
            if found.is_some() {
                assert_eq!(i, stream.len() - 5);
                break;
            }
        }
        assert_eq!(found, Some((preamble, noise, vec![])));
    }

    #[test]
    fn endless_noise_is_refused_with_what_was_said() {
        let mut reader = PreambleReader::default();
        let mut refused = None;
        for _ in 0..=NOISE_LEN_MAX / 1000 + 1 {
            if let Err(error) = reader.push(&[b'x'; 1000]) {
                refused = Some(error);
                break;
            }
        }
        assert!(matches!(refused, Some(WireError::Magic(_))));
    }

    #[test]
    fn the_first_frame_never_changes() {
        let bytes = Preamble {
            protocol: 2,
            apply_version: 3,
            build: "b".into(),
        };
        assert_eq!(
            bytes.encode(),
            b"\x00apex\x0e\r\n\x02\x00\x02\x00\x03\x00\x00\x00\x01b"
        );
    }

    #[test]
    fn other_versions_are_refused_by_name() {
        let ours = Preamble::new("ours");
        let mut theirs = Preamble {
            protocol: PROTOCOL + 1,
            ..Preamble::new("theirs")
        };
        let error = ours.check(&theirs).unwrap_err();
        assert!(alloc::format!("{error}").contains("theirs"));
        assert!(ours.is_older_than(&theirs) && !theirs.is_older_than(&ours));
        theirs = Preamble {
            apply_version: 99,
            ..Preamble::new("theirs")
        };
        assert!(ours.check(&theirs).is_err());
        assert!(ours.check(&Preamble::new("theirs")).is_ok());
    }

    #[test]
    fn frames_come_whole_whatever_the_pieces() {
        let first = ClientMessage::CreateShard(Shard::Layout);
        let second = ClientMessage::Ping(7);
        let mut stream = encode_client(&first);
        stream.extend(encode_client(&second));
        for piece in 1..stream.len() {
            let mut frames = Frames::default();
            let mut got = Vec::new();
            for bytes in stream.chunks(piece) {
                frames.push(bytes);
                while let Some(message) = frames.next_client().unwrap() {
                    got.push(message);
                }
            }
            assert_eq!(got, [first.clone(), second.clone()]);
        }
    }

    #[test]
    fn bad_frames_are_refused() {
        let refused = |bytes: &[u8]| Frames::new(bytes.to_vec()).next_client().unwrap_err();
        assert!(matches!(refused(&[0xFF; 8]), WireError::Length(_)));
        assert!(matches!(refused(&[1, 0, 0, 0, 0]), WireError::Length(_)));
        assert_eq!(refused(&[2, 0, 0, 0, 7, 0x80]), WireError::Kind(0x8007));
        assert_eq!(
            refused(&[4, 0, 0, 0, 1, 0x80, 0xFF, 0xFF]),
            WireError::Payload
        );
        let mut long = encode_client(&ClientMessage::Detach);
        long[0] += 1;
        long.push(0);
        assert_eq!(refused(&long), WireError::Payload);
    }

    #[test]
    fn a_piece_in_its_frame_is_the_message() {
        for len in [1, 127, 128, 70_000] {
            let piece = vec![7; len];
            let mut framed = b"before".to_vec();
            encode_piece(len, &mut framed, |out| out.extend_from_slice(&piece));
            let message = ServerMessage::Snapshot(Bytes::from(piece));
            assert_eq!(framed[6..], encode_server(&message));
        }
    }
}
