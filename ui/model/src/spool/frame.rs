//! One record of a spool file. Frames are COBS-encoded, so only their last byte is zero.
//!
//! | Version | Contents |
//! |---|---|
//! | 1 | The [`Frame`] in postcard, which always starts with 16, the length of a UUID |
//! | 2 | The byte 2, the frame in postcard, and the CRC-32 of both, little-endian |
//! | 3 | The same with the byte 3, and the session's id and an update of a draft |

use apex_replica::bytes::Bytes;
use apex_replica::ids::{AttachmentId, BufferId, Epoch, GroupId, Seq, SessionId};
use apex_replica::model::entry::{BufferOp, Entry, Op};
use apex_replica::replica::draft::stored::Update;
use apex_replica::stored::encode_entry;
use apex_replica::text::edit::Splice;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

const VERSION: u8 = 2;
const DRAFT_VERSION: u8 = 3;

// Versions 1 and 2 have no field for the kind of a frame, so numbers that no log or session reaches
// stand for the kinds of loose text. They are stored, and only this module knows them.
const LOOSE_SEQ: Seq = Seq::new(u64::MAX);
const STRANDED_ID: BufferId = BufferId::new(u64::MAX);
const WAITING_SAVES_ID: BufferId = BufferId::new(u64::MAX - 1);

/// A text that is in no log and in no draft. It is stored as edits to a text that began empty.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Loose {
    /// It waits for its turn in this buffer.
    Queued(BufferId),
    /// It was typed for a target that has not been reached.
    Stranded,
    /// It names the files whose saves wait for the connection, each before a NUL.
    WaitingSaves,
}

/// A log entry, with what is needed to recover its text without the session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Frame {
    /// The session of the entry.
    pub session: SessionId,
    /// The buffer whose log it is in.
    pub buffer: BufferId,
    /// The buffer's name at the time. For a tag, the name of its window's body.
    pub name: String,
    /// Its place in that log.
    pub seq: Seq,
    /// The encoded entry.
    pub entry: Bytes,
}

impl Frame {
    /// Returns the frame for a change of a loose text.
    pub(super) fn of_loose(
        session: SessionId,
        author: AttachmentId,
        loose: Loose,
        name: &str,
        splice: Splice,
    ) -> Self {
        let entry = Entry {
            seq: LOOSE_SEQ,
            attachment: author,
            epoch: Epoch::default(),
            origin: None,
            op: Op::Buffer(BufferOp::Edit {
                splices: splice.into(),
                group: Some(GroupId::default()),
                dot: None,
            }),
        };
        Self {
            session,
            buffer: match loose {
                Loose::Queued(buffer) => buffer,
                Loose::Stranded => STRANDED_ID,
                Loose::WaitingSaves => WAITING_SAVES_ID,
            },
            name: name.into(),
            seq: LOOSE_SEQ,
            entry: encode_entry(&entry),
        }
    }

    /// Returns the loose text that it changes, or `None` for an entry of a buffer's log.
    pub(super) fn loose(&self) -> Option<Loose> {
        (self.seq == LOOSE_SEQ).then_some(match self.buffer {
            STRANDED_ID => Loose::Stranded,
            WAITING_SAVES_ID => Loose::WaitingSaves,
            buffer => Loose::Queued(buffer),
        })
    }

    /// Returns the bytes to append to the file, including the terminator.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        seal(VERSION, self)
    }

    /// Decodes a frame of version 1 or 2.
    #[must_use]
    pub fn decode(encoded: &[u8]) -> Option<Self> {
        let bytes = unstuff(encoded)?;
        match *bytes.first()? {
            VERSION => unseal(VERSION, &bytes),
            _ => parse(&bytes),
        }
    }
}

pub(super) fn encode_update(session: SessionId, update: &Update) -> Vec<u8> {
    seal(DRAFT_VERSION, &(session, update))
}

pub(super) fn decode_update(encoded: &[u8]) -> Option<(SessionId, Update)> {
    unseal(DRAFT_VERSION, &unstuff(encoded)?)
}

fn seal(version: u8, contents: &impl Serialize) -> Vec<u8> {
    let mut bytes =
        postcard::serialize_with_flavor(contents, vec![version]).expect("a frame is plain data");
    bytes.extend(crc32fast::hash(&bytes).to_le_bytes());
    let mut encoded = vec![0; cobs::max_encoding_length(bytes.len())];
    let len = cobs::encode(&bytes, &mut encoded);
    encoded.truncate(len);
    encoded.push(0);
    encoded
}

/// Reverses COBS. The last byte carries no data and is not checked.
fn unstuff(encoded: &[u8]) -> Option<Vec<u8>> {
    let mut bytes = encoded.split_last()?.1.to_vec();
    let len = cobs::decode_in_place(&mut bytes).ok()?;
    bytes.truncate(len);
    Some(bytes)
}

fn unseal<T: DeserializeOwned>(version: u8, bytes: &[u8]) -> Option<T> {
    let (checked, sum) = bytes.split_last_chunk()?;
    let contents = checked.strip_prefix(&[version])?;
    (crc32fast::hash(checked) == u32::from_le_bytes(*sum)).then(|| parse(contents))?
}

fn parse<T: DeserializeOwned>(contents: &[u8]) -> Option<T> {
    let (frame, rest) = postcard::take_from_bytes(contents).ok()?;
    // A damaged terminator joins two frames, and the second would be ignored.
    rest.is_empty().then_some(frame)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn frame() -> Frame {
        Frame {
            session: SessionId(uuid::Uuid::from_u128(1)),
            buffer: BufferId::new(7),
            name: "/t/f".into(),
            seq: Seq::new(3),
            entry: Bytes::from(b"pay 1000".repeat(40)),
        }
    }

    #[test]
    fn frames_of_both_versions_are_read() {
        let mut old = cobs::encode_vec(&postcard::to_vec(&frame()).unwrap());
        old.push(0);
        assert_eq!(Frame::decode(&old), Some(frame()));
        assert_eq!(Frame::decode(&frame().encode()), Some(frame()));
    }

    #[test]
    fn no_changed_byte_or_truncation_gives_another_frame() {
        let whole = frame().encode();
        for at in 0..whole.len() - 1 {
            assert_eq!(Frame::decode(&whole[..=at]), None, "cut after {at}");
            for value in (1..=u8::MAX).filter(|value| *value != whole[at]) {
                let mut damaged = whole.clone();
                damaged[at] = value;
                assert_eq!(Frame::decode(&damaged), None, "{value} at {at}");
            }
        }
    }
}
