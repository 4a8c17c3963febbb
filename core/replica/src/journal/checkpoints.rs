//! Checkpoint files. Each is written under a temporary name, read back, and only then renamed.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::folder::{Folder, Source};
use super::item::{Checkpoint, KeptParty, Reserved};
use super::segment::{CHECKPOINT, MAGIC, SEGMENT, checkpoint_name, segment_name};
use crate::ids::{AttachmentId, Incarnation, Place, Seq, SessionId, Shard};
use crate::limits;
use crate::model::entry::Origin;
use crate::model::state::SnapshotError;
use crate::model::state::snapshot::{Snapshot, SnapshotReader};
use crate::stored::Mark;

/// The name of a checkpoint while it is written.
pub(super) const UNFINISHED: &str = "checkpoint.new";
/// Bytes of the hash at the end.
const HASH_LEN: usize = 32;
/// The largest checkpoint that is verified by decoding it, which doubles its state in memory.
const COMPARED_LEN_MAX: u64 = 64 << 20;
/// The length of the magic bytes and the header's length field.
const FRONT_LEN: usize = MAGIC.len() + 8;

/// A checkpoint without its state.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Head {
    session: SessionId,
    incarnations: Vec<Incarnation>,
    upto: Place,
    reserved: Reserved,
    parties: Vec<KeptParty>,
    landed: Vec<(Origin, Shard)>,
    arrived: Vec<(Shard, AttachmentId, Seq)>,
    marks: Vec<Mark>,
}

/// Why a journal cannot be written, or read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum JournalError<E> {
    /// The disk fails, or is full.
    #[error("{0}")]
    Disk(E),
    /// A file has damage at this offset that a power loss cannot explain. It is left as it is.
    #[error("{0} is damaged at byte {1}")]
    Damaged(String, u64),
    /// A checkpoint was made by another version of `apply`.
    #[error("{0} was written by apply version {1}")]
    Version(String, u32),
    /// No checkpoint was finished, so nothing was promised yet.
    #[error("there is no complete checkpoint")]
    Nothing,
}

impl<E> From<E> for JournalError<E> {
    fn from(error: E) -> Self {
        Self::Disk(error)
    }
}

/// Returns the numbers of the files with this ending, the newest last.
pub(super) fn numbers(names: &[String], ending: &str) -> Vec<u64> {
    let number = |name: &String| name.strip_suffix(ending)?.parse().ok();
    let mut numbers: Vec<u64> = names.iter().filter_map(number).collect();
    numbers.sort_unstable();
    numbers
}

/// Writes a checkpoint, reads it back, and removes the files that are older than the previous
/// checkpoint. Returns its length in bytes.
///
/// # Errors
/// The disk fails, is full, or returns other bytes. The earlier files are still valid.
///
/// # Panics
/// Never: a checkpoint always encodes.
pub fn write_checkpoint<F: Folder>(
    folder: &mut F,
    number: u64,
    checkpoint: &Checkpoint,
) -> Result<u64, JournalError<F::Error>> {
    let written = write_unfinished(folder, checkpoint);
    if written.is_err() {
        // A partial file would use up the space that the user frees.
        drop(folder.remove(UNFINISHED));
    }
    let len = written?;
    folder.rename(UNFINISHED, &checkpoint_name(number))?;
    folder.sync_names()?;
    drop_old(folder, number)?;
    Ok(len)
}

fn write_unfinished<F: Folder>(
    folder: &mut F,
    checkpoint: &Checkpoint,
) -> Result<u64, JournalError<F::Error>> {
    let head = head_of(checkpoint);
    folder.create(UNFINISHED)?;
    let mut hasher = blake3::Hasher::new();
    let mut append = |folder: &mut F, bytes: &[u8]| {
        hasher.update(bytes);
        folder.append(UNFINISHED, bytes)
    };
    let encoded = postcard::to_vec(&head).expect("a checkpoint always encodes");
    let mut front = Vec::from(MAGIC);
    front.extend_from_slice(&(encoded.len() as u64).to_le_bytes());
    front.extend_from_slice(&encoded);
    append(folder, &front)?;
    let snapshot = Snapshot::new(checkpoint.state.clone());
    let len = (front.len() + HASH_LEN) as u64 + snapshot.left();
    for piece in snapshot {
        append(folder, &piece)?;
    }
    let hash = hasher.finalize();
    folder.append(UNFINISHED, hash.as_bytes())?;
    folder.sync(UNFINISHED)?;
    let is_same = if len > COMPARED_LEN_MAX {
        hash_of(folder, UNFINISHED, len - HASH_LEN as u64)? == Some(hash)
    } else {
        let found = read_file(folder, UNFINISHED)?;
        head_of(&found) == head && found.state.hash() == checkpoint.state.hash()
    };
    if !is_same {
        return Err(JournalError::Damaged(String::from(UNFINISHED), 0));
    }
    Ok(len)
}

