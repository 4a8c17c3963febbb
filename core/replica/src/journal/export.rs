//! A session in one file, to be carried elsewhere: the files of its journal, one behind the other.
//!
//! 1. What is in it is read as a journal is: it is a [`Source`] itself, which [`super::recover`]
//!    and a replay read.
//! 2. It begins with eight bytes that say what it is, the version of the format, that of `apply`
//!    and the length of the head; a blake3 hash of all before it ends it. That stays so in each
//!    version: a file that is damaged is told from one of another version.
//! 3. A file is read whole before anything in it counts.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::checkpoints::{JournalError, hash_of};
use super::folder::Source;
use super::segment::{CHECKPOINT, SEGMENT};
use crate::ids::SessionId;
use crate::limits;
use crate::model::entry::{APPLY_VERSION, APPLY_VERSION_MIN};

/// What an exported session begins with.
const MAGIC: [u8; 8] = *b"apexsess";
/// The version of the format.
const FORMAT: u32 = 1;
/// Bytes in front of the head.
const FRONT_LEN: usize = MAGIC.len() + 4 + 4 + 4;
/// Bytes of the hash at the end.
const HASH_LEN: usize = 32;

/// Which session it is, and what follows.
#[derive(Debug, Serialize, Deserialize)]
struct Head {
    session: SessionId,
    label: String,
    /// The files, with their lengths.
    files: Vec<(String, u64)>,
}

/// An exported session on its way out, in pieces of [`limits::PIECE_LEN_MAX`] bytes at most.
#[derive(Debug)]
pub struct Export<S> {
    source: S,
    /// The front and the head, until they are out.
    first: Option<Vec<u8>>,
    /// The files that are not out, and how much of the first of them is.
    files: VecDeque<(String, u64)>,
    offset: u64,
    /// Of all that is out; none behind the end.
    hasher: Option<blake3::Hasher>,
}

impl<S: Source> Export<S> {
    /// Returns the session that is kept in these files, which only grow meanwhile.
    ///
    /// # Errors
    /// The disk fails.
    ///
    /// # Panics
    /// Never: a head always encodes, and is far below 4 GiB.
    pub fn new(source: S, session: SessionId, label: &str) -> Result<Self, S::Error> {
        let mut names = source.names()?;
        names.retain(|name| name.ends_with(CHECKPOINT) || name.ends_with(SEGMENT));
        names.sort_unstable();
        let file = |name: String| source.len(&name).map(|len| (name, len));
        let files: Vec<_> = names.into_iter().map(file).collect::<Result<_, _>>()?;
        let head = Head {
            session,
            label: label.into(),
            files: files.clone(),
        };
        let head = postcard::to_vec(&head).expect("a head always encodes");
        let len = u32::try_from(head.len()).expect("a head is far below 4 GiB");
        let mut first = Vec::from(MAGIC);
        for number in [FORMAT, APPLY_VERSION, len] {
            first.extend_from_slice(&number.to_le_bytes());
        }
        first.extend_from_slice(&head);
        Ok(Self {
            source,
            first: Some(first),
            files: files.into(),
            offset: 0,
            hasher: Some(blake3::Hasher::new()),
        })
    }

    /// Returns the next piece; none behind the last.
    ///
    /// # Errors
    /// The disk fails, or a file became shorter.
    pub fn next_piece(&mut self) -> Result<Option<Vec<u8>>, JournalError<S::Error>> {
        let piece = match self.first.take() {
            Some(first) => first,
            None => self.read()?,
        };
        if piece.is_empty() {
            let hash = self.hasher.take().map(|hasher| hasher.finalize());
            return Ok(hash.map(|hash| Vec::from(*hash.as_bytes())));
        }
        if let Some(hasher) = &mut self.hasher {
            hasher.update(&piece);
        }
        Ok(Some(piece))
    }

    /// Returns the next bytes of the files; none behind the last.
    fn read(&mut self) -> Result<Vec<u8>, JournalError<S::Error>> {
        while let Some((name, len)) = self.files.front() {
            let left = usize::try_from(len - self.offset).unwrap_or(usize::MAX);
            if left > 0 {
                let room = left.min(limits::PIECE_LEN_MAX);
                let piece = self.source.read(name, self.offset, room)?;
                if piece.is_empty() {
                    return Err(JournalError::Damaged(name.clone(), self.offset));
                }
                self.offset += piece.len() as u64;
                return Ok(piece);
            }
            self.files.pop_front();
            self.offset = 0;
        }
        Ok(Vec::new())
    }
}