/// Returns the hash of the first `len` bytes of a file, or `None` if it is shorter.
pub(super) fn hash_of<S: Source>(
    source: &S,
    name: &str,
    len: u64,
) -> Result<Option<blake3::Hash>, S::Error> {
    let mut hasher = blake3::Hasher::new();
    let mut offset = 0;
    while offset < len {
        let left = usize::try_from(len - offset).unwrap_or(usize::MAX);
        let piece = source.read(name, offset, left.min(limits::PIECE_LEN_MAX))?;
        if piece.is_empty() {
            return Ok(None);
        }
        hasher.update(&piece);
        offset += piece.len() as u64;
    }
    Ok(Some(hasher.finalize()))
}

/// Removes what is older than the checkpoint before this one.
fn drop_old<F: Folder>(folder: &mut F, number: u64) -> Result<(), JournalError<F::Error>> {
    let names = folder.names()?;
    let (checkpoints, segments) = (numbers(&names, CHECKPOINT), numbers(&names, SEGMENT));
    let Some(&previous) = checkpoints.iter().rfind(|older| **older < number) else {
        return Ok(());
    };
    let is_old = |number: &u64| *number < previous;
    let old = checkpoints.into_iter().filter(is_old).map(checkpoint_name);
    for name in old.chain(segments.into_iter().filter(is_old).map(segment_name)) {
        folder.remove(&name)?;
    }
    Ok(())
}

pub(super) fn read_checkpoint<F: Source>(
    folder: &F,
    number: u64,
) -> Result<Checkpoint, JournalError<F::Error>> {
    read_file(folder, &checkpoint_name(number))
}

fn head_of(checkpoint: &Checkpoint) -> Head {
    Head {
        session: checkpoint.session,
        incarnations: checkpoint.incarnations.clone(),
        upto: checkpoint.upto,
        reserved: checkpoint.reserved,
        parties: checkpoint.parties.clone(),
        landed: checkpoint.landed.clone(),
        arrived: checkpoint.arrived.clone(),
        marks: checkpoint.marks.clone(),
    }
}

/// Reads a checkpoint in pieces, so that its buffers are not in memory twice.
fn read_file<F: Source>(folder: &F, name: &str) -> Result<Checkpoint, JournalError<F::Error>> {
    let damaged = |offset: u64| JournalError::Damaged(String::from(name), offset);
    let front = folder.read(name, 0, FRONT_LEN)?;
    let len = front
        .strip_prefix(&MAGIC)
        .and_then(<[u8]>::first_chunk::<8>);
    let len = u64::from_le_bytes(*len.ok_or_else(|| damaged(0))?);
    let mut hasher = blake3::Hasher::new();
    hasher.update(&front);
    let mut offset = FRONT_LEN as u64;
    let mut encoded = Vec::new();
    while (encoded.len() as u64) < len {
        let left = usize::try_from(len - encoded.len() as u64).unwrap_or(usize::MAX);
        let piece = folder.read(name, offset, left.min(limits::PIECE_LEN_MAX))?;
        if piece.is_empty() {
            return Err(damaged(offset));
        }
        offset += piece.len() as u64;
        encoded.extend_from_slice(&piece);
    }
    hasher.update(&encoded);
    let mut reader = SnapshotReader::new();
    // The last bytes that were read, which may turn out to be the hash.
    let mut last = Vec::new();
    let mut is_sound = Ok(());
    loop {
        let piece = folder.read(name, offset, limits::PIECE_LEN_MAX)?;
        offset += piece.len() as u64;
        let is_end = piece.is_empty();
        last.extend_from_slice(&piece);
        let Some(upto) = last.len().checked_sub(HASH_LEN) else {
            return Err(damaged(offset));
        };
        if is_end {
            break;
        }
        hasher.update(&last[..upto]);
        is_sound = is_sound.and_then(|()| reader.push(&last[..upto]));
        last.drain(..upto);
    }
    if hasher.finalize().as_bytes().as_slice() != last {
        return Err(damaged(0));
    }
    let state = is_sound.and_then(|()| reader.finish());
    let state = state.map_err(|error| match error {
        SnapshotError::Version(version) => JournalError::Version(String::from(name), version),
        SnapshotError::Bytes => damaged(0),
    })?;
    let head: Head = postcard::from_bytes(&encoded).map_err(|_| damaged(FRONT_LEN as u64))?;
    Ok(Checkpoint {
        session: head.session,
        incarnations: head.incarnations,
        upto: head.upto,
        reserved: head.reserved,
        parties: head.parties,
        landed: head.landed,
        arrived: head.arrived,
        marks: head.marks,
        state,
    })
}