/// Why a file is no session that can be read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ExportError<E> {
    /// The disk fails, or there is no such file.
    #[error("{0}")]
    Disk(E),
    /// It is something else.
    #[error("not an exported session; `apex export SESSION FILE` writes one")]
    Foreign,
    /// Some of it is missing, or was changed.
    #[error("the file is damaged or incomplete; copy it again, or export the session again")]
    Damaged,
    /// It is of another version of the format.
    #[error(
        "it has format version {0}, and this apex reads {FORMAT}; read it with the apex that \
         wrote it"
    )]
    Format(u32),
    /// The states in it are of another version of `apply`.
    #[error(
        "it has apply version {0}, and this apex has {APPLY_VERSION}; read it with the apex that \
         wrote it"
    )]
    Apply(u32),
}

impl<E> From<E> for ExportError<E> {
    fn from(error: E) -> Self {
        Self::Disk(error)
    }
}

/// An exported session that was found whole: the files in it.
#[derive(Debug)]
pub struct Exported<S> {
    source: S,
    name: String,
    session: SessionId,
    label: String,
    /// Where each begins, and its length.
    files: BTreeMap<String, (u64, u64)>,
}

impl<S: Source> Exported<S> {
    /// Reads the file of this name, all of it.
    ///
    /// # Errors
    /// [`ExportError`].
    pub fn open(source: S, name: &str) -> Result<Self, ExportError<S::Error>> {
        let front = source.read(name, 0, FRONT_LEN)?;
        let magic = &front[..front.len().min(MAGIC.len())];
        if !MAGIC.starts_with(magic) {
            return Err(ExportError::Foreign);
        }
        let end = hashed_len(&source, name)?;
        let (numbers, _) = front[magic.len()..].as_chunks();
        let mut numbers = numbers.iter().copied().map(u32::from_le_bytes);
        let mut number = || numbers.next().ok_or(ExportError::Damaged);
        match (number()?, number()?) {
            (FORMAT, APPLY_VERSION_MIN..=APPLY_VERSION) => {}
            (FORMAT, version) => return Err(ExportError::Apply(version)),
            (version, _) => return Err(ExportError::Format(version)),
        }
        let len = u64::from(number()?).min(end);
        let len = usize::try_from(len).map_err(|_| ExportError::Damaged)?;
        let head = source.read(name, FRONT_LEN as u64, len)?;
        let head: Head = postcard::from_bytes(&head).map_err(|_| ExportError::Damaged)?;
        let mut files = BTreeMap::new();
        let mut offset = (FRONT_LEN + len) as u64;
        for (name, len) in head.files {
            files.insert(name, (offset, len));
            offset = offset.checked_add(len).ok_or(ExportError::Damaged)?;
        }
        if offset != end {
            return Err(ExportError::Damaged);
        }
        Ok(Self {
            source,
            name: name.into(),
            session: head.session,
            label: head.label,
            files,
        })
    }

    /// Returns which session it was.
    #[must_use]
    pub const fn session(&self) -> SessionId {
        self.session
    }

    /// Returns its label then.
    #[must_use]
    pub fn label(&self) -> &str {
        &self.label
    }

    /// Returns where a file begins, and its length; one that is not there is empty.
    fn place(&self, name: &str) -> (u64, u64) {
        self.files.get(name).copied().unwrap_or_default()
    }
}

/// Returns how many bytes are in front of the hash, if that is theirs.
fn hashed_len<S: Source>(source: &S, name: &str) -> Result<u64, ExportError<S::Error>> {
    let len = source.len(name)?.checked_sub(HASH_LEN as u64);
    let len = len.ok_or(ExportError::Damaged)?;
    let found = hash_of(source, name, len)?.ok_or(ExportError::Damaged)?;
    let hash = source.read(name, len, HASH_LEN)?;
    if found.as_bytes().as_slice() != hash {
        return Err(ExportError::Damaged);
    }
    Ok(len)
}

impl<S: Source> Source for Exported<S> {
    type Error = S::Error;

    fn names(&self) -> Result<Vec<String>, S::Error> {
        Ok(self.files.keys().cloned().collect())
    }

    fn len(&self, name: &str) -> Result<u64, S::Error> {
        Ok(self.place(name).1)
    }

    fn read(&self, name: &str, offset: u64, len: usize) -> Result<Vec<u8>, S::Error> {
        let (start, whole) = self.place(name);
        let offset = offset.min(whole);
        let left = usize::try_from(whole - offset).unwrap_or(usize::MAX);
        self.source.read(&self.name, start + offset, len.min(left))
    }
}
